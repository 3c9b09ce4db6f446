import { createHash } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import { ShoalError } from '../../../protocol/errors.ts';
import { type Message, verbatim } from '../../../protocol/messages/message.ts';
import type { FloatingStatus } from './core/floating.ts';
import { isEmptyUpdate, NetworkModel } from './core/network-model.ts';
import type { NetworkState, NetworkUpdate } from './core/network-state.ts';
import type { ContainerLink } from './core/port-rules.ts';
import type {
  Dataplane,
  DataplaneStatus,
  MeshRoute,
  ProbeResult,
  ResolverRedirect,
  TunnelPeerStatus,
} from './dataplane.ts';

/** A network service in memory. Like the real one, it outlives the agent. */
export class FakeDataplane implements Dataplane {
  model: NetworkModel | undefined;
  /** Set it to 0 for a restart. */
  sequence = 0;
  /** How many times the state has changed. */
  reconfigurations = 0;
  isDown = false;
  /** The subnets of the hosts that the tunnel cannot reach, although their agents can. */
  readonly blocked = new Set<string>();
  problem: Message | undefined;
  mtu = 1_420;
  /** Open connections, by container address. */
  readonly connections = new Map<string, number>();
  /** The addresses of the containers that were given a route to the mesh. */
  readonly routed = new Set<string>();
  /** The addresses of the containers that bypass Docker's resolver. */
  readonly redirected = new Set<string>();
  /** The addresses in the last call of `bindPorts`. */
  ports: Readonly<Record<'bound' | 'starting', readonly string[]>> = { bound: [], starting: [] };
  /** Stands in for routers: it replaces what probes and WireGuard would find. */
  wire: { reaches(subnet: string): boolean; peers(): readonly TunnelPeerStatus[] } | undefined;
  /** Its LAN, and the floating addresses that VRRP has given it. */
  lan: Omit<FloatingStatus, 'wanted'> = { addresses: [], routers: [], held: [] };
  readonly #publicKey: string;
  readonly #canReach: (subnet: string) => boolean;

  constructor(name: string, canReach: (subnet: string) => boolean = () => true) {
    this.#publicKey = createHash('sha256').update(name).digest('base64');
    this.#canReach = canReach;
  }

  /** The whole state. In a large mesh, reading `model` is much cheaper. */
  get state(): NetworkState | undefined {
    return this.model?.state();
  }

  async status(): Promise<DataplaneStatus> {
    this.#checkUp();
    const answers = this.model?.local.publicDns?.ingressHosts.flatMap((host) => (host.isDraining ? [] : host.hostId));
    return {
      ...(answers && { publicDns: { answers, addresses: [] } }),
      publicKey: this.#publicKey,
      mtu: this.mtu,
      resolvConfPath: '/run/resolv.conf',
      hasState: this.model !== undefined,
      sequence: this.sequence,
      ...(this.problem && { problem: this.problem }),
    };
  }

  async lastState(): Promise<NetworkState | undefined> {
    this.#checkUp();
    return this.state;
  }

  async apply(state: NetworkState): Promise<number> {
    this.#checkUp();
    if (!isDeepStrictEqual(state, this.state)) this.reconfigurations += 1;
    this.model = new NetworkModel(state);
    return ++this.sequence;
  }

  async update(after: number, update: NetworkUpdate): Promise<number | undefined> {
    this.#checkUp();
    if (after !== this.sequence || update.settings.subnet) return undefined;
    if (!isEmptyUpdate(update)) this.reconfigurations += 1;
    this.model?.apply(update);
    return ++this.sequence;
  }

  async probe(subnet: string, depth: 'quick' | 'full'): Promise<ProbeResult> {
    this.#checkUp();
    const isReachable = !this.blocked.has(subnet) && this.#canReach(subnet) && (this.wire?.reaches(subnet) ?? true);
    return depth === 'quick'
      ? { isReachable }
      : { isReachable, passesFullPackets: isReachable, servesDns: isReachable };
  }

  async tunnelPeers(): Promise<readonly TunnelPeerStatus[]> {
    this.#checkUp();
    return this.wire?.peers() ?? [];
  }

  async floatingStatus(): Promise<FloatingStatus> {
    this.#checkUp();
    const wanted = this.model?.local.floating?.flatMap(({ address, priority }) => (priority ? { address } : []));
    return { ...this.lan, wanted: wanted ?? [] };
  }

  async expectRoute(address: string): Promise<void> {
    this.#checkUp();
    this.routed.delete(address);
  }

  async redirectResolver({ address }: ResolverRedirect): Promise<void> {
    this.#checkUp();
    this.redirected.add(address);
  }

  async routeToMesh({ address }: MeshRoute): Promise<void> {
    this.#checkUp();
    this.routed.add(address);
  }

  async relayToLoopback(): Promise<undefined> {
    this.#checkUp();
  }

  async countConnections(addresses: readonly string[]): Promise<number> {
    this.#checkUp();
    return addresses.reduce((sum, address) => sum + (this.connections.get(address) ?? 0), 0);
  }

  async bindPorts(links: readonly ContainerLink[], starting: readonly string[]): Promise<void> {
    this.#checkUp();
    this.ports = { bound: links.map(({ address }) => address), starting };
  }

  async bridgePorts(): Promise<[]> {
    this.#checkUp();
    return [];
  }

  async guardBuilds(): Promise<void> {
    this.#checkUp();
  }

  #checkUp(): void {
    if (this.isDown) throw new ShoalError('not-ready', verbatim('the fake network service is down'));
  }
}
