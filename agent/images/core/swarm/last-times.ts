import { median } from '../../../lib/core/order.ts';
import { bounds } from './bounds.ts';

/** Keeps the durations of recent transfers. The median is cached because every step reads it. */
export class LastTimes {
  readonly #lastMs: number[] = [];
  #usualMs: number | undefined;

  /** Undefined until the first transfer finishes. */
  get usualMs(): number | undefined {
    return this.#usualMs;
  }

  add(tookMs: number): void {
    this.#lastMs.push(tookMs);
    if (this.#lastMs.length > bounds.timesKept) this.#lastMs.shift();
    this.#usualMs = median(this.#lastMs);
  }
}
