import { contains, gatewayOf } from '../../../../protocol/foundation/ipv4.ts';
import { address, cidr, port } from './literals.ts';
import { defaultRoleOf, inRole, type NetworkApp, type NetworkState } from './network-state.ts';
import { activeEndpoints, appsByKey, namedEndpoints } from './ruleset.ts';

/** The connections that must not outlive a change of state. The rules see only the first packet of a connection. */
export interface StaleFlows {
  /** Each is the arguments of one `conntrack -D`. */
  readonly filters: readonly string[];
  /** This host's own sockets to these subnets are closed, so that the proxy does not wait on pooled connections. */
  readonly subnets: readonly string[];
  /**
   * Like `filters`, for the connections whose server is gone or has lost its role. Their clients are reset too, because a
   * client that waits for a response sends nothing that could be refused.
   */
  readonly resets?: readonly string[];
}

/**
 * Returns the connections to forget after a change. TCP connections to a removed endpoint continue, which lets it drain,
 * unless they were made to a role that only one replica has. A container whose volume has failed over is no longer in the state.
 */
export function staleFlows(before: NetworkState, after: NetworkState): StaleFlows {
  const subnets = removed(reachableSubnets, before, after).map(cidr);
  const owners = new Map(after.containers.map((container) => [container.address, container.id]));
  const containers = before.containers.filter(({ isHostMode }) => !isHostMode);
  const freed = containers.filter((old) => owners.get(old.address) !== old.id).map((old) => old.address);
  const lost = containers.map((old) => old.address).filter((old) => subnets.some((subnet) => contains(subnet, old)));
  const dead = new Set([...freed, ...lost, ...subnets.map(gatewayOf)]);
  const withdrawn = removed(endpointAddresses, before, after).filter((old) => !dead.has(old));
  const changedForwards = udpForwards(before).symmetricDifference(udpForwards(after));
  const { resets, filters: ofRoles } = staleRoleFlows(before, after);
  for (const old of dead) resets.push(`--reply-src ${address(old)}`);
  const filters = [
    ...ofRoles,
    ...freed.filter((old) => contains(before.subnet, old)).map((old) => `--orig-src ${address(old)}`),
    ...withdrawn.map((old) => `-p udp --dst-nat --reply-src ${address(old)}`),
    // A flow that began before its port was forwarded would never be translated.
    ...[...changedForwards].map((forward) => `-p udp --orig-port-dst ${port(Number.parseInt(forward, 10))}`),
  ];
  return { filters: [...new Set(filters)], subnets, ...(resets.length > 0 && { resets }) };
}

/** The address of an app that has or gets a default role counts as a role without a name. */
function rolesOf(app: NetworkApp, next: NetworkApp | undefined) {
  const own = { name: undefined, address: app.address, isShared: false, endpoints: namedEndpoints(app) };
  return [...(app.roles ?? []), ...((defaultRoleOf(app) ?? defaultRoleOf(next)) ? [own] : [])];
}

function staleRoleFlows(before: NetworkState, after: NetworkState) {
  const resets: string[] = [];
  const filters: string[] = [];
  const apps = appsByKey(after);
  for (const [key, app] of appsByKey(before))
    for (const { name, address: own, isShared, endpoints } of rolesOf(app, apps.get(key))) {
      const kept = inRole(apps.get(key), name)?.endpoints.map((endpoint) => endpoint.address) ?? [];
      const forwards = before.portForwards.filter(({ appKey, role }) => appKey === key && role === name);
      for (const old of endpoints.filter((endpoint) => !kept.includes(endpoint.address))) {
        const toOld = `--reply-src ${address(old.address)}`;
        filters.push(`-p udp --dst-nat ${toOld}`);
        if (isShared) continue;
        if (own !== undefined) resets.push(`-p tcp --orig-dst ${address(own)} ${toOld}`);
        for (const forward of forwards)
          if (forward.protocol === 'tcp')
            resets.push(`-p tcp --dst-nat --orig-port-dst ${port(forward.port)} ${toOld}`);
      }
    }
  return { resets, filters };
}

const removed = (valuesOf: (state: NetworkState) => Set<string>, before: NetworkState, after: NetworkState) => [
  ...valuesOf(before).difference(valuesOf(after)),
];

const reachableSubnets = ({ peers }: NetworkState): Set<string> =>
  new Set(peers.filter(({ isLost }) => !isLost).map(({ subnet }) => subnet));

const endpointAddresses = ({ apps }: NetworkState): Set<string> =>
  new Set(apps.flatMap(namedEndpoints).map((endpoint) => endpoint.address));

/** Describes each UDP forward that has an endpoint, starting with its port. */
function udpForwards(state: NetworkState): Set<string> {
  const apps = appsByKey(state);
  return new Set(
    state.portForwards
      .filter(
        ({ protocol, appKey, role }) =>
          protocol === 'udp' && activeEndpoints(inRole(apps.get(appKey), role)).length > 0,
      )
      .map((forward) => `${forward.port} ${forward.appKey} ${forward.targetPort} ${forward.role} ${forward.address}`),
  );
}
