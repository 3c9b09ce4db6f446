import type { TSchema } from 'typebox';
import { Check } from 'typebox/value';
import { featureOf } from './features.ts';

/** The JSON Schema keywords through which our schemas nest. */
interface Nested {
  readonly anyOf?: readonly TSchema[];
  readonly allOf?: readonly TSchema[];
  readonly items?: TSchema;
  readonly properties?: Readonly<Record<string, TSchema>>;
  readonly patternProperties?: Readonly<Record<string, TSchema>>;
  readonly additionalProperties?: TSchema | boolean;
}

const marked = new WeakMap<object, boolean>();

function hasMark(schema: unknown): schema is TSchema & Nested {
  if (typeof schema !== 'object' || schema === null) return false;
  const found = marked.get(schema) ?? (featureOf(schema) !== undefined || Object.values(schema).some(hasMark));
  marked.set(schema, found);
  return found;
}

/** Returns the features that a valid value uses, according to the `requiresFeature` marks in its schema. Names may repeat. */
export function featuresUsed(schema: TSchema | boolean | undefined, value: unknown): readonly string[] {
  if (value === undefined || !hasMark(schema)) return [];
  const { anyOf = [], allOf = [], items, properties, patternProperties = {}, additionalProperties } = schema;
  const fields = typeof value === 'object' && value !== null ? Object.entries(value) : [];
  const others = items ?? Object.values(patternProperties)[0] ?? additionalProperties;
  return [
    featureOf(schema) ?? [],
    ...[anyOf.find((member) => Check(member, value)), ...allOf].map((member) => featuresUsed(member, value)),
    ...fields.map(([name, field]) => featuresUsed(properties?.[name] ?? others, field)),
  ].flat();
}
