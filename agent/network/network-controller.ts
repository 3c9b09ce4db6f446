import { messageOfError, ShoalError } from '../../protocol/errors.ts';
import type { HostId } from '../../protocol/ids.ts';
import { gatewayOf } from '../../protocol/ipv4.ts';
import { type Message, msg } from '../../protocol/messages/message.ts';
import type { SubnetRecord } from '../../protocol/schemas/network.ts';
import { type Catalog, catalogViewOf } from '../catalog/catalog.ts';
import type { MeshView } from '../hosts/mesh-view.ts';
import type { Clock } from '../lib/clock.ts';
import type { Controller, Controllers, Result } from '../lib/controllers/controller.ts';
import { type AttachedContainer, attachedContainerOf, desiredState, type NetworkHost } from './core/desired-state.ts';
import type { DnsClient, NetworkService, NetworkState } from './core/network-state.ts';
import type { Dataplane, DataplaneStatus } from './dataplane.ts';
import type { NetworkExtension, NetworkHandle } from './network-extension.ts';
import { PeerProber } from './peer-prober.ts';
import { rangeOf, type SubnetClaims } from './subnet-claims.ts';

/** How often the network service is asked for its status when nothing changes. */
const STATUS_EVERY_MS = 5_000;
const PROBE_EVERY_MS = 2_000;
const RETRY_MS = 500;
const FAILING_AFTER_MS = 10_000;

export interface NetworkControllerDeps {
  readonly hostId: HostId;
  readonly dataplane: Dataplane;
  /** The UDP port of this host's tunnel. */
  readonly tunnelPort: number;
  readonly claims: SubnetClaims;
  readonly catalog: Catalog;
  readonly view: Pick<MeshView, 'host' | 'addressesOf'>;
  /** Returns this host's containers that have an address, including those that its host record does not show yet. */
  readonly attachedLocally: () => readonly AttachedContainer[];
  readonly dnsClients: () => readonly DnsClient[];
  readonly isTunnelDown: (hostId: HostId) => boolean;
  readonly clock: Clock;
  readonly controllers: Controllers;
}

/** A state that is in effect on this host. */
export interface Applied {
  readonly state: NetworkState;
  readonly status: DataplaneStatus;
}

/** Keeps this host's network service, and the extensions, in step with the catalog and the host records. */
export class NetworkController implements NetworkHandle {
  readonly #deps: NetworkControllerDeps;
  #rounds: Controller | undefined;
  #probes: Controller | undefined;
  readonly #prober: PeerProber;
  readonly #extensions: NetworkExtension[] = [];
  readonly #waiters = new Set<() => void>();
  readonly #stopped = new AbortController();
  #previous: Pick<NetworkState, 'containers' | 'dnsClients' | 'openPorts'> | undefined;
  #desired: { readonly state: NetworkState; readonly text: string } | undefined;
  #services: ReadonlyMap<string, NetworkService> = new Map();
  #applied: (Applied & { readonly text: string }) | undefined;
  #failingSinceMs: number | undefined;
  #isStale = true;
  #problem: Message = msg('network.starting');

  constructor(deps: NetworkControllerDeps) {
    this.#deps = deps;
    this.#prober = new PeerProber(deps.dataplane);
  }

  /** The state that is in effect, or undefined until the first one has been applied. */
  get applied(): Applied | undefined {
    return this.#applied;
  }

  /** Why the last failed round failed. */
  get problem(): Message {
    return this.#problem;
  }

  /** Whether the kernel could not be configured for longer than a restart of the network service takes. */
  get isFailing(): boolean {
    return (
      this.#failingSinceMs !== undefined && this.#deps.clock.monotonicMs() - this.#failingSinceMs > FAILING_AFTER_MS
    );
  }

  start(): void {
    const { controllers } = this.#deps;
    this.#rounds = controllers.define({
      name: 'network',
      debounceMs: 5,
      reconcile: (_key, signal) => this.#round(signal),
    });
    this.#probes = controllers.define({ name: 'silent-hosts', reconcile: (_key, signal) => this.#probe(signal) });
  }

  stop(): void {
    this.#stopped.abort();
    for (const check of this.#waiters) check();
  }

  extend(extension: NetworkExtension): void {
    this.#extensions.push(extension);
  }

  wake(): void {
    this.#isStale = true;
    this.#rounds?.wake();
  }

  /** Calls back at the end of every round in which the kernel is up to date. */
  onApplied(handler: (state: NetworkState) => void): void {
    this.#waiters.add(() => {
      if (this.#applied !== undefined && !this.#stopped.signal.aborted) handler(this.#applied.state);
    });
  }

  livenessChanged(): void {
    this.wake();
    this.#probes?.wake();
  }

  services(): ReadonlyMap<string, NetworkService> {
    return this.#services;
  }

  /** Waits until the state in effect meets a condition. Resolves to undefined after the timeout, or when the agent stops. */
  waitFor(condition: (state: NetworkState) => boolean, timeoutMs: number): Promise<Applied | undefined> {
    const { promise, resolve } = Promise.withResolvers<Applied | undefined>();
    const finish = (applied: Applied | undefined): void => {
      cancel();
      this.#waiters.delete(check);
      resolve(applied);
    };
    const check = (): void => {
      if (this.#stopped.signal.aborted) finish(undefined);
      else if (this.#applied !== undefined && condition(this.#applied.state)) finish(this.#applied);
    };
    const cancel = this.#deps.clock.after(timeoutMs, () => finish(undefined));
    this.#waiters.add(check);
    check();
    return promise;
  }

  /** Counts the connections and requests in flight from this host to these containers. A service that is down has none. */
  async countInFlight(addresses: readonly string[]): Promise<number> {
    const { signal } = this.#stopped;
    const counts = await Promise.allSettled([
      this.#deps.dataplane.countConnections(addresses, signal),
      ...this.#extensions.map((extension) => extension.countRequests(addresses, signal)),
    ]);
    return counts.reduce((sum, count) => sum + (count.status === 'fulfilled' ? count.value : 0), 0);
  }

  async #round(signal: AbortSignal): Promise<Result> {
    this.#failingSinceMs ??= this.#deps.clock.monotonicMs();
    try {
      await this.#reconcile(signal);
      return { requeueAfterMs: STATUS_EVERY_MS };
    } catch (error) {
      this.#problem = messageOfError(error);
      if (!(error instanceof ShoalError)) throw error;
      // The host record reports the problems of the network service and of the proxy.
      return { requeueAfterMs: RETRY_MS };
    }
  }

  async #reconcile(signal: AbortSignal): Promise<void> {
    const { dataplane, claims, tunnelPort } = this.#deps;
    // While the network service is down, the proxy must still follow the endpoints.
    const status = await dataplane.status(signal).catch((error: unknown) => {
      if (this.#applied === undefined) throw error;
      return { ...this.#applied.status, hasState: false };
    });
    this.#previous ??= (await dataplane.lastState(signal)) ?? { containers: [] };
    const self = await claims.ensure({ publicKey: status.publicKey, mtu: status.mtu, port: tunnelPort });
    this.#isStale ||= status.resolvers?.join() !== this.#desired?.state.resolvers?.join();
    if (this.#isStale || this.#desired === undefined) this.#desired = this.#compute(self, status);
    const { state, text } = this.#desired;
    const isInEffect = status.hasState && status.problem === undefined && text === this.#applied?.text;
    const [kernel, ...extensions] = await Promise.allSettled([
      isInEffect ? undefined : dataplane.apply(state, signal),
      ...this.#extensions.map((extension) => extension.apply(this.#services, gatewayOf(state.subnet), signal)),
    ]);
    // A proxy that is down sends no traffic, so it must not hold up starts and stops.
    if (kernel.status === 'fulfilled') {
      this.#applied = { state, status, text };
      this.#failingSinceMs = undefined;
      for (const check of this.#waiters) check();
    }
    for (const result of [kernel, ...extensions]) if (result.status === 'rejected') throw result.reason;
  }

  #compute(self: SubnetRecord, { resolvers }: DataplaneStatus): { state: NetworkState; text: string } {
    const { catalog, claims } = this.#deps;
    this.#isStale = false;
    const rules = this.#extensions.map((extension) => extension.rules(this.#previous?.openPorts ?? []));
    const openPorts = rules.flatMap((each) => each.openPorts ?? []);
    const base = desiredState({
      range: rangeOf(catalog),
      self,
      hosts: [...claims.winners().values()].map((claim) => this.#hostOf(claim)),
      catalog: catalogViewOf(catalog),
      previous: this.#previous?.containers ?? [],
      portForwards: rules.flatMap(({ portForwards }) => portForwards),
      proxyRedirects: rules.flatMap(({ proxyRedirects }) => proxyRedirects),
      dnsClients: this.#dnsClients(),
    });
    const state = { ...base, ...(openPorts.length > 0 && { openPorts }), ...(resolvers && { resolvers }) };
    const text = JSON.stringify(state);
    if (text !== this.#desired?.text)
      this.#services = new Map(state.services.map((service) => [`${service.group}/${service.app}`, service]));
    return { state, text };
  }

  /** Until the engine's containers have been listed, those of the previous state keep their settings. */
  #dnsClients(): readonly DnsClient[] {
    const { hostId, view, dnsClients } = this.#deps;
    const isListed = view.host(hostId)?.record?.engine.state === 'ready';
    return isListed ? dnsClients() : (this.#previous?.dnsClients ?? []);
  }

  #hostOf(claim: SubnetRecord): NetworkHost {
    const { hostId, view, attachedLocally } = this.#deps;
    const record = view.host(claim.hostId)?.record;
    const reported = record?.containers.map(attachedContainerOf);
    const listed = new Set(reported?.flatMap(({ id, address }) => (address === undefined ? [] : id)));
    const unreported = claim.hostId === hostId ? attachedLocally().filter(({ id }) => !listed.has(id)) : [];
    const isSilent = this.#isSilent(claim.hostId);
    // A host that has not reported since this agent started keeps its traffic for as long as it responds.
    const isDegraded =
      record !== undefined && (isSilent || this.#deps.isTunnelDown(claim.hostId) || record.engine.state !== 'ready');
    return {
      claim,
      address: view.addressesOf(claim.hostId)[0]?.split('/')[2],
      condition: isSilent && this.#prober.isUnreachable(claim.hostId) ? 'lost' : isDegraded ? 'standby' : 'up',
      containers: reported && [...reported, ...unreported],
    };
  }

  #isSilent(hostId: HostId): boolean {
    const status = this.#deps.view.host(hostId)?.status;
    return status !== 'alive' && status !== 'suspect';
  }

  async #probe(signal: AbortSignal): Promise<Result> {
    if (this.#applied === undefined) return { requeueAfterMs: RETRY_MS };
    const silent = [...this.#deps.claims.winners().values()].filter(({ hostId }) => this.#isSilent(hostId));
    if (await this.#prober.probe(silent, signal)) this.wake();
    return { requeueAfterMs: PROBE_EVERY_MS };
  }
}
