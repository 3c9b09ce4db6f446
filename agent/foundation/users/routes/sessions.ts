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
import { publicRoute, requires } from '../../http/permission.ts';
import type { Routes } from '../../http/route-context.ts';
import { ref, responses } from '../../http/schemas.ts';
import type { UsersApi } from '../api.ts';

const tags = ['users'];
const anonymous = { ...publicRoute, isNoCommand: true };

const sendSession = (reply: FastifyReply, session: UserSession) =>
  reply.code(201).header('cache-control', 'no-store').send(session);

/** Routes that start and end sessions. A session is a bearer token. No cookie is ever set or read. */
export const sessionRoutes: Routes<UsersApi & CatalogApi> = (app, { platform }) => {
  app.get(
    '/v1/sign-in',
    {
      config: publicRoute,
      schema: {
        operationId: 'getSignInMethods',
        summary: 'List the sign-in methods',
        description: 'Returns whether users can sign in through OpenID Connect.',
        tags,
        security: [],
        response: responses({ 200: Type.Object({ hasOidc: Type.Boolean() }) }),
      },
    },
    () => ({ hasOidc: platform.users.oidc.provider() !== undefined }),
  );

  app.post(
    '/v1/sessions',
    {
      config: anonymous,
      schema: {
        operationId: 'createSession',
        summary: 'Sign in',
        description:
          'Signs in with a password. A user with a second factor gets the error `code-required` without `code`. The token is valid on every member for 7 days.',
        tags,
        security: [],
        body: ref(SessionRequest),
        response: responses({ 201: ref(UserSession) }),
      },
    },
    async ({ body, ip }, reply) =>
      sendSession(reply, await platform.users.signIn.withPassword(body.user, body.password, ip, body.code)),
  );

  app.post(
    '/v1/sessions/invitation',
    {
      config: anonymous,
      schema: {
        operationId: 'acceptInvitation',
        description: 'Uses a one-time link to create a user or reset a password, and signs in.',
        tags,
        security: [],
        body: ref(InvitationAcceptance),
        response: responses({ 201: ref(UserSession) }),
      },
    },
    async ({ body, ip }, reply) =>
      sendSession(
        reply,
        await platform.users.signIn.withInvitation(body.secret, body.user, body.password, ip, body.code),
      ),
  );

  app.post(
    '/v1/sign-in/oidc',
    {
      config: anonymous,
      schema: {
        operationId: 'startOidcSignIn',
        description: 'Returns the URL at which the user signs in to the OpenID Connect provider.',
        tags,
        security: [],
        body: ref(OidcStart),
        response: responses({ 200: ref(OidcRedirect) }),
      },
    },
    ({ body, ip }) => platform.users.signIn.startOidc(body.redirectUri, ip),
  );

  app.post(
    '/v1/sessions/oidc',
    {
      config: anonymous,
      schema: {
        operationId: 'finishOidcSignIn',
        description: "Signs in with the provider's response. The first sign-in creates a user without any team.",
        tags,
        security: [],
        body: ref(OidcCallback),
        response: responses({ 201: ref(UserSession) }),
      },
    },
    async ({ body, ip }, reply) => sendSession(reply, await platform.users.signIn.withOidc(body.flow, body.query, ip)),
  );

  app.delete(
    '/v1/sessions/current',
    {
      config: requires('access-token.revoke', 'self'),
      schema: {
        operationId: 'deleteSession',
        summary: 'Sign out',
        description:
          "Signs out, and closes the session's streams and shells. A token that is not a session stays valid.",
        tags,
        response: responses({ 204: Type.Null() }),
      },
    },
    async (request, reply) => {
      const accessToken = platform.users.sessionOf(actorOf(request))?.id;
      if (accessToken !== undefined) await run(platform, request, reply, { kind: 'access-token.revoke', accessToken });
      return reply.code(204).removeHeader('etag').send();
    },
  );
};
