import { limits } from '../../../../protocol/limits.ts';
import { type Message, msg, toDetail } from '../../../../protocol/messages/message.ts';
import {
  BACKUP_DETAIL_MAX,
  type BackupFailure,
  type BackupRecord,
  type MeshBackupRecord,
} from '../../../../protocol/schemas/data/backups/backup.ts';
import { type DataRef, IN_MESH, type StoredData } from '../../../../protocol/schemas/data/backups/stored-data.ts';
import { keyOfVolume } from '../../../stacks/deploys/core/stack-data.ts';

/** The record of a stack's backup, or of the mesh's. */
export type AnyBackup = BackupRecord | MeshBackupRecord;

/** So many failures of a record keep their full text, so that it stays within the size limit. */
const DETAILED_MAX = 16;

export const isOffSite = (place: string): boolean => place !== IN_MESH;

export const sumOf = <T>(items: readonly T[], pick: (item: T) => number): number =>
  items.reduce((sum, item) => sum + pick(item), 0);

export const backupFailure = (
  kind: BackupFailure['kind'],
  { stack, name }: Pick<BackupFailure, 'stack' | 'name'>,
  reason: Message,
): BackupFailure => ({
  kind,
  ...(stack && { stack }),
  name,
  ...toDetail(reason, BACKUP_DETAIL_MAX),
});

export function withFailures<T extends AnyBackup>(record: T, added: readonly BackupFailure[]): T {
  const all = [...record.failed, ...added].slice(0, limits.backupVolumes);
  const brief = all
    .slice(DETAILED_MAX)
    .map(({ codedDetail: _coded, ...each }) => ({ ...each, detail: each.detail.slice(0, 100) }));
  return { ...record, failed: [...all.slice(0, DETAILED_MAX), ...brief] };
}

const contentsOf = (record: AnyBackup): StoredData[] => ('volumes' in record ? record.volumes : record.hostPaths);

/** Lists everything that a record refers to. */
export const storedDataOf = (record: AnyBackup): StoredData[] =>
  [contentsOf(record), record.definition ?? [], record.manifest ?? []].flat();

/** Changes the references of all data in a record. A volume or host path without any is left out. */
export function mapRefs<T extends AnyBackup>(record: T, map: (refs: DataRef[]) => DataRef[]): T {
  const change = (data: StoredData) => ({ ...data, refs: map(data.refs) });
  const { definition, manifest } = record;
  return {
    ...record,
    ['volumes' in record ? 'volumes' : 'hostPaths']: contentsOf(record)
      .map(change)
      .filter(({ refs }) => refs.length > 0),
    ...(definition && { definition: change(definition) }),
    ...(manifest && { manifest: change(manifest) }),
  };
}

/** Returns a backup as some of its places have it. A volume that none of them has counts as failed. */
export function onlyIn<T extends AnyBackup>(record: T, places: readonly string[]): T {
  const isKept = ({ place }: DataRef) => places.includes(place);
  const lost = 'volumes' in record ? record.volumes.filter(({ refs }) => !refs.some(isKept)) : [];
  return withFailures(
    { ...mapRefs(record, (refs) => refs.filter(isKept)), places: [...places] },
    lost.map((volume) => backupFailure('volume', volume, msg('backing-up.not-in-place', { names: [...places] }))),
  );
}

/** Gives a record of a manifest the name that its target has in this mesh. It can refer to nothing outside that target. */
export const inPlace = <T extends AnyBackup>(record: T, place: string): T => ({
  ...mapRefs(record, (refs) =>
    refs
      .filter((ref) => 'snapshotId' in ref)
      .slice(0, 1)
      .map((ref) => ({ ...ref, place })),
  ),
  places: [place],
});

/** Joins what several places have stored of the same content. */
export const joinData = (all: readonly StoredData[]): StoredData => ({
  refs: [...new Map(all.flatMap(({ refs }) => refs).map((ref) => [ref.place, ref])).values()],
  sizeBytes: all[0]?.sizeBytes ?? 0,
  addedBytes: sumOf(all, ({ addedBytes }) => addedBytes),
});

/** Adds what a target has of a backup to the record that the catalog has of its other places. */
export function joinRecords<T extends AnyBackup>(listed: T, found: T): T {
  const both: AnyBackup[] = [listed, found];
  const join = <Data extends StoredData>(all: readonly Data[], keyOf: (data: Data) => string = () => '') =>
    [...Map.groupBy(all, keyOf).values()].map((same) => ({ ...same[0], refs: joinData(same).refs }));
  const [definition] = join(both.flatMap((each) => each.definition ?? []));
  const volumes = join(
    both.flatMap((each) => ('volumes' in each ? each.volumes : [])),
    keyOfVolume,
  );
  const hostPaths = join(
    both.flatMap((each) => ('hostPaths' in each ? each.hostPaths : [])),
    (each) => each.hostName + each.path,
  );
  return {
    ...listed,
    ...('volumes' in listed ? { volumes } : { hostPaths }),
    ...(definition && { definition }),
    places: [...new Set(both.flatMap(({ places }) => places))],
    manifest: joinData(both.flatMap(({ manifest }) => manifest ?? [])),
    bundleIds: [...new Set(both.flatMap(({ bundleIds = [] }) => bundleIds))],
  };
}
