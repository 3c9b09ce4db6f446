import { type Message, msg } from '../../../../protocol/messages/message.ts';
import type { App, Deployment } from '../../../../protocol/schemas/workloads/app.ts';
import { phaseOf } from '../../../../protocol/workloads/rollout-phase.ts';
import { canReplace, DEFAULT_HOST_LOSS, type MeshConditions } from '../../../foundation/hosts/core/placed-container.ts';

/** Why the autoscaler may not remove replicas now, and whether it may still add some. */
export interface Restriction {
  readonly canScaleUp: boolean;
  readonly reason: Message;
}

/** Returns what keeps the autoscaler from acting freely on a deployment, if anything does. */
export function restrictionOf(
  app: Pick<App, 'onHostLoss' | 'sleep'>,
  { replicas, rollout }: Pick<Deployment, 'replicas' | 'rollout'>,
  hasRunningOperation: boolean,
  conditions: MeshConditions,
): Restriction | undefined {
  if (replicas === 0) return { canScaleUp: false, reason: msg('autoscaling.paused-at-zero') };
  if (app.sleep !== undefined) return { canScaleUp: false, reason: msg('autoscaling.paused-by-sleep') };
  const isPartitioned = conditions.isolated || !conditions.majority;
  const partition = msg('autoscaling.paused-by-partition');
  // Without a majority, replicas are added only on a side that would also replace lost containers.
  const lost = { hostStatus: 'dead', hostLostMs: Number.POSITIVE_INFINITY } as const;
  if (isPartitioned && !canReplace(lost, app.onHostLoss ?? DEFAULT_HOST_LOSS, conditions))
    return { canScaleUp: false, reason: partition };
  if (rollout !== undefined) {
    // A rollout can wait for a user for hours. Replicas that are added meanwhile run the old version, so they cannot fail it.
    const isWaiting = phaseOf(rollout) !== 'rolling' && rollout.reverting === undefined && rollout.open < replicas;
    const canScaleUp = isWaiting && hasRunningOperation && !isPartitioned && rollout.strategy !== 'blue-green';
    return { canScaleUp, reason: msg('autoscaling.paused-by-rollout') };
  }
  if (hasRunningOperation) return { canScaleUp: false, reason: msg('autoscaling.paused-by-operation') };
  return isPartitioned ? { canScaleUp: true, reason: partition } : undefined;
}
