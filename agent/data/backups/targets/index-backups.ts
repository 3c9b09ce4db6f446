import { backupIdOf } from '../../../../protocol/ids.ts';
import { BackupRecord } from '../../../../protocol/schemas/data/backups/backup.ts';
import type { BackupManifest } from '../../../../protocol/schemas/data/backups/manifest.ts';
import { requireReadable } from '../../../foundation/catalog/core/reading.ts';
import { watchRecords } from '../../../foundation/catalog/watch-records.ts';
import { backupRecords, meshBackupRecords } from '../../../storage/archives/records.ts';
import { damaged } from '../archive.ts';
import { backupKeyOf, backupsIn, backupWrite, scopeOfBackup } from '../core/backups.ts';
import { runningBackups } from '../core/operations.ts';
import { type AnyBackup, inPlace, joinRecords } from '../core/places.ts';
import { type BackupsDeps, openTarget, storeEach } from '../deps.ts';
import { targetRecords } from '../places/records.ts';
import { originOf, paths } from '../places/restic/layout.ts';
import type { ResticSnapshot } from '../places/restic/restic.ts';
import { BACKUPS_STEWARD_KEY, backupDeletionRecords } from '../records.ts';
import { unlistWhere } from '../update-records.ts';
import { backupsAmong, keyLineageOf, readManifest, type StoredBackup } from './manifests.ts';

const INDEX_MS = 24 * 3_600_000;
const INDEX_RETRY_MS = 3_600_000;
/** How many manifests one pass reads. Of the backups that this mesh cannot delete, the catalog also lists only so many for each stack. */
const LISTED_MAX = 200;

/** Makes the catalog list the backups of a repository, and returns all its snapshots. */
export async function syncIndex(deps: BackupsDeps, name: string, signal: AbortSignal): Promise<ResticSnapshot[]> {
  const { restic, records, log } = deps;
  const { repository, target } = openTarget(deps, name);
  const canDelete = ({ meshId }: { readonly meshId: string }) => meshId === deps.meshId && !target.isAppendOnly;
  // Read first, so that a backup that finishes meanwhile is not taken for one that is gone.
  requireReadable(records, backupRecords, meshBackupRecords);
  const before = backupsIn(records, name);
  const deletions = records.list(backupDeletionRecords.prefix(name));
  const snapshots = await restic.snapshots(repository, signal);
  const stored = backupsAmong(snapshots);
  // restic skips a manifest that it cannot load. Its backup stays listed, or a prune would take its data for that of an unfinished one.
  const storedIds = new Set(
    snapshots.filter(({ path }) => path !== paths.images).map((each) => originOf(each)?.backupId),
  );
  const surplus = [
    ...Map.groupBy(
      before.filter((each) => !canDelete(each)),
      scopeOfBackup,
    ).values(),
  ].flatMap((all) => all.slice(LISTED_MAX));
  const gone = new Set([...before.filter(({ id }) => !storedIds.has(id)), ...surplus].map(({ id }) => id));
  await unlistWhere(deps, (place, id) => place === name && gone.has(id));
  // No prune ends the deletions that failed backups leave in an append-only target.
  if (target.isAppendOnly)
    await storeEach(deps, deletions, ({ key, value }) =>
      stored.some(({ backupId }) => backupId === value.id) ? [] : { key, value: undefined },
    );

  const known = new Set([
    ...[...before, ...backupsIn(records, name), ...deletions.map(({ value }) => value)].map(({ id }) => id),
    ...runningBackups(records).map(({ id }) => backupIdOf(id)),
  ]);
  const unread = stored.filter((each, index) => !known.has(each.backupId) && (index < LISTED_MAX || canDelete(each)));
  for (const backup of unread.slice(0, LISTED_MAX)) {
    try {
      await listManifest(deps, name, backup, await readManifest(restic, repository, backup.snapshotId, signal));
    } catch (error) {
      signal.throwIfAborted();
      log.warn({ error, target: name, snapshotId: backup.snapshotId }, 'cannot read the manifest of a backup');
    }
  }
  return snapshots;
}

/** Stores the records of a manifest. That of the mesh is last, so that it never appears without its stacks. */
async function listManifest(
  deps: BackupsDeps,
  place: string,
  { backupId, meshId, snapshotId }: StoredBackup,
  content: BackupManifest,
): Promise<void> {
  const { records, catalog, cipher } = deps;
  const { mesh, stacks, images, lineage } = content;
  const isForeign = lineage !== keyLineageOf(cipher);
  const all = [
    stacks.map(({ definition, ...rest }) => (definition && !isForeign ? { ...rest, definition } : rest)),
    mesh ?? [],
  ].flat();
  if (all.some((each) => each.id !== backupId || each.meshId !== meshId)) throw damaged();
  const manifest = { refs: [{ place, snapshotId, path: paths.manifest }], sizeBytes: 0, addedBytes: 0 };
  await storeEach(deps, all, (saved: AnyBackup) => {
    const bundleIds = saved === all.at(-1) ? images.map((bundle) => bundle.snapshotId) : [];
    const found = { ...inPlace(catalog.stackNames.byName(BackupRecord, saved), place), manifest, bundleIds, isForeign };
    const listed = records.get(backupKeyOf(scopeOfBackup(found), backupId));
    const isDeleted =
      records.get(backupDeletionRecords.key(place, backupId)) || !records.get(targetRecords.key({ name: place }));
    // Another mesh that shares the repository must not add data to a backup of this one.
    if (isDeleted || (isForeign && listed && !listed.isForeign)) return [];
    return backupWrite(listed ? joinRecords(listed, found) : found);
  });
}

/** Reads a repository's list of backups when its target changes, and daily. It may have backups of an earlier or another mesh. */
export function indexBackups(deps: BackupsDeps): void {
  const { controllers, catalog, clock, log } = deps;
  const next = new Map<string, { readonly revision: string; readonly atMs: number }>();
  const nameIn = (key: string) => key.split('/')[1] ?? '';
  controllers.define({
    name: 'backup-index',
    watches: [watchRecords(catalog, [targetRecords], (key) => [nameIn(key)])],
    keys: () => catalog.keys(targetRecords.prefix()).map(nameIn),
    stewardKey: () => BACKUPS_STEWARD_KEY,
    requires: ['synced'],
    concurrency: 1,
    async reconcile(target, signal) {
      const revision = catalog.get(targetRecords.key({ name: target }))?.revision;
      if (revision === undefined) return;
      const due = next.get(target);
      if (due?.revision === revision && due.atMs > clock.monotonicMs())
        return { requeueAfterMs: due.atMs - clock.monotonicMs() };
      const requeueAfterMs = await syncIndex(deps, target, signal).then(
        () => INDEX_MS,
        (error: unknown) => {
          signal.throwIfAborted();
          // The next backup reports a target that is down.
          log.warn({ error, target }, 'cannot list the backups of a target');
          return INDEX_RETRY_MS;
        },
      );
      next.set(target, { revision, atMs: clock.monotonicMs() + requeueAfterMs });
      return { requeueAfterMs };
    },
    forget: (target) => void next.delete(target),
  });
}
