import { countClockSteps } from '../elapsed.ts';
import type { Controller, ControllerDefinition, Controllers } from './controller.ts';
import type { FatalKey } from './core/fatal-keys.ts';
import type { KeyFailuresDeps } from './key-failures.ts';
import { WorkQueue, type WorkQueueDeps } from './work-queue.ts';

/** Some conditions begin to hold without a notification. */
const BLOCKED_CHECK_MS = 100;
const CLOCK_CHECK_MS = 5_000;
/** How long a stop waits for a run that ignores its signal. */
const STOP_TIMEOUT_MS = 5_000;

/** Outside a mesh, every key is this process's own, and every condition holds. */
type ControllerRuntimeDeps = KeyFailuresDeps &
  Partial<Pick<WorkQueueDeps, 'isSteward' | 'holds' | 'isCatchingUp' | 'guard'>>;

/** Runs all controllers of a process. */
export class ControllerRuntime implements Controllers {
  readonly #deps: WorkQueueDeps;
  readonly #queues = new Map<string, WorkQueue>();
  #cancelBlockedCheck: (() => void) | undefined;
  /** Present while the runtime runs. */
  #cancelClockCheck: (() => void) | undefined;

  constructor(deps: ControllerRuntimeDeps) {
    this.#deps = { isSteward: () => true, holds: () => true, ...deps, onBlocked: () => this.#checkBlockedLater() };
  }

  define(definition: ControllerDefinition): Controller {
    if (this.#queues.has(definition.name)) throw new Error(`two controllers are named "${definition.name}"`);
    const queue = new WorkQueue(definition, this.#deps);
    this.#queues.set(definition.name, queue);
    if (this.#cancelClockCheck !== undefined) queue.start();
    return queue;
  }

  /** Reconciles every key once. Nothing runs before this. */
  start(): void {
    const { clock } = this.#deps;
    let steps = countClockSteps(clock);
    this.#cancelClockCheck = clock.every(CLOCK_CHECK_MS, () => {
      if (steps === countClockSteps(clock)) return;
      steps = countClockSteps(clock);
      // Delays until a time of day, such as a cron job's next tick, are now wrong.
      for (const queue of this.#queues.values()) queue.wakeAll();
    });
    this.#deps.guard?.start();
    for (const queue of this.#queues.values()) queue.start();
  }

  /** Cancels all runs, and waits for them. */
  async stop(): Promise<void> {
    const { clock, log } = this.#deps;
    this.#cancelClockCheck?.();
    this.#cancelClockCheck = undefined;
    this.#cancelBlockedCheck?.();
    const running = new Set(this.#queues.keys());
    const stops = [...this.#queues].map(([name, queue]) => queue.stop().then(() => running.delete(name)));
    const timeout = Promise.withResolvers<void>();
    const cancel = clock.after(STOP_TIMEOUT_MS, timeout.resolve);
    await Promise.race([Promise.all(stops), timeout.promise]);
    cancel();
    this.#deps.guard?.stop();
    if (running.size > 0) log.warn({ controllers: [...running] }, 'controllers did not stop in time');
  }

  /** Checks stewards and conditions again. Call it when the live members have changed. */
  membersChanged(): void {
    for (const queue of this.#queues.values()) queue.stewardsChanged();
    this.#checkBlockedLater();
  }

  queues(): WorkQueue[] {
    return [...this.#queues.values()];
  }

  /** Lists the keys that this host is in charge of, and skips because they keep ending its agent. */
  skipped(): (FatalKey & { readonly stewardKey: string | undefined })[] {
    return (this.#deps.guard?.skipped() ?? []).flatMap((each) => {
      // An upgrade may have removed the controller.
      const queue = this.#queues.get(each.controller);
      return queue === undefined ? [] : { ...each, stewardKey: queue.stewardKeyOf(each.key) };
    });
  }

  #checkBlockedLater(): void {
    if (this.#cancelClockCheck === undefined) return;
    this.#cancelBlockedCheck ??= this.#deps.clock.after(BLOCKED_CHECK_MS, () => {
      this.#cancelBlockedCheck = undefined;
      for (const queue of this.#queues.values()) queue.pump();
    });
  }
}
