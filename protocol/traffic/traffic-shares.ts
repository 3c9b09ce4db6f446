import type { Deployment } from '../schemas/workloads/app.ts';
import { newVersionPercent } from '../workloads/rollout-phase.ts';

type Replica = { readonly version: number };

const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0);

/**
 * Divides the traffic of one deployment, and returns a function that gives the share of each ready replica. The shares add up to
 * the number of replicas that get any traffic, which weighs the deployment against other clusters.
 */
export function trafficShares(
  deployment: Deployment | undefined,
  ready: readonly Replica[],
): (replica: Replica) => number {
  if (deployment?.rollout === undefined) return () => 1;
  const { rollout } = deployment;
  const sideOf = ({ version }: Replica) => {
    if (version === deployment.version) return 'new';
    return rollout.abandoned?.includes(version) ? 'abandoned' : 'old';
  };
  const sides = Object.groupBy(ready, sideOf);
  const counts = { new: sides.new?.length ?? 0, old: sides.old?.length ?? 0 };
  const percent = newVersionPercent(rollout);
  const parts = { new: percent ?? counts.new, old: percent === undefined ? counts.old : 100 - percent };
  const serving = (['new', 'old'] as const).filter((side) => parts[side] > 0 && counts[side] > 0);
  const perPart = sum(serving.map((side) => counts[side])) / sum(serving.map((side) => parts[side]));
  return (replica) => {
    const side = sideOf(replica);
    return side !== 'abandoned' && serving.includes(side) ? (parts[side] * perPart) / counts[side] : 0;
  };
}
