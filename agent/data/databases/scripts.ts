import type { DatabaseEngine } from '../../../protocol/schemas/data/database.ts';

/**
 * The shell scripts that run in a database's container. They are constants: the password comes from the container's environment,
 * and never becomes an argument. `dump` writes all data of the server. The `load` scripts read stdin into a server that is new.
 */
interface Scripts {
  readonly shell: string;
  readonly dump: string;
  readonly load: string;
  /** Reads what `pg_dumpall` writes. */
  readonly loadCluster?: string;
  /** Reads what `pg_dump` writes in the formats `custom` and `tar`. */
  readonly loadArchive?: string;
}
export type Task = Exclude<keyof Scripts, 'shell'>;

const postgresLoad = (load: string) => `
export PGUSER=app
run() { psql --no-psqlrc --quiet --set ON_ERROR_STOP=1 "$@" >/dev/null; }
# Variants such as PostGIS create databases and extensions, which a dump creates again.
run --dbname postgres <<'END'
SELECT format('ALTER DATABASE %I IS_TEMPLATE false', datname), format('DROP DATABASE %I', datname)
FROM pg_database WHERE datname NOT IN ('postgres', 'template0', 'template1') \\gexec
END
${load}
# The dump of another server has its own databases. The shell and the links need this one.
run --dbname postgres <<'END'
SELECT 'CREATE DATABASE app' WHERE NOT EXISTS (SELECT FROM pg_database WHERE datname = 'app') \\gexec
END
run --dbname app --command ANALYZE`;

const postgres: Scripts = {
  shell: 'PGUSER=app PGDATABASE=app exec psql "$@"',
  dump: 'exec pg_dumpall --username app',
  load: postgresLoad('createdb app\nrun --dbname app'),
  // The user exists, and keeps the password of its secret. The range ends before the first table's data.
  loadCluster: postgresLoad(
    "LC_ALL=C sed -E '1,/^.connect /{/^(CREATE ROLE app;|ALTER ROLE app WITH )/d;}' | run --dbname postgres",
  ),
  loadArchive: postgresLoad('createdb app\npg_restore --exit-on-error --no-owner --no-privileges --dbname app'),
};

const MARIADB_ROOT = 'export MYSQL_PWD="$MARIADB_ROOT_PASSWORD"';

const mariadb: Scripts = {
  shell: `${MARIADB_ROOT}; exec mariadb --user root --database app "$@"`,
  // The image's own accounts keep their passwords. The dump ends with the line that marks it as complete.
  dump: `${MARIADB_ROOT}
names=$(mariadb --user root --batch --raw --skip-column-names --execute "SHOW DATABASES WHERE \\\`Database\\\`
  NOT IN ('information_schema', 'mysql', 'performance_schema', 'sys')")
readarray -t databases <<<"$names"
mariadb-dump --user root --single-transaction --routines --events --hex-blob --max-allowed-packet=1G --skip-dump-date \\
  --databases -- "\${databases[@]}" | LC_ALL=C sed '\${/^-- Dump completed/d;}'
mariadb-dump --user root --system=users --insert-ignore --skip-comments | sed -E "
  /[\\\`'](root|healthcheck|mysql|mariadb[.]sys)[\\\`']@/d
  /\\\`app\\\`@/s/ IDENTIFIED BY PASSWORD '[^']*'//"
echo '-- Dump completed'`,
  // A dump with the database `mysql` replaces every account, so those that Shoal and the links use are put back.
  load: `${MARIADB_ROOT}
accounts=$(mariadb --user root --batch --raw --skip-column-names <<'END'
SELECT CONCAT('INSERT INTO mysql.global_priv VALUES (', QUOTE(Host), ',', QUOTE(User), ',', QUOTE(Priv), ')
  ON DUPLICATE KEY UPDATE Priv = IF(JSON_VALUE(Priv, @hash) <=> JSON_VALUE(VALUES(Priv), @hash), Priv, VALUES(Priv));')
FROM mysql.global_priv WHERE User IN ('root', 'app', 'healthcheck')
END
)
mariadb --user root --execute 'SET GLOBAL max_allowed_packet = 1073741824, event_scheduler = OFF'
mariadb --user root --binary-mode --max-allowed-packet=1G --database app >/dev/null
printf '%s\\n' "SET @hash = '$.authentication_string';" "$accounts" 'FLUSH PRIVILEGES; GRANT ALL ON app.* TO app;' |
  mariadb --user root`,
};

/** An RDB file is a valid append-only file. The next server loads it, so the temporary one must stop writing first. */
const keyValue = (engine: 'redis' | 'valkey'): Scripts => ({
  shell: `exec ${engine}-cli "$@"`,
  dump: `exec ${engine}-cli --rdb -`,
  load: `
[ "$(${engine}-cli config set appendonly no save '')" = OK ]
cd /data
rm -rf appendonlydir dump.rdb
mkdir appendonlydir
cat >dump.rdb
report=$(${engine}-check-rdb dump.rdb) || { echo "$report" >&2; exit 1; }
# The client may append a marker, which an append-only file must not have.
truncate -s "$(echo "$report" | sed -n 's/^.offset \\([0-9]*\\).* RDB looks OK.*/\\1/p')" dump.rdb
ln dump.rdb appendonlydir/appendonly.aof.1.base.rdb
echo 'file appendonly.aof.1.base.rdb seq 1 type b' >appendonlydir/appendonly.aof.manifest
chown -R "$(stat -c %u:%g .)" appendonlydir
sync appendonlydir/* appendonlydir .`,
});

const mongoTool = (command: string) =>
  `${command} --archive --username app --authenticationDatabase admin \\
  --config <(printf "password: '%s'\\n" "\${MONGO_INITDB_ROOT_PASSWORD//\\'/\\'\\'}")`;

const mongodb: Scripts = {
  shell: `[ $# -gt 0 ] || set -- --shell
exec mongosh --quiet app --eval 'void db.getSiblingDB("admin").auth("app", process.env.MONGO_INITDB_ROOT_PASSWORD)' "$@"`,
  dump: mongoTool('mongodump'),
  load: mongoTool('mongorestore --stopOnError'),
};

const scripts: Readonly<Record<DatabaseEngine, Scripts>> = {
  postgres,
  mariadb,
  redis: keyValue('redis'),
  valkey: keyValue('valkey'),
  mongodb,
};

/** Returns the command that starts the engine's client. Further arguments go to the client. */
export const shellCommandOf = (engine: DatabaseEngine): string[] => ['sh', '-c', scripts[engine].shell, engine];

/** Returns the command of a task. The images of Redis and Valkey may have no bash. */
export function taskCommandOf(engine: DatabaseEngine, task: Task): string[] {
  const shell = engine === 'redis' || engine === 'valkey' ? ['sh', '-ec'] : ['bash', '-o', 'pipefail', '-ec'];
  return [...shell, scripts[engine][task] ?? scripts[engine].load];
}

/** How much of each end of a dump `formatOf` needs. */
export const DUMP_EDGE_BYTES = 1_024;

/**
 * Chooses the task that loads a dump, from its first bytes. An SQL client accepts a file that was cut between two statements, so
 * `ending` is the text that the program which wrote it puts near the end. Binary formats have their own checks.
 */
export function formatOf(engine: DatabaseEngine, head: string): { readonly task: Task; readonly ending?: string } {
  if (engine === 'mariadb' && /^-- (MariaDB|MySQL) dump/m.test(head))
    return { task: 'load', ending: '-- Dump completed' };
  if (engine !== 'postgres') return { task: 'load' };
  if (head.startsWith('PGDMP') || head.startsWith('toc.dat\0')) return { task: 'loadArchive' };
  const title = /^-- PostgreSQL database (cluster )?dump\b/m.exec(head);
  if (title === null) return { task: 'load' };
  return { task: title[1] === undefined ? 'load' : 'loadCluster', ending: `${title[0]} complete` };
}
