import Type from 'typebox';
import { ShoalError } from '../../../../protocol/errors.ts';
import { msg, toDetail } from '../../../../protocol/messages/message.ts';
import { NoRequest } from '../../../../protocol/schemas/foundation/request.ts';
import {
  CreatedInvitation,
  HexId,
  Invitation,
  InvitationRequest,
  ListedUser,
  User,
  UserUpdate,
} from '../../../../protocol/schemas/foundation/user.ts';
import { UserName } from '../../../../protocol/schemas/tenancy/team.ts';
import type { CatalogApi } from '../../catalog/api.ts';
import { actorOf, run } from '../../http/command.ts';
import { pageOfItems } from '../../http/pages.ts';
import { requires } from '../../http/permission.ts';
import type { Routes } from '../../http/route-context.ts';
import { pageOf, pageQuery, query, ref, responses } from '../../http/schemas.ts';
import type { InvitationMailer, UsersApi } from '../api.ts';
import { issue } from './issue.ts';

const tags = ['users'];
const userParams = Type.Object({ user: UserName });

/** The secret is in the fragment, which browsers do not send to servers or proxies. */
function withLink({ item, secret }: { readonly item: Invitation; readonly secret: string }): CreatedInvitation {
  const user = item.user === undefined ? '' : `/${encodeURIComponent(item.user)}`;
  return { ...item, secret, path: `/#/${item.isPasswordReset ? 'reset' : 'invite'}/${secret}${user}` };
}

/** Routes that manage users and one-time links. */
export const userRoutes: Routes<UsersApi & CatalogApi & InvitationMailer> = (app, { platform }) => {
  app.get(
    '/v1/users',
    {
      config: requires('read', 'mesh'),
      schema: {
        operationId: 'listUsers',
        description: 'Lists all users.',
        tags,
        querystring: query(pageQuery),
        response: responses({ 200: pageOf(ListedUser) }),
      },
    },
    (request) => {
      const page = pageOfItems(platform.users.list(), ({ name }) => name, request.query);
      if (actorOf(request).role !== 'admin') return page;
      const { secondFactors } = platform.users;
      return {
        ...page,
        items: page.items.map((user) => ({ ...user, hasSecondFactor: secondFactors.status(user.name).isEnabled })),
      };
    },
  );

  app.patch(
    '/v1/users/:user',
    {
      config: requires('user.update', 'mesh'),
      schema: {
        operationId: 'updateUser',
        description: "Changes a user's mesh-wide role. The last admin cannot be demoted.",
        tags,
        params: userParams,
        body: ref(UserUpdate),
        response: responses({ 200: ref(User) }),
      },
    },
    async (request, reply) => {
      const { body } = await run(platform, request, reply, { kind: 'user.update', ...request.params, ...request.body });
      return body;
    },
  );

  app.delete(
    '/v1/users/:user',
    {
      config: requires('user.delete', 'mesh'),
      schema: {
        operationId: 'deleteUser',
        description:
          'Removes a user with all memberships and tokens. The last admin and the owner of a team cannot be removed.',
        tags,
        params: userParams,
        response: responses({ 204: Type.Null() }),
      },
    },
    async (request, reply) => {
      await run(platform, request, reply, { kind: 'user.delete', ...request.params });
      return reply.code(204).removeHeader('etag').send();
    },
  );

  app.post(
    '/v1/users/:user/password-reset',
    {
      config: { ...requires('user.reset-password', 'mesh'), isNoCommand: true },
      schema: {
        operationId: 'resetPassword',
        description: "Creates a one-time link that sets a user's password. It is valid for 24 hours.",
        tags,
        params: userParams,
        body: ref(NoRequest),
        response: responses({ 201: ref(CreatedInvitation) }),
      },
    },
    async ({ params }, reply) =>
      withLink(await issue(platform, reply, (secretHash) => ({ kind: 'user.reset-password', ...params, secretHash }))),
  );

  app.get(
    '/v1/invitations',
    {
      config: requires('read', 'team'),
      schema: {
        operationId: 'listInvitations',
        description: 'Lists the unused one-time links that you can revoke.',
        tags,
        querystring: query(pageQuery),
        response: responses({ 200: pageOf(Invitation) }),
      },
    },
    (request) => pageOfItems(platform.users.invitationsManagedBy(actorOf(request)), ({ id }) => id, request.query),
  );

  app.post(
    '/v1/invitations',
    {
      config: { ...requires('invitation.create', 'team'), isNoCommand: true },
      schema: {
        operationId: 'createInvitation',
        description: 'Creates a one-time link that creates a user. A team admin can invite only to that team.',
        tags,
        body: ref(InvitationRequest),
        response: responses({ 201: ref(CreatedInvitation) }),
      },
    },
    async (request, reply) => {
      const { email, consoleUrl, ...invited } = request.body;
      const actor = actorOf(request);
      // A team could otherwise send a link to any site from the mesh's address.
      if (consoleUrl !== undefined && actor.role !== 'admin')
        throw new ShoalError('forbidden', msg('channels.console-url-for-admins'));
      const created = withLink(
        await issue(platform, reply, (secretHash) => ({ kind: 'invitation.create', ...invited, secretHash })),
      );
      const failure = email && (await platform.mailInvitation(created, { email, actor, consoleUrl }));
      return failure ? { ...created, mailFailure: toDetail(failure, 1_024) } : created;
    },
  );

  app.delete(
    '/v1/invitations/:invitation',
    {
      config: requires('invitation.revoke', 'team'),
      schema: {
        operationId: 'revokeInvitation',
        description: 'Revokes an unused one-time link.',
        tags,
        params: Type.Object({ invitation: HexId }),
        response: responses({ 204: Type.Null() }),
      },
    },
    async (request, reply) => {
      const { invitation } = request.params;
      const found = platform.users.invitationsManagedBy(actorOf(request)).find(({ id }) => id === invitation);
      if (found === undefined) throw new ShoalError('not-found', msg('users.invitation-not-found', { id: invitation }));
      const team = found.team === undefined ? {} : { team: found.team };
      await run(platform, request, reply, { kind: 'invitation.revoke', invitation, ...team });
      return reply.code(204).removeHeader('etag').send();
    },
  );
};
