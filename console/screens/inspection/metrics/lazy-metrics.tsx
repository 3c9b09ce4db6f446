import { lazy } from '../../../ui/lazy.tsx';

/** The metrics views are loaded on first use, because they include the chart library. */
export const LazyHostMetrics = lazy(async () => (await import('./metrics.tsx')).HostMetrics);
export const LazyContainerMetrics = lazy(async () => (await import('./metrics.tsx')).ContainerMetrics);
export const LazyAppMetrics = lazy(async () => (await import('./app-metrics.tsx')).AppMetricsView);
export const LazyRouteMetrics = lazy(async () => (await import('./request-metrics.tsx')).RouteMetrics);
export const LazyStackMetrics = lazy(async () => (await import('./stack-metrics.tsx')).StackMetrics);
