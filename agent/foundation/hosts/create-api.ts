import { ShoalError } from '../../../protocol/errors.ts';
import { isAlive } from '../../../protocol/foundation/host-status.ts';
import { ALTERNATIVES_MAX } from '../../../protocol/foundation/member-headers.ts';
import type { HostId, MeshId } from '../../../protocol/ids.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { Member } from '../../../protocol/schemas/foundation/host.ts';
import type { MemberRecord } from '../../../protocol/schemas/foundation/member.ts';
import { revisioned } from '../catalog/api.ts';
import { type Catalog, catalogViewOf } from '../catalog/catalog.ts';
import { ifReadable } from '../catalog/core/reading.ts';
import type { WithExtensions } from '../lib/extensions.ts';
import type { MeshServices } from '../mesh/index.ts';
import type { HostsApi } from './api.ts';
import { hostHealthOf } from './core/host-health.ts';
import { outsidePauseOf } from './core/outside-pause.ts';
import { tokenView } from './core/tokens.ts';
import { lastCopies } from './extension-points.ts';
import type { FeatureGate } from './feature-gate.ts';
import { hostItem } from './host-item.ts';
import type { HostView, MeshView } from './mesh-view.ts';
import { Readiness } from './readiness.ts';
import { clusterRecords, memberRecords, tokenRecords } from './records.ts';

export interface HostsApiDeps extends WithExtensions {
  readonly features: FeatureGate;
  readonly hostId: HostId;
  /** The name of this host. */
  readonly name: string;
  readonly meshId: MeshId;
  readonly agentVersion: string;
  readonly catalog: Catalog;
  readonly mesh: MeshServices['mesh'];
  readonly view: MeshView;
}

/** Implements `HostsApi` on this member's view of the mesh. */
export function createHostsApi(deps: HostsApiDeps, checkControllers: HostsApi['checkControllers']): HostsApi {
  const { hostId, name, meshId, agentVersion, catalog, mesh, view } = deps;
  const readiness = new Readiness(deps);
  const pauseFields = () => {
    const pause = ifReadable(() => outsidePauseOf(catalogViewOf(catalog)), undefined);
    return pause && { pausedAt: pause.pausedAt };
  };
  const itemOf = (host: HostView) => {
    const api = view.apiAddressOf(host.hostId);
    const { ipv4 = [], ipv6 = [] } = view.publicAddressesOf(host.hostId);
    const fault = view.faultOf(host.hostId);
    return {
      ...hostItem(host, hostId),
      health: hostHealthOf(fault, host.record),
      ...(fault && { fault }),
      ...(api !== undefined && { api }),
      ...(view.isBehindNat(host.hostId) && { isBehindNat: true }),
      publicAddresses: [ipv4, ipv6].flat(),
    };
  };
  return {
    hostId,
    hostName: name,
    meshId,
    agentVersion,
    checkControllers,
    readiness: () => readiness.now(),
    view: () => ({
      alive: view.aliveIds().length,
      members: view.memberIds().length,
      isolated: view.conditions().isolated,
      evicted: view.isEvicted(hostId),
      ...pauseFields(),
      catalogFullness: Math.floor(deps.catalog.fullness() * 100) / 100,
    }),
    alternatives: () => alternativesTo(view, hostId),
    hasUnreadableRecords: () => catalog.unreadableTotal > 0 && catalog.unreadable().length > 0,
    requireNoLastCopies: (id, signal) => requireNoLastCopies(deps, id, signal),
    hosts: () => view.hosts().map((host) => itemOf(host)),
    host(idOrName) {
      const host = view.hosts().find((each) => each.hostId === idOrName || each.name === idOrName);
      if (host === undefined) return undefined;
      const { images = [], inventory } = host.record ?? {};
      return {
        ...itemOf(host),
        images,
        features: [...deps.features.supportedBy(host.hostId)],
        ...(inventory && { inventory }),
        ...(host.record?.paths && { natPaths: view.pathsOf(host.hostId) }),
      };
    },
    members: () => catalog.listReadable(memberRecords.prefix()).map(({ value }) => memberItem(view, value)),
    clusters: () => catalog.listReadable(clusterRecords.prefix()).map(revisioned),
    tokens: () => catalog.listReadable(tokenRecords.prefix()).map(({ value }) => tokenView(value)),
    containers: ({ stack, app, host } = {}) =>
      view
        .containers()
        .filter(
          (container) =>
            (stack === undefined || container.stack === stack) &&
            (app === undefined || container.app === app) &&
            (host === undefined || container.hostId === host || container.hostName === host),
        ),
    container(idOrName) {
      const container = view.container(idOrName);
      // Clients stop reconnecting a shell or a log stream after a 404, so an incomplete view must not return one.
      if (container !== undefined || (mesh.isCaughtUp() && mesh.hasEveryRecord())) return container;
      throw new ShoalError('not-ready', msg('hosts.view-incomplete', { host: name }));
    },
  };
}

/** A removed host sees all others as dead, so it names them anyway. */
function alternativesTo(view: MeshView, hostId: HostId): string[] {
  if (view.host(hostId)?.cordoned === false) return [];
  return view
    .members()
    .filter((other) => !other.cordoned && !view.isBehindNat(other.hostId))
    .toSorted((a, b) => Number(isAlive(b.status)) - Number(isAlive(a.status)))
    .flatMap((other) => view.apiAddressOf(other.hostId) ?? [])
    .slice(0, ALTERNATIVES_MAX);
}

function memberItem(view: MeshView, { name, joinedAt, joinedWith, ...member }: MemberRecord): Member {
  const hostId = member.hostId as HostId;
  const host = view.host(hostId);
  return {
    hostId,
    name: host?.name ?? name,
    addresses: [...view.addressesOf(hostId)],
    status: view.isEvicted(hostId) ? 'evicted' : (host?.status ?? 'dead'),
    joinedAt,
    joinedWith,
    ...(member.worker && { worker: member.worker }),
  };
}

/**
 * Checks that the mesh loses no data with a host. It looks at the copies that exist now, because a drain proves too little: it may have
 * left volumes behind or reached its deadline, and the hosts that took its data may have failed since.
 *
 * @throws ShoalError conflict, which names the data and says how to keep it
 */
async function requireNoLastCopies(
  { view, extensions }: HostsApiDeps,
  hostId: HostId,
  signal: AbortSignal,
): Promise<void> {
  const host = view.host(hostId);
  // The command itself refuses an unknown host, and the last member.
  if (host === undefined || view.memberIds().every((id) => id === hostId)) return;
  const found = (await Promise.all(extensions.all(lastCopies).map((find) => find(hostId, signal)))).flat();
  if (found.length === 0) return;
  const lines = [msg('hosts.has-last-copies', { host: host.name }), ...found];
  throw new ShoalError('conflict', msg('common.lines', { lines }));
}
