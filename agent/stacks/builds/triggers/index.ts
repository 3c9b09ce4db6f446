import { catalogViewOf } from '../../../foundation/catalog/catalog.ts';
import type { BuildTriggersApi } from './api.ts';
import { webhookCommands } from './commands.ts';
import type { TriggersModuleDeps } from './deps.ts';
import { triggerRecords, webhookRecords } from './records.ts';
import { deliveryRoutes, webhookRoutes } from './routes.ts';
import { TriggerController } from './trigger-controller.ts';
import { createWebhooks } from './webhooks.ts';

export const buildTriggersModule = {
  records: [webhookRecords, triggerRecords],
  commands: webhookCommands,
  routes: [webhookRoutes, deliveryRoutes],
};

/** Creates the services that start builds after a push or a change of base, and deploy their images. */
export function createBuildTriggersModule(base: TriggersModuleDeps) {
  const deps = { ...base, records: catalogViewOf(base.catalog) };
  new TriggerController(deps);
  const api: BuildTriggersApi = { webhooks: createWebhooks(deps) };
  return { api };
}
