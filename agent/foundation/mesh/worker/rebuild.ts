import { isMessage } from '../../../../protocol/messages/template.ts';
import { Timestamp } from '../../../../protocol/schemas/foundation/common.ts';
import { CodedMessage } from '../../../../protocol/schemas/foundation/message.ts';

/** The keywords of JSON Schema that say which fields exist, and how large they are. */
export interface Shape {
  readonly $id?: string;
  readonly description?: string;
  readonly type?: string;
  readonly const?: unknown;
  readonly enum?: readonly unknown[];
  readonly anyOf?: readonly Shape[];
  readonly properties?: Readonly<Record<string, Shape>>;
  readonly required?: readonly string[];
  readonly patternProperties?: Readonly<Record<string, Shape>>;
  readonly items?: Shape | Shape[];
  readonly maxProperties?: number;
  readonly maxItems?: number;
  readonly maxLength?: number;
  readonly maximum?: number;
}

/** Values that replace those of the fields with the same names, at any depth. */
export type KnownFields = Readonly<Record<string, string>>;

/** The place where a value does not fit its schema. */
export class Misfit {
  pointer = '';

  under(key: string | number): Misfit {
    this.pointer = `/${key}${this.pointer}`;
    return this;
  }
}

/** The bounds of a field whose schema has none. A larger number is no valid `Date`. */
const defaults = { maxLength: 4_096, maxItems: 4_096, maximum: 8.64e15, keyLength: 256 };
const TIME = /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d{1,9})?(Z|[+-]\d\d:\d\d)$/;
const messageShape = CodedMessage as Shape;
const timeShape = Timestamp as Shape;

/**
 * Builds a new value from the fields that a schema names, each within its bounds. It follows the schema, so it never reads other
 * fields. Nothing fits a schema that allows anything. Patterns and minimums are left to the validator, which then sees only bounded input.
 *
 * @returns the value, or a `Misfit`
 */
export function rebuild(shape: Shape, value: unknown, known: KnownFields): unknown {
  if (shape.$id === messageShape.$id) return isMessage(value) ? structuredClone(value) : new Misfit();
  if (shape.const !== undefined) return value === shape.const ? value : new Misfit();
  if (shape.enum !== undefined) return shape.enum.includes(value) ? value : new Misfit();
  if (shape.anyOf !== undefined) return rebuildUnion(shape.anyOf, value, known);
  switch (shape.type) {
    case 'null':
      return value === null ? value : new Misfit();
    case 'boolean':
      return typeof value === 'boolean' ? value : new Misfit();
    case 'integer':
    case 'number':
      return typeof value === 'number' && Math.abs(value) <= (shape.maximum ?? defaults.maximum) ? value : new Misfit();
    case 'string':
      return typeof value === 'string' && isText(shape, value) ? value.toWellFormed() : new Misfit();
    case 'array':
      return Array.isArray(value) ? rebuildArray(shape, value, known) : new Misfit();
    case 'object':
      return isObject(value) ? rebuildObject(shape, value, known) : new Misfit();
    default:
      return new Misfit();
  }
}

/** `maxLength` counts code points, and each has at most two units. */
function isText({ maxLength = defaults.maxLength, description }: Shape, text: string): boolean {
  if (text.length > 2 * maxLength) return false;
  return description !== timeShape.description || (TIME.test(text) && !Number.isNaN(Date.parse(text)));
}

function rebuildUnion(variants: readonly Shape[], value: unknown, known: KnownFields): unknown {
  for (const variant of variants) {
    const rebuilt = rebuild(variant, value, known);
    if (!(rebuilt instanceof Misfit)) return rebuilt;
  }
  return new Misfit();
}

function rebuildArray({ items = {}, maxItems = defaults.maxItems }: Shape, list: unknown[], known: KnownFields) {
  if (list.length > maxItems) return new Misfit();
  const rebuilt: unknown[] = [];
  for (const [index, item] of list.entries()) {
    const result = rebuild(Array.isArray(items) ? (items[index] ?? {}) : items, item, known);
    if (result instanceof Misfit) return result.under(index);
    rebuilt.push(result);
  }
  return rebuilt;
}

function rebuildObject(shape: Shape, object: Record<string, unknown>, known: KnownFields) {
  const fields = shape.properties ? Object.entries(shape.properties) : fieldsOfMap(shape, Object.keys(object));
  if (fields === undefined) return new Misfit();
  const rebuilt: Record<string, unknown> = {};
  for (const [key, inner] of fields) {
    if (object[key] === undefined && !shape.required?.includes(key)) continue;
    const isKnown = shape.properties !== undefined && Object.hasOwn(known, key);
    const result = isKnown ? known[key] : rebuild(inner, object[key], known);
    // A key of a map is the sender's text, and the pointer ends up in the audit log.
    if (result instanceof Misfit) return result.under(shape.properties ? key : '*');
    rebuilt[key] = result;
  }
  return rebuilt;
}

function fieldsOfMap({ patternProperties = {}, maxProperties = defaults.maxItems }: Shape, keys: readonly string[]) {
  const [inner = {}] = Object.values(patternProperties);
  const isKey = (key: string) => key.length <= defaults.keyLength && key.isWellFormed() && key !== '__proto__';
  return keys.length <= maxProperties && keys.every(isKey) ? keys.map((key) => [key, inner] as const) : undefined;
}

const isObject = (value: unknown): value is Record<string, unknown> =>
  typeof value === 'object' && value !== null && !Array.isArray(value);
