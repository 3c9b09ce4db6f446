import { later } from '../../ui/later.tsx';

/** The metrics views are loaded on first use, because they include the chart library. */
export const HostMetricsLater = later(async () => (await import('./metrics.tsx')).HostMetrics);
export const ContainerMetricsLater = later(async () => (await import('./metrics.tsx')).ContainerMetrics);
export const AppMetricsLater = later(async () => (await import('./app-metrics.tsx')).AppMetricsView);
