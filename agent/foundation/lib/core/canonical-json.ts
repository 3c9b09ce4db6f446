import { sortedByKey } from './order.ts';

/**
 * Serializes a value so that equal values always give the same JSON text. As in RFC 8785, keys are sorted by UTF-16
 * code unit and there is no whitespace. Use it for values that are compared, hashed, signed or gossiped, so that a
 * different key order does not look like a change.
 */
export function canonicalJson(value: unknown): string {
  return JSON.stringify(value, sortMembers);
}

function sortMembers(_key: string, value: unknown): unknown {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return value;
  return sortedByKey(value as Record<string, unknown>);
}
