import type { DatabaseRecord } from '../../../../../protocol/schemas/data/database.ts';
import { DUMP_TABLE_SH, LIST_TABLE_SH, LOAD_TABLE_SH, PROBE_TABLE_SH } from './programs/generated.ts';

const scripts = { list: LIST_TABLE_SH, probe: PROBE_TABLE_SH, dump: DUMP_TABLE_SH, load: LOAD_TABLE_SH };

/**
 * Returns a command for a server's container. `list` prints all tables, and `probe` what a name refers to. `load` reads the output of `dump` in one transaction.
 *
 * @param table the result of `quotedTableName`
 * @param kept the table in the schema `shoal_replaced` that gets the current rows. Without it, the load fails if the table exists.
 */
export function tableCommandOf(
  task: keyof typeof scripts,
  { user, databaseName }: Pick<DatabaseRecord, 'user' | 'databaseName'>,
  table: string,
  kept = '',
): string[] {
  return ['bash', '-o', 'pipefail', '-ec', scripts[task], `${task}-table`, user, databaseName, table, kept];
}
