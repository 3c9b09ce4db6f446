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
