import type { HostId } from '../../../../protocol/ids.ts';
import type { AuctionOutcome } from './auction-types.ts';

/** Returns the slots that each host offered in the last round but was not awarded, because not all replicas fit. */
export function unusedSlotsByHost({ decisions }: AuctionOutcome): ReadonlyMap<HostId, number> {
  const offers = decisions.at(-1)?.offers ?? [];
  return new Map(offers.map(({ hostId, slots, awarded }) => [hostId, slots - awarded]));
}

/** Returns how many of the missing replicas there is no room for. */
export const shortfallOf = (outcome: AuctionOutcome): number =>
  Math.max(
    1,
    unusedSlotsByHost(outcome)
      .values()
      .reduce((left, slots) => left - slots, outcome.missing.length),
  );
