import type { FastifyRequest } from 'fastify';
import { ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';

const LOCAL_HOST = /^(localhost|127(\.\d{1,3}){3}|\[::1\])(:\d{1,5})?$/i;

/**
 * Refuses requests that another site makes a browser send. Over plain HTTP, a foreign `Host` means DNS rebinding. Over TLS, the
 * certificate prevents that. A request without these headers does not come from another site's script.
 */
export function checkOrigin({ headers: { host, origin }, protocol }: FastifyRequest): void {
  if (protocol !== 'https' && host !== undefined && !LOCAL_HOST.test(host))
    throw new ShoalError('forbidden', msg('trust.host-not-local'));
  if (origin !== undefined && origin !== URL.parse(`${protocol}://${host}`)?.origin)
    throw new ShoalError('forbidden', msg('trust.cross-origin'));
}
