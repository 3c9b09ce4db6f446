import type { Rollout, RolloutPhase } from './schemas/rollout.ts';

/** Checks whether a rollout waits for `continue` before it updates more replicas. Updated replicas may still be starting. */
export const isHeld = ({ holdAt, open }: Rollout): boolean => holdAt !== undefined && open >= holdAt;

/** Returns the phase of a rollout that is shown to users. */
export function phaseOf(rollout: Rollout): RolloutPhase {
  if (rollout.paused !== undefined) return 'paused';
  if (rollout.reverting !== undefined) return 'reverting';
  return isHeld(rollout) && rollout.proven >= rollout.open ? 'holding' : 'rolling';
}
