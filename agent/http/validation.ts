import createCompilers, { type BuildCompilerFromPool } from '@fastify/ajv-compiler';
import type { FastifySchemaCompiler } from 'fastify';

type NamedSchemas = Parameters<BuildCompilerFromPool>[0];
type Validate = ReturnType<FastifySchemaCompiler<object>>;

/**
 * Coercion would turn "3" into 3 and null into "" in bodies too. Faults come one at a time: collecting all of them would let
 * one hostile megabyte grow into a million of them.
 */
const customOptions = { coerceTypes: false, removeAdditional: false, allErrors: false, useDefaults: true } as const;

/**
 * Compiles the schema of a request when the first one comes. Fastify by itself compiles those of all routes at the start: a
 * third of the time that an agent needs to start, and most routes of most agents are never called.
 *
 * @param namedSchemas those that others refer to; asked for by the first request
 */
export function lazyValidation(namedSchemas: () => Record<string, unknown>): FastifySchemaCompiler<object> {
  let compile: ReturnType<BuildCompilerFromPool> | undefined;
  return ({ schema }) => {
    let compiled: Validate | undefined;
    const validate: Validate = (data) => {
      compile ??= createCompilers()(namedSchemas() as NamedSchemas, { customOptions });
      compiled ??= compile({ schema }) as Validate;
      const isValid = compiled(data);
      validate.errors = compiled.errors ?? null;
      return isValid;
    };
    return validate;
  };
}
