import type { HostId } from '../../../../protocol/ids.ts';
import type { OfferView } from '../../../../protocol/schemas/foundation/operation.ts';
import type { PlannedAuction } from '../../../../protocol/schemas/workloads/plan.ts';
import type { AuctionOutcome } from './auction-types.ts';

/** Summarizes a dry run of an auction for users: each host's latest offer or refusal, and where each replica would go. */
export function plannedAuction(version: number, wanted: readonly number[], outcome: AuctionOutcome): PlannedAuction {
  const { decisions, placed, missing, refusals } = outcome;
  const offers = new Map<HostId, OfferView>();
  for (const offer of decisions.flatMap((round) => round.offers)) {
    const awarded = (offers.get(offer.hostId)?.awarded ?? 0) + offer.awarded;
    offers.set(offer.hostId, { ...offer, awarded });
  }
  // The limit of a chosen host matters only if some replicas are still missing.
  const isShown = (hostId: HostId): boolean => missing.length > 0 || (offers.get(hostId)?.awarded ?? 0) === 0;
  const outscored = decisions.at(-1)?.refusals.filter(({ rule }) => rule === 'lower-score') ?? [];
  const notes = decisions.at(-1)?.notes;
  return {
    version,
    wanted: [...wanted],
    placed: placed
      .map(({ replica, hostId }) => ({ replica, hostId, hostName: offers.get(hostId)?.hostName ?? hostId }))
      .sort((a, b) => a.replica - b.replica),
    offers: [...offers.values()],
    ...(notes && { notes }),
    refusals: [...outscored, ...refusals].filter(({ hostId }) => isShown(hostId)),
  };
}
