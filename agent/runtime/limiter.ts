import { ShoalError } from '../../protocol/errors.ts';

/** Lets at most `max` tasks run at once; the others wait their turn, first come first served. */
export class Limiter {
  readonly #max: () => number;
  readonly #waitingMax: number;
  readonly #waiting: (() => void)[] = [];
  #running = 0;

  /**
   * @param max when it changes, asked anew each time that a task comes or ends; one runs at least
   * @param waitingMax for tasks that others ask for; those of this host itself are as many as its containers
   */
  constructor(max: number | (() => number), waitingMax = Number.POSITIVE_INFINITY) {
    this.#max = typeof max === 'number' ? () => max : max;
    this.#waitingMax = waitingMax;
  }

  /** @throws ShoalError rate-limited when too many wait already */
  async run<T>(task: () => Promise<T>): Promise<T> {
    if (this.#waiting.length === 0 && this.#hasRoom()) this.#running += 1;
    else if (this.#waiting.length >= this.#waitingMax) throw new ShoalError('rate-limited', 'Too many wait already.');
    else await new Promise<void>((resolve) => this.#waiting.push(resolve));
    try {
      return await task();
    } finally {
      this.#running -= 1;
      this.#admit();
    }
  }

  #admit(): void {
    while (this.#waiting.length > 0 && this.#hasRoom()) {
      this.#running += 1;
      this.#waiting.shift()?.();
    }
  }

  #hasRoom(): boolean {
    return this.#running === 0 || this.#running < this.#max();
  }
}
