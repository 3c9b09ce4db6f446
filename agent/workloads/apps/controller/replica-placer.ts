import { isAlive, isDead } from '../../../../protocol/foundation/host-status.ts';
import { problemOf } from '../../../../protocol/foundation/problem.ts';
import { type Message, msg } from '../../../../protocol/messages/message.ts';
import type { App, Deployment } from '../../../../protocol/schemas/workloads/app.ts';
import type { Version } from '../../../../protocol/schemas/workloads/version.ts';
import { stoppedOf } from '../../../../protocol/workloads/stopped-replicas.ts';
import { type Catalog, catalogViewOf } from '../../../foundation/catalog/catalog.ts';
import type { PlacedContainer } from '../../../foundation/hosts/core/placed-container.ts';
import type { MeshView } from '../../../foundation/hosts/mesh-view.ts';
import type { Clock } from '../../../foundation/lib/clock.ts';
import type { Log } from '../../../foundation/lib/log.ts';
import type { Auctioneer, PlacementRequest } from '../../placement/auctioneer.ts';
import type { AuctionOutcome, Placement } from '../../placement/core/auction-types.ts';
import { displacingReplicas } from '../core/deploy/displacing.ts';
import type { PlaceAction, Plan } from '../core/deploy/plan-types.ts';
import { whyStopFirst } from '../core/rollout/rollout.ts';
import type { StepContext } from './define-per-app.ts';
import { DeploymentBackoffs } from './deployment-backoffs.ts';
import { type DeploymentState, isUnattended } from './deployment-state.ts';
import { FailedHosts } from './failed-hosts.ts';
import { MachineWait } from './machine-wait.ts';
import type { OperationWriter } from './operation-writer.ts';
import { PendingAwards } from './pending-awards.ts';
import { isAllOrNothing, stoppedBy } from './plan-step.ts';
import type { RolloutDriver } from './rollout-driver.ts';
import { RoomWait } from './room-wait.ts';
import type { RosterDriver } from './roster-driver.ts';
import type { Stuck } from './stuck-reporter.ts';
import { UnplacedHandler } from './unplaced-handler.ts';

/*
 * The placer turns each `place` action of a plan into an auction.
 *
 * - An awarded replica is *pending* until its host reports it, so that the next step does not place it again.
 * - After a failed attempt, a placement waits for its backoff, unless an operation is waiting for it.
 * - A host that recently could not pull or create the version is asked only if no other host takes the replica.
 * - Replicas that fit on no host wait for a machine pool, if one can add a host for them. Otherwise `UnplacedHandler` decides.
 * - An old container stops before its replacement starts only if a dry run has found a host for that replacement.
 */

const RETURN_CHECK_MS = 1_000;

export interface ReplicaPlacerDeps extends StepContext {
  readonly catalog: Catalog;
  readonly view: Pick<
    MeshView,
    'conditions' | 'effectiveStatusOf' | 'liveHostIds' | 'intentOf' | 'host' | 'abilitiesOf'
  >;
  readonly auctioneer: Pick<Auctioneer, 'place' | 'dryRun' | 'requestMachines'>;
  readonly operations: OperationWriter;
  readonly rollout: RolloutDriver;
  readonly roster: Pick<RosterDriver, 'skip'>;
  readonly versionOf: (app: App, number: number) => Version | undefined;
  readonly clock: Clock;
  readonly log: Log;
}

/** Places the replicas of one deployment. */
export class ReplicaPlacer {
  readonly #deps: ReplicaPlacerDeps;
  readonly #pendingAwards: PendingAwards;
  readonly #roomWait: RoomWait;
  readonly #backoffs: DeploymentBackoffs;
  readonly #unplaced: UnplacedHandler;
  readonly failedHosts: FailedHosts;
  readonly machineWait: MachineWait;
  #stuck: Stuck[] = [];

  constructor(deps: ReplicaPlacerDeps) {
    this.#deps = deps;
    this.#pendingAwards = new PendingAwards(deps.clock);
    this.#roomWait = new RoomWait(deps);
    this.#backoffs = new DeploymentBackoffs(deps);
    this.#unplaced = new UnplacedHandler({
      ...deps,
      backoffs: this.#backoffs,
      addStuck: (stuck) => this.addStuck(stuck),
    });
    this.failedHosts = new FailedHosts(deps.clock);
    this.machineWait = new MachineWait(deps);
  }

  /** Call this at the start of each step. */
  begin(app: App, containers: readonly PlacedContainer[]): void {
    const { view, requeueAfter } = this.#deps;
    this.#stuck = [];
    const alive = view.liveHostIds();
    this.#backoffs.retryIfHostsChanged(alive);
    this.#pendingAwards.forget(app.uid, containers, alive);
    requeueAfter(this.#pendingAwards.leftMs);
    if (this.areMovesStuck) requeueAfter(this.#backoffs.replacement.waitMs());
  }

  /** Runs the plan's placements. Returns true if the step must end, for example because the outcome changed the desired state. */
  async placeAll(state: DeploymentState, plan: Plan): Promise<boolean> {
    const { requeueAfter } = this.#deps;
    const placements = plan.actions.filter((action) => action.type === 'place');
    this.#backoffs.retryIfVolumesChanged(placements);
    if (!plan.isSettled && this.#roomWait.hasEnded()) this.#backoffs.missing.retrySoon();
    const delayMsOf = this.#readDelays(state);
    for (const action of placements) {
      const delayMs = delayMsOf(action);
      if (delayMs > 0) requeueAfter(delayMs);
      else if (this.#isReturning(state, action)) requeueAfter(RETURN_CHECK_MS);
      else if (await this.#place(state, action, plan)) return true;
    }
    this.#resetFinishedWaits(plan);
    return false;
  }

  /**
   * Returns a function that says how long a placement must still wait. The backoffs are read only once, so that an action that never
   * finds a host cannot delay the other actions of the same plan.
   */
  #readDelays(state: DeploymentState): (action: PlaceAction) => number {
    const { missing, replacement } = this.#backoffs;
    const missingMs = missing.waitMs();
    const replacementMs = replacement.waitMs();
    const machinesMs = this.machineWait.delayMs(state);
    return ({ isReplacement, version }) => {
      const backoffMs = isReplacement ? replacementMs : missingMs;
      const waitMs = isUnattended(state, version) ? backoffMs : missing.contentionDelayMs(state.deployment);
      return Math.max(waitMs, machinesMs);
    };
  }

  #resetFinishedWaits(plan: Plan): void {
    if (plan.isSettled) {
      this.#backoffs.missing.reset();
      this.machineWait.reset();
    }
    const needsReplacements = plan.starts > 0 || plan.afterStops.length > 0;
    if (!needsReplacements) this.#backoffs.replacement.reset();
  }

  /** A worker is alive a moment before its containers count again, and would win the auction for replicas that it still runs. */
  #isReturning({ containers }: DeploymentState, { replicas }: PlaceAction): boolean {
    const { view } = this.#deps;
    const returning = containers.filter(({ hostId, hostStatus }) => {
      const host = isDead(hostStatus) && !view.abilitiesOf(hostId).isReachedDirectly ? view.host(hostId) : undefined;
      return isAlive(host?.status) && host.record?.engine.state === 'ready';
    });
    return returning.length > 0 && replicas.every((replica) => returning.some((each) => each.replica === replica));
  }

  /** Runs one placement. Returns true if the step must end. */
  async #place(state: DeploymentState, action: PlaceAction, plan: Plan): Promise<boolean> {
    const { app, deployment, selector } = state;
    const version = this.#deps.versionOf(app, action.version);
    if (version === undefined) {
      await this.#giveUp(state, msg('apps.version-unreadable', { version: action.version }));
      return true;
    }
    if (selector === undefined) {
      await this.#giveUp(state, msg('apps.cluster-unreadable', { cluster: deployment.cluster }));
      return true;
    }
    const displacing = this.#replicasThatMayDisplace(state, action);
    const allOrNothing = isAllOrNothing(state, action);
    const request = { ...action, app, deployment, version, selector, allOrNothing, displacing };
    const outcome = await this.#auctionAvoidingFailedHosts(state, request);
    if (outcome.kind === 'cancelled') return true;
    if (!action.isReplacement) this.#roomWait.expect(version, outcome);
    if (outcome.missing.length === 0) return false;

    const needsMachines = !mayFitAfterOldStop(state, action, plan, outcome);
    const poolReply = needsMachines ? await this.machineWait.request(state, request, outcome) : undefined;
    if (poolReply?.isWaiting) return false;
    return this.#unplaced.handle(state, action, plan, {
      ...outcome,
      ...(poolReply && { poolRefusal: poolReply.reason }),
    });
  }

  #replicasThatMayDisplace({ app, deployment, containers }: DeploymentState, action: PlaceAction): readonly number[] {
    const { view, catalog } = this.#deps;
    const draining = containers.filter(({ hostId }) => view.host(hostId)?.drainedBy !== undefined);
    const stopped = stoppedOf(deployment, action.version);
    return displacingReplicas(catalogViewOf(catalog), app, action, draining).filter((each) => !stopped.includes(each));
  }

  /** Leaves out the hosts on which the version has failed, and then offers them the replicas that no other host has taken. */
  async #auctionAvoidingFailedHosts(state: DeploymentState, request: PlacementRequest): Promise<AuctionOutcome> {
    const isPinned = request.hosts !== undefined;
    const failedOn = isPinned ? new Map() : this.failedHosts.of(request.version.number);
    const first = await this.#auction(state, { ...request, failedOn });
    if (first.kind !== 'unplaceable' || !hasOnlyFailedHostsLeft(first)) return first;
    const second = await this.#auction(state, { ...request, replicas: first.missing });
    return { ...second, placed: [...first.placed, ...second.placed] };
  }

  async #auction(state: DeploymentState, request: PlacementRequest): Promise<AuctionOutcome> {
    const outcome = await this.#deps.auctioneer.place(request, this.#deps.signal());
    this.#pendingAwards.expect(state.app.uid, [...outcome.placed, ...outcome.unknown]);
    this.#deps.requeueAfter(this.#pendingAwards.leftMs);
    if (outcome.kind === 'cancelled') return outcome;
    await this.#addDecisions(state, request.version, outcome);
    return outcome;
  }

  async #addDecisions({ operation }: DeploymentState, { number }: Version, outcome: AuctionOutcome): Promise<void> {
    const decisions = outcome.decisions.map((decision) => ({ ...decision, version: number }));
    if (operation !== undefined) await this.#deps.operations.addDecisions(operation, decisions);
  }

  /** Fails the operation or its rollout, because a record that the auction needs is unreadable. Otherwise it retries later. */
  async #giveUp({ app, operation, activeRollout }: DeploymentState, message: Message): Promise<void> {
    const { operations } = this.#deps;
    const problem = problemOf('not-found', message, operation?.id);
    if (operation === undefined) this.backOff();
    else if (activeRollout === undefined) await operations.fail(app, operation, problem);
    else if (activeRollout.deployment.rollout.paused === undefined)
      await this.#deps.rollout.giveUp(activeRollout, problem);
    else this.backOff();
  }

  /**
   * Checks with a dry run that the replacements of the plan's `stop-first` removals would find a host. If not, it handles them as
   * unplaced and returns false: stopping the old containers would only cause an outage.
   */
  async canStopFirst(state: DeploymentState, plan: Plan): Promise<boolean> {
    const { auctioneer, signal, versionOf } = this.#deps;
    const { app, deployment, selector } = state;
    // A revert has no further fallback, so it always goes ahead.
    if (selector === undefined || deployment.rollout?.reverting !== undefined) return true;
    for (const action of plan.afterStops) {
      const version = versionOf(app, action.version);
      if (version === undefined) continue;
      const request = { ...action, app, deployment, version, selector, allOrNothing: false };
      const outcome = await auctioneer.dryRun(request, signal(), stoppedBy(state, plan));
      if (outcome.kind === 'cancelled') return false;
      if (outcome.missing.length === 0 || outcome.isTransient) continue;
      await this.#handleFailedDryRun(state, action, plan, version, outcome);
      return false;
    }
    return true;
  }

  /** No old container will stop. So the replicas that the dry run did place are not placed, and none of them is being replaced. */
  async #handleFailedDryRun(
    state: DeploymentState,
    action: PlaceAction,
    plan: Plan,
    version: Version,
    outcome: AuctionOutcome,
  ): Promise<void> {
    const refused = { ...outcome, placed: [], decisions: outcome.decisions.map((one) => ({ ...one, placed: [] })) };
    await this.#addDecisions(state, version, refused);
    const stops = plan.afterStops.flatMap(({ replicas }) => replicas).length;
    await this.#unplaced.handle(state, action, { ...plan, replacing: plan.replacing - stops }, refused);
  }

  /** Backs off after a failure that no operation is waiting on. */
  backOff(): void {
    this.#deps.requeueAfter(this.#backoffs.missing.failed());
  }

  /** Checks whether old containers must stop first, because their replacements do not fit beside them. */
  stopsOldFirst(deployment: Deployment): boolean {
    return this.#unplaced.stopsOldFirst(deployment);
  }

  /** The replicas that were awarded, but that their hosts have not reported yet. */
  get pending(): readonly Placement[] {
    return this.#pendingAwards.all;
  }

  /** True while replacements are backing off because they found no host. */
  get areMovesStuck(): boolean {
    return this.#backoffs.replacement.waitMs() > 0;
  }

  /** The containers that must leave their hosts, but could not in this step. */
  get stuck(): readonly Stuck[] {
    return this.#stuck;
  }

  addStuck(stuck: readonly Stuck[]): void {
    this.#stuck.push(...stuck);
  }
}

/** Checks that no other host will take the missing replicas. A host that failed before then gets another try. */
const hasOnlyFailedHostsLeft = ({ isTransient, refusals }: AuctionOutcome): boolean =>
  !isTransient && refusals.some(({ rule }) => rule === 'failed-before');

/** Checks whether replacements may get a host without a new machine, once old containers have stopped. */
function mayFitAfterOldStop(
  { containers }: DeploymentState,
  action: PlaceAction,
  plan: Plan,
  { refusals }: AuctionOutcome,
): boolean {
  if (!action.isReplacement) return false;
  const areOthersReplacing = plan.replacing > plan.starts;
  const ownHosts = new Set(containers.map(({ hostId }) => hostId));
  return areOthersReplacing || whyStopFirst(refusals, ownHosts) !== undefined;
}
