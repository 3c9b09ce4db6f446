import { gatewayOf } from '../../../../protocol/foundation/ipv4.ts';
import type { ContainerState } from '../../../../protocol/schemas/foundation/host.ts';
import {
  DEFAULT_NETWORK,
  type NetworkAttachment,
  type SubnetRecord,
} from '../../../../protocol/schemas/traffic/network.ts';
import type { App } from '../../../../protocol/schemas/workloads/app.ts';
import type { RoleSpec, StoredSpec } from '../../../../protocol/schemas/workloads/version.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import { compareText } from '../../../foundation/lib/core/order.ts';
import { hasForkLimit } from '../../../workloads/apps/core/stacks.ts';
import { readVersion } from '../../../workloads/apps/core/versions.ts';
import { networkRecords } from '../records.ts';
import { linkNetworkPrefixOf } from './database-links.ts';
import { policyOf } from './egress-policy.ts';
import type { NetworkApp, NetworkContainer, Peer } from './network-state.ts';
import { type Locality, preferZone } from './prefer-zone.ts';
import { holdersOf } from './role-holders.ts';
import { mixedVersionsOf, splitTraffic } from './traffic-split.ts';

/** The fields of a container that decide its place in the network. */
export type AttachedContainer = Pick<
  ContainerState,
  | 'id'
  | 'stack'
  | 'app'
  | 'appUid'
  | 'cluster'
  | 'replica'
  | 'version'
  | 'address'
  | 'networks'
  | 'networkMode'
  | 'hostname'
  | 'phase'
  | 'wanted'
  | 'ready'
  | 'roles'
>;

/** A container counts as running from `starting` on, so that its names work from its first moment. */
function phaseOf({ phase, wanted, ready }: AttachedContainer): NetworkContainer['phase'] {
  const isUp = phase === 'starting' || phase === 'running' || phase === 'paused';
  if ((ready && phase === 'running') || (isUp && wanted === 'running')) return undefined;
  return isUp || phase === 'stopping' || phase === 'removing' ? 'stopping' : 'stopped';
}

/** A host that holds a subnet. */
export interface NetworkHost {
  readonly allocation: SubnetRecord;
  /** The address of its underlay interface. */
  readonly address: string | undefined;
  /**
   * - `up`: its containers get traffic.
   * - `standby`: its agent, engine or tunnel is down or its record is outdated, but the host responds. Its containers get traffic only if their app has no others.
   * - `lost`: it does not respond, and its containers get no traffic.
   */
  readonly condition: 'up' | 'standby' | 'lost';
  /** Undefined until the host has reported its labels. */
  readonly zone?: string | undefined;
  readonly isWorker?: boolean;
}

/** Returns the name of a network that is unique in the mesh. */
export const qualifiedName = (stack: string, name: string): string =>
  name === DEFAULT_NETWORK ? `${stack}/${name}` : name;

/** Returns the networks that a spec joins, by the names used in the spec. */
export const attachmentsOf = ({
  networks,
  networkMode,
}: Pick<StoredSpec, 'networks' | 'networkMode'>): readonly NetworkAttachment[] =>
  networkMode === undefined ? (networks ?? [{ name: DEFAULT_NETWORK }]) : [];

/** Checks whether a container can connect to one on these networks. In host mode, it reaches all of them. */
export const canSendTo = (sender: AttachedContainer, networks: readonly string[]): boolean =>
  sender.networkMode === 'host' ||
  networks.some((name) => name.startsWith(linkNetworkPrefixOf(sender.appUid))) ||
  attachmentsOf(sender).some(({ name }) => networks.includes(qualifiedName(sender.stack, name)));

/** Returns the networks of all versions of an app that are deployed or being replaced, by the names used in their specs. */
export function deployedAttachments(catalog: CatalogView, app: App): readonly NetworkAttachment[] {
  const numbers = new Set(
    app.deployments.flatMap(({ version, rollout }) =>
      rollout === undefined ? [version] : [version, rollout.from.version],
    ),
  );
  const all = [...numbers].flatMap((number) => {
    const version = readVersion(catalog, app, number);
    return version === undefined ? [] : attachmentsOf(version.spec);
  });
  return [...Map.groupBy(all, (attachment) => attachment.name)]
    .sort(([a], [b]) => compareText(a, b))
    .map(([network, same]) => {
      const aliases = [...new Set(same.flatMap((attachment) => attachment.aliases ?? []))].sort();
      return aliases.length === 0 ? { name: network } : { name: network, aliases };
    });
}

/**
 * Returns the roles of all versions of an app that are deployed or being replaced. It is undefined if that is not known, because a
 * version has not reached this member.
 */
export function deployedRoles(catalog: CatalogView, app: App): readonly RoleSpec[] | undefined {
  const versions = app.deployments
    .flatMap(({ version, rollout }) => (rollout === undefined ? [version] : [version, rollout.from.version]))
    .map((number) => readVersion(catalog, app, number));
  if (versions.includes(undefined)) return undefined;
  const all = versions.flatMap((version) => version?.spec.roles ?? []);
  return all.filter((role, index) => all.findIndex(({ name }) => name === role.name) === index);
}

export function peerOf({ allocation, address, condition, isWorker }: NetworkHost): Peer {
  const { hostId, publicKey, subnet, port } = allocation;
  const endpoint =
    address === undefined ? {} : { endpoint: `${address.includes(':') ? `[${address}]` : address}:${port}` };
  return { hostId, publicKey, ...endpoint, subnet, isLost: condition === 'lost', ...(isWorker && { isWorker }) };
}

/** Converts a container of a host record, if it has an address. To save memory, it shares an equal list of networks with `sibling`. */
export function networkContainerOf(
  container: AttachedContainer,
  { hostId, subnet }: SubnetRecord,
  catalog: CatalogView,
  {
    isLocal,
    appUid,
    sibling,
    linkNetworks = [],
  }: {
    isLocal: boolean;
    appUid: string | undefined;
    sibling?: NetworkContainer | undefined;
    linkNetworks?: readonly string[];
  },
): NetworkContainer | undefined {
  const { id, stack, app, cluster, replica, version, hostname, roles } = container;
  const isHostMode = container.networkMode === 'host';
  const address = isHostMode ? gatewayOf(subnet) : container.address;
  if (address === undefined) return undefined;
  const names = attachmentsOf(container).map(({ name }) => name);
  // A container of a deleted app must not get the traffic of a new app with the same name.
  const isOfApp = container.appUid === appUid;
  const networks = [
    ...names.map((name) => qualifiedName(stack, name)),
    ...(isOfApp && !isHostMode ? linkNetworks : []),
  ].sort();
  // A network whose record has not arrived counts as internal, which is the safer mistake.
  const hasRouteOut = (name: string): boolean => {
    const network = name === DEFAULT_NETWORK ? { internal: false } : catalog.get(networkRecords.key(name));
    return network !== undefined && network.internal !== true;
  };
  const phase = phaseOf(container) ?? (isOfApp ? undefined : 'stopping');
  return {
    id,
    hostId,
    address,
    stack,
    app,
    cluster,
    replica,
    version,
    isHostMode,
    networks: sibling?.networks.join() === networks.join() ? sibling.networks : networks,
    isInternal: !isHostMode && (!names.some(hasRouteOut) || hasForkLimit(catalog, stack, 'network')),
    isReady: container.ready && container.phase === 'running' && isOfApp,
    ...(isLocal && !isHostMode && policyOf(catalog, container, names)),
    ...(phase && { phase }),
    ...(hostname && { hostname }),
    ...(roles && { roles }),
  };
}

/** The fields of an app that come from the catalog. */
export type NetworkAppSpec = Pick<
  NetworkApp,
  'address' | 'networks' | 'isDnsrr' | 'isCompose' | 'ignoresZones' | 'roles'
>;

/**
 * Reads the deployed versions of an app, which may be on disk.
 *
 * @param addressOf returns the address of the app, or of one of its roles
 * @param before its roles stay while a new version is on its way to this member
 */
export function networkAppSpecOf(
  catalog: CatalogView,
  app: App,
  addressOf: (role?: string) => string | undefined,
  before?: NetworkAppSpec,
  linkNetworks: readonly string[] = [],
): NetworkAppSpec {
  const address = addressOf();
  const roles =
    deployedRoles(catalog, app)?.map(({ name, shared, default: isDefault }) => {
      const own = addressOf(name);
      return {
        name,
        ...(own && { address: own }),
        ...(shared && { isShared: true }),
        ...(isDefault && { isDefault }),
        endpoints: [],
      };
    }) ?? before?.roles;
  const specs = app.deployments.flatMap(({ version }) => readVersion(catalog, app, version)?.spec ?? []);
  return {
    networks: [
      ...deployedAttachments(catalog, app).map((each) => ({ ...each, name: qualifiedName(app.stack, each.name) })),
      // A database needs no name for its clients, and theirs could hide another one.
      ...linkNetworks.flatMap((name) => (name.startsWith(linkNetworkPrefixOf(app.uid)) ? [] : { name })),
    ],
    isDnsrr: specs.some(({ endpointMode }) => endpointMode === 'dnsrr'),
    isCompose: specs.some(({ compose }) => compose),
    ignoresZones: specs.some(({ zoneRouting }) => zoneRouting === false),
    ...(address && { address }),
    ...(roles !== undefined && roles.length > 0 && { roles }),
  };
}

/** Decides which of an app's containers get its traffic. */
export function networkAppOf(
  app: App,
  spec: NetworkAppSpec,
  containers: readonly NetworkContainer[],
  hosts: ReadonlyMap<string, NetworkHost>,
  locality?: Locality,
  before?: NetworkApp,
): NetworkApp {
  const nearest = (endpoints: NetworkApp['endpoints']) => {
    if (locality === undefined || spec.ignoresZones) return endpoints;
    const zoned = endpoints.map((endpoint) => {
      const zone = hosts.get(endpoint.hostId)?.zone;
      return zone === undefined ? endpoint : { ...endpoint, zone };
    });
    return preferZone(zoned, locality);
  };
  const onBestHosts = (candidates: readonly NetworkContainer[]) => {
    const on = (condition: string) => candidates.filter(({ hostId }) => hosts.get(hostId)?.condition === condition);
    const up = on('up');
    return up.length > 0 ? up : on('standby');
  };
  const running = containers.filter(({ phase }) => phase === undefined);
  const ready = onBestHosts(running.filter(({ isReady }) => isReady));
  const unready = ready.length > 0 ? [] : onBestHosts(running);
  const roles = spec.roles?.map((role) => {
    const holders = holdersOf(role, running, (hostId) => hosts.get(hostId)?.condition);
    return { ...role, endpoints: nearest(splitTraffic([], holders).endpoints) };
  });
  const split = splitTraffic(app.deployments, ready);
  const mixedVersions = mixedVersionsOf(app.deployments, split.endpoints, containers, before);
  return {
    stack: app.stack,
    app: app.name,
    networks: spec.networks,
    ...(spec.address && { address: spec.address }),
    ...split,
    endpoints: nearest(split.endpoints),
    ...(unready.length > 0 && { unreadyEndpoints: splitTraffic([], unready).endpoints }),
    ...(mixedVersions && { mixedVersions }),
    ...(spec.isDnsrr && { isDnsrr: true }),
    ...(spec.isCompose && { isCompose: true }),
    ...(spec.ignoresZones && { ignoresZones: true }),
    ...(roles && { roles }),
  };
}
