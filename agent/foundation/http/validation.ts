import createCompilers, { type BuildCompilerFromPool } from '@fastify/ajv-compiler';
import type { FastifySchemaCompiler } from 'fastify';
import { mergeErrors } from './validation-error.ts';

type NamedSchemas = Parameters<BuildCompilerFromPool>[0];
type Validate = ReturnType<FastifySchemaCompiler<object>>;

/**
 * Coercion is off because it would also apply to bodies, turning "3" into 3 and null into "". Validation stops at the first
 * error, because a malicious 1 MB body could otherwise produce a million of them.
 */
const customOptions = { coerceTypes: false, removeAdditional: false, allErrors: false, useDefaults: true } as const;
/** Checking the schemas and optimizing the code would be two thirds of the time of a route's first request. A test checks all schemas. */
const compileOptions = { validateSchema: false, code: { optimize: false } } as const;
/** An invalid body up to this length is validated again, to report all its invalid fields. */
const FULL_REPORT_LENGTH_MAX = 8_192;

function isSmall(body: unknown): boolean {
  try {
    return JSON.stringify(body ?? null).length <= FULL_REPORT_LENGTH_MAX;
  } catch {
    return false; // It is nested too deeply.
  }
}

/**
 * Compiles a route's schema on its first request. By default Fastify compiles all schemas at startup, which takes a third of the
 * agent's start time, although most routes of most agents are never called.
 *
 * @param namedSchemas returns the schemas that others refer to. It is called on the first request.
 */
export function lazyValidation(namedSchemas: () => Record<string, unknown>): FastifySchemaCompiler<object> {
  const compilerFor = (allErrors: boolean) => {
    let compile: ReturnType<BuildCompilerFromPool> | undefined;
    return (schema: object) => {
      compile ??= createCompilers()(namedSchemas() as NamedSchemas, {
        customOptions: { ...customOptions, ...compileOptions, allErrors, verbose: allErrors },
      });
      return compile({ schema }) as Validate;
    };
  };
  const compileFirst = compilerFor(false);
  const compileAll = compilerFor(true);
  return ({ schema, httpPart }) => {
    let first: Validate | undefined;
    let all: Validate | undefined;
    const validate: Validate = (data) => {
      first ??= compileFirst(schema);
      const isValid = first(data);
      validate.errors = first.errors ?? null;
      if (!isValid && httpPart === 'body' && isSmall(data)) {
        all ??= compileAll(schema);
        all(data);
        validate.errors = mergeErrors(first.errors ?? [], all.errors ?? []);
      }
      return isValid;
    };
    return validate;
  };
}
