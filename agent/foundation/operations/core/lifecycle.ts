import { isErrorCode, ShoalError } from '../../../../protocol/errors.ts';
import { problemOf } from '../../../../protocol/foundation/problem.ts';
import { newId, type OperationId } from '../../../../protocol/ids.ts';
import { fromDetail, type Message, msg } from '../../../../protocol/messages/message.ts';
import type { Problem } from '../../../../protocol/schemas/foundation/common.ts';
import { isSequential, type OperationRecord } from '../../../../protocol/schemas/foundation/operation.ts';
import type { CatalogView, DecideContext, Write } from '../../catalog/core/verdict.ts';
import { timestamp } from '../../catalog/core/verdict.ts';
import { operationRecords } from '../../catalog/records.ts';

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

/** Says why a running operation is being cancelled. */
export const cancelMessageOf = ({ isWithdrawn }: Pick<OperationRecord, 'isWithdrawn'>): Message =>
  msg(isWithdrawn ? 'operations.withdrawn' : 'apps.cancelled');

/** Returns the final record of an operation. It has succeeded unless there is a problem. */
export function endOperation<T extends OperationRecord>(operation: T, problem: Problem | undefined, nowMs: number): T {
  const finishedAt = timestamp({ nowMs });
  if (problem === undefined) return { ...operation, state: 'succeeded', finishedAt };
  if (problem.code === 'cancelled' && operation.isWithdrawn) {
    const withdrawn = problemOf('superseded', fromDetail(problem), operation.id);
    return { ...operation, state: 'superseded', finishedAt, problem: withdrawn };
  }
  // A sequential operation whose child was superseded has failed.
  if (problem.code === 'superseded' && !isSequential(operation))
    return { ...operation, state: 'superseded', finishedAt, problem };
  return { ...operation, state: problem.code === 'cancelled' ? 'cancelled' : 'failed', finishedAt, problem };
}

/** Returns the write that ends an operation because another one has replaced it. */
export function supersedeOperation(operation: OperationRecord, reason: Message, nowMs: number): Write {
  const ended = endOperation(operation, problemOf('superseded', reason, operation.id), nowMs);
  return operationWrite({ ...ended, state: 'superseded' });
}

/** After its point of no return, only the undo steps of an operation can be cancelled. */
export const canCancel = ({ state, isCommitted, problem }: OperationRecord): boolean =>
  state === 'running' && (!isCommitted || problem !== undefined);

/** Turns the problem of an operation, or of a step, back into an error. */
export const errorOf = (problem: Pick<Problem, 'code' | 'detail' | 'codedDetail'>): ShoalError =>
  new ShoalError(isErrorCode(problem.code) ? problem.code : 'internal', fromDetail(problem));
