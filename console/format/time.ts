import { formatDuration } from '../../protocol/units.ts';

/** Formats a duration as the console shows it: `12s`, `3m 4s`, `5h` or `8d`. */
export const formatElapsed = (ms: number): string => formatDuration(ms, ' ');

/** Formats the time since an RFC 3339 timestamp. It returns an empty string for an invalid timestamp. */
export function formatAge(timestamp: string, nowMs: number): string {
  const atMs = Date.parse(timestamp);
  return Number.isNaN(atMs) ? '' : formatElapsed(nowMs - atMs);
}

/** Formats a timestamp as a full date and time in the user's time zone. */
export function formatDateTime(timestamp: string, locale: string): string {
  const at = new Date(timestamp);
  return Number.isNaN(at.getTime())
    ? timestamp
    : at.toLocaleString(locale, { dateStyle: 'medium', timeStyle: 'medium' });
}
