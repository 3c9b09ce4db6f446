import { limits } from '../../../../../protocol/limits.ts';
import { type CatalogState, forgetKey, noteDroppedDeletion, putRecord } from './catalog.ts';
import { compareHlc } from './hlc.ts';
import { kindOf } from './key-index.ts';
import type { CatalogRecord } from './record.ts';
import {
  floorOfTombstones,
  isDeletionExpired,
  isExpired,
  type RetentionRule,
  retentionOf,
  retentionStep,
  writtenMsOf,
} from './retention.ts';

interface Expired {
  /** Tombstones to write to disk. */
  readonly changed: readonly CatalogRecord[];
  /** Keys to delete from disk. */
  readonly removed: readonly string[];
}

/**
 * Drops expired records, and the oldest records and tombstones when there are too many. It is cheap when there is nothing to do.
 * Call it every few seconds, so that members agree soon after a retention step.
 */
export function expire(state: CatalogState, nowMs: number): Expired {
  state.vector.noteTime(nowMs);
  const { changed, removed } = expireByAge(state, nowMs);
  return { changed, removed: [...removed, ...state.retention.flatMap((rule) => expireByCount(state, rule))] };
}

function expireByAge(state: CatalogState, nowMs: number): Expired {
  const step = retentionStep(nowMs);
  if (step === state.expiredStep) return { changed: [], removed: [] };
  state.expiredStep = step;
  const deletedMs = Array.from(state.records.deletions(), ({ ms }) => ms);
  state.tombstoneFloorMs = Math.max(state.tombstoneFloorMs, floorOfTombstones(deletedMs, limits.tombstones, nowMs));
  const old = [...state.records.allLive()].filter((record) => isExpired(state, record, nowMs));
  const oldDeletions = [...state.records.deletions().filter((deletion) => isDeletionExpired(state, deletion, nowMs))];
  const ended = old
    .filter(({ key }) => retentionOf(state, key)?.finished !== undefined)
    .map((record): CatalogRecord => ({ ...record, deleted: true, value: '' }));
  const changed = ended.filter((tombstone) => !isExpired(state, tombstone, nowMs));
  for (const tombstone of ended)
    if (isExpired(state, tombstone, nowMs)) state.vector.noteDropped(writtenMsOf(tombstone));
  for (const deletion of oldDeletions) noteDroppedDeletion(state, deletion, nowMs);
  const tombstoned = new Set(changed.map(({ key }) => key));
  const removed = [...old, ...oldDeletions].flatMap(({ key }) => (tombstoned.has(key) ? [] : key));
  for (const tombstone of changed) putRecord(state, tombstone);
  for (const key of removed) forgetKey(state, key);
  return { changed, removed };
}

function expireByCount(state: CatalogState, { prefix, maxCount }: RetentionRule): readonly string[] {
  if (maxCount === undefined || state.index.size(kindOf(prefix)) <= maxCount) return [];
  // Several rules may share the first segment of their keys.
  const keys = state.index.scan(prefix);
  if (keys.length <= maxCount) return [];
  const records = keys.flatMap((key) => state.records.get(key) ?? []);
  const oldestKept = records.sort((a, b) => compareHlc(b.hlc, a.hlc))[maxCount - 1];
  if (oldestKept !== undefined) state.countFloors.set(prefix, oldestKept.hlc);
  const surplus = records.slice(maxCount).map(({ key }) => key);
  for (const key of surplus) forgetKey(state, key);
  return surplus;
}
