import { globSync, readFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { expect, it } from 'vitest';
import { withoutUpgradeStep } from '../../framework/upgrade-steps.ts';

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

/** A field of an operation, such as `POST /v1/stacks`, or of a named schema. */
interface Place {
  readonly owner: string;
  readonly direction: Direction;
  readonly path: readonly string[];
}

const fieldOf = (place: Place, name: string): Place => ({ ...place, path: [...place.path, name] });

function describeChange({ owner, direction, path }: Place, change: string): string {
  const field = path.length === 0 ? '' : `, field \`${path.at(-1)}\``;
  return `\`${owner}\`${field} (${[direction, ...path].join(' > ')}) ${change}`;
}

/** Lists what a client of the released API would miss in the current one. */
function breakingChanges(released: Api, current: Api): string[] {
  const nameOf = (schema: Schema) => schema.$ref?.split('/').at(-1);
  const resolve = (api: Api, schema: Schema) => api.components?.schemas[nameOf(schema) ?? ''] ?? schema;
  const compared = new Set<string>();

  function compare(from: Schema, to: Schema, usedAt: Place): string[] {
    // Named schemas can contain themselves.
    const name = nameOf(from);
    const pair = `${usedAt.direction} ${from.$ref} ${to.$ref}`;
    if (name !== undefined && compared.has(pair)) return [];
    compared.add(pair);
    const place = name === undefined ? usedAt : { ...usedAt, owner: name, path: [] };
    const old = resolve(released, from);
    const now = resolve(current, to);
    if (old.anyOf !== undefined) return old.anyOf.flatMap((each) => compare(each, now, place));
    if (now.anyOf !== undefined)
      return now.anyOf.some((each) => compare(old, each, place).length === 0)
        ? []
        : [describeChange(place, 'has lost a variant')];
    if (old.type !== now.type) return [describeChange(place, 'has another type')];
    if (now.enum && !old.enum?.every((value) => now.enum?.includes(value)))
      return [describeChange(place, 'has lost a value')];
    if (old.items !== undefined) return compare(old.items, now.items ?? {}, place);
    return compareFields(old, now, place);
  }

  function compareFields(old: Schema, now: Schema, place: Place): string[] {
    const isRequest = place.direction === 'request';
    const [more, fewer] = isRequest ? [old, now] : [now, old];
    const changed = (fewer.required ?? []).filter((name) => !more.required?.includes(name));
    return [
      ...changed.map((name) =>
        describeChange(fieldOf(place, name), `has become ${isRequest ? 'required' : 'optional'}`),
      ),
      ...Object.entries(old.properties ?? {}).flatMap(([name, field]) => {
        const next = now.properties?.[name];
        const inner = fieldOf(place, name);
        return next === undefined ? describeChange(inner, 'is gone') : compare(field, next, inner);
      }),
    ];
  }

  return Object.entries(released.paths).flatMap(([path, methods]) =>
    Object.entries(methods).flatMap(([method, operation]) => {
      const owner = `${method.toUpperCase()} ${path}`;
      const next = current.paths[path]?.[method];
      if (next === undefined) return `\`${owner}\` is gone`;
      return (['request', 'response'] as const).flatMap((direction) =>
        compare(partsOf(operation)[direction], partsOf(next)[direction], { owner, direction, path: [] }),
      );
    }),
  );
}

it.each(globSync('test/released-data/*/openapi.json.gz', { cwd: ROOT }))(
  'keeps all that %s has, or the changelog gives the upgrade step',
  (file) => {
    const released: Api = JSON.parse(gunzipSync(readFileSync(join(ROOT, file))).toString());
    const current: Api = JSON.parse(readFileSync(join(ROOT, 'protocol/openapi.json'), 'utf8'));
    expect(Object.keys(released.paths).length).toBeGreaterThan(100);
    expect(withoutUpgradeStep(breakingChanges(released, current), basename(dirname(file)))).toEqual([]);
  },
);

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
  [
    'a removed field',
    'response',
    objectOf({ name: text }, ['name']),
    ['`colour` (response > 200 > application/json > colour) is gone'],
  ],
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

it('names a change of a shared schema once, by the name of that schema', () => {
  const get = { responses: { 200: { content: { 'application/json': { schema: { $ref: '#/schemas/Paint' } } } } } };
  const apiOf = (schema: Schema): Api => ({
    paths: { '/v1/paint': { get }, '/v1/primer': { get } },
    components: { schemas: { Paint: schema } },
  });
  expect(breakingChanges(apiOf(before), apiOf(objectOf({ name: text }, ['name'])))).toEqual([
    '`Paint`, field `colour` (response > colour) is gone',
  ]);
});
