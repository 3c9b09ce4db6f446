import { Errors } from 'typebox/value';
import type { Detail } from '../../../protocol/messages/message.ts';
import { DeployRequest } from '../../../protocol/schemas/app.ts';
import { Name, type Problem } from '../../../protocol/schemas/common.ts';

/** Validation errors by JSON pointer into the request. The group and app names use `/group` and `/app`. */
export type Faults = ReadonlyMap<string, string>;

const FAULTS_MAX = 20;

type Fault = ReturnType<typeof Errors>[number];

/** Validates a request with the API's own schema. Errors that depend on the state of the mesh come from the plan request. */
export function faultsOf(
  group: string,
  app: string,
  request: unknown,
  wordsOf: (fault: Fault) => string = ({ message }) => message,
): Faults {
  const found = new Map<string, string>();
  const add = (pointer: string, words: string): void => {
    if (!found.has(pointer) && found.size < FAULTS_MAX) found.set(pointer, words);
  };
  for (const fault of Errors(Name, group)) add('/group', wordsOf(fault));
  for (const fault of Errors(Name, app)) add('/app', wordsOf(fault));
  for (const fault of Errors(DeployRequest, request)) {
    // Each unknown field is also reported by an error of its own.
    if (fault.keyword !== 'additionalProperties') add(fault.instancePath, wordsOf(fault));
  }
  return found;
}

/** Returns whether the request body is valid, ignoring the group and app names. */
export const isRequest = (faults: Faults): boolean =>
  [...faults.keys()].every((at) => at === '/group' || at === '/app');

/**
 * With what the mesh would refuse it for, each beside the field that it names.
 *
 * @param textOf returns the text of a field error in the user's language
 */
export const withRefusal = (
  faults: Faults,
  problem: Problem | undefined,
  textOf: (error: Detail) => string = ({ detail }) => detail,
): Faults => new Map([...(problem?.errors ?? []).map((error) => [error.pointer, textOf(error)] as const), ...faults]);
