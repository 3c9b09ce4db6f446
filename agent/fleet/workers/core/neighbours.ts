import type { HostId } from '../../../../protocol/ids.ts';
import type { DatabaseLinkRecord } from '../../../../protocol/schemas/data/database-link.ts';
import type { ContainerState } from '../../../../protocol/schemas/foundation/host.ts';
import { DEFAULT_NETWORK, type NetworkAttachment } from '../../../../protocol/schemas/traffic/network.ts';
import type { App } from '../../../../protocol/schemas/workloads/app.ts';
import { isOnReplacedCopy } from '../../../storage/volumes/core/standby-copies.ts';
import { copyRecords } from '../../../storage/volumes/records.ts';
import { appsOf, brokenRuleOf, covers, databaseKeyOf } from '../../../traffic/network/core/database-links.ts';
import { attachmentsOf, deployedAttachments, qualifiedName } from '../../../traffic/network/core/desired-state.ts';
import { keyOf } from '../../../traffic/network/core/network-model.ts';
import { linkRecords } from '../../../traffic/network/records.ts';
import { appRecords } from '../../../workloads/apps/records.ts';
import type { WorkerScope } from './scope.ts';

type Attached = Pick<ContainerState, 'networks' | 'networkMode'>;

/** What a worker's replicas can exchange packets with. */
export interface Neighbours {
  /** The networks of its replicas, by their qualified names. */
  readonly networks: ReadonlySet<string>;
  readonly links: readonly DatabaseLinkRecord[];
  /** They include its own apps. */
  readonly apps: readonly App[];
  /** The containers on other hosts. Hosts without any are absent. */
  readonly containers: ReadonlyMap<HostId, readonly ContainerState[]>;
  /** Returns those attachments of a container or a spec that the worker has too. */
  sharedBy(stack: string, attached: Attached): NetworkAttachment[];
}

const known = new WeakMap<WorkerScope, Neighbours>();

/** Finds the apps and containers that share a network or a database link with a worker's replicas. */
export function neighboursOf(scope: WorkerScope): Neighbours {
  const neighbours = known.get(scope) ?? find(scope);
  known.set(scope, neighbours);
  return neighbours;
}

function find({ catalog, hosts, hostId: self, assignments }: WorkerScope): Neighbours {
  const own = assignments.filter(({ stack, app, appUid }) => catalog.get(appRecords.key(stack, app))?.uid === appUid);
  // A container in host mode is treated as one on its stack's default network.
  const networks = new Set(
    assignments.flatMap(({ stack, network }) =>
      network === undefined
        ? []
        : attachmentsOf(network.networkMode === 'host' ? {} : network).map(({ name }) => qualifiedName(stack, name)),
    ),
  );
  const isShared = (stack: string, { name }: NetworkAttachment) => networks.has(qualifiedName(stack, name));
  const sharedBy = (stack: string, attached: Attached) =>
    attachmentsOf(attached).filter((each) => isShared(stack, each));

  const ownKeys = new Set(own.map(keyOf));
  const links = (own.length === 0 ? [] : catalog.listReadable(linkRecords.prefix()))
    .map(({ value }) => value)
    .filter(
      (link) =>
        ownKeys.has(databaseKeyOf(link)) || own.some(({ stack, app }) => stack === link.stack && covers(link, app)),
    )
    .filter((link) => brokenRuleOf(catalog, link) === undefined);
  const linked = new Set(
    links.flatMap((link) =>
      ownKeys.has(databaseKeyOf(link))
        ? appsOf(catalog, link).map(({ stack, name }) => `${stack}/${name}`)
        : databaseKeyOf(link),
    ),
  );

  const isReplaced = (hostId: HostId, container: ContainerState) =>
    catalog
      .list(copyRecords.prefix(container.stack))
      .some(({ value }) => value.failedOverAt && isOnReplacedCopy(catalog, value, { ...container, hostId }));
  const containers = new Map<HostId, ContainerState[]>();
  for (const hostId of assignments.length === 0 ? [] : hosts.hostIds()) {
    const reported = hostId === self ? [] : (hosts.recordOf(hostId)?.containers ?? []);
    const near = reported.filter((each) => {
      // A worker cannot reach the ports of a host. Another worker's container in host mode can still send to it.
      if (each.networkMode === 'host') return isShared(each.stack, { name: DEFAULT_NETWORK });
      return (linked.has(keyOf(each)) || sharedBy(each.stack, each).length > 0) && !isReplaced(hostId, each);
    });
    if (near.length > 0) containers.set(hostId, near);
  }

  // An app without containers keeps its name. Only the worker's own stacks are searched for those.
  const ofStacks = [...new Set(own.map(({ stack }) => stack))]
    .flatMap((stack) => catalog.list(appRecords.prefix(stack)))
    .filter(({ value }) => deployedAttachments(catalog, value).some((each) => isShared(value.stack, each)))
    .map(({ value }) => `${value.stack}/${value.name}`);
  const keys = new Set([...ownKeys, ...linked, ...ofStacks, ...[...containers.values()].flat().map(keyOf)]);
  const apps = [...keys].flatMap((key) => {
    const [stack = '', name = ''] = key.split('/');
    return catalog.get(appRecords.key(stack, name)) ?? [];
  });
  return { networks, links, apps, containers, sharedBy };
}
