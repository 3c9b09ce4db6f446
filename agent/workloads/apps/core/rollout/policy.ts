import { fromDetail, type Message, msg, toDetail } from '../../../../../protocol/messages/message.ts';
import type { Rollout, RolloutPolicy } from '../../../../../protocol/schemas/workloads/rollout.ts';
import { HEALTHY_DEADLINE_MS } from '../../../runtime/core/startup.ts';

/** The default batch size as a fraction of the replicas, rounded up. */
const BATCH_SHARE = 1 / 4;

const MIN_HEALTHY_MS = 2_000;
const PROGRESS_DEADLINE_MS = 10 * 60_000;

/** A rollout policy with its defaults applied. */
export type ResolvedPolicy = Pick<
  Rollout,
  | 'strategy'
  | 'batch'
  | 'maxUnavailable'
  | 'minHealthyMs'
  | 'healthyDeadlineMs'
  | 'progressDeadlineMs'
  | 'onFailure'
  | 'stopFirst'
  | 'codedStopFirst'
>;

/** Applies the defaults to a rollout policy. A batch is limited to `maxSurge`. If that is 0, old containers stop first instead. */
export function resolvePolicy(policy: RolloutPolicy, replicas: number): ResolvedPolicy {
  const surge = policy.maxSurge ?? replicas;
  const batch = batchOf(policy, replicas, surge);
  return {
    strategy: policy.strategy ?? 'rolling',
    batch: Math.max(1, Math.min(batch, Math.max(1, replicas))),
    ...(policy.maxUnavailable === undefined ? {} : { maxUnavailable: policy.maxUnavailable }),
    minHealthyMs: policy.minHealthyMs ?? MIN_HEALTHY_MS,
    healthyDeadlineMs: policy.healthyDeadlineMs ?? HEALTHY_DEADLINE_MS,
    progressDeadlineMs:
      policy.progressDeadlineMs ?? Math.max(PROGRESS_DEADLINE_MS, 2 * (policy.healthyDeadlineMs ?? 0)),
    onFailure: policy.onFailure ?? 'rollback',
    ...(surge === 0 ? stopFirstFields(msg('apps.stop-first-no-surge')) : {}),
  };
}

function batchOf(policy: RolloutPolicy, replicas: number, surge: number): number {
  if (policy.strategy === 'blue-green') return replicas;
  const wanted = policy.batch ?? Math.ceil(replicas * BATCH_SHARE);
  return surge === 0 ? wanted : Math.min(wanted, surge);
}

/** Returns the fields that make old containers stop first, and record why. */
export function stopFirstFields(reason: Message): Pick<Rollout, 'stopFirst' | 'codedStopFirst'> {
  const { detail, codedDetail } = toDetail(reason, 1_024);
  return { stopFirst: detail, ...(codedDetail === undefined ? {} : { codedStopFirst: codedDetail }) };
}

/** Returns the reason why old containers stop first, or undefined if replacements start first. */
export const stopFirstReason = ({ stopFirst, codedStopFirst }: ResolvedPolicy): Message | undefined =>
  stopFirst === undefined ? undefined : fromDetail({ detail: stopFirst, codedDetail: codedStopFirst });

/** Returns how many replicas may be unavailable during replacements. The default is 1 if old containers stop first, otherwise 0. */
export const unavailableAllowed = (policy: Pick<ResolvedPolicy, 'maxUnavailable' | 'stopFirst'>): number =>
  policy.maxUnavailable ?? (policy.stopFirst === undefined ? 0 : 1);

/** Checks whether a rollout whose old containers stop first begins by stopping all of them. */
export const stopsAllReplicas = ({ maxUnavailable = 1, open, from }: Rollout): boolean =>
  Math.min(maxUnavailable, open) >= from.replicas;
