import Type from 'typebox';
import { Errors } from 'typebox/value';
import { type Detail, toDetail } from '../../../../protocol/messages/message.ts';
import { Name, type Problem } from '../../../../protocol/schemas/foundation/common.ts';
import { DeployRequest } from '../../../../protocol/schemas/workloads/app.ts';
import { readRouteEntry } from '../../../../protocol/traffic/route-settings.ts';

/** Validation errors by JSON pointer into the request. The stack and app names use `/stack` and `/app`. */
export type FieldErrors = ReadonlyMap<string, string>;

const ERRORS_MAX = 20;

/** Routes are sent separately, and `readRouteEntry` validates each of them. */
const RequestWithRoutes = Type.Object(
  { ...DeployRequest.properties, routes: Type.Optional(Type.Array(Type.Unknown())) },
  { additionalProperties: false },
);

const routesOf = (request: unknown): readonly unknown[] =>
  typeof request === 'object' && request !== null && 'routes' in request && Array.isArray(request.routes)
    ? request.routes
    : [];

type SchemaError = ReturnType<typeof Errors>[number];

/** Validates a request with the API's own schema. Errors that depend on the state of the mesh come from the plan request. */
export function validate(
  stack: string,
  app: string,
  request: unknown,
  describe: (error: SchemaError) => string = ({ message }) => message,
  textOf: (error: Detail) => string = ({ detail }) => detail,
): FieldErrors {
  const found = new Map<string, string>();
  const add = (pointer: string, text: string): void => {
    if (!found.has(pointer) && found.size < ERRORS_MAX) found.set(pointer, text);
  };
  for (const error of Errors(Name, stack)) add('/stack', describe(error));
  for (const error of Errors(Name, app)) add('/app', describe(error));
  for (const error of Errors(RequestWithRoutes, request)) {
    // Each unknown field is also reported by an error of its own.
    if (error.keyword !== 'additionalProperties') add(error.instancePath, describe(error));
  }
  for (const [index, read] of routesOf(request).map(readRouteEntry).entries()) {
    for (const { setting, message } of read.ok ? [] : read.errors)
      add(`/routes/${index}${setting === undefined ? '' : `/${setting}`}`, textOf(toDetail(message)));
  }
  return found;
}

/** Returns whether the request body is valid, ignoring the stack and app names. */
export const isRequest = (errors: FieldErrors): boolean =>
  [...errors.keys()].every((at) => at === '/stack' || at === '/app');

/**
 * Adds the field errors of an API problem. The form's own errors take precedence.
 *
 * @param textOf returns the text of a field error in the user's language
 */
export const withApiErrors = (
  errors: FieldErrors,
  problem: Problem | undefined,
  textOf: (error: Detail) => string = ({ detail }) => detail,
): FieldErrors =>
  new Map([...(problem?.errors ?? []).map((error) => [error.pointer, textOf(error)] as const), ...errors]);
