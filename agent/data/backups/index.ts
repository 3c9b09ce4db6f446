import { ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import { catalogViewOf } from '../../foundation/catalog/catalog.ts';
import { defineCommand } from '../../foundation/catalog/core/command.ts';
import { meshResource } from '../../foundation/catalog/core/permission.ts';
import { refuse, timestamp } from '../../foundation/catalog/core/verdict.ts';
import { commandCheck } from '../../foundation/catalog/extension-points.ts';
import { checkResumed, outsidePauseOf } from '../../foundation/hosts/core/outside-pause.ts';
import { outsidePauseRecord } from '../../foundation/hosts/records.ts';
import type { Implementations } from '../../foundation/lib/extensions.ts';
import { isRestoreWaiting } from '../../workloads/apps/core/restore-pause.ts';
import { adoptionRecords, restoreRecord } from '../../workloads/apps/records.ts';
import type { BackupsApi } from './api.ts';
import { restoreStatus } from './core/adoption.ts';
import { type ExportDeps, exportBackup } from './export-backup.ts';
import { RestoreController, type RestoreControllerDeps } from './restore-controller.ts';
import { backupRoutes } from './routes.ts';

const finishCommand = defineCommand('restore.finish', {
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

const resumeCommand = defineCommand('restore.resume', {
  action: 'restore.finish',
  resource: meshResource,
  stewardKey: () => restoreRecord.key(),
  references: () => [],
  decide(_command, view, context) {
    const [key, pause] = [outsidePauseRecord.key(), outsidePauseOf(view)];
    if (pause === undefined) return refuse('conflict', msg('offsite-restore.not-paused'));
    return {
      ok: true,
      writes: [{ key, value: { ...pause, resumedAt: timestamp(context) } }],
      body: {},
      primaryKey: key,
    };
  },
  event: () => ({ kind: 'restore.resumed', message: msg('offsite-restore.event-resumed') }),
});

/** Paused controllers would carry these out, so their callers would wait without a reason. */
const pausedCommands = [
  'git-stack.put',
  'git-stack.push',
  'git-stack.confirm',
  'build.start',
  'build.rerun',
  'previews.refresh',
  'preview.approve',
] as const;

/** Their operations would hang while the controllers are paused. */
const schedulingCommands = [
  'app.deploy',
  'app.scale',
  'app.undeploy',
  'app.rollback',
  'app.restart',
  'app.delete',
  'stack.deploy',
  'stack.restore',
  'stack.fork',
  'stack.delete',
  'host.drain',
  'volume.move',
] as const;

export const backupsModule = {
  records: [restoreRecord, adoptionRecords, outsidePauseRecord],
  commands: [finishCommand, resumeCommand],
  routes: [backupRoutes],
  adds: { restoreFinished: commandCheck(...schedulingCommands), meshResumed: commandCheck(...pausedCommands) },
};

/** Creates the export of backups, and the controller that runs only in a restored mesh. */
export function createBackupsModule(deps: ExportDeps & RestoreControllerDeps) {
  const { catalog, view } = deps;
  const records = catalogViewOf(catalog);
  new RestoreController(deps);
  const api: BackupsApi = {
    exportBackup: (options, signal) => exportBackup(deps, options, signal),
    restoreStatus: () => ({
      ...restoreStatus(records, view.containers()),
      ...(records.get(outsidePauseRecord.key()) && { hasReport: true }),
    }),
  };
  const adds: Implementations<typeof backupsModule.adds> = {
    restoreFinished: () => {
      if (isRestoreWaiting(records)) throw new ShoalError('conflict', msg('backups.waiting'));
    },
    meshResumed: () => checkResumed(records),
  };
  return { api, adds };
}
