import type { Duplex } from 'node:stream';
import { setImmediate } from 'node:timers/promises';
import { privateKeyFromProtobuf } from '@libp2p/crypto/keys';
import type { Connection, Stream } from '@libp2p/interface';
import type { Libp2p } from 'libp2p';
import { ShoalError } from '../../../../protocol/errors.ts';
import { type HostId, type MeshId, ulid } from '../../../../protocol/ids.ts';
import { limits } from '../../../../protocol/limits.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { callAsHost, callingTeam } from '../../lib/calling-team.ts';
import type { Clock } from '../../lib/clock.ts';
import type { Log } from '../../lib/log.ts';
import { TokenBucket } from '../../lib/token-bucket.ts';
import { hostInAddress } from '../core/host-in-address.ts';
import type { GossipMessage } from '../core/messages.ts';
import type {
  Admission,
  CallHandler,
  CallOptions,
  JoinHandler,
  StreamHandler,
  Transport,
  TransportStats,
} from '../transport.ts';
import { WorkerGate } from '../worker/worker-gate.ts';
import { reachableAddresses, withPort } from './addresses.ts';
import { CallServer, type CallStreams, makeCall } from './calls.ts';
import { Connections, endConnection } from './connections.ts';
import { newCounters } from './counters.ts';
import { sendEvictionNotice } from './eviction-notice.ts';
import { Gate, hostIdOf } from './gate.ts';
import { type FrameCodec, Gossip } from './gossip.ts';
import { hostIdOfKey } from './identity.ts';
import { Libp2pNat } from './nat.ts';
import { createNode, HANDSHAKE_MS } from './node.ts';
import { protocolStrings } from './protocols.ts';
import { Reconnector } from './reconnector.ts';
import { StreamDuplex } from './stream-duplex.ts';
import { openStream, StreamServer } from './stream-opening.ts';
import { StreamPool } from './stream-pool.ts';

/** The interval between link maintenance runs. */
const TICK_MS = 1_000;
/** How long `stop` waits for buffered data to be sent. */
const FLUSH_MS = 500;

/**
 * The combined send rate of a member's streams (logs, terminals). Bulk data delays gossip on the same connection:
 * without a limit, its p99 latency rises from 5 ms to 130 ms.
 */
const STREAMS_BYTES_PER_S = 16 * 1024 * 1024;
/** The same for the streams to one worker, whose connection carries no gossip. */
const WORKER_STREAMS_BYTES_PER_S = 64 * 1024 * 1024;

export interface Libp2pTransportOptions {
  /** The host's key, in the format of `HostIdentity.privateKey`. */
  readonly privateKey: Uint8Array;
  readonly meshId: MeshId;
  /** Multiaddrs to listen on. Port 0 selects a free port. */
  readonly listen: readonly string[];
  /** Multiaddrs to advertise instead of the listen addresses. */
  readonly advertise?: readonly string[];
  readonly codec: FrameCodec;
  readonly log: Log;
  readonly clock: Clock;
}

/** Creates the libp2p transport (TCP, Noise, yamux). */
export function createLibp2pTransport(options: Libp2pTransportOptions): Transport {
  return new Libp2pTransport(options);
}

type StreamListener = (stream: Stream, connection: Connection) => void | Promise<void>;

/** The state that exists only between `start` and `stop`. */
interface Running {
  readonly node: Libp2p;
  readonly admission: Admission;
  readonly connections: Connections;
  readonly reconnector: Reconnector;
  readonly gossip: Gossip;
  readonly streamPool: StreamPool;
  readonly stopTicking: () => void;
}

class Libp2pTransport implements Transport {
  readonly hostId: HostId;
  readonly nat: Libp2pNat;
  readonly #options: Libp2pTransportOptions;
  readonly #key;
  readonly #counters = newCounters();
  readonly #gate: Gate;
  readonly #server: CallServer;
  readonly #streamServer: StreamServer;
  readonly #rateLimit: TokenBucket;
  readonly #workerRateLimits = new WeakMap<Connection, TokenBucket>();
  readonly #handlers = new Map<string, CallHandler>();
  readonly #streamHandlers = new Map<string, StreamHandler>();
  readonly #messageHandlers: ((from: HostId, message: GossipMessage) => void)[] = [];
  readonly #linkHandlers: ((peer: HostId, state: 'up' | 'down') => void)[] = [];
  #joinHandler: JoinHandler | undefined;
  /** Connections of joining hosts, which serve only the join request. */
  readonly #joining = new WeakSet<Connection>();
  #kept: readonly HostId[] = [];
  #running: Running | undefined;

  constructor(options: Libp2pTransportOptions) {
    this.#options = options;
    this.#key = privateKeyFromProtobuf(options.privateKey);
    this.hostId = hostIdOfKey(this.#key);
    this.#gate = new Gate(options.clock, () => {
      this.#counters.rejectedPeers++;
    });
    this.nat = new Libp2pNat({ ...options, running: () => this.#running, onKeep: () => this.keep(this.#kept) });
    this.#server = new CallServer(options.log);
    this.#streamServer = new StreamServer(options.log);
    this.#rateLimit = new TokenBucket(options.clock, STREAMS_BYTES_PER_S);
  }

  /** @throws ShoalError conflict if it cannot listen on an address */
  async start(admission: Admission): Promise<void> {
    if (this.#running !== undefined) throw new Error('the transport is already running');
    this.#gate.open(admission);
    const node = await createNode(this.#key, this.#options.listen, this.#gate.gater);
    const running = this.#assemble(node, admission);
    this.#running = running;
    node.addEventListener('connection:open', ({ detail }) => this.#opened(running, detail));
    node.addEventListener('connection:close', ({ detail }) => {
      if (running.connections.closed(detail)) running.gossip.disconnected(hostIdOf(detail.remotePeer));
    });
    await this.#serve(running);
    try {
      await node.start();
    } catch (cause) {
      await this.stop();
      throw new ShoalError('conflict', msg('mesh.listen-failed', { addresses: this.#options.listen }), { cause });
    }
    running.reconnector.keep([...this.#kept, ...this.nat.kept]);
  }

  async stop(): Promise<void> {
    const running = this.#running;
    if (running === undefined) return;
    this.#running = undefined;
    running.stopTicking();
    running.reconnector.keep([]);
    running.gossip.flush();
    this.#server.stop();
    await running.connections.close(FLUSH_MS);
    await running.node.stop();
  }

  addresses(): readonly string[] {
    const { advertise, listen } = this.#options;
    if (advertise !== undefined && advertise.length > 0) return advertise;
    if (this.#running === undefined) return [];
    // Take only the ports from libp2p: its list includes bridge addresses and omits unconfirmed public ones.
    const bound = this.#running.node.getMultiaddrs().map(String);
    return reachableAddresses(listen.map((address) => withPort(address, bound))).slice(0, limits.addresses);
  }

  send(to: HostId, message: GossipMessage): void {
    if (this.#running === undefined || to === this.hostId) this.#counters.droppedMessages++;
    else this.#running.gossip.send(to, message);
    if (message.type === 'ping') this.nat.pinged(to);
  }

  onMessage(handler: (from: HostId, message: GossipMessage) => void): void {
    this.#messageHandlers.push(handler);
  }

  keep(peers: readonly HostId[]): void {
    this.#kept = peers;
    const all = [...peers, ...this.nat.kept];
    this.#running?.reconnector.keep(all);
    for (const peer of all) if (this.#running?.connections.best(peer) !== undefined) this.#running.gossip.open(peer);
  }

  onLink(handler: (peer: HostId, state: 'up' | 'down') => void): void {
    this.#linkHandlers.push(handler);
  }

  drop(peer: HostId): void {
    this.#running?.gossip.close(peer);
    this.#running?.connections.abort(peer, 'dropped');
  }

  async call(to: HostId, method: string, body: Uint8Array, options: CallOptions): Promise<Uint8Array> {
    const { random, nowMs } = this.#options.clock;
    const team = callingTeam();
    const request = { method, body, id: ulid(nowMs(), random), ...(team && { team }) };
    // Process pending input first. If the peer has just closed the connection, writing to a reused stream would fail with EPIPE, and the
    // call could not be retried: it would be unknown whether the peer had read the request.
    await setImmediate();
    return callAsHost(() => makeCall(this.#callStreams(to), request, options));
  }

  async openStream(to: HostId, method: string, header: Uint8Array, options: CallOptions): Promise<Duplex> {
    const { random, nowMs } = this.#options.clock;
    const open = async (signal: AbortSignal) =>
      new StreamDuplex(await this.#open(to, 'stream', signal), this.#rateLimitOf(to)).on('error', () => {});
    return callAsHost(() => openStream(open, { method, header, id: ulid(nowMs(), random) }, options));
  }

  handleStream(method: string, handler: StreamHandler): void {
    this.#streamHandlers.set(method, handler);
  }

  handle(method: string, handler: CallHandler): void {
    this.#handlers.set(method, handler);
  }

  handleJoin(handler: JoinHandler): void {
    this.#joinHandler = handler;
  }

  stats(): TransportStats {
    return { ...this.#counters };
  }

  #assemble(node: Libp2p, admission: Admission): Running {
    const { clock, log, codec, meshId } = this.#options;
    const connections = new Connections(node, this.hostId, admission);
    const reconnector = new Reconnector({
      self: this.hostId,
      clock,
      isConnected: (peer) => connections.best(peer) !== undefined,
      isOneWay: (peer) => this.nat.kept.includes(peer),
      connect: (peer) => connections.get(peer),
    });
    const gossip = new Gossip({
      protocols: protocolStrings(meshId, 'gossip'),
      codec,
      connections,
      reconnector,
      gate: this.#gate,
      counters: this.#counters,
      clock,
      log,
      isJoining: (connection) => this.#joining.has(connection),
      onMessage: (from, message) => {
        this.nat.heard(from);
        for (const handler of this.#messageHandlers) handler(from, message);
      },
      onLink: (peer, state) => {
        for (const handler of this.#linkHandlers) handler(peer, state);
      },
    });
    const streamPool = new StreamPool(clock);
    const stopTicking = this.#startTicking(connections, gossip, streamPool);
    return { node, admission, connections, reconnector, gossip, streamPool, stopTicking };
  }

  /** Skips a late tick. After a local pause (a busy event loop, a suspended machine), silent peers prove nothing. */
  #startTicking(connections: Connections, gossip: Gossip, streamPool: StreamPool): () => void {
    const { clock } = this.#options;
    let lastMs = clock.monotonicMs();
    return clock.every(TICK_MS, () => {
      const now = clock.monotonicMs();
      const isLate = now - lastMs > 2 * TICK_MS;
      lastMs = now;
      if (isLate) return;
      gossip.tick();
      streamPool.sweep();
      connections.sweep(now);
    });
  }

  #opened({ connections, reconnector, gossip }: Running, connection: Connection): void {
    const peer = hostIdOf(connection.remotePeer);
    if (this.#gate.isWorker(peer)) {
      connections.opened(connection);
      this.#workerRateLimits.set(connection, new TokenBucket(this.#options.clock, WORKER_STREAMS_BYTES_PER_S));
      for (const old of connections.all(peer).slice(0, -limits.workerConnections)) endConnection(old, 'replaced');
      return;
    }
    // A non-member's connection serves only its join, even if the join succeeds: the host does not serve gossip yet.
    if (!this.#gate.isMember(peer)) return;
    connections.opened(connection);
    reconnector.connected(peer);
    if (reconnector.isKept(peer)) gossip.open(peer);
  }

  #rateLimitOf(peer: HostId): TokenBucket {
    const connection = this.#running?.connections.best(peer);
    return (connection && this.#workerRateLimits.get(connection)) ?? this.#rateLimit;
  }

  async #serve({ node, gossip, admission }: Running): Promise<void> {
    const { meshId } = this.#options;
    const workers = new WorkerGate(admission.workers);
    /** Serves a worker's stream within its limit, and passes on that of any other host. */
    const orWorker =
      (
        kind: 'call' | 'stream',
        other: StreamListener,
        serve: (stream: Stream, peer: HostId) => Promise<void>,
      ): StreamListener =>
      (stream, connection) => {
        const peer = hostIdOf(connection.remotePeer);
        if (!workers.covers(peer)) return other(stream, connection);
        const release = workers.take(peer, kind);
        if (release === undefined) return stream.abort(new Error('the worker has too many streams'));
        if (stream.status === 'open' || stream.status === 'closing')
          stream.addEventListener('close', release, { once: true });
        else release();
        return serve(stream, peer);
      };
    const calls = { maxInboundStreams: 2 * limits.callsPerPeer, maxOutboundStreams: 2 * limits.callsPerPeer };
    const isMember = (peer: HostId) => this.#gate.isMember(peer);
    const mayJoin = (peer: HostId) => isMember(peer) || this.#gate.isJoinOpen();
    const accept = this.#guarded(isMember, (stream, connection) => gossip.accept(stream, connection));
    await node.handle(
      protocolStrings(meshId, 'gossip'),
      (stream, connection) => {
        const peer = hostIdOf(connection.remotePeer);
        if (!workers.covers(peer)) return this.#rejectIfEvicted(connection) ?? accept(stream, connection);
        workers.refuse(peer, 'gossip');
        return endConnection(connection, 'not admitted');
      },
      gossip.streamLimits,
    );
    await node.handle(
      protocolStrings(meshId, 'call'),
      orWorker(
        'call',
        this.#guarded(isMember, (stream, _, peer) =>
          this.#server.serve(stream, peer, limits.callBodyBytes, (method) =>
            isMember(peer) ? this.#handlers.get(method) : undefined,
          ),
        ),
        (stream, peer) =>
          this.#server.serve(stream, peer, limits.workerCallBytes, (method) =>
            workers.find(peer, method, this.#handlers),
          ),
      ),
      calls,
    );
    await node.handle(
      protocolStrings(meshId, 'stream'),
      orWorker(
        'stream',
        this.#guarded(isMember, (stream, _, peer) =>
          this.#streamServer.serve(new StreamDuplex(stream, this.#rateLimit), peer, (method) =>
            this.#streamHandlers.get(method),
          ),
        ),
        (stream, peer) =>
          this.#streamServer.serve(new StreamDuplex(stream, this.#rateLimitOf(peer)), peer, (method) =>
            workers.find(peer, method, this.#streamHandlers),
          ),
      ),
      { maxInboundStreams: 2 * limits.streamsPerPeer, maxOutboundStreams: 2 * limits.streamsPerPeer },
    );
    await node.handle(
      protocolStrings(meshId, 'join'),
      this.#guarded(mayJoin, (stream, connection, peer) => {
        this.#joining.add(connection);
        const handler = this.#joinHandler;
        const source = hostInAddress(connection.remoteAddr.toString());
        return this.#server.serve(
          stream,
          peer,
          limits.joinBodyBytes,
          () => handler && ((...call) => handler(...call, source)),
        );
      }),
      { maxInboundStreams: 1 },
    );
  }

  /** Checks admission again for every stream, because a host can be evicted while its connection is open. */
  #guarded(
    isAllowed: (peer: HostId) => boolean,
    serve: (stream: Stream, connection: Connection, peer: HostId) => void | Promise<void>,
  ): StreamListener {
    return (stream, connection) => {
      const peer = hostIdOf(connection.remotePeer);
      if (isAllowed(peer)) return serve(stream, connection, peer);
      this.#counters.rejectedPeers++;
      endConnection(connection, 'not admitted');
    };
  }

  /** Sends the eviction notice without reading the host's messages. Returns undefined if the host is not evicted. */
  #rejectIfEvicted(connection: Connection): Promise<void> | undefined {
    const evictionNotice = this.#gate.evictionNotice(hostIdOf(connection.remotePeer));
    if (evictionNotice === undefined) return undefined;
    const { meshId, codec, clock } = this.#options;
    this.#counters.rejectedPeers++;
    const frame = codec.joinFrame([codec.encodeMessage(evictionNotice)]);
    return sendEvictionNotice(connection, protocolStrings(meshId, 'gossip'), frame, clock);
  }

  #callStreams(to: HostId): CallStreams {
    const running = this.#running;
    return {
      take: () => {
        const connection = running?.connections.best(to);
        return connection === undefined ? undefined : running?.streamPool.take(to, connection);
      },
      open: (signal) => this.#open(to, 'call', signal),
      keep: (stream) => running?.streamPool.keep(to, stream),
    };
  }

  async #open(to: HostId, kind: 'call' | 'stream', signal: AbortSignal): Promise<Stream> {
    const running = this.#running;
    if (running === undefined) throw new ShoalError('not-ready', msg('mesh.transport-stopped'));
    const protocols = protocolStrings(this.#options.meshId, kind);
    // Retry once if the first connection turns out to be closed. That is safe because nothing was sent on it.
    for (let isRetry = false; ; isRetry = true) {
      const connection = await abortable(running.connections.get(to), signal);
      const handshake = AbortSignal.timeout(HANDSHAKE_MS);
      try {
        return await connection.newStream(protocols, { signal: AbortSignal.any([signal, handshake]) });
      } catch (cause) {
        // The connection is half-open, or the peer is closing it and has closed only its streams so far.
        if (handshake.aborted || isClosing(cause)) endConnection(connection, 'no stream could be opened');
        if (isRetry || signal.aborted || connection.status === 'open') throw cause;
      }
    }
  }
}

/** Settles like the promise, or rejects as soon as the signal is aborted. */
function abortable<T>(promise: Promise<T>, signal: AbortSignal): Promise<T> {
  const { promise: aborted, reject } = Promise.withResolvers<never>();
  const onAbort = () => reject(signal.reason);
  signal.addEventListener('abort', onAbort, { once: true });
  return Promise.race([promise, aborted]).finally(() => signal.removeEventListener('abort', onAbort));
}

const isClosing = (cause: unknown): boolean =>
  cause instanceof Error && ['UnexpectedEOFError', 'ConnectionClosedError'].includes(cause.name);
