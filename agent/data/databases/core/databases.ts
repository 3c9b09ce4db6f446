import Type from 'typebox';
import { compareMajorVersions, databaseEngines, majorVersionOf } from '../../../../protocol/data/database-engines.ts';
import { withoutUndefined } from '../../../../protocol/foundation/setting-reader.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import { type DatabaseEngine, DatabaseName, type DatabaseRecord } from '../../../../protocol/schemas/data/database.ts';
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
import { copiesOf, currentCopy, originOf, readVolume } from '../../../storage/volumes/core/copies.ts';
import { changeCopies } from '../../../storage/volumes/core/copy-writes.ts';
import {
  contentsOf,
  databaseImport,
  databaseLock,
  databaseUpgrade,
  databaseWrite,
  fitsContents,
  haVolumesOf,
  readDatabase,
} from '../../../storage/volumes/core/database-owners.ts';
import { listOldCopies } from '../../../storage/volumes/core/old-copies.ts';
import { readApp } from '../../../workloads/apps/core/apps.ts';
import { runningOperation } from '../../../workloads/apps/core/operations.ts';
import { readVersion } from '../../../workloads/apps/core/versions.ts';
import { setSecret } from '../../../workloads/secrets/core/secrets.ts';
import { liveSecret } from '../../../workloads/secrets/core/usage.ts';

export interface DatabaseId {
  readonly stack: string;
  readonly name: string;
}

/** Each keeps a copy of the data, so their number is limited. */
const OLD_COPIES_MAX = 16;

/** Returns the writes that store a database whose existing data has been converted, or is read by another image from now on. */
export function describeDatabase(view: CatalogView, database: DatabaseRecord): [Write, ...Write[]] {
  const copy = currentCopy(view, database.stack, database.volume);
  const described = copy ? changeCopies(view, { do: 'describe', copy, with: { database: contentsOf(database) } }) : [];
  return [databaseWrite(database), ...described];
}

export const fullNameOf = ({ stack, name }: DatabaseId): string => `${stack}/${name}`;

export const passwordSecretOf = (name: string): string => `${name}.database-password`;

/** Returns the deployment of a database's app, with its version. */
export function deployedVersionOf(view: CatalogView, { stack, name }: DatabaseId) {
  const app = readApp(view, stack, name);
  const deployment = app?.state === 'active' ? app.deployments[0] : undefined;
  const version = app && deployment && readVersion(view, app, deployment.version);
  return deployment && version && { deployment, version };
}

/** Returns the writes that make a single server's copy name the image that runs on it, which a deploy may have changed. */
export function recordImage(view: CatalogView, database: DatabaseRecord): Write[] {
  const spec = deployedVersionOf(view, database)?.version.spec;
  if (spec === undefined || database.ha || spec.image === database.image) return [];
  return fitsContents(spec, database.volume, database)
    ? describeDatabase(view, { ...database, image: spec.image })
    : [];
}

/** Identifies the data of a database. It stays the same in a move or a failover. */
export function dataOriginOf(view: CatalogView, { stack, volume }: DatabaseRecord): string | undefined {
  const copy = currentCopy(view, stack, volume);
  return copy && originOf(copy);
}

/** Checks whether the volume of a database exists. A user may have deleted that of a removed database. */
export const hasVolume = (view: CatalogView, { stack, volume }: DatabaseRecord): boolean =>
  readVolume(view, stack, volume) !== undefined;

/** Returns a name that no volume of the stack has. */
function freeVolumeName(view: CatalogView, { stack, name }: DatabaseId): string {
  for (let number = 1; ; number++) {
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
  // A restore locks a deleted database before it brings back its record.
  const busy = refuseBusy(view, { stack, name });
  if (busy) return busy;
  if (readApp(view, stack, name) !== undefined)
    return refuseField(
      'already-exists',
      '/name',
      msg(before ? 'databases.exists' : 'databases.app-exists', { database }),
    );
  const kept = before && hasVolume(view, before) ? before : undefined;
  if (kept && (kept.engine !== engine || kept.version !== version))
    return refuse('conflict', msg('databases.other-data', { database, engine: kept.engine, version: kept.version }));
  // Any of the replicas may have the newest data.
  if (before?.ha && image !== before.image) return refuse('conflict', msg('ha.removed', { database }));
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
  const { user = 'app', isAdopted, pgdata } = kept ?? command;
  const record: DatabaseRecord = {
    stack,
    name,
    engine,
    volume: kept?.volume ?? unused ?? freeVolumeName(view, { stack, name }),
    version,
    image,
    user: isKeyValue ? 'default' : user,
    ...(isAdopted && { isAdopted }),
    ...(pgdata && { pgdata }),
    databaseName: kept?.databaseName ?? command.databaseName ?? (isKeyValue ? '0' : 'app'),
    passwordSecret,
    ...(before?.ha && { ha: before.ha, volume: before.volume }),
    createdAt: before?.createdAt ?? timestamp(context),
  };
  return accept(record, ...describeDatabase(view, record), ...(password?.writes ?? []));
}

/** Returns what all operations on a database state. */
export function onDatabase(view: CatalogView, { stack, name }: DatabaseId) {
  const { deployment } = deployedVersionOf(view, { stack, name }) ?? {};
  return {
    stack,
    subject: { type: 'database', name } as const,
    locks: [databaseLock(name)],
    ...(deployment && { keptVersion: { app: name, cluster: deployment.cluster, number: deployment.version } }),
  };
}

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
  // A failed conversion can leave the volumes of replicas. Beside a single server, a user's volume can have such a name too.
  const ofReplicas = haVolumesOf(view, database).filter(
    (name) => database.ha || readVolume(view, database.stack, name)?.sharing === 'per-replica',
  );
  const volumes = [...(hasVolume(view, database) ? [database.volume] : []), ...ofReplicas];
  // Without data, there is no reason to keep the record.
  const isTotal = command.volumes === true || volumes.length === 0;
  const title = msg('operation-kinds.database-remove', { database: fullNameOf(database) });
  const input = { database: database.name, ...(isTotal && { volumes }) };
  return databaseRemoval.start({ ...onDatabase(view, database), title, input }, view, context);
}

/** Starts an import or an upgrade. Both fill a temporary volume, whose copy then becomes the database's next generation. */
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
  if (listOldCopies(view, record.stack, record.volume).length >= OLD_COPIES_MAX) {
    const volume = `${record.stack}/${record.volume}`;
    return refuse('conflict', msg('databases.too-many-copies', { database, volume, max: OLD_COPIES_MAX }));
  }
  const isUpgrade = command.kind === 'database.upgrade';
  const { ha } = record;
  // The app of a highly available database runs an image that was built from the user's.
  const currentImage = ha ? record.image : deployed.version.spec.image;
  const image = isUpgrade ? command.image : currentImage;
  const { resolvedImage, platforms } = isUpgrade ? command : (ha?.base ?? deployed.version);
  const version = versionOfImage(record.engine, image);
  if (typeof version !== 'string') return version;
  if (isUpgrade && compareMajorVersions(version, record.version) <= 0)
    return refuseField('invalid-request', '/image', msg('databases.not-newer', { database, version: record.version }));
  const input = {
    database: record.name,
    ...(ha && { ha }),
    from: {
      cluster: deployed.deployment.cluster,
      appVersion: deployed.version.number,
      ...withoutUndefined({ originId: dataOriginOf(view, record) }),
    },
    ...(!isUpgrade && command.databaseName !== undefined && { chosenName: command.databaseName }),
    to: {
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
  return (isUpgrade ? databaseUpgrade : databaseImport).start(
    { ...onDatabase(view, record), title, input },
    view,
    context,
  );
}
