import type { TSchema } from 'typebox';
import { validatorOf } from '../../agent/foundation/lib/validator-of.ts';
import type { Sample } from '../../test/framework/released-data.ts';

/** The keywords of JSON Schema that decide which forms a value can take. */
interface Schema {
  readonly anyOf?: readonly Schema[];
  readonly allOf?: readonly Schema[];
  readonly enum?: readonly unknown[];
  readonly items?: Schema;
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly patternProperties?: Readonly<Record<string, Schema>>;
  readonly required?: readonly string[];
}

/** Names the parts of a schema that a value uses: each field, each optional field that it lacks, and each member of a union. */
function partsUsed(schema: Schema, value: unknown, path = ''): string[] {
  const { anyOf, allOf, items, properties = {}, patternProperties = {}, required = [] } = schema;
  if (allOf !== undefined) return allOf.flatMap((each) => partsUsed(each, value, path));
  if (anyOf !== undefined) {
    const index = anyOf.findIndex((member) => validatorOf(member as TSchema).Check(value));
    return partsUsed(anyOf[index] ?? {}, value, `${path}|${index}`);
  }
  if (schema.enum !== undefined) return [`${path}=${value}`];
  if (Array.isArray(value)) return [path, ...value.flatMap((item) => partsUsed(items ?? {}, item, `${path}[]`))];
  if (typeof value !== 'object' || value === null) return [path];
  const [ofEntries] = Object.values(patternProperties);
  // The input of an operation has a schema of its own.
  if (ofEntries === undefined && Object.keys(properties).length === 0)
    return [`${path} with ${Object.keys(value).sort()}`];
  const present = Object.entries(value).flatMap(([name, field]) => {
    const declared = properties[name];
    return declared ? partsUsed(declared, field, `${path}.${name}`) : partsUsed(ofEntries ?? {}, field, `${path}.*`);
  });
  const absent = Object.keys(properties).filter((name) => !required.includes(name) && !(name in value));
  return [path, ...present, ...absent.map((name) => `${path} without ${name}`)];
}

/** Returns few and small candidates that use every part of the schema which any candidate uses, but none of the `kept` samples. */
export function chooseSamples(schema: Schema, kept: readonly Sample[], candidates: readonly Sample[]): Sample[] {
  let covered = new Set(kept.flatMap(({ value }) => partsUsed(schema, value)));
  let open = candidates.map((sample) => ({
    sample,
    parts: new Set(partsUsed(schema, sample.value)),
    sizeBytes: JSON.stringify(sample).length,
  }));
  const chosen: Sample[] = [];
  for (;;) {
    open = open
      .map((each) => ({ ...each, parts: each.parts.difference(covered) }))
      .filter(({ parts }) => parts.size > 0);
    const [best] = open.toSorted((a, b) => b.parts.size / b.sizeBytes - a.parts.size / a.sizeBytes);
    if (best === undefined) return chosen;
    chosen.push(best.sample);
    covered = best.parts;
  }
}
