import Type from 'typebox';
import {
  DatabaseData,
  DatabaseName,
  type DatabaseRecord,
  databaseImagePin,
  HighAvailability,
  LinkedName,
} from '../../../../protocol/schemas/data/database.ts';
import { AppName, Name } from '../../../../protocol/schemas/foundation/common.ts';
import type { OperationRecord } from '../../../../protocol/schemas/foundation/operation.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import { lockHolderOf } from '../../../foundation/operations/core/locks.ts';
import { operationType } from '../../../foundation/operations/core/operation-type.ts';
import { databaseRecords, volumeRecords } from '../records.ts';

export const readDatabase = (view: CatalogView, stack: string, name: string): DatabaseRecord | undefined =>
  view.get(databaseRecords.key(stack, name));

export const HA_REPLICAS = 3;

/** Names the secret with which the replicas of a highly available database authenticate each other. */
export const haSecretOf = (name: string): string => `${name}.database-replicas`;

export const etcdVolumeOf = ({ volume }: Pick<DatabaseRecord, 'volume'>): string => `${volume}-etcd`;

/** Names the volumes of each replica of a highly available database. */
export const replicaVolumesOf = (record: Pick<DatabaseRecord, 'volume'>) =>
  ['', '@1', '@2'].map((suffix) => ({ data: record.volume + suffix, etcd: etcdVolumeOf(record) + suffix }));

/** Lists the existing volumes that high availability has added to a database's own. */
export const haVolumesOf = (view: CatalogView, record: Pick<DatabaseRecord, 'stack' | 'volume'>): string[] =>
  replicaVolumesOf(record)
    .flatMap(({ data, etcd }) => [data, etcd])
    .filter((name) => name !== record.volume && view.get(volumeRecords.key(record.stack, name)) !== undefined);

/** Returns the highly available database that has a volume: its own, that of a standby, or one of etcd. */
export const haDatabaseOn = (view: CatalogView, stack: string, volume: string): DatabaseRecord | undefined =>
  view
    .list(databaseRecords.prefix(stack))
    .find(({ value }) => value.ha && [value.volume, ...haVolumesOf(view, value)].includes(volume))?.value;

/** Names the volume that has the newest data of a database. */
export const primaryVolumeOf = (record: DatabaseRecord): string =>
  replicaVolumesOf(record)[record.ha?.primary?.replica ?? 0]?.data ?? record.volume;

/** Checks whether a volume is that of a replica of a highly available database, so that others have its data too. */
export const isOfReplica = (view: CatalogView, { stack, volume }: Pick<DatabaseRecord, 'stack' | 'volume'>): boolean =>
  view
    .list(databaseRecords.prefix(stack))
    .some(({ value }) => value.ha && [value.volume, ...haVolumesOf(view, value)].includes(volume));

/** Checks whether a volume has the data that a database had before an import or an upgrade. */
export const isKept = (view: CatalogView, { stack, volume }: Pick<DatabaseRecord, 'stack' | 'volume'>): boolean =>
  view
    .list(databaseRecords.prefix(stack))
    .some(({ value }) => value.keptVolumes.some((kept) => kept.volume === volume));

export const databaseLock = (name: string): string => `database ${name}`;

/** The input of an import or an upgrade. Both fill a new volume, and then switch the database to it. */
const Replacement = Type.Object({
  database: DatabaseName,
  /** The deployment that a failure returns to. */
  from: Type.Object({ volume: AppName, cluster: Name, appVersion: Type.Integer({ minimum: 1 }) }),
  /** Present if the database is highly available before and afterwards. */
  ha: Type.Optional(HighAvailability),
  to: Type.Object({ ...DatabaseData.properties, ...databaseImagePin }),
  /** The database of an import's dump that a user has chosen for the links. `to` has their name from before. */
  chosenName: Type.Optional(LinkedName),
});
export type Replacement = Type.Static<typeof Replacement>;

export const databaseImport = operationType('database-import', Replacement);
export const databaseUpgrade = operationType('database-upgrade', Replacement);

type DatabaseId = Pick<DatabaseRecord, 'stack' | 'name'>;

/** Returns the operation that is running on a database, if there is one. */
export const databaseOperationOf = (view: CatalogView, database: DatabaseId | undefined): OperationRecord | undefined =>
  database && lockHolderOf(view, { stack: database.stack, name: databaseLock(database.name) });

/** Returns the volume that an import or an upgrade is filling. */
export function nextDataOf(view: CatalogView, database: DatabaseId): DatabaseData | undefined {
  const operation = databaseOperationOf(view, database);
  return databaseImport.is(operation) || databaseUpgrade.is(operation) ? operation.input.to : undefined;
}
