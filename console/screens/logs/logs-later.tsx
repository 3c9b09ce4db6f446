import { later } from '../../ui/later.tsx';

/** The log view is loaded on first use. */
export const LogsLater = later(async () => (await import('./logs.tsx')).LogsView);
