import { limits } from '../../../../../protocol/limits.ts';
import type { CatalogView } from '../../../../foundation/catalog/core/verdict.ts';
import { addTo } from '../../../../foundation/lib/core/add-to.ts';
import type { Footprint } from '../../../../foundation/mesh/core/records/footprint.ts';
import { type Account, accountOf, type Fields, type Holder, holderOf } from './accounts.ts';
import { sumByHolder } from './demands.ts';
import { chargesOf } from './shared-limits.ts';
import { limitStatus, type ShareState } from './standing.ts';

/** Clients may still watch or retry newer requests. This also limits how fast a team can turn its history into tombstones. */
const KEPT_MS = 3_600_000;
/** History above the first part of a share is cut back to the second, so that steady use never reaches the share. */
const TRIM = { above: 0.75, to: 0.5 } as const;
/** Too many records are cut back to this part of the limit, so that not every request causes a deletion. */
const TRIM_COUNT_TO = 0.9;
/** For a day, hosts keep a preheated image or the copy of a failed volume operation, which they know from the operation. */
const REFERENCED_MS = 25 * 3_600_000;
/** A response expires a day after its last write, so one that is still needed is written again at this age. */
export const RENEW_MS = limits.idempotencyMs / 2;

/** An operation or a stored response. */
export type HistoryRecord = Footprint & {
  readonly writtenAtMs: number;
  readonly ageMs: number;
  readonly fields: Fields;
};

/** Returns how many bytes of request history each holder should give up. */
export function surplusHistory(state: ShareState): Map<Holder, number> {
  const over = limitStatus(state, 'request-history').holders.filter(({ used, share }) => used > share * TRIM.above);
  return new Map(over.map(({ type, name, used, share }) => [`${type}/${name}`, used - share * TRIM.to]));
}

const accountIn = ({ key, fields }: HistoryRecord): Account | undefined => accountOf(key, () => fields);

/** Returns the records that running operations need, and those that may be deleted, oldest first. */
export function classifyHistory(records: readonly HistoryRecord[]) {
  const running = records.filter(({ fields }) => fields.state === 'running');
  const ids = new Set(running.flatMap(({ fields }) => fields.id ?? []));
  // A sequential operation reads the responses and operations of its steps until it ends. A paused one may wait for ever, and reads none.
  const sequential = running.filter(({ fields }) => 'input' in fields && fields.paused === undefined);
  const sinceMs = new Map(
    [...Map.groupBy(sequential, accountIn)].map(([account, own]) => [
      account,
      Math.min(...own.map(({ fields }) => Date.parse(String(fields.createdAt)))) - KEPT_MS,
    ]),
  );
  const isNeeded = (record: HistoryRecord): boolean => {
    const { id, input, result } = record.fields;
    const drainId = (input as Fields | undefined)?.drainId;
    const isOfRunning = [id, drainId, (result as Fields | undefined)?.operationId].some((each) => ids.has(each ?? ''));
    return isOfRunning || record.writtenAtMs > (sinceMs.get(accountIn(record)) ?? Infinity);
  };
  const { needed = [], rest = [] } = Object.groupBy(records, (record) => (isNeeded(record) ? 'needed' : 'rest'));
  return { needed, old: rest.filter(({ ageMs }) => ageMs >= KEPT_MS).sort((a, b) => b.ageMs - a.ageMs) };
}

/** Returns the keys to delete if there are too many records of one kind. Whoever has the most `old` ones loses them first. */
export function overCount(view: CatalogView, old: readonly HistoryRecord[], count: number): string[] {
  if (count <= limits.requestHistoryRecords) return [];
  const isReferenced = ({ fields, ageMs }: HistoryRecord) =>
    ageMs < REFERENCED_MS &&
    (fields.kind === 'preheat' || (/^(volume-|restore$)/.test(String(fields.kind)) && 'problem' in fields));
  const byHolder = Map.groupBy(
    old.filter((record) => !isReferenced(record)),
    (record) => {
      const account = accountIn(record);
      return account && holderOf(view, account);
    },
  );
  return [...byHolder.values()]
    .flatMap((own) => own.map(({ key }, index) => ({ key, newer: own.length - index })))
    .sort((a, b) => b.newer - a.newer)
    .slice(0, Math.ceil(count - limits.requestHistoryRecords * TRIM_COUNT_TO))
    .map(({ key }) => key);
}

/** Returns the keys of the oldest records that make up each holder's surplus. */
export function overShare(state: ShareState, old: readonly HistoryRecord[]): string[] {
  const surplus = surplusHistory(state);
  const keys: string[] = [];
  for (const record of old) {
    const charges = chargesOf(record).filter(({ limit }) => limit === 'request-history');
    const freed = sumByHolder(state.view, charges);
    if (!freed.some(({ holder }) => (surplus.get(holder) ?? 0) > 0)) continue;
    for (const { holder, amount } of freed) addTo(surplus, holder, -amount);
    keys.push(record.key);
  }
  return keys;
}
