import { catalogViewOf } from '../../foundation/catalog/catalog.ts';
import type { Implementations } from '../../foundation/lib/extensions.ts';
import { operationPresenter } from '../../foundation/operations/extension-points.ts';
import { stewardField } from '../../foundation/operations/steward-field.ts';
import type { RebootsApi } from './api.ts';
import { rebootCommands } from './commands.ts';
import { isFinished } from './core/advance-reboot.ts';
import { comingWindow } from './core/decisions.ts';
import { isReboot, type RebootsModuleDeps } from './deps.ts';
import { driveReboots, holdHosts } from './drive-reboot.ts';
import { planReboot } from './plan-reboot.ts';
import { latestRebootRecord, rebootWindowRecord } from './records.ts';
import { rebootRoutes } from './routes.ts';
import { serveMachine } from './serve-machine.ts';
import { watchWindow } from './watch-window.ts';

export type { RebootsAdapters } from './serve-machine.ts';

export const rebootsModule = {
  records: [latestRebootRecord, rebootWindowRecord],
  commands: rebootCommands,
  routes: [rebootRoutes],
  adds: { operationPresenter },
};

/** Creates the services that upgrade and reboot hosts one at a time. */
export function createRebootsModule(base: RebootsModuleDeps) {
  const deps = { ...base, records: catalogViewOf(base.catalog) };
  serveMachine(deps);
  driveReboots(deps);
  holdHosts(deps);
  watchWindow(deps);
  const api: RebootsApi = {
    planReboot: (request) => planReboot(deps, request),
    rebootWindow(window = deps.records.get(rebootWindowRecord.key())) {
      const coming = window && comingWindow(window, deps.clock.nowMs());
      return {
        ...(window && { window }),
        ...(coming && { opensAt: coming.opensAt }),
        isOpen: coming?.isOpen ?? false,
      };
    },
  };
  const adds: Implementations<typeof rebootsModule.adds> = {
    operationPresenter: (record) =>
      isReboot(record)
        ? {
            ...record,
            ...stewardField(deps.view, latestRebootRecord.key()),
            done: record.steps.filter(isFinished).length,
            total: record.steps.length,
          }
        : undefined,
  };
  return { api, adds };
}
