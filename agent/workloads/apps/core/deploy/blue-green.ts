import { limits } from '../../../../../protocol/limits.ts';
import type { RolloutOrigin } from '../../../../../protocol/schemas/workloads/rollout.ts';
import { isGone, isReachable, type PlacedContainer } from '../../../../foundation/hosts/core/placed-container.ts';
import { planDeployment } from './plan.ts';
import type { Plan, PlanInput } from './plan-types.ts';
import { isOfDeployed } from './select-containers.ts';

/**
 * Plans a blue-green rollout until its old containers may be removed. The old and the new containers are planned as two separate
 * deployments, so both versions stay complete even if a host is drained or lost.
 */
export function planBlueGreen(input: PlanInput, from: RolloutOrigin): Plan {
  const { deployment, conditions, pace } = input;
  const { rollout: _rollout, ...settled } = deployment;
  const isNew = (c: PlacedContainer): boolean => isOfDeployed(input, c);
  const updatedContainers = input.containers.filter(isNew);
  const old = input.containers.filter((c) => !isNew(c));
  const own = new Set(updatedContainers.map(({ id }) => id));
  const next = planDeployment({
    ...input,
    containers: [...updatedContainers, ...stillToReplace(input, updatedContainers, old)],
    conditions: { ...conditions, mustLeave: (c) => own.has(c.id) && conditions.mustLeave(c) },
  });
  const before = planDeployment({
    ...input,
    deployment: { ...settled, version: from.version, replicas: from.replicas },
    specHash: undefined,
    // An earlier rollout may have left several versions. They all count as the old version.
    containers: old.map((c) => ({ ...c, version: from.version })),
    pace: { ...pace, mustKeepOld: false },
  });
  // The new version gets free capacity first: missing old replicas are recreated only after it is proven.
  const canHeal = next.proven >= deployment.replicas;
  const leaving = old.map(({ id }) => id);
  return {
    ...next,
    actions: [
      ...next.actions.flatMap((action) => {
        if (action.type === 'remove') return own.has(action.containerId) ? action : [];
        if (action.version !== deployment.version) return [];
        const gone = new Set([...action.leaving, ...leaving]);
        return { ...action, leaving: [...gone].slice(0, limits.leavingContainers) };
      }),
      ...before.actions.filter((action) => action.type === 'remove' || action.isReplacement || canHeal),
    ],
    isSettled: next.isSettled && !old.some(isReachable),
    replacing: next.replacing + before.replacing,
    starts: next.starts + before.starts,
  };
}

/**
 * Returns the old containers whose replicas still need a new one. If the new version has fewer replicas, the others are left out. A new
 * container that is still starting would otherwise count as the surplus, and be removed and started again without end.
 */
function stillToReplace(
  { deployment, pending, pins }: PlanInput,
  updated: readonly PlacedContainer[],
  old: readonly PlacedContainer[],
): readonly PlacedContainer[] {
  const numbersOf = (all: readonly PlacedContainer[]) => all.filter((c) => !isGone(c)).map(({ replica }) => replica);
  const started = numbersOf(updated);
  const waiting = old.filter(({ replica }) => !started.includes(replica));
  if (pins !== undefined) return waiting;
  const byPriority = new Set([
    ...started,
    ...pending.map(({ replica }) => replica),
    ...numbersOf(old).sort((a, b) => a - b),
  ]);
  const kept = [...byPriority].slice(0, deployment.replicas);
  return waiting.filter((c) => isGone(c) || kept.includes(c.replica));
}
