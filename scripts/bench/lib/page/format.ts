import { median } from '../results.ts';
import type { Row } from './rows.ts';

/** Writes a value with two or three significant digits. */
function digitsOf(value: number, isCount: boolean): string {
  const digits = isCount || value >= 100 ? 0 : 1;
  return value.toLocaleString('en-US', { minimumFractionDigits: digits, maximumFractionDigits: digits });
}

/** Describes the runs by their median, such as `4.3 s`, and by their range, such as `4.1–4.6`. That is empty if all are equal. */
export function describeRuns(values: readonly number[], unit: Row['unit'] = 'ms'): { middle: string; range: string } {
  const isSeconds = unit === 'ms' && median(values) >= 1_000;
  const isCount = unit === 'requests' || (unit === 'ms' && !isSeconds);
  const write = (value: number) => digitsOf(isSeconds ? value / 1_000 : value, isCount);
  const [least, most] = [write(Math.min(...values)), write(Math.max(...values))];
  const shownUnit = unit === 'requests' ? '' : ` ${isSeconds ? 's' : unit}`;
  return { middle: write(median(values)) + shownUnit, range: least === most ? '' : `${least}–${most}` };
}

/**
 * Returns how many times as long Shoal takes as the other system: for the medians, and for the best and the worst pair of runs.
 * It is undefined for a count of requests, which may be 0.
 */
export function ratioOf({ unit }: Row, shoal: readonly number[], other: readonly number[] | undefined) {
  if (other === undefined || unit === 'requests') return undefined;
  const [above, below] = unit === 'requests/s' ? [other, shoal] : [shoal, other];
  return {
    middle: median(above) / median(below),
    least: Math.min(...above) / Math.max(...below),
    most: Math.max(...above) / Math.min(...below),
  };
}

export const describeRatio = (ratio: number): string => `${ratio.toFixed(ratio < 10 ? 2 : 0)}x`;
