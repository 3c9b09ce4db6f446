import type { Clock } from '../../../foundation/lib/clock.ts';

/** A token bucket that refuses instead of waiting. It starts full. */
export class Allowance {
  readonly #clock: Clock;
  readonly #rate: { readonly burst: number; readonly perS: number };
  #left: number;
  #filledAtMs: number;

  constructor(clock: Clock, rate: { readonly burst: number; readonly perS: number }) {
    this.#clock = clock;
    this.#rate = rate;
    this.#left = rate.burst;
    this.#filledAtMs = clock.monotonicMs();
  }

  /** Returns false, and takes nothing, if too little is left. */
  take(amount = 1): boolean {
    const nowMs = this.#clock.monotonicMs();
    this.#left = Math.min(this.#rate.burst, this.#left + ((nowMs - this.#filledAtMs) * this.#rate.perS) / 1_000);
    this.#filledAtMs = nowMs;
    if (this.#left < amount) return false;
    this.#left -= amount;
    return true;
  }
}
