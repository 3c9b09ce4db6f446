import { ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';

/**
 * Runs tasks with the same key one at a time, and tasks with different keys concurrently. Each key holds at most
 * `maxWaiting` tasks.
 */
export class KeyedQueue {
  readonly #tails = new Map<string, { promise: Promise<unknown>; waiting: number }>();
  readonly #maxWaiting: number;

  constructor(maxWaiting: number) {
    this.#maxWaiting = maxWaiting;
  }

  /** @throws ShoalError rate-limited if the queue for this key is full, or the error that the task throws */
  async run<T>(key: string, task: () => Promise<T>): Promise<T> {
    const tail = this.#tails.get(key) ?? { promise: Promise.resolve(), waiting: 0 };
    if (tail.waiting >= this.#maxWaiting) {
      throw new ShoalError('rate-limited', msg('lib.queue-full', { count: tail.waiting, key }));
    }
    tail.waiting += 1;
    const mine = tail.promise.then(task, task);
    tail.promise = mine.catch(() => undefined);
    this.#tails.set(key, tail);
    try {
      return await mine;
    } finally {
      tail.waiting -= 1;
      if (tail.waiting === 0) this.#tails.delete(key);
    }
  }
}
