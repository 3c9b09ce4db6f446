import createCompilers, { type BuildCompilerFromPool } from '@fastify/ajv-compiler';
import type { FastifySchemaCompiler } from 'fastify';

type NamedSchemas = Parameters<BuildCompilerFromPool>[0];
type Validate = ReturnType<FastifySchemaCompiler<object>>;

/**
 * Coercion is off because it would also apply to bodies, turning "3" into 3 and null into "". Validation stops at the first
 * error, because a malicious 1 MB body could otherwise produce a million of them.
 */
const customOptions = { coerceTypes: false, removeAdditional: false, allErrors: false, useDefaults: true } as const;

/**
 * Compiles a route's schema on its first request. By default Fastify compiles all schemas at startup, which takes a third of the
 * agent's start time, although most routes of most agents are never called.
 *
 * @param namedSchemas returns the schemas that others refer to. It is called on the first request.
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
