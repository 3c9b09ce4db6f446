import { msg } from '../../../../protocol/messages/message.ts';
import { catalogViewOf } from '../../../foundation/catalog/catalog.ts';
import { defineCommand } from '../../../foundation/catalog/core/command.ts';
import { commandHandler } from '../../../foundation/catalog/extension-points.ts';
import type { Implementations } from '../../../foundation/lib/extensions.ts';
import { SharedLimit } from '../../../foundation/lib/shared-limit.ts';
import { repositoryResource } from '../../../images/registry/core/image-access.ts';
import { pushImage } from '../../../images/registry/core/images.ts';
import { repositoryRecords } from '../../../images/registry/records.ts';
import { deployStack } from '../../../stacks/deploys/core/stacks.ts';
import { restoreSource } from '../../../stacks/deploys/extension-points.ts';
import { stackRecords } from '../../../workloads/apps/records.ts';
import { fillFromBackup } from '../offsite-restore/restore-task.ts';
import type { StackBackupsApi } from './api.ts';
import { backupsOf } from './core/saved-stack.ts';
import type { StackBackupsModuleDeps } from './deps.ts';
import { planRestore } from './plan-restore.ts';
import { restoreImage } from './restore-image.ts';
import { backupListRoutes, stackBackupRoutes } from './routes.ts';

/** Each plan runs restic. */
const PLANS_MAX = 4;

/** Both trust their content. Whatever builds them must check that the caller may read that backup. */
const commands = [
  defineCommand('stack.restore', {
    action: 'stack.deploy',
    resource: ({ stack }) => ({ type: 'stack', stack }),
    stewardKey: ({ stack }) => stackRecords.key(stack),
    references: ({ stack }) => [stackRecords.key(stack)],
    decide: (command, view, context) =>
      deployStack({ ...command, kind: 'stack.deploy', isRollback: false }, view, context, 'stack-deploy', {
        copiesData: true,
      }),
    event: ({ stack }) => ({
      kind: 'stack.restore',
      message: msg('stack-backups.event-restore', { stack }),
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
    event: ({ repository }) => ({ kind: 'image.restored', message: msg('stack-backups.event-image', { repository }) }),
  }),
];

export const stackBackupsModule = {
  commands,
  routes: [backupListRoutes, stackBackupRoutes],
  adds: {
    restoreImage: commandHandler('image.restore'),
    fillFromBackup: restoreSource('backup'),
  },
};

/** Creates the services that restore one stack from an off-site backup. */
export function createStackBackupsModule(base: StackBackupsModuleDeps) {
  const deps = { ...base, records: catalogViewOf(base.catalog) };
  const { records, meshId, access } = deps;
  const plans = new SharedLimit('backup-lookups', PLANS_MAX, { adminSlots: 1 });
  const stackBackups: StackBackupsApi['stackBackups'] = {
    list: (stack, actor) => [...backupsOf(records, { stack, meshId }, actor)],
    async plan(stack, request, context) {
      using _slot = plans.take(access.tenantOf(context.actor, stack));
      return (await planRestore(deps, stack, request, context)).plan;
    },
    async command(stack, request, context) {
      using _slot = plans.take(access.tenantOf(context.actor, stack));
      return await (await planRestore(deps, stack, request, context)).command();
    },
  };
  const adds: Implementations<typeof stackBackupsModule.adds> = {
    restoreImage: (command, context) => restoreImage(deps, command, context),
    fillFromBackup: ({ backup }, ...rest) => fillFromBackup(deps, backup, ...rest),
  };
  return { api: { stackBackups }, adds };
}
