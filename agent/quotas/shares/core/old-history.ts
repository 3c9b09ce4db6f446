import { addTo } from '../../../lib/core/add-to.ts';
import type { Footprint } from '../../../mesh/core/records/footprint.ts';
import { type Account, accountOf, type Fields, type Holder } from './accounts.ts';
import { sumByHolder } from './demands.ts';
import { chargesOf } from './pools.ts';
import { type PoolState, poolStatus } from './standing.ts';

/** Clients may still watch or retry newer requests. This also limits how fast a team can turn its history into tombstones. */
const KEPT_MS = 3_600_000;
/** History above the first part of a share is cut back to the second, so that steady use never reaches the share. */
const TRIM = { above: 0.75, to: 0.5 } as const;

/** An operation or a stored response. */
export type HistoryRecord = Footprint & { readonly writtenAtMs: number };

/** Returns how many bytes of request history each holder should give up. */
export function surplusHistory(state: PoolState): Map<Holder, number> {
  const over = poolStatus(state, 'request-history').holders.filter(({ used, share }) => used > share * TRIM.above);
  return new Map(over.map(({ type, name, used, share }) => [`${type}/${name}`, used - share * TRIM.to]));
}

/** Returns the keys of the oldest records that make up the surplus, without those that are still needed. */
export function oldHistory(state: PoolState, records: readonly HistoryRecord[], nowMs: number): string[] {
  const surplus = surplusHistory(state);
  // A stack's operation reads the responses and operations of its steps until it ends.
  const neededSinceMs = new Map<Account | undefined, number>();
  const ended = records.filter(({ key, value = '{}' }) => {
    const fields = JSON.parse(value) as Fields;
    if (fields.state !== 'running') return true;
    if ('services' in fields)
      neededSinceMs.set(
        accountOf(key, () => fields),
        Date.parse(String(fields.createdAt)),
      );
    return false;
  });
  const keys: string[] = [];
  for (const record of ended.sort((a, b) => a.writtenAtMs - b.writtenAtMs)) {
    const charges = chargesOf(record).filter(({ pool }) => pool === 'request-history');
    if (record.writtenAtMs > (neededSinceMs.get(charges[0]?.account) ?? nowMs) - KEPT_MS) continue;
    const freed = sumByHolder(state.view, charges);
    if (!freed.some(({ holder }) => (surplus.get(holder) ?? 0) > 0)) continue;
    for (const { holder, amount } of freed) addTo(surplus, holder, -amount);
    keys.push(record.key);
  }
  return keys;
}
