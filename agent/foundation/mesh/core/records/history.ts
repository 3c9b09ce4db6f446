import { ANCESTORS_MAX } from './check-record.ts';
import { compareHlc } from './hlc.ts';
import { historyKey } from './keys.ts';
import type { CatalogRecord, Hlc } from './record.ts';

/** The maximum number of losing versions kept per key. The oldest are dropped first. */
export const HISTORY_MAX = 8;

/** Converts a losing version to its history record. Only the key changes, so every member creates the same record. */
export const asHistory = (loser: CatalogRecord): CatalogRecord => ({
  ...loser,
  key: historyKey(loser.key, loser.hlc),
});

/** Returns whether `later` descends from `earlier`. A full ancestor list is assumed to cover all older versions. */
export function covers(later: CatalogRecord, earlier: Hlc): boolean {
  if (later.hlc <= earlier) return false;
  const oldest = later.ancestors.at(-1);
  if (oldest !== undefined && later.ancestors.length >= ANCESTORS_MAX && earlier < oldest) return true;
  return later.ancestors.includes(earlier);
}

/**
 * Returns the losing versions to keep for a key, newest first: those that are not an ancestor of the winner or of
 * another losing version. The result does not depend on the order in which versions arrive.
 *
 * @param losers history records in any order; duplicates are ignored
 */
export function losersToKeep(
  winner: CatalogRecord | undefined,
  losers: readonly CatalogRecord[],
): readonly CatalogRecord[] {
  const unique = new Map(losers.map((loser) => [loser.hlc, loser]));
  if (winner !== undefined) unique.delete(winner.hlc);
  const all = [...unique.values()];
  const isCovered = (hlc: Hlc) =>
    (winner !== undefined && covers(winner, hlc)) || all.some((other) => covers(other, hlc));
  return all
    .filter(({ hlc }) => !isCovered(hlc))
    .sort((a, b) => compareHlc(b.hlc, a.hlc))
    .slice(0, HISTORY_MAX);
}
