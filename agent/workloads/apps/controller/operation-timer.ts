import { problemOf } from '../../../../protocol/foundation/problem.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { Problem } from '../../../../protocol/schemas/foundation/common.ts';
import type { AppOperationRecord } from '../../../../protocol/schemas/foundation/operation.ts';
import type { Clock } from '../../../foundation/lib/clock.ts';
import { healthyDeadlineOf } from '../../placement/core/resolved-spec.ts';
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

/** Measures the timeout of a deployment's running operation. */
export class OperationTimer {
  readonly #clock: Clock;
  readonly #machineWait: Pick<MachineWait, 'isWaiting'>;
  /** The operation for which the timer runs. Undefined if it has not started. */
  #operationId: string | undefined;
  /** The time of the timeout, on the monotonic clock. */
  #dueMs = 0;

  constructor(clock: Clock, machineWait: Pick<MachineWait, 'isWaiting'>) {
    this.#clock = clock;
    this.#machineWait = machineWait;
  }

  /** Starts the timer if necessary. Returns the problem with which the operation must fail, if it has timed out. */
  check(state: DeploymentState, operation: AppOperationRecord): Problem | undefined {
    const { app, deployment, activeRollout } = state;
    const { healthyDeadlineMs = 0 } = healthyDeadlineOf(app, deployment, deployment.version);
    const timeoutMs = Math.max(OPERATION_MS, 2 * healthyDeadlineMs);
    const isFirstStart = firstStarts(state).some(({ restarts }) => restarts < FIRST_START_RESTARTS);
    const isPostponed = isFirstStart || this.#machineWait.isWaiting;
    if (isPostponed || this.#operationId !== operation.id) {
      this.#operationId = isPostponed ? undefined : operation.id;
      this.#dueMs = this.#clock.monotonicMs() + timeoutMs;
    }
    const hasTimedOut = activeRollout === undefined && this.leftMs() < 0;
    if (!hasTimedOut) return undefined;
    const message = msg('apps.operation-timed-out', { minutes: Math.round(timeoutMs / 60_000) });
    return problemOf('timeout', message, operation.id);
  }

  /** Returns the time left until the operation times out. */
  leftMs(): number {
    return this.#dueMs - this.#clock.monotonicMs();
  }
}
