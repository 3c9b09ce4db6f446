// Time during which the whole mesh was off does not count in the bin, because no user could have undeleted a stack then.
//
// - While the bin has a stack, one member overwrites one record with the time, every 10 minutes.
// - If that member has started long after the stored time, no member ran in between. It adds that gap to the record.
// - A member that starts alone cannot know whether others ran. Such a mistake only keeps a stack for longer.

import { type CatalogView, timestamp, type Write } from '../../../foundation/catalog/core/verdict.ts';
import { OUTAGES_MAX, outagesRecord } from '../records.ts';

export const SEEN_EVERY_MS = 10 * 60_000;
/** A shorter gap may be a restart between two writes. */
const OUTAGE_MIN_MS = 15 * 60_000;

interface Outage {
  readonly endedAt: string;
  readonly durationMs: number;
}

/** What a member knows about time while the bin has a stack. */
export interface BinTimes {
  readonly nowMs: number;
  /** When the stack that has been in the bin longest was removed. */
  readonly oldestRemovedAt: string;
  /** How long this agent has been running. */
  readonly uptimeMs: number;
  /** Returns the time since a stored time, without the steps of this host's clock. */
  ageMs(at: string): number;
}

/** Returns for how long the whole mesh was off since a time. */
export const offSinceMs = (view: CatalogView, since: string): number =>
  (view.get(outagesRecord.key())?.outages ?? []).reduce(
    (sum, { endedAt, durationMs }) => (endedAt > since ? sum + durationMs : sum),
    0,
  );

/** Returns how long ago a member was last known to run. The record is out of date if the bin has been empty, but a removal is proof too. */
export function unseenMs(view: CatalogView, { oldestRemovedAt, ageMs }: BinTimes): number {
  const { seenAt = '' } = view.get(outagesRecord.key()) ?? {};
  return ageMs(seenAt > oldestRemovedAt ? seenAt : oldestRemovedAt);
}

/** Returns the outage that has ended with the start of this agent, if the record lacks it. */
export function unrecordedOutage(view: CatalogView, times: BinTimes): Outage | undefined {
  const durationMs = Math.round(unseenMs(view, times) - times.uptimeMs);
  if (durationMs < OUTAGE_MIN_MS) return undefined;
  return { endedAt: timestamp({ nowMs: times.nowMs - times.uptimeMs }), durationMs };
}

/** Returns the write that says that the mesh runs now, if one is due. */
export function outageWrites(view: CatalogView, times: BinTimes): Write[] {
  if (Math.abs(unseenMs(view, times)) < SEEN_EVERY_MS) return [];
  const { nowMs, oldestRemovedAt } = times;
  const known = view.get(outagesRecord.key())?.outages ?? [];
  const outages = [...known, unrecordedOutage(view, times) ?? []]
    .flat()
    .filter(({ endedAt }) => endedAt > oldestRemovedAt)
    .map((outage) => endedBy(outage, nowMs));
  return [{ key: outagesRecord.key(), value: { seenAt: timestamp(times), outages: withinLimit(outages) } }];
}

/** Shortens an outage that ends in the future, because it was measured by a host that started with a wrong clock. */
function endedBy(outage: Outage, nowMs: number): Outage {
  const aheadMs = Date.parse(outage.endedAt) - nowMs;
  if (aheadMs <= 0) return outage;
  return { endedAt: timestamp({ nowMs }), durationMs: Math.max(0, Math.round(outage.durationMs - aheadMs)) };
}

/** Joins the two oldest outages if there are too many. A stack that was removed between them then gets the time of both. */
function withinLimit(outages: readonly Outage[]): readonly Outage[] {
  const [first, second, ...rest] = outages;
  if (outages.length <= OUTAGES_MAX || first === undefined || second === undefined) return outages;
  return [{ endedAt: second.endedAt, durationMs: first.durationMs + second.durationMs }, ...rest];
}
