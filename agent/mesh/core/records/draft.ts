import type { HostId } from '../../../../protocol/ids.ts';
import { limits } from '../../../../protocol/limits.ts';
import type { CatalogState } from './catalog.ts';
import { ANCESTORS_MAX, faultOf, type RecordFault } from './check-record.ts';
import { following, parseHlc, tick } from './hlc.ts';
import { familyOf } from './key-index.ts';
import type { CatalogRecord, Hlc } from './record.ts';

/** One wanted change. */
export interface CatalogWrite {
  readonly key: string;
  /** JSON text of an object; undefined deletes. */
  readonly value: string | undefined;
  /**
   * It only carries out what the live record says, so it is no later word than that: what somebody says of it meanwhile, on the other
   * side of a partition, wins.
   */
  readonly isFollowUp?: boolean;
  /** The stamp the live record must have; null: there must be none. Left out: whatever is there is replaced. */
  readonly expected?: Hlc | null;
}

export type DraftOutcome =
  | { readonly ok: true; readonly records: readonly CatalogRecord[] }
  | {
      readonly ok: false;
      readonly reason: 'precondition-failed' | RecordFault;
      readonly key: string;
      /** The stamp of the live record, if there is one. */
      readonly actual: Hlc | undefined;
    };

/** What there can be enough of to fill the catalog. */
const filling: readonly string[] = ['manifests', 'tags', 'versions', 'files'];
/** It leaves room for tombstones, and for the rest: deletions, evictions and deploys need a few new records each. */
const FILLED_MAX = limits.catalogRecords - limits.tombstones - 25_000;

/**
 * Makes the records of some writes, all or none, stamped by this member's clock and knowing what they replace. Nothing
 * but the clock changes: hand the records to `merge` once they may count.
 */
export function draft(
  state: CatalogState,
  writes: readonly CatalogWrite[],
  author: HostId,
  nowMs: number,
): DraftOutcome {
  const drafted = new Map<string, CatalogRecord>();
  for (const write of writes) {
    const before = drafted.get(write.key) ?? state.records.get(write.key);
    const actual = before === undefined || before.deleted ? undefined : before.hlc;
    if (write.expected !== undefined && (write.expected ?? undefined) !== actual) {
      return { ok: false, reason: 'precondition-failed', key: write.key, actual };
    }
    const isNew = actual === undefined && write.value !== undefined;
    if (isNew && state.index.total >= FILLED_MAX && filling.includes(familyOf(write.key))) {
      return { ok: false, reason: 'full', key: write.key, actual };
    }
    const record: CatalogRecord = {
      key: write.key,
      hlc: followUp(write, actual, author) ?? tick(state.clock, nowMs, author),
      author,
      deleted: write.value === undefined,
      value: write.value ?? '',
      ancestors: before === undefined ? [] : [before.hlc, ...before.ancestors].slice(0, ANCESTORS_MAX),
    };
    const fault = faultOf(record);
    if (fault !== undefined) return { ok: false, reason: fault, key: write.key, actual };
    drafted.set(write.key, record);
  }
  return { ok: true, records: [...drafted.values()] };
}

function followUp({ isFollowUp = false }: CatalogWrite, live: Hlc | undefined, author: HostId): Hlc | undefined {
  const stamp = isFollowUp && live !== undefined ? parseHlc(live) : undefined;
  return stamp && following(stamp, author);
}
