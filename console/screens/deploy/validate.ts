import { Errors } from 'typebox/value';
import type { Detail } from '../../../protocol/messages/message.ts';
import { DeployRequest } from '../../../protocol/schemas/app.ts';
import { Name, type Problem } from '../../../protocol/schemas/common.ts';

/** Validation errors by JSON pointer into the request. The group and app names use `/group` and `/app`. */
export type FieldErrors = ReadonlyMap<string, string>;

const ERRORS_MAX = 20;

type SchemaError = ReturnType<typeof Errors>[number];

/** Validates a request with the API's own schema. Errors that depend on the state of the mesh come from the plan request. */
export function validate(
  group: string,
  app: string,
  request: unknown,
  describe: (error: SchemaError) => string = ({ message }) => message,
): FieldErrors {
  const found = new Map<string, string>();
  const add = (pointer: string, text: string): void => {
    if (!found.has(pointer) && found.size < ERRORS_MAX) found.set(pointer, text);
  };
  for (const error of Errors(Name, group)) add('/group', describe(error));
  for (const error of Errors(Name, app)) add('/app', describe(error));
  for (const error of Errors(DeployRequest, request)) {
    // Each unknown field is also reported by an error of its own.
    if (error.keyword !== 'additionalProperties') add(error.instancePath, describe(error));
  }
  return found;
}

/** Returns whether the request body is valid, ignoring the group and app names. */
export const isRequest = (errors: FieldErrors): boolean =>
  [...errors.keys()].every((at) => at === '/group' || at === '/app');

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
