import { isDown } from '../../../../protocol/foundation/host-status.ts';
import { problemOf } from '../../../../protocol/foundation/problem.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { Problem } from '../../../../protocol/schemas/foundation/common.ts';
import type { ContainerState } from '../../../../protocol/schemas/foundation/host.ts';
import type { AppOperationRecord } from '../../../../protocol/schemas/foundation/operation.ts';
import type { Clock } from '../../../foundation/lib/clock.ts';
import { healthyDeadlineOf } from '../../placement/core/resolved-spec.ts';
import { healthyDeadlineMsOf } from '../../runtime/core/startup.ts';
import { firstStarts } from '../core/deploy/lifecycle.ts';
import type { DeploymentState } from './deployment-state.ts';
import type { MachineWait } from './machine-wait.ts';

/*
 * An operation without a rollout fails and is undone if one steward has worked on it for too long. A rollout has its own deadlines.
 *
 * - The time counts from when this steward first saw the operation, not from its `createdAt`. Otherwise a wrong clock or a
 *   suspended host could fail an operation that other members have completed.
 * - The timer does not start while replicas wait for new machines.
 * - Nor does it start while a Compose service starts for the first time. For example, a database may import data for an hour, and a
 *   timeout would remove its container. The deploy of its stack stops waiting instead, and the next deploy joins this operation.
 */

/** The timeout is this long, or twice the health deadline if that is longer. */
const OPERATION_MS = 15 * 60_000;
/** A first start may exit a few times while it waits for its database. After this many restarts, its operation can time out. */
const FIRST_START_RESTARTS = 10;

/** No first start, wait for machines or batch of a rollout takes longer than this, unless it waits for a user. */
const LONGEST_MS = 24 * 3_600_000;

function timeoutMsOf({ app, deployment }: Pick<DeploymentState, 'app' | 'deployment'>): number {
  const { healthyDeadlineMs = 0 } = healthyDeadlineOf(app, deployment, deployment.version);
  return Math.max(OPERATION_MS, 2 * healthyDeadlineMs);
}

/**
 * Returns the deadline that users see. While new containers start, that is the earliest of their health deadlines.
 * A new steward starts the usual time again, and a first start or a wait for machines
 * postpones it. Once it has passed, only the longest limit is certain.
 */
export function shownDeadlineMs(
  state: Pick<DeploymentState, 'app' | 'deployment' | 'version'>,
  { id, createdAt }: AppOperationRecord,
  containers: readonly ContainerState[],
  nowMs: number,
): number {
  const { app, deployment, version } = state;
  const { rollout } = deployment;
  const allowedMs = healthyDeadlineMsOf({
    ...version?.spec,
    ...healthyDeadlineOf(app, deployment, deployment.version),
  });
  const readyByMs = containers
    .filter(({ operationId, phase, ready }) => operationId === id && phase === 'running' && !ready)
    .map(({ startedAt = '' }) => Date.parse(startedAt) + allowedMs)
    .filter((atMs) => atMs > nowMs);
  const startMs = Date.parse(rollout?.openedAt ?? createdAt);
  const usualMs = startMs + (rollout?.healthyDeadlineMs ?? timeoutMsOf(state));
  return Math.min(usualMs > nowMs ? usualMs : startMs + LONGEST_MS, ...readyByMs);
}

/** Measures the timeout of a deployment's running operation. */
export class OperationTimer {
  readonly #clock: Clock;
  readonly #machineWait: Pick<MachineWait, 'isWaiting'>;
  /** The operation for which the timer runs. Undefined if it has not started. */
  #operationId: string | undefined;
  /** The time of the timeout, on the monotonic clock. */
  #dueMs = 0;
  #stage: { readonly key: string; readonly startMs: number } | undefined;

  constructor(clock: Clock, machineWait: Pick<MachineWait, 'isWaiting'>) {
    this.#clock = clock;
    this.#machineWait = machineWait;
  }

  /** Starts the timer if necessary. Returns the problem with which the operation must fail, if it has timed out. */
  check(state: DeploymentState, operation: AppOperationRecord): Problem | undefined {
    const { activeRollout } = state;
    const timeoutMs = timeoutMsOf(state);
    const isFirstStart = firstStarts(state).some(({ restarts }) => restarts < FIRST_START_RESTARTS);
    const isPostponed = isFirstStart || this.#machineWait.isWaiting;
    if (isPostponed || this.#operationId !== operation.id) {
      this.#operationId = isPostponed ? undefined : operation.id;
      this.#dueMs = this.#clock.monotonicMs() + timeoutMs;
    }
    if (activeRollout === undefined && this.leftMs() < 0) return timedOut(state, operation, timeoutMs);
    const longestMs = Math.max(LONGEST_MS, timeoutMs);
    return this.#stageMs(state, operation) > longestMs ? timedOut(state, operation, longestMs) : undefined;
  }

  /** Returns how long this steward has seen the operation, or the batch of its rollout. A hold or a revert does not count. */
  #stageMs({ deployment: { rollout } }: DeploymentState, { id }: AppOperationRecord): number {
    const nowMs = this.#clock.monotonicMs();
    const key = `${id} ${rollout?.openedAt}`;
    const isExempt = rollout !== undefined && (rollout.paused ?? rollout.reverting ?? rollout.holdAt) !== undefined;
    if (isExempt || this.#stage?.key !== key) this.#stage = { key, startMs: nowMs };
    return nowMs - this.#stage.startMs;
  }

  /** Returns the time left until the operation times out. */
  leftMs(): number {
    return this.#dueMs - this.#clock.monotonicMs();
  }
}

/** Names the replicas that have not answered, and first those whose host does not respond. */
function timedOut({ containers }: DeploymentState, { id }: AppOperationRecord, timeoutMs: number): Problem {
  const namesOf = (list: typeof containers) => list.slice(0, 5).map(({ name }) => name);
  const lost = containers.filter(({ hostStatus }) => isDown(hostStatus));
  const late = containers.filter((container) => !container.ready && !lost.includes(container));
  const sentences = [
    ...(lost.length > 0 ? [msg('operations.containers-silent', { names: namesOf(lost) })] : []),
    ...(late.length > 0 ? [msg('operations.containers-late', { names: namesOf(late) })] : []),
    msg('apps.operation-timed-out', { minutes: Math.round(timeoutMs / 60_000) }),
  ];
  return problemOf('timeout', msg('common.sentences', { sentences }), id);
}
