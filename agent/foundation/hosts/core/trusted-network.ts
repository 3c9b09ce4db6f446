import { contains, gatewayOf } from '../../../../protocol/foundation/ipv4.ts';
import type { ContainerState } from '../../../../protocol/schemas/foundation/host.ts';
import type { WorkerAssignment } from '../../../../protocol/schemas/foundation/worker.ts';
import type { StoredSpec } from '../../../../protocol/schemas/workloads/version.ts';
import {
  expandTemplates,
  type TemplateHost,
  templateValuesOf,
} from '../../../../protocol/workloads/swarm-templates.ts';

/** Returns the part of a spec that decides a replica's place in the network. An assignment stores it, so it needs no version. */
export function assignedNetworkOf(
  spec: Pick<StoredSpec, 'networks' | 'networkMode' | 'hostname' | 'roles'>,
): NonNullable<WorkerAssignment['network']> {
  const { networks, networkMode, hostname, roles } = spec;
  return {
    ...(networks && { networks }),
    ...(networkMode && { networkMode }),
    ...(hostname && { hostname }),
    ...(roles && { roles: roles.map(({ name }) => name) }),
  };
}

/** Replaces what a worker says about a container's networks and names by what its assignment allows. */
export function withTrustedNetwork(
  reported: ContainerState,
  assignment: WorkerAssignment,
  host: TemplateHost & { readonly subnet: string | undefined },
): ContainerState {
  const { address, hostname, roles, lanAddress: _lan, networks: _networks, networkMode: _mode, ...other } = reported;
  const { network = { networkMode: 'none' } } = assignment;
  const { networks, networkMode } = network;
  const { subnet } = host;
  const isOwnAddress = address && subnet && contains(subnet, address) && address !== gatewayOf(subnet);
  const allowedName = network.hostname && expandTemplates(network.hostname, templateValuesOf(assignment, host));
  const held = roles?.filter(({ name }) => network.roles?.includes(name));
  return {
    ...other,
    ...(networks && { networks }),
    ...(networkMode && { networkMode }),
    ...(isOwnAddress && networkMode === undefined && { address }),
    ...(hostname && hostname === allowedName && { hostname }),
    ...(held?.[0] && { roles: held }),
  };
}
