import { ShoalError } from '../../../../protocol/errors.ts';
import { problemOf } from '../../../../protocol/foundation/problem.ts';
import type { ContainerId } from '../../../../protocol/ids.ts';
import { fromDetail, msg } from '../../../../protocol/messages/message.ts';
import type { AppOperationRecord } from '../../../../protocol/schemas/foundation/operation.ts';
import type { App, Deployment } from '../../../../protocol/schemas/workloads/app.ts';
import type { Version } from '../../../../protocol/schemas/workloads/version.ts';
import { type Catalog, catalogViewOf } from '../../../foundation/catalog/catalog.ts';
import { graceLeftMs, isReachable, type PlacedContainer } from '../../../foundation/hosts/core/placed-container.ts';
import type { MeshView } from '../../../foundation/hosts/mesh-view.ts';
import { clusterRecords } from '../../../foundation/hosts/records.ts';
import type { Clock } from '../../../foundation/lib/clock.ts';
import { canonicalJson } from '../../../foundation/lib/core/canonical-json.ts';
import { elapsedMs, nowSinceMs } from '../../../foundation/lib/elapsed.ts';
import type { Log } from '../../../foundation/lib/log.ts';
import type { Auctioneer } from '../../placement/auctioneer.ts';
import { healthyDeadlineOf } from '../../placement/core/resolved-spec.ts';
import type { HostCalls } from '../../runtime/host-calls.ts';
import { failedContainers, firstStarts, observeEnded } from '../core/deploy/lifecycle.ts';
import { evaluateFailures, type Plan } from '../core/deploy/plan.ts';
import { replacementsToStop } from '../core/deploy/replacements-to-stop.ts';
import type { VersionVolumes, WithVolumePlacement } from '../core/deploy/version-volumes.ts';
import { readMoveOperation } from '../core/drains.ts';
import { rolloutPolicyOf } from '../core/modes.ts';
import { HANDOVER_MS, handovers, hasTakenOver } from '../core/moves/handovers.ts';
import { hasPrimary } from '../core/planned-stops.ts';
import { dataStopReason } from '../core/rollout/data-stop-reason.ts';
import { type ResolvedPolicy, resolvePolicy, stopFirstFields } from '../core/rollout/policy.ts';
import { probationFailure, startProbation } from '../core/rollout/probation.ts';
import { isRolling, isSwitching, SWITCH_SETTLE_MS } from '../core/rollout/rollout.ts';
import { stopChangedMs } from '../core/stopped-stacks.ts';
import { readVersion } from '../core/versions.ts';
import { RECHECK_MS, type StepContext } from './define-per-app.ts';
import { type DeploymentState, isUnattended } from './deployment-state.ts';
import { observeRoster, type RosterView } from './observe-roster.ts';
import type { OperationWriter } from './operation-writer.ts';
import { planStep } from './plan-step.ts';
import type { ReadyTimes } from './ready-times.ts';
import type { Removals } from './removals.ts';
import { ReplicaPlacer } from './replica-placer.ts';
import { type ActiveRollout, RolloutDriver } from './rollout-driver.ts';
import { RosterDriver } from './roster-driver.ts';
import type { Stuck } from './stuck-reporter.ts';

/** The built-in cluster of all hosts. It has no record. */
const ALL_HOSTS = 'default';
/** An operation without a rollout fails and is undone if one steward has worked on it for this long, or for twice the health deadline. */
const OPERATION_MS = 15 * 60_000;
/** A first start may exit a few times while it waits for its database. After this many restarts, its operation can time out. */
const FIRST_START_RESTARTS = 10;
/** A container that restarted during a rollout must stay ready this long to be proven, because its version may keep crashing. */
const RESTARTED_MS = 30_000;

const PORTS_RECHECK_MS = 500;

export interface DeploymentDriverDeps extends StepContext, WithVolumePlacement {
  readonly catalog: Catalog;
  readonly view: Pick<
    MeshView,
    'conditions' | 'liveHostIds' | 'intentOf' | 'memberIds' | 'nameOf' | 'abilitiesOf' | 'host'
  > &
    RosterView;
  readonly auctioneer: Pick<Auctioneer, 'place' | 'dryRun' | 'requestMachines'>;
  readonly hosts: Pick<HostCalls, 'power' | 'listeningPorts'>;
  readonly removals: Removals;
  readonly operations: OperationWriter;
  readonly readyTimes: ReadyTimes;
  readonly clock: Clock;
  readonly log: Log;
}

/** Reconciles one deployment: the containers of one app in one cluster. */
export class DeploymentDriver {
  readonly #deps: DeploymentDriverDeps;
  readonly #placer: ReplicaPlacer;
  /**
   * The current operation, and when this steward first saw it. The timeout counts from then, not from `createdAt`, so that a
   * wrong clock or a suspended host cannot fail an operation that other members have completed.
   */
  #watched = { id: '', sinceMs: 0, limitMs: 0 };
  readonly #rollout: RolloutDriver;
  readonly #roster: RosterDriver;

  constructor(deps: DeploymentDriverDeps) {
    this.#deps = deps;
    this.#rollout = new RolloutDriver({
      ...deps,
      hasVersion: (app, number) => this.#version(app, number) !== undefined,
    });
    const versionOf = (app: App, number: number) => this.#version(app, number);
    this.#roster = new RosterDriver({ ...deps, rollout: this.#rollout });
    this.#placer = new ReplicaPlacer({ ...deps, versionOf, rollout: this.#rollout, roster: this.#roster });
  }

  /** Runs one step. Returns the containers that must leave their hosts but cannot. */
  async step(app: App, deployment: Deployment, containers: readonly PlacedContainer[]): Promise<readonly Stuck[]> {
    this.#placer.begin(app, containers);
    const state = this.#stateOf(app, deployment, containers);
    const { view, requeueAfter, watchAllHosts } = this.#deps;
    const { unseenMs, mustLeave } = view.conditions();
    const lostMs = containers.flatMap((c) => (isReachable(c) ? [] : c.hostLostMs));
    for (const ms of [unseenMs, ...lostMs]) requeueAfter(graceLeftMs(ms, app.onHostLoss));
    const plan = await this.#drive(state);
    // A step that ended early has not asked for its timeouts.
    if (plan === undefined) requeueAfter(RECHECK_MS);
    if (!plan?.isSettled || app.mode === 'global' || lostMs.length > 0 || containers.some(mustLeave)) watchAllHosts();
    return this.#placer.stuck;
  }

  #stateOf(app: App, deployment: Deployment, containers: readonly PlacedContainer[]): DeploymentState {
    const { catalog, operations, view } = this.#deps;
    const { cluster, operationId, rollout } = deployment;
    const operation = operations.running(operationId);
    const version = this.#version(app, deployment.version);
    const selector = cluster === ALL_HOSTS ? [] : catalog.get(clusterRecords.key(cluster))?.value.selector;
    const origin = rollout && this.#version(app, rollout.from.version);
    const roster =
      app.mode === 'global' && operation?.kind !== 'undeploy' && version !== undefined && selector !== undefined
        ? observeRoster(view, {
            app,
            deployment,
            containers,
            version,
            origin,
            selector,
            volumePlugins: this.#deps.volumePlacement().pluginsOf(app, version),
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
      policy: rollout ?? this.#policyOf(app, deployment),
    };
  }

  /** Returns the policy for replacements outside a rollout, for example of a superseded deploy or on a host that came back. */
  #policyOf(app: App, deployment: Deployment): ResolvedPolicy {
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

  /** Returns the plan that it carried out, or undefined if the step ended early. */
  async #drive(state: DeploymentState): Promise<Plan | undefined> {
    const { operations, requeueAfter, removals, readyTimes, clock } = this.#deps;
    const { app, deployment, operation, activeRollout, policy, containers } = state;
    // The other members may have finished the rollout. A write from this isolated member must not override that after the
    // partition heals.
    if (activeRollout !== undefined && this.#deps.view.conditions().isolated) return;
    if (operation !== undefined && (await this.#endIfCancelledOrLate(state, operation))) return;
    if (operation === undefined && isRolling(deployment) && (await operations.endOrphan(app, deployment))) return;
    if (await this.#rollBackIfCrashed(state)) return;
    if (await this.#stopFirstForData(state)) return;
    if (state.roster !== undefined && (await this.#roster.sync(state, state.roster))) return;
    const failed = failedContainers(state);
    if (failed.length > 0 && (await this.#recordFailures(state, failed))) return;
    if (activeRollout !== undefined && (await this.#isCrashing(activeRollout, containers))) return;
    if (await this.#recordEnded(state)) return;

    await this.#keepStopped(state);
    const opening = await this.#stillOpening(state);
    const switchedAt = deployment.rollout?.switchedAt;
    const nowMs = switchedAt === undefined ? clock.nowMs() : nowSinceMs(clock, switchedAt);
    if (isRolling(deployment) && isSwitching(deployment.rollout, nowMs)) requeueAfter(SWITCH_SETTLE_MS);
    requeueAfter(readyTimes.nextMs(policy.minHealthyMs));
    if (activeRollout !== undefined) requeueAfter(readyTimes.nextMs(readyAfterRestartMs(policy)));
    const plan = this.#planOf(state, opening, nowMs);
    const canStopFirst = await this.#placer.canStopFirst(state, plan);
    if (!canStopFirst) requeueAfter(RECHECK_MS);
    const removes = plan.actions.filter((action) => action.type === 'remove');
    await removals.execute(removes.filter(({ why }) => canStopFirst || why !== 'stop-first'));
    for (const container of plan.heldByVolumes) this.#placer.stuck.push(this.#heldByVolumes(state, container));
    if (await this.#placer.placeAll(state, plan)) return;
    if (this.#placer.machineWait.isWaiting) this.#rollout.restartDeadlines();
    if (activeRollout !== undefined) await this.#rollout.step(activeRollout, plan, containers);
    else if (operation === undefined) return plan;
    else if (plan.isSettled)
      await operations.succeed(app, operation, startProbation(deployment, operation, containers, clock.nowMs()));
    else requeueAfter(this.#leftMs());
    return plan;
  }

  /** Stores which replicas have ended. Returns true if the deployment was out of date, so that the step must end. */
  async #recordEnded(state: DeploymentState): Promise<boolean> {
    const { app, deployment } = state;
    const ended = observeEnded(state);
    if (canonicalJson(ended) === canonicalJson(deployment.ended ?? [])) return false;
    await this.#deps.operations.changeDeployment(app, deployment, (current) => ({ ...current, ended }));
    return true;
  }

  /** Returns the replacements of moving containers that have been ready for `minHealthyMs`, but have yet to open their ports. */
  async #stillOpening({ containers, policy }: DeploymentState): Promise<readonly ContainerId[]> {
    const { view, hosts, readyTimes, requeueAfter } = this.#deps;
    const due = handovers(containers, view.conditions()).filter(
      ({ to }) => readyTimes.hasBeenReady(to.id, policy.minHealthyMs) && !readyTimes.hasBeenReady(to.id, HANDOVER_MS),
    );
    const ports = await hosts.listeningPorts(due.flatMap(({ from, to }) => [from, to]));
    const opening = due.filter(({ from, to }) => !hasTakenOver(ports.get(from.id), ports.get(to.id)));
    if (opening.length > 0) requeueAfter(PORTS_RECHECK_MS);
    return opening.map(({ to }) => to.id);
  }

  #planOf(state: DeploymentState, opening: readonly ContainerId[], nowMs: number): Plan {
    const { view, clock, readyTimes } = this.#deps;
    const { app, deployment, operation, policy } = state;
    const { rollout } = deployment;
    const startedMs = stopChangedMs(catalogViewOf(this.#deps.catalog), app.stack);
    const startedAt = startedMs > 0 ? new Date(startedMs).toISOString() : undefined;
    const askedAt = operation?.createdAt ?? app.sleep?.since ?? startedAt;
    return planStep(state, {
      volumesOf: (number) => this.#volumesOf(state, number),
      isProven: (c) => {
        if (opening.includes(c.id)) return false;
        // Only containers of this rollout count. Restarts of older containers may be long past, or requested by a user.
        const hasRestarted = c.restarts > 0 && c.operationId === state.activeRollout?.operation.id;
        return readyTimes.hasBeenReady(c.id, hasRestarted ? readyAfterRestartMs(policy) : policy.minHealthyMs);
      },
      origin: rollout === undefined ? undefined : this.#version(app, rollout.from.version)?.number,
      operationAgeMs: askedAt === undefined ? undefined : elapsedMs(clock, askedAt),
      nowMs,
      pending: this.#placer.pending,
      areMovesStuck: this.#placer.areMovesStuck,
      conditions: view.conditions(),
    });
  }

  #volumesOf({ app, deployment }: DeploymentState, version = deployment.version): VersionVolumes {
    return this.#deps.volumePlacement().ofVersion(app, deployment.cluster, this.#version(app, version));
  }

  /** Switches a rollout with writable volumes or changed files to stop-first. Returns true if it changed the deployment. */
  async #stopFirstForData(state: DeploymentState): Promise<boolean> {
    const { activeRollout } = state;
    if (activeRollout === undefined) return false;
    const reason = dataStopReason(state, this.#volumesOf(state), this.#deps.view.conditions().mustLeave);
    return reason !== undefined && this.#rollout.stopsFirst(activeRollout, reason);
  }

  #heldByVolumes(state: DeploymentState, container: PlacedContainer): Stuck {
    const { volumeHost, volumeRefusal } = this.#volumesOf(state, container.version).of(container.replica);
    const { view, catalog } = this.#deps;
    const drainId = view.host(container.hostId)?.drainedBy;
    const isMoving = drainId !== undefined && readMoveOperation(catalogViewOf(catalog), drainId)?.moveVolumes === true;
    const staying = hasPrimary(state.version?.spec) ? msg('roles.stuck-volumes') : msg('apps.stuck-volumes');
    const onHost = isMoving ? msg('apps.stuck-volumes-moving') : staying;
    const fallback = volumeHost === undefined ? msg('apps.stuck-no-failover') : onHost;
    const reason =
      volumeRefusal === undefined || container.hostStatus === 'alive' ? fallback : fromDetail(volumeRefusal);
    return { container, rule: 'volume', reason };
  }

  async #endIfCancelledOrLate(state: DeploymentState, operation: AppOperationRecord): Promise<boolean> {
    const { app, deployment, activeRollout } = state;
    const { operations, clock } = this.#deps;
    if (operation.cancelRequested === true) {
      const problem = problemOf('cancelled', msg('apps.cancelled'), operation.id);
      if (activeRollout === undefined) await operations.fail(app, operation, problem);
      else if (activeRollout.deployment.rollout.reverting !== undefined) return false;
      else await this.#rollout.abort(activeRollout, problem);
      return true;
    }
    const { healthyDeadlineMs = 0 } = healthyDeadlineOf(app, deployment, deployment.version);
    const limitMs = Math.max(OPERATION_MS, 2 * healthyDeadlineMs);
    // A timeout would remove a first start. Its stack stops waiting instead, and the next deploy joins this operation.
    const isStarting =
      firstStarts(state).some(({ restarts }) => restarts < FIRST_START_RESTARTS) || this.#placer.machineWait.isWaiting;
    if (this.#watched.id !== operation.id || isStarting)
      this.#watched = { id: isStarting ? '' : operation.id, sinceMs: clock.monotonicMs(), limitMs };
    if (activeRollout === undefined && this.#leftMs() < 0) {
      const message = msg('apps.operation-timed-out', { minutes: Math.round(limitMs / 60_000) });
      await operations.fail(app, operation, problemOf('timeout', message, operation.id));
      return true;
    }
    return false;
  }

  /** Returns the time left until the operation times out. */
  #leftMs(): number {
    return this.#watched.sinceMs + this.#watched.limitMs - this.#deps.clock.monotonicMs();
  }

  /** Records failed containers, removes them and backs off. Returns true if the step must end. */
  async #recordFailures(state: DeploymentState, failed: readonly PlacedContainer[]): Promise<boolean> {
    const { operations, removals } = this.#deps;
    const { app, deployment, operation, activeRollout } = state;
    this.#placer.failedHosts.record(failed);
    const own = failed.filter((c) => c.version === deployment.version);
    const all = operation === undefined || own.length === 0 ? [] : await operations.addFailures(operation, own);
    // A revert must not fail because of the failures of the version that it is leaving.
    const ofVersion = all.filter((failure) => (failure.version ?? operation?.version) === deployment.version);
    const fatal = operation !== undefined && evaluateFailures(ofVersion) === 'give-up' ? ofVersion.at(-1) : undefined;
    if (operation !== undefined && fatal !== undefined) {
      const problem = problemOf(fatal.code, fromDetail(fatal), operation.id);
      if (activeRollout === undefined) await operations.fail(app, operation, problem);
      else if (activeRollout.deployment.rollout.paused === undefined)
        await this.#rollout.giveUp(activeRollout, problem);
    }
    await removals.execute(failed.map((c) => ({ type: 'remove', hostId: c.hostId, containerId: c.id, why: 'failed' })));
    if (isUnattended(state, deployment.version)) this.#placer.backOff();
    return fatal !== undefined || (state.roster !== undefined && this.#roster.skipFailed(state, own));
  }

  /** Fails the rollout if a new container is in a crash loop, before the version reaches all replicas. Returns true if it did. */
  async #isCrashing(activeRollout: ActiveRollout, containers: readonly PlacedContainer[]): Promise<boolean> {
    const { deployment, operation } = activeRollout;
    if (deployment.rollout.paused !== undefined) return false;
    const crashing = containers.find(
      (c) => c.version === deployment.version && c.operationId === operation.id && isInCrashLoop(c, deployment.rollout),
    );
    if (crashing === undefined) return false;
    const { name, restarts } = crashing;
    const reason = crashing.phase === 'backoff' ? crashing.reason : crashing.lastCrash;
    const message =
      reason === undefined
        ? msg('apps.crash-loop', { name, restarts })
        : msg('apps.crash-loop-reason', { name, restarts, reason: fromDetail(reason) });
    await this.#rollout.giveUp(activeRollout, problemOf('container-exited', message, operation.id));
    return true;
  }

  /** Rolls back a version that crashed soon after its rollout. Returns true if it did. */
  async #rollBackIfCrashed({ app, deployment, containers }: DeploymentState): Promise<boolean> {
    const { operations, clock, view } = this.#deps;
    const reason = probationFailure(deployment, containers, (atMs) => elapsedMs(clock, atMs));
    const number = deployment.probation?.previous;
    const previous = reason && number !== undefined ? this.#version(app, number) : undefined;
    if (reason === undefined || previous === undefined || view.conditions().isolated) return false;
    this.#deps.requeueAfter(RECHECK_MS);
    try {
      await operations.rollBackCrashed(app, deployment, previous.number, reason);
      return true;
    } catch (error) {
      if (error instanceof ShoalError && error.code === 'quota-exceeded') return false;
      throw error;
    }
  }

  async #keepStopped({ containers }: DeploymentState): Promise<void> {
    const { view, hosts, log, signal, requeueAfter } = this.#deps;
    const stop = ({ hostId, id }: PlacedContainer) =>
      hosts.power(hostId, id, 'stop', { signal: signal() }).catch((error: unknown) => {
        log.debug({ container: id, error }, 'failed to stop the replacement of a stopped container; will retry');
      });
    const stops = await Promise.all(replacementsToStop(containers, view.conditions()).map(stop));
    if (stops.length > 0) requeueAfter(RECHECK_MS);
  }
}

/**
 * Returns how long a restarted container must stay ready. The extra wait is capped at half of each deadline, so it cannot cause a
 * timeout.
 */
const readyAfterRestartMs = ({ minHealthyMs, healthyDeadlineMs, progressDeadlineMs }: ResolvedPolicy): number =>
  Math.max(minHealthyMs, Math.min(RESTARTED_MS, healthyDeadlineMs / 2, progressDeadlineMs / 2));

/** The number of restarts after which a container of a rollout counts as crash-looping. */
const CRASHES_MAX = 2;

/** After a long run, the backoff can be too short for the steward to see. An app that is down meanwhile cannot wait for another one. */
const isInCrashLoop = ({ phase, restarts, lastCrash }: PlacedContainer, { stopFirst }: ResolvedPolicy): boolean =>
  phase === 'backoff'
    ? restarts >= CRASHES_MAX
    : stopFirst !== undefined && lastCrash !== undefined && restarts > CRASHES_MAX;
