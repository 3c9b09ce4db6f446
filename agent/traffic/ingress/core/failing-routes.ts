import { type Message, msg } from '../../../../protocol/messages/message.ts';
import type { ListeningPorts } from '../../../../protocol/schemas/traffic/route-health.ts';
import { describeListening } from '../../../workloads/runtime/core/describe-listening.ts';
import { type FailureReason, failureReasons, type ProxyStats } from './proxy-state.ts';

const WINDOW_MS = 60_000;
/** A route starts to fail when more than half of its requests fail, and those are this many and this far apart. */
const START = { errors: 10, spanMs: 5_000 } as const;
/** Fewer errors are enough if they did not reach the app, because no request can cause those. A quiet site has no more. */
const START_UNREACHED = 2;
/** It recovers when less than this share of its latest requests fail. The gap to one half keeps it from flapping. */
const RECOVERY = { share: 0.25, withinMs: 10_000 } as const;
/** Polls that are closer together share one interval, which limits the length of a history. */
const INTERVAL_MS = 1_000;

/** The requests of one route between two polls. */
export interface Interval {
  readonly atMs: number;
  readonly requests: number;
  readonly errors: number;
  readonly failures: Readonly<Partial<Record<FailureReason, number>>>;
}

/** The recent traffic of a route that has had errors. */
export interface ErrorHistory {
  readonly intervals: readonly Interval[];
  /** Present while the route is failing. */
  readonly reason?: FailureReason;
}

type Counters = ProxyStats['routes'][number];

const failuresOf = (count: (reason: FailureReason) => number): Interval['failures'] =>
  Object.fromEntries(failureReasons.map((reason) => [reason, count(reason)]));

/** Counts a route's failed requests. An app that hangs causes no 5xx status if its visitors leave before the route's timeout. */
export const countFailed = (counters: Counters | undefined): number =>
  (counters?.errors ?? 0) + (counters?.abandoned ?? 0);

const countFor = (counters: Counters | undefined, reason: FailureReason): number =>
  (counters?.failures?.[reason] ?? 0) + (reason === 'timeout' ? (counters?.abandoned ?? 0) : 0);

/** Returns the traffic of a route between two readings of its counters. */
export const intervalOf = (before: Counters | undefined, now: Counters, atMs: number): Interval => ({
  atMs,
  requests: now.requests - (before?.requests ?? 0),
  errors: countFailed(now) - countFailed(before),
  failures: failuresOf((reason) => countFor(now, reason) - countFor(before, reason)),
});

function sum(intervals: readonly Interval[]): Interval {
  const total = (of: (interval: Interval) => number) => intervals.reduce((all, interval) => all + of(interval), 0);
  return {
    atMs: intervals[0]?.atMs ?? 0,
    requests: total(({ requests }) => requests),
    errors: total(({ errors }) => errors),
    failures: failuresOf((reason) => total(({ failures }) => failures[reason] ?? 0)),
  };
}

function withInterval(intervals: readonly Interval[], added: Interval | undefined): readonly Interval[] {
  const last = intervals.at(-1);
  if (added === undefined || added.requests <= 0) return intervals;
  if (last === undefined || added.atMs - last.atMs >= INTERVAL_MS) return [...intervals, added];
  return [...intervals.slice(0, -1), sum([last, added])];
}

/** Adds the latest traffic to the history of a route. Returns undefined once the route has recovered or has no recent errors. */
export function nextHistory(
  before: ErrorHistory | undefined,
  added: Interval | undefined,
  nowMs: number,
): ErrorHistory | undefined {
  const intervals = withInterval(before?.intervals ?? [], added).filter(({ atMs }) => nowMs - atMs <= WINDOW_MS);
  const bad = intervals.filter(({ errors }) => errors > 0);
  const latest = sum(intervals.filter(({ atMs }) => nowMs - atMs <= RECOVERY.withinMs));
  if (bad.length === 0 || latest.errors < latest.requests * RECOVERY.share) return undefined;
  const { requests, errors, failures } = sum(intervals);
  const spanMs = (bad.at(-1)?.atMs ?? 0) - (bad[0]?.atMs ?? 0);
  const unreached = (failures['no-replica'] ?? 0) + (failures.refused ?? 0);
  const starts =
    (errors >= START.errors || unreached >= START_UNREACHED) && errors * 2 > requests && spanMs >= START.spanMs;
  if (!starts && before?.reason === undefined) return { intervals };
  // Another reason must be twice as frequent to take over, so that a mix of reasons does not keep changing the host record.
  const weightOf = (reason: FailureReason) => (failures[reason] ?? 0) * (reason === before?.reason ? 2 : 1);
  return { intervals, reason: failureReasons.reduce((a, b) => (weightOf(b) > weightOf(a) ? b : a)) };
}

/** Explains to a user why the requests to a port fail. */
export function describeFailure(reason: FailureReason, targetPort: number, listening?: ListeningPorts): Message {
  const port = String(targetPort);
  const messages: Record<FailureReason, Message> = {
    status: msg('health.status'),
    refused: listening
      ? msg('health.refused-listening', { port, listening: describeListening(targetPort, listening) })
      : msg('health.refused', { port }),
    'connect-timeout': msg('health.connect-timeout', { port }),
    timeout: msg('health.timeout', { port }),
    closed: msg('health.closed', { port }),
    'interim-response': msg('health.interim-response'),
    'no-replica': msg('health.no-replica'),
    'auth-unavailable': msg('health.auth-unavailable'),
    'not-loaded': msg('health.not-loaded'),
  };
  return messages[reason];
}
