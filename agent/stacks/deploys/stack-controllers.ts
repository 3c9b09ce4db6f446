import { isStackOperation } from '../../../protocol/schemas/stacks/stack-operation.ts';
import { historyOf } from '../../foundation/catalog/core/record-kind.ts';
import type { Write } from '../../foundation/catalog/core/verdict.ts';
import { RecordIndex } from '../../foundation/catalog/record-index.ts';
import { watchRecords } from '../../foundation/catalog/watch-records.ts';
import type { Result, Watch } from '../../foundation/lib/controllers/controller.ts';
import { nowSinceMs } from '../../foundation/lib/elapsed.ts';
import { readStack } from '../../workloads/apps/core/stacks.ts';
import { stackRecords } from '../../workloads/apps/records.ts';
import { settleConflict, settleStop } from './core/conflicts.ts';
import { timeToExpiryMs, waitsForAllMembers } from './core/expiry.ts';
import type { StacksDeps } from './deps.ts';
import { recordOutages } from './record-outages.ts';
import { chunkRecords } from './records.ts';

const RETRY_MS = 1_000;

/** Settles conflicts over the records of stacks, and removes those whose time to live, or time in the bin, has passed. The key is the name of a stack. */
export function defineStackCleanup(deps: StacksDeps): void {
  const { controllers, runningOperations, catalog } = deps;
  const areOutagesKnown = recordOutages(deps);
  const temporary = new RecordIndex(catalog, stackRecords.prefix(), ({ name, deploys, stop }) =>
    deploys?.expiresAt || stop ? [name] : [],
  );
  const busy = () => runningOperations.list(isStackOperation).map(({ stack }) => stack);
  const stacks = watchRecords(catalog, [stackRecords], (key) => [key.slice(stackRecords.prefix().length)]);
  const lost = historyOf(stackRecords.prefix());
  const conflicts: Watch = (onChange) =>
    catalog.onChange((keys) => {
      for (const key of keys) if (key.startsWith(lost)) onChange(() => key.slice(lost.length).split('/', 1), 'record');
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
    keys: () => [...temporary.terms(), ...busy(), ...catalog.listReadable(lost).map(({ value }) => value.name)],
    reconcile: (name, signal) => cleanUp(deps, name, areOutagesKnown, signal),
  });
}

export const hasHalf = ({ view }: Pick<StacksDeps, 'view'>): boolean =>
  view.aliveIds().length * 2 >= view.memberIds().length;

/** Returns the next writes that settle a conflict over a stack's record, or a stop that has ended halfway. */
function settlingWrites({ records, catalog, clock }: StacksDeps, stack: string): Write[] {
  const writes = settleConflict(records, stack, (chunk) => catalog.record(chunk)?.deleted === true, clock.nowMs());
  return writes.length > 0 ? writes : settleStop(records, stack, clock.nowMs());
}

/** Settles conflicts over the stack's record, and removes the stack once it has expired. */
async function cleanUp(
  deps: StacksDeps,
  stack: string,
  areOutagesKnown: () => boolean,
  signal: AbortSignal,
): Promise<Result> {
  const { records, runner, steward, clock } = deps;
  const isSettled = () => settlingWrites(deps, stack).length === 0;
  const leftMs = () => timeToExpiryMs(records, stack, (start) => nowSinceMs(clock, start));
  if (!isSettled()) {
    await steward.change(stackRecords.key(stack), () => settlingWrites(deps, stack));
    return { requeueAfterMs: 0 };
  }
  if (leftMs() === Infinity) return;
  if (leftMs() > 0) return { requeueAfterMs: Math.max(leftMs(), RETRY_MS) };
  if (!areOutagesKnown() || !(await mayExpire(deps, stack, signal))) return { requeueAfterMs: RETRY_MS };
  // The writes of other members may have arrived just now.
  if (!isSettled() || leftMs() > 0) return { requeueAfterMs: 0 };
  await runner.run({ kind: 'stack.delete', stack, isExpiry: true }, { actor: { id: 'shoal', role: 'admin' }, signal });
}

async function mayExpire(deps: StacksDeps, stack: string, signal: AbortSignal): Promise<boolean> {
  const record = readStack(deps.records, stack);
  const isBeingRenamedOrUndeleted = record?.stop !== undefined && record.stop.bin === undefined;
  if (record === undefined || isBeingRenamedOrUndeleted) return false;
  if (!waitsForAllMembers(record)) return hasHalf(deps);
  return deps.mesh.hasEveryRecord() && deps.hasSeenAllWrites(signal);
}
