import { lastWithData } from '../../../../storage/snapshots/core/last-with-data.ts';
import type { ResticSnapshot } from '../restic.ts';
import type { IndexedBackup } from './backup-index.ts';
import { originOf, paths } from './layout.ts';
import type { BackupRetention } from './schedule.ts';

const DAY_MS = 86_400_000;
/** Longer than any backup runs. One that is still running, on the other side of a partition, has no manifest yet. */
const ORPHAN_MS = 2 * DAY_MS;

/** Names the day, the week from Monday, and the month of a time. 1 January 1970 was a Thursday. */
const periods = {
  last: ({ id }) => id,
  daily: ({ startedAt }) => startedAt.slice(0, 10),
  weekly: ({ startedAt }) => String(Math.floor((Date.parse(startedAt) / DAY_MS + 3) / 7)),
  monthly: ({ startedAt }) => startedAt.slice(0, 7),
} satisfies Record<keyof BackupRetention, (backup: IndexedBackup) => string>;

const keptByPolicy = (backups: readonly IndexedBackup[], keep: BackupRetention): IndexedBackup[] =>
  (['last', 'daily', 'weekly', 'monthly'] as const).flatMap((rule) =>
    [...Map.groupBy(backups, periods[rule]).values()].slice(0, keep[rule]).flatMap((ofPeriod) => ofPeriod.slice(0, 1)),
  );

/**
 * Returns the backups that retention no longer keeps. Partial backups never push out complete ones. For each volume that exists, the
 * last good backup stays, and so does the last one from before the volume was reset or emptied. So does the last of each host path.
 *
 * @param backups those of this mesh, newest first
 * @param existing the volumes as `STACK/NAME`, and the opted-in host paths as `HOST:PATH`
 */
export function expiredBackups(
  backups: readonly IndexedBackup[],
  keep: BackupRetention,
  existing: ReadonlySet<string>,
): IndexedBackup[] {
  const complete = backups.filter(({ failed }) => failed.length === 0);
  const kept = new Set([...keptByPolicy(backups, keep), ...keptByPolicy(complete, keep)]);
  const entries = backups.flatMap((backup) => [
    ...backup.volumes.map((volume) => ({
      ...volume,
      key: `${volume.stack}/${volume.name}`,
      backup,
      isGood: !backup.failed.some(({ stack, name }) => stack === volume.stack && name === volume.name),
    })),
    ...backup.hostPaths.map((each) => ({
      ...each,
      key: `${each.hostName}:${each.path}`,
      backup,
      isGood: true,
      isEmpty: each.sizeBytes === 0,
    })),
  ]);
  for (const [key, all] of Map.groupBy(entries, (entry) => entry.key)) {
    if (!existing.has(key)) continue;
    const beforeLosses = lastWithData(all.map((entry) => ({ ...entry, createdAt: entry.takenAt })).reverse()).keys();
    for (const entry of [all[0], all.find(({ isGood }) => isGood), ...beforeLosses]) if (entry) kept.add(entry.backup);
  }
  return backups.filter((backup) => !kept.has(backup));
}

export interface PrunePlan {
  /** Deleted first, so that no manifest ever refers to missing data. */
  readonly manifests: readonly string[];
  readonly data: readonly string[];
}

/**
 * Chooses the snapshots to delete: those of expired backups, and those of backups that never finished. Snapshots of other meshes and of
 * users are never among them.
 *
 * @param known this mesh's backups that the catalog lists, including the `expired` ones
 */
export function planPrune(
  snapshots: readonly ResticSnapshot[],
  {
    meshId,
    known,
    expired,
    nowMs,
  }: { meshId: string; known: readonly IndexedBackup[]; expired: readonly IndexedBackup[]; nowMs: number },
): PrunePlan {
  const own = snapshots.flatMap((snapshot) => {
    const origin = originOf(snapshot);
    return origin?.meshId === meshId ? { ...snapshot, ...origin } : [];
  });
  const idsOf = (backups: readonly IndexedBackup[]) => new Set<string>(backups.map(({ id }) => id));
  const [knownIds, expiredIds] = [idsOf(known), idsOf(expired)];
  const finished = new Set(own.filter(({ path }) => path === paths.manifest).map(({ backupId }) => backupId));
  const usedBundles = new Set(known.filter(({ id }) => !expiredIds.has(id)).flatMap(({ bundleIds }) => bundleIds));
  // A manifest that has not been read may refer to any bundle.
  const hasUnread = [...finished].some((id) => !knownIds.has(id));
  const doomed = own.filter(({ id, path, backupId, time }) => {
    if (path === paths.images && (hasUnread || usedBundles.has(id))) return false;
    return (
      expiredIds.has(backupId) ||
      (!finished.has(backupId) && !knownIds.has(backupId) && nowMs - Date.parse(time) > ORPHAN_MS)
    );
  });
  const { manifests = [], data = [] } = Object.groupBy(doomed, ({ path }) =>
    path === paths.manifest ? 'manifests' : 'data',
  );
  return { manifests: manifests.map(({ id }) => id), data: data.map(({ id }) => id) };
}
