import { formatMessage, type Message, msg } from '../../../../../protocol/messages/message.ts';
import type { PlannedRollout } from '../../../../../protocol/schemas/workloads/plan.ts';
import type { Rollout } from '../../../../../protocol/schemas/workloads/rollout.ts';
import { stopFirstReason, stopsAllReplicas, unavailableAllowed } from './policy.ts';
import { duration } from './rollout.ts';

/**
 * Describes a rollout for a dry run: its batches, and its policy as text.
 *
 * @param order the replicas in the order in which the rollout opens them
 */
export function outlineRollout(rollout: Rollout, order: readonly number[]): PlannedRollout {
  const { open, openedAt: _at, proven: _proven, paused: _paused, reverting: _reverting, ...policy } = rollout;
  const batches = [order.slice(0, open)];
  for (let at = open; at < order.length; at += rollout.batch) batches.push(order.slice(at, at + rollout.batch));
  const codedWhy = describePolicy(rollout, order);
  return { ...policy, batches: batches.map((batch) => [...batch]), why: codedWhy.map(formatMessage), codedWhy };
}

function describePolicy(rollout: Rollout, order: readonly number[]): Message[] {
  const { batch, from, holdAt, strategy, onFailure } = rollout;
  const minHealthy = duration(rollout.minHealthyMs);
  const deadline = duration(rollout.healthyDeadlineMs);
  const isBlueGreen = strategy === 'blue-green';
  const canaries = order.slice(0, holdAt).map((replica) => `#${replica}`);
  const reason = stopFirstReason(rollout);
  return [
    isBlueGreen
      ? msg('apps.plan-blue-green', { count: order.length })
      : msg('apps.plan-rolling', { batch, count: order.length, minHealthy }),
    ...(holdAt === undefined ? [] : [isBlueGreen ? msg('apps.plan-hold') : msg('apps.plan-canaries', { canaries })]),
    reason === undefined
      ? msg('apps.plan-start-first', { minHealthy })
      : msg('apps.plan-stop-first', { reason, max: unavailableAllowed(rollout) }),
    ...(reason && stopsAllReplicas(rollout) ? [msg('apps.plan-outage')] : []),
    onFailure === 'pause'
      ? msg('apps.plan-pause', { deadline })
      : msg('apps.plan-roll-back', { version: from.version, deadline }),
  ];
}
