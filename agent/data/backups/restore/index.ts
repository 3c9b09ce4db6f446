import { ShoalError } from '../../../../protocol/errors.ts';
import { operationName } from '../../../../protocol/foundation/operation-messages.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { Command } from '../../../../protocol/schemas/commands.ts';
import type { RestoreRecord } from '../../../../protocol/schemas/data/backups/restore-operation.ts';
import { catalogViewOf } from '../../../foundation/catalog/catalog.ts';
import { defineCommand } from '../../../foundation/catalog/core/command.ts';
import { commandCheck, commandHandler } from '../../../foundation/catalog/extension-points.ts';
import type { Implementations } from '../../../foundation/lib/extensions.ts';
import { SharedLimit } from '../../../foundation/lib/shared-limit.ts';
import { operationKind } from '../../../foundation/operations/extension-points.ts';
import { repositoryResource } from '../../../images/registry/core/image-access.ts';
import { pushImage } from '../../../images/registry/core/images.ts';
import { repositoryRecords } from '../../../images/registry/records.ts';
import { stewardKeyOf, volumeRecords } from '../../../storage/volumes/records.ts';
import { restoreHolding, runningRestoreOf } from '../../../workloads/apps/core/restore-holds.ts';
import { stackRecords } from '../../../workloads/apps/records.ts';
import { tableOperation } from '../drills/core/decisions.ts';
import { DRILLS_STEWARD_KEY } from '../drills/records.ts';
import type { RestoresApi } from './api.ts';
import { startFileRestore } from './core/files.ts';
import { startRestore } from './core/start-restore.ts';
import type { RestoreModuleDeps } from './deps.ts';
import { defineFileRestore } from './file/restore-file.ts';
import { restoreChunkRecords } from './records.ts';
import { restoreImage } from './restore-image.ts';
import { restoreRoutes } from './routes.ts';
import { defineRestore } from './run-restore.ts';
import { restorableTables } from './table/list-tables.ts';
import { defineTableRestore } from './table/restore-table.ts';

/** Each plan reads an archive, and may run restic. */
const PLANS_MAX = 4;

/** They trust their content. Whatever builds them must check that the caller may read that backup. */
const commands = [
  defineCommand('backup.restore', {
    resource: ({ stack }) => ({ type: 'stack', stack }),
    stewardKey: ({ stack }) => stewardKeyOf(stack),
    references: ({ stack, volumes }) => [
      stackRecords.key(stack),
      ...volumes.flatMap(({ stack, volume }) => [stackRecords.key(stack), volumeRecords.key(stack, volume)]),
    ],
    decide: startRestore,
    event: ({ stack, volumes }) => ({
      kind: 'backup.restore',
      message: msg('restores.event-restore', { stack, count: volumes.length }),
      stack,
    }),
  }),
  defineCommand('table.restore', {
    action: 'backup.restore',
    resource: ({ stack }) => ({ type: 'stack', stack }),
    stewardKey: () => DRILLS_STEWARD_KEY,
    references: ({ stack }) => [stackRecords.key(stack)],
    decide({ kind: _, stack, ...input }, view, context) {
      const title = msg('operation-kinds.table-restore', { stack });
      const locks = [tableOperation.kind];
      return tableOperation.start({ stack, subject: { type: 'stack' }, title, locks, input }, view, context);
    },
    event: ({ stack, table }) => ({ kind: 'backup.restore', message: msg('tables.event', { stack, table }), stack }),
  }),
  defineCommand('file.restore', {
    action: 'backup.restore',
    resource: ({ stack }) => ({ type: 'stack', stack }),
    stewardKey: ({ stack }) => stewardKeyOf(stack),
    references: ({ stack, volume }) => [stackRecords.key(stack), volumeRecords.key(stack, volume)],
    decide: startFileRestore,
    event: ({ stack, volume }) => ({
      kind: 'backup.restore',
      message: msg('restores.event-file', { volume: `${stack}/${volume}` }),
      stack,
    }),
  }),
  defineCommand('image.restore', {
    action: 'image.push',
    resource: ({ repository }) => repositoryResource(repository),
    stewardKey: ({ repository }) => repositoryRecords.key(repository),
    references: () => [],
    // Only plans decide it. Its handler sends `image.push` instead.
    decide: (command, view, context) => pushImage({ ...command, kind: 'image.push' }, view, context),
    event: ({ repository }) => ({ kind: 'image.restored', message: msg('restores.event-image', { repository }) }),
  }),
];

export const restoreModule = {
  records: [restoreChunkRecords],
  commands,
  routes: [restoreRoutes],
  adds: {
    restore: operationKind('restore'),
    restoreTable: operationKind('table-restore'),
    restoreFile: operationKind('volume-file-restore'),
    restoreImage: commandHandler('image.restore'),
    stackNotRestoring: commandCheck(
      'stack.deploy',
      'stack.delete',
      'stack.undelete',
      'stack.rename',
      'stack.start',
      'stack.stop',
      'stack.restart',
    ),
    appNotRestoring: commandCheck('app.deploy', 'app.rollback', 'app.restart', 'app.scale', 'app.undeploy'),
  },
};

/** Creates the services that restore a stack from a backup, in place or as a fork. */
export function createRestoreModule(base: RestoreModuleDeps) {
  const deps = { ...base, records: catalogViewOf(base.catalog) };
  const { records, access } = deps;
  const plans = new SharedLimit('backup-lookups', PLANS_MAX, { adminSlots: 1 });
  // The planner needs the Compose loader, which most agents never load.
  const planner = () => import('./plan-restore.ts');
  const restores: RestoresApi['restores'] = {
    async plan(stack, request, context) {
      using _slot = plans.take(access.tenantOf(context.actor, stack));
      return await (await planner()).planRestore(deps, stack, request, context);
    },
    async command(stack, request, context) {
      using _slot = plans.take(access.tenantOf(context.actor, stack));
      return await (await planner()).restoreCommand(deps, stack, request, context);
    },
    tables: (stack, source, context) => restorableTables(deps, stack, source, context),
  };
  const checkIsOwn = (command: Command, restore: RestoreRecord | undefined) => {
    if (restore === undefined || deps.senderOf(command)?.id === restore.id) return;
    throw new ShoalError('in-progress', msg('operations.locked', { id: restore.id, title: operationName(restore) }));
  };
  const adds: Implementations<typeof restoreModule.adds> = {
    restore: defineRestore(deps),
    restoreTable: defineTableRestore(deps, restores),
    restoreFile: defineFileRestore(deps),
    restoreImage: (command, context) => restoreImage(deps, command, context),
    stackNotRestoring: (command) => checkIsOwn(command, runningRestoreOf(records, command.stack)),
    appNotRestoring: (command) => checkIsOwn(command, restoreHolding(records, command.stack, command.app)),
  };
  return { api: { restores }, adds };
}
