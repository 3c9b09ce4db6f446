import type { Deployment } from '../../../../protocol/schemas/workloads/app.ts';
import type { Clock } from '../../../foundation/lib/clock.ts';
import { backoffMs } from '../../../foundation/lib/core/backoff.ts';
import { RESERVATION_MS } from '../../placement/core/ledger.ts';

/** The limits of the backoff after a failed attempt. It doubles each time. */
const BACKOFF_MIN_MS = 1_000;
const BACKOFF_MAX_MS = 60_000;
/**
 * How long an operation retries while other auctions hold the capacity that it needs. By then their reservations have been
 * awarded or have expired.
 */
const CONTENDED_MS = RESERVATION_MS + 5_000;
const CONTENDED_BACKOFF_MAX_MS = 1_000;

/** An operation that is competing with other auctions. Times are on the monotonic clock. */
interface Contention {
  readonly operationId: string;
  readonly sinceMs: number;
  readonly times: number;
  readonly notBeforeMs: number;
}

interface BackoffState {
  attempts: number;
  /** The earliest time of the next attempt, on the monotonic clock. */
  notBeforeMs: number;
  /** The last failure that was reported in an event. */
  lastReported: string;
  contention: Contention | undefined;
}

/** Tracks the failed placement attempts of one deployment, to back off and to avoid duplicate events. */
export class PlacementBackoff {
  readonly #clock: Clock;
  #state: BackoffState = initialState();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  get hasFailed(): boolean {
    return this.#state.attempts > 0;
  }

  /** Returns the time to wait before the next attempt. */
  waitMs(): number {
    return Math.max(0, this.#state.notBeforeMs - this.#clock.monotonicMs());
  }

  /** Records a failed attempt. Returns the time to wait, in milliseconds. */
  failed(): number {
    const baseMs = backoffMs(this.#state.attempts + 1, BACKOFF_MIN_MS, BACKOFF_MAX_MS);
    const delayMs = Math.round(baseMs * (0.75 + this.#clock.random() / 2));
    this.#state.attempts += 1;
    this.#state.notBeforeMs = this.#clock.monotonicMs() + delayMs;
    return delayMs;
  }

  /** Allows the next attempt at once. Called when a host comes up, because it may accept the replicas. */
  retryNow(): void {
    this.#state.attempts = 0;
    this.#state.notBeforeMs = 0;
  }

  /** Shortens the current wait to the minimum. It keeps the count, so a host that only claims to have room gains few auctions. */
  retrySoon(): void {
    this.#state.notBeforeMs = Math.min(this.#state.notBeforeMs, this.#clock.monotonicMs() + BACKOFF_MIN_MS);
  }

  /** Returns true if this failure differs from the last one reported, and remembers it. */
  isNewFailure(text: string): boolean {
    const isNewFailure = this.#state.lastReported !== text;
    this.#state.lastReported = text;
    return isNewFailure;
  }

  /**
   * Records an auction that failed because other auctions held the capacity. Returns false once the operation should stop
   * retrying.
   */
  retryContention({ operationId }: Pick<Deployment, 'operationId'>): boolean {
    const nowMs = this.#clock.monotonicMs();
    const known = this.#state.contention;
    const { sinceMs, times } = known?.operationId === operationId ? known : { sinceMs: nowMs, times: 0 };
    const delayMs = backoffMs(times + 1, 50, CONTENDED_BACKOFF_MAX_MS) * this.#clock.random();
    this.#state.contention = { operationId, sinceMs, times: times + 1, notBeforeMs: nowMs + delayMs };
    return nowMs - sinceMs < CONTENDED_MS;
  }

  /** Returns the time that a competing operation waits before its next auction. */
  contentionDelayMs({ operationId }: Pick<Deployment, 'operationId'>): number {
    const { contention } = this.#state;
    return contention?.operationId === operationId
      ? Math.max(0, contention.notBeforeMs - this.#clock.monotonicMs())
      : 0;
  }

  /** Clears all state once the desired state is reached. */
  reset(): void {
    this.#state = initialState();
  }
}

const initialState = (): BackoffState => ({ attempts: 0, notBeforeMs: 0, lastReported: '', contention: undefined });
