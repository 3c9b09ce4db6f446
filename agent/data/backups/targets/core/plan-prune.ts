import type { AnyBackup } from '../../core/places.ts';
import { originOf, paths } from '../../places/restic/layout.ts';
import type { ResticSnapshot } from '../../places/restic/restic.ts';

/** Longer than any backup runs. One that is still running, on the other side of a partition, has no manifest yet. */
const ORPHAN_MS = 2 * 86_400_000;

interface PrunePlan {
  /** Deleted first, so that no manifest ever refers to missing data. */
  readonly manifests: readonly string[];
  readonly data: readonly string[];
}

/**
 * Chooses the snapshots to delete: those of deleted backups, and those of backups that never finished. Snapshots of other meshes and of
 * users are never among them.
 *
 * @param known the backups that the catalog lists
 */
export function planPrune(
  snapshots: readonly ResticSnapshot[],
  {
    meshId,
    known,
    deletedIds,
    nowMs,
  }: {
    meshId: string;
    known: readonly Pick<AnyBackup, 'id' | 'bundleIds'>[];
    deletedIds: ReadonlySet<string>;
    nowMs: number;
  },
): PrunePlan {
  const own = snapshots.flatMap((snapshot) => {
    const origin = originOf(snapshot);
    return origin?.meshId === meshId ? { ...snapshot, ...origin } : [];
  });
  const knownIds = new Set([...known.map(({ id }) => id), ...deletedIds]);
  const finished = new Set(own.filter(({ path }) => path === paths.manifest).map(({ backupId }) => backupId));
  const usedBundles = new Set(known.filter(({ id }) => !deletedIds.has(id)).flatMap(({ bundleIds = [] }) => bundleIds));
  // A manifest that has not been read may refer to any bundle.
  const hasUnread = [...finished].some((id) => !knownIds.has(id));
  const doomed = own.filter(({ id, path, backupId, time }) => {
    if (path === paths.images && (hasUnread || usedBundles.has(id))) return false;
    return (
      deletedIds.has(backupId) ||
      (!finished.has(backupId) && !knownIds.has(backupId) && nowMs - Date.parse(time) > ORPHAN_MS)
    );
  });
  const { manifests = [], data = [] } = Object.groupBy(doomed, ({ path }) =>
    path === paths.manifest ? 'manifests' : 'data',
  );
  return { manifests: manifests.map(({ id }) => id), data: data.map(({ id }) => id) };
}
