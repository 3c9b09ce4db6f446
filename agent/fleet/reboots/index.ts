import { catalogViewOf } from '../../foundation/catalog/catalog.ts';
import type { Implementations } from '../../foundation/lib/extensions.ts';
import { operationKind } from '../../foundation/operations/extension-points.ts';
import type { RebootsApi } from './api.ts';
import { rebootCommands, windowResource } from './commands.ts';
import type { RebootsModuleDeps } from './deps.ts';
import { holdHosts } from './hold-hosts.ts';
import { planReboot } from './plan-reboot.ts';
import { rebootHosts } from './reboot-hosts.ts';
import { lastWindowRecord } from './records.ts';
import { rebootRoutes } from './routes.ts';
import { serveMachine } from './serve-machine.ts';
import { watchWindow } from './watch-window.ts';

export type { RebootsAdapters } from './serve-machine.ts';

export const rebootsModule = {
  records: [lastWindowRecord],
  resources: [windowResource],
  commands: rebootCommands,
  routes: [rebootRoutes],
  adds: { reboot: operationKind('reboot') },
};

/** Creates the services that upgrade and reboot hosts one at a time. */
export function createRebootsModule(base: RebootsModuleDeps) {
  const deps = { ...base, records: catalogViewOf(base.catalog) };
  serveMachine(deps);
  holdHosts(deps);
  watchWindow(deps);
  const api: RebootsApi = { planReboot: (request) => planReboot(deps, request) };
  const adds: Implementations<typeof rebootsModule.adds> = {
    reboot: rebootHosts(deps),
  };
  return { api, adds };
}
