import { dataPathOf } from '../../../../protocol/data/database-engines.ts';
import type { DatabaseData, DatabaseRecord } from '../../../../protocol/schemas/data/database.ts';
import type { VersionSpec } from '../../../../protocol/schemas/workloads/version.ts';

/** Returns the spec of a database's app for other data. Everything else that its users have set stays. */
export function withData(
  spec: VersionSpec,
  database: DatabaseRecord,
  data: DatabaseData & Pick<DatabaseRecord, 'volume'>,
): VersionSpec {
  const others = (spec.volumes ?? []).filter(({ name }) => name !== database.volume);
  const mount = { name: data.volume, target: dataPathOf(database.engine, data.version) };
  const named = spec.env && { env: envWithData(spec.env, database, data) };
  return { ...spec, ...named, image: data.image, volumes: [mount, ...others] };
}

const NAME_VARIABLES = ['POSTGRES_DB', 'MARIADB_DATABASE'];

/** Checks whether the variables of a server name another database than the one that links use in its data. */
export const namesOtherDatabase = ({ env = {} }: Pick<VersionSpec, 'env'>, { databaseName }: DatabaseData): boolean =>
  NAME_VARIABLES.some((name) => (env[name] ?? databaseName) !== databaseName);

/** On an empty volume, as in a preview, the image creates the user and the database that the variables name. */
function envWithData(
  { PGDATA: _, ...given }: Record<string, string>,
  { engine, user }: DatabaseRecord,
  { databaseName, pgdata }: DatabaseData,
): Record<string, string> {
  const env: Record<string, string> = { ...given, ...(pgdata && { PGDATA: pgdata }) };
  for (const name of NAME_VARIABLES) if (name in env) env[name] = databaseName;
  for (const name of ['POSTGRES_USER', 'MARIADB_USER', 'MONGO_INITDB_ROOT_USERNAME']) if (name in env) env[name] = user;
  if (engine !== 'mariadb' || user !== 'root') return env;
  // The image would create root a second time.
  const { MARIADB_USER: _user, ...others } = env;
  return { ...others, MARIADB_ROOT_HOST: '%' };
}

/**
 * Returns the spec of a temporary server, which has no network and so no clients. It gets empty directories in place of the app's
 * other volumes, which have their own writer.
 */
export function isolated(spec: VersionSpec, volume: string): VersionSpec {
  const { networks, ports, endpointMode, hostname, domainname, extraHosts, dns, dnsSearch, dnsOptions, ...local } =
    spec;
  const { sidecars, initContainers, affinity, labels, ...server } = local;
  const { own = [], others = [] } = Object.groupBy(spec.volumes ?? [], ({ name }) =>
    name === volume ? 'own' : 'others',
  );
  const isWritten = ({ readOnly }: { readonly readOnly?: boolean }) => readOnly !== true;
  const scratch = [...(spec.scratch ?? []), ...others.filter(isWritten).map(({ name, target }) => ({ name, target }))];
  const volumes = [...own, ...others.filter((mount) => !isWritten(mount))];
  return { ...server, networkMode: 'none', volumes, ...(scratch.length > 0 && { scratch }) };
}
