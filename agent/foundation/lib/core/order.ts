/** Compares strings by UTF-16 code unit, independent of the locale. The result is negative if `a` sorts first. */
export function compareText(a: string, b: string): number {
  if (a < b) return -1;
  return a > b ? 1 : 0;
}

/** Compares strings case-insensitively, and uses case only to break ties. */
export const compareNames = (a: string, b: string): number =>
  compareText(a.toLowerCase(), b.toLowerCase()) || compareText(a, b);

/** Returns a copy of an object with sorted keys, so that equal objects serialize identically. */
export const sortedByKey = <T>(record: Readonly<Record<string, T>>): Record<string, T> =>
  Object.fromEntries(Object.entries(record).sort(([a], [b]) => compareText(a, b)));

/**
 * Picks up to `count` items at random. Sort items that come from a set or a map first, so that the same random seed always
 * gives the same result.
 */
export function pickSome<T>(items: readonly T[], count: number, rng: () => number): T[] {
  const rest = [...items];
  const picked: T[] = [];
  while (picked.length < count && rest.length > 0) picked.push(...rest.splice(Math.floor(rng() * rest.length), 1));
  return picked;
}

/** Returns the median (the upper one for an even count), or undefined for an empty list. */
export function median(numbers: readonly number[]): number | undefined {
  const sorted = [...numbers].sort((a, b) => a - b);
  return sorted[sorted.length >> 1];
}
