import type { Deployment } from '../../../protocol/schemas/app.ts';
import type { Clock } from '../../lib/clock.ts';
import { RESERVATION_MS } from '../../placement/core/ledger.ts';

/** The limits of the backoff after a failed attempt. It doubles each time. */
const PAUSE_MIN_MS = 1_000;
const PAUSE_MAX_MS = 60_000;
/**
 * How long an operation retries while other auctions hold the capacity that it needs. By then their reservations have been
 * awarded or have expired.
 */
const CONTENDED_MS = RESERVATION_MS + 5_000;
const CONTENDED_PAUSE_MAX_MS = 1_000;

/** An operation that is competing with other auctions. Times are on the monotonic clock. */
interface Contention {
  readonly operationId: string;
  readonly sinceMs: number;
  readonly times: number;
  readonly notBeforeMs: number;
}

interface Effort {
  attempts: number;
  /** The earliest time of the next attempt, on the monotonic clock. */
  notBeforeMs: number;
  /** The last failure that was reported in an event. */
  told: string;
  contention: Contention | undefined;
}

/** Tracks the failed placement attempts of one deployment, to back off and to avoid duplicate events. */
export class Efforts {
  readonly #clock: Clock;
  #effort: Effort = none();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Returns the time to wait before the next attempt. */
  waitMs(): number {
    return Math.max(0, this.#effort.notBeforeMs - this.#clock.monotonicMs());
  }

  /** Records a failed attempt. Returns the time to wait, in milliseconds. */
  failed(): number {
    const baseMs = Math.min(PAUSE_MAX_MS, PAUSE_MIN_MS * 2 ** this.#effort.attempts);
    const pauseMs = Math.round(baseMs * (0.75 + this.#clock.random() / 2));
    this.#effort.attempts += 1;
    this.#effort.notBeforeMs = this.#clock.monotonicMs() + pauseMs;
    return pauseMs;
  }

  /** Allows the next attempt at once. Called when a host comes up, because it may accept the replicas. */
  hurry(): void {
    this.#effort.attempts = 0;
    this.#effort.notBeforeMs = 0;
  }

  /** Returns true if this failure differs from the last one reported, and remembers it. */
  isNews(text: string): boolean {
    const isNews = this.#effort.told !== text;
    this.#effort.told = text;
    return isNews;
  }

  /**
   * Records an auction that failed because other auctions held the capacity. Returns false once the operation should stop
   * retrying.
   */
  mayContend({ operationId }: Pick<Deployment, 'operationId'>): boolean {
    const nowMs = this.#clock.monotonicMs();
    const known = this.#effort.contention;
    const { sinceMs, times } = known?.operationId === operationId ? known : { sinceMs: nowMs, times: 0 };
    const pauseMs = Math.min(CONTENDED_PAUSE_MAX_MS, 50 * 2 ** times) * this.#clock.random();
    this.#effort.contention = { operationId, sinceMs, times: times + 1, notBeforeMs: nowMs + pauseMs };
    return nowMs - sinceMs < CONTENDED_MS;
  }

  /** Returns the time that a competing operation waits before its next auction. */
  contentionMs({ operationId }: Pick<Deployment, 'operationId'>): number {
    const { contention } = this.#effort;
    return contention?.operationId === operationId
      ? Math.max(0, contention.notBeforeMs - this.#clock.monotonicMs())
      : 0;
  }

  /** Clears all state once the desired state is reached. */
  reached(): void {
    this.#effort = none();
  }
}

const none = (): Effort => ({ attempts: 0, notBeforeMs: 0, told: '', contention: undefined });
