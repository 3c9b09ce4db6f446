import { type ContainerId, type HostId, newId, type ReservationId } from '../../../../protocol/ids.ts';
import { limits } from '../../../../protocol/limits.ts';
import { type Message, msg, toDetail } from '../../../../protocol/messages/message.ts';
import { type Decision, REFUSAL_DETAIL_MAX, type Refusal } from '../../../../protocol/schemas/foundation/operation.ts';
import type { Context } from '../../../foundation/lib/core/context.ts';
import type { AuctionEffect, AuctionOutcome, AuctionSetup, AwardReply, HeldOffer, Placement } from './auction-types.ts';
import { fill } from './fill.ts';
import { CANDIDATES_MAX, type Candidate } from './filter.ts';
import { preemptionNotes } from './preemption.ts';
import { type AskTarget, describeRound, planAsks } from './rounds.ts';
import type { Assignment, Bid, Offer } from './types.ts';

export const ROUNDS_MAX = 8;
/** A round of asks ends this long after most hosts have responded with enough offers, and at the latest {@link ASK_MS} after it started. */
export const STRAGGLERS_MS = 300;
export const ASK_MS = 2_000;
/** A host in another zone is never a straggler, because connecting to it can take longer than the others' responses. It gets this long. */
const FAR_ASK_MS = 3_000;
/** An award is sent again if there is no response within this time, up to {@link AWARD_ATTEMPTS} attempts in total. */
export const AWARD_MS = 1_500;
export const AWARD_ATTEMPTS = 3;
/** The range of the backoff after a round that failed because of other auctions' reservations. */
export const BACKOFF_MIN_MS = 50;
export const BACKOFF_MAX_MS = 400;
/** An offer is not awarded if it expires within this time. */
const EXPIRY_MARGIN_MS = 250;

/**
 * The result of the last ask to a candidate.
 *
 * - `more`: it offered everything that was asked for.
 * - `contended`: other auctions' reservations limit it.
 * - `limited`: it offered some replicas and can take no more.
 * - `refused`: it can take none.
 * - `silent`: it failed to respond once.
 * - `lost`: it failed to respond twice.
 */
type CandidateState = 'more' | 'contended' | 'limited' | 'refused' | 'silent' | 'lost';

interface PendingAward {
  readonly offer: Offer;
  readonly assignments: readonly Assignment[];
  attempts: number;
  againAtMs: number;
}

type Asking = {
  readonly kind: 'asking';
  readonly asked: ReadonlyMap<HostId, number>;
  readonly waiting: Set<HostId>;
  readonly startedAtMs: number;
  mostAtMs: number | undefined;
};

type Awarding = {
  readonly kind: 'awarding';
  readonly wanted: number;
  readonly offers: readonly Offer[];
  readonly lost: ReadonlyMap<HostId, Message>;
  readonly pending: Map<ReservationId, PendingAward>;
};

type Phase =
  | { readonly kind: 'new' }
  | Asking
  | Awarding
  | { readonly kind: 'backing-off'; readonly untilMs: number }
  | { readonly kind: 'ended' };

/**
 * The state machine of one auction. It asks hosts for bids in rounds, assigns replicas to the offers, and sends the awards.
 *
 * An auction is not persisted. If the auctioneer crashes, its reservations expire and its claims appear in the hosts' records.
 * Two auctions that each hold half of what both need cannot deadlock: an auction that is short of capacity releases everything
 * before it backs off, and the younger auction backs off longer.
 */
export class Auction {
  readonly #setup: AuctionSetup;
  readonly #states = new Map<HostId, CandidateState>();
  readonly #held = new Map<HostId, HeldOffer>();
  readonly #refusals: Map<HostId, Refusal>;
  readonly #placed: Placement[] = [];
  readonly #unknown: Placement[] = [];
  readonly #decisions: Decision[] = [];
  #missing: readonly number[];
  #round = 0;
  #phase: Phase = { kind: 'new' };

  constructor(setup: AuctionSetup) {
    this.#setup = setup;
    this.#missing = [...setup.replicas].sort((a, b) => a - b);
    this.#refusals = new Map(setup.refusals.map((refusal) => [refusal.hostId, refusal]));
  }

  /** Starts the auction. Transition: new -> asking, or ended if there is nothing to place or no host to ask. */
  start(ctx: Context): AuctionEffect[] {
    if (this.#phase.kind !== 'new') throw new Error('an auction starts once');
    return this.#next(ctx);
  }

  /** Handles a host's bid. Transition after the last bid of a round: asking -> awarding, asking, backing-off or ended. */
  bid(hostId: HostId, bid: Bid, ctx: Context): AuctionEffect[] {
    const phase = this.#phase;
    if (phase.kind !== 'asking' || !phase.asked.has(hostId)) return this.#releaseLate(hostId, bid);
    if (bid.ok) this.#hold(hostId, bid.offer, phase.startedAtMs);
    else this.#refuse(hostId, bid.refusal);
    phase.waiting.delete(hostId);
    return this.#closeWhenAllReplied(phase, ctx);
  }

  /** Handles a failed ask, so that the round need not wait for its deadline. The transitions are those of {@link bid}. */
  askFailed(hostId: HostId, ctx: Context): AuctionEffect[] {
    const phase = this.#phase;
    if (phase.kind !== 'asking' || !phase.waiting.delete(hostId)) return [];
    this.#silent(hostId);
    return this.#closeWhenAllReplied(phase, ctx);
  }

  /**
   * Handles a host's response to an award. Transition after the last response: awarding -> asking, backing-off or ended.
   * Replicas that the host did not claim are missing again. Do not report a failed call here: the auction sends the award again.
   */
  awardReplied(reservationId: ReservationId, reply: AwardReply, ctx: Context): AuctionEffect[] {
    const phase = this.#phase;
    const award = phase.kind === 'awarding' ? phase.pending.get(reservationId) : undefined;
    if (phase.kind !== 'awarding' || award === undefined) return [];
    phase.pending.delete(reservationId);
    const claimed = new Set(reply.ok ? reply.claims.map((claim) => claim.containerId) : []);
    const { hostId } = award.offer;
    for (const { replica, containerId } of award.assignments) {
      if (claimed.has(containerId)) this.#placed.push({ replica, containerId, hostId });
      else this.#missing = [...this.#missing, replica].sort((a, b) => a - b);
    }
    if (!reply.ok) this.#states.set(hostId, reply.reason === 'reservation-expired' ? 'more' : 'refused');
    return this.#closeWhenAwarded(phase, ctx);
  }

  /** Checks the deadlines of the current phase. Call it about every 100 ms. */
  tick(ctx: Context): AuctionEffect[] {
    const phase = this.#phase;
    if (phase.kind === 'asking') {
      const lateAtMs = Math.min(
        phase.startedAtMs + ASK_MS,
        (phase.mostAtMs ?? Number.POSITIVE_INFINITY) + STRAGGLERS_MS,
      );
      const { zone: own, candidates } = this.#setup;
      const awaitsFarHost = () =>
        own !== undefined && candidates.some(({ hostId, zone }) => zone !== own && phase.waiting.has(hostId));
      const isOver = ctx.nowMs >= lateAtMs && (ctx.nowMs >= phase.startedAtMs + FAR_ASK_MS || !awaitsFarHost());
      return isOver ? this.#closeAsking(phase, ctx) : [];
    }
    if (phase.kind === 'awarding') return this.#resendAwards(phase, ctx);
    if (phase.kind === 'backing-off' && ctx.nowMs >= phase.untilMs) return this.#openRound(ctx);
    return [];
  }

  /** Cancels the auction. Transition: any phase -> ended. Awards in flight are reported as `unknown`. */
  cancel(ctx: Context): AuctionEffect[] {
    if (this.#phase.kind === 'ended') return [];
    if (this.#phase.kind === 'awarding') {
      for (const award of this.#phase.pending.values()) this.#giveUpAward(award);
      this.#record(this.#phase, ctx);
    }
    return this.#end('cancelled');
  }

  /** Transition: asking or awarding -> asking, backing-off or ended. */
  #next(ctx: Context): AuctionEffect[] {
    if (this.#missing.length === 0) return this.#end('placed');
    if (this.#round >= ROUNDS_MAX) return this.#giveUp(ctx);
    const states = this.#setup.candidates.map(({ hostId }) => this.#states.get(hostId));
    const canAskAgain = states.some((state) => state === undefined || state === 'more' || state === 'silent');
    if (canAskAgain) return this.#openRound(ctx);
    return states.includes('contended') ? this.#backOff(ctx) : this.#giveUp(ctx);
  }

  /** Transition to asking. Each round considers twice as many candidates as the previous one. */
  #openRound(ctx: Context): AuctionEffect[] {
    const width = CANDIDATES_MAX * 2 ** this.#round;
    this.#round++;
    const { auctionId, requirement, candidates, leaving, preemption } = this.#setup;
    const targets = candidates.slice(0, width).flatMap((candidate) => this.#target(candidate));
    const asked = planAsks({
      targets,
      lacking: this.#missing.length - this.#slots(),
      round: this.#round,
      zones: this.#zones(),
      hasOwnSpread: (requirement.spread ?? requirement.near ?? preemption) !== undefined,
    });
    if (asked.size === 0) return this.#giveUp(ctx);
    const waiting = new Set(asked.keys());
    this.#phase = { kind: 'asking', asked, waiting, startedAtMs: ctx.nowMs, mostAtMs: undefined };
    return [...asked].map(([hostId, replicas]) => {
      const ask = { auctionId, requirement, replicas, ...(leaving && { leaving }), ...(preemption && { preemption }) };
      return { type: 'ask', hostId, ask };
    });
  }

  #target({ hostId, zone }: Candidate): AskTarget[] {
    const state = this.#states.get(hostId);
    if (state === 'refused' || state === 'lost') return [];
    const held = this.#held.get(hostId)?.offer.slots ?? 0;
    return [{ hostId, zone, held, mayGiveMore: held === 0 || state !== 'limited' }];
  }

  #closeWhenAllReplied(phase: Asking, ctx: Context): AuctionEffect[] {
    if (phase.waiting.size === 0) return this.#closeAsking(phase, ctx);
    // With fewer offers than replicas, a host that is slow for a moment would leave two of them on one host for good.
    const canSpread = this.#held.size >= this.#missing.length;
    if (canSpread && phase.waiting.size * 2 < phase.asked.size) phase.mostAtMs ??= ctx.nowMs;
    return [];
  }

  /** Transition: asking -> awarding if the offers are sufficient. Otherwise `#next` decides. */
  #closeAsking(phase: Asking, ctx: Context): AuctionEffect[] {
    for (const hostId of phase.waiting) this.#silent(hostId);
    for (const [hostId, { expiresAtMs }] of this.#held) {
      if (expiresAtMs - EXPIRY_MARGIN_MS <= ctx.nowMs) this.#held.delete(hostId);
    }
    const slots = this.#slots();
    const isEnough = this.#setup.allOrNothing ? slots >= this.#missing.length : slots > 0;
    if (isEnough) return this.#award(ctx);
    const offers = [...this.#held.values()].map(({ offer }) => offer);
    this.#record({ wanted: this.#missing.length, offers, lost: new Map() }, ctx);
    return this.#next(ctx);
  }

  /** Counts the replicas in each zone, including those that this auction has awarded. */
  #zones(): ReadonlyMap<string, number> {
    const { zoneReplicas, candidates } = this.#setup;
    const zones = new Map(zoneReplicas);
    for (const { hostId } of [...this.#placed, ...this.#unknown]) {
      const zone = candidates.find((candidate) => candidate.hostId === hostId)?.zone ?? '';
      zones.set(zone, (zones.get(zone) ?? 0) + 1);
    }
    return zones;
  }

  /** Transition: asking -> awarding. The best offers get the replicas, and the others are released. */
  #award(ctx: Context): AuctionEffect[] {
    const { requirement, spread } = this.#setup;
    const offers = [...this.#held.values()].map(({ offer }) => offer);
    const wanted = this.#missing.length;
    const { memoryReservationBytes } = requirement;
    const { hosts, lost } = fill({
      offers,
      replicas: wanted,
      memoryReservationBytes,
      zoneReplicas: this.#zones(),
      nearMatches: this.#setup.near?.matches,
      rng: ctx.rng,
      ...(spread === undefined ? {} : { spread }),
    });
    const assignments = new Map<HostId, Assignment[]>();
    for (const [index, hostId] of hosts.entries()) {
      const offer = this.#held.get(hostId)?.offer;
      const containerId =
        (offer && this.#setup.containerIdOf?.(offer.reservationId)) ??
        newId<ContainerId>('container', ctx.nowMs, ctx.rng);
      const replica = this.#missing[index];
      if (replica === undefined) break;
      assignments.set(hostId, [...(assignments.get(hostId) ?? []), { containerId, replica }]);
    }
    this.#missing = this.#missing.slice(hosts.length);

    const pending = new Map<ReservationId, PendingAward>();
    for (const offer of offers) {
      const assigned = assignments.get(offer.hostId);
      if (assigned === undefined) continue;
      pending.set(offer.reservationId, { offer, assignments: assigned, attempts: 1, againAtMs: ctx.nowMs + AWARD_MS });
      this.#held.delete(offer.hostId);
    }
    this.#phase = { kind: 'awarding', wanted, offers, lost, pending };
    return [...[...pending.values()].map(toAward), ...this.#releaseAll()];
  }

  /** Resends awards that got no response, and gives up after the last attempt. Until a host responds, the result of its award is unknown. */
  #resendAwards(phase: Awarding, ctx: Context): AuctionEffect[] {
    const effects: AuctionEffect[] = [];
    for (const [reservationId, award] of phase.pending) {
      if (ctx.nowMs < award.againAtMs) continue;
      if (award.attempts >= AWARD_ATTEMPTS) {
        phase.pending.delete(reservationId);
        this.#giveUpAward(award);
        continue;
      }
      award.attempts++;
      award.againAtMs = ctx.nowMs + AWARD_MS;
      effects.push(toAward(award));
    }
    return [...effects, ...this.#closeWhenAwarded(phase, ctx)];
  }

  #giveUpAward({ offer: { hostId }, assignments }: PendingAward): void {
    this.#states.set(hostId, 'lost');
    for (const { replica, containerId } of assignments) this.#unknown.push({ replica, containerId, hostId });
  }

  #closeWhenAwarded(phase: Awarding, ctx: Context): AuctionEffect[] {
    if (phase.pending.size > 0) return [];
    this.#record(phase, ctx);
    return this.#next(ctx);
  }

  /** Transition: asking or awarding -> backing-off. Releases all offers. An auction that competes with an older one waits longer. */
  #backOff(ctx: Context): AuctionEffect[] {
    const isYounger = [...this.#refusals.values()].some(({ numbers }) => (numbers.olderAuctions ?? 0) > 0);
    const half = (BACKOFF_MAX_MS - BACKOFF_MIN_MS) / 2;
    const pauseMs = BACKOFF_MIN_MS + (isYounger ? half : 0) + ctx.rng() * half;
    this.#phase = { kind: 'backing-off', untilMs: ctx.nowMs + pauseMs };
    return this.#releaseAll();
  }

  /** Transition: any phase -> ended. If no host was asked, it records one decision that contains the refusals. */
  #giveUp(ctx: Context): AuctionEffect[] {
    if (this.#decisions.length === 0) {
      this.#record({ wanted: this.#missing.length, offers: [], lost: new Map() }, ctx);
    }
    return this.#end('unplaceable');
  }

  #end(kind: AuctionOutcome['kind']): AuctionEffect[] {
    this.#phase = { kind: 'ended' };
    const refusals = [...this.#refusals.values()];
    const outcome: AuctionOutcome = {
      kind,
      placed: this.#placed,
      unknown: this.#unknown,
      missing: this.#missing,
      refusals,
      isTransient: refusals.some((refusal) => refusal.transient),
      decisions: this.#decisions,
    };
    return [...this.#releaseAll(), { type: 'ended', outcome }];
  }

  /** Records the decision of a round. The round awarded everything that was placed since the previous decision. */
  #record({ wanted, offers, lost }: Pick<Awarding, 'wanted' | 'offers' | 'lost'>, ctx: Context): void {
    const before = new Set(this.#decisions.flatMap(({ placed }) => placed.map(({ containerId }) => containerId)));
    const placed = [...this.#placed, ...this.#unknown].filter(({ containerId }) => !before.has(containerId));
    const refusals = [...this.#refusals.values()];
    const { auctioneer, near } = this.#setup;
    const decision = describeRound({ nowMs: ctx.nowMs, auctioneer, wanted, offers, refusals, lost, placed });
    const displacing = preemptionNotes(offers, placed).map((note) => toDetail(note, REFUSAL_DETAIL_MAX));
    const notes = [...displacing, ...(near?.notes ?? [])].slice(0, limits.affinities);
    this.#decisions.push(notes.length === 0 ? decision : { ...decision, notes });
  }

  /** Keeps an offer. Its expiry is counted from the ask, because the host may have made the reservation that early. */
  #hold(hostId: HostId, offer: Offer, askedAtMs: number): void {
    this.#held.set(hostId, { offer: { ...offer, hostId }, expiresAtMs: askedAtMs + offer.expiresInMs });
    const { limitedBy } = offer;
    if (limitedBy === undefined) {
      this.#states.set(hostId, 'more');
      this.#refusals.delete(hostId);
    } else {
      this.#states.set(hostId, limitedBy.transient ? 'contended' : 'limited');
      this.#refusals.set(hostId, { ...limitedBy, hostId });
    }
  }

  #refuse(hostId: HostId, refusal: Refusal): void {
    this.#held.delete(hostId);
    this.#states.set(hostId, refusal.transient ? 'contended' : 'refused');
    this.#refusals.set(hostId, { ...refusal, hostId });
  }

  #silent(hostId: HostId): void {
    this.#states.set(hostId, this.#states.get(hostId) === 'silent' ? 'lost' : 'silent');
    const hostName = this.#setup.candidates.find((candidate) => candidate.hostId === hostId)?.hostName ?? '';
    const detail = toDetail(msg('placement.no-response'));
    // The refusal is transient: a busy host may respond next time, and a dead host is detected soon.
    this.#refusals.set(hostId, { hostId, hostName, rule: 'no-answer', ...detail, numbers: {}, transient: true });
  }

  /** Handles a late or duplicate bid. Releases its reservation, unless the auction is using that reservation. */
  #releaseLate(hostId: HostId, bid: Bid): AuctionEffect[] {
    if (!bid.ok) return [];
    const { reservationId } = bid.offer;
    const isHeld = this.#held.get(hostId)?.offer.reservationId === reservationId;
    const isAwarded = this.#phase.kind === 'awarding' && this.#phase.pending.has(reservationId);
    return isHeld || isAwarded ? [] : [{ type: 'release', hostId, reservationId }];
  }

  #releaseAll(): AuctionEffect[] {
    const releases = [...this.#held].map(([hostId, { offer }]): AuctionEffect => {
      return { type: 'release', hostId, reservationId: offer.reservationId };
    });
    this.#held.clear();
    return releases;
  }

  #slots(): number {
    return [...this.#held.values()].reduce((sum, { offer }) => sum + offer.slots, 0);
  }
}

const toAward = ({ offer: { hostId, reservationId }, assignments }: PendingAward): AuctionEffect => {
  return { type: 'award', hostId, reservationId, assignments };
};
