import { limits } from '../../../../protocol/limits.ts';
import { hlcMs } from './hlc.ts';
import { familyOf } from './key-index.ts';
import { prefixes } from './keys.ts';
import type { CatalogRecord, Deletion } from './record.ts';

/**
 * Time limits move in steps of this size, at the same instants everywhere: between two steps all members agree on what
 * is too old, so their trees differ for the skew of their clocks once an hour and not all the time.
 */
export const RETENTION_STEP_MS = 3_600_000;

/** The step that `nowMs` is in. */
export const retentionStep = (nowMs: number): number => Math.floor(nowMs / RETENTION_STEP_MS);

/** Stamps before this are older than `keepMs`. */
const cutoffMs = (keepMs: number, nowMs: number): number => retentionStep(nowMs) * RETENTION_STEP_MS - keepMs;

/**
 * Tombstones from before this are too many: whole steps of them, so that members whose clocks differ a little agree. Those of the
 * last step stay, for who lags behind would bring back what was deleted just now.
 *
 * @param stampsMs when each was made, in any order
 */
export function floorOfTombstones(stampsMs: readonly number[], max: number, nowMs: number): number {
  const newestSurplusMs = Float64Array.from(stampsMs).sort().reverse()[max];
  if (newestSurplusMs === undefined) return 0;
  return Math.min((retentionStep(newestSurplusMs) + 1) * RETENTION_STEP_MS, cutoffMs(RETENTION_STEP_MS, nowMs));
}

/** How long a record is kept whatever it says, in milliseconds; undefined: until deleted. */
function keepMsOf(key: string): number | undefined {
  switch (familyOf(key)) {
    case 'events':
      return limits.eventRetentionMs;
    case 'idempotency':
      return key.startsWith(prefixes.slots) ? limits.retryMs : limits.idempotencyMs;
    case 'history':
      return limits.tombstoneMs;
    default:
      return undefined;
  }
}

/** Whether every record of this key that was stamped at `ms` is too old to keep, whatever its value. */
export function isKeyExpired(key: string, ms: number, nowMs: number): boolean {
  const keepMs = keepMsOf(key);
  return keepMs !== undefined && ms < cutoffMs(keepMs, nowMs);
}

/** `isExpired` of a tombstone. */
export const isDeletionExpired = ({ key, ms }: Deletion, nowMs: number, tombstoneFloorMs: number): boolean =>
  isKeyExpired(key, ms, nowMs) || ms < Math.max(cutoffMs(limits.tombstoneMs, nowMs), tombstoneFloorMs);

/**
 * Whether a record is too old to keep: a tombstone, an event, a conflict's loser, an idempotency key, or an operation that
 * has ended. Depends on the record, the time and the number of tombstones only, so every member decides alike.
 */
export function isExpired(record: CatalogRecord, nowMs: number, tombstoneFloorMs: number): boolean {
  const ms = hlcMs(record.hlc);
  if (record.deleted) return isDeletionExpired({ key: record.key, ms }, nowMs, tombstoneFloorMs);
  if (isKeyExpired(record.key, ms, nowMs)) return true;
  if (familyOf(record.key) !== 'operations' || ms >= cutoffMs(limits.operationRetentionMs, nowMs)) return false;
  return isFinished(record.value);
}

/** The value is JSON: it was checked when it came in. */
function isFinished(value: string): boolean {
  const operation = JSON.parse(value) as { readonly state?: unknown };
  return operation.state !== 'running';
}
