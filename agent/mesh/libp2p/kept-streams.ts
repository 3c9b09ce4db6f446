import type { Connection, Stream } from '@libp2p/interface';
import type { HostId } from '../../../protocol/ids.ts';
import type { Clock } from '../../lib/clock.ts';

/** A pooled stream is closed after it has been idle for this long. */
export const KEPT_MS = 10_000;
/** The maximum number of idle streams per peer. */
const KEPT_MAX = 4;

interface Kept {
  readonly stream: Stream;
  readonly sinceMs: number;
}

/**
 * Pools idle call streams for reuse. Opening a stream takes a round trip, and more CPU time than the rest of a small
 * call.
 */
export class KeptStreams {
  readonly #clock: Clock;
  readonly #kept = new Map<HostId, Kept[]>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Returns an open pooled stream that belongs to this connection, if there is one. */
  take(peer: HostId, connection: Connection): Stream | undefined {
    const kept = this.#kept.get(peer) ?? [];
    for (let last = kept.pop(); last !== undefined; last = kept.pop()) {
      if (this.#isFresh(last) && isWhole(last.stream) && connection.streams.includes(last.stream)) return last.stream;
      end(last.stream);
    }
    this.#kept.delete(peer);
    return undefined;
  }

  keep(peer: HostId, stream: Stream): void {
    const kept = this.#kept.get(peer) ?? [];
    if (kept.length >= KEPT_MAX) end(stream);
    else this.#kept.set(peer, [...kept, { stream, sinceMs: this.#clock.monotonicMs() }]);
  }

  /** Closes expired streams, so that idle connections can close too. */
  sweep(): void {
    for (const [peer, kept] of this.#kept) {
      const fresh = kept.filter((one) => this.#isFresh(one) && isWhole(one.stream));
      for (const one of kept) if (!fresh.includes(one)) end(one.stream);
      if (fresh.length > 0) this.#kept.set(peer, fresh);
      else this.#kept.delete(peer);
    }
  }

  #isFresh({ sinceMs }: Kept): boolean {
    return this.#clock.monotonicMs() - sinceMs < KEPT_MS;
  }
}

/** Checks that both directions of the stream are open. */
const isWhole = (stream: Stream): boolean => stream.status === 'open' && stream.remoteWriteStatus === 'writable';

const end = (stream: Stream): void => stream.abort(new Error('no call needs this stream'));
