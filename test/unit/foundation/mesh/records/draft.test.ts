import { describe, expect, it } from 'vitest';
import { retentionRules } from '../../../../../agent/daemon/modules.ts';
import { getRecord, newCatalog } from '../../../../../agent/foundation/mesh/core/records/catalog.ts';
import { type CatalogWrite, draft } from '../../../../../agent/foundation/mesh/core/records/draft.ts';
import { merge } from '../../../../../agent/foundation/mesh/core/records/merge.ts';
import { limits } from '../../../../../protocol/limits.ts';
import { anna, bert, catalogOf, NOW_MS, record, stamp, write } from './records.ts';

const shop = record();
const gone = record({ key: 'stacks/gone', deleted: true, value: '' });

describe('preconditions of a write', () => {
  const cases: { name: string; write: CatalogWrite; ok: boolean }[] = [
    { name: 'none given', write: { key: shop.key, value: '{}' }, ok: true },
    { name: 'expects the current timestamp', write: { key: shop.key, value: '{}', expected: shop.hlc }, ok: true },
    { name: 'expects another timestamp', write: { key: shop.key, value: '{}', expected: stamp(1) }, ok: false },
    { name: 'expects no record, but one exists', write: { key: shop.key, value: '{}', expected: null }, ok: false },
    { name: 'expects no record, and none exists', write: { key: 'stacks/new', value: '{}', expected: null }, ok: true },
    { name: 'expects no record, and it was deleted', write: { key: gone.key, value: '{}', expected: null }, ok: true },
    {
      name: 'expects a timestamp, but no record exists',
      write: { key: 'stacks/new', value: '{}', expected: stamp(1) },
      ok: false,
    },
    {
      name: 'expects the timestamp of a tombstone',
      write: { key: gone.key, value: '{}', expected: gone.hlc },
      ok: false,
    },
    {
      name: 'deletes at the current timestamp',
      write: { key: shop.key, value: undefined, expected: shop.hlc },
      ok: true,
    },
  ];
  it.each(cases)('$name: $ok', ({ write: one, ok }) => {
    const drafted = draft(catalogOf(shop, gone), [one], bert, NOW_MS);
    expect(drafted.ok).toBe(ok);
    if (!drafted.ok) expect(drafted).toMatchObject({ reason: 'precondition-failed', key: one.key });
  });

  it('accepts all writes or rejects them all', () => {
    const state = catalogOf(shop);
    const writes = [
      { key: 'stacks/new', value: '{}' },
      { key: shop.key, value: '{}', expected: null },
    ];
    expect(draft(state, writes, bert, NOW_MS)).toEqual({
      ok: false,
      reason: 'precondition-failed',
      key: shop.key,
      actual: shop.hlc,
    });
    expect(getRecord(state, 'stacks/new')).toBeUndefined();
  });
});

describe('a catalog full of images', () => {
  const full = () => {
    const state = catalogOf(shop, record({ key: 'tags/a/old' }), record({ key: 'tags/a/older' }));
    for (let i = 0; i < limits.catalogRecords; i++) state.index.add(`tags/a/${i}`);
    return state;
  };

  it('rejects new images, and the other writes of the same batch', () => {
    const writes = [shop.key, 'manifests/a/new'].map((key) => ({ key, value: '{}' }));
    expect(draft(full(), writes, bert, NOW_MS)).toMatchObject({
      ok: false,
      reason: 'full',
      key: 'manifests/a/new',
    });
  });

  it('accepts updates, deletions and the records needed to free space', () => {
    const writes = [
      { key: 'tags/a/old', value: '{}' },
      { key: 'tags/a/older', value: undefined },
      { key: 'operations/op_1', value: '{}' },
      { key: `evictions/${bert}`, value: '{}' },
    ];
    expect(draft(full(), writes, bert, NOW_MS)).toMatchObject({ ok: true });
  });
});

describe('a catalog that is full by bytes', () => {
  const large = JSON.stringify({ text: 'x'.repeat(2_000) });
  it.each([
    [0.79, 'versions/a/b/1', '{}', true],
    [0.81, 'versions/a/b/1', '{}', false],
    [0.81, 'stacks/new', '{}', true],
    [0.91, 'stacks/new', '{}', false],
    [0.91, shop.key, large, false],
    [1, shop.key, '{"state":"deleting"}', true],
    [1, shop.key, undefined, true],
    [1, 'operations/op_1', '{}', true],
    [1, 'tokens/a', '{}', true],
    [1, `members/${bert}`, '{}', true],
    [1, `evictions/${bert}`, '{}', true],
  ])('at %f of the limit, decides on a write to %s (%#)', (share, key, value, isAccepted) => {
    const state = catalogOf(shop);
    state.usedBytes.memory = share * limits.catalogMemoryBytes;
    const drafted = draft(state, [{ key, value }], bert, NOW_MS);
    expect(drafted.ok).toBe(isAccepted);
    if (drafted.ok) expect(merge(state, drafted.records, NOW_MS).changed).toHaveLength(1);
  });

  it('counts UTF-8 bytes, and frees them on deletion', () => {
    const state = catalogOf();
    for (const value of [large, '{"é":1}']) write(state, bert, NOW_MS, { key: 'tags/a/b', value });
    expect(state.usedBytes).toEqual({ memory: 0, disk: 16 });
    write(state, bert, NOW_MS, { key: 'tags/a/b', value: undefined });
    expect(state.usedBytes).toEqual({ memory: 0, disk: 0 });
  });
});

describe('drafts', () => {
  it('change nothing until they are merged, and never share a timestamp', () => {
    const state = catalogOf(shop);
    const root = state.tree.root();
    const [one, two] = [1, 2].map(() => draft(state, [{ key: 'stacks/a', value: '{}' }], anna, NOW_MS));
    expect(state.tree.root()).toBe(root);
    if (!one?.ok || !two?.ok) throw new Error('refused');
    expect((two.records[0]?.hlc ?? '') > (one.records[0]?.hlc ?? '')).toBe(true);
  });

  it('supersede everything that the member has seen, even if its clock is an hour behind', () => {
    const state = catalogOf(shop);
    write(state, bert, NOW_MS - 3_600_000, { key: shop.key, value: '{"by":"bert"}' });
    expect(getRecord(state, shop.key)?.value).toBe('{"by":"bert"}');
    expect(state.records.size).toBe(1);
  });

  it('list at most eight ancestors, newest first', () => {
    const state = newCatalog(retentionRules);
    const versions = Array.from({ length: 12 }, (_, i) =>
      write(state, anna, NOW_MS + i, { key: 'stacks/a', value: `{"i":${i}}` }),
    ).flat();
    expect(versions.at(-1)?.ancestors).toEqual(
      versions
        .slice(-9, -1)
        .map(({ hlc }) => hlc)
        .toReversed(),
    );
  });

  it('keep only the later of two writes to a key', () => {
    const state = newCatalog(retentionRules);
    const records = write(
      state,
      anna,
      NOW_MS,
      { key: 'stacks/a', value: '{"n":1}' },
      { key: 'stacks/a', value: '{"n":2}' },
    );
    expect(records.map(({ value }) => value)).toEqual(['{"n":2}']);
    expect(merge(newCatalog(retentionRules), records, NOW_MS).changed.length).toBe(1);
  });

  const refused = [
    { reason: 'bad-key', write: { key: 'no key', value: '{}' } },
    { reason: 'bad-key', write: { key: `history/stacks/a/${stamp(1)}`, value: '{}' } },
    { reason: 'bad-value', write: { key: 'stacks/a', value: '"text"' } },
    { reason: 'too-large', write: { key: 'stacks/a', value: JSON.stringify({ a: 'x'.repeat(limits.recordBytes) }) } },
    { reason: 'eviction-deleted', write: { key: `evictions/${bert}`, value: undefined } },
  ];
  it.each(refused)('are rejected: $reason', ({ reason, write: one }) => {
    expect(draft(newCatalog(retentionRules), [one], anna, NOW_MS)).toMatchObject({ ok: false, reason, key: one.key });
  });
});

it('order a controller write after the record that it follows, but before any later user edit', () => {
  const state = catalogOf(shop);
  const drafted = draft(state, [{ key: shop.key, value: '{"step":1}', isFollowUp: true }], anna, NOW_MS + 60_000);
  const [progress] = drafted.ok ? drafted.records : [];
  const said = record({ author: bert, hlc: stamp(NOW_MS + 1, bert), ancestors: [shop.hlc], value: '{"said":true}' });
  expect(progress && progress.hlc > shop.hlc).toBe(true);
  merge(state, [...(progress === undefined ? [] : [progress]), said], NOW_MS + 60_000);
  expect(getRecord(state, shop.key)?.value).toBe(said.value);
});
