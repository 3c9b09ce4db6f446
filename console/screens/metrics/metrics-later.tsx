import { later } from '../../ui/later.tsx';

/** The metrics views are loaded on first use, because they include the chart library. */
export const MetricsLater = later(async () => (await import('./metrics.tsx')).MetricsView);
export const AppMetricsLater = later(async () => (await import('./app-metrics.tsx')).AppMetricsView);
