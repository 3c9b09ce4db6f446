import type { Message } from '../../../protocol/messages/message.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { OperationRecord } from '../../../protocol/schemas/foundation/operation.ts';
import { type Catalog, catalogViewOf } from '../catalog/catalog.ts';
import type { CatalogView } from '../catalog/core/verdict.ts';
import { operationRecords } from '../catalog/records.ts';
import type { Steward } from '../catalog/steward.ts';
import type { Clock } from '../lib/clock.ts';
import type { Controllers } from '../lib/controllers/controller.ts';
import { readOperation, supersedeOperation } from './core/lifecycle.ts';
import { rivalOf } from './core/locks.ts';
import type { OperationsDeps } from './run-operations.ts';
import type { RunningOperations } from './running-operations.ts';

/** How long an operation must have been an orphan. The record that refers to it may still be on its way to this member. */
const GRACE_MS = 60_000;

interface OrphanDeps {
  readonly controllers: Controllers;
  readonly runningOperations: RunningOperations;
  readonly catalog: Catalog;
  readonly steward: Pick<Steward, 'change'>;
  readonly clock: Clock;
}

interface OrphanRule<T extends OperationRecord> {
  /** The name of the controller. */
  readonly name: string;
  readonly isOfKind: (operation: OperationRecord) => operation is T;
  /** Returns the key of the record that the operation changes, whose steward performs it. */
  readonly subjectKey: (operation: T) => string;
  /** Checks whether a record still refers to the operation, so that its controller will find and end it. */
  readonly isReferenced: (view: CatalogView, operation: T) => boolean;
  readonly reason: Message;
}

/**
 * Defines a controller that cancels *orphans*: running operations to which nothing refers. An operation and its subject are separate
 * records, so after a partition each of them may come from another side.
 */
export function endOrphanedOperations<T extends OperationRecord>(deps: OrphanDeps, rule: OrphanRule<T>): void {
  const { controllers, runningOperations, steward, clock } = deps;
  const { name, isOfKind, subjectKey, isReferenced, reason } = rule;
  const view = catalogViewOf(deps.catalog);
  /** When each orphan was first seen, on the monotonic clock. */
  const orphans = new Map<string, number>();
  const running = (id: string): T | undefined => {
    const operation = readOperation(view, id);
    return operation?.state === 'running' && isOfKind(operation) ? operation : undefined;
  };
  controllers.define({
    name,
    watches: [runningOperations.watch(isOfKind)],
    keys: () => runningOperations.list(isOfKind).map(({ id }) => id),
    stewardKey(id) {
      const operation = running(id);
      return operation === undefined ? `${operationRecords.prefix()}${id}` : subjectKey(operation);
    },
    requires: ['synced', 'majority'],
    async reconcile(id) {
      const operation = running(id);
      if (operation === undefined || isReferenced(view, operation)) {
        orphans.delete(id);
        return { requeueAfterMs: operation && GRACE_MS };
      }
      const sinceMs = orphans.get(id) ?? clock.monotonicMs();
      orphans.set(id, sinceMs);
      const leftMs = sinceMs + GRACE_MS - clock.monotonicMs();
      if (leftMs > 0) return { requeueAfterMs: leftMs };
      await steward.change(subjectKey(operation), () => {
        const current = running(id);
        return current === undefined || isReferenced(view, current)
          ? []
          : [supersedeOperation(current, reason, clock.nowMs())];
      });
      orphans.delete(id);
      return { requeueAfterMs: GRACE_MS };
    },
    forget: (id) => void orphans.delete(id),
  });
}

/** Ends the operations that nothing will run, because their subject or one of their locks belongs to another one. */
export function endSuperseded(deps: OperationsDeps): void {
  const { kindOf } = deps;
  endOrphanedOperations(deps, {
    name: 'orphaned-operations',
    isOfKind: (operation): operation is OperationRecord => kindOf(operation) !== undefined,
    subjectKey: (operation) => kindOf(operation)?.stewardKey(operation) ?? operation.id,
    isReferenced: (view, operation) =>
      rivalOf(view, operation, kindOf) === undefined && kindOf(operation)?.isReferenced?.(view, operation) !== false,
    reason: msg('apps.superseded-by-other-side'),
  });
}
