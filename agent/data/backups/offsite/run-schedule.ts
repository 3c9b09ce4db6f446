import { limits } from '../../../../protocol/limits.ts';
import { isBackupOperation } from '../../../../protocol/schemas/foundation/operation.ts';
import type { Actor } from '../../../foundation/catalog/core/permission.ts';
import { watchRecords } from '../../../foundation/catalog/watch-records.ts';
import type { Result } from '../../../foundation/lib/controllers/controller.ts';
import { deadlineAfter } from '../../../foundation/lib/deadline-after.ts';
import { dueTimes, readSchedule } from './core/schedule.ts';
import type { OffsiteDeps } from './deps.ts';
import { whyNotPrune } from './maintenance.ts';
import { BACKUPS_STEWARD_KEY, backupScheduleRecord, targetRecords } from './records.ts';

const actor: Actor = { id: 'schedule', role: 'admin' };
const POSTPONE_MS = 5 * 60_000;

/** Starts the backups of the schedule, and the daily check and prune of its target, one at a time. */
export function runSchedule(deps: OffsiteDeps): void {
  const { controllers, catalog, records, runningOperations, commands, clock } = deps;
  controllers.define({
    name: 'backup-schedule',
    watches: [
      watchRecords(catalog, [backupScheduleRecord, targetRecords]),
      runningOperations.watch(isBackupOperation, ({ state }) => (state === 'running' ? [] : 'all')),
    ],
    stewardKey: () => BACKUPS_STEWARD_KEY,
    requires: ['synced', 'resumed'],
    async reconcile(_key, signal): Promise<Result> {
      const schedule = readSchedule(records);
      if (schedule === undefined || runningOperations.list(isBackupOperation).length > 0) return;
      const nowMs = clock.nowMs();
      const times = dueTimes(records, schedule).map(([kind, atMs]) => ({
        kind,
        atMs: kind === 'backup-prune' && atMs <= nowMs && whyNotPrune(deps) ? nowMs + POSTPONE_MS : atMs,
      }));
      const due = times.find(({ atMs }) => atMs <= nowMs);
      if (due === undefined) return { requeueAfterMs: Math.min(...times.map(({ atMs }) => atMs)) - nowMs };
      const command = {
        kind: 'backup.start',
        operation: due.kind,
        target: schedule.target,
        isScheduled: true,
      } as const;
      await commands.run(command, { actor, signal: AbortSignal.any([signal, deadlineAfter(limits.apiCommandMs)]) });
    },
  });
}
