import type { OperationId } from '../../../../../protocol/ids.ts';
import { fromDetail, type Message, msg } from '../../../../../protocol/messages/message.ts';
import { problemOf } from '../../../../../protocol/problem.ts';
import type { ContainerState } from '../../../../../protocol/schemas/foundation/host.ts';
import type { AppOperationRecord } from '../../../../../protocol/schemas/foundation/operation.ts';
import type { Deployment } from '../../../../../protocol/schemas/workloads/app.ts';
import type { Probation, RolloutPolicy } from '../../../../../protocol/schemas/workloads/rollout.ts';
import { type Rolling, revert, startRollout } from './rollout.ts';

/** How long after its rollout a crash rolls a version back. */
const PROBATION_MS = 30_000;
/** How late a steward may learn of such a crash, for example after a failover. It also limits the effect of a wrong clock. */
const REPORT_DELAY_MS = 60_000;

type Observed = Pick<ContainerState, 'id' | 'name' | 'version' | 'lastCrash'>;

/** Returns the probation that follows a completed rollout. Only an upgrade has a different version to return to. */
export function startProbation(
  { version, rollout }: Rolling,
  kind: AppOperationRecord['kind'],
  containers: readonly Observed[],
  nowMs: number,
): Probation | undefined {
  if (kind !== 'upgrade' || rollout.onFailure !== 'rollback' || rollout.reverting !== undefined) return undefined;
  const earlierCrashes = containers.flatMap((c) => (c.version === version ? (crashKey(c) ?? []) : []));
  const until = new Date(nowMs + PROBATION_MS).toISOString();
  return { version, previous: rollout.from.version, until, earlierCrashes };
}

/** Returns why the deployed version has failed its probation, or undefined if it has not. `agoMs` gives the time since a timestamp. */
export function probationFailure(
  { probation, version, replicas, rollout }: Deployment,
  containers: readonly Observed[],
  agoMs: (atMs: number) => number,
): Message | undefined {
  if (probation?.version !== version || rollout !== undefined || replicas === 0) return undefined;
  const endedAgoMs = agoMs(Date.parse(probation.until) - PROBATION_MS) - PROBATION_MS;
  if (Math.abs(endedAgoMs) > REPORT_DELAY_MS) return undefined;
  for (const container of containers) {
    const { name, lastCrash } = container;
    if (container.version !== version || lastCrash === undefined) continue;
    if (probation.earlierCrashes.some((key) => key === crashKey(container))) continue;
    if (Math.max(0, agoMs(Date.parse(lastCrash.at))) < endedAgoMs) continue;
    return msg('apps.crashed-after-rollout', {
      version,
      name,
      seconds: PROBATION_MS / 1_000,
      reason: fromDetail(lastCrash),
    });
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
