import type { TSchema } from 'typebox';
import { StackName } from '../../../../protocol/schemas/foundation/common.ts';

/** The parts of a JSON schema that lead to its fields. */
interface Schema {
  readonly type?: string;
  readonly title?: string;
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly patternProperties?: Readonly<Record<string, Schema>>;
  readonly items?: Schema | readonly Schema[];
  readonly anyOf?: readonly Schema[];
  readonly allOf?: readonly Schema[];
}

/** Stands for every item of an array or a map in a path. */
const EACH = '*';
const cache = new WeakMap<TSchema, readonly (readonly string[])[]>();

function pathsIn(schema: Schema, path: readonly string[]): (readonly string[])[] {
  const { type, title, properties = {}, patternProperties = {}, items = [], anyOf = [], allOf = [] } = schema;
  if (type === 'string') return path.at(-1) === 'stack' || title === (StackName as Schema).title ? [path] : [];
  return [
    ...Object.entries(properties).flatMap(([name, field]) => pathsIn(field, [...path, name])),
    ...[items, Object.values(patternProperties)].flat().flatMap((item) => pathsIn(item, [...path, EACH])),
    ...[...anyOf, ...allOf].flatMap((member) => pathsIn(member, path)),
  ];
}

/** Returns the paths of the fields that name a stack: those that the schema calls `stack`, and those of the type `StackName`. */
export function stackFieldsOf(schema: TSchema): readonly (readonly string[])[] {
  const paths = cache.get(schema) ?? [...new Map(pathsIn(schema, []).map((path) => [path.join(), path])).values()];
  cache.set(schema, paths);
  return paths;
}

function mapAt(value: unknown, [name, ...rest]: readonly string[], map: (stack: string) => string): unknown {
  if (name === undefined) return typeof value === 'string' ? map(value) : value;
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return name === EACH ? value.map((item) => mapAt(item, rest, map)) : value;
  return Object.fromEntries(
    Object.entries(value).map(([key, field]) => [key, name === EACH || name === key ? mapAt(field, rest, map) : field]),
  );
}

/** Returns a copy of a value in which `map` has replaced each field that names a stack. The value need not be valid. */
export const mapStackFields = <T>(schema: TSchema, value: T, map: (stack: string) => string): T =>
  stackFieldsOf(schema).reduce((mapped, path) => mapAt(mapped, path, map) as T, value);
