import { isAlive } from '../../../../protocol/foundation/host-status.ts';
import { operationName } from '../../../../protocol/foundation/operation-messages.ts';
import { problemOf } from '../../../../protocol/foundation/problem.ts';
import type { HostId } from '../../../../protocol/ids.ts';
import { fromDetail, type Message, msg } from '../../../../protocol/messages/message.ts';
import type { Problem } from '../../../../protocol/schemas/foundation/common.ts';
import type { AppOperationRecord } from '../../../../protocol/schemas/foundation/operation.ts';
import type { App } from '../../../../protocol/schemas/workloads/app.ts';
import type { PlacedContainer } from '../../../foundation/hosts/core/placed-container.ts';
import type { Clock } from '../../../foundation/lib/clock.ts';
import type { AuctionOutcome } from '../../placement/core/auction-types.ts';
import type { Plan } from '../core/deploy/plan-types.ts';
import { startProbation } from '../core/rollout/probation.ts';
import {
  advance,
  isAwaitingVersion,
  mayStopFirst,
  pause,
  type Rolling,
  revert,
  stopFirst,
  whyStopFirst,
} from '../core/rollout/rollout.ts';
import type { StepContext } from './define-per-app.ts';
import type { OperationWriter } from './operation-writer.ts';
import { unplaceableProblem } from './problems.ts';

export interface RolloutDriverDeps extends StepContext {
  readonly operations: OperationWriter;
  readonly clock: Clock;
  /** Checks whether a version's record exists. A rollout cannot revert to a version without one. */
  readonly hasVersion: (app: App, number: number) => boolean;
}

/** A rollout with its app and its operation. */
export interface ActiveRollout {
  readonly app: App;
  readonly deployment: Rolling;
  readonly operation: AppOperationRecord;
}

/** The context of an auction that left replicas unplaced. */
interface UnplacedContext {
  /** True if other replicas are being replaced, which may free the missing capacity. */
  readonly isReplacing: boolean;
  /** The hosts that run containers of the app. */
  readonly ownHosts: ReadonlySet<HostId>;
}

/**
 * Advances the rollout of one deployment. All decisions are stored in the catalog. Only the deadline timers are in memory, so
 * they restart under a new steward.
 */
export class RolloutDriver {
  readonly #deps: RolloutDriverDeps;
  #batch = { key: '', sinceMs: 0 };
  #lastProgress = { key: '', sinceMs: 0 };

  constructor(deps: RolloutDriverDeps) {
    this.#deps = deps;
  }

  /** Opens the next batch, completes the rollout, or fails it. */
  async step(
    { app, deployment, operation }: ActiveRollout,
    plan: Plan,
    containers: readonly PlacedContainer[],
  ): Promise<void> {
    const { operations, clock } = this.#deps;
    const { rollout, replicas } = deployment;
    const isDone = plan.isSettled && plan.proven >= replicas && rollout.paused === undefined;
    // A completed revert is a success for an operation that asked for that version, and a failure for an upgrade.
    const isWanted = rollout.reverting === undefined || operation.version === deployment.version;
    if (isDone && rollout.reverting !== undefined && !isWanted)
      return operations.endRevert(app, operation, rollout.reverting);
    if (isDone && rollout.open >= replicas)
      return operations.succeed(app, operation, startProbation(deployment, operation, containers, clock.nowMs()));
    const next = advance(
      rollout,
      {
        replicas,
        proven: plan.proven,
        onLostHosts: plan.onLostHosts,
        ...this.#watch(deployment, plan.proven, containers),
        nowMs: clock.nowMs(),
      },
      operation.id,
    );
    if (next.kind === 'fail') await this.giveUp({ app, deployment, operation }, next.problem);
    if (next.kind === 'write')
      await operations.changeRollout(app, deployment, { ...deployment, rollout: next.rollout });
  }

  restartDeadlines(): void {
    this.#batch = { key: '', sinceMs: 0 };
    this.#lastProgress = { key: '', sinceMs: 0 };
  }

  /** Pauses or reverts a failed rollout, according to `onFailure`. A failed revert has no further fallback, so its operation ends. */
  async giveUp({ app, deployment, operation }: ActiveRollout, problem: Problem): Promise<void> {
    const { operations, clock, hasVersion } = this.#deps;
    const { reverting, onFailure, from } = deployment.rollout;
    if (reverting !== undefined) return operations.endRevert(app, operation, reverting, problem);
    const changed =
      onFailure === 'rollback' && hasVersion(app, from.version)
        ? revert(deployment, problem, clock.nowMs())
        : pause(deployment, 'failure', fromDetail(problem), clock.nowMs());
    if (!(await operations.changeRollout(app, deployment, changed))) return;
    const params = { operation: operationName(operation), reason: fromDetail(problem) };
    const message =
      changed.rollout.reverting === undefined
        ? msg('apps.event-rollout-paused', params)
        : msg('apps.event-rollout-reverting', { ...params, version: operations.nameVersion(app, changed.version) });
    operations.reportRollout(operation, `rollout.${changed.rollout.paused ? 'paused' : 'reverting'}`, message);
  }

  /** Reverts the rollout, regardless of `onFailure`. */
  async abort({ app, deployment }: ActiveRollout, problem: Problem): Promise<void> {
    const { operations, clock } = this.#deps;
    await operations.changeRollout(app, deployment, revert(deployment, problem, clock.nowMs()));
  }

  /**
   * Switches the rollout to stopping old containers first, and records why. Fails the rollout instead if `maxUnavailable` is 0.
   *
   * @returns true if it did either
   */
  async stopsFirst(activeRollout: ActiveRollout, reason: Message): Promise<boolean> {
    const { app, deployment, operation } = activeRollout;
    const { operations } = this.#deps;
    if (deployment.rollout.stopFirst !== undefined || deployment.rollout.paused !== undefined) return false;
    // A revert has no further fallback, so it may stop containers first even with `maxUnavailable` 0.
    if (!mayStopFirst(deployment) && deployment.rollout.reverting === undefined) {
      await this.giveUp(
        activeRollout,
        problemOf('unplaceable', msg('apps.stop-first-not-allowed', { reason }), operation.id),
      );
      return true;
    }
    await operations.changeRollout(app, deployment, stopFirst(deployment, reason));
    const message = msg('apps.event-rollout-stop-first', { operation: operationName(operation), reason });
    operations.reportRollout(operation, 'rollout.stop-first', message);
    return true;
  }

  /**
   * Handles new-version replicas that found no host. Returns true if it changed the rollout, so the same placement must not be
   * retried.
   */
  async unplaced(
    activeRollout: ActiveRollout,
    outcome: AuctionOutcome,
    { isReplacing, ownHosts }: UnplacedContext,
  ): Promise<boolean> {
    const { deployment, operation } = activeRollout;
    if (deployment.rollout.paused !== undefined) return false;
    const reason = whyStopFirst(outcome.refusals, ownHosts);
    if (reason !== undefined && mayStopFirst(deployment) && (await this.stopsFirst(activeRollout, reason))) return true;
    if (outcome.isTransient || isReplacing || outcome.placed.length + outcome.unknown.length > 0) return false;
    if (!isAwaitingVersion(deployment, deployment.version)) return false;
    await this.giveUp(activeRollout, unplaceableProblem(outcome, operation));
    return true;
  }

  #watch(
    { operationId, rollout }: Rolling,
    proven: number,
    containers: readonly PlacedContainer[],
  ): { batchMs: number; noProgressMs: number } {
    const nowMs = this.#deps.clock.monotonicMs();
    const batch = `${operationId} ${rollout.open} ${rollout.openedAt} ${rollout.paused === undefined}`;
    // A replica that keeps crashing and becoming ready again is no progress.
    const progress = `${batch} ${Math.max(proven, rollout.proven)}`;
    // While a new container waits for its first health check to pass, its host enforces the deadline, and knows why it was missed.
    const isWaiting = containers.some((c) => c.operationId === operationId && isAwaitingHealth(c));
    const key = `${batch} ${isWaiting}`;
    if (this.#batch.key !== key || isWaiting) this.#batch = { key, sinceMs: nowMs };
    if (this.#lastProgress.key !== progress) this.#lastProgress = { key: progress, sinceMs: nowMs };
    const batchMs = nowMs - this.#batch.sinceMs;
    const noProgressMs = nowMs - this.#lastProgress.sinceMs;
    for (const leftMs of [rollout.healthyDeadlineMs - batchMs, rollout.progressDeadlineMs - noProgressMs])
      if (leftMs >= 0) this.#deps.requeueAfter(leftMs + 1);
    return { batchMs, noProgressMs };
  }
}

function isAwaitingHealth({ hostStatus, restarts, phase, health, ready, reason }: PlacedContainer): boolean {
  if (!isAlive(hostStatus) || restarts > 0) return false;
  if (reason?.code === 'port-closed' && !ready) return true;
  return (
    phase === 'creating' || phase === 'starting' || health === 'starting' || reason?.code === 'container-unhealthy'
  );
}
