import type { BackupRecord, MeshBackupRecord } from '../../../../protocol/schemas/data/backups/backup.ts';
import { IN_MESH } from '../../../../protocol/schemas/data/backups/stored-data.ts';
import type { Actor } from '../../../foundation/catalog/core/permission.ts';
import { ifReadable } from '../../../foundation/catalog/core/reading.ts';
import type { RecordKey } from '../../../foundation/catalog/core/record-kind.ts';
import { keysUnder } from '../../../foundation/catalog/core/values-under.ts';
import type { CatalogView, Write } from '../../../foundation/catalog/core/verdict.ts';
import { compareText } from '../../../foundation/lib/core/order.ts';
import { dropWrites } from '../../../storage/archives/core/drop-writes.ts';
import { backupRecords, meshBackupRecords } from '../../../storage/archives/records.ts';
import { backupDeletionRecords } from '../records.ts';
import { backupOwnerOf, hasSameOwner, isSameOrigin, withCurrentOwners } from './owners.ts';
import { type AnyBackup, onlyIn, storedDataOf } from './places.ts';

/** Returns the stack of a backup, or undefined for one of the mesh. */
export const scopeOfBackup = (record: AnyBackup): string | undefined => ('stack' in record ? record.stack : undefined);

export const backupKeyOf = (stack: string | undefined, id: string): RecordKey<AnyBackup> =>
  stack === undefined ? meshBackupRecords.key(id) : backupRecords.key(stack, id);

export const backupWrite = (value: AnyBackup): Write => ({ key: backupKeyOf(scopeOfBackup(value), value.id), value });

const newestFirst = (a: AnyBackup, b: AnyBackup): number => compareText(b.id, a.id);

/** Lists the backups of the whole mesh, newest first. */
export const meshBackups = (view: CatalogView): MeshBackupRecord[] =>
  view
    .listReadable(meshBackupRecords.prefix())
    .map(({ value }) => value)
    .reverse();

/** Lists the backups of a stack or of all stacks, newest first. One in a backup of the mesh counts only while that exists. */
export const finishedBackups = (view: CatalogView, stack?: string): BackupRecord[] =>
  (stack === undefined ? view.listReadable(backupRecords.prefix()) : view.list(backupRecords.prefix(stack)))
    .map(({ value }) => value)
    .filter(
      ({ id, isOfMeshBackup }) =>
        !isOfMeshBackup || ifReadable(() => view.get(meshBackupRecords.key(id)) !== undefined, true),
    )
    .sort(newestFirst);

/** Lists the readable backups that a place has, with one record for each, newest first. */
export const backupsIn = (view: CatalogView, place: string): AnyBackup[] =>
  [...meshBackups(view), ...finishedBackups(view).filter(({ isOfMeshBackup }) => !isOfMeshBackup)]
    .filter(({ places }) => places.includes(place))
    .sort(newestFirst);

/** Lists the records of the stacks in a backup, even if it is not finished. */
export const stacksInBackup = (view: CatalogView, id: string): BackupRecord[] =>
  keysUnder(view, backupRecords.prefix()).flatMap(
    (key) => (key.endsWith(`/${id}`) && backupRecords.owns(key) && view.get(key)) || [],
  );

/** Returns what the team of a stack may use of a backup: nothing of another team's earlier stack, and no database that has left the team. */
export function forItsTeam(view: CatalogView, saved: BackupRecord): BackupRecord | undefined {
  if (!hasSameOwner(view, saved)) return undefined;
  const record = withCurrentOwners(view, saved);
  return { ...record, volumes: record.volumes.filter((each) => !each.stackCreatedAt || isSameOrigin(each, record)) };
}

/**
 * Lists the backups of a stack that an actor may use, newest first. The caller checks the actor's rights in the stack.
 * A mesh admin also gets those of an earlier stack of that name, unless a team has the name now.
 */
export function backupsOf(view: CatalogView, stack: string, actor: Actor): BackupRecord[] {
  const isAnyOwner = actor.role === 'admin' && backupOwnerOf(view, stack) === undefined;
  return finishedBackups(view, stack)
    .filter(({ isForeign }) => !isForeign)
    .flatMap((record) => forItsTeam(view, record) ?? (isAnyOwner ? record : []));
}

/** Returns one backup of a stack, if an actor may use it. A mesh admin may use any. */
export function findBackup(
  view: CatalogView,
  { stack, id }: { readonly stack: string; readonly id: string },
  actor: Actor,
): BackupRecord | undefined {
  const record = finishedBackups(view, stack).find((each) => each.id === id);
  return record && (actor.role === 'admin' ? record : forItsTeam(view, record));
}

/** Returns the writes that take some places from a record, and free what it has in the mesh if that is one of them. */
export function unlistWrites(record: AnyBackup, places: readonly string[]): Write[] {
  const left = record.places.filter((place) => !places.includes(place));
  if (left.length === record.places.length) return [];
  return [
    { ...backupWrite(record), value: left.length > 0 ? onlyIn(record, left) : undefined },
    ...(places.includes(IN_MESH) ? dropWrites(storedDataOf(record)) : []),
  ];
}

/** Returns the writes that leave the rest of a deletion to others: the records of a mesh's stacks to a controller, and the data in a target to its prune. */
export const pendingDeletionWrites = (stack: string | undefined, id: string, places: readonly string[]): Write[] =>
  places
    .filter((place) => place !== IN_MESH || stack === undefined)
    .map((place) => ({ key: backupDeletionRecords.key(place, id), value: { place, id } }));

/** Returns the writes that delete a backup from some of its places, or from all. */
export function deletionWrites(
  view: CatalogView,
  backup: AnyBackup,
  places: readonly string[] = backup.places,
): Write[] {
  const record = view.get(backupKeyOf(scopeOfBackup(backup), backup.id));
  return record
    ? [...unlistWrites(record, places), ...pendingDeletionWrites(scopeOfBackup(record), record.id, places)]
    : [];
}
