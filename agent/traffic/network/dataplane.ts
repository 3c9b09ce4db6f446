import type { Message } from '../../../protocol/messages/message.ts';
import type { BridgePort, BuildGuard } from './core/build-rules.ts';
import type { FloatingStatus } from './core/floating.ts';
import type { NetworkState, NetworkUpdate } from './core/network-state.ts';
import type { ContainerLink } from './core/port-rules.ts';
import type { PublicDnsStatus } from './core/public-dns.ts';

export interface DataplaneStatus {
  /** The WireGuard public key of this host. It changes when the host reboots. */
  readonly publicKey: string;
  /** The largest packet that fits through the tunnel: the MTU of the underlay minus 80. */
  readonly mtu: number;
  /** The file that containers mount as `/etc/resolv.conf`. It exists once a state has been applied. */
  readonly resolvConfPath: string;
  /** The host's own DNS servers. */
  readonly resolvers?: readonly string[];
  /** False until the first state after a reboot is applied. */
  readonly hasState: boolean;
  /** The number of the last state or update, or 0 after a restart. */
  readonly sequence: number;
  /** Why the state cannot be applied at the moment. */
  readonly problem?: Message;
  /** Why a side task keeps failing, such as the monitor of the firewall. Traffic still flows. */
  readonly warning?: Message;
  /** Absent unless the state has public DNS zones. */
  readonly publicDns?: PublicDnsStatus;
}

/** What a peer's gateway returned through the tunnel. */
export interface ProbeResult {
  /** Seconds since the last WireGuard handshake. Absent if there never was one. Checked only by a full probe. */
  readonly handshakeAgeS?: number;
  /** A small packet came back. */
  readonly isReachable: boolean;
  /** A packet as large as the tunnel's MTU came back. Checked only by a full probe. */
  readonly passesFullPackets?: boolean;
  /** Why that could not be checked. */
  readonly pingProblem?: Message;
  /** Its DNS server responded. Checked only by a full probe. */
  readonly servesDns?: boolean;
}

/** What WireGuard knows about a peer. */
export interface TunnelPeerStatus {
  readonly publicKey: string;
  /** The `ADDRESS:PORT` from which its last packet came, or else the configured one. */
  readonly endpoint?: string | undefined;
  /** Seconds since the Unix epoch, or 0 if there was none. */
  readonly handshakeAtS: number;
}

/** A route inside a container that sends the mesh's range to its host. */
export interface MeshRoute {
  readonly namespacePath: string;
  readonly range: string;
  readonly gateway: string;
  /** The container's address on the container network. */
  readonly address: string;
}

export type ResolverRedirect = Omit<MeshRoute, 'range'>;

/**
 * The network service of this host: WireGuard, nftables and DNS. It runs in its own process, keeps the last state that it was given,
 * and repairs the kernel's configuration when that is changed from outside.
 *
 * Every method throws ShoalError not-ready when the service does not respond.
 */
export interface Dataplane {
  status(signal: AbortSignal): Promise<DataplaneStatus>;
  /** Returns the state that was applied last, or undefined after a reboot. */
  lastState(signal: AbortSignal): Promise<NetworkState | undefined>;
  /** Resolves to the new `sequence` once the state is in effect. Applying an unchanged state reconfigures nothing. */
  apply(state: NetworkState, signal: AbortSignal): Promise<number>;
  /** Like `apply`, for a difference to the state with the number `after`. Resolves to undefined if it needs the whole state instead. */
  update(after: number, update: NetworkUpdate, signal: AbortSignal): Promise<number | undefined>;
  /** Probes the host with this subnet, which may be this host. A quick probe takes at most a second, and starts no program. */
  probe(subnet: string, depth: 'quick' | 'full', signal: AbortSignal): Promise<ProbeResult>;
  /** Lists the peers of the tunnel. It starts a program. */
  tunnelPeers(signal: AbortSignal): Promise<readonly TunnelPeerStatus[]>;
  floatingStatus(signal: AbortSignal): Promise<FloatingStatus>;
  /** Delays DNS responses to a container until `routeToMesh`, so that it does not connect to another app too early. */
  expectRoute(address: string, signal: AbortSignal): Promise<void>;
  /** Adds a route to a container whose default route leads elsewhere. Repeating it changes nothing. */
  routeToMesh(route: MeshRoute, signal: AbortSignal): Promise<void>;
  /** Sends a running container's queries for Docker's resolver, 127.0.0.11, to the gateway. Repeating it changes nothing. */
  redirectResolver(redirect: ResolverRedirect, signal: AbortSignal): Promise<void>;
  /** Connects to a TCP port on a container's loopback. Returns the path of a single-use Unix socket for it, or undefined on failure. */
  relayToLoopback(namespacePath: string, port: number, signal: AbortSignal): Promise<string | undefined>;
  /** Counts the established TCP connections that this host has sent to these containers through an app address or a forwarded port. */
  countConnections(addresses: readonly string[], signal: AbortSignal): Promise<number>;
  /**
   * Limits the bridge ports of these containers to their addresses, for as long as the ports exist.
   * Unless `starting` is empty, ports that are not bound pass only those addresses until the next call.
   */
  bindPorts(links: readonly ContainerLink[], starting: readonly string[], signal: AbortSignal): Promise<void>;
  /** Lists the ports of Docker's default bridge, except those that Docker is still setting up. */
  bridgePorts(bridge: string, signal: AbortSignal): Promise<readonly BridgePort[]>;
  /** Replaces or removes the rules for build steps. They expire unless they are sent again within a minute. */
  guardBuilds(guard: BuildGuard | undefined, signal: AbortSignal): Promise<void>;
}
