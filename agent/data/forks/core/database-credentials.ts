import { extrasOf } from '../../../../protocol/extra-containers.ts';
import type { ExtraSpec, VersionSpec } from '../../../../protocol/schemas/workloads/version.ts';

/**
 * Each kind of server, with the names of its images, other prefixes of its variables, and the data directory by which it is
 * recognized in an image of the user's own.
 */
const SERVERS = [
  {
    names: 'postgres|postgresql|postgis|pgvector|pgvecto|timescaledb|patroni|spilo',
    prefixes: 'pg',
    path: '/var/lib/postgresql',
  },
  { names: 'mysql|mariadb|percona', path: '/var/lib/mysql' },
  { names: 'mongo|mongodb', path: '/data/db' },
  { names: 'clickhouse', path: '/var/lib/clickhouse' },
  { names: 'redis|valkey|keydb' },
  { names: 'elasticsearch|opensearch', prefixes: 'elastic' },
  { names: 'mssql', prefixes: 'sa' },
  ...['couchdb', 'cassandra', 'rabbitmq', 'influxdb', 'neo4j', 'minio'].map((names) => ({ names })),
].map(({ names, prefixes = names, path }: { names: string; prefixes?: string; path?: string }) => ({
  /** The last two parts of a repository, as in `bitnami/redis` and `mssql/server`. Exporters and admin tools are clients. */
  image: new RegExp(`(^|/)(${names})(-(server|stack|stack-server|ha|rs|\\d+)|/server)?([:@]|$)`),
  variable: new RegExp(`^(DOCKER_)?(${names}|${prefixes})(_|PASSWORD$)`, 'i'),
  path,
}));
/** Some images of SQL and document servers read these instead of their product's variables. */
const GENERIC_VARIABLE = /^(db|database)_/i;
const PASSWORD_NAME = /pass/i;
/** A URL tells a client where to connect, and that server may be outside the stack. */
const URL_VALUE = /^[a-z][\w+.:-]*:\/\//i;
/** Backup tools in the same container have the keys of a bucket. */
const FOREIGN_NAME = /aws|s3|backup|wal_?[eg]|smtp/i;

type Container = VersionSpec | ExtraSpec;

const serverOf = ({ image, volumes = [] }: Container) =>
  SERVERS.find((server) => server.image.test(image)) ??
  SERVERS.find(
    ({ path }) => path && volumes.some(({ target, readOnly }) => !readOnly && `${target}/`.startsWith(`${path}/`)),
  );

/**
 * Lists the texts from which the database servers in a spec take their passwords. Their copied data accepts no others.
 *
 * @param secretOf returns the value of a secret
 */
export function credentialsOf(spec: VersionSpec, secretOf: (name: string) => string | undefined): string[] {
  return [spec, ...extrasOf<ExtraSpec>(spec)].flatMap((container) => {
    const server = serverOf(container);
    if (server === undefined) return [];
    const { env = {}, secrets = [], files = [], command = [], entrypoint = [] } = container;
    const contents = files.map(({ contentBase64 = '' }) => Buffer.from(contentBase64, 'base64').toString());
    // A command or a script that creates users can read any variable.
    const scripts = [...command, ...entrypoint, ...contents];
    const isInScript = (name: string) => scripts.some((text) => text.includes(name));
    // A server that gets a whole env file also gets the passwords of other servers, which it does not read.
    const hasOwnPassword = Object.keys(env).some((name) => server.variable.test(name) && PASSWORD_NAME.test(name));
    const isSetting = (name: string) =>
      server.variable.test(name) || (server.path !== undefined && !hasOwnPassword && GENERIC_VARIABLE.test(name));
    const isRead = (name: string) => isInScript(name) || (isSetting(name) && !URL_VALUE.test(env[name] ?? ''));
    return [
      ...Object.entries(env).flatMap(([name, value]) => (isRead(name) && !FOREIGN_NAME.test(name) ? value : [])),
      ...secrets.flatMap(({ name }) => (FOREIGN_NAME.test(name) ? [] : (secretOf(name) ?? []))),
      ...scripts,
    ];
  });
}
