import type { HostId } from '../../../../../protocol/ids.ts';
import { canWrite } from './capacity.ts';
import type { CatalogState } from './catalog.ts';
import { ANCESTORS_MAX, type RejectReason, validateRecord } from './check-record.ts';
import { following, hlcMs, parseHlc, tick } from './hlc.ts';
import type { CatalogRecord, Hlc } from './record.ts';
import { retentionOf } from './retention.ts';

/** A requested change to one key. */
export interface CatalogWrite {
  readonly key: string;
  /** A JSON object as text, or undefined to delete the key. */
  readonly value: string | undefined;
  /**
   * Marks a controller write that only acts on the current record. Its timestamp directly follows that record's, so it
   * never overrides a concurrent user edit, such as one from the other side of a partition.
   */
  readonly isFollowUp?: boolean;
  /** The timestamp that the live record must have, or null if none may exist. Omit it to write unconditionally. */
  readonly expected?: Hlc | null;
}

export type DraftOutcome =
  | { readonly ok: true; readonly records: readonly CatalogRecord[] }
  | {
      readonly ok: false;
      readonly reason: 'precondition-failed' | RejectReason;
      readonly key: string;
      /** The timestamp of the live record, if there is one. */
      readonly actual: Hlc | undefined;
    };

/**
 * Creates the records for a batch of writes, all or none, with new timestamps and their ancestors. Only the clock is
 * changed: pass the records to `merge` to apply them.
 *
 * What has ended stays ended. For a kind with a final state, every write that does not end the record is a follow-up, and keeps the
 * millisecond of its creation. The write that ends it has a later one, so it wins against all that a member behind a partition writes.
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
    if (!canWrite(state, write.key, write.value)) {
      return { ok: false, reason: 'full', key: write.key, actual };
    }
    const [wasEnded, isEnded] = [before?.value, write.value].map((value) => hasEnded(state, write.key, value));
    if (before !== undefined && wasEnded === true && isEnded === false) {
      drafted.set(write.key, before);
      continue;
    }
    const isFollowUp = isEnded === undefined ? write.isFollowUp : !isEnded;
    const earliestMs = before !== undefined && wasEnded === false ? Math.max(nowMs, hlcMs(before.hlc) + 1) : nowMs;
    const hlc = (isFollowUp ? followUp(actual, author) : undefined) ?? tick(state.clock, earliestMs, author);
    const record: CatalogRecord = {
      key: write.key,
      // If the logical clock was set back, the write must still not lose against the version that it replaces.
      hlc: before === undefined || hlc > before.hlc ? hlc : (followUp(before.hlc, author) ?? hlc),
      author,
      deleted: write.value === undefined,
      value: write.value ?? '',
      ancestors: before === undefined ? [] : [before.hlc, ...before.ancestors].slice(0, ANCESTORS_MAX),
    };
    const reason = validateRecord(record);
    if (reason !== undefined) return { ok: false, reason, key: write.key, actual };
    drafted.set(write.key, record);
  }
  return { ok: true, records: [...drafted.values()] };
}

/** Returns undefined for a deletion, and for a kind without a final state. */
const hasEnded = (state: CatalogState, key: string, value: string | undefined): boolean | undefined =>
  value ? retentionOf(state, key)?.finished?.isFinished(JSON.parse(value)) : undefined;

function followUp(hlc: Hlc | undefined, author: HostId): Hlc | undefined {
  const stamp = parseHlc(hlc ?? '');
  return stamp && following(stamp, author);
}
