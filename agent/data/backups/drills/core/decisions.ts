import { type Message, msg, toDetail } from '../../../../../protocol/messages/message.ts';
import { checkSchedule, nextTick } from '../../../../../protocol/schedule.ts';
import type { CommandOf } from '../../../../../protocol/schemas/commands.ts';
import { type Drill, type DrillRequest, drillLimits } from '../../../../../protocol/schemas/data/drill.ts';
import {
  accept,
  type CatalogView,
  type DecideContext,
  refuse,
  refuseField,
  timestamp,
  type Verdict,
  type Write,
} from '../../../../foundation/catalog/core/verdict.ts';
import { hashHex } from '../../../../foundation/lib/core/hash.ts';
import { compareText } from '../../../../foundation/lib/core/order.ts';
import { fullNameOf } from '../../../../stacks/deploys/snapshots/core/stack-data.ts';
import { deployStateOf, noDeploysOf } from '../../../../workloads/apps/core/stacks.ts';
import { backupOwnerOf } from '../../offsite/core/owners.ts';
import type { SavedStack } from '../../stacks/core/saved-stack.ts';
import { drillRecords, drillScheduleRecords } from '../records.ts';
import { activeDrillOf, drillsOf, hasStack } from './history.ts';

/** Each team, and the mesh admins, can have one of them. */
const DRILLS_AT_ONCE = 2;
const INTERVAL_MIN_MS = 3_600_000;
const TICKS_CHECKED = 4;

export const drillWrite = (value: Drill): Write => ({ key: drillRecords.key(value.stack, value.number), value });

/** All drills of a stack use one name, because a team keeps each name that it has used. Another team cannot guess it. */
function copyNameOf(view: CatalogView, stack: string): string {
  const parts = [stack, deployStateOf(view, stack)?.createdAt, backupOwnerOf(view, stack)?.createdAt];
  return `${stack.slice(0, 24).replace(/-+$/, '')}-drill-${hashHex(parts.join(' ')).slice(0, 8)}`;
}

/** Checks whether a stack, which may be gone, has the name of a drill's copy. */
export const isCopyName = (name: string): boolean => /-drill-[0-9a-f]{8}$/.test(name);

/** Returns the writes that queue a drill and drop the oldest. The last result stays, so that cancelled drills hide no failure. */
export function queueWrites(
  view: CatalogView,
  stack: string,
  request: DrillRequest,
  nowMs: number,
): [Write, ...Write[]] {
  const { schedule: _, updatedAt: __, ...saved } = view.get(drillScheduleRecords.key(stack)) ?? {};
  const [earlier, owner] = [drillsOf(view, stack), backupOwnerOf(view, stack)];
  const last = earlier.findLast(({ result }) => result !== 'cancelled');
  const added = drillWrite({
    ...saved,
    ...request,
    stack,
    number: (earlier.at(-1)?.number ?? 0) + 1,
    ...(owner && { owner }),
    copy: copyNameOf(view, stack),
    phase: 'waiting',
    createdAt: timestamp({ nowMs }),
    notices: [],
  });
  const dropped = earlier.slice(0, 1 - drillLimits.history).filter((drill) => drill !== last);
  return [added, ...dropped.map(({ number }) => ({ key: drillRecords.key(stack, number), value: undefined }))];
}

const refuseUnknown = (view: CatalogView, stack: string) => refuse('not-found', noDeploysOf(view, stack));

export function startDrill(
  { kind: _, stack, ...request }: CommandOf<'drill.start'>,
  view: CatalogView,
  { nowMs }: DecideContext,
): Verdict {
  if (!hasStack(view, stack)) return refuseUnknown(view, stack);
  if (activeDrillOf(view, stack)) return refuse('in-progress', msg('drills.running', { stack }));
  const writes = queueWrites(view, stack, request, nowMs);
  return accept({}, ...writes);
}

/** Returns a drill with its result. Its copy is removed next. */
export const withResult = (
  drill: Drill,
  result: NonNullable<Drill['result']>,
  nowMs: number,
  problem?: Message,
): Drill => ({
  ...drill,
  phase: 'removing',
  result,
  finishedAt: timestamp({ nowMs }),
  ...(problem && { problem: toDetail(problem, drillLimits.detailLength) }),
});

export function cancelDrill(
  { stack }: CommandOf<'drill.cancel'>,
  view: CatalogView,
  { nowMs }: DecideContext,
): Verdict {
  const drill = activeDrillOf(view, stack);
  if (drill === undefined || drill.result) return refuse('conflict', msg('drills.not-running', { stack }));
  return accept({}, drillWrite(withResult(drill, 'cancelled', nowMs)));
}

export function setSchedule(
  { kind: _, ...fields }: CommandOf<'drill.schedule'>,
  view: CatalogView,
  context: DecideContext,
): Verdict {
  const { stack, schedule } = fields;
  if (!hasStack(view, stack)) return refuseUnknown(view, stack);
  const problem = checkSchedule(schedule, context.nowMs);
  if (problem !== undefined) return refuseField('invalid-request', `/schedule/${problem.field}`, problem.message);
  for (let count = 0, tickMs = nextTick(schedule, context.nowMs); tickMs && count < TICKS_CHECKED; count++) {
    const nextMs = nextTick(schedule, tickMs);
    if (nextMs !== undefined && nextMs - tickMs < INTERVAL_MIN_MS)
      return refuseField('invalid-request', '/schedule/expression', msg('drills.too-often'));
    tickMs = nextMs;
  }
  return accept({}, { key: drillScheduleRecords.key(stack), value: { ...fields, updatedAt: timestamp(context) } });
}

/** Removes the schedule, and ends the incident of a failed drill. */
export function turnOff({ stack }: CommandOf<'drill.unschedule'>, view: CatalogView): Verdict {
  const failed = drillsOf(view, stack).findLast(({ result }) => result === 'failed');
  const dismissed = failed ? [drillWrite({ ...failed, isDismissed: true })] : [];
  return accept({}, { key: drillScheduleRecords.key(stack), value: undefined }, ...dismissed);
}

/** Checks whether it is the turn of a waiting drill. The oldest goes first among the teams that have none running. */
export function isNext(view: CatalogView, { stack }: Drill): boolean {
  const { waiting = [], restoring = [], removing = [] } = Object.groupBy(drillsOf(view), ({ phase }) => phase);
  const [first] = waiting
    .filter(({ owner }) => [...restoring, ...removing].every((other) => other.owner?.team !== owner?.team))
    .sort((a, b) => compareText(a.createdAt, b.createdAt));
  return restoring.length < DRILLS_AT_ONCE && first?.stack === stack;
}

/** Returns why healthy apps would not prove a backup. Most of them start happily on an empty volume. */
export function whyUnprovable(saved: SavedStack, { allowMissing }: DrillRequest): Message | undefined {
  const { backup, volumes, external, optedOut } = saved;
  const images = backup.failed.flatMap(({ kind }) => (kind === 'images' && saved.usesOwnImages ? kind : []));
  const names = [...saved.missing, ...images];
  if (names.length > 0) return msg('drills.partial', { names, backup: backup.id });
  if (external.length > 0 && !allowMissing) return msg('drills.not-backed-up', { names: external });
  const filled = volumes.filter(({ stored }) => !stored.isEmpty).map(({ copy }) => fullNameOf(copy));
  const lacksDatabase = [...volumes, ...optedOut].some(
    ({ database, copy }) => database && !filled.includes(fullNameOf(copy)),
  );
  return filled.length === 0 || lacksDatabase ? msg('drills.no-data', { backup: backup.id }) : undefined;
}
