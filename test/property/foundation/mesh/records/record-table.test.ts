import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { leafOf } from '../../../../../agent/foundation/mesh/core/records/hash-tree.ts';
import { hlcMs } from '../../../../../agent/foundation/mesh/core/records/hlc.ts';
import type { CatalogRecord } from '../../../../../agent/foundation/mesh/core/records/record.ts';
import { RecordTable } from '../../../../../agent/foundation/mesh/core/records/record-table.ts';
import type { HostId } from '../../../../../protocol/ids.ts';
import { limits } from '../../../../../protocol/limits.ts';
import { record, stamp } from '../../../../unit/foundation/mesh/records/records.ts';

const KEYS = ['stacks/a', 'stacks/b', 'tags/a/b/1', 'manifests/a/sha256:0'];
const anyKey = fc.constantFrom(...KEYS);
const anyAuthor = fc.stringMatching(/^[A-Za-z0-9_-]{1,60}$/).map((author) => author as HostId);
const anyMs = fc.nat(2 ** 31 - 1);
const anyAncestors = fc.array(fc.tuple(anyMs, anyAuthor), { maxLength: 8 });
const anyRecord = fc
  .tuple(anyKey, anyMs, anyAuthor, fc.boolean(), anyAncestors)
  .map(([key, ms, author, deleted, ancestors]) =>
    record({
      key,
      author,
      deleted,
      hlc: stamp(ms, author),
      value: deleted ? '' : '{}',
      ancestors: ancestors.map((parts) => stamp(...parts)),
    }),
  );

it('behaves like a map of records after any sequence of puts and deletes', async () => {
  await fc.assert(
    fc.property(fc.array(fc.oneof(anyRecord, anyKey), { maxLength: 20 }), (changes) => {
      const table = new RecordTable();
      const model = new Map<string, CatalogRecord>();
      for (const change of changes) {
        if (typeof change === 'string') {
          table.delete(change);
          model.delete(change);
        } else {
          table.set(change);
          model.set(change.key, change);
        }
      }
      expect(table.size).toBe(model.size);
      const all = [...model.values()];
      const deletions = all.filter(({ deleted }) => deleted).map(({ key, hlc }) => ({ key, ms: hlcMs(hlc) }));
      expect(new Set(table.allLive())).toEqual(new Set(all.filter(({ deleted }) => !deleted)));
      expect(new Set(table.deletions())).toEqual(new Set(deletions));
      for (const key of KEYS) {
        const held = model.get(key);
        expect([table.has(key), table.get(key)]).toEqual([model.has(key), held]);
        expect(table.live(key)).toBe(held?.deleted ? undefined : held);
        expect(table.inLeaf(leafOf(key)).find((one) => one.key === key)?.hlc).toBe(held?.hlc);
      }
    }),
  );
});

it('restores tombstones even when the author table is full', () => {
  const table = new RecordTable();
  const tombstones = Array.from({ length: 5 * limits.members }, (_, index) =>
    record({ key: `stacks/g${index}`, author: `${index}` as HostId, deleted: true, value: '' }),
  );
  for (const tombstone of tombstones) table.set(tombstone);
  expect(tombstones.map(({ key }) => table.get(key))).toEqual(tombstones);
});
