import type { HostId } from '../../../../../protocol/ids.ts';
import { canWrite } from './capacity.ts';
import type { CatalogState } from './catalog.ts';
import { ANCESTORS_MAX, type RejectReason, validateRecord } from './check-record.ts';
import { compareHlc, following, formatHlc, hlcMs, parseHlc, tick } from './hlc.ts';
import type { CatalogRecord, Hlc } from './record.ts';
import type { FinalState } from './retention.ts';
import { RETENTION_STEP_MS, retentionOf } from './retention.ts';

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
  /** Marks a follow-up that wins against any number of other follow-ups of the same version, but not against a user's edit. */
  readonly isDecisive?: boolean;
  /** The timestamp that the live record must have, or null if none may exist. Omit it to write unconditionally. */
  readonly expected?: Hlc | null;
}

/** How many derived timestamps are remembered. A draft is stored or repeated within seconds. */
const DERIVED_MAX = 1_024;
/** An ending is at least this far ahead of the version that it replaces. A long run of follow-ups can reach the next millisecond. */
const ENDING_LEAD_MS = 2;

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
 * Creates the records for a batch of writes, all or none, with new timestamps and their ancestors. No record is
 * changed: pass them to `merge` to apply them.
 *
 * What has ended stays ended. For a kind with a final state, every write that does not end the record is a follow-up, and keeps the
 * millisecond of its creation. The write that ends it has a later one, so it wins against all that a member behind a partition writes.
 * A write that would revive a record returns its current version instead.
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
    const finalState = retentionOf(state, write.key)?.finalState;
    const [wasEnded, isEnded] = [before?.value, write.value].map((value) =>
      value ? finalState?.isReached(JSON.parse(value)) : undefined,
    );
    if (before !== undefined && wasEnded === true && isEnded === false) {
      drafted.set(write.key, before);
      continue;
    }
    const stamping: Stamping = { state, write, author, nowMs };
    const hlc =
      actual !== undefined && wasEnded === false && isEnded === true
        ? endingStamp(stamping, actual, finalState)
        : ordinaryStamp(stamping, before, isEnded === false || write.isFollowUp === true);
    const record: CatalogRecord = {
      key: write.key,
      hlc,
      author,
      deleted: write.value === undefined,
      value: write.value ?? '',
      ancestors: before === undefined ? [] : [before.hlc, ...before.ancestors].slice(0, ANCESTORS_MAX),
      ...(nowMs - hlcMs(hlc) > RETENTION_STEP_MS && { writtenAtMs: Math.floor(nowMs) }),
    };
    const reason = validateRecord(record);
    if (reason !== undefined) return { ok: false, reason, key: write.key, actual };
    drafted.set(write.key, record);
  }
  return { ok: true, records: [...drafted.values()] };
}

interface Stamping {
  readonly state: CatalogState;
  readonly write: CatalogWrite;
  readonly author: HostId;
  readonly nowMs: number;
}

function ordinaryStamp(stamping: Stamping, before: CatalogRecord | undefined, isFollowUp: boolean): Hlc {
  const { state, write, author, nowMs } = stamping;
  if (before !== undefined && !before.deleted && isFollowUp)
    return derivedStamp(stamping, before.hlc, write.isDecisive ? 1 : 0);
  const hlc = tick(state.clock, nowMs, author);
  // If the logical clock was set back, the write must still not lose against the version that it replaces.
  return before === undefined || hlc > before.hlc ? hlc : derivedStamp(stamping, before.hlc, 0);
}

function endingStamp(stamping: Stamping, before: Hlc, finalState: FinalState | undefined): Hlc {
  const { state, write, author, nowMs } = stamping;
  const precedence = finalState?.precedenceOf?.(JSON.parse(write.value ?? '{}'));
  const earliest = derivedStamp(stamping, before, ENDING_LEAD_MS + (precedence ?? 0));
  if (precedence !== undefined) return earliest;
  const now = tick(state.clock, nowMs, author);
  return compareHlc(now, earliest) > 0 ? now : earliest;
}

/**
 * Returns the first timestamp that is after `base`, and `leadMs` ahead of it. It skips those of earlier drafts: a write that has
 * failed here may have reached another member, and two values with one timestamp would differ for ever.
 */
function derivedStamp({ state: { derivedStamps }, write, author }: Stamping, base: Hlc, leadMs: number): Hlc {
  const after = (hlc: Hlc) => following(parseHlc(hlc) ?? { ms: 0, counter: 0, author }, author);
  const first = leadMs === 0 ? after(base) : formatHlc({ ms: hlcMs(base) + leadMs, counter: 0, author });
  const slot = `${write.key} ${hlcMs(first)}`;
  const used = derivedStamps.get(slot);
  const hlc = used !== undefined && used >= first ? after(used) : first;
  derivedStamps.delete(slot);
  derivedStamps.set(slot, hlc);
  for (const oldest of derivedStamps.keys()) {
    if (derivedStamps.size <= DERIVED_MAX) break;
    derivedStamps.delete(oldest);
  }
  return hlc;
}
