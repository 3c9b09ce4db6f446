import { chmod, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { messageOfError, ShoalError } from '../../../protocol/errors.ts';
import { gatewayOf } from '../../../protocol/ipv4.ts';
import { formatMessage, type Message, msg } from '../../../protocol/messages/message.ts';
import type { Clock } from '../../lib/clock.ts';
import { KeyedQueue } from '../../lib/keyed-queue.ts';
import { readIfPresent, writePrivateFile } from '../../lib/local-files.ts';
import type { Log } from '../../lib/log.ts';
import { ReconcileLoop } from '../../lib/reconcile-loop.ts';
import { tunnelMtu } from '../core/link-changes.ts';
import { address as checkedAddress, cidr } from '../core/literals.ts';
import { type NetworkState, TUNNEL } from '../core/network-state.ts';
import { ownResolvConfPath, renderResolvConf } from '../core/resolv-conf.ts';
import { type Ruleset, renderRuleset } from '../core/ruleset.ts';
import { staleFlows } from '../core/stale-flows.ts';
import { parseEndpoint } from '../core/tunnel-changes.ts';
import type { Dataplane, DataplaneStatus, MeshRoute, ProbeResult } from '../dataplane.ts';
import { countConnections, FlowCleaner } from './connections.ts';
import { DnsServer, probeDns } from './dns-server.ts';
import { EndpointResolver } from './endpoint-resolver.ts';
import { hostFirewall } from './host-firewall.ts';
import {
  loadTable,
  readInterfaces,
  syncBridge,
  syncIptables,
  syncLinks,
  syncTable,
  usesLegacyIptables,
} from './kernel.ts';
import { monitorKernel } from './kernel-monitor.ts';
import { LoopbackRelays } from './loopback-relays.ts';
import { isReachable, passesPackets } from './probes.ts';
import { run } from './run.ts';
import { Tunnel } from './tunnel.ts';

/** How often everything is checked, for changes that the kernel does not announce. */
const CHECK_EVERY_MS = 60_000;
const LEGACY_CHECK_EVERY_MS = 4_000;
const LINKS_SOON_MS = 200;
/** Every deploy causes a burst of kernel events, because it replaces the table and adds interfaces. */
const REPAIR_SOON_MS = 1_500;
const RETRY_MS = 1_000;
const WAITING_ROUNDS_MAX = 16;
const DNS_PROBE_MS = 2_000;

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
  readonly #cleaner: FlowCleaner;
  readonly #resolver: EndpointResolver;
  readonly #repairs: ReconcileLoop;
  readonly #linkRepairs: ReconcileLoop;
  readonly #bridgeRepairs: ReconcileLoop;
  readonly #tableRepairs: ReconcileLoop;
  readonly #rounds = new KeyedQueue(WAITING_ROUNDS_MAX);
  readonly #stopped = new AbortController();
  #current: { readonly state: NetworkState; readonly ruleset: Ruleset } | undefined;
  /** The state that the DNS server has taken. */
  #served: NetworkState | undefined;
  #mtu = tunnelMtu({ links: [], routes: [] }, []);
  #problem: Message | undefined;

  private constructor(deps: NetworkServiceDeps, tunnel: Tunnel, everyMs: number) {
    const { directory, clock, log } = deps;
    this.#deps = deps;
    this.#paths = { state: join(directory, 'state.json'), resolvConf: join(directory, 'resolv.conf') };
    this.#tunnel = tunnel;
    this.#dns = new DnsServer({ log });
    this.#relays = new LoopbackRelays(directory);
    this.#cleaner = new FlowCleaner(log);
    this.#resolver = new EndpointResolver(clock, () => this.#linkRepairs.wake());
    this.#repairs = new ReconcileLoop({
      ...{ clock, log, what: 'network repair', soonMs: REPAIR_SOON_MS, everyMs, retryMs: RETRY_MS },
      round: async () => {
        await this.#inTurn(() => this.#sync('all'));
        if (this.#problem !== undefined) throw new ShoalError('not-ready', this.#problem);
      },
    });
    this.#linkRepairs = new ReconcileLoop({
      ...{ clock, log, what: 'interface repair', soonMs: LINKS_SOON_MS, everyMs: CHECK_EVERY_MS, retryMs: RETRY_MS },
      round: () => this.#inTurn(() => this.#sync('links')),
    });
    this.#bridgeRepairs = this.#partialRepair('bridge repair', LINKS_SOON_MS, syncBridge);
    this.#tableRepairs = this.#partialRepair('table repair', REPAIR_SOON_MS, (ruleset) => syncTable(ruleset, log));
  }

  /** Starts the service, and resumes the state that it had before a restart. */
  static async start(deps: NetworkServiceDeps): Promise<NetworkService> {
    const tunnel = await Tunnel.open(join(deps.directory, 'private-key'), deps.clock);
    const everyMs = (await usesLegacyIptables()) ? LEGACY_CHECK_EVERY_MS : CHECK_EVERY_MS;
    const service = new NetworkService(deps, tunnel, everyMs);
    await service.#resume().catch((error: unknown) => deps.log.warn({ error }, 'could not resume the last state'));
    const { signal } = service.#stopped;
    monitorKernel('firewall', (part) => (part === 'table' ? service.#tableRepairs : service.#repairs).wake(), signal);
    monitorKernel(
      'links',
      (part) => (part === 'bridge' ? service.#bridgeRepairs.wake() : service.#linksChanged()),
      signal,
    );
    return service;
  }

  /** Stops serving DNS. The kernel keeps its configuration, so traffic continues. */
  async stop(): Promise<void> {
    this.#stopped.abort();
    for (const loop of [this.#repairs, this.#linkRepairs, this.#bridgeRepairs, this.#tableRepairs]) loop.stop();
    await this.#inTurn(() => this.#dns.stop());
  }

  async status(): Promise<DataplaneStatus> {
    return {
      publicKey: this.#tunnel.publicKey,
      mtu: this.#mtu,
      resolvConfPath: this.#paths.resolvConf,
      hasState: this.#current !== undefined,
      ...(this.#problem === undefined ? {} : { problem: this.#problem }),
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
      if (ruleset.stamp !== before?.ruleset.stamp) await loadTable(ruleset);
      this.#current = { state, ruleset };
      if (before !== undefined) this.#cleaner.add(staleFlows(before.state, state));
      await writePrivateFile(this.#paths.state, JSON.stringify(state));
      const hasSameLinks = before !== undefined && linksOf(before.state) === linksOf(state);
      await this.#sync(hasSameLinks ? 'names' : 'all').finally(() => {
        if (this.#problem !== undefined) this.#repairs.wake();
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

  relayToLoopback(namespacePath: string, port: number): Promise<string | undefined> {
    return this.#relays.open(namespacePath, port);
  }

  async probe(subnet: string, depth: 'quick' | 'full'): Promise<ProbeResult> {
    const gateway = gatewayOf(cidr(subnet));
    const [reached, passesFullPackets, servesDns] = await Promise.all([
      isReachable(gateway),
      depth === 'full' ? passesPackets(gateway, this.#current?.state.mtu ?? this.#mtu) : undefined,
      depth === 'full' ? probeDns(gateway, AbortSignal.timeout(DNS_PROBE_MS)) : undefined,
    ]);
    const handshakeAgeS = await this.#tunnel.handshakeAgeS(subnet);
    return {
      isReachable: reached,
      ...(handshakeAgeS === undefined ? {} : { handshakeAgeS }),
      ...(passesFullPackets === undefined ? {} : { passesFullPackets }),
      ...(servesDns === undefined ? {} : { servesDns }),
    };
  }

  countConnections(addresses: readonly string[]): Promise<number> {
    return countConnections(addresses);
  }

  /** Returns a loop that repairs one part. After a failure, a full check retries and reports the problem. */
  #partialRepair(what: string, soonMs: number, repair: (ruleset: Ruleset) => Promise<void>): ReconcileLoop {
    const { clock, log } = this.#deps;
    return new ReconcileLoop({
      ...{ clock, log, what, soonMs, everyMs: CHECK_EVERY_MS, retryMs: RETRY_MS },
      round: () =>
        this.#inTurn(async () => this.#current && repair(this.#current.ruleset)).catch(() => this.#linksChanged()),
    });
  }

  /** Docker changes the firewall when it creates a bridge, and no monitor reports added rules. */
  #linksChanged(): void {
    this.#linkRepairs.wake();
    this.#repairs.wake();
  }

  #inTurn(task: () => Promise<void>): Promise<void> {
    return this.#rounds.run('network', task);
  }

  async #resume(): Promise<void> {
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
    } catch (error) {
      this.#report(messageOfError(error));
      throw new ShoalError('not-ready', messageOfError(error), { cause: error });
    }
  }

  async #check(scope: Scope): Promise<Message | undefined> {
    const { log } = this.#deps;
    if (scope === 'names' && this.#current !== undefined) {
      await this.#syncResolvConf(this.#current.state);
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
      ...(scope === 'all' ? [syncTable(ruleset, log), syncIptables(log)] : []),
      this.#syncResolvConf(state),
    ]);
    const [optional] = await failuresOf([this.#tunnel.sync(state, endpoints), this.#syncDns(state)]);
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

  /** Writes in place, because containers have mounted these very files. There is at most one for each address of the subnet. */
  async #syncResolvConf({ subnet, dnsClients = [] }: NetworkState): Promise<void> {
    const shared = this.#paths.resolvConf;
    const host = (await readIfPresent('/etc/resolv.conf'))?.toString() ?? '';
    for (const client of [undefined, ...dnsClients]) {
      const path = client === undefined ? shared : ownResolvConfPath(shared, checkedAddress(client.address));
      const wanted = renderResolvConf(gatewayOf(subnet), host, client);
      if (wanted === (await readIfPresent(path))?.toString()) continue;
      await writeFile(path, wanted);
      await chmod(path, 0o644);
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
