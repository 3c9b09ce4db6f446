import type { ShoalError } from '../../../protocol/errors.ts';
import { problemOf } from '../../../protocol/problem.ts';
import type { VolumeOperationRecord } from '../../../protocol/schemas/operation.ts';
import { type CatalogView, timestamp, type Write } from '../../catalog/core/verdict.ts';
import { operationRecords } from '../../catalog/records.ts';
import { volumeRecords } from '../records.ts';
import { copiesMadeBy, currentCopy, expiry, hasTakenEffect, readVolume } from './copies.ts';

export const operationWrite = (operation: VolumeOperationRecord): Write => ({
  key: operationRecords.key(operation.id),
  value: operation,
});

export function ended(
  operation: VolumeOperationRecord,
  error: ShoalError | undefined,
  nowMs: number,
): VolumeOperationRecord {
  const finished = { ...operation, finishedAt: timestamp({ nowMs }) };
  if (error === undefined) return { ...finished, state: 'succeeded' };
  const state = error.code === 'cancelled' ? 'cancelled' : 'failed';
  return { ...finished, state, problem: problemOf(error.code, error.codedMessage, operation.id) };
}

/** Checks whether a volume was created by the command that started an operation, and has not been used since. */
function existsOnlyFor(view: CatalogView, { id, group, createdAt }: VolumeOperationRecord, name: string): boolean {
  const volume = readVolume(view, group, name);
  return volume?.createdAt === createdAt && volume.operationId === id && currentCopy(view, group, name) === undefined;
}

/** Returns the writes that discard an operation's unfinished work. Only its own host knows for sure that it is unfinished. */
export function cleanupWrites(view: CatalogView, operation: VolumeOperationRecord, nowMs: number): Write[] {
  if (hasTakenEffect(view, operation)) return [];
  const created = operation.volumes.filter((name) => existsOnlyFor(view, operation, name));
  return [
    ...copiesMadeBy(view, operation).map((copy) => expiry(copy, nowMs)),
    ...created.map((name) => ({ key: volumeRecords.key(operation.group, name), value: undefined })),
  ];
}
