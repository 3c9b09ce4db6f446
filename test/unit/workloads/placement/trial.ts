import { Auction } from '../../../../agent/workloads/placement/core/auction.ts';
import type {
  AuctionEffect,
  AuctionOutcome,
  AuctionSetup,
} from '../../../../agent/workloads/placement/core/auction-types.ts';
import type { Award, Bid, Offer } from '../../../../agent/workloads/placement/core/types.ts';
import type { HostId, ReservationId } from '../../../../protocol/ids.ts';
import type { Refusal, RefusalRule } from '../../../../protocol/schemas/foundation/operation.ts';
import { makeRng } from '../../../sim/framework/rng.ts';
import { offer, requirement } from './fixtures.ts';

/** Drives an auction in a test. It records the auction's asks, awards and releases, and delivers the test's responses. */
export class Trial {
  readonly auction: Auction;
  nowMs = 0;
  /** The number of replicas that each host was asked for in the latest round. */
  asked: Record<string, number> = {};
  /** The replica numbers of each award that was sent, in order. */
  readonly awards: { host: string; reservationId: ReservationId; assignments: Award['assignments'] }[] = [];
  readonly released: string[] = [];
  outcome: AuctionOutcome | undefined;
  readonly #rng = makeRng(7);

  constructor(hosts: readonly string[], rest: Partial<AuctionSetup> = {}) {
    this.auction = new Auction({
      auctionId: 'a',
      auctioneer: 'me' as HostId,
      requirement: requirement(),
      replicas: [0],
      candidates: hosts.map((name) => ({ hostId: name as HostId, hostName: name, zone: '' })),
      refusals: [],
      zoneReplicas: new Map(),
      allOrNothing: true,
      ...rest,
    });
    this.#take(this.auction.start(this.#context()));
  }

  offers(host: string, slots: number, rest: Partial<Offer> = {}): void {
    this.#bid(host, { ok: true, offer: offer(host, { slots, ...rest }) });
  }

  refuses(host: string, rule: RefusalRule = 'insufficient-memory', rest: Partial<Refusal> = {}): void {
    this.#bid(host, { ok: false, refusal: refusal(host, rule, rest) });
  }

  fails(host: string): void {
    this.#take(this.auction.askFailed(host as HostId, this.#context()));
  }

  /** Responds to every pending award. */
  claimAll(): void {
    for (const { host } of [...this.awards]) this.claims(host);
  }

  /** Accepts the host's latest award. */
  claims(host: string): void {
    const award = this.awards.findLast((sent) => sent.host === host);
    if (award === undefined) throw new Error(`nothing was awarded to ${host}`);
    const claims = award.assignments.map(({ containerId }) => {
      return { containerId, app: 'shop/web', appUid: 'ap_web', memoryReservationBytes: 0, cpuMilli: 0, ports: [] };
    });
    this.#take(this.auction.awardReplied(award.reservationId, { ok: true, claims }, this.#context()));
  }

  expired(host: string): void {
    const reply = { ok: false, reason: 'reservation-expired' } as const;
    this.#take(this.auction.awardReplied(`rs_${host}` as ReservationId, reply, this.#context()));
  }

  /** Advances time in ticks of 50 ms. */
  pass(forMs: number): void {
    for (const untilMs = this.nowMs + forMs; this.nowMs < untilMs;) {
      this.nowMs += 50;
      this.#take(this.auction.tick(this.#context()));
    }
  }

  cancel(): void {
    this.#take(this.auction.cancel(this.#context()));
  }

  #bid(host: string, bid: Bid): void {
    this.#take(this.auction.bid(host as HostId, bid, this.#context()));
  }

  #context() {
    return { nowMs: this.nowMs, rng: this.#rng };
  }

  #take(effects: readonly AuctionEffect[]): void {
    if (effects.some((effect) => effect.type === 'ask')) this.asked = {};
    for (const effect of effects) {
      if (effect.type === 'ask') this.asked[effect.hostId] = effect.ask.replicas;
      else if (effect.type === 'award') this.awards.push({ ...effect, host: effect.hostId });
      else if (effect.type === 'release') this.released.push(effect.hostId);
      else this.outcome = effect.outcome;
    }
  }
}

export const refusal = (host: string, rule: RefusalRule, rest: Partial<Refusal> = {}): Refusal => ({
  hostId: host as HostId,
  hostName: host,
  rule,
  detail: '',
  numbers: {},
  transient: false,
  ...rest,
});
