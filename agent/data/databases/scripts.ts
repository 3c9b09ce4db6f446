import type { DatabaseEngine } from '../../../protocol/schemas/data/database.ts';
import { SESSION_OPTIONS } from './core/postgres-session.ts';

/**
 * The shell scripts that run in a database's container. They are constants: the login comes from the container's environment,
 * and the password never becomes an argument. `dump` writes all data of the server. The others change a server that is new, and get
 * its user and the database of its links as $1 and $2.
 */
interface Scripts {
  /** Gets the database of the links as $0. */
  readonly shell: string;
  readonly dump: string;
  /** Reads what `dump` writes. */
  readonly load: string;
  /** Reads a user's dump, and lists the server's databases as in `import/core/report.ts`. Default: `load`. */
  readonly import?: string;
  /** Puts the database $3 in the place of the empty $2. */
  readonly rename?: string;
}
type Task = Exclude<keyof Scripts, 'shell'>;

const POSTGRES_CLIENT = `
export PGUSER=$1 PGDATABASE=template1
export PGOPTIONS='${SESSION_OPTIONS}'
query() { psql --no-psqlrc --quiet --no-align --tuples-only --set ON_ERROR_STOP=1 "$@"; }`;

const postgresLoad = (load: string) => `${POSTGRES_CLIENT}
# Variants such as PostGIS create databases and extensions, which a dump creates again.
query <<'END'
SELECT format('ALTER DATABASE %I IS_TEMPLATE false', datname), format('DROP DATABASE %I', datname)
FROM pg_database WHERE datname NOT IN ('postgres', 'template0', 'template1') \\gexec
END
${load}
query --command 'SELECT datname FROM pg_database WHERE datallowconn AND NOT datistemplate ORDER BY 1' | while IFS= read -r name; do
  PGDATABASE=$name query <<'END'
SET statement_timeout = 0;
ANALYZE;
SET search_path = pg_catalog;
SELECT CASE count(*) WHEN 0 THEN 'empty ' ELSE 'filled ' END || current_database() FROM (
  SELECT oid FROM pg_class WHERE relkind IN ('r', 'p', 'v', 'm', 'f') UNION SELECT oid FROM pg_proc
  UNION SELECT oid FROM pg_largeobject_metadata EXCEPT SELECT objid FROM pg_depend WHERE deptype = 'e'
) AS objects WHERE oid >= 16384
END
done`;

const postgres: Scripts = {
  shell: 'PGUSER=$POSTGRES_USER PGDATABASE=$0 exec psql "$@"',
  dump: `PGOPTIONS='${SESSION_OPTIONS}' exec pg_dumpall --username "$POSTGRES_USER"`,
  // The user exists, and keeps the password of its secret. The range ends before the first table's data.
  load: postgresLoad(
    'LC_ALL=C sed -E "1,/^.connect /{/^(CREATE ROLE \\"?$1\\"?;|ALTER ROLE \\"?$1\\"? WITH )/d;}" | query --dbname postgres >/dev/null',
  ),
  import: postgresLoad('[ "$2" = postgres ] || createdb "$2"\nquery --dbname "$2" --output /dev/null'),
  rename: `${POSTGRES_CLIENT}
query --set to="$2" --set from="$3" <<'END'
SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname IN (:'from', :'to');
DROP DATABASE :"to";
ALTER DATABASE :"from" RENAME TO :"to";
SELECT 'CREATE DATABASE postgres' WHERE :'from' = 'postgres' \\gexec
END`,
};

const MARIADB_ROOT = 'export MYSQL_PWD="$MARIADB_ROOT_PASSWORD"';
const MARIADB_LOAD = 'mariadb --user root --binary-mode --comments --max-allowed-packet=1G --database "$2" >/dev/null';

const mariadb: Scripts = {
  shell: `${MARIADB_ROOT}; exec mariadb --user root --database "$0" "$@"`,
  // The image's own accounts keep their passwords. The dump ends with the line that marks it as complete.
  dump: `${MARIADB_ROOT}
names=$(mariadb --user root --batch --raw --skip-column-names --execute "SHOW DATABASES WHERE \\\`Database\\\`
  NOT IN ('information_schema', 'mysql', 'performance_schema', 'sys')")
readarray -t databases <<<"$names"
mariadb-dump --user root --single-transaction --routines --events --hex-blob --max-allowed-packet=1G --skip-dump-date \\
  --databases -- "\${databases[@]}" | LC_ALL=C sed '\${/^-- Dump completed/d;}'
mariadb-dump --user root --system=users --insert-ignore --skip-comments | sed -E "
  /[\\\`'](root|healthcheck|mysql|mariadb[.]sys)[\\\`']@/d
  /\\\`\${MARIADB_USER:-root}\\\`@/s/ IDENTIFIED BY PASSWORD '[^']*'//"
echo '-- Dump completed'`,
  // A dump may change any account, so those that Shoal and the links use are put back.
  load: `${MARIADB_ROOT}
accounts=$(mariadb --user root --batch --raw --skip-column-names <<END
SELECT CONCAT('INSERT INTO mysql.global_priv VALUES (', QUOTE(Host), ',', QUOTE(User), ',', QUOTE(Priv), ')
  ON DUPLICATE KEY UPDATE Priv = IF(JSON_VALUE(Priv, @hash) <=> JSON_VALUE(VALUES(Priv), @hash), Priv, VALUES(Priv));')
FROM mysql.global_priv WHERE User IN ('root', '$1', 'healthcheck')
END
)
mariadb --user root --execute 'SET GLOBAL max_allowed_packet = 1073741824, event_scheduler = OFF'
# A view needs the rights of its definer, but a dump has the grants at its end.
rights='SELECT, EXECUTE ON \`_%\`.*'
mariadb --user root --execute "GRANT $rights TO '$1'"
${MARIADB_LOAD}
mariadb --user root --execute "REVOKE $rights FROM '$1'"
printf '%s\\n' "SET @hash = '$.authentication_string';" "$accounts" "FLUSH PRIVILEGES; GRANT ALL ON \\\`$2\\\`.* TO '$1';" |
  mariadb --user root
# Code that names its own database, and other users' grants, would break under a new name.
mariadb --user root --batch --skip-column-names --default-character-set=utf8mb4 information_schema <<END
SELECT CONCAT(IF(schema_name IN (SELECT table_schema FROM tables UNION SELECT routine_schema FROM routines), 'filled ', 'empty '), schema_name)
FROM schemata WHERE schema_name NOT IN ('information_schema', 'mysql', 'performance_schema', 'sys') ORDER BY 1;
SELECT DISTINCT CONCAT('pinned ', name) FROM (
  SELECT routine_schema AS name, routine_definition AS code FROM routines UNION SELECT event_schema, event_definition FROM events
  UNION SELECT trigger_schema, action_statement FROM triggers UNION SELECT table_schema, column_default FROM columns
) AS objects WHERE LOCATE(CONCAT(name, '.'), REPLACE(code, '\\\`', ''));
SELECT CONCAT('pinned ', REPLACE(Db, CHAR(92), '')) FROM mysql.db WHERE User <> '$1' UNION SELECT CONCAT('pinned ', Db) FROM mysql.tables_priv;
END`,
  // MariaDB has no statement that renames a database.
  rename: `${MARIADB_ROOT}
run() { mariadb --user root --batch --skip-column-names --database "$1" --execute "$2"; }
run "$2" "ALTER DATABASE COLLATE $(run "$3" 'SELECT @@collation_database')"
mariadb-dump --user root --routines --events --hex-blob --max-allowed-packet=1G -- "$3" | ${MARIADB_LOAD}
run "$2" "DROP DATABASE \\\`\${3//\\\`/\\\`\\\`}\\\`"`,
};

/** The client would send an empty password, which a server without one refuses. */
export const SKIP_EMPTY_AUTH = '[ "$REDISCLI_AUTH" ] || unset REDISCLI_AUTH';

/** An RDB file is a valid append-only file. The next server loads it, so the temporary one must stop writing first. */
const keyValue = (engine: 'redis' | 'valkey'): Scripts => ({
  shell: `${SKIP_EMPTY_AUTH}; exec ${engine}-cli "$@"`,
  dump: `${SKIP_EMPTY_AUTH}; exec ${engine}-cli --rdb -`,
  load: `${SKIP_EMPTY_AUTH}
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

export const mongoTool = (command: string) =>
  `${command} --archive --username "$MONGO_INITDB_ROOT_USERNAME" --authenticationDatabase admin \\
  --config <(printf "password: '%s'\\n" "\${MONGO_INITDB_ROOT_PASSWORD//\\'/\\'\\'}")`;

const mongodb: Scripts = {
  shell: `[ $# -gt 0 ] || set -- --shell
exec mongosh --quiet "$0" --eval 'void db.getSiblingDB("admin").auth(process.env.MONGO_INITDB_ROOT_USERNAME, process.env.MONGO_INITDB_ROOT_PASSWORD)' "$@"`,
  dump: mongoTool('mongodump'),
  load: `shift 2; ${mongoTool('mongorestore --stopOnError "$@"')}`,
};

const scripts: Readonly<Record<DatabaseEngine, Scripts>> = {
  postgres,
  mariadb,
  redis: keyValue('redis'),
  valkey: keyValue('valkey'),
  mongodb,
};

/** Returns the command that starts the engine's client. Further arguments go to the client. */
export const shellCommandOf = (engine: DatabaseEngine, databaseName: string): string[] => [
  'sh',
  '-c',
  scripts[engine].shell,
  databaseName,
];

/** Returns the shell that runs a script, and stops at its first error. The images of Redis and Valkey may have no bash. */
export const shellOf = (engine: DatabaseEngine): string[] =>
  engine === 'redis' || engine === 'valkey' ? ['sh', '-ec'] : ['bash', '-o', 'pipefail', '-ec'];

/** Returns the command of a task. */
export function taskCommandOf(engine: DatabaseEngine, task: Task, ...args: string[]): string[] {
  return [...shellOf(engine), scripts[engine][task] ?? scripts[engine].load, engine, ...args];
}

/** `pg_restore` reads the files of a directory in its own order, so they are stored in the temporary container first. */
const UNPACK_TAR = `
cd "$(mktemp -d)"
trap 'rm -rf "$PWD"' EXIT
tar -xof -
cat >/dev/null
toc=$(find . -name toc.dat)
file=\${toc:-$(find . -type f ! -name '._*')}
[ -f "$file" ] || { echo 'The directory or tar file must contain one dump: a single file, or what pg_dump --format=directory writes.' >&2; exit 1; }
if [ "$toc" ]; then pg_restore --create --file - "\${toc%/*}"; else cat "$file"; fi`;

/** Returns the command that unpacks stdin with a program. An archive of `pg_dump` becomes SQL. */
export function unpackCommandOf(program: string): string[] {
  if (program === 'tar') return ['sh', '-ec', UNPACK_TAR];
  return ['sh', '-ec', program === 'pg_restore' ? 'pg_restore --create --file -; cat >/dev/null' : '"$0" -dc', program];
}
