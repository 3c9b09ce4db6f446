import { median } from '../../../../foundation/lib/core/order.ts';
import { peerLimits } from './limits.ts';

/** Keeps the durations of recent transfers. The median is cached because every step reads it. */
export class TransferTimes {
  readonly #lastMs: number[] = [];
  #medianMs: number | undefined;

  /** Undefined until the first transfer finishes. */
  get medianMs(): number | undefined {
    return this.#medianMs;
  }

  add(tookMs: number): void {
    this.#lastMs.push(tookMs);
    if (this.#lastMs.length > peerLimits.timesKept) this.#lastMs.shift();
    this.#medianMs = median(this.#lastMs);
  }
}
