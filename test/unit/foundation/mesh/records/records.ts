import { retentionRules } from '../../../../../agent/daemon/modules.ts';
import { compareText } from '../../../../../agent/foundation/lib/core/order.ts';
import { type CatalogState, newCatalog } from '../../../../../agent/foundation/mesh/core/records/catalog.ts';
import { type CatalogWrite, draft } from '../../../../../agent/foundation/mesh/core/records/draft.ts';
import { formatHlc } from '../../../../../agent/foundation/mesh/core/records/hlc.ts';
import { merge } from '../../../../../agent/foundation/mesh/core/records/merge.ts';
import type { CatalogRecord, Hlc } from '../../../../../agent/foundation/mesh/core/records/record.ts';
import type { HostId } from '../../../../../protocol/ids.ts';

export const NOW_MS = 1_750_000_000_000;
export const anna = '12D3KooWanna' as HostId;
export const bert = '12D3KooWbert' as HostId;

export const stamp = (ms: number, author: HostId = anna): Hlc => formatHlc({ ms, counter: 0, author });

/** Creates a valid record with the given overrides. Its timestamp matches its author. */
export function record(fields: Partial<CatalogRecord> = {}): CatalogRecord {
  const author = fields.author ?? anna;
  return {
    key: 'stacks/shop',
    hlc: stamp(NOW_MS, author),
    author,
    deleted: false,
    value: '{}',
    ancestors: [],
    ...fields,
  };
}

export const catalogOf = (...records: readonly CatalogRecord[]): CatalogState => {
  const state = newCatalog(retentionRules);
  merge(state, records, NOW_MS);
  return state;
};

/** Returns live records and tombstones in key order. */
export const heldRecords = ({ records }: CatalogState): CatalogRecord[] =>
  [...records.allLive(), ...records.deletions()]
    .flatMap(({ key }) => records.get(key) ?? [])
    .sort((a, b) => compareText(a.key, b.key));

export const heldKeys = (state: CatalogState): string[] => heldRecords(state).map(({ key }) => key);

/** Drafts and merges writes. Fails the test if the draft is rejected. */
export function write(state: CatalogState, author: HostId, nowMs: number, ...writes: readonly CatalogWrite[]) {
  const drafted = draft(state, writes, author, nowMs);
  if (!drafted.ok) throw new Error(drafted.reason);
  merge(state, drafted.records, nowMs);
  return drafted.records;
}
