import type { DatabaseEngine } from '../../../protocol/schemas/data/database.ts';
import {
  KEY_VALUE_DUMP_SH,
  KEY_VALUE_LOAD_SH,
  MARIADB_DUMP_SH,
  MARIADB_LOAD_SH,
  MARIADB_RENAME_SH,
  MONGODB_DUMP_SH,
  MONGODB_LOAD_SH,
  MONGODB_SHELL_SH,
  POSTGRES_DUMP_SH,
  POSTGRES_IMPORT_SH,
  POSTGRES_LOAD_SH,
  POSTGRES_RENAME_SH,
  UNPACK_TAR_SH,
} from './programs/generated.ts';

/**
 * The shell scripts that run in a database's container. They are constants: the login comes from the container's environment,
 * and the password never becomes an argument. `dump` writes all data of the server. The others change a server that is new, and get
 * its user and the database of its links as $1 and $2. Each task gets the engine as $0.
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

/** Does for a one-line command what `programs/skip-empty-auth.sh` does for a program. */
export const SKIP_EMPTY_AUTH = '[ "$REDISCLI_AUTH" ] || unset REDISCLI_AUTH';

const scripts: Readonly<Record<DatabaseEngine, Scripts>> = {
  postgres: {
    shell: 'PGUSER=$POSTGRES_USER PGDATABASE=$0 exec psql "$@"',
    dump: POSTGRES_DUMP_SH,
    load: POSTGRES_LOAD_SH,
    import: POSTGRES_IMPORT_SH,
    rename: POSTGRES_RENAME_SH,
  },
  mariadb: {
    shell: 'export MYSQL_PWD="$MARIADB_ROOT_PASSWORD"; exec mariadb --user root --database "$0" "$@"',
    dump: MARIADB_DUMP_SH,
    load: MARIADB_LOAD_SH,
    rename: MARIADB_RENAME_SH,
  },
  redis: { shell: `${SKIP_EMPTY_AUTH}; exec redis-cli "$@"`, dump: KEY_VALUE_DUMP_SH, load: KEY_VALUE_LOAD_SH },
  valkey: { shell: `${SKIP_EMPTY_AUTH}; exec valkey-cli "$@"`, dump: KEY_VALUE_DUMP_SH, load: KEY_VALUE_LOAD_SH },
  mongodb: { shell: MONGODB_SHELL_SH, dump: MONGODB_DUMP_SH, load: MONGODB_LOAD_SH },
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

/** Returns the command that unpacks stdin with a program. An archive of `pg_dump` becomes SQL. */
export function unpackCommandOf(program: string): string[] {
  if (program === 'tar') return ['sh', '-ec', UNPACK_TAR_SH];
  return ['sh', '-ec', program === 'pg_restore' ? 'pg_restore --create --file -; cat >/dev/null' : '"$0" -dc', program];
}
