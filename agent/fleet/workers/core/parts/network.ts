import { withoutUndefined } from '../../../../../protocol/foundation/setting-reader.ts';
import { unknownCapacity } from '../../../../../protocol/foundation/unknown-capacity.ts';
import type { HostId } from '../../../../../protocol/ids.ts';
import type { ContainerState, HostRecord } from '../../../../../protocol/schemas/foundation/host.ts';
import { shortIdOf } from '../../../../../protocol/schemas/traffic/nat-paths.ts';
import type { NetworkAttachment } from '../../../../../protocol/schemas/traffic/network.ts';
import type { App, Deployment } from '../../../../../protocol/schemas/workloads/app.ts';
import type { Version } from '../../../../../protocol/schemas/workloads/version.ts';
import { isAwaitedRoute } from '../../../../../protocol/traffic/route-ports.ts';
import { newVersionPercent } from '../../../../../protocol/workloads/rollout-phase.ts';
import { ownerOf } from '../../../../foundation/access/core/access.ts';
import { allowListRecords, ownerRecords } from '../../../../foundation/access/records.ts';
import { operationRecords } from '../../../../foundation/catalog/records.ts';
import { workerRoleOf } from '../../../../foundation/hosts/core/worker-rules.ts';
import {
  hostIntentRecords,
  memberRecords,
  networkSettingsRecord,
  reachabilityRecords,
  subnetRecords,
} from '../../../../foundation/hosts/records.ts';
import { liveRoutes } from '../../../../traffic/ingress/core/live-routes.ts';
import { routeRecords } from '../../../../traffic/ingress/records.ts';
import { appAddressRecords, exceptionRecords, networkRecords } from '../../../../traffic/network/records.ts';
import { runningOperation } from '../../../../workloads/apps/core/operations.ts';
import { readVersion, versionIdOf } from '../../../../workloads/apps/core/versions.ts';
import { appRecords, versionRecords } from '../../../../workloads/apps/records.ts';
import { neighboursOf } from '../neighbours.ts';
import type { WorkerScope } from '../scope.ts';
import { HIDDEN, recordsAt, redactedLink, type ViewPart, type ViewRecord } from '../view-part.ts';

/** Gives a worker its tunnel's peers, the egress rules of its replicas, and the names and addresses that they can reach. */
export const networkPart: ViewPart = {
  records(scope) {
    const { catalog, hostId } = scope;
    const { links, apps } = neighboursOf(scope);
    return [
      ...recordsAt(catalog, [networkSettingsRecord.key(), subnetRecords.key(hostId)]),
      ...peersOf(scope).flatMap((peer) => peerRecords(scope, peer)),
      ...policyRecords(scope),
      ...deployRecords(scope),
      ...apps.flatMap((app) => addressRecords(scope, app)),
      ...links.flatMap((link) => [
        redactedLink(link),
        ...recordsAt(catalog, [ownerRecords.key('stack', link.stack), ownerRecords.key('stack', link.database.stack)]),
      ]),
    ];
  },
  hosts: (scope) =>
    peersOf(scope).flatMap((hostId) => {
      const record = scope.hosts.recordOf(hostId);
      return record === undefined ? [] : redactedHost(scope, record);
    }),
};

/** Every member forwards TCP and UDP routes and may be a relay. Another worker is a peer only while it runs a neighbour. */
const peersOf = (scope: WorkerScope): HostId[] =>
  scope.hosts
    .hostIds()
    .filter(
      (hostId) => workerRoleOf(scope.catalog, hostId) === undefined || neighboursOf(scope).containers.has(hostId),
    );

function peerRecords({ catalog }: WorkerScope, hostId: HostId): ViewRecord[] {
  const member = catalog.get(memberRecords.key(hostId));
  if (member === undefined) return [];
  const { name, addresses, joinedAt, worker } = member;
  const { isBehindNat, observedAddress } = catalog.get(reachabilityRecords.key(hostId)) ?? {};
  return [
    {
      key: memberRecords.key(hostId),
      value: { hostId, name, addresses, joinedAt, joinedWith: HIDDEN, ...(worker && { worker: {} }) },
    },
    {
      key: reachabilityRecords.key(hostId),
      value: isBehindNat ? { isBehindNat } : { ...(observedAddress && { observedAddress }) },
    },
    ...recordsAt(catalog, [subnetRecords.key(hostId)]),
  ];
}

function policyRecords(scope: WorkerScope): ViewRecord[] {
  const { catalog, assignments } = scope;
  const named = [...neighboursOf(scope).networks].flatMap((name) =>
    name.includes('/') ? [] : (catalog.get(networkRecords.key(name)) ?? []),
  );
  const teams = assignments.flatMap(({ stack }) => ownerOf(catalog, 'stack', stack) ?? []);
  return [
    ...named.map(({ description: _, ...network }) => ({ key: networkRecords.key(network.name), value: network })),
    ...recordsAt(catalog, [
      ...named.map(({ name }) => allowListRecords.key('network', name)),
      ...teams.map((team) => allowListRecords.key('team', team)),
      ...assignments.map(({ stack, app }) => exceptionRecords.key(stack, app)),
    ]),
  ];
}

/** Returns what tells the worker the ports that a deploy waits for. The names and policies of routes are left out. */
const deployRecords = ({ catalog, assignments }: WorkerScope): ViewRecord[] =>
  assignments.flatMap(({ stack, app, appUid, cluster }) => {
    const stored = catalog.get(appRecords.key(stack, app));
    const deployment = stored?.uid === appUid && stored.deployments.find((each) => each.cluster === cluster);
    const operation = deployment && runningOperation(catalog, deployment);
    if (!operation) return [];
    const routes = liveRoutes(catalog, stack, app).filter((route) => isAwaitedRoute(route));
    return [
      ...recordsAt(catalog, [operationRecords.key(operation.id)]),
      ...routes.map(({ id, protocol, targetPort, createdAt }) => ({
        key: routeRecords.key(stack, app, id),
        value: { id, stack, app, appUid, protocol, targetPort, createdAt },
      })),
    ];
  });

/** The apps part has already given the worker its own apps and the versions that it runs in full. */
function addressRecords(scope: WorkerScope, app: App): ViewRecord[] {
  const { catalog } = scope;
  const { stack, name, uid, state, createdAt } = app;
  const deployments = app.deployments.map(redactedDeployment);
  const versions = deployments
    .flatMap(({ version, rollout }) => [version, rollout?.from.version ?? version])
    .flatMap((number) => readVersion(catalog, app, number) ?? []);
  const value: App = { stack, name, uid, state, latestVersion: 0, deployments, createdAt, updatedAt: createdAt };
  return [
    { key: appRecords.key(stack, name), value },
    ...versions.map((version) => ({
      key: versionRecords.key(stack, name, version.number),
      value: redactedVersion(scope, version),
    })),
    ...recordsAt(catalog, [appAddressRecords.key(stack, name)]),
    ...catalog.list(appAddressRecords.prefix(stack, name)),
  ];
}

/** Keeps what divides the traffic. The header or cookie that selects a canary is often a secret. */
function redactedDeployment({ cluster, version, rollout }: Deployment): Deployment {
  const deployment = { cluster, version, replicas: 0, operationId: HIDDEN };
  if (rollout === undefined) return deployment;
  const { from, openedAt, abandoned } = rollout;
  const weight = newVersionPercent(rollout);
  const timing = { batch: 1, minHealthyMs: 0, healthyDeadlineMs: 0, progressDeadlineMs: 0, openedAt };
  const progress = { strategy: 'rolling' as const, onFailure: 'pause' as const, first: [], open: 0, proven: 0 };
  const traffic = { ...(abandoned && { abandoned }), ...(weight !== undefined && { traffic: { weight } }) };
  return { ...deployment, rollout: { from, ...timing, ...progress, ...traffic } };
}

/** Without a list of networks, a container would count as one on the default network. */
const attachedTo = (networks: NetworkAttachment[]) =>
  networks.length > 0 ? { networks } : { networkMode: 'none' as const };

function redactedVersion(scope: WorkerScope, version: Version): Version {
  const { stack, app, appUid, number, createdAt } = version;
  const { endpointMode, compose, zoneRouting, roles } = version.spec;
  const spec = {
    image: HIDDEN,
    ...attachedTo(neighboursOf(scope).sharedBy(stack, version.spec)),
    ...(endpointMode && { endpointMode }),
    ...(compose && { compose }),
    ...(zoneRouting === false && { zoneRouting }),
    ...(roles && {
      roles: roles.map(({ name, shared, default: isDefault }) => ({
        name,
        ...withoutUndefined({ shared, default: isDefault }),
      })),
    }),
  };
  const hidden = { memoryBytes: 0, specHash: HIDDEN, createdBy: HIDDEN };
  return { stack, app, appUid, number, id: versionIdOf(version), spec, createdAt, ...hidden };
}

function redactedHost(scope: WorkerScope, record: HostRecord): HostRecord {
  const { hostId, name, addresses, protocolVersion, engine, isShuttingDown, network, paths } = record;
  const zone = scope.catalog.get(hostIntentRecords.key(hostId))?.labels.zone ?? record.labels.zone;
  const isWorker = workerRoleOf(scope.catalog, hostId) !== undefined;
  const { problem: _, ...report } = network ?? {};
  const containers = neighboursOf(scope).containers.get(hostId) ?? [];
  return {
    hostId,
    name,
    addresses,
    protocolVersion,
    zone: zone ?? '',
    labels: zone === undefined ? {} : { zone },
    agentVersion: HIDDEN,
    capacity: unknownCapacity,
    unmanaged: [],
    images: [],
    engine: { state: engine.state, version: HIDDEN },
    containers: containers.flatMap((each) =>
      each.networkMode === 'host' && !isWorker ? [] : redactedContainer(scope, each),
    ),
    ...(isShuttingDown && { isShuttingDown }),
    ...(network && { network: report }),
    ...(paths && { paths: { ...paths, direct: paths.direct.filter((id) => id === shortIdOf(scope.hostId)) } }),
  };
}

function redactedContainer(scope: WorkerScope, container: ContainerState): ContainerState {
  const { id, name, stack, app, appUid, cluster, version, replica, phase, wanted, ready, createdAt } = container;
  const { address, hostname, roles, networkMode } = container;
  return {
    id,
    name,
    stack,
    app,
    appUid,
    cluster,
    version,
    replica,
    phase,
    wanted,
    createdAt,
    specHash: HIDDEN,
    operationId: HIDDEN,
    image: HIDDEN,
    memoryBytes: 0,
    cpuMilli: 0,
    ports: [],
    restarts: 0,
    health: 'none',
    ready,
    ...(networkMode ? { networkMode } : attachedTo(neighboursOf(scope).sharedBy(stack, container))),
    ...(address && { address }),
    ...(hostname && { hostname }),
    ...(roles && { roles }),
  };
}
