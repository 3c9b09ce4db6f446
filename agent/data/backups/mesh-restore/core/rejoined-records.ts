import { ulid } from '../../../../../protocol/ids.ts';
import { ownerRecords, teamRecords } from '../../../../foundation/access/records.ts';
import { evictionRecords, subnetRecords } from '../../../../foundation/hosts/records.ts';
import { meshKeyRecords } from '../../../../foundation/keys/records.ts';
import { EVICTION_PREFIX, MEMBER_PREFIX } from '../../../../foundation/mesh/core/records/keys.ts';
import type { CatalogRecord } from '../../../../foundation/mesh/core/records/record.ts';
import {
  manifestRecords,
  namespaceRecords,
  repositoryRecords,
  tagRecords,
} from '../../../../images/registry/records.ts';
import {
  backupRecords,
  fileListRecords,
  meshBackupRecords,
  seedRecords,
  walPieceRecords,
} from '../../../../storage/archives/records.ts';
import { generationOf } from '../../../../storage/volumes/core/copies.ts';
import { copyRecords, volumeRecords } from '../../../../storage/volumes/records.ts';
import { lanLeaseRecords } from '../../../../traffic/network/records.ts';
import { withoutDeploys } from '../../../../workloads/apps/core/stacks.ts';
import { restoreRecord, stackRecords } from '../../../../workloads/apps/records.ts';
import { meshScheduleRecord, scheduleRecords } from '../../schedules/records.ts';
import { walArchiveRecords } from '../../wal/records.ts';
import { valuesOf } from './restored-records.ts';

/** These say which data exists, how long it is kept and which addresses are in use. The later version wins. */
const dataKinds = [
  walArchiveRecords,
  walPieceRecords,
  volumeRecords,
  seedRecords,
  backupRecords,
  fileListRecords,
  meshBackupRecords,
  scheduleRecords,
  meshScheduleRecord,
  manifestRecords,
  tagRecords,
  repositoryRecords,
  meshKeyRecords,
  subnetRecords,
  lanLeaseRecords,
];
/** These keep other teams from acquiring that data. They only fill gaps. */
const ownershipKinds = [stackRecords, namespaceRecords, ownerRecords, teamRecords];

/**
 * Returns the catalog with which an old host enters a restored mesh: that mesh's catalog, plus what the host knows about data
 * that is newer than the backup. Deletions are not carried over, because the restore may be meant to undo them.
 */
export function rejoinedRecords(own: readonly CatalogRecord[], mesh: readonly CatalogRecord[]): CatalogRecord[] {
  const result = new Map(mesh.map((record) => [record.key, record]));
  const [restore] = valuesOf(mesh, restoreRecord);
  const withData = volumesWithData(own, '');
  // A user has reset or restored these volumes since, which a late host must not undo.
  const replaced = volumesWithData(
    mesh,
    ulid(restore === undefined ? 0 : Date.parse(restore.restoredAt), () => 0),
  );
  const isKept = ({ key, hlc, deleted }: CatalogRecord): boolean => {
    const known = result.get(key);
    if (known !== undefined && known.hlc >= hlc) return false;
    // The copies of a volume are taken together with their tombstones, so that a stale copy cannot become current.
    const volume = key.slice(0, key.lastIndexOf('/') + 1);
    if (copyRecords.owns(key)) return withData.has(volume) && !replaced.has(volume);
    if (deleted) return false;
    if (evictionRecords.owns(key)) return !result.has(key.replace(EVICTION_PREFIX, MEMBER_PREFIX));
    const isGap = known === undefined || known.deleted;
    return dataKinds.some((kind) => kind.owns(key)) || (isGap && ownershipKinds.some((kind) => kind.owns(key)));
  };
  for (const record of own) if (isKept(record)) result.set(record.key, withoutSource(record));
  return [...result.values()];
}

/** The change sets of a stack's deploys are not carried over, so neither is its list of them. */
const withoutSource = (record: CatalogRecord): CatalogRecord =>
  stackRecords.owns(record.key)
    ? { ...record, value: JSON.stringify(withoutDeploys(JSON.parse(record.value))) }
    : record;

/** Returns the key prefixes of the volumes that have a filled copy with an id from `firstId` on. */
const volumesWithData = (records: readonly CatalogRecord[], firstId: string): ReadonlySet<string> =>
  new Set(
    valuesOf(records, copyRecords)
      .filter((copy) => generationOf(copy) > 0 && copy.id >= firstId)
      .map(({ stack, volume }) => copyRecords.prefix(stack, volume)),
  );
