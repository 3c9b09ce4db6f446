import { isErrorCode, ShoalError } from '../../../../protocol/errors.ts';
import { newId, type OperationId } from '../../../../protocol/ids.ts';
import { fromDetail, type Message, msg } from '../../../../protocol/messages/message.ts';
import { problemOf } from '../../../../protocol/problem.ts';
import type { Problem } from '../../../../protocol/schemas/foundation/common.ts';
import type { OperationRecord, OperationState } from '../../../../protocol/schemas/foundation/operation.ts';
import type { CatalogView, DecideContext, Verdict, Write } from '../../catalog/core/verdict.ts';
import { refuse, timestamp } from '../../catalog/core/verdict.ts';
import { operationRecords } from '../../catalog/records.ts';
import { cancellationRecords } from '../records.ts';

export const readOperation = (view: Pick<CatalogView, 'get'>, id: string): OperationRecord | undefined =>
  view.get(operationRecords.key(id as OperationId));

export const operationWrite = (value: OperationRecord): Write => ({ key: operationRecords.key(value.id), value });

/** Returns the fields that every new operation has. */
export const beginOperation = ({ nowMs, rng, actor, acceptedBy }: DecideContext) => ({
  id: newId<OperationId>('operation', nowMs, rng),
  state: 'running' as const,
  createdAt: timestamp({ nowMs }),
  actor: actor.id,
  acceptedBy,
});

/** Returns the final record of an operation. It has succeeded unless there is a problem. */
export function endOperation<T extends OperationRecord>(operation: T, problem: Problem | undefined, nowMs: number): T {
  const state = problem === undefined ? 'succeeded' : problem.code === 'cancelled' ? 'cancelled' : 'failed';
  return { ...operation, state, finishedAt: timestamp({ nowMs }), ...(problem && { problem }) };
}

/** Returns the write that cancels an operation because another one has replaced it. */
export function supersedeOperation(operation: OperationRecord, reason: Message, nowMs: number): Write {
  const ended = endOperation(operation, problemOf('superseded', reason, operation.id), nowMs);
  return operationWrite({ ...ended, state: 'cancelled' });
}

const alreadyEndedCodes = {
  succeeded: 'apps.already-succeeded',
  failed: 'apps.already-failed',
  cancelled: 'apps.already-cancelled',
} as const;

/** Says that an operation cannot be cancelled because it has ended. */
export const alreadyEnded = (id: string, state: Exclude<OperationState, 'running'>): Message =>
  msg(alreadyEndedCodes[state], { id });

/** After its point of no return, only the undo steps of an operation can be cancelled. */
export const canCancel = ({ state, isCommitted, problem }: OperationRecord): boolean =>
  state === 'running' && (!isCommitted || problem !== undefined);

/** Asks the controller of a running operation to cancel it. Repeating the request changes nothing. */
export function requestCancel(before: OperationRecord, primaryKey: string = operationRecords.key(before.id)): Verdict {
  if (before.state !== 'running') return refuse('conflict', alreadyEnded(before.id, before.state));
  const operation = { ...before, cancelRequested: true };
  const cancellation = { key: cancellationRecords.key(before.id), value: {} };
  const writes = before.cancelRequested === true ? [] : [operationWrite(operation), cancellation];
  return { ok: true, writes, body: operation, primaryKey, operation };
}

/** Turns the problem of an operation, or of a step, back into an error. */
export const errorOf = (problem: Pick<Problem, 'code' | 'detail' | 'codedDetail'>): ShoalError =>
  new ShoalError(isErrorCode(problem.code) ? problem.code : 'internal', fromDetail(problem));
