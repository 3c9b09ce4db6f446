import { limits } from '../../../../protocol/limits.ts';
import { type CatalogState, forgetKey, putRecord } from './catalog.ts';
import { compareHlc } from './hlc.ts';
import { familyOf } from './key-index.ts';
import { prefixes } from './keys.ts';
import type { CatalogRecord, Hlc } from './record.ts';
import { floorOfTombstones, isDeletionExpired, isExpired, retentionStep } from './retention.ts';

/**
 * Forgets what is too old to keep, and the oldest tombstones and events when there are too many. Cheap when there is nothing
 * to do, so call it every few seconds: members that do agree sooner.
 *
 * @returns what to write to disk, and the forgotten keys, to be deleted there
 */
export function expire(state: CatalogState, nowMs: number): Expired {
  const { changed, removed } = expireByAge(state, nowMs);
  return { changed, removed: [...removed, ...expireEvents(state)] };
}

interface Expired {
  readonly changed: readonly CatalogRecord[];
  readonly removed: readonly string[];
}

/** Of an operation a tombstone stays: a member that was away has it as running still, and would bring it back. */
function expireByAge(state: CatalogState, nowMs: number): Expired {
  const step = retentionStep(nowMs);
  if (step === state.expiredStep) return { changed: [], removed: [] };
  state.expiredStep = step;
  const deletedMs = Array.from(state.records.deletions(), ({ ms }) => ms);
  const floorMs = Math.max(state.tombstoneFloorMs, floorOfTombstones(deletedMs, limits.tombstones, nowMs));
  state.tombstoneFloorMs = floorMs;
  const old = [...state.records.allLive()].filter((record) => isExpired(record, nowMs, floorMs));
  const oldDeletions = state.records.deletions().filter((deletion) => isDeletionExpired(deletion, nowMs, floorMs));
  const changed = old
    .filter(({ key }) => familyOf(key) === 'operations')
    .map((record): CatalogRecord => ({ ...record, deleted: true, value: '' }))
    .filter((tombstone) => !isExpired(tombstone, nowMs, floorMs));
  const buried = new Set(changed.map(({ key }) => key));
  const removed = [...old, ...oldDeletions].flatMap(({ key }) => (buried.has(key) ? [] : key));
  for (const tombstone of changed) putRecord(state, tombstone);
  for (const key of removed) forgetKey(state, key);
  return { changed, removed };
}

function expireEvents(state: CatalogState): readonly string[] {
  if (state.index.size('events') <= limits.events) return [];
  const events: { readonly key: string; readonly hlc: Hlc }[] = [];
  for (const key of state.index.scan(prefixes.events)) {
    const record = state.records.get(key);
    if (record !== undefined) events.push(record);
  }
  events.sort((a, b) => compareHlc(b.hlc, a.hlc));
  state.eventFloor = events[limits.events - 1]?.hlc;
  const surplus = events.slice(limits.events).map(({ key }) => key);
  for (const key of surplus) forgetKey(state, key);
  return surplus;
}
