import { problemOf } from '../../../../protocol/foundation/problem.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { AppOperationRecord } from '../../../../protocol/schemas/foundation/operation.ts';
import type { App, Deployment } from '../../../../protocol/schemas/workloads/app.ts';
import type { Version } from '../../../../protocol/schemas/workloads/version.ts';
import { type Catalog, catalogViewOf } from '../../../foundation/catalog/catalog.ts';
import { graceLeftMs, isReachable, type PlacedContainer } from '../../../foundation/hosts/core/placed-container.ts';
import type { MeshView } from '../../../foundation/hosts/mesh-view.ts';
import { clusterRecords } from '../../../foundation/hosts/records.ts';
import type { Clock } from '../../../foundation/lib/clock.ts';
import { canonicalJson } from '../../../foundation/lib/core/canonical-json.ts';
import type { Log } from '../../../foundation/lib/log.ts';
import { cancelMessageOf } from '../../../foundation/operations/core/lifecycle.ts';
import type { Auctioneer } from '../../placement/auctioneer.ts';
import type { HostCalls } from '../../runtime/host-calls.ts';
import { failedContainers, observeEnded } from '../core/deploy/lifecycle.ts';
import type { Plan } from '../core/deploy/plan-types.ts';
import { observeStops, withStops } from '../core/deploy/stops.ts';
import type { WithVolumePlacement } from '../core/deploy/version-volumes.ts';
import { rolloutPolicyOf } from '../core/modes.ts';
import { type ResolvedPolicy, resolvePolicy, stopFirstFields } from '../core/rollout/policy.ts';
import { startProbation } from '../core/rollout/probation.ts';
import { isRolling } from '../core/rollout/rollout.ts';
import { readVersion } from '../core/versions.ts';
import { RECHECK_MS, type StepContext } from './define-per-app.ts';
import type { DeploymentState } from './deployment-state.ts';
import { FailureHandler } from './failure-handler.ts';
import { observeRoster, type RosterView } from './observe-roster.ts';
import { OperationTimer } from './operation-timer.ts';
import type { OperationWriter } from './operation-writer.ts';
import { PeerGate } from './peer-gate.ts';
import type { ReadyTimes } from './ready-times.ts';
import type { Removals } from './removals.ts';
import { ReplicaPlacer } from './replica-placer.ts';
import { RolloutDriver } from './rollout-driver.ts';
import { RosterDriver } from './roster-driver.ts';
import { StepPlanner } from './step-planner.ts';
import type { Stuck } from './stuck-reporter.ts';

/*
 * The driver moves one deployment towards its desired state, one step at a time.
 *
 * - A step works on a snapshot, the `DeploymentState`. It first updates the records, then plans, removes and places containers,
 *   and finally advances the operation.
 * - A step ends as soon as it has changed the desired state, because its snapshot is then out of date. For example, a step that
 *   reverts a cancelled rollout places nothing. The next step plans for the previous version.
 * - An isolated member leaves a rollout alone. The other members may have finished it, and a write from this member must not
 *   override that when the partition heals.
 * - Nothing polls a deployment. A step must ask for the next one if it waits for a time to pass, or for a host that runs none of
 *   its containers.
 */

/** The built-in cluster of all hosts. It has no record. */
const ALL_HOSTS = 'default';

export interface DeploymentDriverDeps extends StepContext, WithVolumePlacement {
  readonly catalog: Catalog;
  readonly view: Pick<
    MeshView,
    'containersOf' | 'conditions' | 'liveHostIds' | 'intentOf' | 'memberIds' | 'nameOf' | 'abilitiesOf' | 'host'
  > &
    RosterView;
  readonly auctioneer: Pick<Auctioneer, 'place' | 'dryRun' | 'requestMachines'>;
  readonly hosts: Pick<HostCalls, 'listeningPorts'>;
  readonly removals: Removals;
  readonly operations: OperationWriter;
  readonly readyTimes: ReadyTimes;
  readonly clock: Clock;
  readonly log: Log;
}

/** Reconciles one deployment: the containers of one app in one cluster. */
export class DeploymentDriver {
  readonly #deps: DeploymentDriverDeps;
  readonly #rollout: RolloutDriver;
  readonly #roster: RosterDriver;
  readonly #placer: ReplicaPlacer;
  readonly #planner: StepPlanner;
  readonly #failures: FailureHandler;
  readonly #timer: OperationTimer;
  readonly #peerGate: PeerGate;

  constructor(deps: DeploymentDriverDeps) {
    const versionOf = (app: App, number: number) => this.#version(app, number);
    const rollout = new RolloutDriver({ ...deps, hasVersion: (app, number) => versionOf(app, number) !== undefined });
    const roster = new RosterDriver({ ...deps, rollout });
    const placer = new ReplicaPlacer({ ...deps, versionOf, rollout, roster });
    this.#deps = deps;
    this.#rollout = rollout;
    this.#roster = roster;
    this.#placer = placer;
    this.#planner = new StepPlanner({ ...deps, versionOf, placer });
    this.#failures = new FailureHandler({ ...deps, versionOf, rollout, roster, placer });
    this.#timer = new OperationTimer(deps.clock, placer.machineWait);
    this.#peerGate = new PeerGate({ ...deps, rollout });
  }

  /** Runs one step. Returns the containers that must leave their hosts but cannot. */
  async step(app: App, deployment: Deployment, containers: readonly PlacedContainer[]): Promise<readonly Stuck[]> {
    const { view, requeueAfter, watchAllHosts } = this.#deps;
    this.#placer.begin(app, containers);
    const state = this.#stateOf(app, deployment, containers);
    const { unseenMs, mustLeave } = view.conditions();
    const onLostHosts = containers.filter((c) => !isReachable(c));
    requeueAfter(graceLeftMs(unseenMs, app.onHostLoss));
    for (const { hostLostMs } of onLostHosts) requeueAfter(graceLeftMs(hostLostMs, app.onHostLoss));

    const plan = await this.#drive(state);

    // A step that ended early has not asked for its timeouts.
    if (plan === undefined) requeueAfter(RECHECK_MS);
    const mayNeedAnotherHost =
      !plan?.isSettled || app.mode === 'global' || onLostHosts.length > 0 || containers.some(mustLeave);
    if (mayNeedAnotherHost) watchAllHosts();
    return this.#placer.stuck;
  }

  /** Returns the plan that it carried out, or undefined if the step ended early. */
  async #drive(state: DeploymentState): Promise<Plan | undefined> {
    if (state.activeRollout !== undefined && this.#deps.view.conditions().isolated) return undefined;
    if (await this.#updateRecords(state)) return undefined;
    if (await this.#peerGate.holds(state)) return undefined;
    const awaitingPorts = await this.#planner.findReplacementsAwaitingPorts(state);
    const plan = this.#planner.plan(state, awaitingPorts);
    if (await this.#recordStops(state, plan)) return undefined;
    await this.#removeContainers(state, plan);
    this.#placer.addStuck(this.#planner.stuckOnVolumes(state, plan));
    if (await this.#placer.placeAll(state, plan)) return undefined;
    await this.#advanceOperation(state, plan);
    return plan;
  }

  /** Stores the consequences of what has happened since the last step. Returns true if the step must end, as each check does. */
  async #updateRecords(state: DeploymentState): Promise<boolean> {
    const { operations } = this.#deps;
    const { app, deployment, operation, activeRollout, roster, containers } = state;
    if (operation !== undefined && (await this.#endIfCancelledOrLate(state, operation))) return true;
    const isRolloutOrphaned = operation === undefined && isRolling(deployment);
    if (isRolloutOrphaned && (await operations.endOrphan(app, deployment))) return true;
    if (await this.#failures.rollBackIfProbationFailed(state)) return true;
    if (await this.#stopFirstForData(state)) return true;
    if (roster !== undefined && (await this.#roster.sync(state, roster))) return true;
    const failed = failedContainers(state);
    if (failed.length > 0 && (await this.#failures.removeFailed(state, failed))) return true;
    if (activeRollout !== undefined && (await this.#failures.giveUpIfCrashing(activeRollout, containers))) return true;
    return this.#recordEndedReplicas(state);
  }

  /** Returns true if it has failed the operation or reverted its rollout. */
  async #endIfCancelledOrLate(state: DeploymentState, operation: AppOperationRecord): Promise<boolean> {
    if (operation.cancelRequested === true) return this.#cancel(state, operation);
    const timeout = this.#timer.check(state, operation);
    if (timeout === undefined) return false;
    if (state.activeRollout === undefined) await this.#deps.operations.fail(state.app, operation, timeout);
    else await this.#rollout.abort(state.activeRollout, timeout);
    return true;
  }

  /** Returns false if the rollout is already reverting. The revert then continues, and ends the operation. */
  async #cancel({ app, activeRollout }: DeploymentState, operation: AppOperationRecord): Promise<boolean> {
    if (activeRollout?.deployment.rollout.reverting !== undefined) return false;
    const problem = problemOf('cancelled', cancelMessageOf(operation), operation.id);
    if (activeRollout === undefined) await this.#deps.operations.fail(app, operation, problem);
    else await this.#rollout.abort(activeRollout, problem);
    return true;
  }

  /** Switches a rollout with writable volumes or changed files to stop-first. Returns true if it changed the deployment. */
  async #stopFirstForData(state: DeploymentState): Promise<boolean> {
    const { activeRollout } = state;
    if (activeRollout === undefined) return false;
    const reason = this.#planner.whyDataNeedsStopFirst(state);
    return reason !== undefined && this.#rollout.stopsFirst(activeRollout, reason);
  }

  /** Stores which replicas have ended. Returns true if the deployment was out of date. */
  async #recordEndedReplicas(state: DeploymentState): Promise<boolean> {
    const { app, deployment } = state;
    const ended = observeEnded(state);
    if (canonicalJson(ended) === canonicalJson(deployment.ended ?? [])) return false;
    await this.#deps.operations.changeDeployment(app, deployment, (current) => ({ ...current, ended }));
    return true;
  }

  /** Stores which replicas users have stopped. Returns true if the deployment was out of date, and so the plan too. */
  async #recordStops({ app, deployment, containers }: DeploymentState, { order }: Plan): Promise<boolean> {
    const stopped = observeStops({ deployment, containers, wanted: order, pending: this.#placer.pending });
    if (canonicalJson(stopped) === canonicalJson(deployment.stopped ?? [])) return false;
    await this.#deps.operations.changeDeployment(app, deployment, (current) => withStops(current, stopped));
    return true;
  }

  /** Carries out the plan's removals. Old containers stop first only if their replacements would find a host. */
  async #removeContainers(state: DeploymentState, plan: Plan): Promise<void> {
    const { removals, requeueAfter } = this.#deps;
    const canStopFirst = await this.#placer.canStopFirst(state, plan);
    if (!canStopFirst) requeueAfter(RECHECK_MS);
    const planned = plan.actions.filter((action) => action.type === 'remove');
    await removals.execute(planned.filter(({ why }) => canStopFirst || why !== 'stop-first'));
  }

  /** Advances the rollout. An operation without a rollout succeeds once the deployment has settled. */
  async #advanceOperation(state: DeploymentState, plan: Plan): Promise<void> {
    const { operations, clock, requeueAfter } = this.#deps;
    const { app, deployment, operation, activeRollout, containers } = state;
    if (this.#placer.machineWait.isWaiting) this.#rollout.restartDeadlines();
    if (operation === undefined) return;
    if (activeRollout !== undefined) {
      await this.#rollout.step(activeRollout, plan, containers);
    } else if (plan.isSettled) {
      await operations.succeed(app, operation, startProbation(deployment, operation, containers, clock.nowMs()));
    } else {
      requeueAfter(this.#timer.leftMs());
    }
  }

  /** Takes the snapshot for one step. */
  #stateOf(app: App, deployment: Deployment, containers: readonly PlacedContainer[]): DeploymentState {
    const { catalog, operations, view, volumePlacement } = this.#deps;
    const { cluster, operationId, rollout } = deployment;
    const operation = operations.running(operationId);
    const version = this.#version(app, deployment.version);
    const selector = cluster === ALL_HOSTS ? [] : catalog.get(clusterRecords.key(cluster))?.value.selector;
    const origin = rollout && this.#version(app, rollout.from.version);
    const needsRoster = app.mode === 'global' && operation?.kind !== 'undeploy';
    const roster =
      needsRoster && version !== undefined && selector !== undefined
        ? observeRoster(view, {
            app,
            deployment,
            containers,
            version,
            origin,
            selector,
            volumePlugins: volumePlacement().pluginsOf(app, version),
          })
        : undefined;
    return {
      app,
      deployment,
      operation,
      version,
      selector,
      roster,
      containers: roster?.containers ?? containers,
      allContainers: containers,
      activeRollout: operation !== undefined && isRolling(deployment) ? { app, deployment, operation } : undefined,
      policy: rollout ?? this.#policyOutsideRollout(app, deployment),
    };
  }

  /** Returns the policy for replacements outside a rollout, for example of a superseded deploy or on a host that came back. */
  #policyOutsideRollout(app: App, deployment: Deployment): ResolvedPolicy {
    const policy = resolvePolicy(rolloutPolicyOf(app), deployment.replicas);
    if (!this.#placer.stopsOldFirst(deployment)) return policy;
    return {
      ...policy,
      ...stopFirstFields(msg('apps.stop-first-no-capacity')),
      maxUnavailable: policy.maxUnavailable ?? 1,
    };
  }

  #version(app: App, number: number): Version | undefined {
    return readVersion(catalogViewOf(this.#deps.catalog), app, number);
  }
}
