import { isAlive } from '../../../protocol/foundation/host-status.ts';
import { fromDetail, msg } from '../../../protocol/messages/message.ts';
import type { CheckedState, Finding } from '../../foundation/hosts/extension-points.ts';
import { isAppInMaintenance } from '../../workloads/apps/problems.ts';
import type { NetworkHandle } from './network-extension.ts';

/** Finds the hosts whose network fails, and the roles that no replica of a running app has. */
export function* findNetworkProblems(state: CheckedState, network: Pick<NetworkHandle, 'apps'>): Generator<Finding> {
  for (const { hostId, name: host, status, record } of state.view.hosts()) {
    const { problem, isCutOff } = record?.network ?? {};
    if (!isAlive(status) || problem === undefined) continue;
    const message = msg(isCutOff ? 'problems.host-cut-off' : 'problems.host-network', { host });
    yield { kind: 'host.network', hostId, message, evidence: fromDetail(problem) };
  }
  for (const { stack, app, endpoints, roles = [] } of network.apps().values())
    for (const { name: role } of roles.filter((each) => endpoints.length > 0 && each.endpoints.length === 0)) {
      const message = msg('problems.role-vacant', { app: `${stack}/${app}`, role, dnsName: `${role}.${app}` });
      yield { kind: 'role.vacant', key: role, stack, app, message, isPlanned: isAppInMaintenance(stack, app, state) };
    }
}
