import { formatRoute } from '../../../protocol/traffic/route-syntax.ts';
import type { MetricDefinition, MetricSample } from '../../foundation/lib/module.ts';
import { LATENCY_BUCKETS_MS, type ProxyStats } from './core/proxy-state.ts';
import type { RouteTable } from './core/route-table.ts';
import type { TrafficMonitor } from './traffic-monitor.ts';

type Counters = ProxyStats['routes'][number];
/** A sample whose route is still identified by its id. */
type RouteSample = readonly [routeId: string, ...MetricSample];

const BUCKET_LABELS = [...LATENCY_BUCKETS_MS.map((limitMs) => String(limitMs / 1_000)), '+Inf'];

/** Declares the metrics of the HTTP routes on this host. */
export function routeMetrics(monitor: Pick<TrafficMonitor, 'read'>, table: () => RouteTable): MetricDefinition[] {
  const metric = (
    type: MetricDefinition['type'],
    name: string,
    help: string,
    labels: readonly string[],
    samplesOf: (stats: ProxyStats) => readonly RouteSample[],
  ): MetricDefinition => ({
    type,
    name,
    help,
    labels: ['stack', 'app', 'route', 'id', ...labels],
    async read() {
      const stats = (await monitor.read()).at(-1)?.stats;
      const routes = new Map(table().served.map((route) => [route.id, route]));
      return (stats === undefined ? [] : samplesOf(stats)).flatMap(([id, more, value]): MetricSample[] => {
        const route = routes.get(id);
        return route ? [[{ stack: route.stack, app: route.app, route: formatRoute(route), id, ...more }, value]] : [];
      });
    },
  });
  const total = (name: string, help: string, of: (counters: Counters) => number) =>
    metric('counter', name, help, [], ({ routes }) => routes.map((counters) => [counters.id, {}, of(counters)]));
  const cumulative = ({ id, latencyBuckets }: Counters): RouteSample[] =>
    BUCKET_LABELS.map((le, index) => [id, { le }, latencyBuckets.slice(0, index + 1).reduce((a, b) => a + b, 0)]);

  return [
    total('shoal_route_requests_total', 'HTTP requests', ({ requests }) => requests),
    total('shoal_route_errors_total', 'HTTP responses with a 5xx status', ({ errors }) => errors),
    total('shoal_route_fallbacks_total', 'HTTP requests served by the fallback', ({ fallbacks }) => fallbacks),
    total(
      'shoal_route_duration_seconds_sum',
      'Total duration of HTTP requests',
      ({ latencySumMs }) => latencySumMs / 1_000,
    ),
    total(
      'shoal_route_duration_seconds_count',
      'HTTP requests whose duration was measured',
      ({ requests }) => requests,
    ),
    metric(
      'counter',
      'shoal_route_duration_seconds_bucket',
      'HTTP requests that took at most `le` seconds',
      ['le'],
      ({ routes }) => routes.flatMap(cumulative),
    ),
    metric(
      'gauge',
      'shoal_route_breakers',
      'Endpoints whose circuit breaker is open or half-open',
      ['state'],
      ({ routes, breakers }) => [
        ...routes.flatMap(({ id }) => ['open', 'half-open'].map((state): RouteSample => [id, { state }, 0])),
        ...breakers.map(({ routeId, state }): RouteSample => [routeId, { state }, 1]),
      ],
    ),
  ];
}
