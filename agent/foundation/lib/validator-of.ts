import type { TProperties, TSchema } from 'typebox';
import { Compile, type Validator } from 'typebox/compile';

const validators = new WeakMap<TSchema, Validator>();

/** Returns the validator of a schema. Call it where the value is checked: it compiles on first use, and most schemas are never used. */
export function validatorOf<S extends TSchema>(schema: S): Validator<TProperties, S> {
  const validator = validators.get(schema) ?? Compile(schema);
  validators.set(schema, validator);
  return validator as Validator<TProperties, S>;
}
