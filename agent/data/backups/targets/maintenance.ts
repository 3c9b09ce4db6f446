import { ShoalError } from '../../../../protocol/errors.ts';
import { limits } from '../../../../protocol/limits.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { TargetWork } from '../../../../protocol/schemas/data/backups/maintenance.ts';
import { isSequential } from '../../../../protocol/schemas/foundation/operation.ts';
import type { Actor } from '../../../foundation/catalog/core/permission.ts';
import { requireReadable } from '../../../foundation/catalog/core/reading.ts';
import { type Refused, refuse } from '../../../foundation/catalog/core/verdict.ts';
import { watchRecords } from '../../../foundation/catalog/watch-records.ts';
import { deadlineAfter } from '../../../foundation/lib/deadline-after.ts';
import { findStep } from '../../../foundation/operations/core/steps.ts';
import { defineOperation, type OperationKind } from '../../../foundation/operations/operation-kind.ts';
import { LONG_TIMEOUT } from '../../../foundation/operations/steps.ts';
import { backupRecords, meshBackupRecords } from '../../../storage/archives/records.ts';
import { backupsIn } from '../core/backups.ts';
import { maintenanceOperations, runningBackups } from '../core/operations.ts';
import { type BackupsDeps, openTarget, storeEach } from '../deps.ts';
import { targetRecords } from '../places/records.ts';
import { BACKUPS_STEWARD_KEY, backupDeletionRecords, targetStateRecords } from '../records.ts';
import { schedulesUsing } from '../schedules/core/schedules.ts';
import { meshScheduleRecord, scheduleRecords } from '../schedules/records.ts';
import { unlistWhere } from '../update-records.ts';
import { sortLogSnapshots } from '../wal/core/offsite-log.ts';
import { walArchiveRecords } from '../wal/records.ts';
import { openRepository } from './check-target.ts';
import { operationOnTarget, refusePrune } from './core/decisions.ts';
import { lastReachedAt } from './core/outages.ts';
import { planPrune } from './core/plan-prune.ts';
import { maintenanceDueMs, stateAfter, targetStateOf } from './core/target-state.ts';
import { syncIndex } from './index-backups.ts';

/** A daily check reads one of this many parts of the data. */
const CHECK_PARTS = 30;
/** The upload of a database's log may still hold a lock. No new one starts during the maintenance. */
const UPLOAD_WAIT = { attempts: 12, delayMs: 5_000 };
const POSTPONE_MS = 5 * 60_000;
const stepNames = { prune: 'prune-repository', check: 'check-repository' } as const;
const actor: Actor = { id: 'schedule', role: 'admin' };

/** Returns why nothing may be deleted now. The other side of a partition has its own steward. */
function whyNotPrune({ view, records }: BackupsDeps, target: string): Refused | undefined {
  if (!view.conditions().majority) return refuse('in-progress', msg('offsite.no-majority'));
  // Another steward may have started a backup at the same time. One that knows of the prune waits before it opens the target.
  const writing = runningBackups(records).find(
    ({ steps }) => findStep(steps, `open-target ${target}`)?.state === 'done',
  );
  return writing ? refuse('in-progress', msg('offsite.busy', { id: writing.id })) : refusePrune(records, target);
}

/** Frees the space of deleted and unfinished backups. */
async function prune(deps: BackupsDeps, target: string, signal: AbortSignal): Promise<void> {
  const { restic, records, meshId, clock } = deps;
  const deletions = records.list(backupDeletionRecords.prefix(target));
  const deletedIds = new Set(deletions.map(({ value }) => value.id));
  const snapshots = await syncIndex(deps, target, signal);
  const refused = whyNotPrune(deps, target);
  if (refused !== undefined) throw new ShoalError(refused.code, refused.codedDetail);
  const { repository } = openTarget(deps, target);
  requireReadable(records, backupRecords, meshBackupRecords);
  const known = backupsIn(records, target);
  const { kept, replaced } = sortLogSnapshots(records, snapshots, target, meshId);
  const others = snapshots.filter(({ id }) => !kept.has(id) && !replaced.has(id));
  const { manifests, data } = planPrune(others, { meshId, known, deletedIds, nowMs: clock.nowMs() });
  await unlistWhere(deps, (place, id) => place === target && deletedIds.has(id));
  await restic.forget(repository, manifests, signal);
  await restic.forget(repository, [...data, ...replaced], signal);
  await storeEach(deps, deletions, ({ key }) => ({ key, value: undefined }));
  await restic.prune(repository, signal);
}

/** Defines the prune or the check of a target. A scheduled check reads the next part of its data, and a user's check reads all. */
export const defineMaintenance = (deps: BackupsDeps, work: TargetWork): OperationKind =>
  defineOperation(maintenanceOperations[work], {
    stewardKey: () => BACKUPS_STEWARD_KEY,
    plan: ({ input: { target } }) => [`open-target ${target}`, stepNames[work]],
    retry: ({ input: { target } }) => ({ kind: 'backup-target.maintain', target, work }),
    async run(op) {
      const { records, restic, clock } = deps;
      const { target, isScheduled } = op.input;
      op.atEnd((ended) => {
        // A user's cancellation of their own operation is no failure.
        if (ended.problem?.code === 'cancelled' && !isScheduled) return [];
        if (records.get(targetRecords.key({ name: target })) === undefined) return [];
        return [
          {
            key: targetStateRecords.key(target),
            value: stateAfter(targetStateOf(records, target), work, ended, clock.nowMs()),
          },
        ];
      });
      await op.step(`open-target ${target}`, ({ signal }) => openRepository(deps, target, false, signal));
      await op.step(
        stepNames[work],
        ({ signal }) => {
          if (work === 'prune') return prune(deps, target, signal);
          const parts = isScheduled ? CHECK_PARTS : 1;
          const { passedChecks = 0 } = targetStateOf(records, target);
          return restic.check(openTarget(deps, target).repository, 1 + (passedChecks % parts), parts, signal);
        },
        {
          ...LONG_TIMEOUT,
          retry: ({ code }, attempt) =>
            code === 'in-progress' &&
            attempt <= UPLOAD_WAIT.attempts &&
            deps.catalog.keys(walArchiveRecords.prefix()).length > 0
              ? UPLOAD_WAIT.delayMs
              : undefined,
        },
      );
    },
  });

/** Checks each target that a schedule writes to once a day. It prunes those, and the ones from which a backup was deleted. */
export function scheduleMaintenance(deps: BackupsDeps): void {
  const { controllers, catalog, records, runningOperations, commands, clock, meshId } = deps;
  controllers.define({
    name: 'backup-maintenance',
    watches: [
      watchRecords(catalog, [
        targetRecords,
        targetStateRecords,
        backupDeletionRecords,
        scheduleRecords,
        meshScheduleRecord,
      ]),
      runningOperations.watch(isSequential, ({ kind, state }) =>
        state !== 'running' && kind.startsWith('backup') ? 'all' : [],
      ),
    ],
    keys: () => records.listReadable(targetRecords.prefix()).map(({ value }) => value.name),
    stewardKey: () => BACKUPS_STEWARD_KEY,
    requires: ['synced', 'resumed'],
    async reconcile(target, signal) {
      const record = records.get(targetRecords.key({ name: target }));
      if (record === undefined || operationOnTarget(records, target) !== undefined) return;
      const state = targetStateOf(records, target);
      const reachedAt = lastReachedAt(records, record, state);
      const nowMs = clock.nowMs();
      const isInUse =
        schedulesUsing(records, target) && backupsIn(records, target).some((each) => each.meshId === meshId);
      const hasGarbage =
        !record.isAppendOnly && (isInUse || catalog.keys(backupDeletionRecords.prefix(target)).length > 0);
      const checkMs = isInUse ? maintenanceDueMs(state, 'check', reachedAt) : Infinity;
      const pruneMs = hasGarbage
        ? Math.max(maintenanceDueMs(state, 'prune', reachedAt), whyNotPrune(deps, target) ? nowMs + POSTPONE_MS : 0)
        : Infinity;
      const dueMs = Math.min(checkMs, pruneMs);
      if (dueMs > nowMs) return { requeueAfterMs: dueMs < Infinity ? dueMs - nowMs : undefined };
      await commands.run(
        { kind: 'backup-target.maintain', target, work: checkMs <= nowMs ? 'check' : 'prune', isScheduled: true },
        { actor, signal: AbortSignal.any([signal, deadlineAfter(limits.apiCommandMs)]) },
      );
      return undefined;
    },
  });
}
