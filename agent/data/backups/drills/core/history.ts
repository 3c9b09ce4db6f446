import { fromDetail, type Message, msg } from '../../../../../protocol/messages/message.ts';
import { nextTick } from '../../../../../protocol/schedule.ts';
import type { Drill } from '../../../../../protocol/schemas/data/drill.ts';
import { type CatalogView, timestamp } from '../../../../foundation/catalog/core/verdict.ts';
import { outsidePauseOf, resumedAtMs } from '../../../../foundation/hosts/core/outside-pause.ts';
import { deployStateOf } from '../../../../workloads/apps/core/stacks.ts';
import { hasSameOwner } from '../../offsite/core/owners.ts';
import { drillRecords, drillScheduleRecords } from '../records.ts';

const HOUR_MS = 3_600_000;
/** Leaves time for the other drills that are due at the same tick. */
const MISSED_MS = 6 * HOUR_MS;

/** Lists the drills of one stack or of all, oldest first. */
export const drillsOf = (view: CatalogView, stack?: string): Drill[] =>
  view.list(stack === undefined ? drillRecords.prefix() : drillRecords.prefix(stack)).map(({ value }) => value);

/** The output in a result belongs to the team that had the stack. */
export const visibleDrillsOf = (view: CatalogView, stack: string): Drill[] =>
  drillsOf(view, stack).filter((drill) => hasSameOwner(view, drill));

export const activeDrillOf = (view: CatalogView, stack: string): Drill | undefined =>
  drillsOf(view, stack).find(({ phase }) => phase !== 'done');

export const isProven = (view: CatalogView, stack: string, id: string): boolean =>
  drillsOf(view, stack).some(({ backup, result }) => backup === id && result === 'passed');

export const hasStack = (view: CatalogView, stack: string): boolean =>
  deployStateOf(view, stack) !== undefined && deployStateOf(view, stack)?.isRemoved !== true;

/** Lists the stacks that have a schedule or a drill. */
export const drilledStacks = (view: CatalogView): string[] => [
  ...new Set(
    [...view.list(drillScheduleRecords.prefix()), ...view.list(drillRecords.prefix())].map(({ value }) => value.stack),
  ),
];

/** Returns the first tick since the last drill ended. However many have passed, one drill makes up for them. */
export function nextDrillMs(view: CatalogView, stack: string): number {
  const settings = view.get(drillScheduleRecords.key(stack));
  if (settings === undefined || outsidePauseOf(view) !== undefined) return Infinity;
  const last = drillsOf(view, stack).findLast(({ finishedAt }) => finishedAt)?.finishedAt ?? settings.updatedAt;
  return (
    nextTick(settings.schedule, Math.max(Date.parse(settings.updatedAt), Date.parse(last), resumedAtMs(view))) ??
    Infinity
  );
}

export interface DrillProblem {
  readonly kind: `drill.${'failed' | 'missed' | 'leftover'}`;
  readonly message: Message;
}

/** Lists what is wrong with the drills of a stack. A failure lasts until the next success, and a missed drill until its result. */
export function drillProblems(view: CatalogView, stack: string, nowMs: number): DrillProblem[] {
  const problems: DrillProblem[] = [];
  const active = activeDrillOf(view, stack);
  if (active?.phase === 'removing' && nowMs - Date.parse(active.finishedAt ?? '') > HOUR_MS)
    problems.push({ kind: 'drill.leftover', message: msg('drills.leftover', { stack, copy: active.copy }) });
  if (!hasStack(view, stack)) return problems;
  const last = visibleDrillsOf(view, stack).findLast(({ result }) => result === 'passed' || result === 'failed');
  if (last?.problem !== undefined && !last.isDismissed)
    problems.push({ kind: 'drill.failed', message: msg('drills.failed', { stack, reason: fromDetail(last.problem) }) });
  const dueMs = nextDrillMs(view, stack);
  const startMs = active?.phase === 'restoring' ? Date.parse(active.startedAt ?? '') : nowMs;
  if (startMs - dueMs > MISSED_MS)
    problems.push({ kind: 'drill.missed', message: msg('drills.missed', { stack, at: timestamp({ nowMs: dueMs }) }) });
  return problems;
}
