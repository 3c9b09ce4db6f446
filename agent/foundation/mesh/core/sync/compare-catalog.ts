import { compareText } from '../../../lib/core/order.ts';
import type { CatalogState } from '../records/catalog.ts';
import { ALL_BUCKETS, LEAF_BUCKETS, leavesOf, UPPER_BUCKETS } from '../records/hash-tree.ts';
import { compareHlc } from '../records/hlc.ts';
import { wants } from '../records/merge.ts';
import type { CatalogRecord, Hlc } from '../records/record.ts';
import { isExpired } from '../records/retention.ts';
import { syncLimits } from './sync-limits.ts';

export interface BucketHash {
  readonly bucket: number;
  readonly hash: string;
}

export interface KeyStamp {
  readonly key: string;
  readonly hlc: Hlc;
}

const hashesOf = (catalog: CatalogState, buckets: readonly number[]): readonly BucketHash[] =>
  buckets.map((bucket) => ({ bucket, hash: catalog.tree.hashOf(bucket) ?? '' }));

/** Returns the upper level of the local hash tree, where a comparison starts. */
export const upperHashes = (catalog: CatalogState): readonly BucketHash[] =>
  hashesOf(
    catalog,
    Array.from({ length: UPPER_BUCKETS }, (_, bucket) => bucket),
  );

/** Returns the local leaf hashes under the upper buckets that differ from the peer's. */
export function leafHashes(catalog: CatalogState, theirs: readonly BucketHash[]): readonly BucketHash[] {
  return hashesOf(
    catalog,
    differing(catalog, theirs)
      .filter((bucket) => bucket < UPPER_BUCKETS)
      .flatMap(leavesOf),
  );
}

/** Returns the leaves that differ from the peer's. */
export const differingLeaves = (catalog: CatalogState, theirs: readonly BucketHash[]): readonly number[] =>
  differing(catalog, theirs).filter((bucket) => bucket >= UPPER_BUCKETS);

/** Returns the differing buckets, sorted and deduplicated, since the peer's list is untrusted. */
function differing(catalog: CatalogState, theirs: readonly BucketHash[]): readonly number[] {
  const found = theirs.slice(0, ALL_BUCKETS).filter(({ bucket, hash }) => {
    const own = catalog.tree.hashOf(bucket);
    return own !== undefined && own !== hash;
  });
  return [...new Set(found.map(({ bucket }) => bucket))].sort((a, b) => a - b);
}

/**
 * Returns the local keys of as many whole leaves as fit into one message. It starts at a random leaf, so that leaves
 * that never converge cannot starve the others.
 *
 * @param start a random number in [0, 1)
 */
export function keysOfLeaves(
  catalog: CatalogState,
  leaves: readonly number[],
  start: number,
): { readonly buckets: readonly number[]; readonly keys: readonly KeyStamp[] } {
  const buckets: number[] = [];
  const keys: KeyStamp[] = [];
  let bytes = 0;
  const first = Math.floor(start * leaves.length);
  for (const leaf of [...leaves.slice(first), ...leaves.slice(0, first)]) {
    const own = Array.from(catalog.records.inLeaf(leaf)).sort((a, b) => compareText(a.key, b.key));
    const size = own.reduce((sum, pair) => sum + stampBytes(pair), 0);
    if (buckets.length > 0 && bytes + size > syncLimits.messageBytes) break;
    buckets.push(leaf);
    for (const pair of own) {
      bytes += stampBytes(pair);
      if (bytes <= syncLimits.messageBytes) keys.push(pair);
    }
  }
  return { buckets, keys };
}

/** Estimates the encoded size of a key and its timestamp. */
const stampBytes = ({ key, hlc }: KeyStamp): number => key.length + hlc.length + 8;

/** Checks whether a list from `keysOfLeaves` is so long that it may lack some of the leaves. */
export const mayBeTruncated = (keys: readonly KeyStamp[]): boolean =>
  keys.reduce((bytes, pair) => bytes + stampBytes(pair), 0) > syncLimits.messageBytes / 2;

/** Returns the peer's keys that this member should request. */
export function keysWanted(catalog: CatalogState, theirs: readonly KeyStamp[], nowMs: number): readonly string[] {
  const wanted: string[] = [];
  let bytes = 0;
  for (const { key, hlc } of theirs.slice(0, syncLimits.keysPerMessage)) {
    if (!wants(catalog, key, hlc, nowMs)) continue;
    bytes += key.length + 4;
    if (bytes > syncLimits.messageBytes) break;
    wanted.push(key);
  }
  return wanted;
}

/** Yields the unexpired local records in the given leaves that the peer lacks or has an older version of. */
export function* recordsLacking(
  catalog: CatalogState,
  buckets: readonly number[],
  theirs: readonly KeyStamp[],
  nowMs: number,
): Generator<CatalogRecord> {
  const known = new Map(theirs.slice(0, syncLimits.keysPerMessage).map(({ key, hlc }) => [key, hlc]));
  for (const leaf of new Set(buckets.slice(0, LEAF_BUCKETS))) {
    for (const { key, hlc } of catalog.records.inLeaf(leaf)) {
      const their = known.get(key);
      if (their !== undefined && compareHlc(their, hlc) >= 0) continue;
      const record = catalog.records.get(key);
      if (record !== undefined && !isExpired(catalog, record, nowMs)) yield record;
    }
  }
}

/** Returns the records for the keys that a peer requested. */
export function recordsOf(catalog: CatalogState, keys: readonly string[]): readonly CatalogRecord[] {
  const records: CatalogRecord[] = [];
  for (const key of new Set(keys.slice(0, syncLimits.keysPerMessage))) {
    const record = catalog.records.get(key);
    if (record !== undefined) records.push(record);
  }
  return records;
}

/** Estimates the encoded size of a record. Non-ASCII text can take up to three times the estimate. */
export const recordBytes = ({ key, hlc, value, ancestors }: CatalogRecord): number =>
  key.length + value.length + hlc.length * (2 + ancestors.length) + 32;
