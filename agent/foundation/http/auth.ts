import rateLimit from '@fastify/rate-limit';
import type { FastifyRequest } from 'fastify';
import { ShoalError } from '../../../protocol/errors.ts';
import { RESTRICTION_HEADER } from '../../../protocol/foundation/restriction.ts';
import { limits } from '../../../protocol/limits.ts';
import { type Message, msg } from '../../../protocol/messages/message.ts';
import type { Actor } from '../catalog/core/permission.ts';
import type { Api } from './typed.ts';

declare module 'fastify' {
  interface FastifyRequest {
    /** The authenticated sender. Undefined only on public routes. */
    actor: Actor | undefined;
  }
  interface FastifyContextConfig {
    /** Marks a route that changes no catalog record, and so accepts neither `Idempotency-Key` nor `If-Match`. */
    isNoCommand?: boolean;
  }
}

/** Checks API tokens. The `access` module provides it. */
export interface Authenticator {
  /** Returns the actor that a bearer token belongs to, or undefined. Takes constant time with respect to the secret. */
  authenticate(token: string, address?: string): Promise<Actor | undefined>;
  /** Returns why `authenticate` has refused a token, if its holder may know that. */
  whyRefused?(token: string): Message | undefined;
  /** Checks whether the token that authenticated an actor has since been revoked, expired or changed its permissions. */
  isRevoked(actor: Actor): boolean;
}

const WINDOW_MS = 60_000;
/** How many addresses have their failed logins counted. The least recently used address is dropped first. */
const ADDRESSES_MAX = 5_000;
const TOKEN_MAX = 512;

/**
 * Requires a bearer token (RFC 6750) on all but public routes. This includes unknown paths, so an unauthenticated client cannot
 * discover which routes exist. Only failures are rate-limited, so a valid token keeps working behind a shared address.
 */
export async function registerAuth(app: Api, platform: Authenticator): Promise<void> {
  await app.register(rateLimit, { global: false, cache: ADDRESSES_MAX });
  const countFailure = app.createRateLimit({ max: limits.apiFailedLogins, timeWindow: WINDOW_MS });
  app.decorateRequest('actor', undefined);
  app.addHook('onRequest', async (request, reply) => {
    if (request.routeOptions.config.permission === 'public') return;
    const token = bearerToken(request);
    const actor = token === undefined ? undefined : await platform.authenticate(token, request.ip);
    request.actor = actor && withRestriction(actor, request);
    if (request.actor !== undefined) return;
    const count = await countFailure(request);
    if (!count.isAllowed && count.isExceeded) {
      reply.header('retry-after', count.ttlInSeconds);
      throw new ShoalError(
        'rate-limited',
        msg('http.too-many-failures', { address: request.ip, seconds: count.ttlInSeconds }),
      );
    }
    reply.header('www-authenticate', 'Bearer');
    throw new ShoalError('unauthenticated', platform.whyRefused?.(token ?? '') ?? msg('http.token-required'));
  });
}

/** Applies the restriction that a request asks for. @throws ShoalError invalid-request, so that a misspelled one allows nothing */
function withRestriction(actor: Actor, { headers }: FastifyRequest): Actor {
  const restriction = headers[RESTRICTION_HEADER];
  if (restriction === undefined) return actor;
  if (restriction === 'read' || restriction === 'deploy') return { ...actor, restriction };
  throw new ShoalError(
    'invalid-request',
    msg('common.labelled', { label: RESTRICTION_HEADER, text: msg('http.field-invalid') }),
  );
}

/** Returns the token in a request's `Authorization` header. */
export function bearerToken(request: FastifyRequest): string | undefined {
  const header = request.headers.authorization ?? '';
  return /^bearer +([\x21-\x7e]+)$/i.exec(header.slice(0, TOKEN_MAX))?.[1];
}
