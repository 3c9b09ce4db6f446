import type { BackupRecord } from '../../../../../protocol/schemas/data/backups/backup.ts';
import { overlay } from '../../../../foundation/catalog/core/overlay.ts';
import type { CatalogView, Write } from '../../../../foundation/catalog/core/verdict.ts';
import { quotaBytesOf } from '../../../../storage/archives/core/kept-archives.ts';
import { backupWrite, deletionWrites, finishedBackups } from '../../core/backups.ts';
import { deletablePlaces } from '../../core/deletions.ts';
import type { AnyBackup } from '../../core/places.ts';
import { isBeingRestored } from '../../core/readers.ts';
import { deletionTimesOf } from './retention.ts';

/** Returns the writes that delete the backups that expire once a scheduled backup of a stack is recorded. */
export function rotationWrites(view: CatalogView, added: AnyBackup): Write[] {
  if (!('stack' in added) || added.cause !== 'schedule') return [];
  const times = deletionTimesOf(overlay(view, [backupWrite(added)]), added.stack, added.meshId);
  return finishedBackups(view, added.stack)
    .filter(({ id }) => times.get(id) === 0 && !isBeingRestored(view, id))
    .flatMap((backup) => deletionWrites(view, backup, deletablePlaces(view, backup, added.meshId)));
}

/** Estimates how much of the team's quota a new backup will free. It assumes the same data as in the last one with its cause. */
export function freedBytesOf(
  view: CatalogView,
  stack: string,
  next: Pick<BackupRecord, 'id' | 'cause' | 'places' | 'takenAt'>,
): number {
  const last = finishedBackups(view, stack).find(
    ({ cause, failed, isOfMeshBackup }) => cause === next.cause && failed.length === 0 && !isOfMeshBackup,
  );
  const writes = last ? rotationWrites(view, { ...last, ...next }) : [];
  return writes.length > 0 ? quotaBytesOf(view, [stack]) - quotaBytesOf(overlay(view, writes), [stack]) : 0;
}
