import type { Digest } from '../../../protocol/digest.ts';
import { IN_MESH } from '../../../protocol/schemas/data/backups/stored-data.ts';
import { catalogViewOf } from '../../foundation/catalog/catalog.ts';
import { valuesUnder } from '../../foundation/catalog/core/values-under.ts';
import { commandCheck, commandHandler, commandPreparation } from '../../foundation/catalog/extension-points.ts';
import { checkResumed } from '../../foundation/hosts/core/outside-pause.ts';
import type { Implementations } from '../../foundation/lib/extensions.ts';
import { operationKind } from '../../foundation/operations/extension-points.ts';
import type { StepScope } from '../../foundation/operations/step-scope.ts';
import { NO_TIMEOUT } from '../../foundation/operations/steps.ts';
import { imageUses } from '../../images/registry/extension-points.ts';
import { backupRecords } from '../../storage/archives/records.ts';
import type { BackupsApi } from './api.ts';
import { backupCommandDefinitions } from './commands.ts';
import { listBackupsFor } from './core/list-backups.ts';
import type { AnyBackup } from './core/places.ts';
import type { BackupOrder } from './core/plan-backup.ts';
import type { BackupsDeps, BackupsModuleDeps } from './deps.ts';
import { backupDeletionRecords } from './records.ts';
import { backupRoutes } from './routes.ts';
import { scheduleOf } from './schedules/core/schedules.ts';
import { backUpStack } from './take/back-up-stack.ts';
import { defineBackup } from './take/backup-operation.ts';
import { serveCopyTasks } from './take/copy-tasks.ts';
import { openImageBlobs, type readImageBlobs } from './targets/manifests.ts';
import { applyDeletions, followTransfers } from './update-records.ts';

export const backupsModule = {
  records: [backupDeletionRecords],
  commands: backupCommandDefinitions,
  routes: [backupRoutes],
  adds: {
    backUp: operationKind('backup'),
    meshResumed: commandCheck('backup.create'),
    authorizeCommand: commandPreparation,
    addMeshId: commandHandler('backup.delete'),
    imageUses,
  },
};

/** The service `backups`. */
export interface Backups {
  /** Takes and records the backup of a stack, as an inner step of another operation. */
  take(step: StepScope, order: BackupOrder & { readonly stack: string; readonly id: string }): Promise<void>;
  /** Yields those of some image blobs that the targets of a backup have. The caller verifies each. */
  openImageBlobs(
    record: Pick<AnyBackup, 'manifest'>,
    digests: Iterable<Digest>,
    signal: AbortSignal,
  ): ReturnType<typeof readImageBlobs>;
}

/** Creates the services that take, list and delete backups. */
export function createBackupsModule(base: BackupsModuleDeps) {
  const deps: BackupsDeps = { ...base, records: catalogViewOf(base.catalog) };
  const { records, access, runner, meshId } = deps;
  serveCopyTasks(deps);
  applyDeletions(deps);
  followTransfers(deps);

  const backups: Backups = {
    take: (outer, order) =>
      outer.step('back-up-stack', (step) => backUpStack({ ...order, deps, step, failed: [] }, order.stack), NO_TIMEOUT),
    openImageBlobs: (...args) => openImageBlobs(deps, ...args),
  };
  const list: BackupsApi['backups']['list'] = (filter, viewer) =>
    listBackupsFor(records, filter, viewer, { meshId, holdersOf: (record) => deps.places.holdersOf(record) });
  const adds: Implementations<typeof backupsModule.adds> = {
    backUp: defineBackup(deps),
    meshResumed: ({ stack, places = scheduleOf(records, stack).places }) => {
      if (places.some((place) => place !== IN_MESH)) checkResumed(records);
    },
    async authorizeCommand(sent, { actor }) {
      if (sent.kind !== 'backup.create' && sent.kind !== 'volume.create' && sent.kind !== 'volume.update') return;
      const words = sent.kind === 'backup.create' ? sent.command : sent.backupCommand;
      if (words?.length && sent.stack) access.authorize(actor, 'shell.open', { type: 'stack', stack: sent.stack });
    },
    addMeshId: (sent, context) => runner.submit({ ...sent, meshId }, context),
    *imageUses() {
      for (const { places, images } of valuesUnder(records, backupRecords.prefix()))
        if (places.includes(IN_MESH))
          yield* images.map(({ repository, digest }) => ({
            image: repository,
            resolvedImage: `${repository}@${digest}`,
          }));
    },
  };
  return { services: { backups }, api: { backups: { list } }, adds };
}
