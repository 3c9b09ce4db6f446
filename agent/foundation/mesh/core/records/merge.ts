import { limits } from '../../../../../protocol/limits.ts';
import { canMerge } from './capacity.ts';
import { type CatalogState, forgetKey, noteDroppedDeletion, putRecord } from './catalog.ts';
import { type RejectReason, validateRecord } from './check-record.ts';
import { asHistory, losersToKeep } from './history.ts';
import { advance, hlcAuthor, hlcMs, parseHlc, receive } from './hlc.ts';
import { isKey, parseHistoryKey } from './keys.ts';
import { repeatedTombstoneOf } from './missed-deletions.ts';
import type { Quarantined } from './quarantine.ts';
import type { CatalogRecord, Hlc } from './record.ts';
import { isExpired, isKeyExpired, retentionOf, writtenMsOf } from './retention.ts';

/** Two concurrent versions of a key. The later timestamp wins, and the loser is kept in the key's history. */
export interface Conflict {
  readonly winner: CatalogRecord;
  readonly loser: CatalogRecord;
}

/** The result of a merge. Write `changed` and `removed` to disk in one batch. */
export interface MergeOutcome {
  /** The newly stored records, including history records, at most one per key. */
  readonly changed: readonly CatalogRecord[];
  /** The keys to delete, such as history records whose version turned out to have a successor. */
  readonly removed: readonly string[];
  /** The conflicts found locally or learned from history records. Each is reported once per member. */
  readonly conflicts: readonly Conflict[];
  readonly quarantined: readonly Quarantined[];
  /** The number of records that were skipped because they have expired. */
  readonly expired: number;
}

class Outcome implements MergeOutcome {
  readonly changes = new Map<string, CatalogRecord>();
  readonly removals = new Set<string>();
  readonly conflicts: Conflict[] = [];
  readonly quarantined: Quarantined[] = [];
  expired = 0;

  get changed(): readonly CatalogRecord[] {
    return [...this.changes.values()];
  }

  get removed(): readonly string[] {
    return [...this.removals];
  }
}

/** The origin of records. A peer's timestamps are checked against the clock. Those on disk were checked earlier. */
export type MergeSource = 'peer' | 'disk';

/**
 * Merges records into the catalog. The operation is commutative, associative and idempotent, so members that receive
 * the same records converge. An invalid record is quarantined without affecting the others. Never throws.
 */
export function merge(
  state: CatalogState,
  records: Iterable<CatalogRecord>,
  nowMs: number,
  source: MergeSource = 'peer',
): MergeOutcome {
  const outcome = new Outcome();
  state.vector.noteTime(nowMs);
  for (const record of records) {
    const held = state.records.stampOf(record.key);
    if (held === record.hlc) continue;
    // The held version may have to be kept as history. If the disk cannot be read now, anti-entropy delivers the record again.
    if (held !== undefined && state.records.get(record.key) === undefined) continue;
    const reason = validateRecord(record) ?? admit(state, record, nowMs, source);
    if (reason !== undefined) {
      outcome.quarantined.push(state.quarantine.add(quarantineName(record.key, record.hlc), reason, nowMs));
    } else if (isTooOld(state, record, nowMs, source)) {
      outcome.expired += 1;
      if (source === 'disk') dropStored(state, record, nowMs, outcome);
    } else {
      state.quarantine.remove(quarantineName(record.key, record.hlc));
      const tombstone = source === 'peer' ? repeatedTombstoneOf(state, record, nowMs) : undefined;
      take(state, tombstone ?? record, nowMs, outcome);
    }
  }
  return outcome;
}

/** Returns whether to request this version from a peer: it is newer, and `merge` is not known to reject it. */
export function wants(state: CatalogState, key: string, hlc: Hlc, nowMs: number): boolean {
  const stamp = parseHlc(hlc);
  if (stamp === undefined || !isKey(key)) return false;
  const held = state.records.stampOf(key);
  if (held !== undefined && held >= hlc) return false;
  if (isKeyExpired(state, key, stamp.ms, nowMs) || isBelowFloor(state, key, hlc)) return false;
  const quarantined = state.quarantine.get(quarantineName(key, hlc));
  if (quarantined === undefined) return true;
  if (quarantined.reason === 'full') return canMerge(state, key);
  return quarantined.reason === 'from-the-future' && hlcMs(hlc) <= nowMs + limits.clockAheadMs;
}

const quarantineName = (key: string, hlc: Hlc): string => `${key} ${hlc}`;

/** An expired record with a `finished` rule is still loaded from disk, so that `expire` leaves a tombstone. */
function isTooOld(state: CatalogState, record: CatalogRecord, nowMs: number, source: MergeSource): boolean {
  if (source === 'disk' && !record.deleted && retentionOf(state, record.key)?.finished !== undefined) return false;
  return isExpired(state, record, nowMs) || isBelowFloor(state, record.key, record.hlc);
}

/** Drops a record that has expired while the agent was not running. */
function dropStored(state: CatalogState, record: CatalogRecord, nowMs: number, outcome: Outcome): void {
  outcome.removals.add(record.key);
  if (!record.deleted) return;
  state.vector.noteAncestors(record);
  noteDroppedDeletion(state, { key: record.key, ms: writtenMsOf(record) }, nowMs);
}

function isBelowFloor({ countFloors }: CatalogState, key: string, hlc: Hlc): boolean {
  for (const [prefix, floor] of countFloors) if (hlc < floor && key.startsWith(prefix)) return true;
  return false;
}

/** Runs the checks that depend on local state: the clock and the catalog size limit. */
function admit(
  state: CatalogState,
  record: CatalogRecord,
  nowMs: number,
  source: MergeSource,
): RejectReason | undefined {
  if (source === 'peer' && !canMerge(state, record.key)) return 'full';
  const stamp = parseHlc(record.hlc);
  if (stamp === undefined) return 'bad-stamp';
  if (source === 'disk') {
    advance(state.clock, stamp);
    return undefined;
  }
  const received = receive(state.clock, stamp, nowMs);
  return received.ok ? undefined : received.reason;
}

function take(state: CatalogState, record: CatalogRecord, nowMs: number, outcome: Outcome): void {
  const key = parseHistoryKey(record.key);
  if (key !== undefined) {
    keepLosers(state, key.of, [record], outcome);
    const winner = state.records.get(key.of);
    const isKept = state.records.has(record.key);
    if (isKept && winner !== undefined) outcome.conflicts.push({ winner, loser: { ...record, key: key.of } });
    return;
  }
  const held = state.records.get(record.key);
  const wins = held === undefined || record.hlc > held.hlc;
  if (wins) put(state, record, outcome);
  const loser = wins ? held : record;
  const winner = wins ? record : held;
  if (loser === undefined || winner === undefined) {
    if (state.losers.has(record.key)) keepLosers(state, record.key, [], outcome);
    return;
  }
  const kept = asHistory(wins ? renewedIfUnseen(state, loser, winner, nowMs) : loser);
  const isNew = !state.records.has(kept.key);
  keepLosers(state, record.key, isExpired(state, kept, nowMs) ? [] : [kept], outcome);
  if (isNew && state.records.has(kept.key)) outcome.conflicts.push({ winner, loser });
}

/**
 * Starts the retention of a losing version again, if it would have expired before its conflict was found. That happens after a long
 * partition. It does not apply to a version from before the partition, whose key was deleted and created again on the other side.
 */
function renewedIfUnseen(
  state: CatalogState,
  loser: CatalogRecord,
  winner: CatalogRecord,
  nowMs: number,
): CatalogRecord {
  const apartSinceMs = state.vector.seenUntilMs(hlcAuthor(winner.hlc));
  const isUnseen = apartSinceMs > 0 && writtenMsOf(loser) >= apartSinceMs;
  return isUnseen && isExpired(state, asHistory(loser), nowMs) ? { ...loser, writtenAtMs: Math.floor(nowMs) } : loser;
}

/** Updates a key's history to match its known versions. */
function keepLosers(state: CatalogState, key: string, added: readonly CatalogRecord[], outcome: Outcome): void {
  const before = state.losers.get(key) ?? [];
  if (before.length + added.length === 0) return;
  const after = losersToKeep(state.records.get(key), [...before, ...added], retentionOf(state, key)?.isAheadOf);
  const stay = new Set(after.map((loser) => loser.key));
  for (const loser of before) {
    if (stay.has(loser.key)) continue;
    forgetKey(state, loser.key);
    outcome.changes.delete(loser.key);
    outcome.removals.add(loser.key);
  }
  for (const loser of after) if (!state.records.has(loser.key)) put(state, loser, outcome);
  if (after.length > 0) state.losers.set(key, after);
}

function put(state: CatalogState, record: CatalogRecord, outcome: Outcome): void {
  putRecord(state, record);
  outcome.changes.set(record.key, record);
  outcome.removals.delete(record.key);
}
