import { fromDetail, msg, toDetail } from '../../../../../protocol/messages/message.ts';
import { BACKUP_DETAIL_MAX } from '../../../../../protocol/schemas/data/backups/backup.ts';
import type {
  BackupOutcome,
  BackupTargetState,
  TargetWork,
} from '../../../../../protocol/schemas/data/backups/maintenance.ts';
import type { SequentialRecord } from '../../../../../protocol/schemas/foundation/operation.ts';
import { mapReadable } from '../../../../foundation/catalog/core/reading.ts';
import { type CatalogView, timestamp } from '../../../../foundation/catalog/core/verdict.ts';
import type { Finding } from '../../../../foundation/hosts/extension-points.ts';
import { targetRecords } from '../../places/records.ts';
import { targetStateRecords } from '../../records.ts';
import { isUnreached, outageOf } from './outages.ts';

const MAINTENANCE_MS = 24 * 3_600_000;
const RETRY_MS = 20 * 60_000;
const ATTEMPTS_MAX = 4;

export const targetStateOf = (view: CatalogView, target: string): BackupTargetState =>
  view.get(targetStateRecords.key(target)) ?? {};

/** True from a failed check until one of all data has passed. */
export const isDamaged = (state: BackupTargetState): boolean => state.check?.problem?.code === 'conflict';

/** Returns when the daily check or prune is due. Failures are retried a few times, and at once if an unreachable target is back. */
export function maintenanceDueMs(state: BackupTargetState, work: TargetWork, reachedAt: string): number {
  const last = state[work];
  if (isDamaged(state)) return Infinity;
  if (last === undefined || (isUnreached(last) && reachedAt > last.at)) return 0;
  const isRetried = last.failures > 0 && last.failures < ATTEMPTS_MAX && last.problem?.code !== 'cancelled';
  return Date.parse(last.at) + (isRetried ? RETRY_MS : MAINTENANCE_MS);
}

const nextOutcome = (last: BackupOutcome | undefined, { problem }: SequentialRecord, nowMs: number): BackupOutcome => ({
  at: timestamp({ nowMs }),
  failures: problem ? (last?.failures ?? 0) + 1 : 0,
  ...(problem && { problem: { code: problem.code, ...toDetail(fromDetail(problem), BACKUP_DETAIL_MAX) } }),
});

/** Returns the state after a check or a prune. Only a check that passes ends the damage. */
export function stateAfter(
  state: BackupTargetState,
  work: TargetWork,
  ended: SequentialRecord,
  nowMs: number,
): BackupTargetState {
  if (ended.problem !== undefined && isDamaged(state)) return state;
  const hasPassed = work === 'check' && ended.problem === undefined;
  return {
    ...state,
    [work]: nextOutcome(state[work], ended, nowMs),
    passedChecks: (state.passedChecks ?? 0) + Number(hasPassed),
  };
}

function maintenanceProblemOf(target: string, state: BackupTargetState, work: TargetWork): Finding | [] {
  const { problem, failures = 0 } = state[work] ?? {};
  if (problem === undefined || isUnreached(state[work])) return [];
  // Maintenance often finds the lock of a restore, or of a host that has just died.
  if (['in-progress', 'cancelled'].includes(problem.code) && failures < ATTEMPTS_MAX) return [];
  const reason = fromDetail(problem);
  if (work === 'check' && isDamaged(state)) return { kind: 'backup.damaged', subject: target, message: reason };
  return {
    kind: `backup.${work}-failed`,
    subject: target,
    message: msg(work === 'prune' ? 'offsite.prune-failed' : 'offsite.check-failed', { target, reason }),
  };
}

/** Lists what is wrong with the targets. Each problem lasts until the next success. */
export const targetProblems = (view: CatalogView): Finding[] =>
  mapReadable(view.listReadable(targetRecords.prefix()), ({ value: target }) => {
    const state = targetStateOf(view, target.name);
    return [
      outageOf(view, target, state) ?? [],
      maintenanceProblemOf(target.name, state, 'check'),
      target.isAppendOnly ? [] : maintenanceProblemOf(target.name, state, 'prune'),
    ].flat();
  });
