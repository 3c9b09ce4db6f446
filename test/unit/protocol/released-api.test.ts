import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { expect, it } from 'vitest';

// See docs/reference/compatibility.md.

const ROOT = join(import.meta.dirname, '../../..');

interface Schema {
  readonly $ref?: string;
  readonly type?: string;
  readonly enum?: readonly unknown[];
  readonly anyOf?: readonly Schema[];
  readonly items?: Schema;
  readonly required?: readonly string[];
  readonly properties?: Readonly<Record<string, Schema>>;
}
type Body = { readonly content?: Readonly<Record<string, { readonly schema?: Schema }>> };
interface Operation {
  readonly parameters?: readonly { readonly name: string; readonly required?: boolean; readonly schema: Schema }[];
  readonly requestBody?: Body;
  readonly responses?: Readonly<Record<string, Body>>;
}
interface Api {
  readonly paths: Readonly<Record<string, Readonly<Record<string, Operation>>>>;
  readonly components?: { readonly schemas: Readonly<Record<string, Schema>> };
}
type Direction = 'request' | 'response';

const objectOf = (properties: Record<string, Schema>, required: readonly string[]): Schema => ({
  properties,
  required,
});
const schemaOf = ({ content = {} }: Body = {}): Schema =>
  objectOf(Object.fromEntries(Object.entries(content).map(([type, { schema = {} }]) => [type, schema])), []);

function partsOf({ parameters = [], requestBody, responses = {} }: Operation): Record<Direction, Schema> {
  const inputs = Object.fromEntries(parameters.map(({ name, schema }) => [name, schema]));
  const required = parameters.flatMap(({ name, required }) => (required ? name : []));
  const outputs = Object.fromEntries(Object.entries(responses).map(([status, body]) => [status, schemaOf(body)]));
  return { request: objectOf({ ...inputs, body: schemaOf(requestBody) }, required), response: objectOf(outputs, []) };
}

/** Lists what a client of the released API would miss in the current one. */
function breakingChanges(released: Api, current: Api): string[] {
  const resolve = (api: Api, schema: Schema) => api.components?.schemas[schema.$ref?.split('/').at(-1) ?? ''] ?? schema;
  const compared = new Set<string>();

  function compare(from: Schema, to: Schema, direction: Direction, path: string): string[] {
    // Named schemas can contain themselves.
    const pair = `${direction} ${from.$ref} ${to.$ref}`;
    if (from.$ref !== undefined && compared.has(pair)) return [];
    compared.add(pair);
    const old = resolve(released, from);
    const now = resolve(current, to);
    if (old.anyOf !== undefined) return old.anyOf.flatMap((each) => compare(each, now, direction, path));
    if (now.anyOf !== undefined)
      return now.anyOf.some((each) => compare(old, each, direction, path).length === 0)
        ? []
        : [`${path} has lost a variant`];
    if (old.type !== now.type) return [`${path} has another type`];
    if (now.enum && !old.enum?.every((value) => now.enum?.includes(value))) return [`${path} has lost a value`];
    if (old.items !== undefined) return compare(old.items, now.items ?? {}, direction, `${path}[]`);
    return compareFields(old, now, direction, path);
  }

  function compareFields(old: Schema, now: Schema, direction: Direction, path: string): string[] {
    const [more, fewer] = direction === 'request' ? [old, now] : [now, old];
    const changed = (fewer.required ?? []).filter((name) => !more.required?.includes(name));
    return [
      ...changed.map((name) => `${path}.${name} has become ${direction === 'request' ? 'required' : 'optional'}`),
      ...Object.entries(old.properties ?? {}).flatMap(([name, field]) => {
        const next = now.properties?.[name];
        return next === undefined ? `${path}.${name} is gone` : compare(field, next, direction, `${path}.${name}`);
      }),
    ];
  }

  return Object.entries(released.paths).flatMap(([path, methods]) =>
    Object.entries(methods).flatMap(([method, operation]) => {
      const next = current.paths[path]?.[method];
      if (next === undefined) return `${method} ${path} is gone`;
      return (['request', 'response'] as const).flatMap((direction) =>
        compare(partsOf(operation)[direction], partsOf(next)[direction], direction, `${method} ${path} ${direction}`),
      );
    }),
  );
}

it.each(globSync('test/released-data/*/openapi.json.gz', { cwd: ROOT }))('keeps all that %s has', (file) => {
  const released: Api = JSON.parse(gunzipSync(readFileSync(join(ROOT, file))).toString());
  expect(Object.keys(released.paths).length).toBeGreaterThan(100);
  expect(breakingChanges(released, JSON.parse(readFileSync(join(ROOT, 'protocol/openapi.json'), 'utf8')))).toEqual([]);
});

const text = { type: 'string' };
const colour = {
  anyOf: [
    { ...text, enum: ['red'] },
    { ...text, enum: ['blue'] },
  ],
};
const before = objectOf({ name: text, colour }, ['name']);

it.each<[string, Direction, Schema, string[]]>([
  ['a new optional field', 'request', objectOf({ name: text, colour, size: text }, ['name']), []],
  ['a new required field', 'request', objectOf({ name: text, colour, size: text }, ['name', 'size']), ['required']],
  ['a new field', 'response', objectOf({ name: text, colour, size: text }, ['name', 'size']), []],
  ['a field that has become optional', 'response', objectOf({ name: text, colour }, []), ['optional']],
  ['a removed field', 'response', objectOf({ name: text }, ['name']), ['colour is gone']],
  ['another type', 'request', objectOf({ name: { type: 'number' }, colour }, ['name']), ['another type']],
  ['a removed value', 'request', objectOf({ name: text, colour: { ...text, enum: ['red'] } }, ['name']), ['a value']],
])('judges %s in a %s', (_change, direction, after, expected) => {
  const apiOf = (schema: Schema): Api => {
    const body = { content: { 'application/json': { schema } } };
    return {
      paths: { '/v1/paint': { post: direction === 'request' ? { requestBody: body } : { responses: { 200: body } } } },
    };
  };
  expect(breakingChanges(apiOf(before), apiOf(after))).toEqual(expected.map((end) => expect.stringContaining(end)));
});
