import { isStaleStandby } from '../../../protocol/standby-age.ts';
import { backupRecordsOf, withPages } from '../../data/backups/offsite/core/backup-index.ts';
import { elapsedMs } from '../../foundation/lib/elapsed.ts';
import { snapshotRecords } from '../../storage/snapshots/records.ts';
import { keyOf, standbyOf, standbySetsOf } from '../../storage/standbys/core/sets.ts';
import { currentCopy, dataSinceOf } from '../../storage/volumes/core/copies.ts';
import { usesOf, workloadsOf } from '../../storage/volumes/core/mounts.ts';
import { finishedStandbys } from '../../storage/volumes/core/standby-copies.ts';
import { volumeRecords } from '../../storage/volumes/records.ts';
import type { Copy, LocalVolume } from './core/state.ts';
import type { Pace, WhatIfDeps } from './deps.ts';

/** How many of a volume's snapshots are located. The newest may not have all its replicas yet. */
const LOCATED_SNAPSHOTS = 2;

/** Returns the latest snapshots and off-site backup of each volume, by `stack/name`. */
async function readArchives({ records, meshBlobs, meshId }: WhatIfDeps, pace: Pace): Promise<Map<string, Copy[]>> {
  const copies = new Map<string, Copy[]>();
  for (const backup of backupRecordsOf(records).filter((each) => each.meshId === meshId)) {
    for (const { stack, name, takenAt } of withPages(records, backup).volumes)
      if (!copies.has(`${stack}/${name}`)) copies.set(`${stack}/${name}`, [{ kind: 'backup', takenAt }]);
    await pace();
  }
  const all = records.list(snapshotRecords.prefix()).flatMap(({ value }) => (value.seeded ? [] : value));
  const latest = [...Map.groupBy(all, ({ stack, volume }) => `${stack}/${volume}`).values()].flatMap((snapshots) =>
    snapshots.slice(-LOCATED_SNAPSHOTS),
  );
  const located = await meshBlobs.replication.locate(latest.map(({ digest }) => digest));
  for (const { stack, volume, createdAt: takenAt, digest } of latest) {
    const hostIds = located.get(digest)?.holders.map(({ hostId }) => hostId) ?? [];
    const key = `${stack}/${volume}`;
    copies.set(key, [...(copies.get(key) ?? []), { kind: 'snapshot', takenAt, hostIds }]);
  }
  return copies;
}

/** Reads the volumes that are on a host's own disk, with their other copies. */
export async function readVolumes(deps: WhatIfDeps, pace: Pace): Promise<Map<string, LocalVolume>> {
  const { records, clock } = deps;
  const archives = await readArchives(deps, pace);
  const volumes = new Map<string, LocalVolume>();
  for (const [stack, own] of Map.groupBy(records.list(volumeRecords.prefix()), ({ value }) => value.stack)) {
    const sets = standbySetsOf(records, stack);
    const globals = workloadsOf(records, stack).filter(({ app }) => app.mode === 'global');
    for (const { name } of own.map(({ value }) => value)) {
      await pace();
      const current = currentCopy(records, stack, name);
      if (current === undefined) continue;
      const key = `${stack}/${name}`;
      const set = sets.get(name);
      const standby = set && standbyOf(records, set, name);
      const standbys = finishedStandbys(records, stack, name).map(
        ({ hostId, standby: { finished } }): Copy => ({
          kind: 'standby',
          takenAt: finished.takenAt,
          hostIds: [hostId],
        }),
      );
      // What is older belongs to the data before a reset, or to a deleted volume of this name.
      const since = dataSinceOf(records, stack, name) ?? '';
      volumes.set(key, {
        key,
        stack,
        hostId: current.hostId,
        hasData: !current.isDisposable && !current.isMissing && current.awaited === undefined,
        isOfGlobalApp: usesOf(globals, name).length > 0,
        copies: [...standbys, ...(archives.get(key) ?? []).filter(({ takenAt }) => takenAt >= since)],
        failover: set && {
          key: keyOf(set),
          isAutomatic: set.isAutomatic,
          hostId: standby?.hostId,
          isCurrent: standby?.isComplete === true && !isStaleStandby(elapsedMs(clock, standby.takenAt), set.intervalMs),
        },
      });
    }
  }
  return volumes;
}
