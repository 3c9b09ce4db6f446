import { problemOf } from '../../../../protocol/foundation/problem.ts';
import type { HostId } from '../../../../protocol/ids.ts';
import { formatMessage, type Message, msg } from '../../../../protocol/messages/message.ts';
import type { App, Deployment } from '../../../../protocol/schemas/workloads/app.ts';
import type { Version } from '../../../../protocol/schemas/workloads/version.ts';
import { type Catalog, catalogViewOf } from '../../../foundation/catalog/catalog.ts';
import type { PlacedContainer } from '../../../foundation/hosts/core/placed-container.ts';
import type { MeshView } from '../../../foundation/hosts/mesh-view.ts';
import type { Clock } from '../../../foundation/lib/clock.ts';
import { compareText } from '../../../foundation/lib/core/order.ts';
import type { Log } from '../../../foundation/lib/log.ts';
import type { Auctioneer, PlacementRequest } from '../../placement/auctioneer.ts';
import type { AuctionOutcome, Placement } from '../../placement/core/auction-types.ts';
import { displacingReplicas } from '../core/deploy/displacing.ts';
import type { PlaceAction, Plan } from '../core/deploy/plan.ts';
import { refusalMessage } from '../core/messages.ts';
import { mayStopFirst, whyStopFirst } from '../core/rollout/rollout.ts';
import type { StepContext } from './define-per-app.ts';
import { type DeploymentState, isUnattended } from './deployment-state.ts';
import { FailedHosts } from './failed-hosts.ts';
import { MachineWait } from './machine-wait.ts';
import type { OperationWriter } from './operation-writer.ts';
import { PendingAwards } from './pending-awards.ts';
import { PlacementBackoff } from './placement-backoff.ts';
import { canStopOldFirst, isAllOrNothing, stoppedBy } from './plan-step.ts';
import { unplaceableProblem, whyUnplaced } from './problems.ts';
import type { RolloutDriver } from './rollout-driver.ts';
import { RoomWait } from './room-wait.ts';
import type { RosterDriver } from './roster-driver.ts';
import type { Stuck } from './stuck-reporter.ts';

/** Events are cut to this length, so a difference beyond it is not worth a new event. */
const EVENT_LENGTH_MAX = 2_048;
const RETURN_CHECK_MS = 1_000;

export interface ReplicaPlacerDeps extends StepContext {
  readonly catalog: Catalog;
  readonly view: Pick<MeshView, 'conditions' | 'liveHostIds' | 'intentOf' | 'host' | 'abilitiesOf'>;
  readonly auctioneer: Pick<Auctioneer, 'place' | 'dryRun' | 'requestMachines'>;
  readonly operations: OperationWriter;
  readonly rollout: RolloutDriver;
  readonly roster: Pick<RosterDriver, 'skip'>;
  readonly versionOf: (app: App, number: number) => Version | undefined;
  readonly clock: Clock;
  readonly log: Log;
}

/** Places the replicas of one deployment, and handles those that fit on no host. */
export class ReplicaPlacer {
  readonly #deps: ReplicaPlacerDeps;
  readonly #pendingAwards: PendingAwards;
  readonly #roomWait: RoomWait;
  readonly failedHosts: FailedHosts;
  readonly machineWait: MachineWait;
  /** The backoff for missing replicas. */
  readonly #missingBackoff: PlacementBackoff;
  /** The backoff for replacements, whose old containers keep running meanwhile. */
  readonly #replacementBackoff: PlacementBackoff;
  /** The operation whose replacements do not fit beside the old containers. */
  #stopFirstOperationId: string | undefined;
  /** The hosts that were alive at the start of the last step. The view returns the same array until that set changes. */
  #alive: readonly HostId[] = [];
  /** The labels and cordons of those hosts, as JSON. They are read only after a failed attempt. */
  #intents: string | undefined;
  /** The hosts with usable volumes in the last plan that placed replicas. */
  #volumeHosts: readonly HostId[] = [];
  /** The containers that must leave their hosts, but found no other host in this step. */
  stuck: Stuck[] = [];

  constructor(deps: ReplicaPlacerDeps) {
    this.#deps = deps;
    this.#pendingAwards = new PendingAwards(deps.clock);
    this.#roomWait = new RoomWait(deps);
    this.failedHosts = new FailedHosts(deps.clock);
    this.machineWait = new MachineWait(deps);
    this.#missingBackoff = new PlacementBackoff(deps.clock);
    this.#replacementBackoff = new PlacementBackoff(deps.clock);
  }

  /** The replicas that were awarded, but that their hosts have not reported yet. */
  get pending(): readonly Placement[] {
    return this.#pendingAwards.all;
  }

  /** True while replacements are backing off because they found no host. */
  get areMovesStuck(): boolean {
    return this.#replacementBackoff.waitMs() > 0;
  }

  /** Checks whether old containers must stop first, because their replacements do not fit beside them. */
  stopsOldFirst({ operationId }: Deployment): boolean {
    return this.#stopFirstOperationId === operationId;
  }

  /** Call this at the start of each step. */
  begin(app: App, containers: readonly PlacedContainer[]): void {
    this.stuck = [];
    const alive = this.#deps.view.liveHostIds();
    if (alive !== this.#alive && alive.some((hostId) => !this.#alive.includes(hostId))) {
      this.#missingBackoff.retryNow();
      this.#replacementBackoff.retryNow();
    }
    this.#alive = alive;
    this.#retryIfHostsWereEdited();
    this.#pendingAwards.forget(app.uid, containers, alive);
    this.#deps.requeueAfter(this.#pendingAwards.leftMs);
    if (this.areMovesStuck) this.#deps.requeueAfter(this.#replacementBackoff.waitMs());
  }

  /** Shortens the backoff when a user has labelled or uncordoned a host, which may now accept the replicas. */
  #retryIfHostsWereEdited(): void {
    const backoffs = [this.#missingBackoff, this.#replacementBackoff].filter(({ hasFailed }) => hasFailed);
    const before = this.#intents;
    this.#intents =
      backoffs.length > 0 ? JSON.stringify(this.#alive.map((id) => this.#deps.view.intentOf(id))) : undefined;
    if (before !== undefined && before !== this.#intents) for (const backoff of backoffs) backoff.retrySoon();
  }

  /** Backs off after a failure that no operation is waiting on. */
  backOff(): void {
    this.#deps.requeueAfter(this.#missingBackoff.failed());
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
      const refused = { ...outcome, placed: [], decisions: outcome.decisions.map((one) => ({ ...one, placed: [] })) };
      await this.#addDecisions(state, version, refused);
      const stops = plan.afterStops.flatMap(({ replicas }) => replicas).length;
      await this.#unplaced(state, action, { ...plan, replacing: plan.replacing - stops }, refused);
      return false;
    }
    return true;
  }

  /** Runs the plan's placements. Returns true if the step must end, for example because the outcome changed the desired state. */
  async placeAll(state: DeploymentState, plan: Plan): Promise<boolean> {
    this.#retryIfVolumesChanged(plan);
    if (!plan.isSettled && this.#roomWait.hasEnded()) this.#missingBackoff.retrySoon();
    // Read the backoffs once, so that an action that never finds a host cannot delay the other actions of this plan.
    const waits = { missing: this.#missingBackoff.waitMs(), replacement: this.#replacementBackoff.waitMs() };
    const machinesMs = this.machineWait.delayMs(state);
    for (const action of plan.actions.filter((one) => one.type === 'place')) {
      const backoffMs = action.isReplacement ? waits.replacement : waits.missing;
      const waitMs = isUnattended(state, action.version)
        ? backoffMs
        : this.#missingBackoff.contentionDelayMs(state.deployment);
      if (waitMs > 0 || machinesMs > 0) this.#deps.requeueAfter(Math.max(waitMs, machinesMs));
      else if (this.#isReturning(state, action)) this.#deps.requeueAfter(RETURN_CHECK_MS);
      else if (await this.#place(state, action, plan)) return true;
    }
    if (plan.isSettled) this.#missingBackoff.reset();
    if (plan.isSettled) this.machineWait.reset();
    if (plan.starts + plan.afterStops.length === 0) this.#replacementBackoff.reset();
    return false;
  }

  /** A worker is alive a moment before its containers count again, and would win the auction for replicas that it still runs. */
  #isReturning({ containers }: DeploymentState, { replicas }: PlaceAction): boolean {
    const { view } = this.#deps;
    const returning = containers.filter(({ hostId, hostStatus }) => {
      const host = hostStatus === 'dead' && !view.abilitiesOf(hostId).isReachedDirectly ? view.host(hostId) : undefined;
      return host?.status === 'alive' && host.record?.engine.state === 'ready';
    });
    return returning.length > 0 && replicas.every((replica) => returning.some((each) => each.replica === replica));
  }

  /** Ends the backoff when a volume that replicas are waiting for has been restored or has moved. */
  #retryIfVolumesChanged({ actions }: Plan): void {
    const places = actions.filter((action) => action.type === 'place');
    const hosts = places.flatMap(({ volumeHost, volumeRefusal }) => (volumeRefusal ? [] : (volumeHost ?? [])));
    if (hosts.some((hostId) => !this.#volumeHosts.includes(hostId))) this.#missingBackoff.retryNow();
    if (places.length > 0) this.#volumeHosts = hosts;
  }

  /** Runs one placement. Returns true if the step must end. */
  async #place(state: DeploymentState, action: PlaceAction, plan: Plan): Promise<boolean> {
    const { app, deployment, selector } = state;
    const version = this.#deps.versionOf(app, action.version);
    if (version === undefined || selector === undefined) {
      const message =
        version === undefined
          ? msg('apps.version-unreadable', { version: action.version })
          : msg('apps.cluster-unreadable', { cluster: deployment.cluster });
      await this.#giveUp(state, message);
      return true;
    }
    const draining = state.containers.filter(({ hostId }) => this.#deps.view.host(hostId)?.drainedBy !== undefined);
    const displacing = displacingReplicas(catalogViewOf(this.#deps.catalog), app, action, draining);
    const allOrNothing = isAllOrNothing(state, action);
    const request = { ...action, app, deployment, version, selector, allOrNothing, displacing };
    const failedOn = action.hosts === undefined ? this.failedHosts.of(version.number) : new Map();
    let outcome = await this.#auction(state, { ...request, failedOn });
    if (outcome.kind === 'unplaceable' && hasOnlyFailedHostsLeft(outcome)) {
      const again = await this.#auction(state, { ...request, replicas: outcome.missing });
      outcome = { ...again, placed: [...outcome.placed, ...again.placed] };
    }
    if (outcome.kind === 'cancelled') return true;
    if (!action.isReplacement) this.#roomWait.expect(version, outcome);
    if (outcome.missing.length === 0) return false;
    const reply = mayResolveItself(state, action, plan, outcome)
      ? undefined
      : await this.machineWait.request(state, request, outcome);
    return (
      !reply?.isWaiting &&
      this.#unplaced(state, action, plan, { ...outcome, ...(reply && { poolRefusal: reply.reason }) })
    );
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

  async #unplaced(state: DeploymentState, action: PlaceAction, plan: Plan, outcome: AuctionOutcome): Promise<boolean> {
    if (action.hosts !== undefined) return this.#refusedByHosts(state, action, outcome);
    const { requeueAfter, operations } = this.#deps;
    const { app, deployment, operation, activeRollout } = state;
    const ownHosts = new Set(state.containers.map(({ hostId }) => hostId));
    const isReplacing = plan.replacing > plan.starts;
    if (action.isReplacement) this.#collectStuck(state, outcome);
    if (action.version === deployment.version && !this.#areOnlyMoved(state, outcome)) {
      if (activeRollout === undefined) {
        if (action.isReplacement && !isReplacing && (await this.#handleUnplacedReplacements(state, outcome)))
          return true;
      } else if (await this.#deps.rollout.unplaced(activeRollout, outcome, { isReplacing, ownHosts })) return true;
    }
    if (operation !== undefined && activeRollout === undefined && !action.isReplacement) {
      // Concurrent deploys can block each other with their reservations. Retrying lets those that fit succeed.
      if (isContended(outcome) && this.#missingBackoff.retryContention(deployment))
        requeueAfter(this.#missingBackoff.contentionDelayMs(deployment));
      else await operations.fail(app, operation, unplaceableProblem(outcome, operation));
      return true;
    }
    const backoff = action.isReplacement ? this.#replacementBackoff : this.#missingBackoff;
    if (activeRollout === undefined || isUnattended(state, action.version))
      this.#reportUnplaced(state, outcome, backoff);
    else requeueAfter(backoff.failed());
    return false;
  }

  /** Skips the hosts that refused their replica of a global app, unless stopping the old containers first would help. */
  async #refusedByHosts(state: DeploymentState, action: PlaceAction, outcome: AuctionOutcome): Promise<boolean> {
    const { requeueAfter, rollout, roster } = this.#deps;
    const { deployment, activeRollout, policy } = state;
    const refusals = outcome.refusals.filter(({ transient }) => !transient);
    const [first] = refusals;
    if (first === undefined) {
      requeueAfter(this.#missingBackoff.failed());
      return false;
    }
    if (action.isReplacement && policy.stopFirst === undefined && canStopOldFirst(state, refusals)) {
      if (activeRollout === undefined) {
        this.#stopFirstOperationId = deployment.operationId;
        requeueAfter(0);
        return true;
      }
      if (mayStopFirst(activeRollout.deployment)) return rollout.stopsFirst(activeRollout, refusalMessage(first));
    }
    await roster.skip(state, refusals);
    return true;
  }

  /**
   * Handles replacements that found no host outside a rollout. Switches to stopping the old containers first if that would help,
   * and otherwise fails a deploy operation. Returns true if it did either.
   */
  async #handleUnplacedReplacements(state: DeploymentState, outcome: AuctionOutcome): Promise<boolean> {
    const { app, deployment, operation } = state;
    if (outcome.isTransient) return false;
    if (this.#stopFirstOperationId !== deployment.operationId && canStopOldFirst(state, outcome.refusals)) {
      this.#stopFirstOperationId = deployment.operationId;
      this.#deps.requeueAfter(0);
      return true;
    }
    if (operation?.kind !== 'deploy') return false;
    await this.#deps.operations.fail(app, operation, unplaceableProblem(outcome, operation));
    return true;
  }

  /** Checks whether all unplaced replicas already run the new version and are only moving. That does not count against the version. */
  #areOnlyMoved({ containers, deployment }: DeploymentState, { missing }: AuctionOutcome): boolean {
    const { mustLeave } = this.#deps.view.conditions();
    const moved = containers.filter((c) => c.version === deployment.version && mustLeave(c)).map((c) => c.replica);
    return missing.every((replica) => moved.includes(replica));
  }

  /** Adds the containers that must leave their host and found no other host to `stuck`. */
  #collectStuck({ containers }: DeploymentState, { missing, refusals }: AuctionOutcome): void {
    const { mustLeave } = this.#deps.view.conditions();
    const rules = new Set(refusals.map(({ rule }) => rule));
    const [rule = 'no-room'] = rules.size === 1 ? rules : [];
    const reasons = refusals.toSorted((a, b) => compareText(`${a.hostName}:`, `${b.hostName}:`)).map(refusalMessage);
    const reason = reasons.length === 0 ? msg('apps.stuck-no-other-host') : msg('apps.reasons', { reasons });
    for (const container of containers) {
      if (missing.includes(container.replica) && mustLeave(container)) this.stuck.push({ container, rule, reason });
    }
  }

  async #giveUp({ app, operation, activeRollout }: DeploymentState, message: Message): Promise<void> {
    const { operations } = this.#deps;
    const problem = problemOf('not-found', message, operation?.id);
    if (operation === undefined) this.backOff();
    else if (activeRollout === undefined) await operations.fail(app, operation, problem);
    else if (activeRollout.deployment.rollout.paused === undefined)
      await this.#deps.rollout.giveUp(activeRollout, problem);
    else this.backOff();
  }

  #reportUnplaced({ app, deployment }: DeploymentState, outcome: AuctionOutcome, backoff: PlacementBackoff): void {
    const { log, requeueAfter, operations } = this.#deps;
    requeueAfter(backoff.failed());
    const why = whyUnplaced(app, deployment, outcome);
    if (!backoff.isNewFailure(formatMessage(why).slice(0, EVENT_LENGTH_MAX))) return;
    const { stack, name } = app;
    log.info(
      { stack, app: name, missing: outcome.missing.length },
      'no host can take the missing replicas; will retry',
    );
    operations.reportUnplaced(app, why);
  }
}

/** Checks that no other host will take the missing replicas. A host that failed before then gets another try. */
const hasOnlyFailedHostsLeft = ({ isTransient, refusals }: AuctionOutcome): boolean =>
  !isTransient && refusals.some(({ rule }) => rule === 'failed-before');

/** Checks that nothing was awarded, and that capacity may become free when other auctions release their reservations. */
const isContended = (outcome: AuctionOutcome): boolean =>
  outcome.isTransient && outcome.placed.length + outcome.unknown.length === 0;

/** Checks whether replicas may get a host without a new machine, once old containers have stopped. */
const mayResolveItself = (
  { containers }: DeploymentState,
  action: PlaceAction,
  plan: Plan,
  { refusals }: AuctionOutcome,
): boolean =>
  action.isReplacement &&
  (plan.replacing > plan.starts ||
    whyStopFirst(refusals, new Set(containers.map(({ hostId }) => hostId))) !== undefined);
