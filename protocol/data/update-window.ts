/** The window of a stack that may be updated at any time. */
export const ALWAYS = 'always';
export const WINDOW_EXAMPLES = '02:00-05:00, sun 02:00-05:00, mon-fri 22:00-04:00, always';

const DAY = '(?:mon|tue|wed|thu|fri|sat|sun)';
const DAYS = `${DAY}(?:-${DAY})?`;
const TIME = '([01]?\\d|2[0-3]):([0-5]\\d)';
const WINDOW = new RegExp(`^(?:(${DAYS}(?:,${DAYS})*) +)?${TIME}-${TIME}$`);
/** In the order of cron's numbers. */
export const WEEK = ['sun', 'mon', 'tue', 'wed', 'thu', 'fri', 'sat'];
const MINUTES_PER_DAY = 24 * 60;

/** Lists the days of a range by their numbers in cron. A range can pass the end of the week, as `sat-mon` does. */
function daysIn(range: string): number[] {
  const [first = 0, last = first] = range.split('-').map((day) => WEEK.indexOf(day));
  return Array.from({ length: ((last - first + 7) % 7) + 1 }, (_, index) => (first + index) % 7);
}

/**
 * Parses a window such as `sat,sun 22:00-04:00`. The days are those on which it opens. One that ends when it starts lasts a whole day.
 *
 * @returns its days, if it names any, and the cron expression of its start. Undefined if the text is no such window
 */
export function parseUpdateWindow(text: string) {
  const match = WINDOW.exec(text.trim().toLowerCase());
  if (match === null) return undefined;
  const [hour = 0, minute = 0, endHour = 0, endMinute = 0] = match.slice(2).map(Number);
  const minutes = (endHour * 60 + endMinute - hour * 60 - minute + MINUTES_PER_DAY) % MINUTES_PER_DAY;
  const days = match[1] === undefined ? [] : [...new Set(match[1].split(',').flatMap(daysIn))];
  return {
    days,
    expression: `${minute} ${hour} * * ${days.join() || '*'}`,
    durationMs: (minutes || MINUTES_PER_DAY) * 60_000,
  };
}

export const isUpdateWindow = (text: string): boolean => text === ALWAYS || parseUpdateWindow(text) !== undefined;

/** Returns the 12 digits by which Docker shows a digest. */
export const shortDigestOf = (digest: string): string => digest.replace(/^\w+:/, '').slice(0, 12);
