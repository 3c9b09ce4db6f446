import type { HostId } from '../../../../protocol/ids.ts';
import { limits } from '../../../../protocol/limits.ts';
import type { App, Deployment } from '../../../../protocol/schemas/app.ts';
import { byKeepPriority, type PlacedContainer } from '../../../hosts/core/placed-container.ts';
import { sortedByKey } from '../../../lib/core/order.ts';

/** Where the volumes of replicas are, brought up to date. */
export interface Homes {
  readonly homes: Readonly<Record<string, HostId>>;
  /** Replicas whose volumes went with a host that left the mesh. */
  readonly lost: readonly number[];
}

/**
 * A replica's volumes are where it ran first; they stay its home until that host leaves the mesh for good. Where it was only
 * going to run there is nothing to stay with.
 *
 * @returns undefined when nothing changed
 */
export function updateHomes(
  { homes = {} }: Pick<Deployment, 'homes'>,
  containers: readonly PlacedContainer[],
  isMember: (hostId: HostId) => boolean,
): Homes | undefined {
  const kept = Object.entries(homes).filter(([, hostId]) => isMember(hostId));
  const lost = Object.keys(homes).filter((replica) => kept.every(([other]) => other !== replica));
  const next: Record<string, HostId> = Object.fromEntries(kept);
  for (const { replica, hostId } of containers.filter((c) => c.startedAt !== undefined).sort(byKeepPriority)) {
    next[replica] ??= hostId;
  }
  const isSame = lost.length === 0 && Object.keys(next).length === Object.keys(homes).length;
  return isSame ? undefined : { homes: sortedByKey(next), lost: lost.map(Number) };
}

/** The app without its deployment in a cluster. Where the volumes of that are is kept for the next one there. */
export function withoutDeployment(app: App, { cluster, homes }: Deployment): App {
  const deployments = app.deployments.filter((deployment) => deployment.cluster !== cluster);
  if (homes === undefined) return { ...app, deployments };
  const others = (app.undeployed ?? []).filter((left) => left.cluster !== cluster);
  return { ...app, deployments, undeployed: [...others, { cluster, homes }].slice(-limits.deploymentsPerApp) };
}

/** What a new deployment in a cluster begins with. */
export function homesLeft({ undeployed = [] }: App, cluster: string): Pick<Deployment, 'homes'> {
  const left = undeployed.find((one) => one.cluster === cluster);
  return left === undefined ? {} : { homes: left.homes };
}
