import type { IncomingMessage } from 'node:http';
import { ShoalError } from '../../../../protocol/errors.ts';
import type { RegistryBackend } from '../registry-backend.ts';
import { RegistryError } from './registry-error.ts';
import type { RequestContext } from './request-context.ts';

// Clients follow the Docker registry token spec. With a Basic challenge, Docker could not pull a public image without a login.

export const TOKEN_PATH = '/v2/_token';
/** The token of a client that has no credentials. Clients refuse an empty one. */
const ANONYMOUS_TOKEN = 'anonymous';
/** Clients request a new token after this time. */
const EXPIRES_IN_S = 300;
const HEADER_MAX = 2_048;
const HOST = /^([a-z0-9._-]+|\[[0-9a-f:.]+\])(:\d{1,5})?$/i;
const LOCAL_HOST = /^(localhost|127(\.\d{1,3}){3}|\[::1\])(:\d{1,5})?$/i;

export const isTls = ({ socket }: IncomingMessage): boolean => 'encrypted' in socket;

const originOf = (request: IncomingMessage): string => `${isTls(request) ? 'https' : 'http'}://${request.headers.host}`;

/** Refuses what a browser sends for another site: after DNS rebinding, or as a cross-site request. @throws RegistryError 403 */
export function checkOrigin(request: IncomingMessage): void {
  const { host = '', origin } = request.headers;
  if (!(isTls(request) ? HOST : LOCAL_HOST).test(host))
    throw new RegistryError(403, 'DENIED', 'Invalid Host header. Over plain HTTP, use localhost or 127.0.0.1.');
  if (origin !== undefined && origin !== originOf(request))
    throw new RegistryError(403, 'DENIED', 'Cross-origin requests are not allowed.');
}

/**
 * Returns the token of a request, or undefined if it has no credentials. Basic credentials (RFC 7617) are exchanged for a token.
 *
 * @throws ShoalError unauthenticated, RegistryError 429
 */
export async function tokenOf(request: IncomingMessage, backend: RegistryBackend): Promise<string | undefined> {
  const header = request.headers.authorization?.slice(0, HEADER_MAX) ?? '';
  const [, scheme = '', value = ''] = /^(basic|bearer) +(\S+)$/i.exec(header) ?? [];
  if (scheme.toLowerCase() === 'bearer') return value === ANONYMOUS_TOKEN ? undefined : value;
  const [, username = '', password] = /^([^:]*):(.+)$/s.exec(Buffer.from(value, 'base64').toString()) ?? [];
  if (password === undefined) return undefined;
  try {
    return await backend.login(username, password, request.socket.remoteAddress ?? '');
  } catch (error) {
    const isLimited = error instanceof ShoalError && error.code === 'rate-limited';
    throw isLimited ? new RegistryError(429, 'TOOMANYREQUESTS', error.message) : error;
  }
}

/** Handles `GET /v2/_token`. The token only identifies the client, so the requested scope is ignored. */
export function serveToken(context: RequestContext, token = ANONYMOUS_TOKEN): void {
  // containerd tries OAuth with POST first, and falls back to GET after a 404.
  if (!context.isRead) throw new RegistryError(404, 'UNSUPPORTED', 'Request a token with GET.');
  context.sendJson({ token, expires_in: EXPIRES_IN_S }, { 'Cache-Control': 'no-store' });
}

/** Returns the response that asks a client to log in. containerd replaces its token only if the challenge names an error. */
export function challenge(request: IncomingMessage, message: string): RegistryError {
  const error = request.headers.authorization === undefined ? '' : ',error="invalid_token"';
  return new RegistryError(401, 'UNAUTHORIZED', message, {
    headers: { 'WWW-Authenticate': `Bearer realm="${originOf(request)}${TOKEN_PATH}",service="shoal"${error}` },
  });
}
