import { limits } from '../../../protocol/limits.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { StackOperationRecord } from '../../../protocol/schemas/foundation/operation.ts';
import { isStackOperation } from '../../../protocol/schemas/foundation/operation.ts';
import { historyOf } from '../../foundation/catalog/core/record-kind.ts';
import { RecordIndex } from '../../foundation/catalog/record-index.ts';
import { watchRecords } from '../../foundation/catalog/watch-records.ts';
import type { Result, Watch } from '../../foundation/lib/controllers/controller.ts';
import { nowSinceMs } from '../../foundation/lib/elapsed.ts';
import { endOrphanedOperations } from '../../foundation/operations/end-orphaned-operations.ts';
import { deployStateOf } from '../../workloads/apps/core/stacks.ts';
import { stackRecords } from '../../workloads/apps/records.ts';
import { settleConflict } from './core/conflicts.ts';
import { runningOperationOf, timeToLiveMs } from './core/stacks.ts';
import type { StacksDeps } from './deps.ts';
import { Execution, Interrupted } from './execution.ts';
import { forkSteps } from './extension-points.ts';
import { performPhase } from './phases.ts';
import { chunkRecords } from './records.ts';

const RETRY_MS = 1_000;

/** Performs the operations of stacks, and removes those whose time to live has passed. The key is the name of a stack. */
export function defineStackControllers(deps: StacksDeps): void {
  const { controllers, runningOperations, hostChanges, catalog, records } = deps;
  const executions = new Map<StackOperationRecord, Execution>();
  const temporary = new RecordIndex(catalog, stackRecords.prefix(), ({ name, deploys }) =>
    deploys?.expiresAt ? [name] : [],
  );
  const busy = () => runningOperations.list(isStackOperation).map(({ stack }) => stack);
  const stacks = watchRecords(catalog, [stackRecords], (key) => [key.slice(stackRecords.prefix().length)]);
  const lost = historyOf(stackRecords.prefix());
  const conflicts: Watch = (onChange) =>
    catalog.onChange((keys) => {
      for (const key of keys) if (key.startsWith(lost)) onChange(() => key.slice(lost.length).split('/', 1));
    });
  const deletedContent = watchRecords(catalog, [chunkRecords], (key) =>
    catalog.record(key)?.deleted ? key.split('/').slice(1, 2) : [],
  );
  const onSteward = { stewardKey: stackRecords.key, requires: ['synced', 'connected'], debounceMs: 10 } as const;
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
      const operation = runningOperationOf(records, name);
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
    watches: [stacks, conflicts, deletedContent, runningOperations.watch(isStackOperation, unlessExecuting)],
    keys: () => [...temporary.terms(), ...busy(), ...catalog.list(lost).map(({ value }) => value.name)],
    reconcile: (name, signal) => cleanUp(deps, name, signal),
  });
  endOrphanedOperations<StackOperationRecord>(deps, {
    name: 'orphaned-stack-operations',
    isOfKind: isStackOperation,
    subjectKey: ({ stack }) => stackRecords.key(stack),
    isReferenced: (view, { id, stack }) => deployStateOf(view, stack)?.operationId === id,
    reason: msg('stacks.superseded'),
  });
}

export const hasHalf = ({ view }: Pick<StacksDeps, 'view'>): boolean =>
  view.aliveIds().length * 2 >= view.memberIds().length;

/** A minority would see apps fail, and undo what the majority has deployed. It performs only what began after it lost contact. */
export const mayPerform = (deps: Pick<StacksDeps, 'view'>, { createdAt }: { readonly createdAt: string }): boolean =>
  hasHalf(deps) ||
  deps.view.members().every(({ status, sinceMs }) => status !== 'dead' || sinceMs <= Date.parse(createdAt));

/** Settles conflicts over the stack's record, and removes the stack once it has expired. */
async function cleanUp(deps: StacksDeps, stack: string, signal: AbortSignal): Promise<Result> {
  const { records, runner, steward, clock } = deps;
  const key = stackRecords.key(stack);
  const settling = () =>
    settleConflict(records, stack, (chunk) => deps.catalog.record(chunk)?.deleted === true, clock.nowMs());
  if (settling().length > 0) {
    await steward.change(key, settling);
    return { requeueAfterMs: 0 };
  }
  const deployState = deployStateOf(records, stack);
  if (deployState?.expiresAt === undefined) return;
  const leftMs = timeToLiveMs(records, deployState, (start) => nowSinceMs(clock, start));
  if (leftMs > 0 || !hasHalf(deps)) return { requeueAfterMs: Math.max(leftMs, RETRY_MS) };
  await runner.run({ kind: 'stack.delete', stack, isExpiry: true }, { actor: { id: 'shoal', role: 'admin' }, signal });
}
