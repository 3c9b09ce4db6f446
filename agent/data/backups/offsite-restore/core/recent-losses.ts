import type { BackedUpVolume } from '../../../../../protocol/schemas/data/backup-manifest.ts';
import type { VolumeBackup } from '../../../../../protocol/schemas/data/backup-source.ts';
import type { CatalogView } from '../../../../foundation/catalog/core/verdict.ts';
import { lastWithData } from '../../../../storage/snapshots/core/last-with-data.ts';
import { backupRecordsOf, withPages } from '../../offsite/core/backup-index.ts';
import { keyOfVolume } from '../../offsite/core/tasks.ts';

/** A user cannot delete one backup to accept a loss, so the loss stops counting after this time. */
const RECENT_MS = 30 * 86_400_000;

/**
 * Returns a function that finds the last backup from before a volume was reset, emptied or halved, if the given one is from after that.
 * It considers the backups of these meshes that the catalog lists, and only those with the same owner.
 */
export function recentLosses(view: CatalogView, meshIds: readonly string[]) {
  const entries = backupRecordsOf(view)
    .filter(({ meshId }) => meshIds.includes(meshId))
    .reverse()
    .flatMap((record) =>
      withPages(view, record).volumes.map((volume) => ({ ...volume, createdAt: volume.takenAt, id: record.id })),
    );
  const byVolume = Map.groupBy(entries, keyOfVolume);
  return (volume: BackedUpVolume): VolumeBackup['lostAfter'] => {
    const earlier = (byVolume.get(keyOfVolume(volume)) ?? []).filter(
      ({ takenAt, owner }) =>
        takenAt < volume.takenAt && owner?.team === volume.owner?.team && owner?.createdAt === volume.owner?.createdAt,
    );
    const marked = lastWithData([...earlier, { ...volume, createdAt: volume.takenAt }]);
    const last = earlier.findLast((each) => marked.has(each));
    return last && Date.parse(volume.takenAt) - Date.parse(last.takenAt) < RECENT_MS ? last.id : undefined;
  };
}
