import { existsSync } from 'node:fs';
import { chmod, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { messageOfError, ShoalError } from '../../../../protocol/errors.ts';
import { gatewayOf } from '../../../../protocol/foundation/ipv4.ts';
import type { Message } from '../../../../protocol/messages/message.ts';
import { formatMessage, msg } from '../../../../protocol/messages/message.ts';
import type { Clock } from '../../../foundation/lib/clock.ts';
import { ControllerRuntime } from '../../../foundation/lib/controllers/controller-runtime.ts';
import { KeyedQueue } from '../../../foundation/lib/keyed-queue.ts';
import { readIfPresent } from '../../../foundation/lib/local-files.ts';
import type { Log } from '../../../foundation/lib/log.ts';
import type { BridgePort, BuildGuard } from '../core/build-rules.ts';
import type { FloatingStatus } from '../core/floating.ts';
import type { KernelRules } from '../core/kernel-rules.ts';
import { type Interfaces, tunnelMtu } from '../core/link-changes.ts';
import { address, address as checkedAddress, cidr } from '../core/literals.ts';
import { changedSettings, isEmptyUpdate, NetworkModel } from '../core/network-model.ts';
import type { NetworkState, NetworkUpdate } from '../core/network-state.ts';
import { TUNNEL } from '../core/network-state.ts';
import { chain, replaceTable } from '../core/nft-syntax.ts';
import type { ContainerLink } from '../core/port-rules.ts';
import { ownResolvConfPath, renderResolvConf } from '../core/resolv-conf.ts';
import { TABLE } from '../core/ruleset.ts';
import { parseEndpoint } from '../core/tunnel-changes.ts';
import type {
  Dataplane,
  DataplaneStatus,
  MeshRoute,
  ProbeResult,
  ResolverRedirect,
  TunnelPeerStatus,
} from '../dataplane.ts';
import { readHostResolvers } from '../host-resolvers.ts';
import { ConnectionCounter } from './connections.ts';
import { ConntrackGuard } from './conntrack-guard.ts';
import { DefaultBridge } from './default-bridge.ts';
import { DnsServer } from './dns-server.ts';
import { EndpointResolver } from './endpoint-resolver.ts';
import { syncIpv6Firewall } from './host-firewall.ts';
import { Keepalived } from './keepalived.ts';
import {
  loadTable,
  readInterfaces,
  setUpPorts,
  syncBridge,
  syncIptables,
  syncLinks,
  syncTable,
  syncVxlan,
  usesLegacyIptables,
} from './kernel.ts';
import { LoadedState } from './loaded-state.ts';
import { LoopbackRelays } from './loopback-relays.ts';
import { NftSession } from './nft-session.ts';
import { PortFilter } from './port-filter.ts';
import { isReachable, probeFully } from './probes.ts';
import { NameServer } from './public-dns/name-server.ts';
import { RepairSchedule } from './repair-schedule.ts';
import { run } from './run.ts';
import { SavedState } from './saved-state.ts';
import { TaskFailures } from './task-failures.ts';
import { Tunnel } from './tunnel.ts';

/** The routing table, in a container with several networks, for what it sends from its address in the mesh. */
const REPLY_TABLE = '100';
const WAITING_ROUNDS_MAX = 16;

/** How much a round checks. Each scope includes the one before it, and starts more programs. */
type Scope = 'names' | 'paths' | 'links' | 'all';

const affectsLinks = (changed: NetworkUpdate['settings']): boolean =>
  ['range', 'subnet', 'port', 'mtu', 'peers', 'floating'].some((name) => name in changed);

export interface NetworkServiceDeps {
  /** Holds the key, the last state and resolv.conf. It must be emptied by a reboot, and by nothing else. */
  readonly directory: string;
  readonly clock: Clock;
  readonly log: Log;
}

const DOCKER_RESOLVER = '127.0.0.11';

/** See `Dataplane.redirectResolver`. */
async function redirectResolver(redirect: ResolverRedirect): Promise<void> {
  const namespace = `--net=${redirect.namespacePath}`;
  // A packet from 127.0.0.1 could not leave the container. The kernel refuses this source in any other namespace.
  const route = ['local', DOCKER_RESOLVER, 'dev', 'lo', 'src', address(redirect.address)];
  await run('nsenter', [namespace, 'ip', 'route', 'replace', ...route]);
  const rules = chain('resolver', [
    // Docker's own rule, at priority -100, leads to a random port of the same address.
    'type nat hook output priority -110;',
    `ip daddr ${DOCKER_RESOLVER} meta l4proto { tcp, udp } th dport 53 dnat to ${address(redirect.gateway)}`,
    `ip daddr ${DOCKER_RESOLVER} drop`,
  ]);
  await run('nsenter', [namespace, 'nft', '-f', '-'], replaceTable(`ip ${TABLE}_dns`, rules));
}

/** Keeps the kernel and the DNS server in line with the last state that the agent has sent. */
export class NetworkService implements Dataplane {
  readonly #deps: NetworkServiceDeps;
  readonly #resolvConfPath: string;
  readonly #saved: SavedState;
  readonly #tunnel: Tunnel;
  readonly #dns: DnsServer;
  readonly #nameServer: NameServer;
  readonly #relays: LoopbackRelays;
  readonly #defaultBridge: DefaultBridge;
  readonly #ports: PortFilter;
  readonly #conntrack: ConntrackGuard;
  readonly #keepalived: Keepalived;
  readonly #loaded: LoadedState;
  readonly #resolver: EndpointResolver;
  readonly #repairs: RepairSchedule;
  readonly #failures: TaskFailures;
  readonly #nft: NftSession;
  readonly #connections = new ConnectionCounter();
  readonly #rounds = new KeyedQueue(WAITING_ROUNDS_MAX);
  readonly #controllers: ControllerRuntime;
  /** The state that the DNS server has taken. */
  #served: NetworkModel | undefined;
  #sequence = 0;
  #mtu = tunnelMtu({ links: [], routes: [] }, []);
  #problem: Message | undefined;
  /** Present while that problem keeps containers from starting. */
  #blocker: ShoalError | undefined;
  #hasFailedProbe = false;

  private constructor(deps: NetworkServiceDeps, tunnel: Tunnel, hasLegacyIptables: boolean) {
    const { directory, clock, log } = deps;
    this.#deps = deps;
    this.#resolvConfPath = join(directory, 'resolv.conf');
    this.#saved = new SavedState(directory);
    this.#nft = new NftSession(directory);
    this.#tunnel = tunnel;
    this.#dns = new DnsServer({ log });
    this.#failures = new TaskFailures(clock, log);
    this.#relays = new LoopbackRelays(directory, this.#failures);
    this.#defaultBridge = new DefaultBridge(directory, clock, this.#failures);
    this.#ports = new PortFilter(directory, this.#failures, this.#nft, () => this.#loaded.current?.model);
    this.#conntrack = new ConntrackGuard(clock, this.#failures, () => this.#loaded.current?.model.local);
    this.#loaded = new LoadedState(clock, this.#failures, this.#nft, (address) => this.#ports.namespaceOf(address));
    this.#resolver = new EndpointResolver(clock, () => this.#repairs.linksChanged());
    // The service logs its problems itself, once each.
    this.#controllers = new ControllerRuntime({ clock, log: { ...log, warn: log.debug } });
    this.#controllers.define({ name: 'conntrack-shares', reconcile: () => this.#conntrack.check() });
    this.#nameServer = new NameServer({ clock, log, controllers: this.#controllers });
    this.#keepalived = new Keepalived(directory, this.#controllers);
    const repair = (scope: Scope) =>
      this.#inTurn(async () => {
        await this.#sync(scope);
        if (this.#problem !== undefined) throw new ShoalError('not-ready', this.#problem);
      });
    const withState = (part: (rules: KernelRules) => Promise<void>) => () =>
      this.#inTurn(async () => this.#loaded.current && part(this.#loaded.current.rules));
    const hasChain = (name: string) => this.#loaded.current?.rules.table.hasChain(name) ?? false;
    this.#repairs = new RepairSchedule(
      { clock, failures: this.#failures, controllers: this.#controllers, hasLegacyIptables, hasChain },
      {
        all: () => repair('all'),
        links: () => repair('links'),
        names: withState(() => this.#refresh()),
        bridge: withState(syncBridge),
        'new-ports': (ports) => withState(() => setUpPorts(ports))(),
        table: withState((rules) => syncTable(rules, log, { isThorough: true })),
        reload: withState(loadTable),
        ports: withState(() => this.#ports.repair()),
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
    this.#nft.stop();
  }

  async status(): Promise<DataplaneStatus> {
    const publicDns = this.#nameServer.status;
    const warning = publicDns?.problem ?? this.#failures.lasting ?? this.#conntrack.warning;
    return {
      publicKey: this.#tunnel.publicKey,
      mtu: this.#mtu,
      resolvConfPath: this.#resolvConfPath,
      resolvers: await readHostResolvers(),
      sequence: this.#sequence,
      hasState: this.#loaded.current !== undefined,
      ...(this.#problem === undefined ? {} : { problem: this.#problem }),
      ...(warning === undefined ? {} : { warning }),
      ...(publicDns && { publicDns }),
    };
  }

  async lastState(): Promise<NetworkState | undefined> {
    return this.#loaded.current?.model.state();
  }

  apply(state: NetworkState): Promise<number> {
    return this.#inTurn(async () => {
      const before = this.#loaded.current?.model;
      const model = new NetworkModel(state);
      if (this.#problem !== undefined && JSON.stringify(model.state()) === JSON.stringify(before?.state()))
        return this.#unchanged();
      await this.#loaded.replace(model);
      return this.#finishChange(model, before ? changedSettings(before.local, model.local) : state);
    });
  }

  update(after: number, update: NetworkUpdate): Promise<number | undefined> {
    return this.#inTurn(async () => {
      const model = this.#loaded.current?.model;
      if (model === undefined || after !== this.#sequence || update.settings.subnet || update.settings.range)
        return undefined;
      if (isEmptyUpdate(update)) return this.#unchanged();
      try {
        await this.#loaded.update(update);
      } catch (error) {
        this.#deps.log.info({ error }, 'could not update the nftables table, so it will be replaced');
        return undefined;
      }
      if (model === this.#served) this.#dns.change(update, model.local);
      this.#repairs.tableUpdated();
      return this.#finishChange(model, update.settings, update);
    });
  }

  floatingStatus(): Promise<FloatingStatus> {
    return this.#keepalived.status();
  }

  async expectRoute(address: string): Promise<void> {
    this.#dns.hold(address);
  }

  async routeToMesh({ namespacePath, range, gateway, address }: MeshRoute): Promise<void> {
    // The kernel refuses `src` in any namespace but the container's own, so a stale path cannot change other routes.
    const ip = (...args: string[]) => run('nsenter', [`--net=${namespacePath}`, 'ip', ...args]);
    await ip('route', 'replace', range, 'via', gateway, 'src', address);
    // A reply to the client of a TCP route must return the way it came. The rule exists already if this is a repair.
    await ip('route', 'replace', 'default', 'via', gateway, 'src', address, 'table', REPLY_TABLE);
    await ip('route', 'replace', 'throw', range, 'table', REPLY_TABLE);
    await ip('rule', 'add', 'from', address, 'table', REPLY_TABLE, 'priority', REPLY_TABLE).catch(() => {});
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
    if (depth === 'full') return probeFully(subnet, this.#loaded.current?.model.local.mtu ?? this.#mtu, this.#tunnel);
    const result = { isReachable: await isReachable(gateway) };
    this.#hasFailedProbe ||= !result.isReachable;
    return result;
  }

  tunnelPeers(): Promise<readonly TunnelPeerStatus[]> {
    return this.#tunnel.peers();
  }

  async countConnections(addresses: readonly string[]): Promise<number> {
    return (await this.#failures.attempt('counting connections', () => this.#connections.count(addresses))) ?? 0;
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

  /** The agent repeats its state while there is a problem, which the repairs already retry. */
  #unchanged(): number {
    if (this.#blocker !== undefined) throw this.#blocker;
    return ++this.#sequence;
  }

  async #finishChange(
    model: NetworkModel,
    changed: NetworkUpdate['settings'],
    update?: NetworkUpdate,
  ): Promise<number> {
    this.#sequence += 1;
    this.#nameServer.update(model.local);
    await this.#saved.write(model, update);
    await this.#ports.update();
    if (update !== undefined && this.#problem === undefined && Object.keys(changed).length === 0) return this.#sequence;
    await this.#sync(scopeOf(changed)).finally(() => {
      if (this.#problem !== undefined) this.#repairs.retry();
    });
    return this.#sequence;
  }

  /** Follows what changes without an event: the host's resolvers, the addresses of peers, and the settings of a tunnel that fails. */
  async #refresh(): Promise<void> {
    if (this.#loaded.current === undefined) return;
    const state = this.#loaded.current.model.local;
    const endpoints = this.#resolver.resolve(state.peers);
    await writeResolvConfs(this.#resolvConfPath, state);
    if (!this.#hasFailedProbe) return;
    this.#hasFailedProbe = false;
    await this.#tunnel.sync(state, endpoints, this.#failures);
  }

  #inTurn<T>(task: () => Promise<T>): Promise<T> {
    return this.#rounds.run('network', task);
  }

  async #resume(): Promise<void> {
    await this.#ports.resume();
    this.#loaded.resume(await this.#saved.read());
    if (this.#loaded.current !== undefined) this.#nameServer.update(this.#loaded.current.model.local);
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
    if (scope === 'names' && this.#loaded.current !== undefined) {
      await writeResolvConfs(this.#resolvConfPath, this.#loaded.current.model.local);
      return (await failuresOf([this.#syncDns(this.#loaded.current.model)]))[0];
    }
    if (scope === 'paths' && this.#loaded.current !== undefined) {
      const state = this.#loaded.current.model.local;
      const [problem] = await failuresOf([
        this.#tunnel.sync(state, this.#resolver.resolve(state.peers), this.#failures),
      ]);
      return (await this.#check('names')) ?? problem;
    }
    let interfaces = await readInterfaces();
    const endpoints = this.#resolver.resolve(this.#loaded.current?.model.local.peers ?? []);
    const peerAddresses = [...endpoints.values()].flatMap((endpoint) => parseEndpoint(endpoint)?.host ?? []);
    this.#mtu = tunnelMtu(interfaces, peerAddresses);
    if (this.#loaded.current === undefined) return undefined;
    const { model, rules } = this.#loaded.current;
    const state = model.local;
    if (!interfaces.links.some(({ ifname }) => ifname === TUNNEL) && (await this.#tunnel.create()))
      interfaces = await readInterfaces();
    const [required] = await failuresOf([
      syncLinks(state, interfaces, log),
      ...(scope === 'all' ? [syncTable(rules, log).then(() => this.#ports.repair()), syncIptables(log)] : []),
      writeResolvConfs(this.#resolvConfPath, state),
    ]);
    const [optional] = await failuresOf([this.#tunnel.sync(state, endpoints, this.#failures), this.#syncDns(model)]);
    this.#keepalived.update(state.floating);
    if (state.peers.length > 0) await this.#syncVxlan(state, interfaces);
    // Most containers need neither of these, so a failure must not keep them from starting.
    if (scope === 'all' && required === undefined) {
      await this.#failures.attempt('opening ports for IPv6', syncIpv6Firewall);
      await this.#failures.attempt("the check of Docker's rules", () => checkDockerRules(this.#deps.directory));
    }
    if (required !== undefined) throw new ShoalError('not-ready', required);
    return optional;
  }

  /** Only forwarded ports need it, so a failure is a warning. */
  async #syncVxlan(state: NetworkState, interfaces: Interfaces): Promise<void> {
    await this.#failures.attempt('setting up VXLAN', () =>
      syncVxlan(state, interfaces)
        .catch(async () => syncVxlan(state, await readInterfaces()))
        .catch((error: unknown) => {
          throw new ShoalError('not-ready', msg('dataplane.vxlan-down', { reason: messageOfError(error) }));
        }),
    );
  }

  async #syncDns(model: NetworkModel): Promise<void> {
    if (model === this.#served) return;
    try {
      await this.#dns.update(model.state());
      this.#served = model;
    } catch (error) {
      const params = { address: gatewayOf(model.local.subnet), reason: messageOfError(error) };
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

/** Writes in place, because containers have mounted these very files. There is at most one for each address of the subnet. */
async function writeResolvConfs(shared: string, { subnet, dnsClients = [] }: NetworkState): Promise<void> {
  const host = (await readIfPresent('/etc/resolv.conf'))?.toString() ?? '';
  for (const client of [undefined, ...dnsClients]) {
    const path = client === undefined ? shared : ownResolvConfPath(shared, checkedAddress(client.address));
    const wanted = renderResolvConf(gatewayOf(subnet), host, client);
    if (wanted === (await readIfPresent(path))?.toString()) continue;
    await writeFile(path, wanted);
    await chmod(path, 0o644);
  }
}

/**
 * Checks that Docker's rules for published ports have not been flushed, which only a restart of Docker repairs. An engine may be set up
 * without such rules, so they are expected only if they have been seen since the boot.
 *
 * @param directory the service's state directory
 * @throws ShoalError not-ready if they are gone
 */
async function checkDockerRules(directory: string): Promise<void> {
  const seenPath = join(directory, 'docker-rules-seen');
  const rules = await run('iptables', ['--wait', '--table', 'nat', '--list-rules', 'PREROUTING']);
  if (rules.includes(' -j DOCKER\n')) await writeFile(seenPath, '');
  else if (existsSync(seenPath)) throw new ShoalError('not-ready', msg('dataplane.docker-rules-missing'));
}

/** Waits for all steps, so that one failure neither stops the others nor lets them overlap with the next round. */
async function failuresOf(steps: readonly Promise<void>[]): Promise<Message[]> {
  const results = await Promise.allSettled(steps);
  return results.flatMap((result) => (result.status === 'rejected' ? messageOfError(result.reason) : []));
}

/** Returns how much must be synchronized after a change of these settings. */
function scopeOf(changed: NetworkUpdate['settings']): Scope {
  if (affectsLinks(changed)) return 'all';
  return 'nat' in changed ? 'paths' : 'names';
}
