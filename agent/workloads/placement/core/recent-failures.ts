import { dropOldest } from '../../../foundation/lib/core/drop-oldest.ts';

/** A failure counts against a host for this long. */
export const FAILURE_WINDOW_MS = 5 * 60_000;
/** A host with this many recent failures of an app ranks below every other host. */
export const FAILURES_TO_COME_LAST = 5;
/** The failure times kept per app. Keeping more would not change any decision. */
const FAILURES_KEPT = 16;
const APPS_KEPT = 1_000;

/** The times at which containers failed on this host, by app uid. Times are oldest first, and apps are ordered by their latest failure. */
export type RecentFailures = Map<string, number[]>;

/** Records that a container of the app failed on this host. If there are too many apps, drops the one that failed longest ago. */
export function recordFailure(failures: RecentFailures, appUid: string, nowMs: number): void {
  const times = [...recent(failures.get(appUid) ?? [], nowMs), nowMs].slice(-FAILURES_KEPT);
  failures.delete(appUid);
  failures.set(appUid, times);
  dropOldest(failures, APPS_KEPT);
}

/** Counts the app's failures on this host in the last {@link FAILURE_WINDOW_MS}. */
export const countFailures = (failures: RecentFailures, appUid: string, nowMs: number): number =>
  recent(failures.get(appUid) ?? [], nowMs).length;

const recent = (times: readonly number[], nowMs: number): number[] =>
  times.filter((atMs) => nowMs - atMs < FAILURE_WINDOW_MS);
