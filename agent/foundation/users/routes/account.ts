import type { FastifyRequest } from 'fastify';
import Type from 'typebox';
import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { Me } from '../../../../protocol/schemas/foundation/credential.ts';
import {
  AccessTokenRequest,
  CreatedAccessToken,
  HexId,
  ListedAccessToken,
  PasswordChange,
} from '../../../../protocol/schemas/foundation/user.ts';
import { actionsOf } from '../../access/core/access.ts';
import type { CatalogApi } from '../../catalog/api.ts';
import { actorOf, run } from '../../http/command.ts';
import { defineRoutes } from '../../http/define-routes.ts';
import { invalidField } from '../../resources/serve-resource.ts';
import type { UsersApi } from '../api.ts';
import { issue } from './issue.ts';

/** Routes for the caller's identity, password and tokens. */
export const accountRoutes = defineRoutes<UsersApi & CatalogApi>('users', (api, { platform }) => {
  const requireSession = (request: FastifyRequest): string => {
    const session = platform.users.sessionOf(actorOf(request));
    if (session === undefined) throw new ShoalError('forbidden', msg('users.session-required'));
    return session.id;
  };

  api.get('/v1/me', {
    id: 'getMe',
    needs: ['read', 'self'],
    summary: 'Get the current user',
    description: "Returns the identity, role and teams of the request's token, and the actions that it allows.",
    returns: Me,
    handle: (request): Me => {
      const actor = actorOf(request);
      const { id, role, teams } = actor;
      const session = platform.users.sessionOf(actor);
      return {
        id,
        role,
        actions: [...actionsOf(actor)],
        ...(teams && { teams: [...teams] }),
        ...(session && { signedInWith: session.method }),
        ...(session?.method === 'password' && { secondFactor: platform.users.secondFactors.status(id) }),
      };
    },
  });

  api.put('/v1/me/password', {
    id: 'changePassword',
    needs: ['password.change', 'self'],
    description: 'Changes your password and ends your other sessions.',
    body: PasswordChange,
    example: { currentPassword: 'YOUR_PASSWORD', password: 'NEW_PASSWORD' },
    async handle(request, reply) {
      const session = requireSession(request);
      const { currentPassword, password } = request.body;
      const { id } = actorOf(request);
      const passwordHash = await platform.users.signIn.hashNewPassword(id, currentPassword, password, request.ip);
      await run(platform, request, reply, { kind: 'password.change', session, passwordHash });
    },
  });

  api.list('/v1/access-tokens', {
    id: 'listAccessTokens',
    needs: ['read', 'self'],
    description:
      'Lists your sessions and personal tokens, and the robots of the teams that you administer. A mesh admin sees all, and a guest of the mesh also the robots that have a mesh role.',
    item: ListedAccessToken,
    handle: (request) => platform.users.tokensVisibleTo(actorOf(request)),
    keyOf: ({ type, createdAt, id }) => `${type} ${createdAt} ${id}`,
  });

  api.post('/v1/access-tokens', {
    id: 'createAccessToken',
    needs: ['access-token.create', 'self'],
    config: { isNoCommand: true },
    description:
      'Creates a personal token, which never has more permissions than its user has at the time of a request, or a robot, which has one role in a team or in the mesh.',
    body: AccessTokenRequest,
    example: { name: 'laptop', expiresInMs: 720 * 3_600_000 },
    returns: { 201: CreatedAccessToken },
    async handle(request, reply) {
      const { meshRole, type = meshRole ? 'robot' : 'personal', ...settings } = request.body;
      if (type === 'personal' && meshRole !== undefined)
        throw invalidField('meshRole', msg('users.mesh-role-for-robots'));
      const command =
        type === 'robot'
          ? ({ kind: 'robot.create', ...settings, ...(meshRole && { meshRole }) } as const)
          : ({ kind: 'access-token.create', ...settings, session: requireSession(request) } as const);
      const { item, secret } = await issue(platform, reply, (secretHash) => ({ ...command, secretHash }));
      return { ...item, token: secret };
    },
  });

  api.delete('/v1/access-tokens/:accessToken', {
    id: 'revokeAccessToken',
    needs: ['access-token.revoke', 'self'],
    description:
      'Revokes a session, a personal token or a robot, and closes its streams and shells. The last admin robot that never expires cannot be revoked.',
    params: Type.Object({ accessToken: HexId }),
    async handle(request, reply) {
      const { accessToken } = request.params;
      const token = platform.users.tokensVisibleTo(actorOf(request)).find(({ id }) => id === accessToken);
      if (token === undefined) throw new ShoalError('not-found', msg('users.token-not-found', { id: accessToken }));
      if (token.meshRole !== undefined) request.authorize('access-token.revoke', { type: 'mesh' });
      await run(platform, request, reply, { kind: 'access-token.revoke', accessToken });
    },
  });
});
