import { msg, toDetail } from '../../../../protocol/messages/message.ts';
import { BACKUP_DETAIL_MAX } from '../../../../protocol/schemas/data/backup-manifest.ts';
import type { BackupStatus } from '../../../../protocol/schemas/data/offsite-backup.ts';
import {
  type BackupOperation,
  type BackupOperationRecord,
  isBackupOperation,
} from '../../../../protocol/schemas/foundation/operation.ts';
import { formatBytes } from '../../../../protocol/units.ts';
import { catalogViewOf } from '../../../foundation/catalog/catalog.ts';
import { commandCheck } from '../../../foundation/catalog/extension-points.ts';
import { checkResumed } from '../../../foundation/hosts/core/outside-pause.ts';
import type { Implementations } from '../../../foundation/lib/extensions.ts';
import { operationPresenter } from '../../../foundation/operations/extension-points.ts';
import { stewardField } from '../../../foundation/operations/steward-field.ts';
import type { OffsiteApi } from './api.ts';
import { TargetChecks } from './check-target.ts';
import { offsiteCommands } from './commands.ts';
import { backupRecordsOf, describeBackup, sumOf } from './core/backup-index.ts';
import { backupProblems, nextBackupMs, stateOf } from './core/schedule.ts';
import { keyOfVolume, openVolumesOf, tasksOf } from './core/tasks.ts';
import type { OffsiteDeps, OffsiteModuleDeps } from './deps.ts';
import { currentLeftOut } from './finish-backup.ts';
import { indexBackups } from './maintenance.ts';
import {
  BACKUPS_STEWARD_KEY,
  backupRecords,
  backupScheduleRecord,
  pageRecords,
  targetRecords,
  targetStateRecords,
  taskRecords,
} from './records.ts';
import { backupListRoutes, scheduleRoutes, targetRoutes } from './routes.ts';
import { runOperations } from './run-operations.ts';
import { runSchedule } from './run-schedule.ts';
import { runTasks } from './run-tasks.ts';

export type { OffsiteAdapters } from './deps.ts';

export const offsiteModule = {
  records: [targetRecords, backupScheduleRecord, targetStateRecords, taskRecords, backupRecords, pageRecords],
  commands: offsiteCommands,
  routes: [targetRoutes, scheduleRoutes, backupListRoutes],
  adds: {
    meshResumed: commandCheck('backup.start'),
    operationPresenter,
  },
};

/** Creates the services that back up the mesh to a restic repository, and maintain that repository. */
export function createOffsiteModule(base: OffsiteModuleDeps) {
  const deps: OffsiteDeps = { ...base, records: catalogViewOf(base.catalog) };
  const { records, restic, meshId } = deps;
  const checks = new TargetChecks(deps);
  runSchedule(deps);
  runOperations(deps);
  runTasks(deps);
  indexBackups(deps);
  deps.diskShortage.whileShort('agent', async () => {
    const bytes = await restic.clearCache();
    if (bytes > 0) deps.recordCleanup([msg('runtime.removed-backup-cache', { size: formatBytes(bytes) })]);
  });
  const offsite: OffsiteApi['offsite'] = {
    targets: () =>
      records.list(targetRecords.prefix()).map(({ value: { encryptedKeys: _hidden, ...target } }) => {
        const check = stateOf(records, target.name)['backup-check'];
        return { ...target, ...(check?.failures === 0 && { checkedAt: check.at }) };
      }),
    prepareTarget: (...args) => checks.prepare(...args),
    checkHosts: (...args) => checks.checkHosts(...args),
    scanHostKey: (...args) => restic.scanHostKey(...args),
    status: () => statusOf(deps),
    backups: ({ id }, mayRead) =>
      backupRecordsOf(records)
        .filter((record) => id === undefined || record.id === id)
        .flatMap((record) => describeBackup(records, record, meshId, mayRead) ?? []),
  };
  const adds: Implementations<typeof offsiteModule.adds> = {
    meshResumed: () => checkResumed(records),
    operationPresenter: (record) => (isBackupOperation(record) ? present(deps, record) : undefined),
  };
  return { api: { offsite }, adds };
}

function statusOf(deps: OffsiteDeps): BackupStatus {
  const { records, clock } = deps;
  const schedule = records.get(backupScheduleRecord.key());
  const nextMs = schedule ? nextBackupMs(records, schedule) : Infinity;
  return {
    ...(schedule && { schedule }),
    ...(nextMs < Infinity && { nextAt: new Date(nextMs).toISOString() }),
    leftOut: currentLeftOut(deps),
    problems: backupProblems(records, clock.nowMs()).map(({ message, ...problem }) => ({
      ...problem,
      ...toDetail(message, BACKUP_DETAIL_MAX),
    })),
  };
}

function present({ records, view }: OffsiteDeps, record: BackupOperationRecord): BackupOperation {
  const isRunning = record.state === 'running';
  const tasks = isRunning ? tasksOf(records, record.id) : [];
  const done = sumOf(
    tasks,
    (task) => task.wanted.length - openVolumesOf(task).length + Number(task.isDone && task.hostPath !== undefined),
  );
  return {
    ...record,
    ...stewardField(view, BACKUPS_STEWARD_KEY),
    done: isRunning ? Math.min(done, record.total) : record.phase === 'catalog' ? record.total : 0,
    active: tasks
      .filter((task) => !task.isDone && (task.hostPath !== undefined || openVolumesOf(task).length > 0))
      .map((task) => ({
        hostName: view.nameOf(task.hostId),
        name: task.hostPath ?? openVolumesOf(task).map(keyOfVolume)[0] ?? '',
        bytes: task.bytes,
      })),
  };
}
