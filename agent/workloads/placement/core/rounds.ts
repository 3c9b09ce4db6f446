import type { HostId } from '../../../../protocol/ids.ts';
import { type Message, toDetail } from '../../../../protocol/messages/message.ts';
import { type Decision, REFUSAL_DETAIL_MAX, type Refusal } from '../../../../protocol/schemas/foundation/operation.ts';
import { compareText } from '../../../foundation/lib/core/order.ts';
import type { Placement } from './auction-types.ts';
import type { Offer } from './types.ts';

/** The most refusals kept in one decision, so that its record stays small in a large mesh. */
export const DECISION_REFUSALS_MAX = 64;

export interface AskTarget {
  readonly hostId: HostId;
  readonly zone: string;
  /** The slots that this auction already holds on the host. */
  readonly held: number;
  /** False if the host has reported that it cannot take more than it offered. */
  readonly mayGiveMore: boolean;
}

export interface Asking {
  readonly targets: readonly AskTarget[];
  /** The number of replicas for which no slot is held yet. */
  readonly lacking: number;
  readonly round: number;
  /** The number of replicas in each zone. */
  readonly zones: ReadonlyMap<string, number>;
  /** True if the app has its own `spread` rule or a `near` rule, or in a preemption. Then any one host may have to take most of the replicas. */
  readonly hasOwnSpread: boolean;
}

/**
 * Returns how many replicas to ask each host for. The number includes the slots already held there, because asking again renews
 * them.
 *
 * The first round asks a host for its share of what its zone lacks, plus one, so that a small deployment does not block every
 * host for other auctions. The second round asks for twice that, and later rounds ask for everything. Hosts with nothing to
 * offer or renew are skipped.
 */
export function planAsks({ targets, lacking, round, zones, hasOwnSpread }: Asking): Map<HostId, number> {
  const perZone = Map.groupBy(
    targets.filter(({ mayGiveMore }) => mayGiveMore),
    ({ zone }) => zone,
  );
  const inZone = (zone: string): number => zones.get(zone) ?? 0;
  const fair = [...perZone.keys()].reduce((sum, zone) => sum + inZone(zone), lacking) / perZone.size;
  const asks = new Map<HostId, number>();
  for (const { hostId, zone, held, mayGiveMore } of targets) {
    const share = Math.ceil(Math.max(0, fair - inZone(zone)) / (perZone.get(zone)?.length ?? 1)) + 1;
    const more = round >= 3 || hasOwnSpread ? lacking : Math.min(lacking, share * round);
    const replicas = held + (mayGiveMore ? more : 0);
    if (replicas > 0) asks.set(hostId, replicas);
  }
  return asks;
}

export interface RoundRecord {
  readonly nowMs: number;
  readonly auctioneer: HostId;
  readonly wanted: number;
  readonly offers: readonly Offer[];
  readonly refusals: readonly Refusal[];
  /** For each host that made an offer and got no replica, the reason. */
  readonly lost: ReadonlyMap<HostId, Message>;
  /** The replicas that were awarded and not refused. */
  readonly placed: readonly Placement[];
}

/** Builds the decision that users see for one round. */
export function describeRound({ nowMs, auctioneer, wanted, offers, refusals, lost, placed }: RoundRecord): Decision {
  const byName = [...offers].sort((a, b) => compareText(a.hostName, b.hostName));
  const outscored = byName.flatMap((offer): Refusal[] => {
    const message = lost.get(offer.hostId);
    if (message === undefined) return [];
    const { hostId, hostName } = offer;
    const detail = toDetail(message, REFUSAL_DETAIL_MAX);
    return [{ hostId, hostName, rule: 'lower-score', ...detail, numbers: {}, transient: false }];
  });
  return {
    at: new Date(nowMs).toISOString(),
    auctioneer,
    wanted,
    offers: byName.map(({ reservationId: _, expiresInMs: __, limitedBy: ___, displaced: ____, ...offer }) => {
      return { ...offer, awarded: placed.filter(({ hostId }) => hostId === offer.hostId).length };
    }),
    refusals: [...outscored, ...refusals].slice(0, DECISION_REFUSALS_MAX),
    placed: [...placed],
  };
}
