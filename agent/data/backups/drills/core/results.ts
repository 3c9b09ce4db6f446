import type { DrillResult } from '../../../../../protocol/schemas/data/backups/schedule.ts';
import type { CatalogView, Write } from '../../../../foundation/catalog/core/verdict.ts';
import { deployStateOf, readStack } from '../../../../workloads/apps/core/stacks.ts';
import { backupOriginOf, hasSameOwner } from '../../core/owners.ts';
import { firstTickMs, msOf } from '../../schedules/core/schedules.ts';
import { scheduleKeyOf } from '../../schedules/records.ts';
import { drillRecords } from '../records.ts';

const RESULTS_KEPT = 10;

/** Lists the last results of a stack, newest first. Their output is not for another team that has reused its name. */
export function drillResultsOf(view: CatalogView, stack: string): DrillResult[] {
  const record = view.get(drillRecords.key(stack));
  return record && hasSameOwner(view, record) ? record.results : [];
}

/** Returns when a drill has last passed with a backup. */
export const provenAtOf = (view: CatalogView, stack: string, id: string): string | undefined =>
  view.get(drillRecords.key(stack))?.results.find(({ backup, problem }) => backup === id && !problem)?.finishedAt;

/** Returns the write that records the end of a drill. A cancelled one has no result, so it hides no failure. */
export function resultWrite(view: CatalogView, stack: string, endedAt: string, result?: DrillResult): Write {
  const results = [...(result ? [result] : []), ...drillResultsOf(view, stack)].slice(0, RESULTS_KEPT);
  return { key: drillRecords.key(stack), value: { ...backupOriginOf(view, stack), endedAt, results } };
}

/** Returns when the next drill of a stack is due, or Infinity. */
export function nextDrillMs(view: CatalogView, stack: string): number {
  const { drill } = view.get(scheduleKeyOf(stack)) ?? {};
  if (drill === undefined || !canDrill(view, stack)) return Infinity;
  return firstTickMs(view, stack, drill.schedule, msOf(view.get(drillRecords.key(stack))?.endedAt));
}

/** Checks whether a stack has something that a drill could start. */
export const canDrill = (view: CatalogView, stack: string): boolean =>
  readStack(view, stack) !== undefined && deployStateOf(view, stack)?.isRemoved !== true;
