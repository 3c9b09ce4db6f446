import { ShoalError } from '../../protocol/errors.ts';
import type { StackOperationRecord } from '../../protocol/schemas/operation.ts';
import { historyOf } from '../catalog/core/record-kind.ts';
import { pause } from '../lib/pause.ts';
import { ReconcileLoop } from '../lib/reconcile-loop.ts';
import { isExpired, runningOperationOf, superseding } from './core/stacks.ts';
import type { StacksDeps } from './deps.ts';
import { Execution, Interrupted } from './execution.ts';
import { performPhase } from './phases.ts';
import { stackRecords } from './records.ts';

const RETRY_MS = 1_000;

/** Performs the operations of the stacks that this member is the steward of, and removes those whose time to live has passed. */
export class StackController {
  readonly #deps: StacksDeps;
  readonly #loop: ReconcileLoop;
  readonly #executions = new Map<string, Execution>();
  readonly #stopped = new AbortController();

  constructor(deps: StacksDeps) {
    this.#deps = deps;
    this.#loop = new ReconcileLoop({
      ...deps,
      what: 'reconciling stacks',
      soonMs: 10,
      everyMs: 5_000,
      retryMs: RETRY_MS,
      round: () => this.#round(),
    });
    deps.catalog.onChange((keys) => {
      if (keys.some(stackRecords.owns)) this.#loop.wake();
    });
    deps.hostChanges.liveness.on(() => this.#loop.wake());
  }

  start(): void {
    this.#loop.start();
  }

  stop(): void {
    this.#stopped.abort();
    this.#loop.stop();
    for (const execution of this.#executions.values()) execution.interrupt();
  }

  async #round(): Promise<void> {
    const { records, view, hostId, isReady, runner, steward, clock } = this.#deps;
    const isOwn = (name: string) =>
      isReady() && !view.conditions().isolated && view.stewardOf(stackRecords.key(name)) === hostId;
    // A minority would see services fail, and undo what the majority has deployed. It performs only what was requested from it.
    const hasHalf = view.aliveIds().length * 2 >= view.memberIds().length;
    const stacks = records.list(stackRecords.prefix()).map(({ value }) => value);
    for (const stack of stacks) {
      const running = runningOperationOf(records, stack);
      if (running === undefined) continue;
      if (!isOwn(stack.name) || !(hasHalf || this.#isAfterLoss(running))) this.#executions.get(stack.name)?.interrupt();
      else if (!this.#executions.has(stack.name)) void this.#execute(running);
    }
    for (const { name: group } of stacks.filter(
      (stack) => hasHalf && isExpired(stack, clock.nowMs()) && isOwn(stack.name),
    ))
      await runner.run(
        { kind: 'stack.delete', group, isExpiry: true },
        { actor: { id: 'shoal', role: 'admin' }, signal: this.#stopped.signal },
      );
    for (const { value: loser } of records.list(historyOf(stackRecords.prefix()))) {
      const key = stackRecords.key(loser.name);
      const orphan = runningOperationOf(records, loser);
      if (orphan && orphan.id !== records.get(key)?.operationId && isOwn(loser.name))
        await steward.change(key, () => [superseding(orphan, clock.nowMs())]);
    }
  }

  /** Checks that an operation began after this member lost contact with the other hosts, so that they cannot know of it. */
  #isAfterLoss({ createdAt }: StackOperationRecord): boolean {
    return this.#deps.view
      .hosts()
      .every(({ status, sinceMs }) => status !== 'dead' || sinceMs <= Date.parse(createdAt));
  }

  /** Never rejects. */
  async #execute(operation: StackOperationRecord): Promise<void> {
    const { log, clock } = this.#deps;
    const execution = new Execution(this.#deps, operation);
    this.#executions.set(operation.group, execution);
    try {
      await performPhase(execution);
    } catch (error) {
      const level = error instanceof Interrupted || error instanceof ShoalError ? 'debug' : 'warn';
      log[level]({ operation: operation.id, error }, 'a stack operation was interrupted; will continue');
      await pause(clock, RETRY_MS, this.#stopped.signal);
    }
    this.#executions.delete(operation.group);
    this.#loop.wake();
  }
}
