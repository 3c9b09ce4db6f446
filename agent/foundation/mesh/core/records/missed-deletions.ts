// A member that was away for longer than tombstones are kept still has records that the others have deleted. One rule keeps them
// from coming back: a record that this member has had, and no longer has, was deleted. The member writes its tombstone again, and
// anti-entropy takes that to the sender. Both sides of a long partition apply the rule, each to its own deletions.
//
// The rule deletes only records. A host removes the data of a volume when a live record says so, never because one is missing.

import type { HostId } from '../../../../../protocol/ids.ts';
import type { CatalogState } from './catalog.ts';
import { ANCESTORS_MAX } from './check-record.ts';
import { compareHlc, formatHlc, hlcAuthor, hlcMs } from './hlc.ts';
import { HISTORY_PREFIX } from './keys.ts';
import type { CatalogRecord, Hlc } from './record.ts';
import type { VersionVector } from './version-vector.ts';

/** The author of every repeated tombstone, so that all members create the same one. */
const REPEATED = 'missed-deletion' as HostId;
/** Follow-ups are less than this far ahead of the write that they follow: see `draft`. */
const FOLLOW_UP_LEAD_MS = 20;

/**
 * Checks whether a record that a host had at `ms`, and that this member lacks, must have been deleted. If not, it may still arrive.
 * It is false until a tombstone from after that time has been dropped.
 */
export const isDeletionForgotten = (vector: VersionVector, hostId: HostId, ms: number): boolean =>
  ms <= vector.forgottenUntilMs && ms < vector.seenUntilMs(hostId);

/** Returns the tombstone to store in place of a peer's record, if that peer has missed its deletion. */
export function repeatedTombstoneOf(
  { records, vector }: CatalogState,
  record: CatalogRecord,
  nowMs: number,
): CatalogRecord | undefined {
  const { key, hlc, ancestors } = record;
  if (record.deleted || hlcMs(hlc) > vector.forgottenUntilMs || key.startsWith(HISTORY_PREFIX)) return undefined;
  const held = records.stampOf(key);
  // A second returning member can have a later version than the first one had.
  if (held !== undefined && (hlcAuthor(held) !== REPEATED || held > hlc)) return undefined;
  if (!hasHad(vector, record)) return undefined;
  const replaced = new Set([hlc, ...ancestors, ...(held === undefined ? [] : [held])]);
  return {
    key,
    hlc: formatHlc({ ms: hlcMs(hlc) + FOLLOW_UP_LEAD_MS, counter: 0, author: REPEATED }),
    author: REPEATED,
    deleted: true,
    value: '',
    ancestors: [...replaced].sort((a, b) => compareHlc(b, a)).slice(0, ANCESTORS_MAX),
    writtenAtMs: Math.floor(nowMs),
  };
}

/** Checks whether this member has had a version, or the write that it follows up. A deletion wins against every follow-up. */
function hasHad(vector: VersionVector, { key, hlc, ancestors }: CatalogRecord): boolean {
  const followed = ancestors.filter((each) => hlcMs(hlc) - hlcMs(each) < FOLLOW_UP_LEAD_MS);
  const first: Hlc = followed.at(-1) ?? hlc;
  if (isDeletionForgotten(vector, hlcAuthor(first), hlcMs(first))) return true;
  return [hlc, ...followed].some((each) => vector.hasDot(key, each));
}
