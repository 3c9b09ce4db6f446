/** Provides time, timers and random numbers, so that services can run on a fake clock in tests. */
export interface Clock {
  /** Milliseconds since the Unix epoch. */
  nowMs(): number;
  /** Milliseconds on a monotonic clock, which never jumps. */
  monotonicMs(): number;
  /** Returns a uniformly distributed number in [0, 1). */
  random(): number;
  /** Calls `callback` once after `delayMs`. Returns a function that cancels the timer. */
  after(delayMs: number, callback: () => void): () => void;
  /** Calls `callback` every `periodMs`. Returns a function that cancels the timer. */
  every(periodMs: number, callback: () => void): () => void;
}
