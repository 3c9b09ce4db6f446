import { limits } from '../../../protocol/limits.ts';
import type { LogRequest } from '../../../protocol/schemas/inspection/logs.ts';
import { SharedLimit } from '../../foundation/lib/shared-limit.ts';

/** Limits the readers of one kind of log. Where teams have no shares, half of the streams are kept for mesh admins. */
export class ReaderLimit {
  readonly #all: SharedLimit;
  readonly #undivided: SharedLimit;

  constructor(name: 'log-streams' | 'access-log-streams' | 'log-searches', capacity: number = limits.logStreams) {
    this.#all = new SharedLimit(name, capacity);
    this.#undivided = new SharedLimit(name, capacity / 2);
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
