import { SESSION_OPTIONS } from '../core/postgres-session.ts';
import { SUPERVISOR_COMMAND } from './core/supervisor.ts';

/**
 * Returns a command for a replica's container.
 *
 * - `pin` ends failovers for good, and fails unless this replica is the primary at that moment.
 * - `position` prints the timeline and the log position that its data has reached at least, or `empty`.
 */
export const replicaCommand = (name: 'pin' | 'position'): string[] => [...SUPERVISOR_COMMAND, name];

/** Prints the size of a replica's data in bytes. `du` also fails for a file that is deleted while it runs. */
export const MEASURE_DATA = ['sh', '-c', 'du --summarize --bytes "$PGDATA" 2>/dev/null | cut -f 1'];

/** Adds Patroni and etcd to an image. The held packages decide how text is sorted, and so whether the indexes stay valid. */
export const dockerfileOf = (base: string): string => `FROM ${base}
USER root
RUN set -e; export DEBIAN_FRONTEND=noninteractive; \\
  apt-mark hold $(dpkg --get-selections | cut -f 1 | grep -E '^(libc6|libc-bin|locales|libicu|postgresql)'); \\
  apt-get update; \\
  apt-get install --yes --no-install-recommends --no-remove patroni python3-etcd python3-psycopg2 etcd-server; \\
  rm -rf /var/lib/apt/lists/*; \\
  dpkg --compare-versions "$(dpkg-query --show patroni | cut -f 2)" ge 3 || \\
    { echo 'High availability needs Patroni 3. Use an image of Debian 12 or later.'; exit 1; }; \\
  dpkg --compare-versions "$(dpkg-query --show etcd-server | cut -f 2)" ge 3.4 || \\
    { echo 'High availability needs etcd 3.4. Use an image of Debian 12 or later.'; exit 1; }
`;

/** The search path keeps the superuser from calling the functions of other users. */
const PSQL = `PGOPTIONS='${SESSION_OPTIONS} -c search_path=pg_catalog' \\
psql -qAtX -v ON_ERROR_STOP=1 --username "$POSTGRES_USER" --dbname postgres`;

/** Prints `apt` if the image lacks that, or else the settings of a single server that rule out synchronous replication. */
export const FIND_OBSTACLES = [
  'sh',
  '-ec',
  `command -v apt-get >/dev/null || exec echo apt
${PSQL} <<'END'
SELECT string_agg(name || '=' || setting, ', ') FROM (
  SELECT name, setting, source FROM pg_settings UNION
  SELECT split_part(pair, '=', 1), lower(split_part(pair, '=', 2)), 'database' FROM pg_db_role_setting, unnest(setconfig) pair
) settings WHERE CASE name
  WHEN 'synchronous_commit' THEN setting NOT IN ('on', 'remote_apply')
  WHEN 'synchronous_standby_names' THEN source <> 'default'
  WHEN 'max_wal_senders' THEN setting::int < 6
  WHEN 'max_connections' THEN setting::int < 25
  WHEN 'port' THEN setting <> '5432'
  ELSE name IN ('fsync', 'full_page_writes', 'hot_standby') AND setting = 'off' END
END`,
];

/** Removes Patroni's login. Without the lock, the second of two concurrent sessions would fail. */
export const DROP_HA_LOGIN = 'LOCK pg_catalog.pg_authid IN SHARE ROW EXCLUSIVE MODE; DROP ROLE IF EXISTS shoal_ha';

/** Makes a single server writable if its data is that of a standby, and removes Patroni's login. */
export const LEAVE_CLUSTER = [
  'sh',
  '-ec',
  `${PSQL} -c 'SELECT pg_promote(true, 600) WHERE pg_is_in_recovery()' -c '${DROP_HA_LOGIN}'`,
];
