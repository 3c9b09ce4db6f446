import type { Deployment } from '../../../protocol/schemas/app.ts';
import type { Clock } from '../../lib/clock.ts';
import { RESERVATION_MS } from '../../placement/core/ledger.ts';

/** Bounds of the pause after an attempt in vain to keep an app as it is wanted; it doubles each time. Milliseconds. */
const PAUSE_MIN_MS = 1_000;
const PAUSE_MAX_MS = 60_000;
/**
 * Others that hold what an operation needs have it, or let go of it, after this long at the latest. Milliseconds. Until then it asks
 * again, with pauses up to a second.
 */
const CONTENDED_MS = RESERVATION_MS + 5_000;
const CONTENDED_PAUSE_MAX_MS = 1_000;

/** An operation that others were in the way of. Times by the monotonic clock. */
interface Contention {
  readonly operationId: string;
  readonly sinceMs: number;
  readonly times: number;
  readonly notBeforeMs: number;
}

interface Effort {
  attempts: number;
  /** By the monotonic clock. */
  notBeforeMs: number;
  /** What people were told last. */
  told: string;
  contention: Contention | undefined;
}

/** How hard one deployment was tried so far: for patience, and so that nobody is told the same again and again. */
export class Efforts {
  readonly #clock: Clock;
  #effort: Effort = none();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** How long to wait before the next attempt. Milliseconds. */
  waitMs(): number {
    return Math.max(0, this.#effort.notBeforeMs - this.#clock.monotonicMs());
  }

  /** An attempt was in vain. Returns how long to wait now. Milliseconds. */
  failed(): number {
    const baseMs = Math.min(PAUSE_MAX_MS, PAUSE_MIN_MS * 2 ** this.#effort.attempts);
    const pauseMs = Math.round(baseMs * (0.75 + this.#clock.random() / 2));
    this.#effort.attempts += 1;
    this.#effort.notBeforeMs = this.#clock.monotonicMs() + pauseMs;
    return pauseMs;
  }

  /** Somebody new may take what nobody took: the next attempt is due. */
  hurry(): void {
    this.#effort.attempts = 0;
    this.#effort.notBeforeMs = 0;
  }

  /** Whether people have not just been told exactly this. */
  isNews(text: string): boolean {
    const isNews = this.#effort.told !== text;
    this.#effort.told = text;
    return isNews;
  }

  /** An auction ended because others held what was needed. False when it was tried for long enough. */
  mayContend({ operationId }: Pick<Deployment, 'operationId'>): boolean {
    const nowMs = this.#clock.monotonicMs();
    const known = this.#effort.contention;
    const { sinceMs, times } = known?.operationId === operationId ? known : { sinceMs: nowMs, times: 0 };
    const pauseMs = Math.min(CONTENDED_PAUSE_MAX_MS, 50 * 2 ** times) * this.#clock.random();
    this.#effort.contention = { operationId, sinceMs, times: times + 1, notBeforeMs: nowMs + pauseMs };
    return nowMs - sinceMs < CONTENDED_MS;
  }

  /** How long an operation that others are in the way of waits before it asks again. Milliseconds. */
  contentionMs({ operationId }: Pick<Deployment, 'operationId'>): number {
    const { contention } = this.#effort;
    return contention?.operationId === operationId
      ? Math.max(0, contention.notBeforeMs - this.#clock.monotonicMs())
      : 0;
  }

  /** What is wanted is there: everything is forgotten. */
  reached(): void {
    this.#effort = none();
  }
}

const none = (): Effort => ({ attempts: 0, notBeforeMs: 0, told: '', contention: undefined });
