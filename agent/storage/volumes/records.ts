import { limits } from '../../../protocol/limits.ts';
import { DatabaseRecord } from '../../../protocol/schemas/data/database.ts';
import { VolumeCopy, VolumeDeletion, VolumeRecord } from '../../../protocol/schemas/storage/volume.ts';
import { VolumePluginSettings } from '../../../protocol/schemas/storage/volume-plugin.ts';
import { defineRecordKind } from '../../foundation/catalog/core/record-kind.ts';

export const volumeRecords = defineRecordKind({
  name: 'volumes',
  schema: VolumeRecord,
  path: (group: string, name: string) => `${group}/${name}`,
  idOf: (volume) => [volume.group, volume.name] as const,
  topics: ['volumes'],
});

/** Each copy has its own key, so that no merge after a partition can lose track of data. */
export const copyRecords = defineRecordKind({
  name: 'volumecopies',
  schema: VolumeCopy,
  path: (group: string, volume: string, id: string) => `${group}/${volume}/${id}`,
  idOf: (copy) => [copy.group, copy.volume, copy.id] as const,
  topics: ['volumes'],
});

/** The last deletion of each volume. It is undone if an app that has not seen it uses the volume. */
export const deletionRecords = defineRecordKind({
  name: 'volumedeletions',
  schema: VolumeDeletion,
  path: (group: string, name: string) => `${group}/${name}`,
  idOf: ({ volume }) => [volume.group, volume.name] as const,
  retention: { maxAgeMs: limits.tombstoneMs, maxCount: 10_000 },
});

export const pluginSettingsRecord = defineRecordKind({
  name: 'settings/volume-plugins',
  schema: VolumePluginSettings,
  topics: ['volumes'],
});

/** The volumes of a group share one steward, because volumes that a replica mounts together are placed and moved together. */
export const stewardKeyOf = (group: string): string => volumeRecords.prefix(group);

/** The databases that own volumes. Deploys and snapshots respect these records; the `databases` module writes them. */
export const databaseRecords = defineRecordKind({
  name: 'databases',
  schema: DatabaseRecord,
  path: (group: string, name: string) => `${group}/${name}`,
  idOf: ({ group, name }) => [group, name] as const,
  topics: ['apps'],
});
