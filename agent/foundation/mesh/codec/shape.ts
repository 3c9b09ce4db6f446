import type Type from 'typebox';
import { Refine, Unsafe } from 'typebox';
import { validatorOf } from '../../lib/validator-of.ts';

/** Returns the schema for a byte array of at most `maxBytes`. */
export const bytes = (maxBytes: number) =>
  Refine(Unsafe<Uint8Array>({}), (value) => value instanceof Uint8Array && value.length <= maxBytes);

/**
 * Creates a function that converts a decoded protobuf message to a plain value of the schema's type, or to undefined if
 * it does not match. Fields that are not in the schema are dropped. Missing scalars get protobuf's defaults, and
 * missing optional fields stay missing. Byte arrays are copied, because the decoder's views would keep the whole frame
 * in memory.
 */
export function shape<S extends Type.TSchema>(schema: S): (message: unknown) => Type.Static<S> | undefined {
  return (message) => {
    const value = take(schema, message);
    return validatorOf(schema).Check(value) ? value : undefined;
  };
}

function take(schema: unknown, value: unknown): unknown {
  if (value instanceof Uint8Array) return new Uint8Array(value);
  if (!isObject(schema) || !isObject(value)) return value;
  if (Array.isArray(value)) return value.map((item) => take(schema.items, item));
  if (!isObject(schema.properties)) return { ...value };
  const taken: Record<string, unknown> = {};
  for (const [key, inner] of Object.entries(schema.properties)) {
    const item = value[key];
    if (item !== undefined && item !== null) taken[key] = take(inner, item);
  }
  return taken;
}

const isObject = (value: unknown): value is Record<string, unknown> => typeof value === 'object' && value !== null;
