import { isDown, isUp } from '../../../protocol/foundation/host-status.ts';
import type { HostId } from '../../../protocol/ids.ts';
import { limits } from '../../../protocol/limits.ts';
import type { SubnetRecord } from '../../../protocol/schemas/traffic/network.ts';
import type { HostChanges } from '../../foundation/hosts/host-changes.ts';
import type { MeshView } from '../../foundation/hosts/mesh-view.ts';
import { type Controllers, watch } from '../../foundation/lib/controllers/controller.ts';
import { Emitter } from '../../foundation/lib/emitter.ts';
import type { NetworkHost } from './core/desired-state.ts';
import type { Dataplane } from './dataplane.ts';
import { PeerProber } from './peer-prober.ts';
import type { SubnetAllocator } from './subnet-allocator.ts';

const PROBE_EVERY_MS = 2_000;
const STARTING_CHECK_MS = 500;

export interface NetworkHostsDeps {
  readonly dataplane: Dataplane;
  readonly subnets: SubnetAllocator;
  readonly view: Pick<
    MeshView,
    'host' | 'zoneOf' | 'directAddressOf' | 'isWorker' | 'witnessIds' | 'effectiveStatusOf'
  >;
  readonly hostId: HostId;
  readonly hostRecordChanged: () => void;
  readonly hostChanges: HostChanges;
  readonly controllers: Controllers;
  readonly isTunnelDown: (hostId: HostId) => boolean;
}

/** Decides which hosts are in the network, and whether their containers get traffic. */
export class NetworkHosts {
  readonly changed = new Emitter();
  readonly #deps: NetworkHostsDeps;
  readonly #prober: PeerProber;
  #hosts: ReadonlyMap<HostId, NetworkHost> = new Map();
  #isStale = true;
  #witnessed: HostId[] = [];

  constructor(deps: NetworkHostsDeps) {
    this.#deps = deps;
    this.#prober = new PeerProber(deps.dataplane);
  }

  /** @param hasTunnel whether this host's tunnel has been configured */
  start(hasTunnel: () => boolean): void {
    const { subnets, hostChanges, controllers } = this.#deps;
    const compare = (hostId: HostId): void => {
      const known = this.#hosts.get(hostId);
      if (known !== undefined && known !== this.#hostOf(known.allocation)) this.invalidate();
    };
    hostChanges.record.on(({ hostId }) => compare(hostId));
    hostChanges.liveness.on(compare);
    hostChanges.status.on(compare);
    subnets.changed.on(() => this.invalidate());
    controllers.define({
      name: 'silent-hosts',
      watches: [watch(hostChanges.liveness), watch(subnets.changed)],
      reconcile: async (_key, signal) => {
        if (!hasTunnel()) return { requeueAfterMs: STARTING_CHECK_MS };
        const silent = [...subnets.winners().values()].filter(({ hostId }) => this.#isSilent(hostId));
        if (await this.#prober.probe(silent, signal)) this.invalidate();
        this.#publish(silent.map(({ hostId }) => hostId).filter((hostId) => this.#prober.hasResponded(hostId)));
        return { requeueAfterMs: silent.length > 0 ? PROBE_EVERY_MS : undefined };
      },
    });
  }

  /** The hosts that respond although their agent is down, for the host record. */
  get witnessed(): HostId[] {
    return this.#witnessed;
  }

  #publish(responding: readonly HostId[]): void {
    const { view, hostId, hostRecordChanged } = this.#deps;
    const witnessed = view.witnessIds().includes(hostId) ? responding.toSorted().slice(0, limits.members) : [];
    if (witnessed.join() === this.#witnessed.join()) return;
    this.#witnessed = witnessed;
    hostRecordChanged();
  }

  invalidate(): void {
    this.#isStale = true;
    this.changed.emit();
  }

  /** Returns all hosts, including this one. The map and each host stay the same object until they may have changed. */
  all(): ReadonlyMap<HostId, NetworkHost> {
    if (!this.#isStale) return this.#hosts;
    const winners = [...this.#deps.subnets.winners().values()];
    this.#hosts = new Map(winners.map((allocation) => [allocation.hostId, this.#hostOf(allocation)]));
    this.#isStale = false;
    return this.#hosts;
  }

  #hostOf(allocation: SubnetRecord): NetworkHost {
    const { view, isTunnelDown } = this.#deps;
    const { hostId } = allocation;
    const record = view.host(hostId)?.record;
    const isSilent = this.#isSilent(hostId);
    // A returning host is alive before its new record arrives. The old one lists containers and roles that may have ended.
    const isOutdated = isSilent || isDown(view.effectiveStatusOf(hostId).hostStatus);
    // A host that has not reported since this agent started keeps its traffic for as long as it responds.
    const isDegraded = record !== undefined && (isOutdated || isTunnelDown(hostId) || record.engine.state !== 'ready');
    const condition = conditionOf(isSilent && this.#prober.isUnreachable(hostId), isDegraded);
    const isWorker = view.isWorker(hostId);
    const address = view.directAddressOf(hostId);
    const zone = record && view.zoneOf(hostId);
    const old = this.#hosts.get(hostId);
    const isSame =
      old?.allocation === allocation && old.address === address && old.condition === condition && old.zone === zone;
    return isSame ? old : { allocation, address, condition, zone, isWorker };
  }

  #isSilent(hostId: HostId): boolean {
    const status = this.#deps.view.host(hostId)?.status;
    return !isUp(status);
  }
}

function conditionOf(isLost: boolean, isDegraded: boolean): NetworkHost['condition'] {
  if (isLost) return 'lost';
  return isDegraded ? 'standby' : 'up';
}
