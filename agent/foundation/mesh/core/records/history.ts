import { ANCESTORS_MAX } from './check-record.ts';
import { compareHlc } from './hlc.ts';
import { historyKey } from './keys.ts';
import type { CatalogRecord, Hlc } from './record.ts';
import type { Retention } from './retention.ts';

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

/** Checks whether a version has nothing that a later one lacks. The rule of its kind corrects the assumption of `covers`. */
function isContainedIn(later: CatalogRecord, earlier: CatalogRecord, isAheadOf: Retention['isAheadOf']): boolean {
  if (!covers(later, earlier.hlc)) return false;
  if (isAheadOf === undefined || later.ancestors.includes(earlier.hlc) || later.deleted || earlier.deleted) return true;
  // Values are validated as JSON objects when they arrive.
  return !isAheadOf(JSON.parse(earlier.value), JSON.parse(later.value));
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
  isAheadOf: Retention['isAheadOf'],
): readonly CatalogRecord[] {
  const unique = new Map(losers.map((loser) => [loser.hlc, loser]));
  if (winner !== undefined) unique.delete(winner.hlc);
  const all = [...unique.values()];
  const isCovered = (loser: CatalogRecord) =>
    [winner ?? [], all].flat().some((other) => isContainedIn(other, loser, isAheadOf));
  return all
    .filter((loser) => !isCovered(loser))
    .sort((a, b) => compareHlc(b.hlc, a.hlc))
    .slice(0, HISTORY_MAX);
}
