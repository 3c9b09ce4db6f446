import type { Duplex } from 'node:stream';
import type { HostId } from '../../../protocol/ids.ts';
import type { GossipMessage } from './core/messages.ts';

/** Decides which hosts may connect. It is consulted for every connection and stream, so evictions apply at once. */
export interface Admission {
  isMember(hostId: HostId): boolean;
  /** True while any join token is valid. Otherwise non-members are rejected during the handshake. */
  isJoinOpen(): boolean;
  /** Returns a member's multiaddrs (without the peer id), best first. */
  addressesOf(hostId: HostId): readonly string[];
  /** Checks whether a member can only connect outwards. If it has no address to dial, its own connection is awaited. */
  isBehindNat?(hostId: HostId): boolean;
  /** Returns the message to send to an evicted host before disconnecting it, or undefined for any other host. */
  evictionNotice?(hostId: HostId): GossipMessage | undefined;
  readonly workers?: WorkerAdmission;
}

/** A worker may connect inbound, and use only the uplink methods. A member calls it over that connection, and never dials it. */
export interface WorkerAdmission {
  /** Returns undefined for a host that is no worker. All calls of an evicted worker fail with `evicted`. */
  stateOf(hostId: HostId): 'admitted' | 'evicted' | undefined;
  /** Reports an attempt to use gossip or another method. */
  onRefused(hostId: HostId, method: string): void;
}

/** Checks whether a method belongs to the protocol between a worker and its uplinks. */
export const isUplinkMethod = (method: string): boolean => method.startsWith('uplink.');

/** A member and its multiaddrs, without the peer id. */
export interface PeerAddresses {
  readonly hostId: HostId;
  readonly addresses: readonly string[];
}

export interface CallOptions {
  /** The timeout for the whole call, including dialling. */
  readonly timeoutMs: number;
  readonly signal?: AbortSignal | undefined;
}

/** Handles one call. A thrown ShoalError is passed on to the caller. Any other error is reported as `internal`. */
export type CallHandler = (from: HostId, body: Uint8Array, signal: AbortSignal) => Promise<Uint8Array>;

/** Handles a join request. `source` is the IP address that it came from. */
export type JoinHandler = (...args: [...Parameters<CallHandler>, source?: string | undefined]) => Promise<Uint8Array>;

/**
 * Accepts or rejects a stream based on its header. The returned function receives the stream after the acceptance has
 * been sent to the peer. Errors reach the peer as they do for a call. The signal aborts when the stream closes.
 */
export type StreamHandler = (
  from: HostId,
  header: Uint8Array,
  signal: AbortSignal,
) => Promise<(stream: Duplex) => void>;

/** Counters since the transport started, for metrics and tests. */
export interface TransportStats {
  readonly sentBytes: number;
  readonly receivedBytes: number;
  readonly droppedMessages: number;
  readonly rejectedFrames: number;
  readonly rejectedPeers: number;
}

/** The part of a transport that detects NAT and stays connected through it. */
export interface NatTransport {
  /** Returns the IP addresses on this host's interfaces. */
  interfaces(): readonly string[];
  /** Returns a global IPv6 address of this host that does not change with time, if it has one. */
  globalIpv6(): string | undefined;
  /** Dials a member unless a connection already takes the same path, so that it sees the source of this host's dials. Never rejects. */
  connectOut(peer: HostId): Promise<void>;
  /** Returns the remote IP address of the newest connection from a member, or else of one to it. */
  sourceOf(peer: HostId): string | undefined;
  /** Returns the id of the agent that accepts a new connection at a multiaddr. */
  identify(address: string): Promise<HostId | undefined>;
  /**
   * Declares that a router translates this host's address, or with undefined that none does. A router can forget a connection
   * without closing it, so silent connections are then replaced within seconds. `peers` are kept in addition to those of `keep`.
   */
  keep(peers: readonly HostId[] | undefined): void;
}

/**
 * Carries gossip, calls, streams and join requests between agents over authenticated, encrypted connections.
 * Modules make their calls and streams through `Calls`.
 *
 * A *link* carries the gossip between two peers on one long-lived stream per direction. `send` opens a link on demand,
 * and `keep` makes it persistent. `send` never blocks: messages from the same event loop iteration share a frame, and a
 * full queue drops its oldest messages. Messages on a link arrive in order, but delivery is not guaranteed.
 */
export interface Transport {
  readonly hostId: HostId;
  readonly nat: NatTransport;
  start(admission: Admission): Promise<void>;
  stop(): Promise<void>;
  /** Returns this agent's advertised addresses, or else its listen addresses, without the peer id. */
  addresses(): readonly string[];
  send(to: HostId, message: GossipMessage): void;
  onMessage(handler: (from: HostId, message: GossipMessage) => void): void;
  /**
   * Sets the peers to stay connected to. They are redialled indefinitely with jittered backoff of up to 5 s.
   * Connections to other peers close after 30 s without use.
   */
  keep(peers: readonly HostId[]): void;
  /** Reports `up` when the first frame from a peer arrives, and `down` when its last connection closes. */
  onLink(handler: (peer: HostId, state: 'up' | 'down') => void): void;
  /** Aborts all connections to a peer, for example after its eviction. */
  drop(peer: HostId): void;
  /** @throws ShoalError host-unreachable, timeout, or the peer's error */
  call(to: HostId, method: string, body: Uint8Array, options: CallOptions): Promise<Uint8Array>;
  handle(method: string, handler: CallHandler): void;
  /**
   * Opens a bidirectional byte stream with end-to-end backpressure. Streams are rate-limited so that they cannot starve
   * gossip. The caller must listen for the stream's `error` event.
   *
   * @throws ShoalError the same errors as `call`
   */
  openStream(to: HostId, method: string, header: Uint8Array, options: CallOptions): Promise<Duplex>;
  handleStream(method: string, handler: StreamHandler): void;
  /** Sets the handler for join requests, the only protocol that non-members may use. */
  handleJoin(handler: JoinHandler): void;
  stats(): TransportStats;
}
