import { operationName } from '../../../../protocol/foundation/operation-messages.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { isSequential, type OperationRecord } from '../../../../protocol/schemas/foundation/operation.ts';
import type { CatalogView, Refused } from '../../catalog/core/verdict.ts';
import { refuse } from '../../catalog/core/verdict.ts';
import { operationRecords } from '../../catalog/records.ts';
import { compareText } from '../../lib/core/order.ts';

/** Names something that operations use one at a time. `name` is relative to the stack, or to the mesh if there is none. */
export interface Lock {
  readonly stack?: string | undefined;
  readonly name: string;
}

export const stackOf = (operation: OperationRecord): string | undefined =>
  'stack' in operation ? operation.stack : undefined;

/** Returns how an operation of a stack lists a lock, which may be in another stack. */
export const lockNameIn = (own: string | undefined, { stack, name }: Lock): string =>
  stack === own ? name : `${stack}/${name}`;

/** Reverses `lockNameIn`. */
export function lockOf(own: string | undefined, text: string): Lock {
  const [, stack = own, name = text] = /^([a-z0-9-]+)\/(.+)/.exec(text) ?? [];
  return { stack, name };
}

/** Lists the running operations. A view without an index is searched. */
export const runningOperationsOf = (view: CatalogView): readonly OperationRecord[] =>
  view.runningOperations?.() ??
  view.listReadable(operationRecords.prefix()).flatMap(({ value }) => (value.state === 'running' ? value : []));

type KindOf = (
  record: OperationRecord,
) => { isReferenced?(view: CatalogView, record: OperationRecord): boolean } | undefined;

/** A worker gets the facts of a restore, but not its steps. */
const hasBegun = (operation: OperationRecord): boolean =>
  !isSequential(operation) || operation.steps.length > 0 || operation.facts?.hasStoppedApps === true;

/**
 * Returns the running operation that holds a lock. Locks are part of their operation's record, so none is left when it ends.
 * If both sides of a partition have taken one, an operation that has begun keeps it, and otherwise the later one.
 */
export const lockHolderOf = (view: CatalogView, lock: Lock, kindOf?: KindOf): OperationRecord | undefined =>
  runningOperationsOf(view)
    .filter((operation) => operation.locks?.includes(lockNameIn(stackOf(operation), lock)))
    .filter((operation) => kindOf?.(operation)?.isReferenced?.(view, operation) !== false)
    .sort((a, b) => Number(hasBegun(b)) - Number(hasBegun(a)) || compareText(b.id, a.id))[0];

/** Returns another operation that holds one of an operation's locks. An orphan does not count, because it never runs again. */
export const rivalOf = (view: CatalogView, operation: OperationRecord, kindOf?: KindOf): OperationRecord | undefined =>
  operation.locks
    ?.map((name) => lockHolderOf(view, lockOf(stackOf(operation), name), kindOf))
    .find((holder) => holder !== undefined && holder.id !== operation.id);

/** Refuses a command while an operation holds a lock. */
export function refuseLocked(view: CatalogView, lock: Lock): Refused | undefined {
  const holder = lockHolderOf(view, lock);
  return holder && refuse('in-progress', msg('operations.locked', { id: holder.id, title: operationName(holder) }));
}
