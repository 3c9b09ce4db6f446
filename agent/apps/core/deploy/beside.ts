import { limits } from '../../../../protocol/limits.ts';
import type { RolloutOrigin } from '../../../../protocol/schemas/rollout.ts';
import { isGone, isReachable, type PlacedContainer } from '../../../hosts/core/placed-container.ts';
import { isOfDeployed, type Plan, type PlanInput, planDeployment } from './plan.ts';

/**
 * Blue-green until the old containers go: they are looked after as the deployment that they were, and the new ones come to work
 * beside them. So a host can be drained, or be lost, and there still are two whole versions to choose from.
 */
export function planBeside(input: PlanInput, from: RolloutOrigin): Plan {
  const { deployment, around, pace } = input;
  const { rollout: _beside, ...settled } = deployment;
  const isNew = (c: PlacedContainer): boolean => isOfDeployed(input, c);
  const [fresh, old] = [input.containers.filter(isNew), input.containers.filter((c) => !isNew(c))];
  const own = new Set(fresh.map(({ id }) => id));
  const renewed = new Set(fresh.filter((c) => !isGone(c)).map(({ replica }) => replica));
  const next = planDeployment({
    ...input,
    containers: [...fresh, ...old.filter(({ replica }) => !renewed.has(replica))],
    around: { ...around, mustLeave: (c) => own.has(c.id) && around.mustLeave(c) },
  });
  const before = planDeployment({
    ...input,
    deployment: { ...settled, version: from.version, replicas: from.replicas },
    specHash: undefined,
    // Whichever versions an earlier rollout left are as good as each other.
    containers: old.map((c) => ({ ...c, version: from.version })),
    pace: { ...pace, isReleaseHeld: false },
  });
  // Until the new ones work, they get the room that there is.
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
      ...before.actions.filter((action) => action.type === 'remove' || action.isExchange || canHeal),
    ],
    isSettled: next.isSettled && !old.some(isReachable),
    inExchange: next.inExchange + before.inExchange,
    starts: next.starts + before.starts,
  };
}
