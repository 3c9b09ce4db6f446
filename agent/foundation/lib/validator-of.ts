import type { Static, TSchema } from 'typebox';
import { Compile } from 'typebox/compile';
import { Check, Errors } from 'typebox/value';

/**
 * Compiling a schema takes as long as interpreting it 30 to 50 times, which is over 100 ms for the union of all commands. So a schema is
 * interpreted until that has taken this long in total. The first deploy then compiles nothing, and a rarely used schema takes no memory.
 */
const COMPILE_AFTER_MS = 25;

/** Checks values against a schema. Its methods have the names of TypeBox's own validator. */
class Validator<S extends TSchema> {
  readonly #schema: S;
  #compiled: { Check(value: unknown): boolean } | undefined;
  #interpretedMs = 0;

  constructor(schema: S) {
    this.#schema = schema;
  }

  Check(value: unknown): value is Static<S> {
    if (this.#interpretedMs > COMPILE_AFTER_MS) this.#compiled ??= Compile(this.#schema);
    if (this.#compiled !== undefined) return this.#compiled.Check(value);
    const startMs = performance.now();
    const isValid = Check(this.#schema, value);
    this.#interpretedMs += performance.now() - startMs;
    return isValid;
  }

  Errors(value: unknown) {
    return Errors(this.#schema, value);
  }
}

const validators = new WeakMap<TSchema, Validator<TSchema>>();

/** Returns the validator of a schema. It prepares nothing before it is used. */
export function validatorOf<S extends TSchema>(schema: S): Validator<S> {
  const validator = validators.get(schema) ?? new Validator(schema);
  validators.set(schema, validator);
  return validator as Validator<S>;
}
