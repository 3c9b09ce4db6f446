import { type Duplex, duplexPair } from 'node:stream';
import { ShoalError } from '../../../protocol/errors.ts';
import type { HostId } from '../../../protocol/ids.ts';
import { limits } from '../../../protocol/limits.ts';
import { msg } from '../../../protocol/messages/message.ts';
import { callAsHost, callingTeam } from '../lib/calling-team.ts';
import type { Clock } from '../lib/clock.ts';
import { CallSlots } from './call-slots.ts';
import type { Delta, GossipMessage } from './core/messages.ts';
import { FakeNat, type FakeSite } from './nat-fake.ts';
import type {
  Admission,
  CallHandler,
  CallOptions,
  NatTransport,
  StreamHandler,
  Transport,
  TransportStats,
} from './transport.ts';
import { WorkerGate } from './worker/worker-gate.ts';

/**
 * An in-process network of fake transports, for tests and simulations. Messages are delivered in a microtask, so those
 * sent together arrive together and in order. They are frozen so that sender and receiver cannot share mutable state.
 * Tests can cut links.
 */
export class FakeNetwork {
  readonly nat = new FakeNat();
  readonly #clock: Clock;
  readonly #running = new Map<HostId, FakeTransport>();
  readonly #cuts = new Set<string>();
  readonly #sizes = new WeakMap<GossipMessage | Delta, number>();
  readonly #sizeOf: (message: GossipMessage) => number;

  /** @param sizeOf returns the encoded size of a message in bytes, for the queue limits */
  constructor(clock: Clock, sizeOf: (message: GossipMessage) => number = (message) => JSON.stringify(message).length) {
    this.#clock = clock;
    this.#sizeOf = sizeOf;
  }

  /** @internal Freezes a message and measures its size. */
  pack(message: GossipMessage): Packed {
    freeze(message);
    // Cache the size by delta: a forwarded delta is in a new message that differs only in its hop count.
    const content = message.type === 'delta' ? message.delta : message;
    const bytes = this.#sizes.get(content) ?? this.#sizeOf(message);
    this.#sizes.set(content, bytes);
    return { message, bytes };
  }

  /** Creates a transport for a host. Creating a second one for the same host simulates an agent restart. */
  transport(hostId: HostId): Transport {
    return new FakeTransport(this, this.#clock, hostId);
  }

  /** Moves a host to a site, which ends its connections. */
  place(hostId: HostId, site: FakeSite): void {
    this.nat.sites.set(hostId, site);
    const peers = [...this.#running.keys()].filter((peer) => peer !== hostId);
    for (const peer of peers) this.#running.get(hostId)?.drop(peer);
    for (const peer of peers) this.#running.get(hostId)?.refresh(peer);
  }

  /** Cuts the link between two hosts. */
  cut(a: HostId, b: HostId): void {
    this.#cuts.add(pair(a, b));
    this.#running.get(a)?.refresh(b);
  }

  /** Restores a link that was cut. */
  heal(a: HostId, b: HostId): void {
    this.#cuts.delete(pair(a, b));
    this.#running.get(a)?.refresh(b);
  }

  /** Sends a join request to a member's address, for a host that has no transport yet. */
  async dialJoin(from: HostId, address: string, request: Uint8Array): Promise<Uint8Array> {
    const to = this.#running.get(address.split('/').pop() as HostId);
    if (to === undefined || this.isCut(from, to.hostId)) throw unreachable();
    return to.serveJoin(from, request);
  }

  /** @internal for the transports */
  find(hostId: HostId): FakeTransport | undefined {
    return this.#running.get(hostId);
  }

  /** @internal for the transports */
  isCut(a: HostId, b: HostId): boolean {
    return this.#cuts.has(pair(a, b));
  }

  /** @internal for the transports */
  register(transport: FakeTransport): void {
    this.#running.set(transport.hostId, transport);
    for (const other of this.#running.values()) if (other !== transport) other.refresh(transport.hostId);
  }

  /** @internal for the transports */
  unregister(transport: FakeTransport): void {
    if (this.#running.get(transport.hostId) === transport) this.#running.delete(transport.hostId);
    for (const other of this.#running.values()) other.refresh(transport.hostId);
  }
}

const pair = (a: HostId, b: HostId): string => [a, b].sort().join(' ');
const unreachable = (): ShoalError => new ShoalError('host-unreachable', msg('mesh.dial-failed'));

/** Freezes a message deeply, because all receivers share the same object. */
function freeze(value: object): void {
  if (Object.isFrozen(value) || ArrayBuffer.isView(value)) return;
  Object.freeze(value);
  for (const part of Object.values(value)) if (typeof part === 'object' && part !== null) freeze(part);
}

interface Packed {
  readonly message: GossipMessage;
  readonly bytes: number;
}

/** The send queue for one peer. */
interface Outbox {
  messages: Packed[];
  bytes: number;
  isScheduled: boolean;
}

class FakeTransport implements Transport {
  readonly hostId: HostId;
  readonly #network: FakeNetwork;
  readonly #clock: Clock;
  readonly #outboxes = new Map<HostId, Outbox>();
  /** The connected peers, each with the transport instance at the other end, which changes on restart. */
  readonly #connected = new Map<HostId, FakeTransport>();
  readonly #kept = new Set<HostId>();
  readonly #handlers = new Map<string, CallHandler>();
  readonly #streamHandlers = new Map<string, StreamHandler>();
  readonly #slots = new CallSlots();
  readonly #ended = new Map<HostId, AbortController>();
  readonly #messageHandlers: ((from: HostId, message: GossipMessage) => void)[] = [];
  readonly #linkHandlers: ((peer: HostId, state: 'up' | 'down') => void)[] = [];
  readonly #stats = { sentBytes: 0, receivedBytes: 0, droppedMessages: 0, rejectedFrames: 0, rejectedPeers: 0 };
  #joinHandler: CallHandler | undefined;
  #admission: Admission | undefined;
  #workers = new WorkerGate(undefined);
  #keptForNat: readonly HostId[] = [];
  /** The remote address of the connection to each peer. */
  readonly #sources = new Map<HostId, string | undefined>();
  readonly nat: NatTransport = {
    interfaces: () => [this.#network.nat.sites.get(this.hostId)?.address ?? []].flat(),
    globalIpv6: () => this.#network.nat.globalIpv6s.get(this.hostId),
    connectOut: async (peer) => {
      const other = this.#connected.get(peer);
      const source = this.#dial(peer)?.source;
      if (other !== undefined && source !== undefined) other.#sources.set(this.hostId, source);
    },
    sourceOf: (peer) => this.#sources.get(peer),
    identify: async (address) => {
      const found = this.#network.nat.hostAt(this.hostId, address);
      return found && this.#network.find(found) && !this.#network.isCut(this.hostId, found) ? found : undefined;
    },
    keep: (peers = []) => {
      this.#keptForNat = peers;
      for (const peer of peers) this.refresh(peer);
    },
  };

  constructor(network: FakeNetwork, clock: Clock, hostId: HostId) {
    this.#network = network;
    this.#clock = clock;
    this.hostId = hostId;
  }

  async start(admission: Admission): Promise<void> {
    this.#admission = admission;
    this.#workers = new WorkerGate(admission.workers);
    this.#network.register(this);
    for (const peer of this.#kept) this.refresh(peer);
  }

  async stop(): Promise<void> {
    for (const peer of [...this.#outboxes.keys()]) this.#flush(peer);
    this.#admission = undefined;
    this.#kept.clear();
    this.#keptForNat = [];
    for (const peer of [...this.#connected.keys()]) this.#disconnect(peer);
    this.#network.unregister(this);
  }

  addresses(): readonly string[] {
    const site = this.#network.nat.sites.get(this.hostId);
    return [site === undefined ? `/memory/${this.hostId}` : `/ip4/${site.address}/tcp/7421`];
  }

  send(to: HostId, message: GossipMessage): void {
    const packed = this.#network.pack(message);
    const { bytes } = packed;
    const isSendable = to !== this.hostId && this.#admission?.isMember(to) && bytes <= limits.gossipFrameBytes;
    if (!isSendable || !(this.#connect(to) || this.#kept.has(to))) {
      this.#stats.droppedMessages++;
      return;
    }
    const outbox = this.#outboxes.get(to) ?? { messages: [], bytes: 0, isScheduled: false };
    this.#outboxes.set(to, outbox);
    outbox.messages.push(packed);
    outbox.bytes += bytes;
    const limitBytes = this.#connected.has(to) ? limits.gossipQueueBytes : limits.gossipOfflineQueueBytes;
    while (outbox.bytes > limitBytes) {
      outbox.bytes -= outbox.messages.shift()?.bytes ?? 0;
      this.#stats.droppedMessages++;
    }
    this.#schedule(to, outbox);
  }

  onMessage(handler: (from: HostId, message: GossipMessage) => void): void {
    this.#messageHandlers.push(handler);
  }

  keep(peers: readonly HostId[]): void {
    this.#kept.clear();
    for (const peer of peers) if (peer !== this.hostId) this.#kept.add(peer);
    for (const peer of this.#kept) this.refresh(peer);
  }

  onLink(handler: (peer: HostId, state: 'up' | 'down') => void): void {
    this.#linkHandlers.push(handler);
  }

  drop(peer: HostId): void {
    this.#outboxes.delete(peer);
    this.#disconnect(peer);
  }

  async call(to: HostId, method: string, body: Uint8Array, options: CallOptions): Promise<Uint8Array> {
    const { timeoutMs, signal } = options;
    if (body.length > limits.callBodyBytes) throw new ShoalError('too-large', msg('mesh.request-too-large'));
    if (signal?.aborted) throw new ShoalError('interrupted', msg('mesh.call-cancelled'));
    if (!this.#connect(to)) throw unreachable();
    const peer = this.#connected.get(to);
    const ended = this.#ended.get(to)?.signal;
    const stop = new AbortController();
    const { promise: failed, reject } = Promise.withResolvers<never>();
    const fail = (error: ShoalError) => {
      reject(error);
      stop.abort(error);
    };
    const cancelTimer = this.#clock.after(timeoutMs, () =>
      fail(new ShoalError('timeout', msg('mesh.call-timed-out', { timeoutMs }))),
    );
    const onAbort = () => fail(new ShoalError('interrupted', msg('mesh.call-cancelled')));
    const onEnded = () => fail(unreachable());
    signal?.addEventListener('abort', onAbort);
    ended?.addEventListener('abort', onEnded);
    try {
      if (peer === undefined) throw unreachable();
      return await Promise.race([peer.serve(this.hostId, method, body.slice(), stop.signal), failed]);
    } finally {
      cancelTimer();
      signal?.removeEventListener('abort', onAbort);
      ended?.removeEventListener('abort', onEnded);
    }
  }

  handle(method: string, handler: CallHandler): void {
    this.#handlers.set(method, handler);
  }

  async openStream(to: HostId, method: string, header: Uint8Array, { signal }: CallOptions): Promise<Duplex> {
    if (header.length > limits.streamHeaderBytes)
      throw new ShoalError('too-large', msg('mesh.stream-header-too-large'));
    if (signal?.aborted) throw new ShoalError('interrupted', msg('mesh.call-cancelled'));
    const peer = this.#connect(to) ? this.#connected.get(to) : undefined;
    const ended = this.#ended.get(to)?.signal;
    if (peer === undefined || ended === undefined) throw unreachable();
    const [near, far] = duplexPair();
    const fail = () => {
      for (const end of [near, far]) end.destroy(unreachable());
    };
    for (const end of [near, far]) end.on('error', () => {});
    ended.addEventListener('abort', fail, { once: true });
    near.once('close', () => ended.removeEventListener('abort', fail));
    // As on a real network, closing one end closes the other.
    near.once('close', () => far.destroy());
    far.once('close', () => near.readableEnded || near.destroy(unreachable()));
    try {
      await peer.serveStream(this.hostId, method, header.slice(), far);
    } catch (error) {
      near.destroy();
      throw error;
    }
    return near;
  }

  handleStream(method: string, handler: StreamHandler): void {
    this.#streamHandlers.set(method, handler);
  }

  handleJoin(handler: CallHandler): void {
    this.#joinHandler = handler;
  }

  stats(): TransportStats {
    return { ...this.#stats };
  }

  /** @internal Connects or disconnects after the peer has started, stopped, been cut off or been reconnected. */
  refresh(peer: HostId): void {
    const other = this.#network.find(peer);
    const former = this.#connected.get(peer);
    if (former !== undefined && (former !== other || this.#network.isCut(this.hostId, peer))) this.#disconnect(peer);
    if (this.keeps(peer) || other?.keeps(this.hostId)) this.#connect(peer);
  }

  /** @internal */
  keeps(peer: HostId): boolean {
    return this.#kept.has(peer) || this.#keptForNat.includes(peer);
  }

  /** @internal Serves a call from a member. */
  async serve(from: HostId, method: string, body: Uint8Array, signal: AbortSignal): Promise<Uint8Array> {
    await Promise.resolve();
    const isWorker = this.#workers.covers(from);
    const handler = isWorker ? this.#workers.find(from, method, this.#handlers) : this.#handlers.get(method);
    if (handler === undefined) throw new ShoalError('invalid-request', msg('mesh.unknown-method'));
    if (isWorker && body.length > limits.workerCallBytes) throw unreachable();
    using _workerSlot = { [Symbol.dispose]: this.#takeForWorker(from, 'call') };
    using _slot = this.#slots.take(from, method, callingTeam());
    return await callAsHost(() =>
      runHandler(handler, from, body, signal, isWorker ? limits.workerCallBytes : limits.callBodyBytes),
    );
  }

  /** @internal Serves a stream from a member. */
  async serveStream(from: HostId, method: string, header: Uint8Array, stream: Duplex): Promise<void> {
    await Promise.resolve();
    const handlers = this.#streamHandlers;
    const handler = this.#workers.covers(from) ? this.#workers.find(from, method, handlers) : handlers.get(method);
    if (handler === undefined) throw new ShoalError('invalid-request', msg('mesh.unknown-stream'));
    stream.once('close', this.#takeForWorker(from, 'stream'));
    const gone = new AbortController();
    stream.once('close', () => gone.abort(new ShoalError('interrupted', msg('mesh.caller-disconnected'))));
    try {
      (await handler(from, header, gone.signal))(stream);
    } catch (error) {
      throw error instanceof ShoalError ? error : new ShoalError('internal', msg('mesh.handler-failed'));
    }
  }

  /** @internal Serves a join request from a non-member. */
  async serveJoin(from: HostId, request: Uint8Array): Promise<Uint8Array> {
    const isAllowed = this.#admission?.isJoinOpen() || this.#admission?.isMember(from);
    if (!isAllowed || this.#joinHandler === undefined) {
      this.#stats.rejectedPeers++;
      throw unreachable();
    }
    return runHandler(
      this.#joinHandler,
      from,
      request.slice(),
      AbortSignal.timeout(limits.nonMemberTimeoutMs),
      limits.joinBodyBytes,
    );
  }

  #takeForWorker(from: HostId, kind: 'call' | 'stream'): () => void {
    const release = this.#workers.covers(from) ? this.#workers.take(from, kind) : () => {};
    if (release === undefined) throw unreachable();
    return release;
  }

  /** Connects to the peer if possible. Returns whether it is connected. */
  #connect(peer: HostId): boolean {
    if (this.#connected.has(peer)) return true;
    const other = this.#network.find(peer);
    if (other === undefined || this.#network.isCut(this.hostId, peer)) return false;
    if (!this.#admission?.isMember(peer) || !other.#admits(this)) return false;
    const outbound = this.#dial(peer);
    // A peer that keeps this host redials it without delay.
    const inbound = outbound === undefined && other.keeps(this.hostId) ? other.#dial(this.hostId) : undefined;
    if (outbound === undefined && inbound === undefined) return false;
    this.#sources.set(peer, outbound?.target ?? inbound?.source);
    other.#sources.set(this.hostId, outbound?.source ?? inbound?.target);
    this.#attach(other);
    other.#attach(this);
    return true;
  }

  #dial(peer: HostId): ReturnType<FakeNat['dial']> {
    const { nat } = this.#network;
    return nat.sites.size === 0 ? {} : nat.dial(this.hostId, peer, this.#admission?.addressesOf(peer) ?? []);
  }

  #admits(other: FakeTransport): boolean {
    if (this.#admission?.isMember(other.hostId) === true || this.#workers.covers(other.hostId)) return true;
    this.#stats.rejectedPeers++;
    const evictionNotice = this.#admission?.evictionNotice?.(other.hostId);
    if (evictionNotice !== undefined)
      queueMicrotask(() => other.#deliver(this.hostId, structuredClone(evictionNotice)));
    return false;
  }

  #attach(other: FakeTransport): void {
    const peer = other.hostId;
    this.#connected.set(peer, other);
    this.#ended.set(peer, new AbortController());
    queueMicrotask(() => {
      if (this.#connected.get(peer) !== other) return;
      if (!this.#workers.covers(peer)) for (const handler of this.#linkHandlers) handler(peer, 'up');
      const outbox = this.#outboxes.get(peer);
      if (outbox !== undefined) this.#schedule(peer, outbox);
    });
  }

  #disconnect(peer: HostId): void {
    const other = this.#connected.get(peer);
    if (other === undefined) return;
    this.#connected.delete(peer);
    this.#ended.get(peer)?.abort();
    if (!this.#workers.covers(peer)) for (const handler of this.#linkHandlers) handler(peer, 'down');
    other.#disconnect(this.hostId);
  }

  #schedule(peer: HostId, outbox: Outbox): void {
    if (outbox.isScheduled || !this.#connected.has(peer)) return;
    outbox.isScheduled = true;
    queueMicrotask(() => {
      outbox.isScheduled = false;
      this.#flush(peer);
    });
  }

  #flush(peer: HostId): void {
    const other = this.#connected.get(peer);
    const outbox = this.#outboxes.get(peer);
    if (other === undefined || outbox === undefined) return;
    this.#outboxes.delete(peer);
    this.#stats.sentBytes += outbox.bytes;
    other.#receive(this.hostId, outbox);
  }

  #receive(from: HostId, outbox: Outbox): void {
    this.#stats.receivedBytes += outbox.bytes;
    for (const { message } of outbox.messages) this.#deliver(from, message);
  }

  #deliver(from: HostId, message: GossipMessage): void {
    if (this.#workers.covers(from)) {
      this.#workers.refuse(from, 'gossip');
      this.#disconnect(from);
    }
    if (!this.#admission?.isMember(from)) return;
    for (const handler of this.#messageHandlers) handler(from, message);
  }
}

/** Runs a handler as a remote peer would: a ShoalError is passed on, and any other error becomes `internal`. */
async function runHandler(handler: CallHandler, from: HostId, body: Uint8Array, signal: AbortSignal, maxBytes: number) {
  let reply: Uint8Array;
  try {
    reply = await handler(from, body, signal);
  } catch (error) {
    throw error instanceof ShoalError ? error : new ShoalError('internal', msg('mesh.handler-failed'));
  }
  if (reply.length > maxBytes) throw new ShoalError('too-large', msg('mesh.response-too-large'));
  return reply.slice();
}
