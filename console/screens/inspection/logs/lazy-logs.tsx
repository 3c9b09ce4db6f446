import { lazy } from '../../../ui/lazy.tsx';

/** The log view is loaded on first use. */
export const LazyLogs = lazy(async () => (await import('./logs.tsx')).LogsView);
