import type { FastifyError, FastifyReply, FastifyRequest } from 'fastify';
import { ShoalError } from '../../../protocol/errors.ts';
import { problemOfError } from '../../../protocol/foundation/problem.ts';
import { limits } from '../../../protocol/limits.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { Log } from '../lib/log.ts';
import { validationError } from './validation-error.ts';

/** Responds with the problem document of an error (RFC 9457). */
export function sendProblem(reply: FastifyReply, error: ShoalError): FastifyReply {
  const problem = problemOfError(error, reply.request.id);
  // Closing would reset the connection while the client is still sending, and the response would be lost. Instead, the rest of
  // the body is discarded until the request times out.
  if (error.code === 'too-large') reply.removeHeader('connection');
  return reply.code(problem.status).type('application/problem+json').send(problem);
}

/** Creates the handler that turns any thrown error into a response. Unexpected errors are logged, and not revealed to the client. */
export const errorHandler =
  (log: Log) =>
  (thrown: FastifyError | Error, request: FastifyRequest, reply: FastifyReply): FastifyReply => {
    const error = asShoalError(thrown, request.routeOptions.bodyLimit);
    if (error.code === 'internal') {
      const fields = { operationId: request.routeOptions.schema?.operationId, requestId: request.id, error: thrown };
      log.error(fields, 'an API request failed unexpectedly');
      return sendProblem(reply, new ShoalError('internal', msg('http.internal', { requestId: request.id })));
    }
    return sendProblem(reply, error);
  };

function asShoalError(thrown: FastifyError | Error, maxBytes: number = limits.apiBodyBytes): ShoalError {
  if (thrown instanceof ShoalError) return thrown;
  if ('validation' in thrown && thrown.validation !== undefined) return validationError(thrown);
  switch ('code' in thrown ? thrown.code : undefined) {
    case 'FST_ERR_CTP_BODY_TOO_LARGE':
      return new ShoalError('too-large', msg('http.body-too-large', { maxBytes }));
    case 'FST_ERR_CTP_INVALID_MEDIA_TYPE':
      return new ShoalError('unsupported-media-type', msg('http.unsupported-media-type'));
    case 'FST_ERR_CTP_INVALID_JSON_BODY':
      return new ShoalError('invalid-request', msg('http.body-not-json'));
    case 'FST_ERR_CTP_INVALID_CONTENT_LENGTH':
      return new ShoalError('invalid-request', msg('http.content-length-mismatch'));
    case 'FST_ERR_BAD_URL':
    case 'FST_ERR_MAX_PARAM_LENGTH':
      return new ShoalError('invalid-request', msg('http.invalid-url'));
    default:
      return thrown.name === 'AbortError' || thrown.name === 'TimeoutError'
        ? new ShoalError('timeout', msg('http.timeout'))
        : new ShoalError('internal', msg('common.unexpected-error'), { cause: thrown });
  }
}
