import type { HostId } from '../../../protocol/ids.ts';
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
import { Awarded } from './awarded.ts';
import { Efforts } from './efforts.ts';
import type { OperationWriter } from './operation-writer.ts';
import { isAllOrNothing, mayMakeRoom } from './plan-share.ts';
import { unplaceableProblem, whyUnplaced } from './problems.ts';
import type { RolloutDriver } from './rollout-driver.ts';
import { isOnItsOwn, type Share } from './share.ts';
import type { Stuck } from './stuck-notes.ts';

export interface ReplicaPlacerParts {
  readonly view: Pick<MeshView, 'conditions' | 'aliveIds'>;
  readonly auctioneer: Pick<Auctioneer, 'place'>;
  readonly operations: OperationWriter;
  readonly rollout: RolloutDriver;
  readonly versionOf: (app: App, number: number) => Version | undefined;
  readonly clock: Clock;
  readonly log: Log;
  /** Asks to be called again for this app after a delay. */
  readonly later: (delayMs: number) => void;
}

/** Finds hosts for the replicas of one app in one cluster, and says what follows when there is none. */
export class ReplicaPlacer {
  readonly #parts: ReplicaPlacerParts;
  readonly #awarded: Awarded;
  /** To have all replicas. */
  readonly #efforts: Efforts;
  /** To exchange those that have to go: they work meanwhile. */
  readonly #exchanges: Efforts;
  /** The operation whose containers find no host beside those that they replace. */
  #makesRoomFor: string | undefined;
  /** Who was up when the last step began. The view makes a new list only when somebody comes or goes. */
  #alive: readonly HostId[] = [];
  /** Containers that have to leave their hosts and found no other in this step. */
  stuck: Stuck[] = [];

  constructor(parts: ReplicaPlacerParts) {
    this.#parts = parts;
    this.#awarded = new Awarded(parts.clock);
    this.#efforts = new Efforts(parts.clock);
    this.#exchanges = new Efforts(parts.clock);
  }

  /** Replicas awarded a moment ago whose hosts have not reported them yet. */
  get pending(): readonly Placement[] {
    return this.#awarded.all;
  }

  /** Nothing took what has to leave its host a moment ago. */
  get areMovesStuck(): boolean {
    return this.#exchanges.waitMs() > 0;
  }

  /** Whether old containers go first, for there is no room beside them. */
  makesRoom({ operationId }: Deployment): boolean {
    return this.#makesRoomFor === operationId;
  }

  /** A step begins. */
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

  /** Something went wrong that nobody waits for: the next attempt comes later. */
  slowDown(): void {
    this.#parts.later(this.#efforts.failed());
  }

  /** True when what is wanted has changed because of how it went: the step ends there. */
  async placeAll(share: Share, plan: Plan): Promise<boolean> {
    // Asked once for all: one that never finds a host must not keep others waiting.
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

  /** As `placeAll`. */
  async #place(share: Share, action: PlaceAction, plan: Plan): Promise<boolean> {
    const { auctioneer, operations } = this.#parts;
    const { app, deployment, selector, operation } = share;
    const version = this.#parts.versionOf(app, action.version);
    if (version === undefined || selector === undefined) {
      await this.#giveUp(share, version === undefined ? `Version ${action.version}` : `Cluster ${deployment.cluster}`);
      return true;
    }
    const { replicas, home, avoid, leaving } = action;
    const allOrNothing = isAllOrNothing(share, action);
    const outcome = await auctioneer.place({
      ...{ app, deployment, version, selector, replicas, volumeHost: home, avoid, leaving, allOrNothing },
    });
    // Only this agent's own end cancels an auction: the heir begins anew.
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
      // Deploys that contend for the same room meet each other's reservations; planned anew, all but one get through.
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
   * Replacements found no host, and no rollout looks after that: what they replace goes first if that helps. A deploy that it does not
   * help is over. True when something was done about it.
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

  /** They run the new version already and only have to leave their host: that none takes them is no fault of the version. */
  #areOnlyMoved({ containers, deployment }: Share, { missing }: AuctionOutcome): boolean {
    const { mustLeave } = this.#parts.view.conditions();
    const moved = containers.filter((c) => c.version === deployment.version && mustLeave(c)).map((c) => c.replica);
    return missing.every((replica) => moved.includes(replica));
  }

  /** Those that have to leave their host and found no other. */
  #noteStuck({ containers }: Share, { missing, refusals }: AuctionOutcome): void {
    const { mustLeave } = this.#parts.view.conditions();
    const rules = new Set(refusals.map(({ rule }) => rule));
    const [rule = 'no-room'] = rules.size === 1 ? rules : [];
    const detail =
      refusals
        .map((refusal) => `${refusal.hostName}: ${refusal.detail}`)
        .sort(compareText)
        .join('; ') || 'no other host is there';
    for (const container of containers) {
      if (missing.includes(container.replica) && mustLeave(container)) this.stuck.push({ container, rule, detail });
    }
  }

  async #giveUp({ app, operation, release }: Share, what: string): Promise<void> {
    const { operations } = this.#parts;
    const detail = `${what} has no record that can be read, so nothing can be placed. Deploy anew.`;
    const problem = problemOf('not-found', detail, operation?.id);
    if (operation === undefined) this.slowDown();
    else if (release === undefined) await operations.fail(app, operation, problem);
    else if (release.deployment.rollout.paused === undefined) await this.#parts.rollout.giveUp(release, problem);
    else this.slowDown();
  }

  #tellUnplaced({ app, deployment }: Share, outcome: AuctionOutcome, efforts: Efforts): void {
    const { log, later, operations } = this.#parts;
    later(efforts.failed());
    const why = whyUnplaced(app, deployment, outcome);
    if (!efforts.isNews(why)) return;
    const { group, name } = app;
    log.info({ group, app: name, missing: outcome.missing.length }, 'replicas cannot be placed now');
    operations.reportUnplaced(app, why);
  }
}

/** Nothing was given away, and room may come free with other auctions' reservations. */
const isContended = (outcome: AuctionOutcome): boolean =>
  outcome.isTransient && outcome.placed.length + outcome.unknown.length === 0;
