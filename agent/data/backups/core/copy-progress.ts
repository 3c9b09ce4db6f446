import type { Message } from '../../../../protocol/messages/message.ts';
import { sumOf } from './places.ts';

export interface Amounts {
  readonly bytes: number;
  readonly totalBytes: number;
}

interface Shown extends Partial<Amounts> {
  readonly status?: Message;
}

/**
 * Adds up the progress of the tasks that copy the volumes of one backup.
 *
 * - A task keeps its last total until it reports another one.
 * - A task that has ended counts with what it has stored, so one that is repeated counts once.
 * - The status is that of a task that still runs.
 */
export class CopyProgress {
  readonly #amounts = new Map<string, Amounts>();
  readonly #running = new Map<string, Message>();
  #hasTotal = false;

  start(key: string, status: Message): void {
    this.#running.set(key, status);
  }

  update(key: string, { bytes = 0, totalBytes = this.#amounts.get(key)?.totalBytes ?? 0 }: Partial<Amounts>): Shown {
    this.#hasTotal ||= totalBytes > 0;
    this.#amounts.set(key, { bytes, totalBytes });
    return this.#sum();
  }

  end(key: string, storedBytes: number): Shown {
    this.#running.delete(key);
    this.#amounts.set(key, { bytes: storedBytes, totalBytes: storedBytes });
    const status = [...this.#running.values()].at(-1);
    return { ...this.#sum(), ...(status && { status }) };
  }

  #sum(): Shown {
    const tasks = [...this.#amounts.values()];
    const totalBytes = sumOf(tasks, (each) => Math.max(each.bytes, each.totalBytes));
    return { bytes: sumOf(tasks, (each) => each.bytes), ...(this.#hasTotal && { totalBytes }) };
  }
}
