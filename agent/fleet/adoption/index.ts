import { ShoalError } from '../../../protocol/errors.ts';
import { isUp } from '../../../protocol/foundation/host-status.ts';
import { msg } from '../../../protocol/messages/message.ts';
import { catalogViewOf } from '../../foundation/catalog/catalog.ts';
import { commandCheck } from '../../foundation/catalog/extension-points.ts';
import { problemCheck } from '../../foundation/hosts/extension-points.ts';
import type { Implementations } from '../../foundation/lib/extensions.ts';
import { operationKind } from '../../foundation/operations/extension-points.ts';
import { runningOperationOf } from '../../stacks/deploys/core/stacks.ts';
import { adoptedProjectRecords } from '../../stacks/deploys/records.ts';
import { webPortsTaken } from '../../traffic/ingress/extension-points.ts';
import { outsideNetworks } from '../../traffic/network/extension-points.ts';
import { stackEmptyCheck } from '../../workloads/apps/extension-points.ts';
import { adoptedSettings, beforeContainerStart, hostRule } from '../../workloads/runtime/extension-points.ts';
import { AdoptedHost } from './adopted-host.ts';
import { adoptionCommands } from './commands.ts';
import { isBeingUndone, isKept, neededNetworksOf, readAdoption } from './core/adoptions.ts';
import { defineEarlyChecks } from './define-early-checks.ts';
import type { AdoptionModuleDeps } from './deps.ts';
import { dropReplacedAdoptions } from './drop-replaced-adoptions.ts';
import { Neighbours } from './neighbours.ts';
import { defineAdoptionOperations } from './operations.ts';
import { findAdoptionProblems, findProxyProblems } from './problems.ts';
import { adoptionHostRecords } from './records.ts';
import { type AdoptionApi, adoptionRoutes } from './routes.ts';

export const adoptionModule = {
  records: [adoptedProjectRecords, adoptionHostRecords],
  commands: adoptionCommands,
  routes: [adoptionRoutes],
  adds: {
    adopt: operationKind('stack-adopt'),
    undo: operationKind('adoption-undo'),
    finish: operationKind('adoption-finish'),
    stackHasNoOldContainers: stackEmptyCheck,
    removalHasNoOldContainers: commandCheck('stack.delete'),
    staysWithNeighbours: hostRule,
    oldContainersStopped: beforeContainerStart,
    adoptedSettings,
    outsideNetworks,
    oldProxyHasPorts: webPortsTaken,
    problemCheck,
  },
};

/** Creates the services that replace a host's own containers with stacks. */
export function createAdoptionModule(base: AdoptionModuleDeps) {
  const records = catalogViewOf(base.catalog);
  const deps = { ...base, records };
  const host = new AdoptedHost(deps);
  const neighbours = new Neighbours(deps, host);
  defineEarlyChecks(deps);
  dropReplacedAdoptions(deps);
  const api: AdoptionApi = {
    adoptions: {
      list: () =>
        records
          .listReadable(adoptedProjectRecords.prefix())
          .flatMap(({ value }) => (isKept(value) ? value : []))
          .map(({ stack, project, hostId, hostName, createdAt, downtimeMs, containers }) => ({
            stack,
            project,
            hostId,
            hostName,
            createdAt,
            ...(downtimeMs !== undefined && { downtimeMs }),
            containers: containers.map(({ name }) => name),
          })),
      prepare: async (...args) => (await import('./plan-adoption.ts')).planAdoption(deps, ...args),
    },
  };
  const requireNoOldContainers = (stack: string) => {
    if (isKept(readAdoption(records, stack))) throw new ShoalError('conflict', msg('adoption.kept', { stack }));
  };
  const adds: Implementations<typeof adoptionModule.adds> = {
    ...defineAdoptionOperations(deps, host, neighbours),
    stackHasNoOldContainers: requireNoOldContainers,
    removalHasNoOldContainers({ stack }) {
      if (!isBeingUndone(records, stack)) requireNoOldContainers(stack);
    },
    staysWithNeighbours({ stack, app }, hostId) {
      const adoption = readAdoption(records, stack);
      if (adoption === undefined || adoption.hostId === hostId) return undefined;
      const { id, hostName } = adoption;
      if (runningOperationOf(records, stack)?.id === id) return msg('adoption.starts-here', { host: hostName });
      const networks = neededNetworksOf(records, adoption, app);
      const isLost = !isUp(deps.view.host(adoption.hostId)?.status);
      return networks.length === 0 || isLost ? undefined : msg('adoption.stays-here', { host: hostName, networks });
    },
    oldContainersStopped: async ({ stack }, signal) =>
      readAdoption(records, stack) ? host.keepStopped(signal) : undefined,
    adoptedSettings: (identity) => neighbours.sharedBy(identity),
    outsideNetworks: neighbours,
    oldProxyHasPorts: () => host.state.proxy?.isStopped === false,
    problemCheck: (state) => [...findAdoptionProblems(state), ...findProxyProblems(state, deps.servedRoutes)],
  };
  return { api, adds };
}
