import { isDown } from '../../../../protocol/foundation/host-status.ts';
import { formatMessage, msg } from '../../../../protocol/messages/message.ts';
import type { AppOperationRecord } from '../../../../protocol/schemas/foundation/operation.ts';
import type { Deployment } from '../../../../protocol/schemas/workloads/app.ts';
import type { MeshView } from '../../../foundation/hosts/mesh-view.ts';
import { compareText } from '../../../foundation/lib/core/order.ts';
import type { Log } from '../../../foundation/lib/log.ts';
import { OUTAGE_MS } from '../../../foundation/operations/core/steps.ts';
import type { AuctionOutcome } from '../../placement/core/auction-types.ts';
import type { PlaceAction, Plan } from '../core/deploy/plan-types.ts';
import { refusalMessage } from '../core/messages.ts';
import { mayStopFirst } from '../core/rollout/rollout.ts';
import type { StepContext } from './define-per-app.ts';
import type { DeploymentBackoffs } from './deployment-backoffs.ts';
import { type DeploymentState, isUnattended } from './deployment-state.ts';
import type { OperationWriter } from './operation-writer.ts';
import { canStopOldFirst } from './plan-step.ts';
import { unplaceableProblem, whyUnplaced } from './problems.ts';
import type { RolloutDriver } from './rollout-driver.ts';
import type { RosterDriver } from './roster-driver.ts';
import type { Stuck } from './stuck-reporter.ts';

/*
 * When an auction leaves replicas without a host, the first of these rules that applies decides:
 *
 * 1. A replica of a global app can run on one host only. That host is skipped, unless stopping its old container first would help.
 * 2. If old containers block their own replacements, they stop first from then on. For example, they hold a host port.
 * 3. An operation that needs the replicas fails, unless the refusals may be temporary, as when a host has only just gone down.
 *    A rollout reverts or pauses instead.
 * 4. Otherwise the placement is retried with a backoff. If no operation waits for it, an event reports each new reason once.
 */

/** Events are cut to this length, so a difference beyond it is not worth a new event. */
const EVENT_LENGTH_MAX = 2_048;
const OUTAGE_RECHECK_MS = 3_000;

interface UnplacedHandlerDeps extends StepContext {
  readonly view: Pick<MeshView, 'conditions' | 'effectiveStatusOf'>;
  readonly operations: OperationWriter;
  readonly rollout: Pick<RolloutDriver, 'unplaced' | 'stopsFirst'>;
  readonly roster: Pick<RosterDriver, 'skip'>;
  readonly backoffs: DeploymentBackoffs;
  /** Reports containers that must leave their hosts, but have found no other host. */
  readonly addStuck: (stuck: readonly Stuck[]) => void;
  readonly log: Log;
}

/** Handles the replicas of one deployment that fit on no host. */
export class UnplacedHandler {
  readonly #deps: UnplacedHandlerDeps;
  /** The operation whose replacements do not fit beside the old containers. A rollout stores this in the catalog instead. */
  #stopFirstOperationId: string | undefined;

  constructor(deps: UnplacedHandlerDeps) {
    this.#deps = deps;
  }

  /** Applies the rules to the outcome of one placement. Returns true if the step must end. */
  async handle(state: DeploymentState, action: PlaceAction, plan: Plan, outcome: AuctionOutcome): Promise<boolean> {
    const { deployment, operation, activeRollout } = state;
    if (action.hosts !== undefined) return this.#handlePinned(state, action, outcome);
    if (action.isReplacement) this.#reportStuck(state, outcome);
    if (this.#awaitsHost(state, outcome)) {
      this.#deps.requeueAfter(OUTAGE_RECHECK_MS);
      return false;
    }
    const countsAgainstVersion = action.version === deployment.version && !this.#areOnlyMoving(state, outcome);
    if (countsAgainstVersion && (await this.#stopFirstOrGiveUp(state, action, plan, outcome))) return true;
    const lacksRequestedReplicas = operation !== undefined && activeRollout === undefined && !action.isReplacement;
    if (lacksRequestedReplicas) {
      await this.#failUnlessContended(state, operation, outcome);
      return true;
    }
    this.#backOff(state, action, outcome);
    return false;
  }

  /** Checks whether old containers must stop first, because their replacements do not fit beside them. */
  stopsOldFirst({ operationId }: Deployment): boolean {
    return this.#stopFirstOperationId === operationId;
  }

  /** Checks whether an operation should wait for a host that has refused because it, or its Docker engine, has just gone down. */
  #awaitsHost(state: DeploymentState, { refusals }: AuctionOutcome): boolean {
    if (state.operation === undefined || canStopOldFirst(state, refusals)) return false;
    return refusals.some(({ hostId, rule }) => {
      const { hostStatus, hostLostMs } = this.#deps.view.effectiveStatusOf(hostId);
      return (rule === 'engine-unreachable' || isDown(hostStatus)) && hostLostMs < OUTAGE_MS;
    });
  }

  /** Skips the hosts that refused their replica of a global app, unless stopping the old containers first would help. */
  async #handlePinned(state: DeploymentState, action: PlaceAction, outcome: AuctionOutcome): Promise<boolean> {
    const { requeueAfter, rollout, roster, backoffs } = this.#deps;
    const { deployment, activeRollout, policy } = state;
    const lasting = outcome.refusals.filter(({ transient }) => !transient);
    const [first] = lasting;
    if (first === undefined) {
      requeueAfter(backoffs.missing.failed());
      return false;
    }
    const wouldStopFirstHelp =
      action.isReplacement && policy.stopFirst === undefined && canStopOldFirst(state, lasting);
    if (wouldStopFirstHelp) {
      if (activeRollout === undefined) {
        this.#switchToStopFirst(deployment);
        return true;
      }
      if (mayStopFirst(activeRollout.deployment)) return rollout.stopsFirst(activeRollout, refusalMessage(first));
    }
    await roster.skip(state, lasting);
    return true;
  }

  /**
   * Switches to stopping the old containers first if that would help, and otherwise gives up the rollout or the deploy that replaces
   * them. Returns true if it did either.
   */
  async #stopFirstOrGiveUp(
    state: DeploymentState,
    action: PlaceAction,
    plan: Plan,
    outcome: AuctionOutcome,
  ): Promise<boolean> {
    const { operations, rollout } = this.#deps;
    const { app, deployment, operation, activeRollout, containers } = state;
    // Replacements that began in earlier steps may still free the missing capacity.
    const isReplacing = plan.replacing > plan.starts;
    if (activeRollout !== undefined) {
      const ownHosts = new Set(containers.map(({ hostId }) => hostId));
      return rollout.unplaced(activeRollout, outcome, { isReplacing, ownHosts });
    }
    if (!action.isReplacement || isReplacing || outcome.isTransient) return false;
    if (!this.stopsOldFirst(deployment) && canStopOldFirst(state, outcome.refusals)) {
      this.#switchToStopFirst(deployment);
      return true;
    }
    if (operation?.kind !== 'deploy') return false;
    await operations.fail(app, operation, unplaceableProblem(outcome, operation));
    return true;
  }

  #switchToStopFirst({ operationId }: Deployment): void {
    this.#stopFirstOperationId = operationId;
    this.#deps.requeueAfter(0);
  }

  /** Concurrent deploys can block each other with their reservations. Retrying for a while lets those that fit succeed. */
  async #failUnlessContended(
    { app, deployment }: DeploymentState,
    operation: AppOperationRecord,
    outcome: AuctionOutcome,
  ): Promise<void> {
    const { operations, requeueAfter, backoffs } = this.#deps;
    const willRetry = isContended(outcome) && backoffs.missing.retryContention(deployment);
    if (willRetry) requeueAfter(backoffs.missing.contentionDelayMs(deployment));
    else await operations.fail(app, operation, unplaceableProblem(outcome, operation));
  }

  /** Asks for another attempt, and records an event unless a rollout is waiting for the replicas. */
  #backOff(state: DeploymentState, action: PlaceAction, outcome: AuctionOutcome): void {
    const { log, requeueAfter, operations, backoffs } = this.#deps;
    const { app, deployment, activeRollout } = state;
    const backoff = action.isReplacement ? backoffs.replacement : backoffs.missing;
    requeueAfter(backoff.failed());
    const isAwaitedByRollout = activeRollout !== undefined && !isUnattended(state, action.version);
    if (isAwaitedByRollout) return;
    const why = whyUnplaced(app, deployment, outcome);
    if (!backoff.isNewFailure(formatMessage(why).slice(0, EVENT_LENGTH_MAX))) return;
    log.info(
      { stack: app.stack, app: app.name, missing: outcome.missing.length },
      'no host can take the missing replicas; will retry',
    );
    operations.reportUnplaced(app, why);
  }

  /** Checks whether all unplaced replicas already run the deployed version, and only need to leave their hosts. */
  #areOnlyMoving({ containers, deployment }: DeploymentState, { missing }: AuctionOutcome): boolean {
    const { mustLeave } = this.#deps.view.conditions();
    const moving = containers.filter((c) => c.version === deployment.version && mustLeave(c)).map((c) => c.replica);
    return missing.every((replica) => moving.includes(replica));
  }

  /** Reports the containers that must leave their hosts, and whose replacements have found no other host. */
  #reportStuck({ containers }: DeploymentState, { missing, refusals }: AuctionOutcome): void {
    const { view, addStuck } = this.#deps;
    const { mustLeave } = view.conditions();
    // A rule is named only if all hosts have refused for the same one.
    const rules = new Set(refusals.map(({ rule }) => rule));
    const [rule = 'no-room'] = rules.size === 1 ? rules : [];
    const reasons = refusals.toSorted((a, b) => compareText(`${a.hostName}:`, `${b.hostName}:`)).map(refusalMessage);
    const reason = reasons.length === 0 ? msg('apps.stuck-no-other-host') : msg('apps.reasons', { reasons });
    const stuck = containers.filter((c) => missing.includes(c.replica) && mustLeave(c));
    addStuck(stuck.map((container) => ({ container, rule, reason })));
  }
}

/** Checks that nothing was awarded, and that capacity may become free when other auctions release their reservations. */
const isContended = (outcome: AuctionOutcome): boolean =>
  outcome.isTransient && outcome.placed.length + outcome.unknown.length === 0;
