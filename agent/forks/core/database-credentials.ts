import { extrasOf } from '../../../protocol/extra-containers.ts';
import type { ExtraSpec, VersionSpec } from '../../../protocol/schemas/version.ts';

const PRODUCTS =
  'postgres|postgresql|postgis|pgvector|pgvecto|timescaledb|patroni|spilo|mysql|mariadb|percona|mongo|mongodb|redis|valkey|keydb|' +
  'clickhouse|couchdb|cassandra|rabbitmq|elasticsearch|opensearch|influxdb|neo4j|mssql|minio';
/** The last two parts of a repository, as in `bitnami/redis` and `mssql/server`. Exporters and admin tools are clients. */
const DATABASE_IMAGE = new RegExp(`(^|/)(${PRODUCTS})(-(server|stack|stack-server|ha|rs|\\d+)|/server)?([:@]|$)`);
/** The data directories by which a database in an image of the user's own is recognized. */
const DATA_PATH = /^\/(var\/lib\/(postgresql|mysql|clickhouse)|data\/db)(\/|$)/;
/** The variables that the servers read. One that gets a whole env file also gets others, which open nothing. */
const SERVER_VARIABLE = new RegExp(`^((DOCKER_)?(${PRODUCTS}|elastic|pg|sa|db|database)_|PGPASSWORD$)`, 'i');
/** Backup tools in the same container have the keys of a bucket. */
const FOREIGN_NAME = /aws|s3|backup|wal_?[eg]|smtp/i;

type Container = VersionSpec | ExtraSpec;

const isDatabase = ({ image, volumes = [] }: Container): boolean =>
  DATABASE_IMAGE.test(image) || volumes.some(({ target, readOnly }) => !readOnly && DATA_PATH.test(target));

/**
 * Lists the texts from which the database servers in a spec take their passwords. Their copied data accepts no others.
 *
 * @param secretOf returns the value of a secret
 */
export function credentialsOf(spec: VersionSpec, secretOf: (name: string) => string | undefined): string[] {
  return [spec, ...extrasOf<ExtraSpec>(spec)].filter(isDatabase).flatMap((container) => {
    const { env = {}, secrets = [], files = [], command = [], entrypoint = [] } = container;
    const contents = files.map(({ contentBase64 = '' }) => Buffer.from(contentBase64, 'base64').toString());
    // A command or a script that creates users can read any variable.
    const scripts = [...command, ...entrypoint, ...contents];
    const isRead = (name: string) => SERVER_VARIABLE.test(name) || scripts.some((text) => text.includes(name));
    return [
      ...Object.entries(env).flatMap(([name, value]) => (isRead(name) && !FOREIGN_NAME.test(name) ? value : [])),
      ...secrets.flatMap(({ name }) => (FOREIGN_NAME.test(name) ? [] : (secretOf(name) ?? []))),
      ...scripts,
    ];
  });
}
