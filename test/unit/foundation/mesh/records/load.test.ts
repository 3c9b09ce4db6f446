import { expect, it } from 'vitest';
import { retentionRules } from '../../../../../agent/daemon/modules.ts';
import {
  type CatalogState,
  catalogSummary,
  newCatalog,
} from '../../../../../agent/foundation/mesh/core/records/catalog.ts';
import { encodeRecord, loadRecord } from '../../../../../agent/foundation/mesh/core/records/codec.ts';
import { draft } from '../../../../../agent/foundation/mesh/core/records/draft.ts';
import { anna, bert, catalogOf, heldKeys, heldRecords, NOW_MS, record, stamp } from './records.ts';

const onDisk = (state: CatalogState) =>
  heldRecords(state).map((one) => [`catalog/${one.key}`, encodeRecord(one)] as const);

/** @returns the keys to delete from the disk */
const loadCatalog = (state: CatalogState, entries: readonly (readonly [string, Uint8Array])[], nowMs: number) =>
  entries.flatMap(([name, bytes]) => loadRecord(state, name, bytes, nowMs) ?? []);

it('restores the same catalog, including history, with nothing to delete', () => {
  const before = catalogOf(record({ author: anna }), record({ author: bert }), record({ key: 'apps/a/b' }));
  const after = newCatalog(retentionRules);
  const outdated = loadCatalog(after, onDisk(before).toReversed(), NOW_MS);
  expect(catalogSummary(after)).toBe(catalogSummary(before));
  expect(after.losers).toEqual(before.losers);
  expect(outdated).toEqual([]);
  expect(after.quarantine.list()).toEqual([]);
});

it('keeps its own records and issues later timestamps, even if the clock was set back by a year', () => {
  const held = record({ hlc: stamp(NOW_MS) });
  const after = newCatalog(retentionRules);
  const nowMs = NOW_MS - 365 * 86_400_000;
  loadCatalog(after, onDisk(catalogOf(held)), nowMs);
  const drafted = draft(after, [{ key: held.key, value: '{}', expected: held.hlc }], bert, nowMs);
  expect(drafted.ok && (drafted.records[0]?.hlc ?? '') > held.hlc).toBe(true);
});

it('quarantines each unreadable entry individually', () => {
  const good = record({ key: 'stacks/good' });
  const entries = [
    ['catalog/stacks/torn', encodeRecord(good).slice(0, 20)],
    ['catalog/stacks/good', encodeRecord(good)],
    ['catalog/stacks/newer-form', new TextEncoder().encode('[2,"stacks/newer-form"]')],
    ['catalog/stacks/wrong', encodeRecord(record({ key: 'stacks/wrong', value: 'no json' }))],
  ] as const;
  const state = newCatalog(retentionRules);
  loadCatalog(state, entries, NOW_MS);
  expect(heldKeys(state)).toEqual(['stacks/good']);
  expect(state.quarantine.list().map(({ what, reason }) => [what.split(' ')[0], reason])).toEqual([
    ['catalog/stacks/torn', 'undecodable'],
    ['catalog/stacks/newer-form', 'undecodable'],
    ['stacks/wrong', 'bad-value'],
  ]);
});
