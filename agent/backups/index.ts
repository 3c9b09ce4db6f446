import { ShoalError } from '../../protocol/errors.ts';
import { msg } from '../../protocol/messages/message.ts';
import { isRestoreWaiting } from '../apps/core/restore-pause.ts';
import { adoptionRecords, restoreRecord } from '../apps/records.ts';
import { catalogViewOf } from '../catalog/catalog.ts';
import { defineCommand } from '../catalog/core/command.ts';
import { meshResource } from '../catalog/core/permission.ts';
import { refuse } from '../catalog/core/verdict.ts';
import type { BackupsApi } from './api.ts';
import { restoreStatus } from './core/adoption.ts';
import { type ExportDeps, exportBackup } from './export-backup.ts';
import { RestoreController, type RestoreControllerDeps } from './restore-controller.ts';
import { backupRoutes } from './routes.ts';

const finishCommand = defineCommand('restore.finish', {
  action: 'restore.finish',
  resource: meshResource,
  stewardKey: () => restoreRecord.key(),
  references: () => [],
  decide(_command, view) {
    const key = restoreRecord.key();
    const restore = view.get(key);
    if (restore === undefined) return refuse('conflict', msg('backups.not-restored'));
    return { ok: true, writes: [{ key, value: { ...restore, isWaiting: false } }], body: {}, primaryKey: key };
  },
  event: () => ({ kind: 'restore.finished', message: msg('backups.event-finished') }),
});

export const backupsModule = {
  records: [restoreRecord, adoptionRecords],
  commands: [finishCommand],
  routes: [backupRoutes],
};

/** Their operations would hang while the controllers are paused. */
const schedulingCommands = [
  'app.deploy',
  'app.scale',
  'app.undeploy',
  'app.rollback',
  'app.restart',
  'app.delete',
  'stack.deploy',
  'stack.delete',
  'host.drain',
  'volume.move',
] as const;

/** Creates the export of backups, and the controller that runs only in a restored mesh. */
export function createBackupsModule(deps: ExportDeps & RestoreControllerDeps) {
  const { catalog, runner, view } = deps;
  const records = catalogViewOf(catalog);
  new RestoreController(deps);
  for (const kind of schedulingCommands)
    runner.check(kind, () => {
      if (isRestoreWaiting(records)) throw new ShoalError('conflict', msg('backups.waiting'));
    });
  const api: BackupsApi = {
    exportBackup: (options, signal) => exportBackup(deps, options, signal),
    restoreStatus: () => restoreStatus(records, view.containers()),
  };
  return { api };
}
