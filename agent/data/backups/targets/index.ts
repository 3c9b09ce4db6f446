import { msg } from '../../../../protocol/messages/message.ts';
import { catalogViewOf } from '../../../foundation/catalog/catalog.ts';
import { defineCommand } from '../../../foundation/catalog/core/command.ts';
import { meshResource } from '../../../foundation/catalog/core/permission.ts';
import { commandCheck } from '../../../foundation/catalog/extension-points.ts';
import { checkResumed } from '../../../foundation/hosts/core/outside-pause.ts';
import { problemCheck } from '../../../foundation/hosts/extension-points.ts';
import type { Implementations } from '../../../foundation/lib/extensions.ts';
import { operationKind } from '../../../foundation/operations/extension-points.ts';
import type { BackupsDeps, BackupsModuleDeps } from '../deps.ts';
import { targetRecords } from '../places/records.ts';
import { BACKUPS_STEWARD_KEY, targetStateRecords } from '../records.ts';
import type { TargetsApi } from './api.ts';
import { TargetChecks } from './check-target.ts';
import { maintenanceTitleOf, startMaintenance } from './core/decisions.ts';
import { targetProblems } from './core/target-state.ts';
import { indexBackups } from './index-backups.ts';
import { defineMaintenance, scheduleMaintenance } from './maintenance.ts';
import { targetResource } from './resources.ts';
import { targetRoutes } from './routes.ts';

const maintainCommand = defineCommand('backup-target.maintain', {
  resource: meshResource,
  stewardKey: () => BACKUPS_STEWARD_KEY,
  references: ({ target }) => [targetRecords.key({ name: target })],
  decide: startMaintenance,
  event: ({ work, target: name }) => ({
    kind: 'backup.requested',
    message: msg('offsite.event-requested', { operation: maintenanceTitleOf(work, name) }),
  }),
});

export const targetsModule = {
  records: [targetStateRecords],
  resources: [targetResource],
  commands: [maintainCommand],
  routes: [targetRoutes],
  adds: {
    problemCheck,
    meshResumed: commandCheck('backup-target.maintain'),
    prune: operationKind('backup-prune'),
    check: operationKind('backup-check'),
  },
};

/** Creates the services that test, list, check and prune the repositories of off-site backups. */
export function createTargetsModule(base: BackupsModuleDeps) {
  const deps: BackupsDeps = { ...base, records: catalogViewOf(base.catalog) };
  const { records, restic } = deps;
  const checks = new TargetChecks(deps);
  scheduleMaintenance(deps);
  indexBackups(deps);
  const targets: TargetsApi['targets'] = {
    open: (...args) => checks.open(...args),
    checkHosts: (...args) => checks.checkHosts(...args),
    scanHostKey: (...args) => restic.scanHostKey(...args),
  };
  const adds: Implementations<typeof targetsModule.adds> = {
    problemCheck: () => targetProblems(records),
    meshResumed: () => checkResumed(records),
    prune: defineMaintenance(deps, 'prune'),
    check: defineMaintenance(deps, 'check'),
  };
  return { api: { targets }, adds };
}
