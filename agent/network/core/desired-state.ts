import { contains, gatewayOf } from '../../../protocol/ipv4.ts';
import type { App } from '../../../protocol/schemas/app.ts';
import type { ContainerState } from '../../../protocol/schemas/host.ts';
import {
  DEFAULT_NETWORK,
  type NetworkAttachment,
  type ServiceAddressRecord,
  type SubnetRecord,
} from '../../../protocol/schemas/network.ts';
import type { StoredSpec } from '../../../protocol/schemas/version.ts';
import { ownerOf } from '../../access/core/access.ts';
import { teamCountOf } from '../../access/core/tenants.ts';
import { readVersion } from '../../apps/core/versions.ts';
import { appRecords } from '../../apps/records.ts';
import type { CatalogView } from '../../catalog/core/verdict.ts';
import { compareText } from '../../lib/core/order.ts';
import { networkRecords, serviceAddressRecords } from '../records.ts';
import { serviceRangeOf, winningClaims } from './address-plan.ts';
import { policyOf } from './egress-policy.ts';
import type { NetworkContainer, NetworkService, NetworkState, Peer } from './network-state.ts';
import { splitTraffic } from './traffic-split.ts';

/** The fields of a container that decide its place in the network. */
export type AttachedContainer = Pick<
  ContainerState,
  | 'id'
  | 'group'
  | 'app'
  | 'appUid'
  | 'cluster'
  | 'replica'
  | 'version'
  | 'address'
  | 'networks'
  | 'networkMode'
  | 'hostname'
> &
  Pick<NetworkContainer, 'isReady' | 'phase'>;

/** Converts a container of a host record. It counts as running from `starting` on, so that its names work from its first moment. */
export function attachedContainerOf({ phase, wanted, ready, ...container }: ContainerState): AttachedContainer {
  const isReady = ready && phase === 'running';
  const isUp = phase === 'starting' || phase === 'running' || phase === 'paused';
  if (isReady || (isUp && wanted === 'running')) return { ...container, isReady };
  return {
    ...container,
    isReady,
    phase: isUp || phase === 'stopping' || phase === 'removing' ? 'stopping' : 'stopped',
  };
}

/** A host that holds its subnet claim. */
export interface NetworkHost {
  readonly claim: SubnetRecord;
  /** The address of its underlay interface. */
  readonly address: string | undefined;
  /**
   * - `up`: its containers get traffic.
   * - `standby`: its agent, engine or tunnel is down, but the host responds. Its containers get traffic only if their app has no others.
   * - `lost`: it does not respond, and its containers get no traffic.
   */
  readonly condition: 'up' | 'standby' | 'lost';
  /** Undefined if it has not reported since this agent started. Its containers are then taken from `previous`. */
  readonly containers: readonly AttachedContainer[] | undefined;
}

export interface DesiredStateInput extends Pick<NetworkState, 'portForwards' | 'proxyRedirects' | 'dnsClients'> {
  readonly range: string;
  readonly self: SubnetRecord;
  /** All hosts, including this one. */
  readonly hosts: readonly NetworkHost[];
  readonly catalog: CatalogView;
  /** The containers of the state that was in effect when this agent started. */
  readonly previous: readonly NetworkContainer[];
}

/** Returns the name of a network that is unique in the mesh. */
export const qualifiedName = (group: string, name: string): string =>
  name === DEFAULT_NETWORK ? `${group}/${name}` : name;

/** Returns the networks that a spec joins, by the names used in the spec. */
const attachmentsOf = ({
  networks,
  networkMode,
}: Pick<StoredSpec, 'networks' | 'networkMode'>): readonly NetworkAttachment[] =>
  networkMode === undefined ? (networks ?? [{ name: DEFAULT_NETWORK }]) : [];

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

/** Returns the claim that holds each service address. */
export const serviceAddressWinners = (catalog: Pick<CatalogView, 'list'>): ReadonlyMap<string, ServiceAddressRecord> =>
  winningClaims(
    catalog.list(serviceAddressRecords.prefix()).map(({ value }) => value),
    ({ address }) => address,
    ({ appUid }) => appUid,
  );

/** Computes what this host's kernel and DNS server should be configured with. */
export function desiredState(input: DesiredStateInput): NetworkState {
  const { range, self, hosts, portForwards, proxyRedirects, dnsClients = [] } = input;
  const containers = hosts.flatMap((host) => containersOf(host, input)).sort((a, b) => compareText(a.id, b.id));
  return {
    range,
    serviceRange: serviceRangeOf(range),
    subnet: self.subnet,
    port: self.port,
    mtu: Math.min(self.mtu, ...hosts.map(({ claim }) => claim.mtu)),
    peers: hosts
      .filter(({ claim }) => claim.hostId !== self.hostId)
      .map(peerOf)
      .sort((a, b) => compareText(a.hostId, b.hostId)),
    containers,
    ...(teamCountOf(input.catalog) > 1 && { dnsTeams: localTeamsOf(input, containers) }),
    services: servicesOf(input, containers),
    portForwards,
    proxyRedirects,
    ...(dnsClients.length === 0 ? {} : { dnsClients }),
  };
}

const localTeamsOf = ({ catalog, self }: DesiredStateInput, containers: readonly NetworkContainer[]) =>
  Object.fromEntries(
    containers.flatMap(({ hostId, isHostMode, address, group }) => {
      const team = hostId === self.hostId && !isHostMode ? ownerOf(catalog, 'group', group) : undefined;
      return team === undefined ? [] : [[address, team] as const];
    }),
  );

function peerOf({ claim: { hostId, publicKey, subnet, port }, address, condition }: NetworkHost): Peer {
  const endpoint =
    address === undefined ? {} : { endpoint: `${address.includes(':') ? `[${address}]` : address}:${port}` };
  return { hostId, publicKey, ...endpoint, subnet, isLost: condition === 'lost' };
}

function containersOf(
  { claim, containers }: NetworkHost,
  { catalog, previous, self }: DesiredStateInput,
): readonly NetworkContainer[] {
  const { hostId, subnet } = claim;
  const all =
    containers?.flatMap((container) => networkContainerOf(container, claim, catalog, hostId === self.hostId) ?? []) ??
    previous.filter((container) => container.hostId === hostId);
  // After a host has lost its subnet to another, its old addresses belong to the other host's containers.
  return all.filter(({ address }) => contains(subnet, address));
}

function networkContainerOf(
  container: AttachedContainer,
  { hostId, subnet }: SubnetRecord,
  catalog: CatalogView,
  isLocal: boolean,
): NetworkContainer | undefined {
  const { id, group, app, appUid, cluster, replica, version, isReady, hostname } = container;
  const isHostMode = container.networkMode === 'host';
  const address = isHostMode ? gatewayOf(subnet) : container.address;
  if (address === undefined) return undefined;
  const names = attachmentsOf(container).map(({ name }) => name);
  // A network whose record has not arrived counts as internal, which is the safer mistake.
  const hasRouteOut = (name: string): boolean => {
    const network = name === DEFAULT_NETWORK ? { internal: false } : catalog.get(networkRecords.key(name));
    return network !== undefined && network.internal !== true;
  };
  // A container of a deleted app must not get the traffic of a new app with the same name.
  const isOfApp = catalog.get(appRecords.key(group, app))?.uid === appUid;
  const phase = container.phase ?? (isOfApp ? undefined : 'stopping');
  return {
    ...{ id, hostId, address, group, app, cluster, replica, version, isHostMode },
    networks: names.map((name) => qualifiedName(group, name)).sort(),
    isInternal: !isHostMode && !names.some(hasRouteOut),
    isReady: isReady && isOfApp,
    ...(isLocal && !isHostMode && policyOf(catalog, container, names)),
    ...(phase && { phase }),
    ...(hostname && { hostname }),
  };
}

function servicesOf(
  { catalog, hosts }: DesiredStateInput,
  containers: readonly NetworkContainer[],
): readonly NetworkService[] {
  const addresses = new Map(
    [...serviceAddressWinners(catalog).values()].map(({ appUid, address }) => [appUid, address]),
  );
  const conditions = new Map(hosts.map(({ claim, condition }) => [claim.hostId, condition]));
  const onBestHosts = (candidates: readonly NetworkContainer[]) => {
    const byCondition = Map.groupBy(candidates, ({ hostId }) => conditions.get(hostId));
    return byCondition.get('up') ?? byCondition.get('standby') ?? [];
  };
  const runningByApp = Map.groupBy(
    containers.filter(({ phase }) => phase === undefined),
    ({ group, app }) => `${group}/${app}`,
  );
  return catalog.list(appRecords.prefix()).map(({ value: app }) => {
    const { group, name } = app;
    const running = runningByApp.get(`${group}/${name}`) ?? [];
    const ready = onBestHosts(running.filter(({ isReady }) => isReady));
    const unready = ready.length > 0 ? [] : onBestHosts(running);
    const specs = app.deployments.flatMap(({ version }) => readVersion(catalog, app, version)?.spec ?? []);
    const address = addresses.get(app.uid);
    return {
      group,
      app: name,
      ...(address === undefined ? {} : { address }),
      networks: deployedAttachments(catalog, app).map((attachment) => ({
        ...attachment,
        name: qualifiedName(group, attachment.name),
      })),
      ...splitTraffic(app.deployments, ready),
      ...(unready.length > 0 && { unreadyEndpoints: splitTraffic([], unready).endpoints }),
      ...(specs.some(({ endpointMode }) => endpointMode === 'dnsrr') && { isDnsrr: true }),
      ...(specs.some(({ compose }) => compose) && { isCompose: true }),
    };
  });
}
