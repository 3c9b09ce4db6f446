import Type from 'typebox';
import { ShoalError } from '../../../protocol/errors.ts';
import type { HostId } from '../../../protocol/ids.ts';
import { type PathReport, shortIdOf, TunnelEndpoint } from '../../../protocol/schemas/traffic/nat-paths.ts';
import type { SubnetRecord } from '../../../protocol/schemas/traffic/network.ts';
import type { Catalog } from '../../foundation/catalog/catalog.ts';
import { pathBetween } from '../../foundation/hosts/core/path-between.ts';
import type { HostChanges } from '../../foundation/hosts/host-changes.ts';
import type { MeshView } from '../../foundation/hosts/mesh-view.ts';
import type { Clock } from '../../foundation/lib/clock.ts';
import { type Controller, type Controllers, type Result, watch } from '../../foundation/lib/controllers/controller.ts';
import { Emitter } from '../../foundation/lib/emitter.ts';
import type { Calls } from '../../foundation/mesh/calls.ts';
import { hostInAddress } from '../../foundation/mesh/core/host-in-address.ts';
import { rank } from '../../foundation/mesh/core/rendezvous.ts';
import { defineCall, NoFields, QUERY_MS } from '../../foundation/mesh/define-call.ts';
import { type DirectPath, NO_DIRECT_PATH, stepDirectPath, type TunnelEnd, trustedEnd } from './core/direct-path.ts';
import type { NatPath, NatSettings } from './core/network-state.ts';
import { type RelayHealth, type Relays, relayCandidates, stepRelays } from './core/relays.ts';
import type { Dataplane } from './dataplane.ts';
import type { NetworkHosts } from './network-hosts.ts';
import { PeerProber } from './peer-prober.ts';
import { rangeOf } from './subnet-allocator.ts';

const PROBE_EVERY_MS = 2_000;
/** After a failed probe, the next one follows at once, until the path counts as down. */
const RETRY_MS = 100;
const DOWN_AFTER_PROBES = 3;
/** By then, a dead host or a dead relay has been noticed. What remains is a relay that responds but does not forward. */
const RELAY_BLAMED_AFTER_PROBES = 10;
/** Each round probes only this many of the working paths, in turn. */
const SAMPLE_SIZE = 8;
const HANDSHAKE_CHECK_MS = 500;
const OBSERVE_EVERY_MS = 15_000;
const OBSERVE_RETRY_MS = 2_000;

const endpointCall = defineCall('network.endpoint', {
  request: NoFields,
  response: Type.Object({ endpoint: Type.Optional(TunnelEndpoint) }),
  timeoutMs: QUERY_MS,
});

export interface NatPathsDeps {
  readonly hostId: HostId;
  readonly agentPorts: readonly number[];
  readonly dataplane: Pick<Dataplane, 'probe' | 'tunnelPeers'>;
  readonly hosts: Pick<NetworkHosts, 'all' | 'changed'>;
  readonly view: MeshView;
  readonly catalog: Pick<Catalog, 'get'>;
  readonly hostChanges: HostChanges;
  readonly calls: Calls;
  readonly clock: Clock;
  readonly controllers: Controllers;
  readonly hostRecordChanged: () => void;
}

/**
 * Finds a path from a host behind NAT to each other such host. A reachable member only tells them the endpoint that it sees.
 * Every worker counts as behind NAT, so no member sends to an address that a worker has chosen.
 */
export class NatPaths {
  readonly changed = new Emitter();
  readonly #deps: NatPathsDeps;
  readonly #prober: PeerProber;
  #controller: Controller | undefined;
  #isResumed = false;
  #settings: NatSettings | undefined;
  #endpoint: string | undefined;
  #relays: Relays = { working: [], heldUntilMs: new Map() };
  #direct = new Map<HostId, DirectPath>();
  /** The failed probes in a row, for relays and for the current path to each peer. */
  readonly #failures = new Map<HostId, number>();
  /** The time of the last handshake, by public key. */
  #handshakesMs: ReadonlyMap<string, number> = new Map();
  #turn = 0;

  constructor(deps: NatPathsDeps) {
    this.#deps = deps;
    this.#prober = new PeerProber(deps.dataplane);
  }

  /** Undefined while no host is behind NAT. */
  get settings(): NatSettings | undefined {
    return this.#settings;
  }

  /** Continues with the paths that the network service has, so that a restart of the agent changes none. */
  resume(settings: NatSettings | undefined): void {
    const { report, paths = {} } = settings ?? {};
    this.#settings = settings;
    this.#isResumed = true;
    this.#endpoint = report?.endpoint;
    const working = this.#deps.view.memberIds().filter((hostId) => report?.relays.includes(shortIdOf(hostId)));
    this.#relays = { working, heldUntilMs: new Map() };
    for (const hostId of settings?.hostIds ?? []) {
      const direct = paths[hostId]?.direct;
      if (direct && report?.direct.includes(shortIdOf(hostId)))
        this.#direct.set(hostId, { phase: 'direct', ends: '', failures: 0, ...direct });
    }
    if (report !== undefined) this.#deps.hostRecordChanged();
    this.#controller?.wakeAll();
  }

  start(): void {
    const { calls, controllers, dataplane, hosts, hostChanges, view } = this.#deps;
    calls.serve(
      endpointCall,
      async (_request, { from, signal }) => {
        const key = hosts.all().get(from)?.allocation.publicKey;
        const endpoint = (await dataplane.tunnelPeers(signal)).find(({ publicKey }) => publicKey === key)?.endpoint;
        return endpoint === undefined ? {} : { endpoint };
      },
      { allowWorker: () => true },
    );
    const ifUsed = (hostId?: HostId) => (this.#settings || (hostId && this.#isBehindNat(hostId)) ? ['decide'] : []);
    this.#controller = controllers.define({
      name: 'nat-paths',
      keys: () => ['decide', 'probe', 'observe'],
      watches: [
        watch(hostChanges.status, ifUsed),
        watch(hosts.changed, () =>
          this.#settings || view.hostIds().some((id) => this.#isBehindNat(id)) ? ['decide'] : [],
        ),
        watch(hostChanges.record, ({ paths }) => (paths && this.#settings?.report ? ['decide'] : [])),
      ],
      reconcile: (key, signal) => {
        if (!this.#isResumed) return;
        if (key === 'decide') return this.#decide(signal);
        if (this.#settings?.report === undefined) return;
        return key === 'probe' ? this.#probe(signal) : this.#observe(signal);
      },
    });
  }

  async #decide(signal: AbortSignal): Promise<Result> {
    const { hostId: self, agentPorts, dataplane, hosts, clock, hostRecordChanged } = this.#deps;
    const isTrying = () => this.#direct.values().some(({ phase }) => phase === 'trying');
    if (isTrying()) {
      // The host record reports a network service that is down.
      const peers = await dataplane
        .tunnelPeers(signal)
        .catch((e) => (e instanceof ShoalError ? [] : Promise.reject(e)));
      this.#handshakesMs = new Map(peers.map(({ publicKey, handshakeAtS }) => [publicKey, handshakeAtS * 1_000]));
    }
    const before = this.#settings;
    const own = hosts.all().get(self)?.allocation;
    const peers = [...hosts.all().values()]
      .map(({ allocation }) => allocation)
      .filter(({ hostId }) => hostId !== self && this.#isBehindNat(hostId));
    const hostIds = peers.map(({ hostId }) => hostId).sort();
    if (own === undefined || !this.#isBehindNat(self)) {
      this.#direct.clear();
      this.#settings = hostIds.length > 0 ? { hostIds, agentPorts } : undefined;
    } else {
      this.#direct = new Map(peers.map((peer) => [peer.hostId, this.#stepDirect(own, peer)]));
      const paths = Object.fromEntries(hostIds.map((hostId) => [hostId, this.#pathTo(hostId)]));
      this.#settings = { hostIds, agentPorts, paths, report: this.#report(hostIds) };
      if (before?.report === undefined) this.#controller?.wakeAll();
    }
    if (JSON.stringify(this.#settings) !== JSON.stringify(before)) this.changed.emit();
    if (JSON.stringify(this.#settings?.report) !== JSON.stringify(before?.report)) hostRecordChanged();
    const waitsMs = [...this.#direct.values()].flatMap((path) =>
      path.phase === 'waiting' && path.untilMs > 0 ? Math.max(0, path.untilMs - clock.nowMs()) : [],
    );
    // Every round of probes also leads here.
    if (isTrying()) return { requeueAfterMs: HANDSHAKE_CHECK_MS };
    return { requeueAfterMs: waitsMs.length > 0 ? Math.min(...waitsMs) : undefined };
  }

  #stepDirect(own: SubnetRecord, peer: SubnetRecord): DirectPath {
    const { view, catalog, clock } = this.#deps;
    const { isTrusted } = view.abilitiesOf(peer.hostId);
    // A member and a worker that are both behind NAT stay on their relay.
    if (isTrusted !== view.abilitiesOf(own.hostId).isTrusted) return NO_DIRECT_PATH;
    const before = this.#direct.get(peer.hostId) ?? NO_DIRECT_PATH;
    const report = view.recordOf(peer.hostId)?.paths;
    const endOf = ({ hostId, port }: SubnetRecord, publicEndpoint: string | undefined): TunnelEnd => ({
      publicEndpoint,
      privateAddress: hostInAddress(view.addressesOf(hostId)[0] ?? ''),
      port,
    });
    const reported = endOf(peer, report?.endpoint);
    const path = stepDirectPath(before, {
      nowMs: clock.nowMs(),
      self: endOf(own, this.#endpoint),
      peer: isTrusted ? reported : trustedEnd(reported, rangeOf(catalog)),
      isSilent: this.#isSilent(peer.hostId),
      handshakeAtMs: this.#handshakesMs.get(peer.publicKey) ?? 0,
      isConfirmed: report?.direct.includes(shortIdOf(own.hostId)) ?? false,
      isFailing: (this.#failures.get(peer.hostId) ?? 0) >= DOWN_AFTER_PROBES,
      hasRelay: this.#relays.working.some((relay) => report?.relays.includes(shortIdOf(relay))),
    });
    if ((before.phase === 'direct') !== (path.phase === 'direct')) this.#failures.delete(peer.hostId);
    // This host's public address may have changed.
    if (before.phase === 'direct' && path.phase !== 'direct') this.#controller?.wake('observe');
    return path;
  }

  #pathTo(hostId: HostId): NatPath {
    const before = this.#settings?.paths?.[hostId]?.relay;
    const path = this.#isSilent(hostId) ? undefined : pathBetween(this.#deps.view, this.#deps.hostId, hostId);
    // Without a path, both ends keep their last relay, which may come back while their agents are down.
    const relay = path?.kind === 'direct' ? undefined : (path?.relay ?? before);
    if (relay !== before) this.#failures.delete(hostId);
    const direct = this.#direct.get(hostId) ?? NO_DIRECT_PATH;
    return {
      ...(relay && { relay }),
      ...(direct.phase !== 'waiting' && { direct: { endpoint: direct.endpoint, sinceMs: direct.sinceMs } }),
    };
  }

  #report(hostIds: readonly HostId[]): PathReport {
    const hasHandshake = (hostId: HostId) => ['offered', 'direct'].includes(this.#direct.get(hostId)?.phase ?? '');
    return {
      ...(this.#endpoint && { endpoint: this.#endpoint }),
      relays: this.#relays.working.map(shortIdOf),
      direct: hostIds.filter(hasHandshake).map(shortIdOf),
    };
  }

  /** Probes the possible relays, and some of the paths. */
  async #probe(signal: AbortSignal): Promise<Result> {
    const { hostId: self, hosts, view, clock } = this.#deps;
    const candidates = relayCandidates(
      [...hosts.all()].flatMap(([hostId, { condition }]) => {
        const host = view.host(hostId);
        const isGone = condition === 'lost' || host?.record?.isShuttingDown;
        // A relay can read the traffic that it forwards, so a worker must not be one.
        if (hostId === self || isGone || this.#isBehindNat(hostId) || !view.abilitiesOf(hostId).isTrusted) return [];
        return { hostId, isInOwnZone: host?.labels.zone === view.host(self)?.labels.zone };
      }),
    );
    const { hostIds = [], paths = {} } = this.#settings ?? {};
    const peers = hostIds.filter((id) => !this.#isSilent(id) && pathBetween(view, self, id)?.kind !== 'none');
    this.#turn += SAMPLE_SIZE;
    const sample = peers.filter(
      (id, index) => this.#failures.has(id) || (index + this.#turn) % peers.length < SAMPLE_SIZE,
    );
    const due = new Set([...candidates, ...sample]);
    await this.#prober.probe(
      [...due].flatMap((hostId) => hosts.all().get(hostId)?.allocation ?? []),
      signal,
    );
    const blamed = new Set<HostId | undefined>();
    for (const hostId of new Set([...due, ...this.#failures.keys()])) {
      const count = this.#prober.isUnreachable(hostId) ? (this.#failures.get(hostId) ?? 0) + 1 : 0;
      if (count > 0) this.#failures.set(hostId, count);
      else this.#failures.delete(hostId);
      // A worker could take away one relay after another by dropping probes.
      const canBlame = this.#relays.working.length > 1 && view.abilitiesOf(hostId).isTrusted;
      if (count === RELAY_BLAMED_AFTER_PROBES && canBlame) blamed.add(paths[hostId]?.relay);
    }
    const healthOf = (hostId: HostId): RelayHealth => {
      const count = this.#failures.get(hostId) ?? 0;
      if (blamed.has(hostId)) return 'drops';
      if (count >= DOWN_AFTER_PROBES) return 'fails';
      return count > 0 ? 'unsure' : 'responds';
    };
    const before = this.#relays.working;
    this.#relays = stepRelays(this.#relays, new Map(candidates.map((id) => [id, healthOf(id)])), clock.monotonicMs());
    this.#controller?.wake('decide');
    if (before.length === 0) this.#controller?.wake('observe');
    const isUnsure = this.#failures.values().some((count) => count < DOWN_AFTER_PROBES);
    return { requeueAfterMs: isUnsure ? RETRY_MS : PROBE_EVERY_MS };
  }

  /** Asks a relay for this host's public endpoint, as STUN does. It is always the same relay, because a router may use a port for each. */
  async #observe(signal: AbortSignal): Promise<Result> {
    const { hostId, calls, view } = this.#deps;
    const alive = this.#relays.working.filter((relay) => view.aliveIds().includes(relay));
    // A member on the same LAN sees the private address.
    const outside = alive.filter((relay) => !view.reachabilityOf(hostId).lanPeers?.includes(shortIdOf(relay)));
    const [observer] = rank(hostId, outside, 1);
    const endpoint = observer && (await calls.tryCall(observer, endpointCall, {}, { signal }))?.endpoint;
    if (endpoint === undefined) return { requeueAfterMs: OBSERVE_RETRY_MS };
    this.#endpoint = endpoint;
    this.#controller?.wake('decide');
    return { requeueAfterMs: OBSERVE_EVERY_MS };
  }

  #isBehindNat(hostId: HostId): boolean {
    const { view } = this.#deps;
    return !view.abilitiesOf(hostId).isReachedDirectly || view.isBehindNat(hostId);
  }

  #isSilent(hostId: HostId): boolean {
    const { view } = this.#deps;
    return !view.liveHostIds().includes(hostId) || view.recordOf(hostId)?.paths === undefined;
  }
}
