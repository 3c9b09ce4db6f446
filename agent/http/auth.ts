import rateLimit from '@fastify/rate-limit';
import type { FastifyRequest } from 'fastify';
import { ShoalError } from '../../protocol/errors.ts';
import { limits } from '../../protocol/limits.ts';
import type { Actor, Authorize } from '../catalog/core/permission.ts';
import { actorOf } from './command.ts';
import { resourceOf } from './permission.ts';
import type { Api } from './typed.ts';

declare module 'fastify' {
  interface FastifyRequest {
    /** Who asks. Undefined only on the two routes that are open to all. */
    actor: Actor | undefined;
  }
  interface FastifyContextConfig {
    /** Changes no record: it takes neither `Idempotency-Key` nor `If-Match`. */
    isNoCommand?: boolean;
  }
}

/** Checks API tokens. The `access` module provides it. */
export interface Authenticator {
  /** Returns the actor that a bearer token belongs to, or undefined. Takes constant time with respect to the secret. */
  authenticate(token: string): Promise<Actor | undefined>;
  /** Checks whether the token that authenticated an actor has been revoked since. */
  isRevoked(actor: Actor): boolean;
}

const WINDOW_MS = 60_000;
/** Addresses whose failures are counted at once; the least recent are forgotten. */
const ADDRESSES_MAX = 5_000;
const TOKEN_MAX = 512;

/**
 * Requires a bearer token (RFC 6750) on everything but open routes, also on routes that don't exist: a stranger can't
 * tell what is there. Only failures count against an address, so a valid token works behind a shared one.
 */
export async function registerAuth(app: Api, platform: Authenticator, authorize: Authorize): Promise<void> {
  await app.register(rateLimit, { global: false, cache: ADDRESSES_MAX });
  const countFailure = app.createRateLimit({ max: limits.apiFailedLogins, timeWindow: WINDOW_MS });
  app.decorateRequest('actor', undefined);
  app.addHook('onRoute', ({ method, url, config }) => {
    if (config?.permission === undefined) throw new Error(`${method} ${url} states no permission`);
  });
  app.addHook('onRequest', async (request, reply) => {
    if (request.routeOptions.config.permission === 'public') return;
    const token = bearerToken(request);
    request.actor = token === undefined ? undefined : await platform.authenticate(token);
    if (request.actor !== undefined) return;
    const count = await countFailure(request);
    if (!count.isAllowed && count.isExceeded) {
      reply.header('retry-after', count.ttlInSeconds);
      throw new ShoalError('rate-limited', `Too many failed tries from ${request.ip}. Wait ${count.ttlInSeconds} s.`);
    }
    reply.header('www-authenticate', 'Bearer');
    throw new ShoalError('unauthenticated', 'Send "Authorization: Bearer TOKEN" with a valid API token.');
  });
  app.addHook('preHandler', async (request) => {
    const { permission } = request.routeOptions.config;
    // Only the handler for unknown paths has no permission.
    if (permission === undefined || permission === 'public') return;
    authorize(actorOf(request), permission.action, resourceOf(permission.resource, request));
  });
}

function bearerToken(request: FastifyRequest): string | undefined {
  const header = request.headers.authorization ?? '';
  return /^bearer +([\x21-\x7e]+)$/i.exec(header.slice(0, TOKEN_MAX))?.[1];
}
