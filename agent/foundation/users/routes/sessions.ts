import type { FastifyReply } from 'fastify';
import Type from 'typebox';
import {
  InvitationAcceptance,
  OidcCallback,
  OidcRedirect,
  OidcStart,
  SessionRequest,
  UserSession,
} from '../../../../protocol/schemas/foundation/user.ts';
import type { CatalogApi } from '../../catalog/api.ts';
import { actorOf, run } from '../../http/command.ts';
import { defineRoutes } from '../../http/define-routes.ts';
import type { UsersApi } from '../api.ts';

const sendSession = (reply: FastifyReply, session: UserSession) =>
  reply.code(201).header('cache-control', 'no-store').send(session);

/** Routes that start and end sessions. A session is a bearer token. No cookie is ever set or read. */
export const sessionRoutes = defineRoutes<UsersApi & CatalogApi>('users', (api, { platform }) => {
  api.get('/v1/sign-in', {
    id: 'getSignInMethods',
    needs: 'public',
    summary: 'List the sign-in methods',
    description: 'Returns whether users can sign in through OpenID Connect.',
    returns: Type.Object({ hasOidc: Type.Boolean() }),
    handle: () => ({ hasOidc: platform.users.oidc.isConfigured() }),
  });

  api.post('/v1/sessions', {
    id: 'createSession',
    needs: 'public',
    config: { isNoCommand: true },
    summary: 'Sign in',
    description:
      'Signs in with a password. A user with a second factor gets the error `code-required` without `code`. The token is valid on every member for 7 days.',
    body: SessionRequest,
    example: { user: 'ann', password: 'YOUR_PASSWORD' },
    returns: { 201: UserSession },
    handle: async ({ body, ip }, reply) =>
      sendSession(reply, await platform.users.signIn.withPassword(body.user, body.password, ip, body.code)),
  });

  api.post('/v1/sessions/invitation', {
    id: 'acceptInvitation',
    needs: 'public',
    config: { isNoCommand: true },
    description: 'Uses a one-time link to create a user or reset a password, and signs in.',
    body: InvitationAcceptance,
    example: { secret: 'SECRET_FROM_THE_LINK', user: 'ann', password: 'NEW_PASSWORD' },
    returns: { 201: UserSession },
    handle: async ({ body, ip }, reply) =>
      sendSession(
        reply,
        await platform.users.signIn.withInvitation(body.secret, body.user, body.password, ip, body.code),
      ),
  });

  api.post('/v1/sign-in/oidc', {
    id: 'startOidcSignIn',
    needs: 'public',
    config: { isNoCommand: true },
    description: 'Returns the URL at which the user signs in to the OpenID Connect provider.',
    body: OidcStart,
    example: { redirectUri: 'https://console.example.com/' },
    returns: OidcRedirect,
    handle: ({ body, ip }) => platform.users.signIn.startOidc(body.redirectUri, ip),
  });

  api.post('/v1/sessions/oidc', {
    id: 'finishOidcSignIn',
    needs: 'public',
    config: { isNoCommand: true },
    description: "Signs in with the provider's response. The first sign-in creates a user without any team.",
    body: OidcCallback,
    example: { flow: 'FLOW', query: 'code=CODE&state=STATE' },
    returns: { 201: UserSession },
    handle: async ({ body, ip }, reply) =>
      sendSession(reply, await platform.users.signIn.withOidc(body.flow, body.query, ip)),
  });

  api.delete('/v1/sessions/current', {
    id: 'deleteSession',
    needs: ['access-token.revoke', 'self'],
    summary: 'Sign out',
    description: "Signs out, and closes the session's streams and shells. A token that is not a session stays valid.",
    async handle(request, reply) {
      const accessToken = platform.users.sessionOf(actorOf(request))?.id;
      if (accessToken !== undefined) await run(platform, request, reply, { kind: 'access-token.revoke', accessToken });
    },
  });
});
