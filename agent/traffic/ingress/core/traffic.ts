import type { RouteStats } from '../../../../protocol/schemas/traffic/route.ts';
import { type BreakerState, LATENCY_BUCKETS_MS, type ProxyStats } from './proxy-state.ts';

/** Rates are averages over about this time. */
const WINDOW_MS = 60_000;
/** The window keeps one sample per step. */
const STEP_MS = 10_000;
/** Shorter intervals count as this long, so that a single request does not show as a high rate. */
const INTERVAL_MIN_MS = 1_000;

/** The counters of one proxy at one time. */
export interface Sample {
  readonly atMs: number;
  readonly stats: ProxyStats;
}

/** The traffic of one route on one host. Every number is per second. */
export interface RouteRates {
  readonly id: string;
  readonly requests: number;
  readonly errors: number;
  readonly latencySumMs: number;
  readonly latencyBuckets: readonly number[];
}

/** Adds a sample to a window, oldest first. The last element is always the newest sample. A restart of the proxy clears the window. */
export function addSample(window: readonly Sample[], sample: Sample): readonly Sample[] {
  const kept = window.filter(
    ({ atMs, stats }) => stats.bootId === sample.stats.bootId && sample.atMs - atMs <= WINDOW_MS,
  );
  const previous = kept.at(-2);
  const last = kept.at(-1);
  const isLastRedundant = previous !== undefined && last !== undefined && last.atMs - previous.atMs < STEP_MS;
  return [...(isLastRedundant ? kept.slice(0, -1) : kept), sample];
}

/** Returns the rates of the routes that had requests within the window. */
export function ratesOf(window: readonly Sample[]): RouteRates[] {
  const first = window[0];
  const last = window.at(-1);
  if (first === undefined || last === undefined || first.stats.routes === last.stats.routes) return [];
  const seconds = Math.max(INTERVAL_MIN_MS, last.atMs - first.atMs) / 1_000;
  const rate = (now: number, then = 0): number => Math.max(0, now - then) / seconds;
  const earlier = new Map(first.stats.routes.map((route) => [route.id, route]));
  return last.stats.routes
    .map(({ id, requests, errors, latencySumMs, latencyBuckets }) => {
      const then = earlier.get(id);
      return {
        id,
        requests: rate(requests, then?.requests),
        errors: rate(errors, then?.errors),
        latencySumMs: rate(latencySumMs, then?.latencySumMs),
        latencyBuckets: latencyBuckets.map((count, index) => rate(count, then?.latencyBuckets[index])),
      };
    })
    .filter(({ requests }) => requests > 0);
}

/**
 * Returns the rates of the last 10 to 20 s, which follow a change in load sooner. Returns undefined if the window is shorter
 * than that.
 */
export function recentRatesOf(window: readonly Sample[]): RouteRates[] | undefined {
  const lastMs = window.at(-1)?.atMs ?? 0;
  const first = window.findLastIndex(({ atMs }) => lastMs - atMs >= STEP_MS);
  return first < 0 ? undefined : ratesOf(window.slice(first));
}

/** Adds up the rates of one route on several hosts. */
export function sumRates(rates: readonly RouteRates[]): Omit<RouteStats, 'missing'> {
  const sum = (of: (rate: RouteRates) => number): number => rates.reduce((total, rate) => total + of(rate), 0);
  const totals = { requestsPerSecond: sum(({ requests }) => requests), errorsPerSecond: sum(({ errors }) => errors) };
  if (totals.requestsPerSecond === 0) return totals;
  const rankOf = (fraction: number): number => fraction * totals.requestsPerSecond;
  const buckets = LATENCY_BUCKETS_MS.map((_, index) => sum(({ latencyBuckets }) => latencyBuckets[index] ?? 0));
  const mean = sum(({ latencySumMs }) => latencySumMs) / totals.requestsPerSecond;
  return {
    ...totals,
    latencyMs: { mean, p50: latencyAt(rankOf(0.5), buckets), p99: latencyAt(rankOf(0.99), buckets) },
  };
}

/** Interpolates within a bucket, as Prometheus's `histogram_quantile` does. Above the last limit, it returns that limit. */
export function latencyAt(rank: number, buckets: readonly number[]): number {
  let below = 0;
  let lowerMs = 0;
  for (const [index, upperMs] of LATENCY_BUCKETS_MS.entries()) {
    const count = buckets[index] ?? 0;
    if (below + count >= rank) return lowerMs + ((upperMs - lowerMs) * (rank - below)) / count;
    [below, lowerMs] = [below + count, upperMs];
  }
  return lowerMs;
}

/** Returns the worst of the states that the hosts' breakers have for one endpoint. */
export const worstBreaker = (states: readonly BreakerState[]): BreakerState =>
  (['open', 'half-open'] as const).find((state) => states.includes(state)) ?? 'closed';

/** Returns the breaker transitions since the previous sample. The first sample has none: an earlier agent has reported them. */
export function newTransitions(previous: ProxyStats | undefined, current: ProxyStats): ProxyStats['transitions'] {
  if (previous === undefined) return [];
  const seen = previous.bootId === current.bootId ? (previous.transitions.at(-1)?.sequence ?? 0) : 0;
  return current.transitions.filter(({ sequence }) => sequence > seen);
}
