import type { BackupRecord } from '../../../protocol/schemas/data/backups/backup.ts';
import { IN_MESH } from '../../../protocol/schemas/data/backups/stored-data.ts';
import { ownerRecords } from '../../foundation/access/records.ts';
import type { RecordKey } from '../../foundation/catalog/core/record-kind.ts';
import { watchRecords } from '../../foundation/catalog/watch-records.ts';
import { canonicalJson } from '../../foundation/lib/core/canonical-json.ts';
import { backupRecords, meshBackupRecords } from '../../storage/archives/records.ts';
import { stewardKeyOf } from '../../storage/volumes/records.ts';
import { unlistWrites } from './core/backups.ts';
import { withCurrentOwners } from './core/owners.ts';
import type { AnyBackup } from './core/places.ts';
import { type BackupsDeps, storeEach } from './deps.ts';
import { targetRecords } from './places/records.ts';
import { BACKUPS_STEWARD_KEY, backupDeletionRecords } from './records.ts';
import { stackIn } from './schedules/records.ts';

/** Takes a place from the records of backups that were deleted from it, and from all records if it is a target that no longer exists. */
export function applyDeletions(deps: BackupsDeps): void {
  const { controllers, catalog, records } = deps;
  controllers.define({
    name: 'backup-deletions',
    watches: [watchRecords(catalog, [backupDeletionRecords, targetRecords])],
    stewardKey: () => BACKUPS_STEWARD_KEY,
    requires: ['synced'],
    async reconcile() {
      const isTarget = (name: string) => records.get(targetRecords.key({ name })) !== undefined;
      // Those of a target stay until its prune.
      const finished = records
        .listReadable(backupDeletionRecords.prefix())
        .filter(({ value }) => !isTarget(value.place));
      await unlistWhere(
        deps,
        (place, id) =>
          (place !== IN_MESH && !isTarget(place)) || records.get(backupDeletionRecords.key(place, id)) !== undefined,
      );
      await storeEach(deps, finished, ({ key }) => ({ key, value: undefined }));
    },
  });
}

/** Takes places from the records of backups. Those of the mesh are first, so that none is listed without its stacks. */
export function unlistWhere(deps: BackupsDeps, isGone: (place: string, id: string) => boolean): Promise<void> {
  const { records } = deps;
  const writesOf = ({ key }: { readonly key: RecordKey<AnyBackup> }) => {
    const record = records.get(key);
    return record
      ? unlistWrites(
          record,
          record.places.filter((place) => isGone(place, record.id)),
        )
      : [];
  };
  const all = [...records.listReadable(meshBackupRecords.prefix()), ...records.listReadable(backupRecords.prefix())];
  return storeEach(
    deps,
    all.filter((each) => writesOf(each).length > 0),
    writesOf,
  );
}

/** Stores the new team of a transferred stack in its backups, so that they are still that team's after the stack's removal. */
export function followTransfers(deps: BackupsDeps): void {
  const { controllers, catalog, records } = deps;
  const writesOf = ({ key }: { readonly key: RecordKey<BackupRecord> }) => {
    const record = records.get(key);
    const value = record && withCurrentOwners(records, record);
    return value && canonicalJson(value) !== canonicalJson(record) ? [{ key, value }] : [];
  };
  controllers.define({
    name: 'backup-owners',
    watches: [watchRecords(catalog, [ownerRecords]), watchRecords(catalog, [backupRecords], (key) => [stackIn(key)])],
    keys: () => new Set(catalog.keys(backupRecords.prefix()).map(stackIn)),
    stewardKey: stewardKeyOf,
    requires: ['synced', 'majority'],
    async reconcile(stack) {
      // With the record as its steward key, the write is a follow-up. So it never brings back a backup whose data another member has deleted.
      const outdated = records.list(backupRecords.prefix(stack)).filter((each) => writesOf(each).length > 0);
      await Promise.all(outdated.map((each) => storeEach(deps, [each], writesOf, each.key)));
    },
  });
}
