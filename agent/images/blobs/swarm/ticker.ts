import type { Clock } from '../../../foundation/lib/clock.ts';

/** Calls `onTick` at a fixed interval while there is work. The timer stops otherwise, so that an idle agent does not wake up. */
export class Ticker {
  readonly #clock: Clock;
  readonly #periodMs: number;
  readonly #isActive: () => boolean;
  readonly #onTick: () => void;
  #cancel: (() => void) | undefined;

  constructor(options: { clock: Clock; periodMs: number; isActive: () => boolean; onTick: () => void }) {
    this.#clock = options.clock;
    this.#periodMs = options.periodMs;
    this.#isActive = options.isActive;
    this.#onTick = options.onTick;
  }

  /** Starts the timer if there is work and it is not running yet. */
  wake(): void {
    if (this.#cancel !== undefined || !this.#isActive()) return;
    this.#cancel = this.#clock.every(this.#periodMs, () => {
      if (this.#isActive()) this.#onTick();
      else this.stop();
    });
  }

  stop(): void {
    this.#cancel?.();
    this.#cancel = undefined;
  }
}
