import type { CatalogView, Write } from '../../../foundation/catalog/core/verdict.ts';
import { volumeRecords } from '../records.ts';
import { copiesMadeBy, currentCopy, hasTakenEffect, readVolume, runningOperationOf } from './copies.ts';
import { type CopyChange, changeCopies } from './copy-writes.ts';
import type { VolumeWork } from './operations.ts';
import { volumesOf } from './operations.ts';
/** Returns the writes that delete the volumes which the command of a failed operation has created, unless they are used by now. */
export const unusedVolumeWrites = (view: CatalogView, operation: VolumeWork): Write[] =>
  volumesOf(operation).flatMap((name) => {
    const { id, stack, createdAt } = operation;
    const volume = readVolume(view, stack, name);
    const isUsed = (runningOperationOf(view, volume)?.id ?? id) !== id || currentCopy(view, stack, name) !== undefined;
    return volume?.createdAt !== createdAt || isUsed ? [] : { key: volumeRecords.key(stack, name), value: undefined };
  });

/** Returns the writes that discard an operation's unfinished work. Only its own host knows for sure that it is unfinished. */
export function cleanupWrites(view: CatalogView, operation: VolumeWork): Write[] {
  if (hasTakenEffect(view, operation)) return [];
  const discards = copiesMadeBy(view, operation).map((copy): CopyChange => ({ do: 'discard', copy }));
  return [...changeCopies(view, ...discards), ...unusedVolumeWrites(view, operation)];
}
