import { lazy } from '../../../ui/lazy.tsx';

/** The access log is loaded on first use. */
export const LazyAccessLog = lazy(async () => (await import('./access-log-panel.tsx')).AccessLogPanel);
