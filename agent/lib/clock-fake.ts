import type { Clock } from './clock.ts';
import { DueQueue } from './due-queue.ts';

interface Timer {
  readonly callback: () => void;
}

/** The clock's twin: time stands still until a test moves it, and chance comes from a seed. */
export class VirtualClock implements Clock {
  #nowMs: number;
  readonly #startMs: number;
  #seed: number;
  readonly #timers = new Set<Timer>();
  /** Cancelled ones too, until they are due. */
  readonly #due = new DueQueue<Timer>();

  constructor({ startMs = Date.UTC(2030, 0, 1), seed = 1 } = {}) {
    this.#startMs = startMs;
    this.#nowMs = startMs;
    this.#seed = seed;
  }

  nowMs(): number {
    return this.#nowMs;
  }

  monotonicMs(): number {
    return this.#nowMs - this.#startMs;
  }

  /** mulberry32 (T. Ettinger, public domain). */
  random(): number {
    this.#seed = (this.#seed + 0x6d2b79f5) | 0;
    let t = Math.imul(this.#seed ^ (this.#seed >>> 15), this.#seed | 1);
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

  /** Moves time on, running each timer at its due time and letting all promises settle in between. */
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

  /** The machine sleeps: time passes and nothing runs. What was due runs once, late, when time moves on. */
  sleep(ms: number): void {
    this.#nowMs += ms;
  }

  /** Timers that are set; a stopped service leaves none. */
  get pending(): number {
    return this.#timers.size;
  }
}

/** A turn of the event loop runs only when no promise callback is waiting any more. */
const settle = () => new Promise<void>((resolve) => setImmediate(resolve));
