/** Replaces a value that the actor may not see. */
export const HIDDEN = '(hidden)';
/** Replaces the digest of a file, and still matches its schema. */
const HIDDEN_DIGEST = '0'.repeat(64);
/** Matches the `path` of a `VersionChange` that is about one environment variable. */
const VARIABLE_POINTER = /\/env\/[^/]+$/;

/** An inline Dockerfile can contain the values of a stack's variables. */
const HIDDEN_TEXTS = ['specHash', 'dockerfileInline'];

const isDigest = (key: string, parent: object) => key === 'inputHash' || (key === 'sha256' && 'sizeBytes' in parent);

const isObject = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null;

const mapValues = (object: object, change: (key: string, value: unknown) => unknown) =>
  Object.fromEntries(Object.entries(object).map(([key, value]) => [key, change(key, value)]));

/**
 * Hides the values of environment variables and build arguments, and the hashes with which a guess of a value or a file could be confirmed.
 * It goes by field names at any depth, so that a route that returns a spec is covered without doing anything.
 *
 * @param mayRead says whether the configuration of a stack may be shown. The nearest enclosing `stack` field names the stack.
 * @param isReadable applies outside any such field
 */
export function hideConfig(body: unknown, mayRead: (stack: string) => boolean, isReadable: boolean): unknown {
  if (Array.isArray(body)) return body.map((item) => hideConfig(item, mayRead, isReadable));
  if (!isObject(body)) return body;
  const stack = typeof body.stack === 'string' ? body.stack : undefined;
  if (stack !== undefined && mayRead(stack)) return body;
  if (stack === undefined && isReadable) return mapValues(body, (_key, value) => hideConfig(value, mayRead, true));
  const isVariableChange = typeof body.path === 'string' && VARIABLE_POINTER.test(body.path);
  return mapValues(body, (key, value) => {
    if (value === undefined) return undefined;
    if ((key === 'env' || key === 'requestHeaders' || (key === 'args' && !Array.isArray(value))) && isObject(value))
      return mapValues(value, () => HIDDEN);
    if (HIDDEN_TEXTS.includes(key) || (isVariableChange && (key === 'from' || key === 'to'))) return HIDDEN;
    return isDigest(key, body) ? HIDDEN_DIGEST : hideConfig(value, mayRead, false);
  });
}
