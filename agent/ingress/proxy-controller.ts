import { messageOfError, ShoalError } from '../../protocol/errors.ts';
import type { HostId } from '../../protocol/ids.ts';
import { formatMessage, type Message, msg } from '../../protocol/messages/message.ts';
import type { SecretCipher } from '../catalog/secret-cipher.ts';
import type { CertificateSource } from '../certificates/certificate-source.ts';
import type { EventRecorder } from '../events/event-recorder.ts';
import type { MeshView } from '../hosts/mesh-view.ts';
import type { Clock } from '../lib/clock.ts';
import { Emitter } from '../lib/emitter.ts';
import type { NetworkService } from '../network/core/network-state.ts';
import type { NetworkExtension, NetworkHandle } from '../network/network-extension.ts';
import { type DesiredProxyInput, desiredProxy, kernelRules } from './core/desired-proxy.ts';
import { isWebPort, publicPortsOf } from './core/listeners.ts';
import type { ProxyState } from './core/proxy-state.ts';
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
  readonly certificates: Pick<CertificateSource, 'served' | 'consoleName'>;
  readonly cipher: Pick<SecretCipher, 'derive'>;
  readonly view: Pick<MeshView, 'host'>;
  readonly events: Pick<EventRecorder, 'record'>;
  readonly clock: Clock;
  /** Called with each new state, before the proxy gets it. */
  readonly onDesired: (state: ProxyState) => void;
  /** Called when the proxy has been given another state. */
  readonly onApplied: () => void;
  readonly network: Pick<NetworkHandle, 'wake'>;
}

export type ProxyStatus =
  | { readonly state: 'starting' | 'idle' | 'serving' }
  | { readonly state: 'failed'; readonly problem: Message };

/** Returns the console's address by its name, or else by this host's `ADDRESS:PORT`. */
const consoleUrlOf = (api: string | undefined, name: string | undefined): string | undefined =>
  api && `https://${name === undefined ? api : api.replace(/.*:/, `${name}:`)}`;

/** Keeps this host's proxy and port forwards in step with the routes. The network module calls it in each of its rounds. */
export class ProxyController implements NetworkExtension {
  /** Emitted after each attempt to apply a state, which may have changed `status`. */
  readonly attempted = new Emitter();
  readonly #deps: ProxyControllerDeps;
  #desired: { readonly input: DesiredProxyInput; readonly state: ProxyState; readonly text: string } | undefined;
  #applied: { readonly text: string; readonly atMs: number } | undefined;
  #status: ProxyStatus = { state: 'starting' };
  #boundPorts: readonly number[] | undefined;
  #isDown = false;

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

  /** The ports on which the proxy serves other machines. It is empty while the proxy does not respond. */
  get boundPorts(): readonly number[] {
    return this.#isDown ? [] : (this.#boundPorts ?? []);
  }

  /** A port is opened only after the proxy has bound it, so that a route cannot expose another program. */
  rules(openAtStart: readonly number[]) {
    this.#boundPorts ??= openAtStart;
    return { ...kernelRules(this.#deps.table()), openPorts: this.#boundPorts.filter((port) => !isWebPort(port)) };
  }

  async apply(services: ReadonlyMap<string, NetworkService>, gateway: string, signal: AbortSignal): Promise<void> {
    const { proxy, clock, name: host, onApplied } = this.#deps;
    const { state, text } = this.#compute(services, gateway);
    const isIdle = state.routes.length === 0 && !state.servesNames;
    const before = this.#applied;
    if (text === before?.text && (isIdle || clock.monotonicMs() - before.atMs < RECHECK_MS)) return;
    this.#applied = undefined;
    if (isIdle) this.#status = { state: 'idle' };
    const wanted = publicPortsOf(state);
    // The port of a removed route closes even if the proxy does not respond.
    this.#setBoundPorts((this.#boundPorts ?? []).filter((port) => wanted.includes(port)));
    try {
      const { takenPorts: ports, problem } = await proxy.apply(state, signal);
      this.#applied = { text, atMs: clock.monotonicMs() };
      this.#isDown = false;
      this.#setBoundPorts(wanted.filter((port) => !ports.includes(port)));
      if (ports.length > 0) this.#fail('ingress.port-taken', msg('ingress.ports-taken', { ports, host }));
      else if (problem) this.#fail('ingress.failed', msg('ingress.proxy-failed', { host, reason: problem }));
      else if (!isIdle) this.#recover();
      if (text !== before?.text) onApplied();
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

  #compute(services: ReadonlyMap<string, NetworkService>, gateway: string) {
    const { hostId, view, certificates, cipher } = this.#deps;
    const table = this.#deps.table();
    const self = view.host(hostId);
    // Most labels are in the host record. Without them, an ingress host would drop its routes whenever its agent restarts.
    if (self?.record === undefined && table.settings.selector.length > 0)
      throw new ShoalError('not-ready', msg('network.starting'));
    const isSelected = isIngressHost(table.settings, self?.labels ?? {});
    const input: DesiredProxyInput = {
      table,
      services,
      gateway,
      isSelected,
      tls: certificates.served(),
      isDraining: (self?.drainedBy ?? self?.drainedAt) !== undefined,
      consoleUrl: consoleUrlOf(self?.record?.api, certificates.consoleName()),
      signInKey: cipher.derive(SIGN_IN_KEY_PURPOSE),
    };
    const known = this.#desired;
    const fields = Object.keys(input) as (keyof DesiredProxyInput)[];
    if (known !== undefined && fields.every((field) => input[field] === known.input[field])) return known;
    const state = desiredProxy(input);
    this.#deps.onDesired(state);
    this.#desired = { input, state, text: JSON.stringify(state) };
    return this.#desired;
  }

  #setBoundPorts(ports: readonly number[]): void {
    if (ports.join() === this.#boundPorts?.join()) return;
    this.#boundPorts = ports;
    this.#deps.network.wake();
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
