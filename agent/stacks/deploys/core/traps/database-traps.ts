import {
  compareMajorVersions,
  dataPathOf,
  findEngine,
  majorVersionOf,
} from '../../../../../protocol/data/database-engines.ts';
import { msg } from '../../../../../protocol/messages/message.ts';
import { isWithin } from '../../../../../protocol/traffic/route-policies.ts';
import { isJob } from '../../../../../protocol/workloads/run-state.ts';
import { readVolume } from '../../../../storage/volumes/core/copies.ts';
import { isExclusive, normalPath } from '../../../../storage/volumes/core/mounts.ts';
import { serverOf } from '../database-servers.ts';
import { keptMountsOf, lastingMountsOf, type Subject, settingsOf, type Trap } from './trap.ts';

/** The variables that an image's entry point reads only when the data directory is empty. */
const FIRST_START =
  /^((POSTGRES(QL)?|MYSQL|MARIADB|MONGO_INITDB|MONGODB|RABBITMQ_DEFAULT|DOCKER_INFLUXDB_INIT)_(ROOT_)?(PASS(WORD)?|USER(NAME)?|DB|DATABASE|HOST_AUTH_METHOD)|(ELASTIC|(MSSQL_)?SA|OPENSEARCH_INITIAL_ADMIN)_PASSWORD|NEO4J_AUTH)$/;
/** Where servers keep data. A client that uses a server's image mounts other paths, such as /backups. */
const DATA_PATH = /^\/(bitnami|data|var\/(lib|opt)|usr\/share\/\w+\/data)(\/|$)/;
const SERVER_COMMAND = /^(-|(postgres|mysqld|mariadbd|mongod|(redis|valkey)-server)$)/;

const engineOf = ({ spec }: Subject) => findEngine(serverOf(spec)?.name ?? '');

/** The tag of any other image, such as the user's own, is not the server's version. */
function versionOf(app: Subject): string | undefined {
  const engine = engineOf(app);
  const { image } = app.spec;
  return engine && serverOf({ image }) && majorVersionOf(engine, image);
}

const keepsData = (app: Subject, old: Subject): boolean =>
  keptMountsOf(app, old).some(({ target }) => DATA_PATH.test(target) || isWithin(old.spec.env?.PGDATA ?? '', target));

/** Returns the data directory, if the image's own entry point starts the server, so that the directory is known. */
function directoryOf(app: Subject): string | undefined {
  const engine = engineOf(app);
  const { image, entrypoint, command = [], env } = app.spec;
  const isPlain = !entrypoint && SERVER_COMMAND.test(command[0] ?? '-') && !/-(D|datadir|dbpath)/.test(command.join());
  if (!engine || !isPlain || !serverOf({ image }) || isJob(app.app)) return undefined;
  return normalPath((engine === 'postgres' && env?.PGDATA) || dataPathOf(engine, versionOf(app) ?? ''));
}

/** Returns the volume with the data directory. A mount further up is hidden by the image's `VOLUME`, unless PGDATA avoids that. */
function dataVolumeOf(app: Subject) {
  const directory = directoryOf(app);
  const { volumes = [], env } = app.spec;
  if (directory === undefined) return undefined;
  const holdsData = (path: string) => (env?.PGDATA ? isWithin(directory, path) : directory === path);
  return volumes.find(({ target, readOnly }) => !readOnly && holdsData(normalPath(target)));
}

export const firstStartSettingChanged: Trap = (app, old) => {
  const server = serverOf(app.spec);
  if (server === undefined) return undefined;
  const before = new Map([['POSTGRES_USER', 'postgres'], ...settingsOf(old, FIRST_START)]);
  const oldValueOf = (name: string) => before.get(name) ?? before.get(name.replace('MARIADB', 'MYSQL'));
  const variables = [...settingsOf(app, FIRST_START)].flatMap(([name, value]) =>
    server.variable.test(name) && value !== oldValueOf(name) ? name : [],
  );
  return variables.length > 0 && keepsData(app, old) && msg('traps.first-start', { name: app.name, variables });
};

/** PostgreSQL opens only data of its own major version, and MongoDB also that of the one before. No server opens newer data. */
export const majorVersionChanged: Trap = (app, old) => {
  const engine = engineOf(app);
  const from = versionOf(old);
  const to = versionOf(app);
  const { name } = app;
  if (engine === undefined || engine !== engineOf(old) || !keepsData(app, old)) return undefined;
  if (from === undefined || to === undefined) {
    const imageOf = ({ version }: Subject) => version.resolvedImage?.split('@')[1] ?? version.spec.image;
    const isUnpinned = engine === 'postgres' && to === undefined && directoryOf(app) !== undefined;
    return isUnpinned && imageOf(app) !== imageOf(old) && msg('traps.unpinned-version', { name });
  }
  const isTooNew = engine === 'postgres' ? from !== to : engine === 'mongodb' && Number(to) - Number(from) > 1;
  return (isTooNew || compareMajorVersions(to, from) < 0) && msg('traps.major-version', { name, from, to });
};

export const dataDirectoryMoved: Trap = (app, old) => {
  const from = directoryOf(old);
  const to = directoryOf(app);
  if (!from || !to || from === to || app.spec.env?.PGDATA === old.spec.env?.PGDATA) return undefined;
  const isMountMovedToo = dataVolumeOf(old)?.target === from && dataVolumeOf(app)?.target === to;
  return !isMountMovedToo && keepsData(app, old) && msg('traps.directory-moved', { name: app.name });
};

/** The usual wrong target is the parent directory, or for PostgreSQL 18 the directory of earlier versions. */
export const mountMissesData: Trap = (app) => {
  const directory = directoryOf(app);
  if (!directory || app.spec.env?.PGDATA || (engineOf(app) === 'postgres' && !versionOf(app))) return undefined;
  const target = directory === '/var/lib/postgresql' ? `${directory}/data` : directory.replace(/\/\w+$/, '');
  const targets = lastingMountsOf(app).flatMap((mount) => (mount.isFromImage ? [] : mount.target));
  const isMissed = targets.includes(target) && !targets.includes(directory);
  return isMissed && msg('traps.mount-misses-data', { name: app.name, target, directory });
};

/** A lock file does not protect the data, because each container has its own process IDs. */
export const serversShareData: Trap = (app) => {
  const mount = serverOf(app.spec)?.path && dataVolumeOf(app);
  if (!mount || mount.sharing === 'per-replica' || directoryOf(app)?.includes('{{')) return undefined;
  const placeOf = (each: Subject) =>
    [dataVolumeOf(each)?.name, dataVolumeOf(each)?.subpath?.path, directoryOf(each)].join();
  const servers = app.runningApps().filter((each) => placeOf(each) === placeOf(app));
  const count = servers.reduce((sum, { replicas }) => sum + replicas, 0);
  const canOverlap = !isExclusive(app.view, app.app.stack, mount) && !app.spec.stopFirst;
  if (count > 1) return msg('traps.shared-data', { volume: mount.name });
  return canOverlap && msg('traps.overlapping-servers', { name: app.name, volume: mount.name });
};

/** Replication needs a command, a file or a variable. */
export const replicasDoNotReplicate: Trap = (app) => {
  const { command, files, roles, env = {} } = app.spec;
  const mayReplicate = command || files || roles || /REPL|CLUSTER|GALERA|PATRONI/.test(Object.keys(env).join());
  const isSplit = app.replicas > 1 && !mayReplicate && directoryOf(app) !== undefined;
  return isSplit && dataVolumeOf(app)?.sharing !== 'shared' && msg('traps.separate-databases', { name: app.name });
};

export const storageLosesWrites: Trap = (app) => {
  const mount = dataVolumeOf(app);
  if (mount === undefined) return undefined;
  const { nfs, plugin } = readVolume(app.view, app.app.stack, mount.name) ?? {};
  const isUnsafe = nfs?.options?.includes('soft') || /rclone|s3|sshfs/.test(plugin?.driver ?? '');
  return isUnsafe && msg('traps.unsafe-storage', { name: app.name, volume: mount.name });
};
