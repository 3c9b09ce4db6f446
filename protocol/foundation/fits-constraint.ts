import type { Constraint } from '../schemas/foundation/common.ts';

/**
 * Checks whether a host's labels match a constraint. `==` and `in` require the label to have one of the values. `!=` also
 * matches a host without the label. A comparison requires a numeric value.
 */
export function fitsConstraint(labels: Readonly<Record<string, string>>, { label, op, values }: Constraint): boolean {
  const value = Object.hasOwn(labels, label) ? labels[label] : undefined;
  if (op === '==' || op === 'in') return value !== undefined && values.includes(value);
  if (op === '!=') return value === undefined || !values.includes(value);
  const actual = Number(value ?? Number.NaN);
  const wanted = Number(values[0] ?? Number.NaN);
  switch (op) {
    case '<':
      return actual < wanted;
    case '<=':
      return actual <= wanted;
    case '>':
      return actual > wanted;
    case '>=':
      return actual >= wanted;
  }
}
