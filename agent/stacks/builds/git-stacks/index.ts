import { catalogViewOf } from '../../../foundation/catalog/catalog.ts';
import { gitStackRecords, pushRecords } from '../../deploys/git-records.ts';
import type { GitStacksApi } from './api.ts';
import { registerCommandHandlers } from './command-handlers.ts';
import { gitStackCommands } from './commands.ts';
import { deployPushes } from './deploy-pushes.ts';
import type { GitStackHooks, GitStacksModuleDeps } from './deps.ts';
import { createGitStacks } from './git-stacks.ts';
import { gitStackRoutes, stackWebhookRoutes } from './routes.ts';
import { watchHeads } from './watch-heads.ts';
import { createStackWebhooks } from './webhooks.ts';

export const gitStacksModule = {
  records: [gitStackRecords, pushRecords],
  commands: gitStackCommands,
  routes: [gitStackRoutes, stackWebhookRoutes],
};

/** Creates the services that deploy each new commit of a repository as one revision of a stack. */
export function createGitStacksModule(base: GitStacksModuleDeps) {
  const hooks: GitStackHooks = {};
  const deps = { ...base, hooks, records: catalogViewOf(base.catalog) };
  deployPushes(deps);
  watchHeads(deps);
  const api: GitStacksApi = { gitStacks: createGitStacks(deps), stackWebhooks: createStackWebhooks(deps) };
  registerCommandHandlers(deps, api.gitStacks);
  return { services: { gitStackHooks: hooks }, api };
}
