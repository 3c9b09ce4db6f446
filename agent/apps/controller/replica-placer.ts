import type { HostId } from '../../../protocol/ids.ts';
import { formatMessage, type Message, msg } from '../../../protocol/messages/message.ts';
import { problemOf } from '../../../protocol/problem.ts';
import type { App, Deployment } from '../../../protocol/schemas/app.ts';
import type { Version } from '../../../protocol/schemas/version.ts';
import type { PlacedContainer } from '../../hosts/core/placed-container.ts';
import type { MeshView } from '../../hosts/mesh-view.ts';
import type { Clock } from '../../lib/clock.ts';
import { compareText } from '../../lib/core/order.ts';
import type { Log } from '../../lib/log.ts';
import type { Auctioneer } from '../../placement/auctioneer.ts';
import type { AuctionOutcome, Placement } from '../../placement/core/auction-types.ts';
import type { PlaceAction, Plan } from '../core/deploy/plan.ts';
import { refusalMessage } from '../core/messages.ts';
import { Awarded } from './awarded.ts';
import { Efforts } from './efforts.ts';
import type { OperationWriter } from './operation-writer.ts';
import { isAllOrNothing, mayMakeRoom } from './plan-share.ts';
import { unplaceableProblem, whyUnplaced } from './problems.ts';
import type { RolloutDriver } from './rollout-driver.ts';
import { isOnItsOwn, type Share } from './share.ts';
import type { Stuck } from './stuck-notes.ts';

/** Events are cut to this length, so a difference beyond it is not worth a new event. */
const EVENT_LENGTH_MAX = 2_048;

export interface ReplicaPlacerParts {
  readonly view: Pick<MeshView, 'conditions' | 'aliveIds'>;
  readonly auctioneer: Pick<Auctioneer, 'place'>;
  readonly operations: OperationWriter;
  readonly rollout: RolloutDriver;
  readonly versionOf: (app: App, number: number) => Version | undefined;
  readonly clock: Clock;
  readonly log: Log;
  /** Schedules another step for this app after a delay. */
  readonly later: (delayMs: number) => void;
}

/** Places the replicas of one deployment, and handles those that fit on no host. */
export class ReplicaPlacer {
  readonly #parts: ReplicaPlacerParts;
  readonly #awarded: Awarded;
  /** The backoff for missing replicas. */
  readonly #efforts: Efforts;
  /** The backoff for replacements, whose old containers keep running meanwhile. */
  readonly #exchanges: Efforts;
  /** The operation whose replacements do not fit beside the old containers. */
  #makesRoomFor: string | undefined;
  /** The hosts that were alive at the start of the last step. The view returns the same array until that set changes. */
  #alive: readonly HostId[] = [];
  /** The containers that must leave their hosts, but found no other host in this step. */
  stuck: Stuck[] = [];

  constructor(parts: ReplicaPlacerParts) {
    this.#parts = parts;
    this.#awarded = new Awarded(parts.clock);
    this.#efforts = new Efforts(parts.clock);
    this.#exchanges = new Efforts(parts.clock);
  }

  /** The replicas that were awarded, but that their hosts have not reported yet. */
  get pending(): readonly Placement[] {
    return this.#awarded.all;
  }

  /** True while replacements are backing off because they found no host. */
  get areMovesStuck(): boolean {
    return this.#exchanges.waitMs() > 0;
  }

  /** Checks whether old containers must stop first, because their replacements do not fit beside them. */
  makesRoom({ operationId }: Deployment): boolean {
    return this.#makesRoomFor === operationId;
  }

  /** Call this at the start of each step. */
  begin(app: App, containers: readonly PlacedContainer[]): void {
    this.stuck = [];
    const alive = this.#parts.view.aliveIds();
    if (alive !== this.#alive && alive.some((hostId) => !this.#alive.includes(hostId))) {
      this.#efforts.hurry();
      this.#exchanges.hurry();
    }
    this.#alive = alive;
    this.#awarded.forget(app.uid, containers, alive);
  }

  /** Backs off after a failure that no operation is waiting on. */
  slowDown(): void {
    this.#parts.later(this.#efforts.failed());
  }

  /** Runs the plan's placements. Returns true if the step must end, for example because the outcome changed the desired state. */
  async placeAll(share: Share, plan: Plan): Promise<boolean> {
    // Read the backoffs once, so that an action that never finds a host cannot delay the other actions of this plan.
    const waits = { missing: this.#efforts.waitMs(), exchange: this.#exchanges.waitMs() };
    for (const action of plan.actions.filter((one) => one.type === 'place')) {
      const ownMs = action.isExchange ? waits.exchange : waits.missing;
      const waitMs = isOnItsOwn(share, action.version) ? ownMs : this.#efforts.contentionMs(share.deployment);
      if (waitMs > 0) this.#parts.later(waitMs);
      else if (await this.#place(share, action, plan)) return true;
    }
    if (plan.isSettled) this.#efforts.reached();
    if (plan.starts === 0) this.#exchanges.reached();
    return false;
  }

  /** Runs one placement. Returns true if the step must end. */
  async #place(share: Share, action: PlaceAction, plan: Plan): Promise<boolean> {
    const { auctioneer, operations } = this.#parts;
    const { app, deployment, selector, operation } = share;
    const version = this.#parts.versionOf(app, action.version);
    if (version === undefined || selector === undefined) {
      const message =
        version === undefined
          ? msg('apps.version-unreadable', { version: action.version })
          : msg('apps.cluster-unreadable', { cluster: deployment.cluster });
      await this.#giveUp(share, message);
      return true;
    }
    const { replicas, home, avoid, leaving } = action;
    const allOrNothing = isAllOrNothing(share, action);
    const outcome = await auctioneer.place({
      ...{ app, deployment, version, selector, replicas, volumeHost: home, avoid, leaving, allOrNothing },
    });
    // An auction is cancelled only when this agent stops. The next steward starts a new one.
    if (outcome.kind === 'cancelled') return true;
    this.#awarded.expect(app.uid, [...outcome.placed, ...outcome.unknown]);
    if (operation !== undefined) {
      const decisions = outcome.decisions.map((decision) => ({ ...decision, version: version.number }));
      await operations.addDecisions(operation, decisions);
    }
    return outcome.missing.length > 0 && this.#unplaced(share, action, plan, outcome);
  }

  async #unplaced(share: Share, action: PlaceAction, plan: Plan, outcome: AuctionOutcome): Promise<boolean> {
    const { later, operations } = this.#parts;
    const { app, deployment, operation, release } = share;
    const ownHosts = new Set(share.containers.map(({ hostId }) => hostId));
    const isUnderWay = plan.inExchange > plan.starts;
    if (action.isExchange) this.#noteStuck(share, outcome);
    if (action.version === deployment.version && !this.#areOnlyMoved(share, outcome)) {
      if (release === undefined) {
        if (action.isExchange && !isUnderWay && (await this.#noRoomBeside(share, outcome))) return true;
      } else if (await this.#parts.rollout.unplaced(release, outcome, { isUnderWay, ownHosts })) return true;
    }
    if (operation !== undefined && release === undefined && !action.isExchange) {
      // Concurrent deploys can block each other with their reservations. Retrying lets those that fit succeed.
      if (isContended(outcome) && this.#efforts.mayContend(deployment)) later(this.#efforts.contentionMs(deployment));
      else await operations.fail(app, operation, unplaceableProblem(outcome, operation));
      return true;
    }
    const efforts = action.isExchange ? this.#exchanges : this.#efforts;
    if (release === undefined || isOnItsOwn(share, action.version)) this.#tellUnplaced(share, outcome, efforts);
    else later(efforts.failed());
    return false;
  }

  /**
   * Handles replacements that found no host outside a rollout. Switches to stopping the old containers first if that would help,
   * and otherwise fails a deploy operation. Returns true if it did either.
   */
  async #noRoomBeside(share: Share, outcome: AuctionOutcome): Promise<boolean> {
    const { app, deployment, operation } = share;
    if (outcome.isTransient) return false;
    if (this.#makesRoomFor !== deployment.operationId && mayMakeRoom(share, outcome.refusals)) {
      this.#makesRoomFor = deployment.operationId;
      this.#parts.later(0);
      return true;
    }
    if (operation?.kind !== 'deploy') return false;
    await this.#parts.operations.fail(app, operation, unplaceableProblem(outcome, operation));
    return true;
  }

  /** Checks whether all unplaced replicas already run the new version and are only moving. That does not count against the version. */
  #areOnlyMoved({ containers, deployment }: Share, { missing }: AuctionOutcome): boolean {
    const { mustLeave } = this.#parts.view.conditions();
    const moved = containers.filter((c) => c.version === deployment.version && mustLeave(c)).map((c) => c.replica);
    return missing.every((replica) => moved.includes(replica));
  }

  /** Adds the containers that must leave their host and found no other host to `stuck`. */
  #noteStuck({ containers }: Share, { missing, refusals }: AuctionOutcome): void {
    const { mustLeave } = this.#parts.view.conditions();
    const rules = new Set(refusals.map(({ rule }) => rule));
    const [rule = 'no-room'] = rules.size === 1 ? rules : [];
    const reasons = refusals.toSorted((a, b) => compareText(`${a.hostName}:`, `${b.hostName}:`)).map(refusalMessage);
    const reason = reasons.length === 0 ? msg('apps.stuck-no-other-host') : msg('apps.reasons', { reasons });
    for (const container of containers) {
      if (missing.includes(container.replica) && mustLeave(container)) this.stuck.push({ container, rule, reason });
    }
  }

  async #giveUp({ app, operation, release }: Share, message: Message): Promise<void> {
    const { operations } = this.#parts;
    const problem = problemOf('not-found', message, operation?.id);
    if (operation === undefined) this.slowDown();
    else if (release === undefined) await operations.fail(app, operation, problem);
    else if (release.deployment.rollout.paused === undefined) await this.#parts.rollout.giveUp(release, problem);
    else this.slowDown();
  }

  #tellUnplaced({ app, deployment }: Share, outcome: AuctionOutcome, efforts: Efforts): void {
    const { log, later, operations } = this.#parts;
    later(efforts.failed());
    const why = whyUnplaced(app, deployment, outcome);
    if (!efforts.isNews(formatMessage(why).slice(0, EVENT_LENGTH_MAX))) return;
    const { group, name } = app;
    log.info(
      { group, app: name, missing: outcome.missing.length },
      'no host can take the missing replicas; will retry',
    );
    operations.reportUnplaced(app, why);
  }
}

/** Checks that nothing was awarded, and that capacity may become free when other auctions release their reservations. */
const isContended = (outcome: AuctionOutcome): boolean =>
  outcome.isTransient && outcome.placed.length + outcome.unknown.length === 0;
