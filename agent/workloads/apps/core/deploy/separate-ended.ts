import type { Deployment } from '../../../../../protocol/schemas/workloads/app.ts';
import { endedOf } from '../../../../../protocol/workloads/ended-replicas.ts';
import {
  isGone,
  type MeshConditions,
  type PlacedContainer,
} from '../../../../foundation/hosts/core/placed-container.ts';
import type { Excess, Slot } from './slots.ts';

interface Input {
  readonly deployment: Deployment;
  readonly containers: readonly PlacedContainer[];
  readonly conditions: Pick<MeshConditions, 'mustLeave'>;
}

/** Takes the replicas that have ended out of planning. Their containers stay only for their logs, and are never moved or replaced. */
export function separateEnded({ deployment, containers, conditions }: Input) {
  const numbersOf = (version: number | undefined) => {
    const { finished, failed } = endedOf(deployment, version);
    return new Set([...finished, ...failed]);
  };
  const ended = numbersOf(deployment.version);
  const endedBefore = numbersOf(deployment.rollout?.from.version);
  const isOver = (c: PlacedContainer) => c.phase === 'completed' || (ended.has(c.replica) && !isGone(c));
  const hasEnded = ({ replica, isOpen }: Slot) => ended.has(replica) || (!isOpen && endedBefore.has(replica));
  /** Returns the containers to remove among those that were taken out. */
  const leftovers = (slots: readonly Slot[]): Excess[] =>
    containers.filter(isOver).flatMap((container): Excess | [] => {
      const slot = slots.find(({ replica }) => replica === container.replica);
      if (slot?.isOpen && container.version !== deployment.version) return { container, why: 'old-version' };
      if (slot === undefined || !hasEnded(slot) || container.phase !== 'completed')
        return { container, why: 'surplus' };
      return conditions.mustLeave(container) ? { container, why: 'surplus' } : [];
    });
  return { ended, containers: containers.filter((c) => !isOver(c)), hasEnded, leftovers };
}
