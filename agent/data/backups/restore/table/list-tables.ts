import type { RestorableTables } from '../../../../../protocol/schemas/data/backups/restore.ts';
import type { DatabaseRecord } from '../../../../../protocol/schemas/data/database.ts';
import { compareText } from '../../../../foundation/lib/core/order.ts';
import { keyOfVolume, type StackVolume } from '../../../../stacks/deploys/core/stack-data.ts';
import type { PlanContext } from '../../../../workloads/apps/api.ts';
import { backupsOf } from '../../core/backups.ts';
import type { TableSource } from '../api.ts';
import { chooseDatabase } from '../core/tables.ts';
import { openTable, type TableDeps } from './table-tasks.ts';

/** The space that the names of tables may take in the record of a backup. Its databases share it. */
const NAMES_BYTES_MAX = 8 * 1_024;

type Context = Pick<PlanContext, 'actor' | 'signal'>;

async function liveTables(deps: TableDeps, database: DatabaseRecord, context: Context): Promise<string[]> {
  using server = openTable(deps, database, '', context);
  return await server.list();
}

/**
 * Returns the tables of the PostgreSQL databases among some volumes, by `STACK/VOLUME`. A backup stores them, because a dropped table is in no
 * other list. They are only suggestions, so a database that does not answer is left out.
 */
export async function tablesToRecord(
  deps: TableDeps,
  volumes: readonly StackVolume[],
  context: Context,
): Promise<Map<string, string[]>> {
  const found = new Map<string, string[]>();
  const ofPostgres = volumes.flatMap(({ volume, database }) =>
    database?.engine === 'postgres' ? { volume, database } : [],
  );
  await Promise.allSettled(
    ofPostgres.map(async ({ volume, database }) => {
      let leftBytes = NAMES_BYTES_MAX / ofPostgres.length;
      const fits = (name: string) => {
        leftBytes -= Buffer.byteLength(`${JSON.stringify(name)},`);
        return leftBytes >= 0 && name.length <= 256;
      };
      found.set(keyOfVolume(volume), (await liveTables(deps, database, context)).filter(fits));
    }),
  );
  return found;
}

/** Lists the tables to pick from, the missing ones first. For a time, a live table may have been created after the last backup. */
export async function restorableTables(
  deps: TableDeps,
  stack: string,
  { database, backup, at }: TableSource,
  context: Context,
): Promise<RestorableTables> {
  const record = chooseDatabase(deps.records, stack, database === undefined ? [] : [database]);
  const saved = backupsOf(deps.records, stack, context.actor)
    .filter(({ id, takenAt }) => id === (backup ?? id) && (at === undefined || Date.parse(takenAt) <= Date.parse(at)))
    .flatMap(({ volumes }) => volumes)
    .find((each) => each.stack === record.stack && each.database?.name === record.name && each.tables)?.tables;
  const live = await liveTables(deps, record, context);
  const names = new Set(saved && at === undefined ? saved : [...(saved ?? []), ...live]);
  const items = [...names].map((name) => ({ name, isMissing: !live.includes(name) }));
  return { items: items.sort((a, b) => Number(b.isMissing) - Number(a.isMissing) || compareText(a.name, b.name)) };
}
