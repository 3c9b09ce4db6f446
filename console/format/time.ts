import { formatDuration } from '../../protocol/units.ts';

/** Formats a duration as the console shows it: `12s`, `3m 4s`, `5h` or `8d`. */
export const formatElapsed = (ms: number): string => formatDuration(ms, ' ');

const AGE_UNITS = [
  { unit: 'day', seconds: 86_400 },
  { unit: 'hour', seconds: 3_600 },
  { unit: 'minute', seconds: 60 },
] as const;

const ageFormats = {
  en: new Intl.RelativeTimeFormat('en', { style: 'narrow' }),
  zh: new Intl.RelativeTimeFormat('zh', { style: 'narrow' }),
};

/** Formats the time since an RFC 3339 timestamp: `3m ago`. It returns an empty string for an invalid timestamp. */
export function formatAge(timestamp: string, nowMs: number, locale: keyof typeof ageFormats): string {
  const elapsed = Math.max(0, nowMs - Date.parse(timestamp)) / 1_000;
  if (Number.isNaN(elapsed)) return '';
  const { unit = 'second', seconds = 1 } = AGE_UNITS.find((one) => elapsed >= one.seconds) ?? {};
  return ageFormats[locale].format(-Math.floor(elapsed / seconds), unit);
}

/** Formats a timestamp as a full date and time in the user's time zone. */
export function formatDateTime(timestamp: string, locale: string): string {
  const at = new Date(timestamp);
  return Number.isNaN(at.getTime())
    ? timestamp
    : at.toLocaleString(locale, { dateStyle: 'medium', timeStyle: 'medium' });
}
