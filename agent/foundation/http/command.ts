import type { FastifyReply, FastifyRequest } from 'fastify';
import { ShoalError } from '../../../protocol/errors.ts';
import { encodeWarnings, WARNINGS_HEADER } from '../../../protocol/foundation/command-warnings.ts';
import { isName } from '../../../protocol/foundation/names.ts';
import { limits } from '../../../protocol/limits.ts';
import type { Message } from '../../../protocol/messages/message.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { Command } from '../../../protocol/schemas/commands.ts';
import { TEAM_HEADER } from '../../../protocol/tenancy/team-values.ts';
import type { CatalogApi, CommandResult, Revisioned } from '../catalog/api.ts';
import type { Actor } from '../catalog/core/permission.ts';
import { deadlineAfter } from '../lib/deadline-after.ts';

/**
 * Runs a command as the request's actor, honouring the `Idempotency-Key` and `If-Match` headers.
 *
 * @param body identifies a retry. Its hash is stored, so a route can replace the passwords in it
 */
export async function run(
  platform: Pick<CatalogApi, 'run'>,
  request: FastifyRequest,
  reply: FastifyReply,
  command: Command,
  body: unknown = request.body,
): Promise<CommandResult> {
  const actor = actorOf(request);
  const idempotencyKey = idempotencyKeyOf(request);
  const ifMatch = ifMatchOf(request);
  const result = await platform.run(command, {
    actor,
    signal: AbortSignal.any([request.signal, deadlineAfter(limits.apiCommandMs)]),
    ...(idempotencyKey === undefined ? {} : { idempotencyKey, originalRequest: { url: request.url, body } }),
    ...(ifMatch === undefined ? {} : { ifMatch }),
  });
  if (result.replayed) reply.header('idempotency-replayed', 'true');
  if (result.isSingleCopy) reply.header('x-shoal-warning', 'single-copy');
  if (result.warnings) reply.header(WARNINGS_HEADER, encodeWarnings(result.warnings));
  if (result.revision !== undefined) reply.header('etag', `"${result.revision}"`);
  return result;
}

/** Returns the authenticated sender of a request. */
export function actorOf(request: FastifyRequest): Actor {
  if (request.actor === undefined) throw new ShoalError('unauthenticated', msg('http.token-required'));
  const chosenTeam = request.headers[TEAM_HEADER];
  if (chosenTeam === undefined) return request.actor;
  if (typeof chosenTeam === 'string' && isName(chosenTeam)) return { ...request.actor, chosenTeam };
  throw new ShoalError(
    'invalid-request',
    msg('common.labelled', { label: TEAM_HEADER, text: msg('http.field-invalid') }),
  );
}

/** Responds with an object and its `ETag`, or with 404. */
export function sendItem<T>(reply: FastifyReply, found: Revisioned<T> | undefined, notFound: Message): FastifyReply {
  if (found === undefined) throw new ShoalError('not-found', notFound);
  return reply.header('etag', `"${found.revision}"`).send(found.item);
}

/** Returns the `Idempotency-Key` of a POST. @throws ShoalError invalid-request */
export function idempotencyKeyOf(request: FastifyRequest): string | undefined {
  const key = request.headers['idempotency-key'];
  if (request.method !== 'POST' || key === undefined) return undefined;
  if (typeof key === 'string' && /^[\x21-\x7e]{1,128}$/.test(key)) return key;
  throw new ShoalError('invalid-request', msg('http.invalid-idempotency-key'), {
    fieldErrors: [{ pointer: '/idempotency-key', detail: msg('http.field-invalid') }],
  });
}

/** Parses `If-Match`, which must be a single strong entity tag. */
function ifMatchOf(request: FastifyRequest): string | undefined {
  const header = request.headers['if-match'];
  if (header === undefined) return undefined;
  const tag = /^"([\x21\x23-\x7e]{1,128})"$/.exec(header)?.[1];
  if (tag !== undefined) return tag;
  throw new ShoalError('invalid-request', msg('http.invalid-if-match'), {
    fieldErrors: [{ pointer: '/if-match', detail: msg('http.field-invalid') }],
  });
}
