import { ShoalError } from '../../protocol/errors.ts';
import { msg } from '../../protocol/messages/message.ts';

/** Limits how many tasks run concurrently. Other tasks wait in first-in, first-out order. */
export class Limiter {
  readonly #max: () => number;
  readonly #waitingMax: number;
  readonly #waiting: (() => void)[] = [];
  #running = 0;

  /**
   * @param max the limit, or a function that is called whenever a task arrives or ends. At least one task always runs.
   * @param waitingMax limit on the queue length. Set it when remote callers can add tasks.
   */
  constructor(max: number | (() => number), waitingMax = Number.POSITIVE_INFINITY) {
    this.#max = typeof max === 'number' ? () => max : max;
    this.#waitingMax = waitingMax;
  }

  /** Runs the task when a slot is free. @throws ShoalError rate-limited if the queue is full */
  async run<T>(task: () => Promise<T>): Promise<T> {
    if (this.#waiting.length === 0 && this.#hasFreeSlot()) this.#running += 1;
    else if (this.#waiting.length >= this.#waitingMax) throw new ShoalError('rate-limited', msg('runtime.queue-full'));
    else await new Promise<void>((resolve) => this.#waiting.push(resolve));
    try {
      return await task();
    } finally {
      this.#running -= 1;
      this.#admit();
    }
  }

  #admit(): void {
    while (this.#waiting.length > 0 && this.#hasFreeSlot()) {
      this.#running += 1;
      this.#waiting.shift()?.();
    }
  }

  #hasFreeSlot(): boolean {
    return this.#running === 0 || this.#running < this.#max();
  }
}
