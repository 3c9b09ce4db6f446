import type { Actor } from '../../catalog/core/permission.ts';
import { may } from './access.ts';

/** Replaces a value that the actor may not see. */
export const HIDDEN = '(hidden)';
/** Replaces the digest of a file, and still matches its schema. */
const HIDDEN_DIGEST = '0'.repeat(64);
/** Matches the `path` of a `VersionChange` that is about one environment variable. */
const VARIABLE_POINTER = /\/env\/[^/]+$/;

/** Returns a response body or a stream event as the actor may see it. */
export const visibleTo = (actor: Actor, body: unknown): unknown =>
  may(actor, 'config.read', { type: 'mesh' }).ok ? body : hideConfig(body);

const isObject = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null;

const mapValues = (object: object, change: (key: string, value: unknown) => unknown) =>
  Object.fromEntries(Object.entries(object).map(([key, value]) => [key, change(key, value)]));

/**
 * Hides the values of environment variables, and the hashes with which a guess of a value or a file could be confirmed. It goes by
 * field names at any depth, so that a route that returns a spec is covered without doing anything.
 */
function hideConfig(body: unknown): unknown {
  if (Array.isArray(body)) return body.map(hideConfig);
  if (!isObject(body)) return body;
  const isVariableChange = typeof body.path === 'string' && VARIABLE_POINTER.test(body.path);
  return mapValues(body, (key, value) => {
    if (value === undefined) return undefined;
    if (key === 'env' && isObject(value)) return mapValues(value, () => HIDDEN);
    if (key === 'specHash' || (isVariableChange && (key === 'from' || key === 'to'))) return HIDDEN;
    return key === 'sha256' && 'sizeBytes' in body ? HIDDEN_DIGEST : hideConfig(value);
  });
}
