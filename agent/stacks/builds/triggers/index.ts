import { catalogViewOf } from '../../../foundation/catalog/catalog.ts';
import type { Implementations } from '../../../foundation/lib/extensions.ts';
import { isDeployedByBuild } from '../../deploys/extension-points.ts';
import type { BuildTriggersApi } from './api.ts';
import { webhookCommands } from './commands.ts';
import { deploysImageTo } from './core/deploy-target.ts';
import type { TriggersModuleDeps } from './deps.ts';
import { triggerRecords, webhookRecords } from './records.ts';
import { deliveryRoutes, webhookRoutes } from './routes.ts';
import { TriggerController } from './trigger-controller.ts';
import { createWebhooks } from './webhooks.ts';

export const buildTriggersModule = {
  records: [webhookRecords, triggerRecords],
  commands: webhookCommands,
  routes: [webhookRoutes, deliveryRoutes],
  adds: { isDeployedByBuild },
};

/** Creates the services that start builds after a push or a change of base, and deploy their images. */
export function createBuildTriggersModule(base: TriggersModuleDeps) {
  const deps = { ...base, records: catalogViewOf(base.catalog) };
  new TriggerController(deps);
  const api: BuildTriggersApi = { webhooks: createWebhooks(deps) };
  const adds: Implementations<typeof buildTriggersModule.adds> = {
    isDeployedByBuild: deploysImageTo,
  };
  return { api, adds };
}
