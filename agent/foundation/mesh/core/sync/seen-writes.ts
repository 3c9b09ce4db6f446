import { limits } from '../../../../../protocol/limits.ts';
import type { CatalogState } from '../records/catalog.ts';
import { LEAF_BUCKETS, UPPER_BUCKETS } from '../records/hash-tree.ts';
import { covers } from '../records/history.ts';
import { hlcMs } from '../records/hlc.ts';
import { wants } from '../records/merge.ts';
import { retentionOf } from '../records/retention.ts';
import { differingLeaves, type KeyStamp, keysOfLeaves, mayBeTruncated } from './compare-catalog.ts';

/** Returns the hashes of all leaves of the catalog's hash tree, in order. */
export const allLeafHashes = (catalog: CatalogState): string[] =>
  Array.from({ length: LEAF_BUCKETS }, (_, index) => catalog.tree.hashOf(UPPER_BUCKETS + index) ?? '');

/** Returns the local keys in the leaves that differ from a peer's `allLeafHashes`, or null if they may not fit into one message. */
export function differingKeys(catalog: CatalogState, theirs: readonly string[]): KeyStamp[] | null {
  const hashes = theirs.map((hash, index) => ({ bucket: UPPER_BUCKETS + index, hash }));
  const leaves = differingLeaves(catalog, hashes);
  const { buckets, keys } = keysOfLeaves(catalog, leaves, 0);
  return buckets.length < leaves.length || mayBeTruncated(keys) ? null : keys.map(({ key, hlc }) => ({ key, hlc }));
}

/**
 * Checks whether this catalog has taken a peer's version of a key into account. A later local version is not enough, unless it
 * descends from the peer's. Otherwise the two are in conflict, and the history of the key does not show that yet.
 */
export function hasSeenWrite(catalog: CatalogState, { key, hlc }: KeyStamp, nowMs: number): boolean {
  const heldHlc = catalog.records.stampOf(key);
  if (heldHlc === hlc) return true;
  if (heldHlc !== undefined && heldHlc > hlc) {
    const held = catalog.records.get(key);
    if (held === undefined) return false;
    // For such a kind, only the peer's value can show whether it is in conflict.
    return retentionOf(catalog, key)?.isAheadOf ? held.ancestors.includes(hlc) : covers(held, hlc);
  }
  // An expired or invalid version never arrives. One from a clock that is ahead arrives later.
  return !wants(catalog, key, hlc, nowMs) && hlcMs(hlc) <= nowMs + limits.clockAheadMs;
}
