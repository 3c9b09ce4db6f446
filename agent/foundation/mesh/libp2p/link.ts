import type { Connection, Stream } from '@libp2p/interface';
import { limits } from '../../../../protocol/limits.ts';
import { withLength } from './framing.ts';

/**
 * A link is broken if its messages get no reply, or cannot be written, for this long. The timeout is generous because
 * TCP doubles its retransmission timeout after each loss on a congested network, where a new connection would do even
 * worse.
 */
const SILENCE_MS = 15_000;
/** The interval between keepalives on a persistent link without other traffic. */
const KEEPALIVE_INTERVAL_MS = 10_000;
/** A peer that is owed a reply gets a keepalive once nothing was sent to it for this long. */
const KEEPALIVE_REPLY_MS = 2_500;
/** How long a deferred message waits to be piggybacked on another. A frame costs more CPU than a message in it. */
const PIGGYBACK_WAIT_MS = 1_000;

/**
 * How a message is sent. An `immediate` message goes out in the next event loop iteration, and a `deferred` one waits
 * for other traffic. A `reply` is immediate but needs no reply itself.
 */
export type SendMode = 'immediate' | 'deferred' | 'reply';

interface Queued {
  readonly bytes: Uint8Array;
  /** Whether the peer must send a frame in reply. */
  readonly needsReply: boolean;
}

export interface LinkDeps {
  /** Opens a gossip stream to the peer, dialling if necessary. Rejects on failure. */
  openStream(): Promise<{ readonly stream: Stream; readonly connection: Connection }>;
  /** Combines encoded messages into one frame. */
  joinFrame(messages: readonly Uint8Array[]): Uint8Array;
  /** Returns false while the reconnector is redialling the peer. Sending must not bypass its backoff. */
  mayDial(): boolean;
  nowMs(): number;
  /** Reports the number of dropped messages. */
  onDropped(count: number): void;
  onSentBytes(count: number): void;
  /** Reports that the stream closed unexpectedly. */
  onBroken(connection: Connection): void;
}

/**
 * The outbound half of a gossip link: a size-limited queue and the stream that it is written to. The inbound half is a
 * separate stream, whose frames are reported through `received`.
 *
 * A frame that contains anything other than replies must get a reply within seconds, if necessary an empty frame (a
 * keepalive). This is how the sender detects a half-open connection.
 */
export class Link {
  readonly #deps: LinkDeps;
  #queue: Queued[] = [];
  #queuedBytes = 0;
  #stream: Stream | undefined;
  #isOpening = false;
  #isClosed = false;
  #isFlushScheduled = false;
  #cancelWait: (() => void) | undefined;
  #sentMs: number;
  #receivedMs: number;
  /** When the oldest message that still awaits a reply was sent. */
  #awaitingReplySinceMs: number | undefined;
  #blockedMs: number | undefined;
  #owesKeepalive = false;

  constructor(deps: LinkDeps) {
    this.#deps = deps;
    this.#sentMs = deps.nowMs();
    this.#receivedMs = this.#sentMs;
  }

  get isOpen(): boolean {
    return this.#stream !== undefined;
  }

  /** Queues an encoded message. If the queue is full, the oldest messages are dropped. */
  push(message: Uint8Array, mode: SendMode = 'immediate'): void {
    if (message.length + 8 > limits.gossipFrameBytes) {
      this.#deps.onDropped(1);
      return;
    }
    this.#queue.push({ bytes: message, needsReply: mode !== 'reply' });
    this.#queuedBytes += message.length;
    this.#trim();
    if (this.#stream === undefined) {
      if (this.#deps.mayDial()) this.open();
    } else if (mode === 'deferred') this.#wait();
    else this.#scheduleFlush();
  }

  /**
   * Opens the stream if it is not open. The first frame, which may be empty, signals to the peer that the link is up.
   */
  open(): void {
    if (this.#stream !== undefined || this.#isOpening || this.#isClosed) return;
    this.#isOpening = true;
    this.#deps
      .openStream()
      .then(({ stream, connection }) => this.#opened(stream, connection))
      .catch(() => this.#failed());
  }

  /** Records that a frame has arrived from the peer, and whether it needs a reply. */
  received(needsReply: boolean): void {
    this.#receivedMs = this.#deps.nowMs();
    this.#awaitingReplySinceMs = undefined;
    this.#owesKeepalive ||= needsReply;
  }

  /**
   * Sends a keepalive if one is due. Called every second. Returns `broken` if the connection must be closed, and `idle`
   * if the link had no traffic for `idleMs`.
   */
  tick(isKept: boolean, idleMs: number): 'fine' | 'broken' | 'idle' {
    const now = this.#deps.nowMs();
    const isOverdue = (since: number | undefined) => since !== undefined && now - since > SILENCE_MS;
    if (isOverdue(this.#awaitingReplySinceMs) || isOverdue(this.#blockedMs)) return 'broken';
    if (!isKept && now - Math.max(this.#sentMs, this.#receivedMs) > idleMs) return 'idle';
    const silentMs = now - this.#sentMs;
    if ((this.#owesKeepalive && silentMs > KEEPALIVE_REPLY_MS) || (isKept && silentMs > KEEPALIVE_INTERVAL_MS))
      this.#sendKeepalive();
    return 'fine';
  }

  /** Writes the queued messages now. */
  flush(): void {
    this.#cancelWait?.();
    const stream = this.#stream;
    while (stream !== undefined && stream === this.#stream && this.#queue.length > 0) {
      if (!isWritable(stream)) {
        this.#blockedMs ??= this.#deps.nowMs();
        return;
      }
      this.#blockedMs = undefined;
      const taken = this.#take();
      if (taken.some(({ needsReply }) => needsReply)) this.#awaitingReplySinceMs ??= this.#deps.nowMs();
      this.#write(stream, this.#deps.joinFrame(taken.map(({ bytes }) => bytes)));
    }
  }

  /** Closes the stream gracefully and drops the queued messages. The link cannot be used again. */
  close(): void {
    this.#isClosed = true;
    this.#cancelWait?.();
    const stream = this.#stream;
    this.#detach();
    this.#clear();
    stream?.close().catch((error) => stream.abort(error));
  }

  #opened(stream: Stream, connection: Connection): void {
    this.#isOpening = false;
    if (this.#isClosed) {
      stream.abort(new Error('the link closed while its stream was opening'));
      return;
    }
    this.#stream = stream;
    stream.addEventListener('close', () => {
      if (this.#stream !== stream) return;
      this.#detach();
      this.#deps.onBroken(connection);
    });
    stream.addEventListener('drain', () => this.#drained(stream));
    if (stream.status !== 'open') {
      this.#detach();
      this.#deps.onBroken(connection);
    } else if (this.#queue.length === 0) this.#write(stream, this.#deps.joinFrame([]));
    else this.flush();
  }

  /** Restarts the timeouts, since the peer is reading. The stream first sends its own buffer, in a microtask. */
  #drained(stream: Stream): void {
    if (stream !== this.#stream) return;
    this.#blockedMs = undefined;
    if (this.#awaitingReplySinceMs !== undefined) this.#awaitingReplySinceMs = this.#deps.nowMs();
    this.#scheduleFlush();
  }

  #failed(): void {
    this.#isOpening = false;
    // Keep the queue if the reconnector is going to reopen the link.
    if (this.#deps.mayDial()) this.#clear();
  }

  #detach(): void {
    this.#stream = undefined;
    this.#awaitingReplySinceMs = undefined;
    this.#blockedMs = undefined;
    this.#owesKeepalive = false;
    this.#trim();
  }

  #clear(): void {
    if (this.#queue.length > 0) this.#deps.onDropped(this.#queue.length);
    this.#queue = [];
    this.#queuedBytes = 0;
  }

  /** Trims the queue to 90 % of its limit, so that a full queue is not shifted for every new message. */
  #trim(): void {
    const limitBytes = this.#stream === undefined ? limits.gossipOfflineQueueBytes : limits.gossipQueueBytes;
    if (this.#queuedBytes <= limitBytes) return;
    let dropped = 0;
    while (this.#queuedBytes > limitBytes * 0.9) this.#queuedBytes -= this.#queue[dropped++]?.bytes.length ?? 0;
    this.#queue.splice(0, dropped);
    this.#deps.onDropped(dropped);
  }

  #wait(): void {
    if (this.#isFlushScheduled || this.#cancelWait !== undefined) return;
    const timer = setTimeout(() => this.flush(), PIGGYBACK_WAIT_MS);
    this.#cancelWait = () => {
      clearTimeout(timer);
      this.#cancelWait = undefined;
    };
  }

  #scheduleFlush(): void {
    if (this.#isFlushScheduled) return;
    this.#isFlushScheduled = true;
    setImmediate(() => {
      this.#isFlushScheduled = false;
      this.flush();
    });
  }

  /** Dequeues the oldest messages that fit into one frame. */
  #take(): Queued[] {
    let bytes = 0;
    let count = 0;
    for (const message of this.#queue) {
      // Allow 8 bytes per message for the protobuf tag and length.
      if (count > 0 && bytes + message.bytes.length + 8 > limits.gossipFrameBytes) break;
      bytes += message.bytes.length + 8;
      count++;
    }
    const taken = this.#queue.splice(0, count);
    for (const message of taken) this.#queuedBytes -= message.bytes.length;
    return taken;
  }

  #sendKeepalive(): void {
    if (this.#stream === undefined) this.open();
    else if (isWritable(this.#stream)) this.#write(this.#stream, this.#deps.joinFrame([]));
  }

  #write(stream: Stream, frame: Uint8Array): void {
    const bytes = withLength(frame);
    this.#sentMs = this.#deps.nowMs();
    this.#owesKeepalive = false;
    this.#deps.onSentBytes(bytes.length);
    try {
      stream.send(bytes);
    } catch (error) {
      stream.abort(error instanceof Error ? error : new Error('cannot write to the stream'));
    }
  }
}

const isWritable = (stream: Stream): boolean => !stream.writableNeedsDrain && stream.writeBufferLength === 0;
