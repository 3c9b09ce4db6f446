import { fromDetail, msg } from '../../../../protocol/messages/message.ts';
import { timestamp } from '../../../foundation/catalog/core/verdict.ts';
import type { CheckedState, Finding } from '../../../foundation/hosts/extension-points.ts';
import { findStep } from '../../../foundation/operations/core/steps.ts';
import { stackRecords } from '../../../workloads/apps/records.ts';
import { msOf } from '../schedules/core/schedules.ts';
import { scheduleKeyOf, scheduleRecords, stackIn } from '../schedules/records.ts';
import { runningDrillsOf, sourceOfLeftover } from './core/decisions.ts';
import { canDrill, drillResultsOf, nextDrillMs } from './core/results.ts';
import { awaitsFirstBackup } from './drill.ts';
import { drillRecords } from './records.ts';

/** Leaves time for the other drills that are due at the same tick. */
const MISSED_MS = 6 * 3_600_000;

/** Finds failed drills, and copies that they have left. A failure lasts until a drill passes, or a user turns drills off. */
export function* findFailedDrills({ records }: CheckedState): Generator<Finding> {
  for (const { stack } of records.listReadable(drillRecords.prefix()).map(({ value }) => value)) {
    const [last] = drillResultsOf(records, stack);
    const { drillsOffAt = '' } = records.get(scheduleKeyOf(stack)) ?? {};
    if (last?.problem && last.finishedAt > drillsOffAt && canDrill(records, stack))
      yield { kind: 'drill.failed', stack, message: msg('drills.failed', { stack, reason: fromDetail(last.problem) }) };
  }
  for (const { name: copy, fork } of records.listReadable(stackRecords.prefix()).map(({ value }) => value)) {
    const stack = fork && sourceOfLeftover(records, copy);
    if (stack) yield { kind: 'drill.leftover', stack, message: msg('drills.leftover', { stack }) };
  }
}

export function* findMissedDrills({ records, nowMs }: Pick<CheckedState, 'records' | 'nowMs'>): Generator<Finding> {
  for (const stack of records.listReadable(scheduleRecords.prefix()).map(({ key }) => stackIn(key))) {
    const dueMs = nextDrillMs(records, stack);
    const drill = runningDrillsOf(records).find((each) => each.stack === stack);
    const turn = findStep(drill?.steps ?? [], 'wait-for-drills');
    // A drill that was due while the mesh was off is in time if it starts when the mesh is back.
    const waitedMs = (turn?.state === 'done' ? msOf(turn.since) : nowMs) - Math.max(dueMs, msOf(drill?.createdAt));
    if (waitedMs > MISSED_MS && !awaitsFirstBackup(records, stack, nowMs))
      yield { kind: 'drill.missed', stack, message: msg('drills.missed', { stack, at: timestamp({ nowMs: dueMs }) }) };
  }
}
