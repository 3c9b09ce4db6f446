import { join } from 'node:path';
import { messageOfError, ShoalError } from '../../../protocol/errors.ts';
import { gatewayOf } from '../../../protocol/ipv4.ts';
import { formatMessage, type Message, msg } from '../../../protocol/messages/message.ts';
import type { Clock } from '../../lib/clock.ts';
import { ControllerRuntime } from '../../lib/controllers/controller-runtime.ts';
import { backoffMs } from '../../lib/core/backoff.ts';
import { KeyedQueue } from '../../lib/keyed-queue.ts';
import { readIfPresent, writePrivateFile } from '../../lib/local-files.ts';
import type { Log } from '../../lib/log.ts';
import type { BridgePort, BuildGuard } from '../core/build-rules.ts';
import { tunnelMtu } from '../core/link-changes.ts';
import { cidr } from '../core/literals.ts';
import { type NetworkState, TUNNEL } from '../core/network-state.ts';
import type { ContainerLink } from '../core/port-rules.ts';
import { type Ruleset, renderRuleset } from '../core/ruleset.ts';
import { staleFlows } from '../core/stale-flows.ts';
import { parseEndpoint } from '../core/tunnel-changes.ts';
import type { Dataplane, DataplaneStatus, MeshRoute, ProbeResult, ResolverRedirect } from '../dataplane.ts';
import { readHostResolvers } from '../host-resolvers.ts';
import { countConnections, FlowCleaner } from './connections.ts';
import { ConntrackGuard } from './conntrack-guard.ts';
import { DefaultBridge } from './default-bridge.ts';
import { DnsServer } from './dns-server.ts';
import { checkDockerRules } from './docker-rules.ts';
import { EndpointResolver } from './endpoint-resolver.ts';
import { hostFirewall, syncIpv6Firewall } from './host-firewall.ts';
import {
  loadTable,
  readInterfaces,
  syncBridge,
  syncIptables,
  syncLinks,
  syncTable,
  usesLegacyIptables,
} from './kernel.ts';
import { LoopbackRelays } from './loopback-relays.ts';
import { PortFilter } from './port-filter.ts';
import { isReachable, probeFully } from './probes.ts';
import { redirectResolver } from './redirect-resolver.ts';
import { RETRY_FIRST_MS, RETRY_MAX_MS, RepairSchedule } from './repair-schedule.ts';
import { writeResolvConfs } from './resolv-conf-files.ts';
import { run } from './run.ts';
import { TaskFailures } from './task-failures.ts';
import { Tunnel } from './tunnel.ts';

const WAITING_ROUNDS_MAX = 16;
const LOADING = 'loading the nftables table';

/** How much a round checks. Each scope includes the one before it, and starts more programs. */
type Scope = 'names' | 'links' | 'all';

const linksOf = ({ range, subnet, port, mtu, peers }: NetworkState): string =>
  JSON.stringify([range, subnet, port, mtu, peers]);

export interface NetworkServiceDeps {
  /** Holds the key, the last state and resolv.conf. It must be emptied by a reboot, and by nothing else. */
  readonly directory: string;
  readonly clock: Clock;
  readonly log: Log;
}

/** Keeps the kernel and the DNS server in line with the last state that the agent has sent. */
export class NetworkService implements Dataplane {
  readonly #deps: NetworkServiceDeps;
  readonly #paths: { readonly state: string; readonly resolvConf: string };
  readonly #tunnel: Tunnel;
  readonly #dns: DnsServer;
  readonly #relays: LoopbackRelays;
  readonly #defaultBridge: DefaultBridge;
  readonly #ports: PortFilter;
  readonly #conntrack: ConntrackGuard;
  readonly #cleaner: FlowCleaner;
  readonly #resolver: EndpointResolver;
  readonly #repairs: RepairSchedule;
  readonly #failures: TaskFailures;
  readonly #rounds = new KeyedQueue(WAITING_ROUNDS_MAX);
  readonly #controllers: ControllerRuntime;
  #current: { readonly state: NetworkState; readonly ruleset: Ruleset } | undefined;
  /** The state that the DNS server has taken. */
  #served: NetworkState | undefined;
  #mtu = tunnelMtu({ links: [], routes: [] }, []);
  #problem: Message | undefined;
  /** Present while that problem keeps containers from starting. */
  #blocker: ShoalError | undefined;
  #rejected: { readonly stamp: string; readonly error: unknown; readonly untilMs: number } | undefined;
  #hasFailedProbe = false;

  private constructor(deps: NetworkServiceDeps, tunnel: Tunnel, hasLegacyIptables: boolean) {
    const { directory, clock, log } = deps;
    this.#deps = deps;
    this.#paths = { state: join(directory, 'state.json'), resolvConf: join(directory, 'resolv.conf') };
    this.#tunnel = tunnel;
    this.#dns = new DnsServer({ log });
    this.#failures = new TaskFailures(clock, log);
    this.#relays = new LoopbackRelays(directory, this.#failures);
    this.#defaultBridge = new DefaultBridge(directory, clock, this.#failures);
    this.#ports = new PortFilter(directory, this.#failures, () => this.#current?.state);
    this.#conntrack = new ConntrackGuard(clock, this.#failures, () => this.#current?.state);
    this.#cleaner = new FlowCleaner(this.#failures);
    this.#resolver = new EndpointResolver(clock, () => this.#repairs.linksChanged());
    // The service logs its problems itself, once each.
    this.#controllers = new ControllerRuntime({ clock, log: { ...log, warn: log.debug } });
    this.#controllers.define({ name: 'conntrack-shares', reconcile: () => this.#conntrack.check() });
    const repair = (scope: Scope) =>
      this.#inTurn(async () => {
        await this.#sync(scope);
        if (this.#problem !== undefined) throw new ShoalError('not-ready', this.#problem);
      });
    const withState = (part: (ruleset: Ruleset) => Promise<void>) => () =>
      this.#inTurn(async () => this.#current && part(this.#current.ruleset));
    this.#repairs = new RepairSchedule(
      { clock, failures: this.#failures, controllers: this.#controllers, hasLegacyIptables },
      {
        all: () => repair('all'),
        links: () => repair('links'),
        names: withState(() => this.#refresh()),
        bridge: withState(syncBridge),
        table: withState((ruleset) => this.#syncTables(ruleset)),
        iptables: withState(() => syncIptables(log)),
      },
    );
  }

  /** Starts the service, and resumes the state that it had before a restart. */
  static async start(deps: NetworkServiceDeps): Promise<NetworkService> {
    const tunnel = await Tunnel.open(join(deps.directory, 'private-key'), deps.clock);
    const service = new NetworkService(deps, tunnel, await usesLegacyIptables());
    await service.#resume().catch((error: unknown) => deps.log.warn({ error }, 'could not resume the last state'));
    service.#controllers.start();
    return service;
  }

  /** Stops serving DNS. The kernel keeps its configuration, so traffic continues. */
  async stop(): Promise<void> {
    await this.#controllers.stop();
    await this.#inTurn(() => this.#dns.stop());
  }

  async status(): Promise<DataplaneStatus> {
    const warning = this.#failures.lasting ?? this.#conntrack.warning;
    return {
      publicKey: this.#tunnel.publicKey,
      mtu: this.#mtu,
      resolvConfPath: this.#paths.resolvConf,
      resolvers: await readHostResolvers(),
      hasState: this.#current !== undefined,
      ...(this.#problem === undefined ? {} : { problem: this.#problem }),
      ...(warning === undefined ? {} : { warning }),
    };
  }

  async lastState(): Promise<NetworkState | undefined> {
    return this.#current?.state;
  }

  apply(state: NetworkState): Promise<void> {
    return this.#inTurn(async () => {
      // A state that the kernel rejects is not kept, so repairs continue with the last good one.
      const ruleset = renderRuleset(state, hostFirewall());
      const before = this.#current;
      // The agent repeats its state while there is a problem, which the repairs already retry.
      if (this.#problem !== undefined && JSON.stringify(state) === JSON.stringify(before?.state))
        return this.#blocker && Promise.reject(this.#blocker);
      if (ruleset.stamp !== before?.ruleset.stamp) await this.#load(ruleset);
      this.#failures.clear(LOADING);
      this.#current = { state, ruleset };
      if (before !== undefined) this.#cleaner.add(staleFlows(before.state, state));
      await writePrivateFile(this.#paths.state, JSON.stringify(state));
      await this.#ports.update();
      const hasSameLinks = before !== undefined && linksOf(before.state) === linksOf(state);
      await this.#sync(hasSameLinks ? 'names' : 'all').finally(() => {
        if (this.#problem !== undefined) this.#repairs.retry();
      });
    });
  }

  async expectRoute(address: string): Promise<void> {
    this.#dns.hold(address);
  }

  async routeToMesh({ namespacePath, range, gateway, address }: MeshRoute): Promise<void> {
    // The kernel refuses `src` in any namespace but the container's own, so a stale path cannot change other routes.
    await run('nsenter', [`--net=${namespacePath}`, 'ip', 'route', 'replace', range, 'via', gateway, 'src', address]);
    this.#dns.release(address);
  }

  redirectResolver(redirect: ResolverRedirect): Promise<void> {
    return redirectResolver(redirect);
  }

  relayToLoopback(namespacePath: string, port: number): Promise<string | undefined> {
    return this.#relays.open(namespacePath, port);
  }

  async probe(subnet: string, depth: 'quick' | 'full'): Promise<ProbeResult> {
    const gateway = gatewayOf(cidr(subnet));
    if (depth === 'full') return probeFully(subnet, this.#current?.state.mtu ?? this.#mtu, this.#tunnel);
    const result = { isReachable: await isReachable(gateway) };
    this.#hasFailedProbe ||= !result.isReachable;
    return result;
  }

  async countConnections(addresses: readonly string[]): Promise<number> {
    return (await this.#failures.attempt('counting connections', () => countConnections(addresses))) ?? 0;
  }

  bindPorts(links: readonly ContainerLink[], starting: readonly string[]): Promise<void> {
    return this.#ports.bind(links, starting);
  }

  bridgePorts(bridge: string): Promise<readonly BridgePort[]> {
    return this.#defaultBridge.ports(bridge);
  }

  guardBuilds(guard: BuildGuard | undefined): Promise<void> {
    return this.#defaultBridge.guard(guard);
  }

  /** Loads a new table. The agent keeps sending one that nft has rejected, so it is retried with backoff. */
  async #load(ruleset: Ruleset): Promise<void> {
    const nowMs = this.#deps.clock.monotonicMs();
    if (this.#rejected?.stamp === ruleset.stamp && nowMs < this.#rejected.untilMs) throw this.#rejected.error;
    await loadTable(ruleset).catch((error: unknown) => {
      const delayMs = backoffMs(this.#failures.add(LOADING, error), RETRY_FIRST_MS, RETRY_MAX_MS);
      this.#rejected = { stamp: ruleset.stamp, error, untilMs: nowMs + delayMs };
      throw error;
    });
  }

  /** Follows what changes without an event: the host's resolvers, the addresses of peers, and the settings of a tunnel that fails. */
  async #refresh(): Promise<void> {
    if (this.#current === undefined) return;
    const { state } = this.#current;
    const endpoints = this.#resolver.resolve(state.peers);
    await writeResolvConfs(this.#paths.resolvConf, state);
    if (!this.#hasFailedProbe) return;
    this.#hasFailedProbe = false;
    await this.#tunnel.sync(state, endpoints);
  }

  async #syncTables(ruleset: Ruleset): Promise<void> {
    await syncTable(ruleset, this.#deps.log);
    await this.#ports.repair();
  }

  #inTurn(task: () => Promise<void>): Promise<void> {
    return this.#rounds.run('network', task);
  }

  async #resume(): Promise<void> {
    await this.#ports.resume();
    const saved = await readIfPresent(this.#paths.state);
    const state: NetworkState | undefined = saved && JSON.parse(saved.toString());
    this.#current = state && { state, ruleset: renderRuleset(state, hostFirewall()) };
    await this.#sync('all');
  }

  /** Throws if containers must not start. A tunnel or DNS server that is down is only reported, so that this host's containers still work. */
  async #sync(scope: Scope): Promise<void> {
    try {
      // Only a round that checks everything can tell that a problem has ended.
      this.#report(await this.#check(this.#problem === undefined ? scope : 'all'));
      this.#blocker = undefined;
    } catch (error) {
      this.#report(messageOfError(error));
      this.#blocker = new ShoalError('not-ready', messageOfError(error), { cause: error });
      throw this.#blocker;
    }
  }

  async #check(scope: Scope): Promise<Message | undefined> {
    const { log } = this.#deps;
    if (scope === 'names' && this.#current !== undefined) {
      await writeResolvConfs(this.#paths.resolvConf, this.#current.state);
      return (await failuresOf([this.#syncDns(this.#current.state)]))[0];
    }
    let interfaces = await readInterfaces();
    const endpoints = this.#resolver.resolve(this.#current?.state.peers ?? []);
    const peerAddresses = [...endpoints.values()].flatMap((endpoint) => parseEndpoint(endpoint)?.host ?? []);
    this.#mtu = tunnelMtu(interfaces, peerAddresses);
    if (this.#current === undefined) return undefined;
    const { state, ruleset } = this.#current;
    if (!interfaces.links.some(({ ifname }) => ifname === TUNNEL) && (await this.#tunnel.create()))
      interfaces = await readInterfaces();
    const [required] = await failuresOf([
      syncLinks(state, interfaces, log),
      ...(scope === 'all' ? [this.#syncTables(ruleset), syncIptables(log)] : []),
      writeResolvConfs(this.#paths.resolvConf, state),
    ]);
    const [optional] = await failuresOf([this.#tunnel.sync(state, endpoints), this.#syncDns(state)]);
    // Most containers need neither of these, so a failure must not keep them from starting.
    if (scope === 'all' && required === undefined) {
      await this.#failures.attempt('opening ports for IPv6', syncIpv6Firewall);
      await this.#failures.attempt("the check of Docker's rules", () => checkDockerRules(this.#deps.directory));
    }
    if (required !== undefined) throw new ShoalError('not-ready', required);
    return optional;
  }

  async #syncDns(state: NetworkState): Promise<void> {
    if (state === this.#served) return;
    try {
      await this.#dns.update(state);
      this.#served = state;
    } catch (error) {
      const params = { address: gatewayOf(state.subnet), reason: messageOfError(error) };
      throw new ShoalError('not-ready', msg('dataplane.dns-down', params));
    }
  }

  #report(problem: Message | undefined): void {
    const [before, after] = [this.#problem, problem].map((each) => each && formatMessage(each));
    this.#problem = problem;
    if (after === before) return;
    if (after === undefined) this.#deps.log.info({}, 'the network is healthy again');
    else this.#deps.log.warn({ problem: after }, 'the network has a problem');
  }
}

/** Waits for all steps, so that one failure neither stops the others nor lets them overlap with the next round. */
async function failuresOf(steps: readonly Promise<void>[]): Promise<Message[]> {
  const results = await Promise.allSettled(steps);
  return results.flatMap((result) => (result.status === 'rejected' ? messageOfError(result.reason) : []));
}
