import { median } from '../../../lib/core/order.ts';
import { bounds } from './bounds.ts';

/** How long the last transfers took, and what is usual after them. It is asked for at every step. Milliseconds. */
export class LastTimes {
  readonly #lastMs: number[] = [];
  #usualMs: number | undefined;

  /** Undefined before the first one. */
  get usualMs(): number | undefined {
    return this.#usualMs;
  }

  add(tookMs: number): void {
    this.#lastMs.push(tookMs);
    if (this.#lastMs.length > bounds.timesKept) this.#lastMs.shift();
    this.#usualMs = median(this.#lastMs);
  }
}
