import { ShoalError } from '../../../../protocol/errors.ts';
import { problemOf } from '../../../../protocol/foundation/problem.ts';
import { fromDetail } from '../../../../protocol/messages/message.ts';
import type { AppOperationRecord } from '../../../../protocol/schemas/foundation/operation.ts';
import type { App } from '../../../../protocol/schemas/workloads/app.ts';
import type { Version } from '../../../../protocol/schemas/workloads/version.ts';
import type { PlacedContainer } from '../../../foundation/hosts/core/placed-container.ts';
import type { MeshView } from '../../../foundation/hosts/mesh-view.ts';
import type { Clock } from '../../../foundation/lib/clock.ts';
import { elapsedMs } from '../../../foundation/lib/elapsed.ts';
import { evaluateFailures } from '../core/deploy/evaluate-failures.ts';
import { crashLoopMessage, isInCrashLoop } from '../core/rollout/crash-loop.ts';
import { probationFailure } from '../core/rollout/probation.ts';
import { RECHECK_MS, type StepContext } from './define-per-app.ts';
import { type DeploymentState, isUnattended } from './deployment-state.ts';
import type { OperationWriter } from './operation-writer.ts';
import type { Removals } from './removals.ts';
import type { ReplicaPlacer } from './replica-placer.ts';
import type { ActiveRollout, RolloutDriver } from './rollout-driver.ts';
import type { RosterDriver } from './roster-driver.ts';

/*
 * What a broken container means depends on when it breaks:
 *
 * - A failed container is always removed. If no operation waits for it, its replica is placed again after a backoff.
 * - During an operation, `evaluateFailures` decides between another attempt and giving up. Only failures of the deployed version
 *   count. For example, a revert from version 3 to version 2 does not fail because containers of version 3 have failed.
 * - During a rollout, a crash loop of a new container is enough to give up, before the version reaches all replicas.
 * - During the probation after a rollout, a crash rolls the version back.
 */

interface FailureHandlerDeps extends StepContext {
  readonly view: Pick<MeshView, 'conditions'>;
  readonly operations: OperationWriter;
  readonly removals: Removals;
  readonly rollout: Pick<RolloutDriver, 'giveUp'>;
  readonly roster: Pick<RosterDriver, 'skipFailed'>;
  readonly placer: Pick<ReplicaPlacer, 'failedHosts' | 'backOff'>;
  readonly versionOf: (app: App, number: number) => Version | undefined;
  readonly clock: Clock;
}

/** Handles the containers of one deployment that have failed or crashed. */
export class FailureHandler {
  readonly #deps: FailureHandlerDeps;

  constructor(deps: FailureHandlerDeps) {
    this.#deps = deps;
  }

  /** Records failed containers, removes them and backs off. Returns true if the step must end. */
  async removeFailed(state: DeploymentState, failed: readonly PlacedContainer[]): Promise<boolean> {
    const { removals, placer, roster } = this.#deps;
    const { deployment, operation } = state;
    placer.failedHosts.record(failed);
    const ofDeployed = failed.filter((c) => c.version === deployment.version);
    const concernsOperation = operation !== undefined && ofDeployed.length > 0;
    const isFatal = concernsOperation && (await this.#addToOperation(state, operation, ofDeployed));
    await removals.execute(failed.map((c) => ({ type: 'remove', hostId: c.hostId, containerId: c.id, why: 'failed' })));
    if (isUnattended(state, deployment.version)) placer.backOff();
    if (isFatal) return true;
    return state.roster !== undefined && roster.skipFailed(state, ofDeployed);
  }

  /** Stores failures in the operation, and gives up if another attempt would not help. Returns true in that case. */
  async #addToOperation(
    { app, deployment, activeRollout }: DeploymentState,
    operation: AppOperationRecord,
    failed: readonly PlacedContainer[],
  ): Promise<boolean> {
    const { operations, rollout } = this.#deps;
    const all = await operations.addFailures(operation, failed);
    const ofDeployed = all.filter((failure) => (failure.version ?? operation.version) === deployment.version);
    const latest = ofDeployed.at(-1);
    if (latest === undefined || evaluateFailures(ofDeployed) === 'retry') return false;
    const problem = problemOf(latest.code, fromDetail(latest), operation.id);
    if (activeRollout === undefined) await operations.fail(app, operation, problem);
    else if (activeRollout.deployment.rollout.paused === undefined) await rollout.giveUp(activeRollout, problem);
    return true;
  }

  /** Fails the rollout if one of its new containers is in a crash loop. Returns true if it did. */
  async giveUpIfCrashing(activeRollout: ActiveRollout, containers: readonly PlacedContainer[]): Promise<boolean> {
    const { deployment, operation } = activeRollout;
    if (deployment.rollout.paused !== undefined) return false;
    const isNew = (c: PlacedContainer) => c.version === deployment.version && c.operationId === operation.id;
    const crashing = containers.find((c) => isNew(c) && isInCrashLoop(c, deployment.rollout));
    if (crashing === undefined) return false;
    const problem = problemOf('container-exited', crashLoopMessage(crashing), operation.id);
    await this.#deps.rollout.giveUp(activeRollout, problem);
    return true;
  }

  /** Rolls back a version that crashed soon after its rollout. Returns true if it did. */
  async rollBackIfProbationFailed({ app, deployment, containers }: DeploymentState): Promise<boolean> {
    const { operations, clock, view, versionOf, requeueAfter } = this.#deps;
    const agoMs = (atMs: number) => elapsedMs(clock, atMs);
    const reason = probationFailure(deployment, containers, agoMs, undefined, operations.isFromSource(app));
    // The probation of a version that a stack has deployed names no previous version. The stack's steward decides instead.
    const previousNumber = deployment.probation?.previous;
    if (reason === undefined || previousNumber === undefined) return false;
    const previous = versionOf(app, previousNumber);
    if (previous === undefined || view.conditions().isolated) return false;
    requeueAfter(RECHECK_MS);
    try {
      await operations.rollBackCrashed(app, deployment, previous.number, reason);
      return true;
    } catch (error) {
      // The previous version no longer fits the quota, so the current one keeps running.
      if (error instanceof ShoalError && error.code === 'quota-exceeded') return false;
      throw error;
    }
  }
}
