import type { TrafficHistory } from '../../../../protocol/schemas/traffic/traffic.ts';
import type { PathCounts, ProxyStats } from '../../../traffic/ingress/core/proxy-state.ts';
import { latencyAt } from '../../../traffic/ingress/core/traffic.ts';
import { type Numbers, requestsFormat } from './formats.ts';
import { topPaths } from './paths.ts';
import { boundsOf, HOUR_MS, type Range } from './range.ts';

/** What one host knows about the requests to an app or a route. */
export interface HostTraffic {
  /** A point is its time, the milliseconds that were measured and, if there were requests, a value of `requestsFormat`. */
  readonly points: readonly Numbers[];
  readonly routes: readonly { readonly routeId: string; readonly paths: readonly PathCounts[] }[];
}

const sum = (values: Numbers): number => values.reduce((total, value) => total + value, 0);

/** Returns the requests of each route between two readings of a proxy's counters, as values of `requestsFormat`. */
export function requestsBetween(before: ProxyStats, now: ProxyStats): [routeId: string, counts: Numbers][] {
  if (before.routes === now.routes) return [];
  const earlier = new Map(before.bootId === now.bootId ? before.routes.map((route) => [route.id, route]) : []);
  return now.routes.flatMap(({ id, requests, errors, latencyBuckets }): [string, Numbers][] => {
    const known = earlier.get(id);
    // The counters of a route start again if it is deleted and added.
    const then = known !== undefined && known.requests <= requests ? known : undefined;
    if (requests === (then?.requests ?? 0)) return [];
    const buckets = latencyBuckets.map((count, index) => count - (then?.latencyBuckets[index] ?? 0));
    return [[id, [errors - (then?.errors ?? 0), ...buckets].map((count) => Math.max(0, count))]];
  });
}

/** Adds up the histograms of some points, and only then computes percentiles. */
function summaryOf(points: readonly Numbers[]): TrafficHistory['total'] {
  const counts = points.filter((point) => point.length > 2).map((point): Numbers => point.slice(2));
  const [errors = 0, ...buckets] = counts.length === 0 ? [] : counts.reduce(requestsFormat.merge);
  const requests = sum(buckets);
  const at = (fraction: number) => (requests === 0 ? null : latencyAt(fraction * requests, buckets));
  return { requests, errors, p50Ms: at(0.5), p95Ms: at(0.95), p99Ms: at(0.99) };
}

/** Combines the responses of the hosts. */
export function mergeTraffic(
  hosts: readonly (HostTraffic & { readonly name: string })[],
  range: Range,
): Omit<TrafficHistory, 'missing'> {
  // A host that gets no requests for this app cannot say that there were none while the others did not measure.
  const serving = hosts.filter(({ points }) => points.some((point) => point.length > 2));
  const all = (serving.length > 0 ? serving : hosts).flatMap(({ points }) => points);
  const byTime = [...Map.groupBy(all, ([atMs = 0]) => atMs)].sort(([a], [b]) => a - b);
  const summaries = byTime.map(([, points]) => summaryOf(points));
  const perS = (countOf: (point: Numbers) => number) =>
    byTime.map(([, points]) => sum(points.map((point) => (1_000 * countOf(point)) / (point[1] || range.stepMs))));
  // The newest step may not have begun on every host.
  const lastMs = byTime.at(-1)?.[0];
  const isPartial = ({ points }: HostTraffic) => points.filter(([atMs]) => atMs !== lastMs).length < byTime.length - 1;
  return {
    stepMs: range.stepMs,
    atMs: byTime.map(([atMs]) => atMs),
    requestsPerS: perS((point) => sum(point.slice(3))),
    errorsPerS: perS((point) => point[2] ?? 0),
    p50Ms: summaries.map(({ p50Ms }) => p50Ms),
    p95Ms: summaries.map(({ p95Ms }) => p95Ms),
    p99Ms: summaries.map(({ p99Ms }) => p99Ms),
    total: summaryOf(all),
    paths: { ...boundsOf({ ...range, stepMs: HOUR_MS }), ...topPaths(hosts.flatMap(({ routes }) => routes)) },
    partial: serving.flatMap((host) => (isPartial(host) ? host.name : [])).sort(),
  };
}
