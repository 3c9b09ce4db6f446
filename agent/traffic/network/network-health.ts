import type { HostId } from '../../../protocol/ids.ts';
import { fromDetail, msg } from '../../../protocol/messages/message.ts';
import type { SubnetRecord } from '../../../protocol/schemas/traffic/network.ts';
import type { NetworkReport } from '../../../protocol/schemas/traffic/network-health.ts';
import type { EventRecorder } from '../../foundation/events/event-recorder.ts';
import type { MeshView } from '../../foundation/hosts/mesh-view.ts';
import type { Controllers } from '../../foundation/lib/controllers/controller.ts';
import { DOWN_AFTER_PROBES, networkReport } from './core/tunnel-health.ts';
import type { Dataplane } from './dataplane.ts';
import type { NetworkController } from './network-controller.ts';
import type { NetworkHosts } from './network-hosts.ts';
import { PeerProber } from './peer-prober.ts';
import type { SubnetAllocator } from './subnet-allocator.ts';

const PROBE_EVERY_MS = 5_000;
/** While its tunnel works, a host probes only this many peers per round, in turn, so that idle work does not grow with the mesh. */
const SAMPLE_SIZE = 3;

export interface NetworkHealthDeps {
  readonly hostId: HostId;
  readonly tunnelPort: number;
  readonly dataplane: Pick<Dataplane, 'probe'>;
  readonly controller: Pick<NetworkController, 'applied' | 'problem' | 'isFailing'>;
  readonly hosts: Pick<NetworkHosts, 'invalidate'>;
  readonly subnets: Pick<SubnetAllocator, 'winners'>;
  readonly view: Pick<MeshView, 'liveHostIds' | 'abilitiesOf' | 'recordOf' | 'nameOf'>;
  readonly events: Pick<EventRecorder, 'record'>;
  readonly hostRecordChanged: () => void;
  readonly controllers: Controllers;
}

/** Probes the tunnels to live hosts, and keeps the report on this host's network for the host record. */
export class NetworkHealth {
  readonly #deps: NetworkHealthDeps;
  readonly #prober: PeerProber;
  /** The failed probes in a row, for each peer whose last probe failed. */
  #failures: ReadonlyMap<HostId, number> = new Map();
  #hasReachedAny = true;
  #hadProblem = false;
  #turn = 0;
  #report: NetworkReport | undefined;

  constructor(deps: NetworkHealthDeps) {
    this.#deps = deps;
    this.#prober = new PeerProber(deps.dataplane);
  }

  get report(): NetworkReport | undefined {
    return this.#report;
  }

  start(): void {
    let isFirst = true;
    this.#deps.controllers.define({
      name: 'tunnel-health',
      reconcile: async (_key, signal) => {
        // At the start, the tunnel is not configured yet.
        if (!isFirst) await this.#round(signal);
        isFirst = false;
        return { requeueAfterMs: PROBE_EVERY_MS };
      },
    });
  }

  /** Checks whether the tunnel to another host is down, by this host's probes or by that host's own report. */
  isTunnelDown(hostId: HostId): boolean {
    if (hostId === this.#deps.hostId) return false;
    const isReported = this.#deps.view.recordOf(hostId)?.network?.reachesNoHost === true;
    return isReported || (this.#failures.get(hostId) ?? 0) >= DOWN_AFTER_PROBES;
  }

  async #round(signal: AbortSignal): Promise<void> {
    const { hostId, tunnelPort, controller, subnets, view } = this.#deps;
    const alive = new Set(view.liveHostIds());
    const all = [...subnets.winners().values()];
    const self = all.find((allocation) => allocation.hostId === hostId);
    const peers = all.filter((allocation) => allocation !== self && alive.has(allocation.hostId));
    await this.#probe(peers, signal);
    if (signal.aborted) return;
    const { problem, warning } = controller.applied?.status ?? {};
    // A problem that lasts for one round only is a restart of a service.
    const lastingProblem = this.#hadProblem ? problem : undefined;
    const fault = controller.isFailing ? controller.problem : lastingProblem;
    this.#hadProblem = problem !== undefined;
    // A worker that drops probes must not make another host report itself as cut off.
    const members = peers.filter((peer) => view.abilitiesOf(peer.hostId).isTrusted);
    const probed = members.map((peer) => ({
      name: view.nameOf(peer.hostId),
      failures: this.#failures.get(peer.hostId) ?? 0,
      isYounger: self !== undefined && peer.claimedAt + peer.hostId > self.claimedAt + hostId,
      report: view.recordOf(peer.hostId)?.network,
    }));
    this.#publish(networkReport({ host: view.nameOf(hostId), port: tunnelPort, fault, warning, peers: probed }));
  }

  async #probe(peers: readonly SubnetRecord[], signal: AbortSignal): Promise<void> {
    const before = this.#failures;
    this.#turn += SAMPLE_SIZE;
    const due = peers.filter(
      ({ hostId }, index) =>
        !this.#hasReachedAny || before.has(hostId) || (index + this.#turn) % peers.length < SAMPLE_SIZE,
    );
    await this.#prober.probe(due, signal);
    const failed = due.filter(({ hostId }) => this.#prober.isUnreachable(hostId));
    this.#hasReachedAny = failed.length < due.length;
    this.#failures = new Map(failed.map(({ hostId }) => [hostId, (before.get(hostId) ?? 0) + 1]));
    const hasFailed = this.#failures.values().some((count) => count === DOWN_AFTER_PROBES);
    const hasRecovered = before.keys().some((hostId) => !this.#failures.has(hostId));
    if (hasFailed || hasRecovered) this.#deps.hosts.invalidate();
  }

  #publish(report: NetworkReport | undefined): void {
    const { hostId, view, events, hostRecordChanged } = this.#deps;
    const before = this.#report;
    if (JSON.stringify(report) === JSON.stringify(before)) return;
    this.#report = report;
    hostRecordChanged();
    const host = view.nameOf(hostId);
    if (report?.problem === undefined) {
      events.record({ kind: 'network.recovered', host: hostId, message: msg('network.recovered', { host }) });
    } else if (before === undefined) {
      const message = msg('network.unhealthy', { host, reason: fromDetail(report.problem) });
      events.record({ kind: 'network.failed', host: hostId, message });
    }
  }
}
