import { limits } from '../../../../../protocol/limits.ts';
import type { Deployment } from '../../../../../protocol/schemas/workloads/app.ts';
import { isStoppedByUser, stoppedOf } from '../../../../../protocol/workloads/stopped-replicas.ts';
import { isGone, isReachable, type PlacedContainer } from '../../../../foundation/hosts/core/placed-container.ts';
import { compareText } from '../../../../foundation/lib/core/order.ts';

/*
 * A user stops a container on its host, and the steward stores that in the deployment, where it outlives both. Every later container
 * of that replica and version is created, but not started.
 *
 * - A stop is stored when the newest container of a replica is stopped. So an old one that returns with its host stops nothing.
 * - It ends when the replica has containers on reachable hosts, and none of them is stopped. So `docker start` ends it too.
 * - It also ends when the replica is no longer wanted, or has got a container of another version.
 * - Of two containers that disagree, the planner keeps the one that agrees with the deployment.
 */

interface Observed {
  readonly deployment: Deployment;
  readonly containers: readonly PlacedContainer[];
  /** The numbers of the wanted replicas. */
  readonly wanted: readonly number[];
  /** The replicas that were awarded, but that their hosts have not reported yet. Those awards know nothing of a later stop. */
  readonly pending: readonly { readonly replica: number }[];
}

/** Returns what a deployment's `stopped` should be. */
export function observeStops({
  deployment,
  containers,
  wanted,
  pending,
}: Observed): NonNullable<Deployment['stopped']> {
  if (deployment.stopped === undefined && !containers.some(isStoppedByUser)) return [];
  const { rollout, homes = {} } = deployment;
  // The replica of a global app is wanted again when its host returns.
  const numbers = [...new Set([...wanted, ...Object.keys(homes).map(Number)])].sort((a, b) => a - b);
  const live = containers.filter((c) => !isGone(c) && c.phase !== 'completed');
  const byReplica = Map.groupBy(live.toSorted(byAge), ({ replica }) => replica);
  return [...new Set([rollout?.from.version ?? deployment.version, deployment.version])].flatMap((version) => {
    const stored = new Set(stoppedOf(deployment, version));
    const isStopped = (replica: number): boolean => {
      const all = byReplica.get(replica) ?? [];
      const own = all.filter((c) => c.version === version);
      const newest = own.at(-1);
      if (newest === undefined) return stored.has(replica) && (all.length === 0 || version === deployment.version);
      if (!stored.has(replica)) return isStoppedByUser(newest) && pending.every((each) => each.replica !== replica);
      const reachable = own.filter(isReachable);
      return isStoppedByUser(newest) || reachable.length === 0 || reachable.some(isStoppedByUser);
    };
    const replicas = numbers.filter(isStopped).slice(0, limits.replicas);
    return replicas.length === 0 ? [] : { version, replicas };
  });
}

const byAge = (a: PlacedContainer, b: PlacedContainer): number =>
  compareText(a.createdAt, b.createdAt) || compareText(a.id, b.id);

/** Checks whether a container runs although its replica is stopped, or the other way round. */
export const contradictsStops = (deployment: Deployment, container: PlacedContainer): boolean =>
  isStoppedByUser(container) !== stoppedOf(deployment, container.version).includes(container.replica);

/** Returns a deployment with other stops. */
export const withStops = (
  { stopped: _old, ...rest }: Deployment,
  stopped: NonNullable<Deployment['stopped']>,
): Deployment => (stopped.length === 0 ? rest : { ...rest, stopped });
