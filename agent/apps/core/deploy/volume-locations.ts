import type { HostId } from '../../../../protocol/ids.ts';
import { limits } from '../../../../protocol/limits.ts';
import type { App, Deployment } from '../../../../protocol/schemas/app.ts';
import { byKeepPriority, type PlacedContainer } from '../../../hosts/core/placed-container.ts';
import { sortedByKey } from '../../../lib/core/order.ts';

/** The updated volume locations of a deployment. */
export interface VolumeLocations {
  /** The host that holds the volumes of each replica, by replica number. */
  readonly locations: Readonly<Record<string, HostId>>;
  /** The replicas whose volumes were lost because their host left the mesh. */
  readonly lost: readonly number[];
}

/**
 * Updates the volume locations of a deployment. A replica's volumes are on the host where it first started, until that host
 * leaves the mesh. A container that was placed but never started has no volumes yet.
 *
 * @returns undefined if nothing changed
 */
export function updateVolumeLocations(
  { homes = {} }: Pick<Deployment, 'homes'>,
  containers: readonly PlacedContainer[],
  isMember: (hostId: HostId) => boolean,
): VolumeLocations | undefined {
  const kept = Object.entries(homes).filter(([, hostId]) => isMember(hostId));
  const lost = Object.keys(homes).filter((replica) => kept.every(([other]) => other !== replica));
  const next: Record<string, HostId> = Object.fromEntries(kept);
  for (const { replica, hostId } of containers.filter((c) => c.startedAt !== undefined).sort(byKeepPriority)) {
    next[replica] ??= hostId;
  }
  const isSame = lost.length === 0 && Object.keys(next).length === Object.keys(homes).length;
  return isSame ? undefined : { locations: sortedByKey(next), lost: lost.map(Number) };
}

/** Removes a deployment from the app, and saves its volume locations for the next deployment in that cluster. */
export function withoutDeployment(app: App, { cluster, homes }: Deployment): App {
  const deployments = app.deployments.filter((deployment) => deployment.cluster !== cluster);
  if (homes === undefined) return { ...app, deployments };
  const others = (app.undeployed ?? []).filter((left) => left.cluster !== cluster);
  return { ...app, deployments, undeployed: [...others, { cluster, homes }].slice(-limits.deploymentsPerApp) };
}

/** Returns the volume locations that an earlier deployment in the cluster left behind. */
export function savedVolumeLocations({ undeployed = [] }: App, cluster: string): Pick<Deployment, 'homes'> {
  const left = undeployed.find((one) => one.cluster === cluster);
  return left === undefined ? {} : { homes: left.homes };
}
