import Type from 'typebox';
import { dataPathOf, majorVersionOf } from '../../../../protocol/data/database-engines.ts';
import { withoutUndefined } from '../../../../protocol/foundation/setting-reader.ts';
import type { OperationId } from '../../../../protocol/ids.ts';
import {
  type DatabaseContents,
  DatabaseData,
  DatabaseName,
  type DatabaseRecord,
  databaseImagePin,
  HighAvailability,
  LinkedName,
  type StoredDatabase,
} from '../../../../protocol/schemas/data/database.ts';
import { Name } from '../../../../protocol/schemas/foundation/common.ts';
import type { OperationRecord } from '../../../../protocol/schemas/foundation/operation.ts';
import { CopyId } from '../../../../protocol/schemas/storage/old-copy.ts';
import type { VersionSpec } from '../../../../protocol/schemas/workloads/version.ts';
import { mapReadable } from '../../../foundation/catalog/core/reading.ts';
import type { CatalogView, Write } from '../../../foundation/catalog/core/verdict.ts';
import { lockHolderOf } from '../../../foundation/operations/core/locks.ts';
import { operationType } from '../../../foundation/operations/core/operation-type.ts';
import { databaseRecords, volumeRecords } from '../records.ts';
import { currentCopy } from './copies.ts';

/** Takes what a database holds from its current copy, so that no merge can make the two disagree. */
function withContents(view: CatalogView, { firstContents, primary, ...database }: StoredDatabase): DatabaseRecord {
  const { ha, ...contents } = currentCopy(view, database.stack, database.volume)?.database ?? firstContents;
  return { ...contents, ...database, ...(ha && { ha: { ...ha, ...(primary && { primary }) } }) };
}

export function readDatabase(view: CatalogView, stack: string, name: string): DatabaseRecord | undefined {
  const stored = view.get(databaseRecords.key(stack, name));
  return stored && withContents(view, stored);
}

/** Lists the databases of one stack, or of all stacks. */
export const listDatabases = (view: CatalogView, stack?: string): DatabaseRecord[] =>
  stack === undefined
    ? mapReadable(view.listReadable(databaseRecords.prefix()), ({ value }) => withContents(view, value))
    : view.list(databaseRecords.prefix(stack)).map(({ value }) => withContents(view, value));

/** Returns the database whose own volume this is. */
export const databaseOn = (view: CatalogView, stack: string, volume: string): DatabaseRecord | undefined =>
  listDatabases(view, stack).find((database) => database.volume === volume);

/** Returns what a copy records about a database. */
export function contentsOf(database: DatabaseContents): DatabaseContents {
  const { name, engine, version, image, databaseName, user, pgdata, ha } = database;
  const replicas = ha && { image: ha.image, base: ha.base, ...(ha.platforms && { platforms: ha.platforms }) };
  return { name, engine, version, image, databaseName, user, ...withoutUndefined({ pgdata, ha: replicas }) };
}

export const singleServerOf = <T extends DatabaseContents>({ ha: _, ...single }: T) => single;

/** Returns the write of a database's own record. It does not change what an existing copy holds. */
export function databaseWrite(database: DatabaseRecord): Write {
  const { stack, name, volume, isAdopted, passwordSecret, createdAt, ha } = database;
  const value: StoredDatabase = {
    stack,
    name,
    volume,
    passwordSecret,
    createdAt,
    firstContents: contentsOf(database),
    ...withoutUndefined({ isAdopted, primary: ha?.primary }),
  };
  return { key: databaseRecords.key(stack, name), value };
}

/** Checks whether a server with this spec can run on the data: it has its major version, its path and its shape. */
export function fitsContents(
  { image, volumes = [], env = {} }: Pick<VersionSpec, 'image' | 'volumes' | 'env'>,
  volume: string,
  { engine, version, pgdata, ha }: DatabaseContents,
): boolean {
  const mount = volumes.find(({ target }) => target === dataPathOf(engine, version));
  const isSameServer = ha ? image === ha.image : majorVersionOf(engine, image) === version;
  const isReplicated = mount?.sharing === 'per-replica';
  return mount?.name === volume && isSameServer && isReplicated === (ha !== undefined) && env.PGDATA === pgdata;
}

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
  listDatabases(view, stack).find((each) => each.ha && [each.volume, ...haVolumesOf(view, each)].includes(volume));

/** Names the volume that has the newest data of a database. */
export const primaryVolumeOf = (record: DatabaseRecord): string =>
  replicaVolumesOf(record)[record.ha?.primary?.replica ?? 0]?.data ?? record.volume;

/** Checks whether a volume is that of a replica of a highly available database, so that others have its data too. */
export const isOfReplica = (view: CatalogView, { stack, volume }: Pick<DatabaseRecord, 'stack' | 'volume'>): boolean =>
  haDatabaseOn(view, stack, volume) !== undefined;

export const databaseLock = (name: string): string => `database ${name}`;

/** The input of an import or an upgrade. Both fill a temporary volume, and then make its copy the database's next generation. */
const Replacement = Type.Object({
  database: DatabaseName,
  /** The deployment that a failure returns to. */
  from: Type.Object({
    cluster: Name,
    appVersion: Type.Integer({ minimum: 1 }),
    /** Identifies the data that the user wanted to replace. */
    originId: Type.Optional(CopyId),
  }),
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

/** Names the temporary parts of an import or an upgrade. The app `source` reads the old data, and the app `target` fills `volume`. */
export function temporaryNamesOf(id: OperationId, database: string) {
  const suffix = id.slice(-8).toLowerCase();
  return {
    source: `${database}-old-${suffix}`,
    target: `${database}-new-${suffix}`,
    volume: `${database}-new-${suffix}`,
  };
}

/** Returns the temporary volume that an import or an upgrade is filling. */
export function temporaryVolumeOf(view: CatalogView, database: DatabaseId): string | undefined {
  const operation = databaseOperationOf(view, database);
  const isReplacing = databaseImport.is(operation) || databaseUpgrade.is(operation);
  return operation && isReplacing ? temporaryNamesOf(operation.id, database.name).volume : undefined;
}
