import type { VolumeOperationRecord } from '../../../../protocol/schemas/foundation/operation.ts';
import type { CatalogView, Write } from '../../../foundation/catalog/core/verdict.ts';
import { volumeRecords } from '../records.ts';
import { copiesMadeBy, currentCopy, expiry, hasTakenEffect, readVolume } from './copies.ts';

/** Checks whether a volume was created by the command that started an operation, and has not been used since. */
function existsOnlyFor(view: CatalogView, { id, stack, createdAt }: VolumeOperationRecord, name: string): boolean {
  const volume = readVolume(view, stack, name);
  return volume?.createdAt === createdAt && volume.operationId === id && currentCopy(view, stack, name) === undefined;
}

/** Returns the writes that discard an operation's unfinished work. Only its own host knows for sure that it is unfinished. */
export function cleanupWrites(view: CatalogView, operation: VolumeOperationRecord, nowMs: number): Write[] {
  if (hasTakenEffect(view, operation)) return [];
  const created = operation.volumes.filter((name) => existsOnlyFor(view, operation, name));
  return [
    ...copiesMadeBy(view, operation).map((copy) => expiry(copy, nowMs)),
    ...created.map((name) => ({ key: volumeRecords.key(operation.stack, name), value: undefined })),
  ];
}
