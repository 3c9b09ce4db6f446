import type { DatabaseEngine } from '../../../../protocol/schemas/data/database.ts';
import { shellOf } from '../scripts.ts';
import {
  DROP_TEMPORARY_RDB_SH,
  PROBE_KEY_VALUE_SH,
  PROBE_MARIADB_SH,
  PROBE_MONGODB_SH,
  PROBE_POSTGRES_SH,
  WRITE_APPEND_ONLY_SH,
} from './programs/generated.ts';

const probes: Readonly<Record<DatabaseEngine, string>> = {
  postgres: PROBE_POSTGRES_SH,
  mariadb: PROBE_MARIADB_SH,
  mongodb: PROBE_MONGODB_SH,
  redis: PROBE_KEY_VALUE_SH,
  valkey: PROBE_KEY_VALUE_SH,
};

/** Returns the command that finds the login of an app's server, and proves that it works. `parseProbe` reads its output. */
export const probeCommandOf = (engine: DatabaseEngine, databaseName = ''): string[] => [
  ...shellOf(engine),
  probes[engine],
  'probe-server',
  databaseName,
  engine,
];

/** Returns the command that makes a running server write its append-only file. Its input is the password. */
export const appendOnlyCommandOf = (engine: 'redis' | 'valkey'): string[] => [
  ...shellOf(engine),
  WRITE_APPEND_ONLY_SH,
  'write-append-only',
  engine,
];

/** Returns the command that deletes the RDB file that was written only for an undo. Its input is the password. */
export const dropTemporaryRdbCommandOf = (engine: 'redis' | 'valkey'): string[] => [
  ...shellOf(engine),
  DROP_TEMPORARY_RDB_SH,
  'drop-temporary-rdb',
  engine,
];
