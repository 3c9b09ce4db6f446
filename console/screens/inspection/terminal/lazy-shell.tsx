import { lazy } from '../../../ui/lazy.tsx';

/** The terminal is loaded on first use, because it is the largest part of the console. */
export const LazyShell = lazy(async () => (await import('./shell.tsx')).ShellView);
