import { msg } from '../../../../protocol/messages/message.ts';
import { operationKindName } from '../../../../protocol/operation-messages.ts';
import { formatBytes } from '../../../../protocol/units.ts';
import { catalogViewOf } from '../../../foundation/catalog/catalog.ts';
import { defineCommand } from '../../../foundation/catalog/core/command.ts';
import { meshResource } from '../../../foundation/catalog/core/permission.ts';
import { commandCheck } from '../../../foundation/catalog/extension-points.ts';
import { checkResumed } from '../../../foundation/hosts/core/outside-pause.ts';
import type { Implementations } from '../../../foundation/lib/extensions.ts';
import { operationKind } from '../../../foundation/operations/extension-points.ts';
import type { OffsiteApi } from './api.ts';
import { backupOperationKind } from './backup-operation-kind.ts';
import { TargetChecks } from './check-target.ts';
import { backupRecordsOf, describeBackup } from './core/backup-index.ts';
import { startOperation } from './core/decisions.ts';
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
import { offsiteResources } from './resources.ts';
import { offsiteRoutes } from './routes.ts';
import { runOperations } from './run-operations.ts';
import { runSchedule } from './run-schedule.ts';
import { runTasks } from './run-tasks.ts';

export type { OffsiteAdapters } from './deps.ts';

const startCommand = defineCommand('backup.start', {
  resource: meshResource,
  stewardKey: () => BACKUPS_STEWARD_KEY,
  references: ({ target }) => [backupScheduleRecord.key(), ...(target ? [targetRecords.key({ name: target })] : [])],
  decide: startOperation,
  event: ({ operation }) => ({
    kind: 'backup.requested',
    message: msg('offsite.event-requested', { operation: operationKindName(operation) }),
  }),
});

export const offsiteModule = {
  records: [targetStateRecords, taskRecords, backupRecords, pageRecords],
  resources: offsiteResources,
  commands: [startCommand],
  routes: [offsiteRoutes],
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
    openTarget: (...args) => checks.open(...args),
    checkHosts: (...args) => checks.checkHosts(...args),
    scanHostKey: (...args) => restic.scanHostKey(...args),
    leftOut: () => currentLeftOut(deps),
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
