import type { Digest } from '../../../protocol/digest.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { RecordKey } from '../../foundation/catalog/core/record-kind.ts';
import { timestamp } from '../../foundation/catalog/core/verdict.ts';
import { RecordIndex } from '../../foundation/catalog/record-index.ts';
import type { Finding } from '../../foundation/hosts/extension-points.ts';
import { watch } from '../../foundation/lib/controllers/controller.ts';
import { blobsIn } from '../../storage/archives/core/archives-of.ts';
import { backupRecords, meshBackupRecords } from '../../storage/archives/records.ts';
import { restoreRecord } from '../../workloads/apps/records.ts';
import { lostAtOf, withLossMarks } from './core/lost-data.ts';
import { hasSameOwner } from './core/owners.ts';
import { type AnyBackup, storedDataOf } from './core/places.ts';
import type { BackupsDeps } from './deps.ts';
import { BACKUPS_STEWARD_KEY } from './records.ts';

/** Hosts announce their blobs some seconds after the members have changed. */
const SETTLE_MS = 15_000;
const NAMED_MAX = 3;
const LOST = 'lost';

interface Entry {
  readonly key: RecordKey<AnyBackup>;
  readonly value: AnyBackup;
}

/**
 * Marks the backups whose data no member has, at each resync and after a host was removed. The trackers only say where to look: a mark
 * needs the answer of every member, because one that is down may have the data.
 */
export function markLostData(deps: BackupsDeps): void {
  const { controllers, records, steward, clock } = deps;
  const { replication } = deps.meshBlobs;
  const digestsOf = (entries: readonly Entry[]) => [
    ...new Set(entries.flatMap(({ value }) => blobsIn(records, storedDataOf(value)).map(({ digest }) => digest))),
  ];
  const marked = (record: AnyBackup | undefined, isAbsent: (digest: Digest) => boolean) =>
    record && withLossMarks(records, record, isAbsent, timestamp({ nowMs: clock.nowMs() }));

  controllers.define({
    name: 'backup-losses',
    watches: [watch(deps.hostChanges.members)],
    stewardKey: () => BACKUPS_STEWARD_KEY,
    requires: ['synced'],
    debounceMs: SETTLE_MS,
    async reconcile(_, signal) {
      // The old hosts of a restored mesh have yet to bring their data.
      if (records.get(restoreRecord.key())?.isWaiting) return;
      const all: Entry[] = [
        ...records.listReadable(meshBackupRecords.prefix()),
        ...records.listReadable(backupRecords.prefix()),
      ];
      const located = await replication.locate(digestsOf(all));
      const suspects = all.filter(({ value }) => marked(value, (digest) => !located.get(digest)?.holders.length));
      if (suspects.length === 0 || !(await deps.hasSeenAllWrites(signal))) return;
      const absent = await replication.absentFromAll(digestsOf(suspects), signal);
      if (absent === undefined) return;
      // With the record as its steward key, the write is a follow-up. So it never brings back a backup that was deleted.
      for (const { key } of suspects)
        await steward.change(key, () => {
          const value = marked(records.get(key), (digest) => absent.has(digest));
          return value ? [{ key, value }] : [];
        });
    },
  });
}

/** Returns the check that finds one problem for each stack whose backups have lost data. Those of the mesh and of earlier owners share one. */
export function lostDataCheck({ catalog, records }: BackupsDeps): () => Finding[] {
  const ifLost = (record: AnyBackup) => (lostAtOf(record) ? [LOST] : []);
  const ofStacks = new RecordIndex(catalog, backupRecords.prefix(), ifLost);
  const ofMesh = new RecordIndex(catalog, meshBackupRecords.prefix(), ifLost);
  const stackOf = (record: AnyBackup) =>
    'stack' in record && !record.isOfMeshBackup && hasSameOwner(records, record) ? record.stack : undefined;
  return () => {
    const lost = [...ofStacks.get(LOST), ...ofMesh.get(LOST)].map(({ value }) => value);
    return [...Map.groupBy(lost, stackOf)].map(([stack, own]) => {
      const ids = [...new Set(own.map(({ id }) => id))].sort().reverse();
      const message = msg('backing-up.lost-in-mesh', { count: ids.length, ids: ids.slice(0, NAMED_MAX) });
      return { kind: 'backup.data-lost', stack, message };
    });
  };
}
