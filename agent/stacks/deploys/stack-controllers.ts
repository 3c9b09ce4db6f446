import { limits } from '../../../protocol/limits.ts';
import type { StackOperationRecord } from '../../../protocol/schemas/foundation/operation.ts';
import { isStackOperation } from '../../../protocol/schemas/foundation/operation.ts';
import { historyOf } from '../../foundation/catalog/core/record-kind.ts';
import { RecordIndex } from '../../foundation/catalog/record-index.ts';
import { watchRecords } from '../../foundation/catalog/watch-records.ts';
import type { Result } from '../../foundation/lib/controllers/controller.ts';
import { nowSinceMs } from '../../foundation/lib/elapsed.ts';
import { runningOperationOf, superseding, timeToLiveMs } from './core/stacks.ts';
import type { StacksDeps } from './deps.ts';
import { Execution, Interrupted } from './execution.ts';
import { forkSteps } from './extension-points.ts';
import { performPhase } from './phases.ts';
import { deployStateRecords } from './records.ts';

const RETRY_MS = 1_000;

/** Performs the operations of stacks, and removes those whose time to live has passed. The key is the name of a stack. */
export function defineStackControllers(deps: StacksDeps): void {
  const { controllers, runningOperations, hostChanges, catalog, records } = deps;
  const executions = new Map<StackOperationRecord, Execution>();
  const temporary = new RecordIndex(catalog, deployStateRecords.prefix(), ({ name, expiresAt }) =>
    expiresAt ? [name] : [],
  );
  const busy = () => runningOperations.list(isStackOperation).map(({ stack }) => stack);
  const stacks = watchRecords(catalog, [deployStateRecords], (key) => [key.slice(deployStateRecords.prefix().length)]);
  const onSteward = { stewardKey: deployStateRecords.key, requires: ['synced', 'connected'], debounceMs: 10 } as const;
  hostChanges.liveness.on(() => {
    for (const [operation, execution] of executions) if (!mayPerform(deps, operation)) execution.interrupt();
  });
  // An execution's own writes must not cut short the pause before its retry.
  const unlessExecuting = ({ id, stack }: StackOperationRecord) =>
    executions.keys().some((each) => each.id === id) ? [] : [stack];
  controllers.define({
    ...onSteward,
    name: 'stack-operations',
    watches: [stacks, runningOperations.watch(isStackOperation, unlessExecuting)],
    keys: busy,
    // A phase waits for its apps, which must not hold up other stacks.
    concurrency: limits.stacks,
    retry: { firstMs: RETRY_MS, maxMs: 5 * RETRY_MS },
    async reconcile(name, signal) {
      const operation = runningOperationOf(records, records.get(deployStateRecords.key(name)));
      if (operation === undefined) return;
      if (!mayPerform(deps, operation)) return { requeueAfterMs: RETRY_MS };
      const execution = new Execution(deps, operation, signal);
      executions.set(operation, execution);
      try {
        await performPhase(execution, deps.extensions.one(forkSteps));
        return { requeueAfterMs: 0 };
      } catch (error) {
        const cause = error instanceof Interrupted ? error.cause : error;
        if (cause !== undefined) throw cause;
        return { requeueAfterMs: RETRY_MS };
      } finally {
        executions.delete(operation);
      }
    },
  });
  controllers.define({
    ...onSteward,
    name: 'stack-cleanup',
    watches: [stacks, runningOperations.watch(isStackOperation, unlessExecuting)],
    keys: () => [...temporary.terms(), ...busy()],
    reconcile: (name, signal) => cleanUp(deps, name, signal),
  });
}

export const hasHalf = ({ view }: Pick<StacksDeps, 'view'>): boolean =>
  view.aliveIds().length * 2 >= view.memberIds().length;

/** A minority would see apps fail, and undo what the majority has deployed. It performs only what began after it lost contact. */
export const mayPerform = (deps: Pick<StacksDeps, 'view'>, { createdAt }: { readonly createdAt: string }): boolean =>
  hasHalf(deps) ||
  deps.view.members().every(({ status, sinceMs }) => status !== 'dead' || sinceMs <= Date.parse(createdAt));

/** Ends the operations that lost a conflict over the stack, and removes the stack once it has expired. */
async function cleanUp(deps: StacksDeps, stack: string, signal: AbortSignal): Promise<Result> {
  const { records, runner, steward, clock } = deps;
  const key = deployStateRecords.key(stack);
  for (const { value: loser } of records.list(historyOf(key))) {
    const orphan = runningOperationOf(records, loser);
    if (orphan && orphan.id !== records.get(key)?.operationId)
      await steward.change(key, () => [superseding(orphan, clock.nowMs())]);
  }
  const deployState = records.get(key);
  if (deployState?.expiresAt === undefined) return;
  const leftMs = timeToLiveMs(records, deployState, (start) => nowSinceMs(clock, start));
  if (leftMs > 0 || !hasHalf(deps)) return { requeueAfterMs: Math.max(leftMs, RETRY_MS) };
  await runner.run({ kind: 'stack.delete', stack, isExpiry: true }, { actor: { id: 'shoal', role: 'admin' }, signal });
}
