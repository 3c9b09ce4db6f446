import type { Connection, Stream } from '@libp2p/interface';
import { ShoalError } from '../../../../protocol/errors.ts';
import type { HostId } from '../../../../protocol/ids.ts';
import { limits } from '../../../../protocol/limits.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { Clock } from '../../lib/clock.ts';
import type { Log } from '../../lib/log.ts';
import type { GossipMessage } from '../core/messages.ts';
import { type Connections, endConnection, IDLE_MS } from './connections.ts';
import type { Counters } from './counters.ts';
import { FrameReader } from './framing.ts';
import { type Gate, hostIdOf } from './gate.ts';
import { Link, type SendMode } from './link.ts';
import { HANDSHAKE_MS } from './node.ts';
import type { Reconnector } from './reconnector.ts';

/** The maximum number of concurrent gossip streams per peer: the current one and any that are closing. */
const STREAMS = 4;

/** Encodes and decodes gossip messages. */
export interface FrameCodec {
  encodeMessage(message: GossipMessage): Uint8Array;
  joinFrame(messages: readonly Uint8Array[]): Uint8Array;
  /** Never throws. Invalid messages are dropped and counted in `rejected`. */
  decodeFrame(frame: Uint8Array): {
    readonly isValid: boolean;
    readonly messages: readonly GossipMessage[];
    readonly rejected: number;
  };
}

export interface GossipDeps {
  readonly protocols: readonly string[];
  readonly codec: FrameCodec;
  readonly connections: Connections;
  readonly reconnector: Reconnector;
  readonly gate: Gate;
  readonly counters: Counters;
  readonly clock: Clock;
  readonly log: Log;
  /** Whether this connection is serving a join request. */
  isJoining(connection: Connection): boolean;
  onMessage(from: HostId, message: GossipMessage): void;
  onLink(peer: HostId, state: 'up' | 'down'): void;
}

/** Manages this member's gossip links. Each link has one outbound and one inbound stream. */
export class Gossip {
  readonly #deps: GossipDeps;
  readonly #links = new Map<HostId, Link>();
  readonly #inbound = new Map<HostId, { readonly stream: Stream; readonly connection: Connection }>();
  readonly #up = new Set<HostId>();
  readonly streamLimits = { maxInboundStreams: STREAMS, maxOutboundStreams: STREAMS };

  constructor(deps: GossipDeps) {
    this.#deps = deps;
  }

  send(to: HostId, message: GossipMessage): void {
    const { gate, counters, codec } = this.#deps;
    if (gate.isMember(to)) this.#link(to).push(codec.encodeMessage(message), sendModeOf(message));
    else counters.droppedMessages++;
  }

  /** Opens the outbound stream, so that the peer sees the link as up. */
  open(peer: HostId): void {
    this.#link(peer).open();
  }

  /** Called when the last connection to this peer has closed. */
  disconnected(peer: HostId): void {
    const wasUp = this.#up.delete(peer);
    this.#deps.reconnector.disconnected(peer, wasUp);
    if (wasUp) this.#deps.onLink(peer, 'down');
  }

  /** Drops the messages queued for this peer and closes the outbound stream. */
  close(peer: HostId): void {
    this.#links.get(peer)?.close();
    this.#links.delete(peer);
  }

  /** Writes the queued messages of all links. */
  flush(): void {
    for (const link of this.#links.values()) link.flush();
  }

  /** Sends keepalives and closes links that are broken, idle or lead to a non-member. Called every second. */
  tick(): void {
    const { gate, reconnector, connections, log } = this.#deps;
    for (const [peer, link] of this.#links) {
      const state = gate.isMember(peer) ? link.tick(reconnector.isKept(peer), IDLE_MS) : 'broken';
      if (state === 'fine') continue;
      if (state === 'broken') {
        log.debug({ peer }, 'gossip link timed out; closing its connections');
        connections.abort(peer, 'the link timed out');
      }
      if (state === 'idle' || !gate.isMember(peer)) this.close(peer);
    }
  }

  /** Serves an inbound gossip stream from a member. */
  accept(stream: Stream, connection: Connection): void {
    const peer = hostIdOf(connection.remotePeer);
    this.#replace(peer, stream, connection);
    const reader = new FrameReader(limits.gossipFrameBytes);
    stream.addEventListener('message', ({ data }) => {
      try {
        for (const chunk of data instanceof Uint8Array ? [data] : data) {
          this.#deps.counters.receivedBytes += chunk.length;
          for (const frame of reader.push(chunk)) this.#receive(peer, frame);
        }
      } catch (error) {
        this.#deps.counters.rejectedFrames++;
        this.#deps.log.debug({ peer, error: String(error) }, 'invalid gossip stream; closing the connection');
        endConnection(connection, 'broken frame');
      }
    });
    // This stream is receive-only. Outbound messages use a separate stream.
    stream.close().catch(() => {});
    this.open(peer);
  }

  /**
   * Keeps one inbound stream per peer. A new stream on another connection means the peer gave up the old connection.
   */
  #replace(peer: HostId, stream: Stream, connection: Connection): void {
    const former = this.#inbound.get(peer);
    this.#inbound.set(peer, { stream, connection });
    stream.addEventListener('close', () => {
      if (this.#inbound.get(peer)?.stream === stream) this.#inbound.delete(peer);
    });
    former?.stream.abort(new Error('replaced by a newer stream'));
    if (former !== undefined && former.connection !== connection) endConnection(former.connection, 'replaced');
  }

  #receive(peer: HostId, bytes: Uint8Array): void {
    const { gate, reconnector, codec, counters } = this.#deps;
    if (!gate.isMember(peer)) throw new ShoalError('evicted', msg('mesh.no-longer-member'));
    const frame = codec.decodeFrame(bytes);
    if (!frame.isValid) throw new ShoalError('invalid-request', msg('mesh.frame-malformed'));
    if (frame.rejected > 0) counters.rejectedFrames++;
    this.#link(peer).received(frame.messages.some((message) => sendModeOf(message) !== 'reply'));
    if (!this.#up.has(peer)) {
      this.#up.add(peer);
      reconnector.proven(peer);
      this.#deps.onLink(peer, 'up');
    }
    for (const message of frame.messages) this.#deliver(peer, message);
  }

  /** Catches handler errors, so that one bad message cannot close the link or crash the agent. */
  #deliver(peer: HostId, message: GossipMessage): void {
    try {
      this.#deps.onMessage(peer, message);
    } catch (error) {
      this.#deps.log.error({ error, peer, type: message.type }, 'gossip handler failed');
    }
  }

  #link(peer: HostId): Link {
    const existing = this.#links.get(peer);
    if (existing !== undefined) return existing;
    const { connections, reconnector, codec, counters, clock } = this.#deps;
    const link = new Link({
      openStream: () => this.#openStream(peer),
      joinFrame: (messages) => codec.joinFrame(messages),
      mayDial: () => !reconnector.isKept(peer) || connections.best(peer) !== undefined,
      nowMs: () => clock.monotonicMs(),
      onDropped: (count) => {
        counters.droppedMessages += count;
      },
      onSentBytes: (count) => {
        counters.sentBytes += count;
      },
      onBroken: (connection) => endConnection(connection, 'the gossip stream ended'),
    });
    this.#links.set(peer, link);
    return link;
  }

  async #openStream(peer: HostId): Promise<{ stream: Stream; connection: Connection }> {
    const { connections, protocols } = this.#deps;
    const connection = await connections.get(peer);
    try {
      const stream = await connection.newStream([...protocols], { signal: AbortSignal.timeout(HANDSHAKE_MS) });
      return { stream, connection };
    } catch (cause) {
      // Close the unusable connection so that the reconnector dials a new one. The exception is a joining host: it does
      // not serve gossip yet, and is still waiting for the join response.
      if (!this.#deps.isJoining(connection)) endConnection(connection, 'no gossip stream could be opened');
      throw new ShoalError('host-unreachable', msg('mesh.link-rejected'), { cause });
    }
  }
}

function sendModeOf({ type }: GossipMessage): SendMode {
  // An `ihave` only announces ids for repair, so it can wait for other traffic.
  if (type === 'ihave') return 'deferred';
  return type === 'ack' || type === 'ping-req-ack' ? 'reply' : 'immediate';
}
