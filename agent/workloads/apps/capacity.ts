import { ShoalError } from '../../../protocol/errors.ts';
import type { HostId } from '../../../protocol/ids.ts';
import { limits } from '../../../protocol/limits.ts';
import { type Message, msg } from '../../../protocol/messages/message.ts';
import type { Cluster } from '../../../protocol/schemas/foundation/cluster.ts';
import type { CapacityRequest, CapacityResponse } from '../../../protocol/schemas/workloads/capacity.ts';
import type { Catalog } from '../../foundation/catalog/catalog.ts';
import { hostItem } from '../../foundation/hosts/host-item.ts';
import type { MeshView } from '../../foundation/hosts/mesh-view.ts';
import { clusterRecords } from '../../foundation/hosts/records.ts';
import { freeCapacity } from '../placement/core/free-capacity.ts';
import { requirementOf } from '../placement/core/requirement.ts';
import type { Requirement } from '../placement/core/types.ts';
import { countByHost } from './core/count-by-host.ts';
import type { WithVolumePlacement } from './core/deploy/version-volumes.ts';
import { appRecords, versionRecords } from './records.ts';

export interface CapacityDeps extends WithVolumePlacement {
  readonly hostId: HostId;
  readonly catalog: Pick<Catalog, 'get' | 'list'>;
  readonly view: Pick<MeshView, 'hosts' | 'containers'>;
}

const ALL_HOSTS = 'default';

/**
 * Estimates how many more replicas would fit, from this member's view of the mesh. The replica is given by its size, or as an
 * app.
 *
 * @param version the app's version. Default: its latest
 * @throws ShoalError not-found, invalid-request
 */
export function capacityOf(deps: CapacityDeps, request: CapacityRequest, version?: number): CapacityResponse {
  const { catalog, view, hostId } = deps;
  const cluster = request.cluster ?? clusterOf(catalog, request.app);
  const selector = cluster === ALL_HOSTS ? [] : catalog.get(clusterRecords.key(cluster))?.value.selector;
  if (selector === undefined) throw notFound(msg('apps.cluster-not-found', { cluster }), '/cluster');
  const requirement = requirementFor(deps, request, cluster, selector, version);
  const countOn = countByHost(view.containers());
  const factsOf = (id: HostId) => ({ appReplicas: 0, ports: new Set<string>(), countOf: countOn(id) });
  const facts = new Map<HostId, ReturnType<typeof factsOf>>();
  for (const container of view.containers()) {
    const fact = facts.get(container.hostId) ?? factsOf(container.hostId);
    facts.set(container.hostId, fact);
    if (container.appUid === requirement.appUid) fact.appReplicas += 1;
    for (const { host, protocol } of container.ports) fact.ports.add(`${host}/${protocol}`);
  }
  const hosts = view.hosts().map((host) => hostItem(host, hostId));
  const capacities = freeCapacity(
    hosts,
    requirement,
    { selector },
    (id) => facts.get(id) ?? factsOf(id),
    limits.containersPerHost,
  );
  return {
    memoryBytes: requirement.memoryReservationBytes,
    cpuMilli: requirement.cpuMilli,
    cluster,
    total: capacities.reduce((sum, { replicas }) => sum + replicas, 0),
    hosts: [...capacities],
  };
}

/** Returns the cluster of an app that is deployed to only one. */
function clusterOf(catalog: CapacityDeps['catalog'], app = ''): string {
  const [stack, name] = app.split('/');
  const [only, ...others] = (stack && name && catalog.get(appRecords.key(stack, name))?.value.deployments) || [];
  return only !== undefined && others.length === 0 ? only.cluster : ALL_HOSTS;
}

function requirementFor(
  { catalog, volumePlacement }: CapacityDeps,
  request: CapacityRequest,
  cluster: string,
  selector: Cluster['selector'],
  number: number | undefined,
): Requirement {
  const [stack, name] = request.app?.split('/') ?? [];
  if (stack !== undefined && name !== undefined) {
    const app = catalog.get(appRecords.key(stack, name))?.value;
    const versions = catalog.list(versionRecords.prefix(stack, name));
    const version = versions.findLast(({ value }) => (number ?? value.number) === value.number)?.value;
    if (app === undefined || version === undefined)
      throw notFound(msg('apps.capacity-app-not-found', { stack, app: name }), '/app');
    return requirementOf(app, { cluster }, version, selector, volumePlacement().pluginsOf(app, version));
  }
  if (request.memoryBytes === undefined) {
    const fieldErrors = [{ pointer: '/memoryBytes', detail: msg('apps.field-size-required') }];
    throw new ShoalError('invalid-request', msg('apps.capacity-size-required'), { fieldErrors });
  }
  const { memoryBytes, cpuMilli = 0 } = request;
  const anonymous = { stack: '', app: '', appUid: '', image: '', ports: [] };
  return { ...anonymous, cluster, memoryReservationBytes: memoryBytes, cpuMilli, constraints: [...selector] };
}

const notFound = (message: Message, pointer: string): ShoalError =>
  new ShoalError('not-found', message, { fieldErrors: [{ pointer, detail: msg('apps.field-not-found') }] });
