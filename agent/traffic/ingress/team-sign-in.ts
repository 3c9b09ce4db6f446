import { createHmac } from 'node:crypto';
import { ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { RouteRecord, RouteSignInRequest } from '../../../protocol/schemas/traffic/route.ts';
import { isDnsName } from '../../../protocol/traffic/route-syntax.ts';
import { ownerOf } from '../../foundation/access/core/access.ts';
import type { Actor } from '../../foundation/catalog/core/permission.ts';
import type { CatalogView } from '../../foundation/catalog/core/verdict.ts';
import { wildcardOf } from '../certificates/core/names.ts';
import { nameOf, readIngressSettings } from './core/route-table.ts';

/** The purpose for which the key of tickets and cookies is derived from the mesh key. */
export const SIGN_IN_KEY_PURPOSE = 'route sign-in';
/** Long enough for a redirect, and for clocks that differ. */
const TICKET_LIFE_MS = 2 * 60_000;

/**
 * Returns the URL at which the proxy exchanges a ticket for its cookie. nginx/team-sign-in.lua verifies the ticket, which is valid
 * only for one name, one team and the browser that holds the nonce.
 *
 * @throws ShoalError not-found if the route has no sign-in for that name, forbidden if the actor is not in its team
 */
export function signInUrl(
  { host, nonce, path = '/' }: RouteSignInRequest,
  actor: Actor,
  route: RouteRecord | undefined,
  { view, key, nowMs }: { readonly view: CatalogView; readonly key: string; readonly nowMs: number },
): string {
  const hasSignIn = route?.options?.policies?.some(({ teamOnly }) => teamOnly) === true;
  const name = route && nameOf(route, readIngressSettings(view).domain);
  if (route === undefined || !hasSignIn || !isDnsName(host) || ![host, wildcardOf(host)].includes(name ?? ''))
    throw new ShoalError('not-found', msg('policies.no-sign-in', { host }));
  const team = ownerOf(view, 'stack', route.stack) ?? '';
  if (actor.role !== 'admin' && !actor.teams?.some((each) => each.team === team))
    throw new ShoalError('forbidden', msg('policies.not-in-team', { host, user: actor.id }));
  const payload = `${Math.floor((nowMs + TICKET_LIFE_MS) / 1_000)}.${Buffer.from(actor.id).toString('base64url')}.${team}`;
  // HMAC-SHA1 is the only MAC in nginx's Lua module. Collisions in SHA-1 do not weaken it (RFC 6194, section 3.3).
  const signature = createHmac('sha1', key).update(`ticket ${nonce} ${host} ${payload}`).digest('base64url');
  return `https://${host}/.well-known/shoal/sign-in?${new URLSearchParams({ ticket: `${payload}.${signature}`, path })}`;
}
