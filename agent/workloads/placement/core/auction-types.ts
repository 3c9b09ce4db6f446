import type { ContainerId, HostId, ReservationId } from '../../../../protocol/ids.ts';
import type { Message } from '../../../../protocol/messages/message.ts';
import type { Constraint } from '../../../../protocol/schemas/foundation/common.ts';
import type { Decision, Refusal } from '../../../../protocol/schemas/foundation/operation.ts';
import type { SpreadTarget } from './fill.ts';
import type { Candidate } from './filter.ts';
import type { AwardResult } from './ledger.ts';
import type { NearZones } from './near-zones.ts';
import type { Ask, Assignment, Claim, Offer, Requirement } from './types.ts';

export interface AuctionSetup {
  /** Must sort by age, as ids from `newId` do. Competing auctions give way to the one with the lower id. */
  readonly auctionId: string;
  readonly auctioneer: HostId;
  readonly requirement: Requirement;
  /** The numbers of the replicas to place, without duplicates. */
  readonly replicas: readonly number[];
  /** The hosts to ask, in order, and the reasons why others were excluded. Both come from `chooseCandidates`. */
  readonly candidates: readonly Candidate[];
  readonly refusals: readonly Refusal[];
  /** The number of the app's replicas in each zone according to gossip, including those on hosts that are not candidates. */
  readonly zoneReplicas: ReadonlyMap<string, number>;
  /** The same counts for each label in the requirement's `spread`. Undefined if replicas are spread over zones. */
  readonly spread?: readonly SpreadTarget[] | undefined;
  readonly near?: NearZones | undefined;
  /** The auctioneer's zone. A round waits longer for hosts in other zones. */
  readonly zone?: string | undefined;
  /** Containers of the app that are about to be removed, at most `limits.leavingContainers`. The counts above exclude them. */
  readonly leaving?: readonly ContainerId[] | undefined;
  /** If true, nothing is awarded unless every replica fits, as in a first deploy. If false, whatever fits is placed, as in healing. */
  readonly allOrNothing: boolean;
  readonly preemption?: Ask['preemption'] | undefined;
  /** Derives the container's id from its reservation, in an auction of one replica. By default, ids are random. */
  readonly containerIdOf?: ((reservationId: ReservationId) => ContainerId) | undefined;
}

/** An action for the auctioneer service to perform. A call may fail silently, because the auction has its own deadlines. */
export type AuctionEffect =
  | { readonly type: 'ask'; readonly hostId: HostId; readonly ask: Ask }
  /** The same award may be sent more than once. Hosts handle it idempotently. */
  | {
      readonly type: 'award';
      readonly hostId: HostId;
      readonly reservationId: ReservationId;
      readonly assignments: readonly Assignment[];
    }
  | { readonly type: 'release'; readonly hostId: HostId; readonly reservationId: ReservationId }
  | { readonly type: 'ended'; readonly outcome: AuctionOutcome };

/** The part of a host's response to an award that the auction uses. */
export type AwardReply =
  { readonly ok: true; readonly claims: readonly Pick<Claim, 'containerId'>[] } | Extract<AwardResult, { ok: false }>;

export interface Placement {
  readonly replica: number;
  readonly containerId: ContainerId;
  readonly hostId: HostId;
}

export interface AuctionOutcome {
  /** `placed` means that no replica is missing. For `unplaceable`, see `refusals`. */
  readonly kind: 'placed' | 'unplaceable' | 'cancelled';
  /** Replicas that their hosts have claimed. An unplaceable `allOrNothing` auction has some only if a host did not honour its offer. */
  readonly placed: readonly Placement[];
  /**
   * Replicas whose award got no response. The host may have claimed them, so this auction did not award them to another host. A
   * host rejects an award after its reservation expires, so `RESERVATION_MS` after the outcome the host's record is conclusive.
   */
  readonly unknown: readonly Placement[];
  readonly missing: readonly number[];
  /** The latest refusal of every host that took no replicas or could take no more. */
  readonly refusals: readonly Refusal[];
  /** True if other auctions' reservations blocked this one, so that a retry may succeed soon. */
  readonly isTransient: boolean;
  /** One decision per round, oldest first. */
  readonly decisions: readonly Decision[];
  /** Why no machine pool can make room for the missing replicas. */
  readonly poolRefusal?: Message;
}

/** Replicas that fit on no host, and that a machine pool could make room for. */
export interface MachineNeed {
  readonly requirement: Requirement;
  readonly selector: readonly Constraint[];
  readonly count: number;
  readonly isAllOrNothing: boolean;
  readonly isDryRun: boolean;
}

/** What the replicas should wait for, or why they should not. */
export interface MachineReply {
  readonly isWaiting: boolean;
  readonly reason: Message;
}

/** An offer that the auction holds, and the time until which it can be awarded, by this member's clock. */
export interface HeldOffer {
  readonly offer: Offer;
  readonly expiresAtMs: number;
}
