import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { catalogViewOf } from '../../../foundation/catalog/catalog.ts';
import { commandCheck, commandHandler } from '../../../foundation/catalog/extension-points.ts';
import type { Implementations } from '../../../foundation/lib/extensions.ts';
import { operationKind } from '../../../foundation/operations/extension-points.ts';
import { stackEmptyCheck } from '../../../workloads/apps/extension-points.ts';
import { gitStackRecords, pushRecords } from '../../deploys/git-records.ts';
import type { GitStacksApi } from './api.ts';
import { cleanUpPushes } from './clean-up-pushes.ts';
import { confirmPush, deleteGitStack, putGitStack } from './command-handlers.ts';
import { gitStackCommands } from './commands.ts';
import { deployPush } from './deploy-push.ts';
import type { GitStacksModuleDeps } from './deps.ts';
import { createGitStacks } from './git-stacks.ts';
import { gitStackRoutes } from './routes.ts';

export const gitStacksModule = {
  records: [gitStackRecords, pushRecords],
  commands: gitStackCommands,
  routes: [gitStackRoutes],
  adds: {
    putGitStack: commandHandler('git-stack.put'),
    deleteGitStack: commandHandler('git-stack.delete'),
    confirmPush: commandHandler('git-stack.confirm'),
    secretNotInUse: commandCheck('secret.delete'),
    stackNotConnected: stackEmptyCheck,
    push: operationKind('push'),
  },
};

/** Creates the services that deploy each new commit of a repository to a stack. */
export function createGitStacksModule(base: GitStacksModuleDeps) {
  const deps = { ...base, records: catalogViewOf(base.catalog) };
  cleanUpPushes(deps);
  const api: GitStacksApi = { gitStacks: createGitStacks(deps) };
  const stackOf = (stack: string) => deps.records.get(gitStackRecords.key(stack));
  const adds: Implementations<typeof gitStacksModule.adds> = {
    putGitStack: (command, context) => putGitStack(deps, command, context),
    deleteGitStack: (command, context) => deleteGitStack(deps, command, context),
    confirmPush: (command, context) => confirmPush(deps, api.gitStacks, command, context),
    secretNotInUse: ({ stack, secret }) => {
      const gitStack = stackOf(stack);
      if (gitStack?.settings.auth?.secret === secret && gitStack.pin === undefined)
        throw new ShoalError('conflict', msg('pushes.secret-in-use', { stack }));
    },
    stackNotConnected: (stack) => {
      if (stackOf(stack)) throw new ShoalError('conflict', msg('pushes.stack-in-use', { stack }));
    },
    push: deployPush(deps),
  };
  return { api, adds };
}
