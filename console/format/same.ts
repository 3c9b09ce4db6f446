/** JSON forms that all mean "not set". */
const emptyValues = new Set([undefined, 'null', '""', '{}']);

/** Compares two API values. Key order is ignored, and all empty values are equal. */
export function isSame(a: unknown, b: unknown): boolean {
  const [one, other] = [a, b].map((value) => JSON.stringify(sorted(value)));
  return one === other || (emptyValues.has(one) && emptyValues.has(other));
}

function sorted(value: unknown): unknown {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return value;
  return Object.fromEntries(
    Object.entries(value)
      .sort(([a], [b]) => (a < b ? -1 : 1))
      .map(([key, part]) => [key, sorted(part)]),
  );
}

/** Compares the items of two lists by identity. */
export const isSameList = <T>(a: readonly T[], b: readonly T[]): boolean =>
  a.length === b.length && a.every((item, index) => item === b[index]);
