/*
 * Data of a backup is lost if no member has one of its blobs, or if its file list is gone.
 *
 * - Only its reference gets a mark, and nothing is deleted. Other files of the volume may still be readable, and an old host may bring
 *   the blob back, which removes the mark.
 * - Whatever counts good backups reads them through `withoutLostData`. A copy in a target still counts.
 */
import type { Digest } from '../../../../protocol/digest.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { BackupFailure } from '../../../../protocol/schemas/data/backups/backup.ts';
import { type DataRef, IN_MESH, type StoredData } from '../../../../protocol/schemas/data/backups/stored-data.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import { blobsIn, fileListsIn } from '../../../storage/archives/core/archives-of.ts';
import { readFileList } from '../../../storage/archives/core/file-lists.ts';
import { type AnyBackup, backupFailure, mapRefs, storedDataOf, withFailures } from './places.ts';

const isLost = ({ lostAt }: DataRef): boolean => lostAt !== undefined;

/** Checks whether no place has the data any longer. */
export const isLostEverywhere = ({ refs }: Pick<StoredData, 'refs'>): boolean => refs.length > 0 && refs.every(isLost);

/** Returns when the mesh has last found data of these records to be lost, if it has. */
export const lostAtOf = (...records: readonly AnyBackup[]): string | undefined =>
  records
    .flatMap(storedDataOf)
    .flatMap(({ refs }) => refs.flatMap(({ lostAt }) => lostAt ?? []))
    .sort()
    .at(-1);

/** Lists the parts of a backup that no place has any longer. */
export function lostPartsOf(record: AnyBackup): BackupFailure[] {
  const volumes = 'volumes' in record ? record.volumes.filter(isLostEverywhere) : [];
  const failures = volumes.map((volume) => backupFailure('volume', volume, msg('backing-up.data-lost')));
  if (record.definition === undefined || !isLostEverywhere(record.definition)) return failures;
  return [...failures, backupFailure('stack', { name: 'definition' }, msg('backing-up.data-lost'))];
}

/** Returns what is left of a backup. Its lost parts count as failed. */
export function withoutLostData<T extends AnyBackup>(record: T): T {
  if (lostAtOf(record) === undefined) return record;
  const left = mapRefs(record, (refs) => refs.filter((ref) => !isLost(ref)));
  return withFailures(left, lostPartsOf(record));
}

/** Returns a record with the marks that its data needs now, or undefined if it has them. */
export function withLossMarks<T extends AnyBackup>(
  view: CatalogView,
  record: T,
  isAbsent: (digest: Digest) => boolean,
  at: string,
): T | undefined {
  function needsChange(ref: DataRef): boolean {
    if (ref.place !== IN_MESH) return false;
    const data = [{ refs: [ref] }];
    const lacksList = fileListsIn(data).some((list) => readFileList(view, list) === undefined);
    return isLost(ref) !== (lacksList || blobsIn(view, data).some(({ digest }) => isAbsent(digest)));
  }
  const changed = new Set(storedDataOf(record).flatMap(({ refs }) => refs.filter(needsChange)));
  const toggled = ({ lostAt, ...ref }: DataRef): DataRef => (lostAt === undefined ? { ...ref, lostAt: at } : ref);
  if (changed.size === 0) return undefined;
  return mapRefs(record, (refs) => refs.map((ref) => (changed.has(ref) ? toggled(ref) : ref)));
}
