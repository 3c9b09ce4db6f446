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
import { stackRecords } from '../../../../stacks/deploys/records.ts';
import { fullNameOf } from '../../../../stacks/deploys/snapshots/core/stack-data.ts';
import { backupOwnerOf } from '../../offsite/core/owners.ts';
import type { SavedStack } from '../../stacks/core/saved-stack.ts';
import { drillRecords, drillScheduleRecords } from '../records.ts';
import { activeDrillOf, drillsOf, hasStack } from './history.ts';

/** Each team, and the mesh admins, can have one of them. */
const DRILLS_AT_ONCE = 2;
const INTERVAL_MIN_MS = 3_600_000;
const TICKS_CHECKED = 4;

export const drillWrite = (value: Drill): Write => ({ key: drillRecords.key(value.group, value.number), value });

/** All drills of a stack use one name, because a team keeps each name that it has used. Another team cannot guess it. */
function copyNameOf(view: CatalogView, stack: string): string {
  const seed = [stack, view.get(stackRecords.key(stack))?.createdAt, backupOwnerOf(view, stack)?.createdAt];
  return `${stack.slice(0, 24).replace(/-+$/, '')}-drill-${hashHex(seed.join(' ')).slice(0, 8)}`;
}

/** Checks whether a group, which may be gone, has the name of a drill's copy. */
export const isCopyName = (name: string): boolean => /-drill-[0-9a-f]{8}$/.test(name);

/** Returns the writes that queue a drill and drop the oldest. The last result stays, so that cancelled drills hide no failure. */
export function queueWrites(
  view: CatalogView,
  group: string,
  request: DrillRequest,
  nowMs: number,
): [Write, ...Write[]] {
  const { schedule: _, updatedAt: __, ...saved } = view.get(drillScheduleRecords.key(group)) ?? {};
  const [earlier, owner] = [drillsOf(view, group), backupOwnerOf(view, group)];
  const last = earlier.findLast(({ result }) => result !== 'cancelled');
  const added = drillWrite({
    ...saved,
    ...request,
    group,
    number: (earlier.at(-1)?.number ?? 0) + 1,
    ...(owner && { owner }),
    copy: copyNameOf(view, group),
    phase: 'waiting',
    createdAt: timestamp({ nowMs }),
    notices: [],
  });
  const dropped = earlier.slice(0, 1 - drillLimits.history).filter((drill) => drill !== last);
  return [added, ...dropped.map(({ number }) => ({ key: drillRecords.key(group, number), value: undefined }))];
}

const refuseUnknown = (stack: string) => refuse('not-found', msg('stacks.not-found', { stack }));

export function startDrill(
  { kind: _, group, ...request }: CommandOf<'drill.start'>,
  view: CatalogView,
  { nowMs }: DecideContext,
): Verdict {
  if (!hasStack(view, group)) return refuseUnknown(group);
  if (activeDrillOf(view, group)) return refuse('in-progress', msg('drills.running', { stack: group }));
  const writes = queueWrites(view, group, request, nowMs);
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
  { group }: CommandOf<'drill.cancel'>,
  view: CatalogView,
  { nowMs }: DecideContext,
): Verdict {
  const drill = activeDrillOf(view, group);
  if (drill === undefined || drill.result) return refuse('conflict', msg('drills.not-running', { stack: group }));
  return accept({}, drillWrite(withResult(drill, 'cancelled', nowMs)));
}

export function setSchedule(
  { kind: _, ...fields }: CommandOf<'drill.schedule'>,
  view: CatalogView,
  context: DecideContext,
): Verdict {
  const { group, schedule } = fields;
  if (!hasStack(view, group)) return refuseUnknown(group);
  const problem = checkSchedule(schedule, context.nowMs);
  if (problem !== undefined) return refuseField('invalid-request', `/schedule/${problem.field}`, problem.message);
  for (let count = 0, tickMs = nextTick(schedule, context.nowMs); tickMs && count < TICKS_CHECKED; count++) {
    const nextMs = nextTick(schedule, tickMs);
    if (nextMs !== undefined && nextMs - tickMs < INTERVAL_MIN_MS)
      return refuseField('invalid-request', '/schedule/expression', msg('drills.too-often'));
    tickMs = nextMs;
  }
  return accept({}, { key: drillScheduleRecords.key(group), value: { ...fields, updatedAt: timestamp(context) } });
}

/** Removes the schedule, and ends the incident of a failed drill. */
export function turnOff({ group }: CommandOf<'drill.unschedule'>, view: CatalogView): Verdict {
  const failed = drillsOf(view, group).findLast(({ result }) => result === 'failed');
  const dismissed = failed ? [drillWrite({ ...failed, isDismissed: true })] : [];
  return accept({}, { key: drillScheduleRecords.key(group), value: undefined }, ...dismissed);
}

/** Checks whether it is the turn of a waiting drill. The oldest goes first among the teams that have none running. */
export function isNext(view: CatalogView, { group }: Drill): boolean {
  const { waiting = [], restoring = [], removing = [] } = Object.groupBy(drillsOf(view), ({ phase }) => phase);
  const [first] = waiting
    .filter(({ owner }) => [...restoring, ...removing].every((other) => other.owner?.team !== owner?.team))
    .sort((a, b) => compareText(a.createdAt, b.createdAt));
  return restoring.length < DRILLS_AT_ONCE && first?.group === group;
}

/** Returns why healthy services would not prove a backup. Most of them start happily on an empty volume. */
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
