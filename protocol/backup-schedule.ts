/** How many backups each rule of the retention keeps, unless a user says otherwise. */
export const DEFAULT_RETENTION = { last: 3, daily: 7, weekly: 4, monthly: 6 };
export type Retention = typeof DEFAULT_RETENTION;

/** The limit of each rule. What all rules keep together must fit in the catalog's list of backups. */
export const KEEP_MAX = 48;

/** Parses `HOST:/PATH`. */
export function parseHostPath(text: string): { host: string; path: string } | undefined {
  const [, host, path] = /^([^:/]+):(\/.*?)\/?$/.exec(text.trim()) ?? [];
  return host === undefined || path === undefined ? undefined : { host, path };
}
