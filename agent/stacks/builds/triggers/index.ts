import { catalogViewOf } from '../../../foundation/catalog/catalog.ts';
import { triggerRecords, webhookRecords } from '../../deploys/trigger-records.ts';
import type { BuildTriggersApi } from './api.ts';
import { webhookCommands } from './commands.ts';
import type { TriggersModuleDeps } from './deps.ts';
import { deliveryRoutes, webhookRoutes } from './routes.ts';
import { watchSubjects } from './watch-subjects.ts';
import { createWebhooks } from './webhooks.ts';

export const buildTriggersModule = {
  records: [webhookRecords, triggerRecords],
  commands: webhookCommands,
  routes: [webhookRoutes, deliveryRoutes],
};

/** Creates the watcher of git stacks and build definitions, and their webhooks. */
export function createBuildTriggersModule(base: TriggersModuleDeps) {
  const deps = { ...base, records: catalogViewOf(base.catalog) };
  watchSubjects(deps);
  const api: BuildTriggersApi = { webhooks: createWebhooks(deps) };
  return { api };
}
