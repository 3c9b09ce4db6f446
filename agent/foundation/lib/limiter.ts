import { ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';

/**
 * Limits how many tasks run concurrently. Each team's tasks wait in order, and teams take turns. A team can always run one task,
 * even above the limit, so that tasks that hang delay only their own team.
 */
export class Limiter {
  readonly #max: () => number;
  readonly #waitingMax: number;
  readonly #waiting = new Map<string, (() => void)[]>();
  #running = 0;
  readonly #runningByTeam = new Map<string, number>();

  /**
   * @param max the limit, or a function that is called whenever a task arrives or ends. At least one task always runs.
   * @param waitingMax limit on each team's queue. Set it when remote callers can add tasks.
   */
  constructor(max: number | (() => number), waitingMax = Number.POSITIVE_INFINITY) {
    this.#max = typeof max === 'number' ? () => max : max;
    this.#waitingMax = waitingMax;
  }

  /** Runs the task when a slot is free. @throws ShoalError rate-limited if the queue is full */
  async run<T>(task: () => Promise<T>, team = ''): Promise<T> {
    const queue = this.#waiting.get(team) ?? [];
    if (queue.length === 0 && this.#hasFreeSlot(team)) this.#count(team, 1);
    else if (queue.length >= this.#waitingMax) throw new ShoalError('rate-limited', msg('runtime.queue-full'));
    else
      await new Promise<void>((resolve) => {
        queue.push(resolve);
        this.#waiting.set(team, queue);
      });
    try {
      return await task();
    } finally {
      this.#count(team, -1);
      this.#admit();
    }
  }

  #admit(): void {
    // The loop also visits the teams that it moves to the end.
    for (const [team, queue] of this.#waiting) {
      if (!this.#hasFreeSlot(team)) continue;
      this.#count(team, 1);
      queue.shift()?.();
      this.#waiting.delete(team);
      if (queue.length > 0) this.#waiting.set(team, queue);
    }
  }

  #count(team: string, change: number): void {
    const running = (this.#runningByTeam.get(team) ?? 0) + change;
    this.#running += change;
    if (running === 0) this.#runningByTeam.delete(team);
    else this.#runningByTeam.set(team, running);
  }

  #hasFreeSlot(team: string): boolean {
    return !this.#runningByTeam.has(team) || this.#running < this.#max();
  }
}
