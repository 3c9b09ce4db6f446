import * as fc from 'fast-check';
import { retentionRules } from '../../../../../agent/daemon/modules.ts';
import { type CatalogState, newCatalog } from '../../../../../agent/foundation/mesh/core/records/catalog.ts';
import { draft } from '../../../../../agent/foundation/mesh/core/records/draft.ts';
import { merge } from '../../../../../agent/foundation/mesh/core/records/merge.ts';
import type { CatalogRecord } from '../../../../../agent/foundation/mesh/core/records/record.ts';
import type { HostId } from '../../../../../protocol/ids.ts';
import { heldRecords } from '../../../../unit/foundation/mesh/records/records.ts';

export const NOW_MS = 1_750_000_000_000;
const authors = ['12D3KooWanna', '12D3KooWbert', '12D3KooWcleo', '12D3KooWdora'] as const;

/** One step in a mesh whose members sync occasionally. */
type Happening =
  | { readonly what: 'write' | 'delete'; readonly by: number; readonly key: number }
  | { readonly what: 'hear'; readonly by: number; readonly from: number };

const member = fc.nat({ max: authors.length - 1 });

/** Generates a sequence of steps. */
export const script = (maxLength: number): fc.Arbitrary<readonly Happening[]> =>
  fc.array(
    fc.oneof(
      { weight: 4, arbitrary: fc.record({ what: fc.constant('write' as const), by: member, key: fc.nat({ max: 2 }) }) },
      {
        weight: 1,
        arbitrary: fc.record({ what: fc.constant('delete' as const), by: member, key: fc.nat({ max: 2 }) }),
      },
      { weight: 3, arbitrary: fc.record({ what: fc.constant('hear' as const), by: member, from: member }) },
    ),
    { maxLength },
  );

/** Runs a script and returns every record that was written, including conflicting ones. */
export function recordsOf(happenings: readonly Happening[]): readonly CatalogRecord[] {
  const catalogs = authors.map(() => newCatalog(retentionRules));
  const written: CatalogRecord[] = [];
  for (const [i, happening] of happenings.entries()) {
    const catalog = catalogs[happening.by];
    const author = authors[happening.by] as HostId | undefined;
    if (catalog === undefined || author === undefined) continue;
    if (happening.what === 'hear') {
      merge(catalog, heldRecords(catalogs[happening.from] ?? catalog), NOW_MS);
      continue;
    }
    const value = happening.what === 'delete' ? undefined : JSON.stringify({ step: i });
    const drafted = draft(catalog, [{ key: `stacks/g${happening.key}`, value }], author, NOW_MS + i);
    if (!drafted.ok) throw new Error(drafted.reason);
    merge(catalog, drafted.records, NOW_MS);
    written.push(...drafted.records);
  }
  return written;
}

/** Creates a catalog by merging the records in the given order. */
export function catalogOf(records: Iterable<CatalogRecord>): CatalogState {
  const state = newCatalog(retentionRules);
  merge(state, records, NOW_MS);
  return state;
}
