import { isStackOperation } from '../../../protocol/schemas/stacks/stack-operation.ts';
import { historyOf } from '../../foundation/catalog/core/record-kind.ts';
import { RecordIndex } from '../../foundation/catalog/record-index.ts';
import { watchRecords } from '../../foundation/catalog/watch-records.ts';
import type { Result, Watch } from '../../foundation/lib/controllers/controller.ts';
import { nowSinceMs } from '../../foundation/lib/elapsed.ts';
import { deployStateOf } from '../../workloads/apps/core/stacks.ts';
import { stackRecords } from '../../workloads/apps/records.ts';
import { settleConflict } from './core/conflicts.ts';
import { timeToLiveMs } from './core/stacks.ts';
import type { StacksDeps } from './deps.ts';
import { chunkRecords } from './records.ts';

const RETRY_MS = 1_000;

/** Settles conflicts over the records of stacks, and removes those whose time to live has passed. The key is the name of a stack. */
export function defineStackCleanup(deps: StacksDeps): void {
  const { controllers, runningOperations, catalog } = deps;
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
  const operations = runningOperations.watch(isStackOperation, ({ stack, state, steps }) =>
    state === 'running' && steps.length > 0 ? [] : [stack],
  );
  controllers.define({
    name: 'stack-cleanup',
    stewardKey: stackRecords.key,
    requires: ['synced', 'connected'],
    debounceMs: 10,
    watches: [stacks, conflicts, deletedContent, operations],
    keys: () => [...temporary.terms(), ...busy(), ...catalog.list(lost).map(({ value }) => value.name)],
    reconcile: (name, signal) => cleanUp(deps, name, signal),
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
