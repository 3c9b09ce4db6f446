import type { FastifyRequest } from 'fastify';
import Type from 'typebox';
import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { Name } from '../../../../protocol/schemas/foundation/common.ts';
import { Me } from '../../../../protocol/schemas/foundation/credential.ts';
import {
  CreatedAccessToken,
  HexId,
  ListedAccessToken,
  PasswordChange,
  PersonalTokenRequest,
  RobotRequest,
} from '../../../../protocol/schemas/foundation/user.ts';
import { actionsOf } from '../../access/core/access.ts';
import type { CatalogApi } from '../../catalog/api.ts';
import { actorOf, run } from '../../http/command.ts';
import { pageOfItems } from '../../http/pages.ts';
import { requires } from '../../http/permission.ts';
import type { Routes } from '../../http/route-context.ts';
import { pageOf, pageQuery, query, ref, responses } from '../../http/schemas.ts';
import type { UsersApi } from '../api.ts';
import { issue } from './issue.ts';

const tags = ['users'];

/** Routes for the caller's identity, password and tokens. */
export const accountRoutes: Routes<UsersApi & CatalogApi> = (app, { platform }) => {
  const requireSession = (request: FastifyRequest): string => {
    const session = platform.users.sessionOf(actorOf(request));
    if (session === undefined) throw new ShoalError('forbidden', msg('users.session-required'));
    return session.id;
  };

  app.get(
    '/v1/me',
    {
      config: requires('read', 'self'),
      schema: {
        operationId: 'getMe',
        summary: 'Get the current user',
        description: "Returns the identity, role and teams of the request's token, and the actions that it allows.",
        tags,
        response: responses({ 200: ref(Me) }),
      },
    },
    (request): Me => {
      const actor = actorOf(request);
      const { id, role, teams } = actor;
      const session = platform.users.sessionOf(actor);
      return {
        id,
        role,
        actions: [...actionsOf(actor)],
        ...(teams && { teams: [...teams] }),
        ...(session && { signedInWith: session.method }),
      };
    },
  );

  app.put(
    '/v1/me/password',
    {
      config: requires('password.change', 'self'),
      schema: {
        operationId: 'changePassword',
        description: 'Changes your password and ends your other sessions.',
        tags,
        body: ref(PasswordChange),
        response: responses({ 204: Type.Null() }),
      },
    },
    async (request, reply) => {
      const session = requireSession(request);
      const { currentPassword, password } = request.body;
      const { id } = actorOf(request);
      const passwordHash = await platform.users.signIn.hashNewPassword(id, currentPassword, password, request.ip);
      await run(platform, request, reply, { kind: 'password.change', session, passwordHash });
      return reply.code(204).removeHeader('etag').send();
    },
  );

  app.get(
    '/v1/access-tokens',
    {
      config: requires('read', 'self'),
      schema: {
        operationId: 'listAccessTokens',
        description:
          'Lists your sessions and personal tokens, and the robots of the teams that you administer. A mesh admin sees all.',
        tags,
        querystring: query(pageQuery),
        response: responses({ 200: pageOf(ListedAccessToken) }),
      },
    },
    (request) =>
      pageOfItems(
        platform.users.tokensManagedBy(actorOf(request)),
        ({ type, createdAt, id }) => `${type} ${createdAt} ${id}`,
        request.query,
      ),
  );

  app.post(
    '/v1/access-tokens',
    {
      config: { ...requires('access-token.create', 'self'), isNoCommand: true },
      schema: {
        operationId: 'createAccessToken',
        description:
          'Creates a personal token, which never has more permissions than its user has at the time of a request.',
        tags,
        body: ref(PersonalTokenRequest),
        response: responses({ 201: ref(CreatedAccessToken) }),
      },
    },
    async (request, reply) => {
      const command = { kind: 'access-token.create', ...request.body, session: requireSession(request) } as const;
      const { item, secret } = await issue(platform, reply, (secretHash) => ({ ...command, secretHash }));
      return { ...item, token: secret };
    },
  );

  app.post(
    '/v1/teams/:team/robots',
    {
      config: { ...requires('robot.create', 'team'), isNoCommand: true },
      schema: {
        operationId: 'createRobot',
        description: 'Creates a robot: a token that belongs to a team and has one role in it.',
        tags,
        params: Type.Object({ team: Name }),
        body: ref(RobotRequest),
        response: responses({ 201: ref(CreatedAccessToken) }),
      },
    },
    async ({ body, params }, reply) => {
      const command = { kind: 'robot.create', ...body, team: params.team } as const;
      const { item, secret } = await issue(platform, reply, (secretHash) => ({ ...command, secretHash }));
      return { ...item, token: secret };
    },
  );

  app.delete(
    '/v1/access-tokens/:accessToken',
    {
      config: requires('access-token.revoke', 'self'),
      schema: {
        operationId: 'revokeAccessToken',
        description: 'Revokes a session, a personal token or a robot, and closes its streams and shells.',
        tags,
        params: Type.Object({ accessToken: HexId }),
        response: responses({ 204: Type.Null() }),
      },
    },
    async (request, reply) => {
      const { accessToken } = request.params;
      if (!platform.users.tokensManagedBy(actorOf(request)).some(({ id }) => id === accessToken)) {
        throw new ShoalError('not-found', msg('users.token-not-found', { id: accessToken }));
      }
      await run(platform, request, reply, { kind: 'access-token.revoke', accessToken });
      return reply.code(204).removeHeader('etag').send();
    },
  );
};
