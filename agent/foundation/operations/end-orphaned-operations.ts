import { msg } from '../../../protocol/messages/message.ts';
import type { OperationRecord } from '../../../protocol/schemas/foundation/operation.ts';
import { readOperation, supersedeOperation } from './core/lifecycle.ts';
import type { OperationsDeps } from './run-operations.ts';
import { isAny, isOrphan, stewardKeyOfOperation } from './run-operations.ts';

/** How long an operation must have been an orphan. The record that refers to it may still be on its way to this member. */
const GRACE_MS = 60_000;

/**
 * Supersedes *orphans*: running operations that nothing will run, because their subject or one of their locks belongs to another one.
 * An operation and its subject are separate records, so after a partition each of them may come from another side.
 */
export function endOrphanedOperations(deps: OperationsDeps): void {
  const { controllers, runningOperations, records, steward, clock } = deps;
  /** When each orphan was first seen, on the monotonic clock. */
  const seenMs = new Map<string, number>();
  const orphanOf = (id: string): OperationRecord | undefined => {
    const operation = readOperation(records, id);
    return operation?.state === 'running' && isOrphan(deps, operation) ? operation : undefined;
  };
  controllers.define({
    name: 'orphaned-operations',
    watches: [runningOperations.watch(isAny)],
    keys: () => runningOperations.list(isAny).map(({ id }) => id),
    stewardKey: (id) => stewardKeyOfOperation(deps, id),
    requires: ['synced', 'majority'],
    async reconcile(id) {
      if (orphanOf(id) === undefined) {
        seenMs.delete(id);
        return { requeueAfterMs: readOperation(records, id)?.state === 'running' ? GRACE_MS : undefined };
      }
      const sinceMs = seenMs.get(id) ?? clock.monotonicMs();
      seenMs.set(id, sinceMs);
      const leftMs = sinceMs + GRACE_MS - clock.monotonicMs();
      if (leftMs > 0) return { requeueAfterMs: leftMs };
      await steward.change(stewardKeyOfOperation(deps, id), () => {
        const orphan = orphanOf(id);
        return orphan ? [supersedeOperation(orphan, msg('apps.superseded-by-other-side'), clock.nowMs())] : [];
      });
      seenMs.delete(id);
      return { requeueAfterMs: GRACE_MS };
    },
    forget: (id) => void seenMs.delete(id),
  });
}
