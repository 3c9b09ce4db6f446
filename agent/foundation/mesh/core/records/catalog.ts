import { type FootprintChange, footprintChange } from './footprint.ts';
import { HashTree } from './hash-tree.ts';
import { type HlcClock, newClock } from './hlc.ts';
import { KeyIndex } from './key-index.ts';
import { parseHistoryKey } from './keys.ts';
import { Quarantine } from './quarantine.ts';
import type { CatalogRecord, Deletion, Hlc } from './record.ts';
import { type ReadRecord, RecordTable, sizeOf } from './record-table.ts';
import { isKeyExpired, type RetentionRule, type RetentionState, retentionOf, writtenMsOf } from './retention.ts';
import { VersionVector } from './version-vector.ts';

/**
 * A member's copy of the catalog. Only `merge` and `expire` change it, in place. Other code reads it with the
 * functions below.
 */
export interface CatalogState extends RetentionState {
  /** Live records and tombstones by key, including history records. */
  readonly records: RecordTable;
  /** The history records (versions that lost a conflict) by their original key, newest first. */
  readonly losers: Map<string, readonly CatalogRecord[]>;
  readonly tree: HashTree;
  /** The keys of live records. */
  readonly index: KeyIndex;
  readonly quarantine: Quarantine;
  /** The keys of the records that are damaged on this member's disk, until any version of them is stored again. */
  readonly damaged: Set<string>;
  readonly clock: HlcClock;
  readonly vector: VersionVector;
  /** The latest timestamps that `draft` has derived from other ones, by key and millisecond. */
  readonly derivedStamps: Map<string, Hlc>;
  /** By key prefix: records older than this were dropped because there were too many, and are not accepted again. */
  readonly countFloors: Map<string, Hlc>;
  /** The retention step in which `expire` last ran. */
  expiredStep: number;
  /** The size of the live records, by where their kind keeps its values. */
  readonly usedBytes: { memory: number; disk: number };
  /** See `observeFootprints`. */
  observer?: (change: FootprintChange) => void;
}

export const newCatalog = (retention: readonly RetentionRule[] = [], read?: ReadRecord): CatalogState => ({
  retention,
  records: new RecordTable(read),
  losers: new Map(),
  tree: new HashTree(),
  index: new KeyIndex(),
  quarantine: new Quarantine(),
  damaged: new Set(),
  clock: newClock(),
  vector: new VersionVector(),
  derivedStamps: new Map(),
  countFloors: new Map(),
  tombstoneFloorMs: 0,
  expiredStep: -1,
  usedBytes: { memory: 0, disk: 0 },
});

/** Returns the live record for a key, or undefined if there is none. */
export const getRecord = (state: CatalogState, key: string): CatalogRecord | undefined => state.records.live(key);

/** Returns the sorted keys of the live and the damaged records under a prefix. */
export function storedKeysUnder({ index, damaged }: CatalogState, prefix: string): readonly string[] {
  const keys = index.scan(prefix);
  return damaged.size === 0 ? keys : [...keys, ...damaged.values().filter((key) => key.startsWith(prefix))].sort();
}

/** Returns a hash in O(1) that is equal on two members if they hold the same versions of the same keys. */
export const catalogSummary = (state: CatalogState): string => state.tree.root();

/** Stores a record and updates the hash tree and the index. Only for `merge` and `expire`. */
export function putRecord(state: CatalogState, record: CatalogRecord): void {
  const before = state.records.stampOf(record.key);
  if (before !== undefined) state.tree.toggle(record.key, before);
  state.observer?.({
    ...footprintChange(state, record.key, record.deleted ? undefined : record.value),
    deletedAtMs: record.deleted ? writtenMsOf(record) : undefined,
  });
  resize(state, record.key, record.deleted ? 0 : sizeOf(record));
  state.tree.toggle(record.key, record.hlc);
  if (record.deleted) state.index.remove(record.key);
  else state.index.add(record.key);
  state.records.set(record);
  state.damaged.delete(record.key);
  state.vector.noteAncestors(record);
}

/** Removes a key without leaving a tombstone. Only for `merge` and `expire`. */
export function forgetKey(state: CatalogState, key: string): void {
  const hlc = state.records.stampOf(key);
  if (hlc === undefined) return;
  state.tree.toggle(key, hlc);
  state.observer?.(footprintChange(state, key, undefined));
  resize(state, key, 0);
  state.index.remove(key);
  state.records.delete(key);
  const parsed = parseHistoryKey(key);
  if (parsed === undefined) return;
  const rest = (state.losers.get(parsed.of) ?? []).filter((loser) => loser.key !== key);
  if (rest.length > 0) state.losers.set(parsed.of, rest);
  else state.losers.delete(parsed.of);
}

/** Notes that a tombstone has expired. One of a kind that expires by itself does not count, because its record cannot come back. */
export function noteDroppedDeletion(state: CatalogState, { key, ms }: Deletion, nowMs: number): void {
  if (!isKeyExpired(state, key, ms, nowMs)) state.vector.noteDropped(ms);
}

/** Reports all records and tombstones to the one observer, and from then on every change. The observer must not throw. */
export function observeFootprints(state: CatalogState, observer: (change: FootprintChange) => void): void {
  for (const key of state.index.all()) observer({ key, after: footprintChange(state, key, undefined).before });
  for (const { key, ms } of state.records.deletions()) observer({ key, deletedAtMs: ms });
  state.observer = observer;
}

/** Notes that a version of a record is on disk, which frees its memory if its kind allows that. */
export function markStored(state: CatalogState, { key, hlc }: CatalogRecord): void {
  if (retentionOf(state, key)?.isOnDisk) state.records.offload(key, hlc);
}

function resize(state: CatalogState, key: string, sizeBytes: number): void {
  state.usedBytes[retentionOf(state, key)?.isOnDisk ? 'disk' : 'memory'] += sizeBytes - state.records.sizeOf(key);
}
