import { timing } from './timing.ts';

/** Returns the minimum suspicion timeout for `members` live members. Source: memberlist, `suspicionTimeout`. */
export function suspicionMinMs(members: number): number {
  return timing.suspicionBaseMs * Math.max(1, Math.log10(Math.max(1, members)));
}

/**
 * Returns how many confirmations, besides the first accuser, reduce a suspicion to its minimum timeout. A small mesh
 * needs none, because the members that could confirm may all be on the other side of a partition.
 */
export function confirmationsWanted(members: number): number {
  return members - 2 < 2 * timing.confirmations ? 0 : timing.confirmations;
}

/**
 * Returns the suspicion timeout. It starts at `maxMs` and falls logarithmically to `minMs` as confirmations arrive.
 * Source: Lifeguard, section IV-B; memberlist, `remainingSuspicionTime`.
 */
export function suspicionTimeoutMs(minMs: number, maxMs: number, wanted: number, confirmed: number): number {
  if (wanted === 0) return minMs;
  const fraction = Math.log(confirmed + 1) / Math.log(wanted + 1);
  return Math.max(minMs, maxMs - fraction * (maxMs - minMs));
}
