import { parseImageReference } from '../images/image-reference.ts';
import type { DatabaseEngine, DatabaseRecord } from '../schemas/data/database.ts';
import { appNamesOf } from '../workloads/app-names.ts';

interface EngineFacts {
  readonly label: string;
  /** The repository of the official image. */
  readonly repository: string;
  readonly defaultVersion: string;
  /** The oldest major version whose official image has the programs that Shoal runs. */
  readonly oldestVersion: string;
  readonly port: number;
  readonly scheme: string;
  /** The usual extension of a dump, before `.gz`. */
  readonly extension: string;
}

const keyValue = { oldestVersion: '7', port: 6379, scheme: 'redis', extension: 'rdb' };

/** The engines of `shoal db`. A major version has as many parts as the default one: `18` for PostgreSQL, `11.8` for MariaDB. */
export const databaseEngines: Readonly<Record<DatabaseEngine, EngineFacts>> = {
  postgres: {
    label: 'PostgreSQL',
    repository: 'postgres',
    defaultVersion: '18',
    oldestVersion: '12',
    port: 5432,
    scheme: 'postgresql',
    extension: 'sql',
  },
  mariadb: {
    label: 'MariaDB',
    repository: 'mariadb',
    defaultVersion: '11.8',
    oldestVersion: '10.6',
    port: 3306,
    scheme: 'mysql',
    extension: 'sql',
  },
  redis: { ...keyValue, label: 'Redis', repository: 'redis', defaultVersion: '8' },
  valkey: { ...keyValue, label: 'Valkey', repository: 'valkey/valkey', defaultVersion: '9' },
  mongodb: {
    label: 'MongoDB',
    repository: 'mongo',
    defaultVersion: '8.0',
    oldestVersion: '6.0',
    port: 27017,
    scheme: 'mongodb',
    extension: 'archive',
  },
};

/** Returns the engine that a user means by a name such as `postgres`, `PostgreSQL`, `mongo` or `mysql`, if any. */
export function findEngine(name: string): DatabaseEngine | undefined {
  return (Object.keys(databaseEngines) as DatabaseEngine[]).find((engine) => {
    const { repository, scheme } = databaseEngines[engine];
    return [engine, repository, scheme].includes(name.trim().toLowerCase());
  });
}

/** Returns the major version that an image's tag names, such as 17 for `postgis/postgis:17-3.5` and `pgvector/pgvector:0.8.0-pg17`. */
export function majorVersionOf(engine: DatabaseEngine, image: string): string | undefined {
  const tag = parseImageReference(image)?.tag ?? '';
  const named = engine === 'postgres' ? /(?:^|-)pg(\d{1,3})(?!\d)/.exec(tag)?.[1] : undefined;
  const hasTwoParts = databaseEngines[engine].defaultVersion.includes('.');
  return named ?? (hasTwoParts ? /^\d{1,3}\.\d{1,3}(?!\d)/ : /^\d{1,3}(?!\d)/).exec(tag)?.[0];
}

/** Orders major versions from old to new. */
export const compareMajorVersions = (a: string, b: string): number => a.localeCompare(b, 'en', { numeric: true });

/** Returns where the official image keeps its data. PostgreSQL's moved one level up in version 18. */
export function dataPathOf(engine: DatabaseEngine, version: string): string {
  if (engine === 'postgres') return Number(version) >= 18 ? '/var/lib/postgresql' : '/var/lib/postgresql/data';
  return { mariadb: '/var/lib/mysql', redis: '/data', valkey: '/data', mongodb: '/data/db' }[engine];
}

/** Returns the DNS name of a database. That for reads leads to the standbys, and exists only with high availability. */
export const databaseHostOf = ({ stack, name }: Pick<DatabaseRecord, 'stack' | 'name'>, isForReads = false): string =>
  `${isForReads ? 'replica.' : ''}${appNamesOf({ stack, app: name }).internal}`;

/** Returns the URL with which the apps of a database's stack connect to it. */
export function connectionStringOf(
  {
    stack,
    name,
    engine,
    user,
    databaseName,
  }: Pick<DatabaseRecord, 'stack' | 'name' | 'engine' | 'user' | 'databaseName'>,
  password: string,
  isForReads = false,
): string {
  const { scheme, port } = databaseEngines[engine];
  const host = databaseHostOf({ stack, name }, isForReads);
  const query = engine === 'mongodb' ? '?authSource=admin' : '';
  // An adopted Redis or Valkey may have no password.
  const login = password && `${user}:${encodeURIComponent(password)}@`;
  return `${scheme}://${login}${host}:${port}/${databaseName}${query}`;
}

/** The last part of the repository of each official image, and of the variants that are built from one. */
const ENGINES = new Map<string, DatabaseEngine>([
  ...['postgres', 'postgis', 'pgvector', 'pgvecto-rs', 'timescaledb'].map((name) => [name, 'postgres'] as const),
  ['mariadb', 'mariadb'],
  ['redis', 'redis'],
  ['valkey', 'valkey'],
  ['mongo', 'mongodb'],
]);

export const shortNameOf = (image: string): string => parseImageReference(image)?.name.split('/').at(-1) ?? '';

/** Returns the engine of an image whose app can become a database. */
export const engineOfImage = (image: string): DatabaseEngine | undefined => ENGINES.get(shortNameOf(image));
