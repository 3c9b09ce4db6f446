import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { catalogViewOf } from '../../../foundation/catalog/catalog.ts';
import { defineCommand } from '../../../foundation/catalog/core/command.ts';
import { meshResource } from '../../../foundation/catalog/core/permission.ts';
import { accept, refuse, timestamp } from '../../../foundation/catalog/core/verdict.ts';
import { commandCheck } from '../../../foundation/catalog/extension-points.ts';
import { checkResumed, outsidePauseOf } from '../../../foundation/hosts/core/outside-pause.ts';
import { problemCheck } from '../../../foundation/hosts/extension-points.ts';
import { outsidePauseRecord } from '../../../foundation/hosts/records.ts';
import type { Implementations } from '../../../foundation/lib/extensions.ts';
import { isRestoreWaiting } from '../../../workloads/apps/core/restore-pause.ts';
import { rejoinRecords, restoreRecord } from '../../../workloads/apps/records.ts';
import type { MeshRestoreApi } from './api.ts';
import { restoreStatus } from './core/match-containers.ts';
import type { MeshRestoreModuleDeps } from './deps.ts';
import { findRestoreProblems } from './problems.ts';
import { offsiteRestoreRecord } from './records.ts';
import { buildReport } from './report.ts';
import { RestoreController } from './restore-controller.ts';
import { meshRestoreRoutes } from './routes.ts';
import { VolumeRestorer } from './volume-restorer.ts';

const finishCommand = defineCommand('restore.finish', {
  resource: meshResource,
  stewardKey: () => restoreRecord.key(),
  references: () => [],
  decide(_command, view) {
    const key = restoreRecord.key();
    const restore = view.get(key);
    if (restore === undefined) return refuse('conflict', msg('backups.not-restored'));
    return accept({}, { key, value: { ...restore, isWaiting: false } });
  },
  event: () => ({ kind: 'restore.finished', message: msg('backups.event-finished') }),
});

const resumeCommand = defineCommand('restore.resume', {
  action: 'restore.finish',
  resource: meshResource,
  stewardKey: () => restoreRecord.key(),
  references: () => [],
  decide(_command, view, context) {
    const key = outsidePauseRecord.key();
    const pause = outsidePauseOf(view);
    if (pause === undefined) return refuse('conflict', msg('offsite-restore.not-paused'));
    return accept({}, { key, value: { ...pause, resumedAt: timestamp(context) } });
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
  'backup.restore',
  'stack.fork',
  'stack.rename',
  'stack.delete',
  'stack.undelete',
  'stack.restart',
  'host.drain',
  'volume.move',
] as const;

export const meshRestoreModule = {
  records: [restoreRecord, rejoinRecords, outsidePauseRecord, offsiteRestoreRecord],
  commands: [finishCommand, resumeCommand],
  routes: [meshRestoreRoutes],
  adds: {
    problemCheck,
    restoreFinished: commandCheck(...schedulingCommands),
    meshResumed: commandCheck(...pausedCommands),
  },
};

/** Creates the controllers that run only in a restored mesh, and its report. */
export function createMeshRestoreModule(base: MeshRestoreModuleDeps) {
  const deps = { ...base, records: catalogViewOf(base.catalog) };
  const { records, view } = deps;
  new RestoreController(deps);
  const volumes = new VolumeRestorer(deps);
  const api: MeshRestoreApi = {
    restoreReport: (signal) => buildReport(deps, volumes, signal),
    restoreStatus: () => ({
      ...restoreStatus(records, view.containers()),
      ...(records.get(outsidePauseRecord.key()) && { hasReport: true }),
    }),
  };
  const adds: Implementations<typeof meshRestoreModule.adds> = {
    problemCheck: findRestoreProblems,
    restoreFinished: () => {
      if (isRestoreWaiting(records)) throw new ShoalError('conflict', msg('backups.waiting'));
    },
    meshResumed: () => checkResumed(records),
  };
  return { api, adds };
}
