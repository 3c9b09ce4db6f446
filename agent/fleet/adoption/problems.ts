import { isAlive } from '../../../protocol/foundation/host-status.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { RouteRecord } from '../../../protocol/schemas/traffic/route.ts';
import type { CheckedState, Finding } from '../../foundation/hosts/extension-points.ts';
import { runningOperationsOf, stackOf } from '../../foundation/operations/core/locks.ts';
import { adoptedProjectRecords } from '../../stacks/deploys/records.ts';
import { adoptionsOn, hasApps, isKept, neededNetworksOf, readAdoptionHost } from './core/adoptions.ts';

/** Finds old containers that were started again or left stopped, and apps that their neighbours cannot reach. */
export function* findAdoptionProblems({ records, view }: CheckedState): Generator<Finding> {
  for (const { value: adoption } of records.listReadable(adoptedProjectRecords.prefix())) {
    const { id, stack, hostId, hostName: host, project } = adoption;
    for (const { container, at, ...restart } of readAdoptionHost(records, hostId).restarts)
      if (restart.id === id) {
        const message = msg('adoption.restarted', { container, host, stack });
        const action = { operation: 'removeOldContainers', params: { stack } } as const;
        const lastResort = { message: msg('problems.remove-old-containers'), action };
        yield { kind: 'adoption.old-container', stack, key: `${container} ${at}`, at, message, lastResort };
      }
    if (runningOperationsOf(records).some((operation) => stackOf(operation) === stack)) continue;
    if (isKept(adoption) && !hasApps(records, stack))
      yield { kind: 'adoption.unfinished', stack, message: msg('adoption.unfinished', { project, host, stack }) };
    for (const { app } of isAlive(view.host(hostId)?.status) ? adoption.sharedNetworks : []) {
      const networks = neededNetworksOf(records, adoption, app);
      const containers = view.containersOf(stack, app);
      if (networks.length > 0 && containers.length > 0 && containers.every((each) => each.hostId !== hostId))
        yield { kind: 'adoption.cut-off', stack, app, message: msg('adoption.cut-off', { app, host, networks }) };
    }
  }
}

/** Finds the hosts on which an old proxy keeps the ingress from serving the names of other stacks. */
export function* findProxyProblems(
  { records, view }: CheckedState,
  routes: () => readonly RouteRecord[],
): Generator<Finding> {
  for (const hostId of view.memberIds()) {
    const { proxy } = readAdoptionHost(records, hostId);
    if (proxy?.isStopped !== false) continue;
    const behind = adoptionsOn(records, hostId).map(({ stack }) => stack);
    const count = routes().filter((route) => (route.host ?? route.default) && !behind.includes(route.stack)).length;
    const message = msg('adoption.proxy-has-ports', { proxy: proxy.container.name, host: view.nameOf(hostId), count });
    if (count > 0) yield { kind: 'adoption.proxy', hostId, message };
  }
}
