import { msg, toDetail } from '../../../../protocol/messages/message.ts';
import { BACKUP_DETAIL_MAX } from '../../../../protocol/schemas/data/backup-manifest.ts';
import type { BackupStatus } from '../../../../protocol/schemas/data/offsite-backup.ts';
import { formatBytes } from '../../../../protocol/units.ts';
import { catalogViewOf } from '../../../foundation/catalog/catalog.ts';
import { commandCheck } from '../../../foundation/catalog/extension-points.ts';
import { checkResumed } from '../../../foundation/hosts/core/outside-pause.ts';
import type { Implementations } from '../../../foundation/lib/extensions.ts';
import { operationKind } from '../../../foundation/operations/extension-points.ts';
import type { OffsiteApi } from './api.ts';
import { backupOperationKind } from './backup-operation-kind.ts';
import { TargetChecks } from './check-target.ts';
import { offsiteCommands } from './commands.ts';
import { backupRecordsOf, describeBackup } from './core/backup-index.ts';
import { backupProblems, nextBackupMs, stateOf } from './core/schedule.ts';
import type { OffsiteDeps, OffsiteModuleDeps } from './deps.ts';
import { currentLeftOut } from './finish-backup.ts';
import { indexBackups } from './maintenance.ts';
import {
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
    operations: operationKind('backup-run', 'backup-prune', 'backup-check'),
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
    operations: backupOperationKind(deps),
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
