import { ShoalError } from '../../protocol/errors.ts';
import type { Clock } from './clock.ts';
import { backoffMs } from './core/backoff.ts';
import type { Log } from './log.ts';

export interface ReconcileLoopDeps {
  readonly clock: Clock;
  readonly log: Log;
  /** The delay between `wake` and the next round, so that a burst of changes causes only one round. */
  readonly soonMs: number;
  /** The interval between rounds without a `wake`. It catches changes that trigger no notification. It may be infinite. */
  readonly everyMs: number;
  /** The delay before a failed round is retried. */
  readonly retryMs: number;
  /** If present, that delay doubles with each further failure, up to this limit. */
  readonly retryMaxMs?: number;
  /** The name of the task in log messages. */
  readonly what: string;
  /** Runs one round. A ShoalError ends only this round. Any other error is a bug and is rethrown. */
  readonly round: () => Promise<void>;
}

/** Runs a task periodically, and also shortly after each call to `wake`. Rounds never overlap. */
export class ReconcileLoop {
  readonly #deps: ReconcileLoopDeps;
  #cancelNext: (() => void) | undefined;
  #dueMs = Number.POSITIVE_INFINITY;
  #failures = 0;
  #isRunning = false;
  #isWanted = false;
  #isStopped = false;

  constructor(deps: ReconcileLoopDeps) {
    this.#deps = deps;
  }

  /** Whether the last round failed, and its retry has not started yet. */
  get isRetrying(): boolean {
    return this.#failures > 0 && !this.#isRunning;
  }

  start(): void {
    this.#next(this.#deps.soonMs);
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancelNext?.();
  }

  wake(): void {
    this.#isWanted = true;
    if (!this.#isRunning) this.#next(this.#deps.soonMs);
  }

  #next(delayMs: number): void {
    // Never postpone a scheduled round: a steady stream of changes would starve it.
    const dueMs = this.#deps.clock.monotonicMs() + delayMs;
    if (this.#isStopped || this.#dueMs <= dueMs) return;
    this.#cancelNext?.();
    this.#dueMs = dueMs;
    this.#cancelNext = this.#deps.clock.after(delayMs, () => {
      this.#dueMs = Number.POSITIVE_INFINITY;
      void this.#run();
    });
  }

  async #run(): Promise<void> {
    const { round, log, what, soonMs, everyMs, retryMs, retryMaxMs = retryMs } = this.#deps;
    this.#isRunning = true;
    this.#isWanted = false;
    let nextMs = everyMs;
    try {
      await round();
      this.#failures = 0;
    } catch (error) {
      if (!(error instanceof ShoalError)) throw error;
      log.debug({ error }, `${what} failed and will be retried`);
      this.#failures += 1;
      nextMs = backoffMs(this.#failures, retryMs, retryMaxMs);
    } finally {
      this.#isRunning = false;
      this.#next(this.#isWanted ? Math.min(soonMs, nextMs) : nextMs);
    }
  }
}
