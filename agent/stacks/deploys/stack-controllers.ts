import { limits } from '../../../protocol/limits.ts';
import { isStackOperation } from '../../../protocol/schemas/stacks/stack-operation.ts';
import { historyOf } from '../../foundation/catalog/core/record-kind.ts';
import { RecordIndex } from '../../foundation/catalog/record-index.ts';
import { watchRecords } from '../../foundation/catalog/watch-records.ts';
import type { Result, Watch } from '../../foundation/lib/controllers/controller.ts';
import { nowSinceMs } from '../../foundation/lib/elapsed.ts';
import { deployStateOf } from '../../workloads/apps/core/stacks.ts';
import { stopOf } from '../../workloads/apps/core/stopped-stacks.ts';
import { stackRecords } from '../../workloads/apps/records.ts';
import { settleConflict, settleStop } from './core/conflicts.ts';
import { runningOperationOf, timeInBinMs, timeToLiveMs } from './core/stacks.ts';
import type { StacksDeps } from './deps.ts';
import { chunkRecords } from './records.ts';

const RETRY_MS = 1_000;

/** Settles conflicts over the records of stacks, and removes those whose time to live, or time in the bin, has passed. The key is the name of a stack. */
export function defineStackCleanup(deps: StacksDeps): void {
  const { controllers, runningOperations, catalog } = deps;
  const temporary = new RecordIndex(catalog, stackRecords.prefix(), ({ name, deploys, stop }) =>
    deploys?.expiresAt || stop ? [name] : [],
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

/** A user may have undeleted the stack through a member that is cut off. So the bin waits for all members, for up to another 7 days. */
function mayEmptyBin({ view, mesh }: StacksDeps, overdueMs: number): boolean {
  const [alive, members] = [view.aliveIds().length, view.memberIds().length];
  return mesh.hasEveryRecord() && (alive >= members || (overdueMs >= limits.stackBinMs && 2 * alive > members));
}

/** Settles conflicts over the stack's record, and removes the stack once it has expired. */
async function cleanUp(deps: StacksDeps, stack: string, signal: AbortSignal): Promise<Result> {
  const { records, runner, steward, clock } = deps;
  const key = stackRecords.key(stack);
  const settling = () => {
    const writes = settleConflict(
      records,
      stack,
      (chunk) => deps.catalog.record(chunk)?.deleted === true,
      clock.nowMs(),
    );
    return writes.length > 0 ? writes : settleStop(records, stack, clock.nowMs());
  };
  if (settling().length > 0) {
    await steward.change(key, settling);
    return { requeueAfterMs: 0 };
  }
  const deployState = deployStateOf(records, stack);
  const stop = stopOf(records, stack);
  const nowMs = (start: string) => nowSinceMs(clock, start);
  const leftMs = Math.min(
    deployState?.expiresAt ? timeToLiveMs(records, deployState, nowMs) : Infinity,
    stop?.bin ? timeInBinMs(stop.bin, nowMs) : Infinity,
  );
  if (leftMs === Infinity || runningOperationOf(records, stack)?.kind === 'stack-remove') return;
  const mayExpire = stop ? stop.bin && mayEmptyBin(deps, -leftMs) : hasHalf(deps);
  if (leftMs > 0 || !mayExpire) return { requeueAfterMs: Math.max(leftMs, RETRY_MS) };
  await runner.run({ kind: 'stack.delete', stack, isExpiry: true }, { actor: { id: 'shoal', role: 'admin' }, signal });
}
