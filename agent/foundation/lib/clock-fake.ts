import type { Clock } from './clock.ts';
import { DueQueue } from './due-queue.ts';

interface Timer {
  readonly callback: () => void;
}

/** A fake clock for tests. Time advances only when the test advances it, and random numbers follow from a random seed. */
export class FakeClock implements Clock {
  #nowMs: number;
  readonly #startMs: number;
  #randomState: number;
  readonly #timers = new Set<Timer>();
  /** Cancelled timers stay in this queue until they are due. */
  readonly #due = new DueQueue<Timer>();

  constructor({ startMs = Date.UTC(2030, 0, 1), randomSeed = 1 } = {}) {
    this.#startMs = startMs;
    this.#nowMs = startMs;
    this.#randomState = randomSeed;
  }

  nowMs(): number {
    return this.#nowMs;
  }

  monotonicMs(): number {
    return this.#nowMs - this.#startMs;
  }

  /** mulberry32 (T. Ettinger, public domain). */
  random(): number {
    this.#randomState = (this.#randomState + 0x6d2b79f5) | 0;
    let t = Math.imul(this.#randomState ^ (this.#randomState >>> 15), this.#randomState | 1);
    t ^= t + Math.imul(t ^ (t >>> 7), t | 61);
    return ((t ^ (t >>> 14)) >>> 0) / 2 ** 32;
  }

  after(delayMs: number, callback: () => void): () => void {
    const timer = { callback };
    this.#timers.add(timer);
    this.#due.push(this.#nowMs + Math.max(0, delayMs), timer);
    return () => this.#timers.delete(timer);
  }

  every(periodMs: number, callback: () => void): () => void {
    let cancel = () => {};
    const again = () => {
      cancel = this.after(periodMs, () => {
        again();
        callback();
      });
    };
    again();
    return () => cancel();
  }

  /** Advances time. Runs each timer at its due time and lets pending promises settle after each one. */
  async advance(ms: number): Promise<void> {
    const untilMs = this.#nowMs + ms;
    await settle();
    for (let next = this.#due.pop(untilMs); next !== undefined; next = this.#due.pop(untilMs)) {
      if (!this.#timers.delete(next.item)) continue;
      this.#nowMs = Math.max(this.#nowMs, next.atMs);
      next.item.callback();
      await settle();
    }
    this.#nowMs = untilMs;
  }

  /** Simulates a suspended machine: time passes but no timer fires. Overdue timers fire once at the next `advance`. */
  sleep(ms: number): void {
    this.#nowMs += ms;
  }

  /** The number of active timers. A stopped service must leave none. */
  get pending(): number {
    return this.#timers.size;
  }
}

/** Waits for the next event loop iteration, by which time all pending promise callbacks have run. */
const settle = () => new Promise<void>((resolve) => setImmediate(resolve));
