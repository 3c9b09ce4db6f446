import { fromDetail, type Message, msg, toDetail } from '../../../../../protocol/messages/message.ts';
import { nextTick } from '../../../../../protocol/schedule.ts';
import { BACKUP_DETAIL_MAX } from '../../../../../protocol/schemas/data/backup-manifest.ts';
import type { BackupScheduleRecord } from '../../../../../protocol/schemas/data/backup-schedule.ts';
import type { BackupOperationKind, BackupTargetState } from '../../../../../protocol/schemas/data/offsite-backup.ts';
import type { Problem } from '../../../../../protocol/schemas/foundation/common.ts';
import type { BackupOperationRecord } from '../../../../../protocol/schemas/foundation/operation.ts';
import type { Schedule } from '../../../../../protocol/schemas/workloads/schedule.ts';
import { type CatalogView, timestamp, type Write } from '../../../../foundation/catalog/core/verdict.ts';
import { outsidePauseOf, resumedAtMs } from '../../../../foundation/hosts/core/outside-pause.ts';
import { backupScheduleRecord, targetRecords, targetStateRecords } from '../records.ts';

const HOUR_MS = 3_600_000;
const MAINTENANCE_MS = 24 * HOUR_MS;
const RETRY_MS = HOUR_MS / 3;
const ATTEMPTS_MAX = 4;
const MISSED_MS = HOUR_MS;
/** A daily check reads one of this many parts of the data. */
export const CHECK_PARTS = 30;

/** How many backups each rule of the retention keeps. */
export type BackupRetention = Readonly<Record<'last' | 'daily' | 'weekly' | 'monthly', number>>;

/** The setting `backup-schedule`, in the form in which it is evaluated. */
interface BackupSchedule {
  readonly target: string;
  readonly schedule: Schedule;
  readonly keep: BackupRetention;
  readonly hostPaths: readonly { readonly host: string; readonly path: string }[];
  readonly updatedAt: string;
}

export const scheduleOf = (record: BackupScheduleRecord): BackupSchedule => ({
  target: record.target ?? '',
  schedule: { expression: record.schedule, timeZone: record.timeZone },
  keep: { last: record.keepLast, daily: record.keepDaily, weekly: record.keepWeekly, monthly: record.keepMonthly },
  hostPaths: (record.hostPaths ?? []).map((text) => ({
    host: text.slice(0, text.indexOf(':')),
    path: text.slice(text.indexOf(':') + 1),
  })),
  updatedAt: record.updatedAt,
});

export function readSchedule(view: CatalogView): BackupSchedule | undefined {
  const record = view.get(backupScheduleRecord.key());
  return record && scheduleOf(record);
}

export const stateOf = (view: CatalogView, target: string): BackupTargetState =>
  view.get(targetStateRecords.key(target)) ?? {};
export const stateWrite = (view: CatalogView, target: string, change: BackupTargetState): Write => ({
  key: targetStateRecords.key(target),
  value: { ...stateOf(view, target), ...change },
});

/** True from a failed check until one of all data has passed. */
export const isDamaged = (state: BackupTargetState): boolean => state['backup-check']?.problem?.code === 'conflict';

/** Returns the first tick for which no backup has been started. However many have passed, one backup makes up for them. */
export function nextBackupMs(view: CatalogView, { target, schedule, updatedAt }: BackupSchedule): number {
  const sinceMs = Math.max(
    Date.parse(updatedAt),
    Date.parse(stateOf(view, target).scheduledAt ?? updatedAt),
    resumedAtMs(view),
  );
  return nextTick(schedule, sinceMs) ?? Infinity;
}

/** Returns when each kind of operation is due, the most important first. Failures are retried a few times. */
export function dueTimes(view: CatalogView, schedule: BackupSchedule): [BackupOperationKind, number][] {
  const state = stateOf(view, schedule.target);
  const retryMs = (kind: BackupOperationKind) => {
    const { at = '', failures = 0, problem } = state[kind] ?? {};
    const isRetried =
      failures > 0 && failures < ATTEMPTS_MAX && !['backup-partial', 'cancelled'].includes(problem?.code ?? '');
    return isRetried ? Date.parse(at) + RETRY_MS : Infinity;
  };
  const maintenanceMs = (kind: BackupOperationKind) => {
    if (state['backup-run'] === undefined || isDamaged(state)) return Infinity;
    const last = state[kind];
    return last === undefined ? 0 : Math.min(retryMs(kind), Date.parse(last.at) + MAINTENANCE_MS);
  };
  const isAppendOnly = view.get(targetRecords.key({ name: schedule.target }))?.isAppendOnly;
  return [
    ['backup-run', Math.min(nextBackupMs(view, schedule), retryMs('backup-run'))],
    ['backup-check', maintenanceMs('backup-check')],
    ['backup-prune', isAppendOnly ? Infinity : maintenanceMs('backup-prune')],
  ];
}

/** Returns the write that remembers how an operation has ended. A user's cancellation of their own operation is no failure. */
export function outcomeWrites(
  view: CatalogView,
  operation: BackupOperationRecord,
  problem: Problem | undefined,
  nowMs: number,
): Write[] {
  const { kind, target, isScheduled } = operation;
  const state = stateOf(view, target);
  const isStillDamaged = kind === 'backup-check' && problem !== undefined && isDamaged(state);
  if (
    isStillDamaged ||
    (problem?.code === 'cancelled' && !isScheduled) ||
    view.get(targetRecords.key({ name: target })) === undefined
  )
    return [];
  const outcome = {
    at: timestamp({ nowMs }),
    failures: problem ? (state[kind]?.failures ?? 0) + 1 : 0,
    ...(problem && { problem: { code: problem.code, ...toDetail(fromDetail(problem), BACKUP_DETAIL_MAX) } }),
  };
  const hasPassed = kind === 'backup-check' && problem === undefined;
  return [
    stateWrite(view, target, { [kind]: outcome, ...(hasPassed && { passedChecks: (state.passedChecks ?? 0) + 1 }) }),
  ];
}

export interface BackupProblem {
  readonly kind: `backup.${'missed' | 'failed' | 'partial' | 'damaged' | 'prune-failed' | 'check-failed'}`;
  readonly target: string;
  readonly message: Message;
}

/** Lists what is wrong with the backups. Each problem lasts until the next success. */
export function backupProblems(view: CatalogView, nowMs: number): BackupProblem[] {
  const problems: BackupProblem[] = [];
  const schedule = readSchedule(view);
  if (schedule !== undefined && outsidePauseOf(view) === undefined) {
    const [{ target }, dueMs] = [schedule, nextBackupMs(view, schedule)];
    if (nowMs - dueMs > MISSED_MS)
      problems.push({
        kind: 'backup.missed',
        target,
        message: msg('offsite.missed', { target, at: timestamp({ nowMs: dueMs }) }),
      });
  }
  for (const { name: target, isAppendOnly } of view.list(targetRecords.prefix()).map(({ value }) => value)) {
    const state = stateOf(view, target);
    const add = (
      kind: BackupOperationKind,
      describe: (reason: Message, code: string) => Omit<BackupProblem, 'target'>,
    ) => {
      const { problem, failures = 0 } = state[kind] ?? {};
      // Maintenance often finds the lock of a restore, or of a host that has just died.
      const isPassing =
        kind !== 'backup-run' && ['in-progress', 'cancelled'].includes(problem?.code ?? '') && failures < ATTEMPTS_MAX;
      if (problem !== undefined && !isPassing)
        problems.push({ target, ...describe(fromDetail(problem), problem.code) });
    };
    add('backup-run', (reason, code) =>
      code === 'backup-partial'
        ? { kind: 'backup.partial', message: reason }
        : { kind: 'backup.failed', message: msg('offsite.failed', { target, reason }) },
    );
    add('backup-check', (reason) =>
      isDamaged(state)
        ? { kind: 'backup.damaged', message: reason }
        : { kind: 'backup.check-failed', message: msg('offsite.check-failed', { target, reason }) },
    );
    if (!isAppendOnly)
      add('backup-prune', (reason) => ({
        kind: 'backup.prune-failed',
        message: msg('offsite.prune-failed', { target, reason }),
      }));
  }
  return problems;
}
