import type { Clock } from './clock.ts';

interface Waiter {
  readonly bytes: number;
  readonly resolve: () => void;
  readonly reject: (reason: unknown) => void;
  readonly signal: AbortSignal;
  readonly onAbort: () => void;
}

/** The bucket's capacity, as time at the full rate. It is short so that bursts do not exceed the limit on the link. */
const BURST_MS = 100;
/** The size of one turn, as time at the full rate. At this size, each of 32 transfers gets a turn within 2 seconds. */
const TURN_MS = 50;
const TURN_BYTES_MIN = 1_024;
const TURN_BYTES_MAX = 256 * 1_024;

/**
 * Limits the rate of bytes. Callers are served first in, first out, and share the rate fairly if each takes `turnBytes`
 * at a time. A caller proceeds once the bucket holds its bytes or is half full. The balance may then go negative, so
 * the average rate is exact.
 *
 * The wait queue has no limit of its own: callers limit the number of concurrent transfers.
 */
export class TokenBucket {
  readonly #clock: Clock;
  readonly #waiters = new Set<Waiter>();
  #ratePerS: number | undefined;
  #tokens = 0;
  #filledAtMs: number;
  #cancelTimer: (() => void) | undefined;

  /** @param bytesPerS a positive rate, or undefined for no limit */
  constructor(clock: Clock, bytesPerS: number | undefined) {
    this.#clock = clock;
    this.#filledAtMs = clock.monotonicMs();
    this.#ratePerS = bytesPerS;
  }

  /** Changes the rate, also for callers that are already waiting. A negative balance is kept. */
  setRate(bytesPerS: number | undefined): void {
    this.#fill();
    this.#ratePerS = bytesPerS;
    this.#tokens = Math.min(this.#tokens, this.#burstBytes);
    this.#serve();
  }

  /** The number of bytes that a caller should take at a time. */
  get turnBytes(): number {
    if (this.#ratePerS === undefined) return TURN_BYTES_MAX;
    const bytes = Math.floor((this.#ratePerS * TURN_MS) / 1_000);
    return Math.min(TURN_BYTES_MAX, Math.max(TURN_BYTES_MIN, bytes));
  }

  /** The number of waiting callers. */
  get waiting(): number {
    return this.#waiters.size;
  }

  /**
   * Takes `bytes` tokens from the bucket.
   *
   * @returns undefined if the caller may proceed at once, which saves an `await` per chunk. Otherwise a promise that
   * resolves when it may proceed, or rejects with the signal's reason.
   */
  take(bytes: number, signal: AbortSignal): Promise<void> | undefined {
    if (this.#ratePerS === undefined) return undefined;
    this.#fill();
    if (this.#waiters.size === 0 && this.#covers(bytes)) {
      this.#tokens -= bytes;
      return undefined;
    }
    return new Promise((resolve, reject) => {
      if (signal.aborted) {
        reject(signal.reason);
        return;
      }
      const onAbort = () => {
        this.#waiters.delete(waiter);
        reject(signal.reason);
        this.#serve();
      };
      const waiter: Waiter = { bytes, resolve, reject, signal, onAbort };
      signal.addEventListener('abort', onAbort, { once: true });
      this.#waiters.add(waiter);
      this.#serve();
    });
  }

  get #burstBytes(): number {
    return this.#ratePerS === undefined ? 0 : Math.max(2 * TURN_BYTES_MIN, (this.#ratePerS * BURST_MS) / 1_000);
  }

  #covers(bytes: number): boolean {
    return this.#tokens >= this.#neededFor(bytes);
  }

  /** Requires at most half the capacity. A full bucket overflows while a timer is late, which would lower the rate. */
  #neededFor(bytes: number): number {
    return Math.min(bytes, this.#burstBytes / 2);
  }

  #fill(): void {
    const nowMs = this.#clock.monotonicMs();
    const gained = ((this.#ratePerS ?? 0) * (nowMs - this.#filledAtMs)) / 1_000;
    this.#tokens = Math.min(this.#burstBytes, this.#tokens + gained);
    this.#filledAtMs = nowMs;
  }

  #serve(): void {
    this.#cancelTimer?.();
    this.#cancelTimer = undefined;
    this.#fill();
    for (const waiter of this.#waiters) {
      if (this.#ratePerS !== undefined) {
        if (!this.#covers(waiter.bytes)) {
          this.#wakeFor(waiter.bytes, this.#ratePerS);
          return;
        }
        this.#tokens -= waiter.bytes;
      }
      this.#waiters.delete(waiter);
      waiter.signal.removeEventListener('abort', waiter.onAbort);
      waiter.resolve();
    }
  }

  #wakeFor(bytes: number, ratePerS: number): void {
    const missing = this.#neededFor(bytes) - this.#tokens;
    const delayMs = Math.max(1, Math.ceil((missing * 1_000) / ratePerS));
    this.#cancelTimer = this.#clock.after(delayMs, () => this.#serve());
  }
}
