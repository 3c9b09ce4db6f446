import type { Connection, Stream } from '@libp2p/interface';
import type { HostId } from '../../../../protocol/ids.ts';
import type { Clock } from '../../lib/clock.ts';

/** A pooled stream is closed after it has been idle for this long. */
export const STREAM_IDLE_MS = 10_000;
/** The maximum number of idle streams per peer. */
const IDLE_STREAMS_MAX = 4;

interface Pooled {
  readonly stream: Stream;
  readonly sinceMs: number;
}

/**
 * Pools idle call streams for reuse. Opening a stream takes a round trip, and more CPU time than the rest of a small
 * call.
 */
export class StreamPool {
  readonly #clock: Clock;
  readonly #pooled = new Map<HostId, Pooled[]>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Returns an open pooled stream that belongs to this connection, if there is one. */
  take(peer: HostId, connection: Connection): Stream | undefined {
    const pooled = this.#pooled.get(peer) ?? [];
    for (let last = pooled.pop(); last !== undefined; last = pooled.pop()) {
      if (this.#isFresh(last) && isOpen(last.stream) && connection.streams.includes(last.stream)) return last.stream;
      end(last.stream);
    }
    this.#pooled.delete(peer);
    return undefined;
  }

  keep(peer: HostId, stream: Stream): void {
    const pooled = this.#pooled.get(peer) ?? [];
    if (pooled.length >= IDLE_STREAMS_MAX) end(stream);
    else this.#pooled.set(peer, [...pooled, { stream, sinceMs: this.#clock.monotonicMs() }]);
  }

  /** Closes expired streams, so that idle connections can close too. */
  sweep(): void {
    for (const [peer, pooled] of this.#pooled) {
      const fresh = pooled.filter((one) => this.#isFresh(one) && isOpen(one.stream));
      for (const one of pooled) if (!fresh.includes(one)) end(one.stream);
      if (fresh.length > 0) this.#pooled.set(peer, fresh);
      else this.#pooled.delete(peer);
    }
  }

  #isFresh({ sinceMs }: Pooled): boolean {
    return this.#clock.monotonicMs() - sinceMs < STREAM_IDLE_MS;
  }
}

/** Checks that both directions of the stream are open. */
const isOpen = (stream: Stream): boolean => stream.status === 'open' && stream.remoteWriteStatus === 'writable';

const end = (stream: Stream): void => stream.abort(new Error('the stream is idle'));
