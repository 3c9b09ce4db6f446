import { limits } from '../../../../protocol/limits.ts';
import type { AuctionOutcome } from './auction-types.ts';
import { DECISION_REFUSALS_MAX } from './rounds.ts';

/** Combines auctions that each asked a different host into one outcome with one decision. */
export function mergeOutcomes(outcomes: readonly AuctionOutcome[]): AuctionOutcome {
  const rounds = outcomes.flatMap(({ decisions }) => decisions.slice(-1));
  const notes = new Map(rounds.flatMap((round) => round.notes ?? []).map((note) => [note.detail, note]));
  return {
    kind: mergedKindOf(outcomes),
    placed: outcomes.flatMap(({ placed }) => placed),
    unknown: outcomes.flatMap(({ unknown }) => unknown),
    missing: outcomes.flatMap(({ missing }) => missing),
    refusals: outcomes.flatMap(({ refusals }) => refusals),
    isTransient: outcomes.some(({ isTransient }) => isTransient),
    decisions: rounds.slice(0, 1).map((first) => ({
      ...first,
      wanted: outcomes.length,
      ...(notes.size > 0 && { notes: [...notes.values()].slice(0, limits.affinities) }),
      offers: rounds.flatMap(({ offers }) => offers),
      refusals: rounds.flatMap(({ refusals }) => refusals).slice(0, DECISION_REFUSALS_MAX),
      placed: rounds.flatMap(({ placed }) => placed),
    })),
  };
}

function mergedKindOf(outcomes: readonly AuctionOutcome[]): AuctionOutcome['kind'] {
  if (outcomes.some(({ kind }) => kind === 'cancelled')) return 'cancelled';
  return outcomes.some(({ missing }) => missing.length > 0) ? 'unplaceable' : 'placed';
}
