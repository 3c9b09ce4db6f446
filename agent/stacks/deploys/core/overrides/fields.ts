import { canonicalJson } from '../../../../foundation/lib/core/canonical-json.ts';

/**
 * Settings in a form that can be compared and merged. A text is one value as canonical JSON. The entries of a collection have keys
 * such as `env.MODE`. Nested fields are a part that exists or not as a whole, such as a route or a sidecar.
 */
export type Fields = { readonly [key: string]: Value };
export type Value = string | Fields;

export interface Change {
  readonly path: readonly string[];
  readonly from?: Value | undefined;
  readonly to?: Value | undefined;
}

export const fieldsOf = (settings: object, prefix = ''): Fields =>
  Object.fromEntries(
    Object.entries(settings).flatMap(([key, value]) =>
      value === undefined ? [] : [[prefix + key, canonicalJson(value)]],
    ),
  );

/** Reverses `fieldsOf`, at any depth. */
export const parseValue = (value: Value): unknown =>
  typeof value === 'string'
    ? JSON.parse(value)
    : Object.fromEntries(Object.entries(value).map(([key, each]) => [key, parseValue(each)]));

/** Splits `env.MODE` into the collection and the entry. */
export function splitKey(key = ''): [name: string, entry?: string] {
  const dot = key.indexOf('.');
  return dot < 0 ? [key] : [key.slice(0, dot), key.slice(dot + 1)];
}

export const filterFields = (fields: Fields, isKept: (key: string, value: Value) => boolean): Fields =>
  Object.fromEntries(Object.entries(fields).filter(([key, value]) => isKept(key, value)));

export const partOf = (value: Value | undefined): Fields => (typeof value === 'object' ? value : {});

export const valueAt = (fields: Fields, path: readonly string[]): Value | undefined =>
  path.reduce<Value | undefined>((value, key) => partOf(value)[key], fields);

export const isSame = (a: unknown, b: unknown): boolean => canonicalJson(a) === canonicalJson(b);

export function changesBetween(from: Value | undefined, to: Value | undefined, path: readonly string[] = []): Change[] {
  if (typeof from !== 'object' || typeof to !== 'object') return from === to ? [] : [{ path, from, to }];
  return Object.keys({ ...from, ...to }).flatMap((key) => changesBetween(from[key], to[key], [...path, key]));
}

/** Keys that exclude each other get the same name, such as a volume and a host path with one target. */
const slotOf = (key: string): string =>
  key
    .replace(/^(volumes|binds|scratch|tmpfs|files|secrets)\.\//, 'mount./')
    .replace(/^secrets\./, 'env.')
    .replace(/^imageHealth$/, 'health');

function applied(fields: Fields, { path: [key = '', ...path], to }: Change): Fields {
  const value = path.length === 0 ? to : applied(partOf(fields[key]), { path, to });
  return value === undefined ? filterFields(fields, (each) => each !== key) : { ...fields, [key]: value };
}

/** The three-way merge. Applies to `next` those overrides of `base` that concern nothing that has changed from `base` to `next`. */
export function mergeFields(base: Fields, next: Fields, overrides: readonly Change[]): Fields {
  const changed = changesBetween(base, next).map(({ path }) => path.map(slotOf));
  const isUntouched = (slots: readonly string[]) =>
    changed.every((other) => other.some((slot, depth) => slot !== (slots[depth] ?? slot)));
  return overrides.filter(({ path }) => isUntouched(path.map(slotOf))).reduce(applied, next);
}

/** Names a field for users. The name has no unit, because the value is shown with one. */
export const fieldNameOf = ({ path }: Pick<Change, 'path'>): string =>
  path.map((key) => key.replace(/^((?:rollout\.)?\w+?)(Bytes|Milli|Ms)$/, '$1')).join('.');
