import Type from 'typebox';
import { Name } from '../../../../protocol/schemas/foundation/common.ts';
import { NoRequest } from '../../../../protocol/schemas/foundation/request.ts';
import { Membership } from '../../../../protocol/schemas/tenancy/team.ts';
import { TeamInvitation } from '../../../../protocol/schemas/tenancy/team-requests.ts';
import { actorOf, run } from '../../../foundation/http/command.ts';
import { defineRoutes } from '../../../foundation/http/define-routes.ts';
import type { TeamsPlatform } from '../api.ts';

const path = '/v1/me/team-invitations';
const params = Type.Object({ team: Name });

/** Registers the routes with which users answer their invitations to teams. */
export const teamInvitationRoutes = defineRoutes<TeamsPlatform>('teams', (api, { platform }) => {
  api.list(path, {
    id: 'listTeamInvitations',
    needs: ['read', 'self'],
    description: "Lists the caller's pending invitations to teams.",
    item: TeamInvitation,
    handle(request) {
      const { id } = actorOf(request);
      const own = platform.teamInvitations().filter(({ user }) => user === id);
      return own;
    },
    keyOf: ({ team }) => team,
  });

  api.post(`${path}/:team/accept`, {
    id: 'acceptTeamInvitation',
    needs: ['membership.answer', 'self'],
    description: 'Joins a team that has invited the caller. It needs a session, not a token.',
    params,
    body: NoRequest,
    returns: Membership,
    async handle(request, reply) {
      const answer = { ...request.params, user: actorOf(request).id, isAccepted: true };
      return (await run(platform, request, reply, { kind: 'membership.answer', ...answer })).body;
    },
  });

  api.delete(`${path}/:team`, {
    id: 'declineTeamInvitation',
    needs: ['membership.answer', 'self'],
    description: "Declines the caller's invitation to a team.",
    params,
    async handle(request, reply) {
      const answer = { ...request.params, user: actorOf(request).id, isAccepted: false };
      await run(platform, request, reply, { kind: 'membership.answer', ...answer });
    },
  });
});
