import { messageOfError } from '../../../../protocol/errors.ts';
import { formatMessage, type Message } from '../../../../protocol/messages/message.ts';
import type { Clock } from '../../../foundation/lib/clock.ts';
import { backoffMs } from '../../../foundation/lib/core/backoff.ts';
import type { Log } from '../../../foundation/lib/log.ts';

/** A task that fails this often in a row is reported to the agent. A single failure is often a race with the kernel. */
const ATTEMPTS_MAX = 3;
const RETRY_FIRST_MS = 200;
const RETRY_MAX_MS = 1_000;
/** A task may not be needed again for a long time, so its failure is forgotten after this time. */
const KEPT_MS = 900_000;

/** The failures of the service's side tasks, such as its monitors. Each error is logged once, however often it repeats. */
export class TaskFailures {
  readonly #clock: Clock;
  readonly #log: Log;
  readonly #byTask = new Map<string, { readonly reason: Message; readonly count: number; readonly atMs: number }>();

  constructor(clock: Clock, log: Log) {
    this.#clock = clock;
    this.#log = log;
  }

  /** The reason of a task that keeps failing, if there is one. */
  get lasting(): Message | undefined {
    const sinceMs = this.#clock.monotonicMs() - KEPT_MS;
    return this.#byTask.values().find(({ count, atMs }) => count >= ATTEMPTS_MAX && atMs > sinceMs)?.reason;
  }

  /** Records a failure, and returns how often the task has now failed in a row. */
  add(task: string, error: unknown): number {
    const before = this.#byTask.get(task);
    const reason = messageOfError(error);
    const problem = formatMessage(reason);
    if (before === undefined || formatMessage(before.reason) !== problem) this.#log.warn({ problem }, `${task} failed`);
    const count = (before?.count ?? 0) + 1;
    this.#byTask.set(task, { reason, count, atMs: this.#clock.monotonicMs() });
    return count;
  }

  clear(task: string): void {
    if (this.#byTask.delete(task)) this.#log.info({}, `${task} works again`);
  }

  /** Runs a task, and retries it with backoff unless it is already known to fail. Resolves to undefined if it failed. */
  async attempt<T>(task: string, action: () => Promise<T>): Promise<T | undefined> {
    for (let attempts = 1; ; attempts += 1) {
      try {
        const result = await action();
        this.clear(task);
        return result;
      } catch (error) {
        if (Math.max(attempts, this.add(task, error)) >= ATTEMPTS_MAX) return undefined;
      }
      await new Promise<void>((resolve) =>
        this.#clock.after(backoffMs(attempts, RETRY_FIRST_MS, RETRY_MAX_MS), resolve),
      );
    }
  }
}
