import { assertNever, type Context } from '../../../../agent/foundation/lib/core/context.ts';
import { ask, type HostFacts } from '../../../../agent/workloads/placement/core/ask.ts';
import { Auction } from '../../../../agent/workloads/placement/core/auction.ts';
import type {
  AuctionEffect,
  AuctionOutcome,
  AuctionSetup,
} from '../../../../agent/workloads/placement/core/auction-types.ts';
import {
  type AwardResult,
  award,
  expire,
  type Ledger,
  release,
} from '../../../../agent/workloads/placement/core/ledger.ts';
import type { Ask, Award, Bid } from '../../../../agent/workloads/placement/core/types.ts';
import type { HostId, ReservationId } from '../../../../protocol/ids.ts';
import type { Process } from '../../framework/world.ts';

type AwardCall = Pick<Award, 'reservationId' | 'appUid' | 'spec' | 'assignments'>;

/** The requests and responses of auctions. A response carries the auction id, so that it can be routed to its caller. */
export type Message =
  | { readonly type: 'ask'; readonly ask: Ask }
  | { readonly type: 'bid'; readonly auctionId: string; readonly bid: Bid }
  | { readonly type: 'award'; readonly auctionId: string; readonly award: AwardCall }
  | {
      readonly type: 'award-reply';
      readonly auctionId: string;
      readonly reservationId: ReservationId;
      readonly reply: AwardResult;
    }
  | { readonly type: 'release'; readonly reservationId: ReservationId };

export interface HostHooks {
  readonly send: (to: string, message: Message) => void;
  readonly ended: (auctionId: string, outcome: AuctionOutcome) => void;
}

/** Simulates the placement services of one host: it bids from its ledger and runs auctions. */
export class HostProcess implements Process<Message> {
  readonly ledger: Ledger;
  readonly #facts: HostFacts;
  readonly #hooks: HostHooks;
  readonly #auctions = new Map<string, { readonly auction: Auction; readonly setup: AuctionSetup }>();

  constructor(ledger: Ledger, facts: HostFacts, hooks: HostHooks) {
    this.ledger = ledger;
    this.#facts = facts;
    this.#hooks = hooks;
  }

  auction(setup: AuctionSetup, context: Context): void {
    const auction = new Auction(setup);
    this.#auctions.set(setup.auctionId, { auction, setup });
    this.#carryOut(setup, auction.start(context));
  }

  tick(context: Context): void {
    expire(this.ledger, context.nowMs);
    for (const { auction, setup } of this.#auctions.values()) this.#carryOut(setup, auction.tick(context));
  }

  receive(from: string, message: Message, context: Context): void {
    switch (message.type) {
      case 'ask': {
        const bid = ask(this.ledger, message.ask, this.#facts, context);
        this.#hooks.send(from, { type: 'bid', auctionId: message.ask.auctionId, bid });
        break;
      }
      case 'award': {
        const { reservationId } = message.award;
        const reply = award(this.ledger, message.award, context.nowMs);
        this.#hooks.send(from, { type: 'award-reply', auctionId: message.auctionId, reservationId, reply });
        break;
      }
      case 'release':
        release(this.ledger, message.reservationId);
        break;
      case 'bid':
        this.#bid(from, message.auctionId, message.bid, context);
        break;
      case 'award-reply': {
        const known = this.#auctions.get(message.auctionId);
        if (known === undefined) break;
        this.#carryOut(known.setup, known.auction.awardReplied(message.reservationId, message.reply, context));
        break;
      }
      default:
        assertNever(message);
    }
  }

  /** Releases a bid for an auction from before a restart, whose connection would no longer exist. */
  #bid(from: string, auctionId: string, bid: Bid, context: Context): void {
    const known = this.#auctions.get(auctionId);
    if (known !== undefined) this.#carryOut(known.setup, known.auction.bid(from as HostId, bid, context));
    else if (bid.ok) this.#hooks.send(from, { type: 'release', reservationId: bid.offer.reservationId });
  }

  #carryOut(setup: AuctionSetup, effects: readonly AuctionEffect[]): void {
    const { auctionId, requirement } = setup;
    const { appUid, image, memoryReservationBytes, cpuMilli, ports } = requirement;
    for (const effect of effects) {
      switch (effect.type) {
        case 'ask':
          this.#hooks.send(effect.hostId, { type: 'ask', ask: effect.ask });
          break;
        case 'award': {
          const { reservationId, assignments } = effect;
          const spec = { image, memoryBytes: memoryReservationBytes, cpuMilli, ports: [...ports] };
          const call = { reservationId, appUid, spec, assignments };
          this.#hooks.send(effect.hostId, { type: 'award', auctionId, award: call });
          break;
        }
        case 'release':
          this.#hooks.send(effect.hostId, { type: 'release', reservationId: effect.reservationId });
          break;
        case 'ended':
          this.#auctions.delete(auctionId);
          this.#hooks.ended(auctionId, effect.outcome);
          break;
        default:
          assertNever(effect);
      }
    }
  }
}
