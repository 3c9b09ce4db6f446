import { type ErrorCode, errors, type FieldError, isErrorCode, ShoalError } from '../errors.ts';
import { type Message, msg, toDetail } from '../messages/message.ts';
import type { Problem } from '../schemas/foundation/common.ts';

/** Builds an RFC 9457 problem document. `instance` is the id of the request or operation that failed. */
export function problemOf(
  code: string,
  message: Message,
  instance?: string,
  fieldErrors: readonly FieldError[] = [],
): Problem {
  const known: ErrorCode = isErrorCode(code) ? code : 'internal';
  const { title, status, retryable } = errors[known];
  return {
    type: `urn:shoal:error:${known}`,
    title,
    status,
    ...toDetail(message),
    code: known,
    retryable,
    ...(instance === undefined ? {} : { instance }),
    ...(fieldErrors.length === 0
      ? {}
      : { errors: fieldErrors.map(({ pointer, detail }) => ({ pointer, ...toDetail(detail) })) }),
  };
}

/** Builds the problem document of a thrown error. The details of errors other than ShoalError are not exposed. */
export function problemOfError(error: unknown, instance?: string): Problem {
  if (error instanceof ShoalError) return problemOf(error.code, error.codedMessage, instance, error.fieldErrors);
  return problemOf('internal', msg('common.unexpected-error'), instance);
}
