import { isDeepStrictEqual } from 'node:util';
import { messageOfError, ShoalError } from '../../../protocol/errors.ts';
import type { HostId } from '../../../protocol/ids.ts';
import { formatMessage, type Message, msg } from '../../../protocol/messages/message.ts';
import { consoleUrlOf } from '../../../protocol/traffic/public-origin.ts';
import type { SecretCipher } from '../../foundation/catalog/secret-cipher.ts';
import type { EventRecorder } from '../../foundation/events/event-recorder.ts';
import type { MeshView } from '../../foundation/hosts/mesh-view.ts';
import type { Clock } from '../../foundation/lib/clock.ts';
import { Emitter } from '../../foundation/lib/emitter.ts';
import type { CertificateSource } from '../certificates/certificate-source.ts';
import type { NetworkApp } from '../network/core/network-state.ts';
import type { Locality } from '../network/core/prefer-zone.ts';
import type { NetworkExtension, NetworkHandle } from '../network/network-extension.ts';
import {
  changedRoutes,
  changedSleepers,
  type DesiredProxyInput,
  desiredProxy,
  kernelRules,
  routesByApp,
} from './core/desired-proxy.ts';
import { isWebPort, publicPortsOf } from './core/listeners.ts';
import type { ProxyState, Sleeper } from './core/proxy-state.ts';
import { isIngressHost, type RouteTable } from './core/route-table.ts';
import type { HttpProxy } from './proxy.ts';
import { SIGN_IN_KEY_PURPOSE } from './team-sign-in.ts';

/** An unchanged state is applied again after this time, to notice a proxy that is down and to retry ports that were in use. */
const RECHECK_MS = 4_000;

export interface ProxyControllerDeps {
  readonly hostId: HostId;
  /** The name of this host. */
  readonly name: string;
  readonly proxy: HttpProxy;
  /** Returns the same object until the catalog changes. */
  readonly table: () => RouteTable;
  readonly sleepers: () => ReadonlyMap<string, Sleeper>;
  readonly areWebPortsTaken: () => boolean;
  readonly certificates: Pick<CertificateSource, 'served' | 'consoleName'>;
  readonly cipher: Pick<SecretCipher, 'derive'>;
  readonly view: Pick<MeshView, 'host' | 'apiAddressOf'>;
  readonly events: Pick<EventRecorder, 'record'>;
  readonly clock: Clock;
  /** Called with each state in which more than endpoints may have changed, before the proxy gets it. */
  readonly onDesired: (state: ProxyState) => void;
  /** Called when the proxy has been given another state. */
  readonly onApplied: () => void;
  readonly network: Pick<NetworkHandle, 'wake' | 'apps' | 'localityOf'>;
}

export type ProxyStatus =
  { readonly state: 'starting' | 'idle' | 'serving' } | { readonly state: 'failed'; readonly problem: Message };

type Desired = { readonly input: DesiredProxyInput; readonly state: ProxyState };

const indexOf = (table: RouteTable) => ({
  table,
  kernel: kernelRules(table),
  routes: routesByApp(table),
  hasSignIn: table.served.some(({ options }) => options?.policies?.some(({ teamOnly }) => teamOnly)),
});

/** Keeps this host's proxy and port forwards in step with the routes. The network module calls it in each of its rounds. */
export class ProxyController implements NetworkExtension {
  /** Emitted after each attempt to apply a state, which may have changed `status`. */
  readonly attempted = new Emitter();
  readonly #deps: ProxyControllerDeps;
  #desired: Desired | undefined;
  /** Where each route is in the desired state, by id. */
  #positions = new Map<string, number>();
  #applied: { readonly state: ProxyState; readonly atMs: number } | undefined;
  #index: ReturnType<typeof indexOf> | undefined;
  /** The hosts that route to each app. A removed route still counts, because it may have requests in flight. */
  readonly #senders = new Map<string, 'all' | 'selected'>();
  #status: ProxyStatus = { state: 'starting' };
  #boundPorts: readonly number[] | undefined;
  #wantedPorts: readonly number[] = [];
  #isDown = false;
  #locality: Locality | undefined;

  constructor(deps: ProxyControllerDeps) {
    this.#deps = deps;
  }

  get status(): ProxyStatus {
    return this.#status;
  }

  /** Whether this host has HTTP routes to serve. */
  get hasRoutes(): boolean {
    return (this.#desired?.state.routes.length ?? 0) > 0;
  }

  /** The zones of the ingress hosts, if this host is one of them and there are several. */
  get locality(): Locality | undefined {
    return this.#locality;
  }

  /** The ports on which the proxy serves other machines. It is empty while the proxy does not respond. */
  get boundPorts(): readonly number[] {
    return this.#isDown ? [] : (this.#boundPorts ?? []);
  }

  /** A port is opened only after the proxy has bound it, so that a route cannot expose another program. */
  rules(openAtStart: readonly number[]) {
    this.#boundPorts ??= openAtStart;
    return { ...this.#indexed().kernel, openPorts: this.#boundPorts.filter((port) => !isWebPort(port)) };
  }

  async apply(
    apps: ReadonlyMap<string, NetworkApp>,
    changed: readonly string[],
    gateway: string,
    signal: AbortSignal,
  ): Promise<void> {
    const { proxy, clock, name: host, onApplied } = this.#deps;
    const known = this.#desired;
    // After an error, the changes are lost, so the next call must compute everything.
    this.#desired = undefined;
    const input = this.#inputOf(apps, gateway);
    const state = this.#compute(known, input, changed);
    this.#desired = { input, state };
    const isIdle = state.routes.length === 0 && !state.servesNames;
    const before = this.#applied;
    if (state === before?.state && (isIdle || clock.monotonicMs() - before.atMs < RECHECK_MS)) return;
    this.#applied = undefined;
    if (isIdle) this.#status = { state: 'idle' };
    const wanted = this.#wantedPorts;
    try {
      const { takenPorts: ports, problem } = await proxy.apply(state, signal);
      this.#applied = { state, atMs: clock.monotonicMs() };
      this.#isDown = false;
      this.#setBoundPorts(ports.length === 0 ? wanted : wanted.filter((port) => !ports.includes(port)));
      if (ports.length > 0) this.#fail('ingress.port-taken', msg('ingress.ports-taken', { ports, host }));
      else if (problem) this.#fail('ingress.failed', msg('ingress.proxy-failed', { host, reason: problem }));
      else if (!isIdle) this.#recover();
      if (state !== before?.state) onApplied();
    } catch (error) {
      if (!(error instanceof ShoalError) || signal.aborted) throw error;
      this.#isDown = true;
      // A host without HTTP routes does not need its proxy.
      if (isIdle) return;
      this.#fail('ingress.failed', msg('ingress.proxy-failed', { host, reason: messageOfError(error) }));
      throw error;
    } finally {
      this.attempted.emit();
    }
  }

  /** A route that was just removed may still have requests in flight, so the proxy is asked even if it has no routes. */
  countRequests(addresses: readonly string[], signal: AbortSignal): Promise<number> {
    return this.#deps.proxy.countRequests(addresses, signal);
  }

  canSend(hostId: HostId, appKey: string): boolean {
    const { settings } = this.#indexed().table;
    const senders = this.#senders.get(appKey);
    return (
      senders === 'all' ||
      (senders === 'selected' && isIngressHost(settings, this.#deps.view.host(hostId)?.labels ?? {}))
    );
  }

  #indexed() {
    const { table, network } = this.#deps;
    if (this.#index?.table === table()) return this.#index;
    this.#index = indexOf(table());
    for (const appKey of this.#senders.keys()) if (!network.apps().has(appKey)) this.#senders.delete(appKey);
    for (const appKey of this.#index.routes.keys()) {
      const isOnAll = this.#index.routes
        .get(appKey)
        .some(({ protocol, internal }) => protocol === 'tcp' || protocol === 'udp' || internal);
      this.#senders.set(appKey, isOnAll ? 'all' : (this.#senders.get(appKey) ?? 'selected'));
    }
    return this.#index;
  }

  #inputOf(apps: ReadonlyMap<string, NetworkApp>, gateway: string): DesiredProxyInput {
    const { hostId, view, certificates, cipher } = this.#deps;
    const table = this.#deps.table();
    const self = view.host(hostId);
    // Most labels are in the host record. Without them, an ingress host would drop its routes whenever its agent restarts.
    if (self?.record === undefined && table.settings.selector.length > 0)
      throw new ShoalError('not-ready', msg('network.starting'));
    const isSelected = isIngressHost(table.settings, self?.labels ?? {});
    const isSender = (id: HostId) => isIngressHost(table.settings, view.host(id)?.labels ?? {});
    const locality = isSelected ? this.#deps.network.localityOf(isSender) : undefined;
    if (!isDeepStrictEqual(locality, this.#locality)) this.#locality = locality;
    return {
      table,
      locality: this.#locality,
      apps,
      sleepers: this.#deps.sleepers(),
      gateway,
      isSelected,
      areWebPortsTaken: this.#deps.areWebPortsTaken(),
      tls: certificates.served(),
      isDraining: (self?.drainedBy ?? self?.drainedAt) !== undefined,
      consoleUrl: consoleUrlOf(view.apiAddressOf(hostId), certificates.consoleName()),
      signInKey: this.#indexed().hasSignIn ? cipher.derive(SIGN_IN_KEY_PURPOSE) : undefined,
    };
  }

  /** What does not change keeps its identity, by which the proxy's adapter finds the difference. */
  #compute(known: Desired | undefined, input: DesiredProxyInput, changed: readonly string[]): ProxyState {
    const fields = Object.keys(input) as (keyof DesiredProxyInput)[];
    const isSame =
      known !== undefined && fields.every((field) => field === 'sleepers' || input[field] === known.input[field]);
    const affected = [...changed, ...(isSame ? changedSleepers(known.input, input, changed) : [])].flatMap((appKey) =>
      this.#indexed().routes.get(appKey),
    );
    const computed = isSame && changedRoutes(affected, known.state, input);
    if (computed) {
      let { routes } = known.state;
      for (const route of computed) {
        const position = this.#positions.get(route.id) ?? routes.length;
        if (!isDeepStrictEqual(route, routes[position])) routes = routes.with(position, route);
      }
      return routes === known.state.routes ? known.state : { ...known.state, routes };
    }
    const state = desiredProxy(input);
    this.#deps.onDesired(state);
    this.#positions = new Map(state.routes.map(({ id }, position) => [id, position]));
    this.#wantedPorts = publicPortsOf(state);
    // The port of a removed route closes even if the proxy does not respond.
    this.#setBoundPorts((this.#boundPorts ?? []).filter((port) => this.#wantedPorts.includes(port)));
    return known !== undefined && isDeepStrictEqual(state, known.state) ? known.state : state;
  }

  #setBoundPorts(ports: readonly number[]): void {
    if (!isDeepStrictEqual(ports, this.#boundPorts)) this.#deps.network.wake();
    this.#boundPorts = ports;
  }

  #fail(kind: string, problem: Message): void {
    const before = this.#status;
    this.#status = { state: 'failed', problem };
    if (before.state !== 'failed' || formatMessage(before.problem) !== formatMessage(problem))
      this.#deps.events.record({ kind, host: this.#deps.hostId, message: problem });
  }

  #recover(): void {
    const { events, hostId, name } = this.#deps;
    if (this.#status.state === 'failed')
      events.record({ kind: 'ingress.recovered', host: hostId, message: msg('ingress.recovered', { host: name }) });
    this.#status = { state: 'serving' };
  }
}
