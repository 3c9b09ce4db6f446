import { problemOf } from '../../../../../protocol/foundation/problem.ts';
import type { OperationId } from '../../../../../protocol/ids.ts';
import { fromDetail, type Message, msg } from '../../../../../protocol/messages/message.ts';
import type { ContainerState } from '../../../../../protocol/schemas/foundation/host.ts';
import type { AppOperationRecord } from '../../../../../protocol/schemas/foundation/operation.ts';
import type { Deployment } from '../../../../../protocol/schemas/workloads/app.ts';
import type { Probation, RolloutPolicy } from '../../../../../protocol/schemas/workloads/rollout.ts';
import { PROBATION_MS } from '../../../../../protocol/stacks/deploy-history.ts';
import { type Rolling, revert, startRollout } from './rollout.ts';

/** How late a steward may learn of such a crash, for example after a failover. It also limits the effect of a wrong clock. */
export const REPORT_DELAY_MS = 60_000;

type Observed = Pick<ContainerState, 'id' | 'name' | 'version' | 'lastCrash'> &
  Partial<Pick<ContainerState, 'phase' | 'health'>>;

/**
 * Returns the probation that follows a successful operation. The steward of a stack judges each version that the stack has
 * deployed. Otherwise only an upgrade has a different version to return to.
 */
export function startProbation(
  { version, rollout }: Deployment,
  { kind, previous, stackOperationId }: AppOperationRecord,
  containers: readonly Observed[],
  nowMs: number,
): Probation | undefined {
  if (rollout?.reverting !== undefined) return undefined;
  const earlierCrashes = containers.flatMap((c) => (c.version === version ? (crashKey(c) ?? []) : []));
  const probation = { version, until: new Date(nowMs + PROBATION_MS).toISOString(), earlierCrashes };
  if (stackOperationId !== undefined)
    return previous?.version === version ? undefined : { ...probation, stackOperationId };
  if (kind !== 'upgrade' || rollout?.onFailure !== 'rollback') return undefined;
  return { ...probation, previous: rollout.from.version };
}

/** Replaces the time of a probation with that of a stack's deploy. */
interface Period {
  /** The time since the deploy ended, or 0 while it runs. */
  readonly sinceMs: number;
  /** Nothing counts until this long after its end. */
  readonly graceMs?: number;
}

/** Returns why the deployed version has failed its probation, or undefined if it has not. `agoMs` gives the time since a timestamp. */
export function probationFailure(
  { probation, version, replicas, rollout }: Deployment,
  containers: readonly Observed[],
  agoMs: (atMs: number) => number,
  period?: Period,
  isFromSource = period !== undefined,
): Message | undefined {
  if (probation?.version !== version || rollout !== undefined || replicas === 0) return undefined;
  const { sinceMs = agoMs(Date.parse(probation.until) - PROBATION_MS), graceMs = -Infinity } = period ?? {};
  if (sinceMs < -REPORT_DELAY_MS || sinceMs > PROBATION_MS + REPORT_DELAY_MS) return undefined;
  const counts = (afterMs: number) => afterMs >= graceMs && afterMs <= PROBATION_MS;
  const failure = ({ name }: Observed, reason: Message) => {
    const params = { name, seconds: PROBATION_MS / 1_000, reason };
    return isFromSource
      ? msg('apps.crashed-after-deploy', params)
      : msg('apps.crashed-after-rollout', { ...params, version });
  };
  for (const container of containers.filter((each) => each.version === version)) {
    const { lastCrash, phase, health } = container;
    const isNew = lastCrash && probation.earlierCrashes.every((key) => key !== crashKey(container));
    if (isNew && counts(sinceMs - Math.max(0, agoMs(Date.parse(lastCrash.at)))))
      return failure(container, fromDetail(lastCrash));
    // The output of the check is left out, because a forge and guests get this reason.
    if (period && phase === 'running' && health === 'unhealthy' && counts(sinceMs))
      return failure(container, msg('apps.became-unhealthy'));
  }
  return undefined;
}

interface Failure {
  readonly previous: number;
  readonly reason: Message;
  readonly operationId: OperationId;
  readonly policy: RolloutPolicy;
  readonly nowMs: number;
}

/** Reverts a version that failed its probation, like one that failed its rollout. It is no longer a default rollback target. */
export function failProbation(
  { probation: _failed, ...deployment }: Deployment,
  { previous, reason, operationId, policy, nowMs }: Failure,
): Rolling {
  const { version, replicas, reached = [] } = deployment;
  const rollout = startRollout({ from: { version: previous, replicas }, replicas, policy, nowMs });
  const rolling = { ...deployment, operationId, reached: reached.filter((number) => number !== version), rollout };
  return revert(rolling, problemOf('container-exited', reason, operationId), nowMs);
}

const crashKey = ({ id, lastCrash }: Observed): string | undefined => lastCrash && `${id} ${lastCrash.at}`;
