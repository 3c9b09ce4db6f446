const WINDOW_MS = 60_000;
const KEYS_MAX = 10_000;

/** Limits the attempts per key and minute. An attempt counts from its start, so that concurrent ones cannot exceed the limit. */
export class AttemptLimit {
  readonly #max: number;
  /** Ordered by end time. */
  readonly #windows = new Map<string, { count: number; readonly endMs: number }>();

  constructor(max: number) {
    this.#max = max;
  }

  /** Counts an attempt. Returns 0 if it is allowed, or else the milliseconds until the next one is. */
  take(key: string, nowMs: number): number {
    for (const [oldest, { endMs }] of this.#windows) {
      if (endMs > nowMs && this.#windows.size < KEYS_MAX) break;
      this.#windows.delete(oldest);
    }
    const window = this.#windows.get(key) ?? { count: 0, endMs: nowMs + WINDOW_MS };
    if (window.count >= this.#max) return window.endMs - nowMs;
    window.count += 1;
    this.#windows.set(key, window);
    return 0;
  }

  /** Stops counting one attempt, because it succeeded. */
  refund(key: string): void {
    const window = this.#windows.get(key);
    if (window !== undefined && window.count > 0) window.count -= 1;
  }
}
