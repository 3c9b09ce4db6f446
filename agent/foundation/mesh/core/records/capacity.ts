import { limits } from '../../../../../protocol/limits.ts';
import type { CatalogState } from './catalog.ts';
import { EVICTION_PREFIX, MEMBER_PREFIX } from './keys.ts';
import { sizeOf } from './record-table.ts';
import { retentionOf } from './retention.ts';

/** Bulk record kinds may fill this share of the catalog, and most other kinds the next one. The rest is the reserve. */
export const BULK_SHARE = 0.8;
const ORDINARY_SHARE = 0.9;
/** An existing record may always grow by this much, for example to be marked for deletion. */
const SMALL_CHANGE_BYTES = 1_024;

const usedShare = ({ usedBytes, index }: CatalogState): number =>
  Math.max(
    usedBytes.memory / limits.catalogMemoryBytes,
    usedBytes.disk / limits.catalogDiskBytes,
    index.total / (limits.catalogRecords - limits.tombstones),
  );

/** Returns how full the catalog is. From 1 on, new records of bulk kinds are refused. */
export const fullness = (state: CatalogState): number => usedShare(state) / BULK_SHARE;

const isMembership = (key: string): boolean => key.startsWith(MEMBER_PREFIX) || key.startsWith(EVICTION_PREFIX);

/** Records that expire may use the reserve, because every delete also writes an operation, an event or a stored response. */
function canUseReserve(state: CatalogState, key: string): boolean {
  const { isEssential = false, isBulk = false, maxAgeMs, maxCount, finished } = retentionOf(state, key) ?? {};
  if (isBulk) return false;
  return isEssential || isMembership(key) || (maxAgeMs ?? maxCount ?? finished) !== undefined;
}

/** Whether this member has the capacity for a write of its own. An undefined value is a deletion. */
export function canWrite(state: CatalogState, key: string, value: string | undefined): boolean {
  if (value === undefined) return true;
  const isBulk = retentionOf(state, key)?.isBulk === true;
  if (usedShare(state) < (isBulk ? BULK_SHARE : ORDINARY_SHARE)) return true;
  const beforeBytes = state.records.sizeOf(key);
  return canUseReserve(state, key) || (beforeBytes > 0 && sizeOf({ key, value }) <= beforeBytes + SMALL_CHANGE_BYTES);
}

/** Whether a record can be merged. This is more lenient than `canWrite`, because members write concurrently. */
export function canMerge(state: CatalogState, key: string): boolean {
  if (state.records.has(key) || isMembership(key)) return true;
  return state.records.size < limits.catalogRecords && (usedShare(state) < 1 || canUseReserve(state, key));
}
