import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { catalogViewOf } from '../../../foundation/catalog/catalog.ts';
import { defineCommand } from '../../../foundation/catalog/core/command.ts';
import { commandHandler } from '../../../foundation/catalog/extension-points.ts';
import type { Implementations } from '../../../foundation/lib/extensions.ts';
import { backupRestoreTask } from '../../../storage/snapshots/tasks.ts';
import { stewardKeyOf, volumeRecords } from '../../../storage/volumes/records.ts';
import { stackRecords } from '../../../workloads/apps/records.ts';
import { submitWithStack } from '../../../workloads/apps/submit-with-stack.ts';
import type { OffsiteRestoreApi } from './api.ts';
import { restoreVolume } from './core/restore-volume.ts';
import type { OffsiteRestoreModuleDeps } from './deps.ts';
import { offsiteRestoreRecord } from './records.ts';
import { buildReport } from './report.ts';
import { restoreTask } from './restore-task.ts';
import { offsiteRestoreRoutes } from './routes.ts';
import { VolumeBackups } from './volume-backups.ts';
import { VolumeRestorer } from './volume-restorer.ts';

/** It trusts its `source`. Whatever builds the command must check that the caller may read that backup. */
const restoreCommand = defineCommand('volume.restore-backup', {
  action: 'snapshot.restore',
  resource: ({ stack }) => ({ type: 'stack', stack }),
  stewardKey: ({ stack }) => stewardKeyOf(stack),
  references: ({ stack, volume }) => [stackRecords.key(stack), volumeRecords.key(stack, volume)],
  decide: restoreVolume,
  event: ({ stack, volume, toHostId, source }, hostName) => ({
    kind: 'volume.restore-requested',
    message: msg('offsite-restore.event-restore', {
      volume: `${stack}/${volume}`,
      source: `${source.stack}/${source.volume}`,
      backup: source.backupId,
      host: hostName(toHostId),
    }),
    stack,
  }),
});

export const offsiteRestoreModule = {
  records: [offsiteRestoreRecord],
  commands: [restoreCommand],
  routes: [offsiteRestoreRoutes],
  adds: {
    restoreVolume: commandHandler('volume.restore-backup'),
  },
};

/** Creates the services that fill volumes from off-site backups, and that finish the restore of a whole mesh. */
export function createOffsiteRestoreModule(base: OffsiteRestoreModuleDeps) {
  const deps = { ...base, records: catalogViewOf(base.catalog) };
  const backups = new VolumeBackups(deps);
  const volumes = new VolumeRestorer(deps);
  deps.volumeTasks.serve(backupRestoreTask, (context) => restoreTask(deps, context));
  const offsiteRestore: OffsiteRestoreApi['offsiteRestore'] = {
    backupsOf: async (...args) =>
      (await backups.list(...args)).map(({ source, lostAfter }) => ({ ...source, ...(lostAfter && { lostAfter }) })),
    async sourceOf(query, stack, actor, signal) {
      if (query.stack !== stack) deps.access.authorize(actor, 'snapshot.export', { type: 'stack', stack: query.stack });
      const [found] = await backups.list(query, 1, actor, signal);
      const volume = `${query.stack}/${query.volume}`;
      if (found === undefined) throw new ShoalError('not-found', msg('offsite-restore.no-backup', { volume }));
      const { source, settings, lostAfter: earlier } = found;
      if (earlier === undefined || query.backup !== undefined) return { source, settings };
      throw new ShoalError(
        'conflict',
        msg('offsite-restore.latest-lacks-data', { volume, earlier, latest: source.backupId }),
      );
    },
    report: (signal) => buildReport(deps, volumes, signal),
  };
  const adds: Implementations<typeof offsiteRestoreModule.adds> = {
    restoreVolume: (command, context) => submitWithStack(deps, command, context),
  };
  return { api: { offsiteRestore }, adds };
}
