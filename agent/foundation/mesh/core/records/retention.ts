import { limits } from '../../../../../protocol/limits.ts';
import { hlcMs } from './hlc.ts';
import { HISTORY_PREFIX } from './keys.ts';
import type { CatalogRecord, Deletion } from './record.ts';

/** How long, and how many, records of one kind are kept. Without a rule, a record is kept until it is deleted. */
export interface Retention {
  /** Records expire this long after their last write. */
  readonly maxAgeMs?: number;
  /** The oldest records are dropped when there are more than this. */
  readonly maxCount?: number;
  /**
   * Records expire this long after their end. They leave a tombstone: a member that was offline still has the unfinished
   * version and would bring it back. `finishedAtMs` returns undefined for a record that has not ended.
   */
  readonly finished?: { readonly maxAgeMs: number; finishedAtMs(value: object): number | undefined };
  /** Records of this kind can fill the catalog, so new ones are refused before it is completely full. */
  readonly isBulk?: boolean;
  /** Hosts need records of this kind to join or leave, so they may use the catalog's reserve. */
  readonly isEssential?: boolean;
  /** Values are read from the disk when needed, instead of staying in memory. Such records cannot expire. */
  readonly isOnDisk?: boolean;
  /**
   * Checks whether a version has something that a later one lacks, such as a later deploy. It is then kept as history, however often
   * the winner was written. Without this rule, 8 later writes drop it. The function also gets values that match no schema.
   */
  readonly isAheadOf?: (earlier: object, later: object) => boolean;
}

/** Declares that the records of a kind end, and then stay ended: see `draft`. Its functions also get values that match no schema. */
export interface FinalState<T = object> {
  isReached(value: T): boolean;
  /**
   * Decides between two results from both sides of a partition: the one with the higher number, from 0 to 9, wins. Without it, the
   * later one does. With it, a record's timestamp does not tell when it has ended, and its key must never be created twice.
   */
  precedenceOf?(value: T): number;
}

/** The rules for all keys that start with `prefix`. */
export interface RetentionRule extends Retention {
  readonly prefix: string;
  readonly finalState?: FinalState | undefined;
}

/** The part of the catalog's state that decides what has expired. */
export interface RetentionState {
  /** The first rule that matches a key applies. */
  readonly retention: readonly RetentionRule[];
  /** Tombstones older than this were dropped because there were too many. Milliseconds since the Unix epoch. */
  tombstoneFloorMs: number;
}

/**
 * Records expire in steps of this size, at the same instants on every member. Between two steps all members agree on what has
 * expired, so clock skew makes their hash trees differ only briefly once an hour.
 */
export const RETENTION_STEP_MS = 3_600_000;

const historyRule: RetentionRule = { prefix: HISTORY_PREFIX, maxAgeMs: limits.tombstoneMs };

/** Returns the number of the retention step that contains `nowMs`. */
export const retentionStep = (nowMs: number): number => Math.floor(nowMs / RETENTION_STEP_MS);

/** Returns the time before which a timestamp is older than `keepMs`. */
const cutoffMs = (keepMs: number, nowMs: number): number => retentionStep(nowMs) * RETENTION_STEP_MS - keepMs;

/** Returns the retention rule that applies to a key, if any. */
export const retentionOf = ({ retention }: RetentionState, key: string): RetentionRule | undefined =>
  key.startsWith(HISTORY_PREFIX) ? historyRule : retention.find(({ prefix }) => key.startsWith(prefix));

/**
 * Returns the time before which tombstones must be dropped to keep at most `max`. It is rounded to whole steps, so that members with
 * slightly different clocks agree. Tombstones of the last step always stay, or a lagging member would revive what was just deleted.
 *
 * @param stampsMs the time of each tombstone, in any order
 */
export function floorOfTombstones(stampsMs: readonly number[], max: number, nowMs: number): number {
  const newestSurplusMs = Float64Array.from(stampsMs).sort().reverse()[max];
  if (newestSurplusMs === undefined) return 0;
  return Math.min((retentionStep(newestSurplusMs) + 1) * RETENTION_STEP_MS, cutoffMs(RETENTION_STEP_MS, nowMs));
}

/** Checks whether any record with this key that was written at `ms` has expired, regardless of its value. */
export function isKeyExpired(state: RetentionState, key: string, ms: number, nowMs: number): boolean {
  const maxAgeMs = retentionOf(state, key)?.maxAgeMs;
  return maxAgeMs !== undefined && ms < cutoffMs(maxAgeMs, nowMs);
}

/** Returns when a version was written, in milliseconds since the Unix epoch. */
export const writtenMsOf = ({ hlc, writtenAtMs }: CatalogRecord): number => writtenAtMs ?? hlcMs(hlc);

/** Checks whether a tombstone has expired. */
export const isDeletionExpired = (state: RetentionState, { key, ms }: Deletion, nowMs: number): boolean =>
  isKeyExpired(state, key, ms, nowMs) || ms < Math.max(cutoffMs(limits.tombstoneMs, nowMs), state.tombstoneFloorMs);

/** Checks whether a record has expired. Every member reaches the same result from the record, the time and the number of tombstones. */
export function isExpired(state: RetentionState, record: CatalogRecord, nowMs: number): boolean {
  const { key } = record;
  if (record.deleted) return isDeletionExpired(state, { key, ms: writtenMsOf(record) }, nowMs);
  const ms = key.startsWith(HISTORY_PREFIX) ? writtenMsOf(record) : hlcMs(record.hlc);
  if (isKeyExpired(state, key, ms, nowMs)) return true;
  const finished = retentionOf(state, key)?.finished;
  if (finished === undefined || ms >= cutoffMs(finished.maxAgeMs, nowMs)) return false;
  // The value was validated as a JSON object when it arrived.
  return (finished.finishedAtMs(JSON.parse(record.value)) ?? nowMs) < cutoffMs(finished.maxAgeMs, nowMs);
}
