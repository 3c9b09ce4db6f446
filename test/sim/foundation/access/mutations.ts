import * as fc from 'fast-check';
import openApi from '../../../../protocol/openapi.json' with { type: 'json' };
import { VICTIM } from './api-scenario.ts';

/** The part of JSON Schema that the OpenAPI document uses. */
export interface Schema {
  readonly $ref?: string;
  readonly type?: string;
  readonly const?: unknown;
  readonly enum?: readonly unknown[];
  readonly anyOf?: readonly Schema[];
  readonly pattern?: string;
  readonly minLength?: number;
  readonly maxLength?: number;
  readonly minimum?: number;
  readonly maximum?: number;
  readonly items?: Schema;
  readonly minItems?: number;
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly required?: readonly string[];
  readonly additionalProperties?: Schema | boolean;
}

export interface Mutation {
  /** The JSON pointer of the one value that was corrupted. */
  readonly pointer: string;
  readonly corrupt: unknown;
  readonly value: unknown;
}

const named = openApi.components.schemas as unknown as Record<string, Schema>;
const resolve = (schema: Schema): Schema => named[schema.$ref?.split('/').at(-1) ?? ''] ?? schema;

/** Values that also pass the checks behind the schemas. The first one that fits a pattern is used. */
const PLAUSIBLE = [
  VICTIM,
  '/srv/x',
  'NAME',
  'a=1',
  '10.9.0.1',
  '10.9.0.0/24',
  'https://a.test/',
  'a.test',
  '1',
  'SIGHUP',
];
const BY_FIELD: Readonly<Record<string, string>> = {
  image: 'test:1',
  expression: '@daily',
  target: '/srv/x',
  path: '/srv/x',
};
const SUFFIXES = ['\ud800', '\0', '\r\n x', '"\';{}$(x)\\%', '/../..', '\u202e😀'];

/** Arbitrary strings that match each pattern of the API. fast-check supports no lookaheads. */
const samples = new Map<string, string[]>();
for (const [quoted] of JSON.stringify(openApi).matchAll(/(?<="pattern":)"(\\.|[^"\\])*"/g)) {
  const pattern: string = JSON.parse(quoted);
  if (samples.has(pattern) || /\(\?<?[!=]|\\p/.test(pattern)) continue;
  samples.set(pattern, await fc.sample(fc.stringMatching(new RegExp(pattern)), { numRuns: 2, seed: 1 }));
}

const matching = ({ pattern = '' }: Schema): string[] => samples.get(pattern) ?? [];

/** Builds the smallest value that a schema accepts. */
export function validValue(reference: Schema, field = ''): unknown {
  const schema = resolve(reference);
  const { type, anyOf, properties = {}, required = [], items = {}, pattern = '', minLength = 0 } = schema;
  if (schema.const !== undefined) return schema.const;
  if (schema.enum !== undefined) return schema.enum[0];
  if (anyOf?.[0] !== undefined) return validValue(anyOf[0], field);
  if (type === 'object')
    return Object.fromEntries(required.map((key) => [key, validValue(properties[key] ?? {}, key)]));
  if (type === 'array') return Array.from({ length: schema.minItems ?? 0 }, () => validValue(items));
  if (type === 'integer' || type === 'number') return Math.max(1, schema.minimum ?? 1);
  if (type === 'boolean') return true;
  const candidates = [BY_FIELD[field] ?? VICTIM, ...PLAUSIBLE].map((text) => text.padEnd(minLength, 'a'));
  return candidates.find((text) => new RegExp(pattern, 'u').test(text)) ?? matching(schema)[0] ?? VICTIM;
}

/** Most of these still fit the schema, so that they reach the code behind it. */
function corruptions(schema: Schema, valid: unknown): unknown[] {
  const { type, minimum = -1, maximum = Number.MAX_SAFE_INTEGER, maxLength = 300_000 } = schema;
  if (schema.enum !== undefined) return [...schema.enum];
  if (type === 'integer') return [minimum, maximum, 1e308];
  if (type === 'number') return [minimum, maximum, 1e308, Number.MIN_VALUE];
  if (type === 'boolean') return [true, false];
  if (type === 'array') return [[], Array(2).fill(validValue(schema.items ?? {}))];
  if (type === 'object' || type === 'null') return [{}, null];
  const text = String(valid);
  const long = [
    text.padEnd(maxLength, text.at(-1)),
    text + '😀'.repeat(Math.max(0, Math.min(maxLength, 100_000) - text.length)),
  ];
  return ['', 'constructor', ...SUFFIXES.map((suffix) => text + suffix), ...long, ...matching(schema)];
}

/** Yields copies of a valid value, each with one corrupt value or key. It visits every optional field and every member of a union. */
export function* mutationsOf(reference: Schema, example: unknown, field = ''): Generator<Mutation> {
  const schema = resolve(reference);
  if (schema.anyOf !== undefined) {
    for (const [at, member] of schema.anyOf.entries())
      yield* mutationsOf(member, at === 0 ? example : undefined, field);
    return;
  }
  const valid = example ?? validValue(schema, field);
  for (const corrupt of corruptions(schema, valid)) yield { pointer: '', corrupt, value: corrupt };
  const fields: Record<string, unknown> = Object(valid);
  const { items, properties, additionalProperties: entry } = schema;
  const children: Record<string, Schema> = items ? { 0: items } : { ...properties };
  if (typeof entry === 'object') {
    const key = Object.keys(fields)[0] ?? 'key';
    children[key] = entry;
    for (const corrupt of ['__proto__', ...corruptions({ maxLength: 10_000 }, key)])
      yield { pointer: '/KEY', corrupt, value: { [String(corrupt)]: fields[key] ?? validValue(entry) } };
  }
  for (const [key, child] of Object.entries(children))
    for (const { pointer, corrupt, value } of mutationsOf(child, fields[key], key))
      yield { pointer: `/${key}${pointer}`, corrupt, value: items ? [value] : { ...fields, [key]: value } };
}
