import { noticeOf } from '../../../../../protocol/compose/notices.ts';
import { fromDetail, type Message, msg } from '../../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../../protocol/schemas/commands.ts';
import type { BackedUpVolume } from '../../../../../protocol/schemas/data/backup-manifest.ts';
import { isSystemPath } from '../../../../../protocol/system-paths.ts';
import type { Actor } from '../../../../foundation/catalog/core/permission.ts';
import type { CatalogView } from '../../../../foundation/catalog/core/verdict.ts';
import type { StoredData } from '../../../../stacks/deploys/core/fork-changes.ts';
import { fullNameOf, type StackVolume, stackDataOf } from '../../../../stacks/deploys/snapshots/core/stack-data.ts';
import { brokenRuleOf, databaseKeyOf, storedLinksOf } from '../../../../traffic/network/core/database-links.ts';
import type { StoredStack } from '../../../forks/api.ts';
import { backupRecordsOf, type IndexedBackup, withPages } from '../../offsite/core/backup-index.ts';
import { backupOwnerOf, hasSameOwner } from '../../offsite/core/owners.ts';
import { sourceOf } from '../../offsite-restore/core/restore-volume.ts';
import { offsiteRestoreRecord } from '../../offsite-restore/records.ts';

/** A stack as a backup has it. */
export interface SavedStack extends ReturnType<typeof contentsOf> {
  readonly stack: string;
  readonly backup: IndexedBackup;
  /** The stack's records of that time, and the current records of the mesh. */
  readonly records: CatalogView;
  readonly usesOwnImages: boolean;
  /** Bring back the images that the mesh no longer has. */
  readonly images: readonly CommandOf<'image.restore'>[];
}

/**
 * Yields the backups of a stack that an actor may restore, newest first. Only a mesh admin gets those of an earlier owner, and only
 * by their id if another team has the name now.
 */
export function* backupsOf(
  view: CatalogView,
  { stack, id, meshId }: { readonly stack: string; readonly id?: string | undefined; readonly meshId: string },
  actor: Actor,
): Generator<IndexedBackup> {
  // No other mesh has the keys of this one.
  const meshIds = [meshId, ...(view.get(offsiteRestoreRecord.key())?.meshIds ?? [])];
  const isAnyOwner = actor.role === 'admin' && (id !== undefined || backupOwnerOf(view, stack) === undefined);
  for (const record of backupRecordsOf(view)) {
    if (record.id !== (id ?? record.id) || !meshIds.includes(record.meshId)) continue;
    const backup = withPages(view, record);
    if (backup.stacks.some((each) => each.stack === stack && (isAnyOwner || hasSameOwner(view, each)))) yield backup;
  }
}

/** Returns one sentence about some names, or none without names. */
export const about = (names: readonly string[], describe: (names: string[]) => Message): Message[] =>
  noticeOf('warning', [...names], describe).map(fromDetail);

/** Sorts the data of a stack by whether a backup has it. */
export function contentsOf(old: CatalogView, stack: string, backup: IndexedBackup) {
  const data = stackDataOf(old, stack);
  const entry = backup.stacks.find(({ stack: owner }) => owner === stack);
  const volumes: (StackVolume & { readonly stored: BackedUpVolume })[] = [];
  const optedOut: StackVolume[] = [];
  /** The data that the backup should have. A database that another team owns now is no longer the stack's. */
  const missing = storedLinksOf(old, stack).flatMap((link) => (brokenRuleOf(old, link) ? databaseKeyOf(link) : []));
  for (const each of data.volumes) {
    const isIt = ({ stack, name }: { readonly stack: string; readonly name: string }) =>
      stack === each.volume.stack && name === each.volume.name;
    const stored = backup.volumes.find(
      (volume) =>
        isIt(volume) &&
        volume.owner?.team === entry?.owner?.team &&
        volume.owner?.createdAt === entry?.owner?.createdAt,
    );
    if (stored !== undefined) volumes.push({ ...each, stored });
    else if (backup.leftOut.some(isIt)) optedOut.push(each);
    else missing.push(fullNameOf(each.copy));
  }
  /** NFS volumes, plugin volumes and host paths. */
  const external = data.leftOut.flatMap(({ type, name }) => (type === 'host-path' && isSystemPath(name) ? [] : name));
  const namesOf = (flag: 'isEmpty' | 'isSeparate') =>
    volumes.flatMap(({ stored, copy }) => (stored[flag] ? fullNameOf(copy) : []));
  const notices = [
    ...(entry && !hasSameOwner(old, entry) ? [msg('stack-backups.other-owner')] : []),
    ...about([...missing, ...optedOut.map(({ copy }) => fullNameOf(copy)), ...external], (names) =>
      msg('stack-backups.left-out', { names }),
    ),
    ...about(namesOf('isEmpty'), (names) => msg('stack-backups.empty', { names })),
    ...about(namesOf('isSeparate'), (names) => msg('stack-backups.separate', { names })),
  ];
  return { volumes, optedOut, missing, external, notices };
}

/** @param spareBytes the disk space that must stay free on the host that restores it */
export function dataOf({ target, id }: IndexedBackup, stored: BackedUpVolume, spareBytes = 0): StoredData {
  const { sizeBytes } = stored;
  const backup = { ...sourceOf(target, id, stored).source, neededBytes: sizeBytes + spareBytes };
  return { source: { type: 'backup', backup }, sizeBytes };
}

/** Returns what a fork of a saved stack is made from. */
export const storedStackOf = ({ records, backup, volumes, images }: SavedStack, spareBytes = 0): StoredStack => ({
  records,
  takenAt: backup.startedAt,
  // A copy changes no tag.
  objects: images.map(({ tag: _, ...command }) => command),
  dataOf(wanted) {
    const found = volumes.find(({ copy }) => fullNameOf(copy) === fullNameOf(wanted));
    return found && dataOf(backup, found.stored, spareBytes);
  },
});
