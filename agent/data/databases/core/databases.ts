import Type from 'typebox';
import { compareMajorVersions, databaseEngines, majorVersionOf } from '../../../../protocol/database-engines.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import {
  type DatabaseData,
  type DatabaseEngine,
  DatabaseName,
  type DatabaseRecord,
  KEPT_VOLUMES_MAX,
} from '../../../../protocol/schemas/data/database.ts';
import { VolumeName } from '../../../../protocol/schemas/foundation/common.ts';
import {
  accept,
  type CatalogView,
  type DecideContext,
  type Refused,
  refuse,
  refuseField,
  timestamp,
  type Verdict,
  type Write,
} from '../../../foundation/catalog/core/verdict.ts';
import { refuseLocked } from '../../../foundation/operations/core/locks.ts';
import { operationType } from '../../../foundation/operations/core/operation-type.ts';
import { copiesOf, readVolume } from '../../../storage/volumes/core/copies.ts';
import {
  databaseImport,
  databaseLock,
  databaseUpgrade,
  haVolumesOf,
  readDatabase,
} from '../../../storage/volumes/core/database-owners.ts';
import { databaseRecords } from '../../../storage/volumes/records.ts';
import { readApp } from '../../../workloads/apps/core/apps.ts';
import { runningOperation } from '../../../workloads/apps/core/operations.ts';
import { readVersion } from '../../../workloads/apps/core/versions.ts';
import { setSecret } from '../../../workloads/secrets/core/secrets.ts';
import { liveSecret } from '../../../workloads/secrets/core/usage.ts';

export interface DatabaseId {
  readonly stack: string;
  readonly name: string;
}

export const databaseWrite = (value: DatabaseRecord): Write => ({
  key: databaseRecords.key(value.stack, value.name),
  value,
});

export const fullNameOf = ({ stack, name }: DatabaseId): string => `${stack}/${name}`;

export const passwordSecretOf = (name: string): string => `${name}.database-password`;

export const dataOf = ({ volume, version, image, databaseName, pgdata }: DatabaseData): DatabaseData => ({
  volume,
  version,
  image,
  databaseName,
  ...(pgdata && { pgdata }),
});

/** Returns the deployment of a database's app, with its version. */
export function deployedVersionOf(view: CatalogView, { stack, name }: DatabaseId) {
  const app = readApp(view, stack, name);
  const deployment = app?.state === 'active' ? app.deployments[0] : undefined;
  const version = app && deployment && readVersion(view, app, deployment.version);
  return deployment && version && { deployment, version };
}

/** Lists the kept volumes that no user has deleted. */
export const keptVolumesOf = (view: CatalogView, { stack, keptVolumes }: DatabaseRecord): DatabaseData[] =>
  keptVolumes.filter(({ volume }) => readVolume(view, stack, volume) !== undefined);

/** Lists the volumes of a database that exist, starting with the current one. */
export const volumesOf = (view: CatalogView, database: DatabaseRecord): DatabaseData[] => [
  ...(readVolume(view, database.stack, database.volume) === undefined ? [] : [dataOf(database)]),
  ...keptVolumesOf(view, database),
];

/** Returns a name that no volume of the stack has, and that sorts after the database's other volumes. */
function nextVolumeName(view: CatalogView, { stack, name }: DatabaseId, before: DatabaseRecord | undefined): string {
  const used = before === undefined ? [] : [before, ...before.keptVolumes];
  const last = Math.max(0, ...used.map(({ volume }) => Number(/-data-(\d{1,9})$/.exec(volume)?.[1] ?? 0)));
  for (let number = last + 1; ; number++) {
    const volume = `${name}-data-${number}`;
    if (readVolume(view, stack, volume) === undefined && copiesOf(view, stack, volume).length === 0) return volume;
  }
}

export const refuseUnknown = ({ stack, database }: { readonly stack: string; readonly database: string }): Refused =>
  refuse('not-found', msg('databases.not-found', { database: `${stack}/${database}` }));

export const refuseBusy = (view: CatalogView, { stack, name }: DatabaseId): Refused | undefined =>
  refuseLocked(view, { stack, name: databaseLock(name) });

/** Returns the major version of an image, or refuses a tag that could move to another one. */
export function versionOfImage(engine: DatabaseEngine, image: string): string | Refused {
  const { label, defaultVersion: example, oldestVersion: oldest } = databaseEngines[engine];
  const version = majorVersionOf(engine, image);
  if (version === undefined)
    return refuseField('invalid-request', '/image', msg('databases.unversioned', { image, engine: label, example }));
  return compareMajorVersions(version, oldest) < 0
    ? refuseField('invalid-request', '/image', msg('databases.too-old', { image, engine: label, version, oldest }))
    : version;
}

/** Stores a database and its password. A removed database gets its data back, with the password that opens it. */
export function createDatabase(
  command: CommandOf<'database.create'>,
  view: CatalogView,
  context: DecideContext,
): Verdict {
  const { stack, database: name, engine, image } = command;
  const database = fullNameOf({ stack, name });
  const version = versionOfImage(engine, image);
  if (typeof version !== 'string') return version;
  const before = readDatabase(view, stack, name);
  const busy = before && refuseBusy(view, before);
  if (busy) return busy;
  if (readApp(view, stack, name) !== undefined)
    return refuseField(
      'already-exists',
      '/name',
      msg(before ? 'databases.exists' : 'databases.app-exists', { database }),
    );
  const existing = before === undefined ? [] : volumesOf(view, before);
  const kept = existing.find(({ volume }) => volume === (command.volume ?? before?.volume));
  if (command.volume !== undefined && kept === undefined)
    return refuseField('not-found', '/volume', msg('databases.no-such-volume', { database, volume: command.volume }));
  if (before !== undefined && existing.length > 0 && (before.engine !== engine || (kept && kept.version !== version))) {
    const stored = { engine: before.engine, version: (kept ?? before).version };
    return refuse('conflict', msg('databases.other-data', { database, ...stored }));
  }
  // Any of the replicas may have the newest data.
  if (before?.ha && (image !== before.image || (command.volume ?? before.volume) !== before.volume))
    return refuse('conflict', msg('ha.removed', { database }));
  const passwordSecret = passwordSecretOf(name);
  const password =
    liveSecret(view, stack, passwordSecret) === undefined
      ? setSecret(
          { kind: 'secret.set', stack, secret: passwordSecret, encrypted: command.encryptedPassword },
          view,
          context,
        )
      : undefined;
  if (password?.ok === false) return password;
  const isKeyValue = engine === 'redis' || engine === 'valkey';
  // A second request that overlaps with the first must choose the same volume.
  const unused = before !== undefined && copiesOf(view, stack, before.volume).length === 0 ? before.volume : undefined;
  const { user = 'app', isAdopted } = before && existing.length > 0 ? before : command;
  const { pgdata } = kept ?? command;
  const record: DatabaseRecord = {
    stack,
    name,
    engine,
    volume: kept?.volume ?? unused ?? nextVolumeName(view, { stack, name }, before),
    version,
    image,
    user: isKeyValue ? 'default' : user,
    ...(isAdopted && { isAdopted }),
    ...(pgdata && { pgdata }),
    databaseName: kept?.databaseName ?? command.databaseName ?? (isKeyValue ? '0' : 'app'),
    passwordSecret,
    keptVolumes: existing.filter((each) => each !== kept).slice(-KEPT_VOLUMES_MAX),
    ...(before?.ha && { ha: before.ha, volume: before.volume }),
    createdAt: before?.createdAt ?? timestamp(context),
  };
  return accept(record, databaseWrite(record), ...(password?.writes ?? []));
}

/** Returns what all operations on a database state. */
export const onDatabase = ({ stack, name }: DatabaseId) => ({
  stack,
  subject: { type: 'database', name } as const,
  locks: [databaseLock(name)],
});

/** With `volumes`, the removal deletes those, the password and the record too. */
export const databaseRemoval = operationType(
  'database-remove',
  Type.Object({ database: DatabaseName, volumes: Type.Optional(Type.Array(VolumeName)) }),
);

/** Starts removing a database's app and, if asked, its volumes and its password. */
export function deleteDatabase(
  command: CommandOf<'database.delete'>,
  view: CatalogView,
  context: DecideContext,
): Verdict {
  const database = readDatabase(view, command.stack, command.database);
  if (database === undefined) return refuseUnknown(command);
  const volumes = [...volumesOf(view, database).map(({ volume }) => volume), ...haVolumesOf(view, database)];
  // Without data, there is no reason to keep the record.
  const isTotal = command.volumes === true || volumes.length === 0;
  const title = msg('operation-kinds.database-remove', { database: fullNameOf(database) });
  const input = { database: database.name, ...(isTotal && { volumes }) };
  return databaseRemoval.start({ ...onDatabase(database), title, input }, view, context);
}

/** Starts an import or an upgrade. Both fill a new volume, and then switch the app to it. */
export function replaceData(
  command: CommandOf<'database.import' | 'database.upgrade'>,
  view: CatalogView,
  context: DecideContext,
): Verdict {
  const record = readDatabase(view, command.stack, command.database);
  if (record === undefined) return refuseUnknown(command);
  const database = fullNameOf(record);
  const busy = refuseBusy(view, record);
  if (busy) return busy;
  const deployed = deployedVersionOf(view, record);
  if (!deployed?.deployment.replicas) return refuse('conflict', msg('databases.not-running', { database }));
  const id = runningOperation(view, deployed.deployment)?.id;
  if (id !== undefined) return refuse('in-progress', msg('databases.busy', { database, id }));
  if (keptVolumesOf(view, record).length >= KEPT_VOLUMES_MAX)
    return refuse('conflict', msg('databases.too-many-volumes', { database, max: KEPT_VOLUMES_MAX }));
  const isUpgrade = command.kind === 'database.upgrade';
  const { ha } = record;
  const { image } = isUpgrade ? command : ha ? record : deployed.version.spec;
  const { resolvedImage, platforms } = isUpgrade ? command : (ha?.base ?? deployed.version);
  const version = versionOfImage(record.engine, image);
  if (typeof version !== 'string') return version;
  if (isUpgrade && compareMajorVersions(version, record.version) <= 0)
    return refuseField('invalid-request', '/image', msg('databases.not-newer', { database, version: record.version }));
  const volume = nextVolumeName(view, record, record);
  const input = {
    database: record.name,
    ...(ha && { ha }),
    from: { volume: record.volume, cluster: deployed.deployment.cluster, appVersion: deployed.version.number },
    ...(!isUpgrade && command.databaseName !== undefined && { chosenName: command.databaseName }),
    to: {
      volume,
      version,
      image,
      databaseName: record.databaseName,
      ...(resolvedImage && { resolvedImage }),
      ...(platforms && { platforms }),
    },
  };
  const title = isUpgrade
    ? msg('operation-kinds.database-upgrade', { database, image })
    : msg('operation-kinds.database-import', { database });
  return (isUpgrade ? databaseUpgrade : databaseImport).start({ ...onDatabase(record), title, input }, view, context);
}
