import { limits } from '../../../protocol/limits.ts';
import type { LogRequest } from '../../../protocol/schemas/inspection/logs.ts';
import { SharedPool } from '../../foundation/lib/shared-pool.ts';

/** Limits the readers of one kind of log. Where teams have no shares, half of the streams are kept for mesh admins. */
export class ReaderPool {
  readonly #all: SharedPool;
  readonly #undivided: SharedPool;

  constructor(name: 'log-streams' | 'access-log-streams' | 'log-searches', capacity: number = limits.logStreams) {
    this.#all = new SharedPool(name, capacity);
    this.#undivided = new SharedPool(name, capacity / 2);
  }

  /** Counts a reader until the signal aborts. @throws ShoalError rate-limited */
  add({ tenant, isGuest }: Pick<LogRequest, 'tenant' | 'isGuest'>, signal: AbortSignal): void {
    using taken = new DisposableStack();
    taken.use(this.#all.take(tenant));
    if (isGuest && (tenant?.teamCount ?? 0) <= 1) taken.use(this.#undivided.take(tenant));
    const slots = taken.move();
    signal.addEventListener('abort', () => slots.dispose(), { once: true });
  }
}
