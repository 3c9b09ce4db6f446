import type { Connection, Stream } from '@libp2p/interface';
import type { HostId } from '../../../protocol/ids.ts';
import type { Clock } from '../../lib/clock.ts';

/** A stream that no call needed for this long is ended. Milliseconds. */
export const KEPT_MS = 10_000;
/** Streams kept for one peer: so many calls to it at once begin without opening another. */
const KEPT_MAX = 4;

interface Kept {
  readonly stream: Stream;
  readonly sinceMs: number;
}

/**
 * Streams whose call was answered, for the next calls to the same peer. To open one takes a round trip, and more computing than all
 * the rest of a small call.
 */
export class KeptStreams {
  readonly #clock: Clock;
  readonly #kept = new Map<HostId, Kept[]>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** One to this peer that works and belongs to this connection with it. */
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

  /** Ends those that are not needed, so that idle connections can close. */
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

/** Both directions are open. */
const isWhole = (stream: Stream): boolean => stream.status === 'open' && stream.remoteWriteStatus === 'writable';

const end = (stream: Stream): void => stream.abort(new Error('no call needs this stream'));
