import type { OperationRecord } from '../../../protocol/schemas/foundation/operation.ts';
import type { CatalogView } from '../catalog/core/verdict.ts';
import { watchRecords } from '../catalog/watch-records.ts';
import { operationWrite, readOperation } from './core/lifecycle.ts';
import { cancellationRecords } from './records.ts';
import type { OperationsDeps } from './run-operations.ts';
import { stewardKeyOfOperation } from './run-operations.ts';

/** Checks whether a request to cancel the operation has lost against progress that was written at the same time. */
function hasLostCancellation(view: CatalogView, operation: OperationRecord): boolean {
  const { id, state, cancelRequested, isCommitted, problem } = operation;
  // An operation that has a problem is already undoing its steps, and a second cancellation would skip one of them.
  const canCancel = state === 'running' && !isCommitted && problem === undefined;
  return canCancel && !cancelRequested && view.get(cancellationRecords.key(id)) !== undefined;
}

/**
 * Repeats the cancellations that were lost in a partition. The version with more progress must win, because it says which steps
 * have to be undone, and whether the point of no return has passed.
 */
export function restoreCancellations(deps: OperationsDeps): void {
  const { controllers, catalog, records, runningOperations, steward } = deps;
  const isLost = (operation: OperationRecord): operation is OperationRecord => hasLostCancellation(records, operation);
  const stewardKeyOf = (id: string) => stewardKeyOfOperation(deps, id);
  const lostIds = () => runningOperations.list(isLost).map(({ id }) => id);
  controllers.define({
    name: 'lost-cancellations',
    watches: [runningOperations.watch(isLost), watchRecords(catalog, [cancellationRecords], lostIds)],
    keys: lostIds,
    stewardKey: stewardKeyOf,
    requires: ['synced'],
    reconcile: (id) =>
      steward.change(stewardKeyOf(id), () => {
        const operation = readOperation(records, id);
        return operation && isLost(operation) ? [operationWrite({ ...operation, cancelRequested: true })] : [];
      }),
  });
}
