import { isDeepStrictEqual } from 'node:util';
import { notationOf, withoutUnit } from '../../../protocol/resources/notation.ts';
import { hasCode } from '../cli-error.ts';
import { type Kind, type Live, STORED, type TextRule, type Values } from './kind.ts';
import type { Mesh } from './mesh.ts';

/** The parts of a JSON Schema that decide how a value is written. */
export interface Schema {
  readonly type?: string;
  readonly anyOf?: readonly Schema[];
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly patternProperties?: Readonly<Record<string, Schema>>;
  readonly items?: Schema;
  readonly required?: readonly string[];
  readonly enum?: readonly unknown[];
  readonly description?: string;
}

/** The keys of mappings and the indexes of lists that lead to a value. */
export type Path = readonly (string | number)[];

export const isMapping = (value: unknown): value is Values =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

export const variantsOf = (schema: Schema): Schema[] => schema.anyOf?.flatMap(variantsOf) ?? [schema];

/** Returns what a schema, or any member of a union, says about the parts of a value. `properties` is absent for a map. */
export function partsOfSchema(schema: Schema) {
  const variants = variantsOf(schema);
  const fields = variants.flatMap(({ properties = {} }) => Object.entries(properties));
  const properties = [...Map.groupBy(fields, ([name]) => name)].map(([name, all]): [string, Schema] => [
    name,
    { anyOf: all.map(([, each]) => each) },
  ]);
  const items = variants.flatMap((each) => each.items ?? Object.values(each.patternProperties ?? {}));
  return {
    properties: variants.some((each) => each.properties) ? new Map(properties) : undefined,
    item: { anyOf: items },
  };
}

/** Returns the notation of a field whose name ends with a unit. */
export const quantityOf = (name: string) => (withoutUnit(name) === name ? undefined : notationOf(name, { schema: {} }));

export function ruleAt({ texts = {} }: Kind, path: Path): TextRule | undefined {
  const keys = path.filter((key) => typeof key === 'string');
  return Object.entries(texts).find(([pattern]) => {
    const parts = pattern.split('.');
    return (
      parts.length <= keys.length && parts.every((part, index) => ['*', keys.at(index - parts.length)].includes(part))
    );
  })?.[1];
}

/** Copies a value with other texts, numbers and flags. One that becomes undefined is left out. */
export function mapLeaves<T>(value: T, change: (leaf: unknown, path: Path) => unknown, path: Path = []): T {
  if (Array.isArray(value)) return value.map((item, index) => mapLeaves(item, change, [...path, index])) as T;
  if (!isMapping(value)) return change(value, path) as T;
  const entries = Object.entries(value).map(([key, part]) => [key, mapLeaves(part, change, [...path, key])]);
  return Object.fromEntries(entries.filter(([, part]) => part !== undefined));
}

/** Lists the texts, numbers and flags of a value. */
export function leavesOf(value: unknown): { readonly leaf: unknown; readonly path: Path }[] {
  const found: { leaf: unknown; path: Path }[] = [];
  mapLeaves(value, (leaf, path) => found.push({ leaf, path }));
  return found;
}

export const partAt = (value: unknown, key: string | number): unknown =>
  Object.hasOwn(Object(value), key) ? Object(value)[key] : undefined;

/** Names the steps of a path. An item of a list has its `name` or `path`, so that the order of the list does not matter. */
export function labelsOf(value: unknown, [key, ...rest]: Path): string[] {
  if (key === undefined) return [];
  const part = partAt(value, key);
  const label = typeof key === 'string' ? key : String(partAt(part, 'name') ?? partAt(part, 'path') ?? '');
  return [label, ...labelsOf(part, rest)];
}

/** Returns the part of a value that `labelsOf` has named. */
export const valueAt = (value: unknown, labels: readonly string[]): unknown =>
  labels.reduce(
    (whole, label) =>
      Array.isArray(whole) ? whole.find((_, index) => labelsOf(whole, [index])[0] === label) : partAt(whole, label),
    value,
  );

const isEmpty = (value: unknown): boolean => isMapping(value) && Object.keys(value).length === 0;

/** An empty mapping is the same as none. */
export const isSameSetting = (a: unknown, b: unknown): boolean =>
  isDeepStrictEqual(isEmpty(a) ? undefined : a, isEmpty(b) ? undefined : b);

/** Returns the parts of a value that its schema has, in a stable order and without empty maps. */
function trim(value: unknown, schema: Schema): unknown {
  const { properties, item } = partsOfSchema(schema);
  if (Array.isArray(value)) return value.map((each) => trim(each, item));
  if (!isMapping(value)) return value;
  const entries = [...(properties?.keys() ?? Object.keys(value).sort())].map((key) => [
    key,
    trim(partAt(value, key), properties?.get(key) ?? item),
  ]);
  return Object.fromEntries(entries.filter(([, part]) => part !== undefined && !isEmpty(part)));
}

export const trimmed = ({ schema }: Pick<Kind, 'schema'>, values: Values): Values => trim(values, schema) as Values;

/** Returns what an export has of an entry, or undefined if it has nothing to say. */
export function exportedValues(kind: Kind, { values, only, overridden = [] }: Live): Values | undefined {
  const isSet = (name: string) => kind.exportsResets || !isSameSetting(values[name], kind.resets?.[name]);
  const entries = Object.entries(values).filter(([name]) => isSet(name) && (only?.includes(name) ?? true));
  for (const name of overridden) {
    const value = values[name] ?? kind.resets?.[name];
    if (value !== undefined && !isEmpty(value) && entries.every(([key]) => key !== name)) entries.push([name, value]);
  }
  return entries.length === 0 && (only || kind.isImplicit) ? undefined : Object.fromEntries(entries);
}

/** The API gives a guest this in place of a text. */
export const isHidden = ({ values }: Live): boolean => leavesOf(values).some(({ leaf }) => leaf === '(hidden)');

export const withoutStored = <T>(values: T): T => mapLeaves(values, (leaf) => (leaf === STORED ? undefined : leaf));

/** Returns the entries of a kind, or undefined if the caller may not list them. */
export async function readEntries(kind: Kind, mesh: Mesh): Promise<Live[] | undefined> {
  try {
    const found = (await kind.read(mesh)).map((live) => ({ ...live, values: trimmed(kind, live.values) }));
    return found.sort((a, b) => (a.names.join(' ') < b.names.join(' ') ? -1 : 1));
  } catch (error) {
    if (hasCode(error, 'forbidden')) return undefined;
    throw error;
  }
}
