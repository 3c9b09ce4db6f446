import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { retentionRules } from '../../../../../agent/daemon/modules.ts';
import { catalogSummary, newCatalog } from '../../../../../agent/foundation/mesh/core/records/catalog.ts';
import { HashTree } from '../../../../../agent/foundation/mesh/core/records/hash-tree.ts';
import { HISTORY_MAX } from '../../../../../agent/foundation/mesh/core/records/history.ts';
import { merge } from '../../../../../agent/foundation/mesh/core/records/merge.ts';
import type { CatalogRecord, Hlc } from '../../../../../agent/foundation/mesh/core/records/record.ts';
import type { HostId } from '../../../../../protocol/ids.ts';
import { heldRecords } from '../../../../unit/foundation/mesh/records/records.ts';
import { catalogOf, NOW_MS, recordsOf, script } from './scripts.ts';

/** Generates the same records in two different orders, with some duplicates. */
const deliveries = fc.tuple(script(40), fc.iterator(fc.nat(), { minLength: Infinity })).map(([happenings, picks]) => {
  const written = recordsOf(happenings);
  const order = [...written, ...written.filter((_, i) => i % 3 === 0)]
    .map((record) => ({ record, at: picks.next().value ?? 0 }))
    .sort((a, b) => a.at - b.at)
    .map(({ record }) => record);
  return { written, order };
});

describe('merge', () => {
  it('gives the same records and hash tree regardless of order and duplicates', async () => {
    await fc.assert(
      fc.property(deliveries, ({ written, order }) => {
        const [a, b] = [catalogOf(written), catalogOf(order)];
        expect(heldRecords(b)).toEqual(heldRecords(a));
        expect(catalogSummary(b)).toBe(catalogSummary(a));
      }),
      { numRuns: 300 },
    );
  });

  it('is idempotent', async () => {
    await fc.assert(
      fc.property(deliveries, ({ written, order }) => {
        const state = catalogOf(written);
        const again = merge(state, [...order, ...heldRecords(state)], NOW_MS);
        expect(again).toMatchObject({ changed: [], removed: [], conflicts: [], quarantined: [] });
      }),
    );
  });

  it('is associative: members that exchange their records converge', async () => {
    await fc.assert(
      fc.property(deliveries, fc.nat(), ({ order }, cut) => {
        const at = order.length === 0 ? 0 : cut % order.length;
        const [a, b] = [catalogOf(order.slice(0, at)), catalogOf(order.slice(at))];
        const fromA = heldRecords(a);
        merge(a, heldRecords(b), NOW_MS);
        merge(b, fromA, NOW_MS);
        expect(heldRecords(a)).toEqual(heldRecords(b));
        expect(heldRecords(a)).toEqual(heldRecords(catalogOf(order)));
      }),
    );
  });

  it('keeps the latest version, and every version without a successor in the history', async () => {
    await fc.assert(
      fc.property(script(30), (happenings) => {
        const written = recordsOf(happenings);
        const state = catalogOf(written);
        for (const [key, versions] of Map.groupBy(written, (record) => record.key)) {
          const latest = versions.reduce((a, b) => (a.hlc > b.hlc ? a : b));
          expect(state.records.get(key)).toEqual(latest);
          const builtOn = new Set(versions.flatMap(({ ancestors }) => ancestors));
          const heads = versions.filter(({ hlc }) => hlc !== latest.hlc && !builtOn.has(hlc));
          const kept = (state.losers.get(key) ?? []).map(({ hlc }) => hlc);
          expect(kept.toSorted()).toEqual(
            heads
              .map(({ hlc }) => hlc)
              .toSorted()
              .slice(-HISTORY_MAX),
          );
        }
      }),
    );
  });

  it('keeps the hash tree consistent with the records', async () => {
    await fc.assert(
      fc.property(deliveries, ({ order }) => {
        const state = catalogOf(order);
        const tree = new HashTree();
        for (const { key, hlc } of heldRecords(state)) tree.toggle(key, hlc);
        expect(state.tree.root()).toBe(tree.root());
      }),
    );
  });

  it('never throws and accepts no invalid record, whatever a peer sends', async () => {
    const text = fc.oneof(
      fc.string(),
      fc.constantFrom('stacks/a', 'history/stacks/a/x', '{}', '[]', 'null', '12D3KooWanna'),
    );
    const stamp = fc.oneof(fc.string(), fc.constant('0197fd6f0c00-0000-12D3KooWanna')) as fc.Arbitrary<Hlc>;
    const hostile: fc.Arbitrary<CatalogRecord> = fc.record({
      key: text,
      hlc: stamp,
      author: text as fc.Arbitrary<HostId>,
      deleted: fc.boolean(),
      value: text,
      ancestors: fc.array(stamp, { maxLength: 10 }),
    });
    await fc.assert(
      fc.property(fc.array(hostile), (records) => {
        const state = newCatalog(retentionRules);
        const { quarantined } = merge(state, records, NOW_MS);
        expect(state.records.size + quarantined.length).toBeLessThanOrEqual(records.length);
        for (const record of heldRecords(state)) expect(record.key).toBe('stacks/a');
      }),
    );
  });
});
