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
} from '../../../../protocol/schemas/foundation/user.ts';
import { UserName } from '../../../../protocol/schemas/tenancy/team.ts';
import type { CatalogApi } from '../../catalog/api.ts';
import { actorOf, run } from '../../http/command.ts';
import { defineRoutes } from '../../http/define-routes.ts';
import { pageOfItems } from '../../http/pages.ts';
import { pageOf, pageQuery } from '../../http/schemas.ts';
import type { InvitationMailer, UsersApi } from '../api.ts';
import { issue } from './issue.ts';

/** The secret is in the fragment, which browsers do not send to servers or proxies. */
function withLink({ item, secret }: { readonly item: Invitation; readonly secret: string }): CreatedInvitation {
  const user = item.user === undefined ? '' : `/${encodeURIComponent(item.user)}`;
  return { ...item, secret, path: `/#/${item.isPasswordReset ? 'reset' : 'invite'}/${secret}${user}` };
}

/** Routes that manage users and one-time links. */
export const userRoutes = defineRoutes<UsersApi & CatalogApi & InvitationMailer>('users', (api, { platform }) => {
  api.get('/v1/users', {
    id: 'listUsers',
    needs: ['read', 'mesh'],
    description: 'Lists all users.',
    query: pageQuery,
    returns: pageOf(ListedUser),
    handle(request) {
      const page = pageOfItems(platform.users.list(), ({ name }) => name, request.query);
      if (actorOf(request).role !== 'admin') return page;
      const { secondFactors } = platform.users;
      return {
        ...page,
        items: page.items.map((user) => ({ ...user, hasSecondFactor: secondFactors.status(user.name).isEnabled })),
      };
    },
  });

  api.post('/v1/users/:user/password-reset', {
    id: 'resetPassword',
    needs: ['user.reset-password', 'mesh'],
    config: { isNoCommand: true },
    description: "Creates a one-time link that sets a user's password. It is valid for 24 hours.",
    params: Type.Object({ user: UserName }),
    body: NoRequest,
    returns: { 201: CreatedInvitation },
    handle: async ({ params }, reply) =>
      withLink(await issue(platform, reply, (secretHash) => ({ kind: 'user.reset-password', ...params, secretHash }))),
  });

  api.list('/v1/invitations', {
    id: 'listInvitations',
    needs: ['read', 'team'],
    description: 'Lists the unused one-time links that you can revoke.',
    item: Invitation,
    handle: (request) => platform.users.invitationsManagedBy(actorOf(request)),
    keyOf: ({ id }) => id,
  });

  api.post('/v1/invitations', {
    id: 'createInvitation',
    needs: ['invitation.create', 'team'],
    config: { isNoCommand: true },
    description: 'Creates a one-time link that creates a user. A team admin can invite only to that team.',
    body: InvitationRequest,
    example: { user: 'ann', team: 'retail', teamRole: 'developer' },
    returns: { 201: CreatedInvitation },
    async handle(request, reply) {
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
  });

  api.delete('/v1/invitations/:invitation', {
    id: 'revokeInvitation',
    needs: ['invitation.revoke', 'team'],
    description: 'Revokes an unused one-time link.',
    params: Type.Object({ invitation: HexId }),
    async handle(request, reply) {
      const { invitation } = request.params;
      const found = platform.users.invitationsManagedBy(actorOf(request)).find(({ id }) => id === invitation);
      if (found === undefined) throw new ShoalError('not-found', msg('users.invitation-not-found', { id: invitation }));
      const team = found.team === undefined ? {} : { team: found.team };
      await run(platform, request, reply, { kind: 'invitation.revoke', invitation, ...team });
    },
  });
});
