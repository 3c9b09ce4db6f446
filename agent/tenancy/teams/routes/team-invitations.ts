import Type from 'typebox';
import { Name } from '../../../../protocol/schemas/foundation/common.ts';
import { Membership } from '../../../../protocol/schemas/tenancy/team.ts';
import { InvitationAnswer, TeamInvitation } from '../../../../protocol/schemas/tenancy/team-requests.ts';
import { actorOf, run } from '../../../foundation/http/command.ts';
import { defineRoutes } from '../../../foundation/http/define-routes.ts';
import type { TeamsPlatform } from '../api.ts';

const path = '/v1/me/team-invitations';

/** Registers the routes with which users answer their invitations to teams. */
export const teamInvitationRoutes = defineRoutes<TeamsPlatform>('teams', (api, { platform }) => {
  api.list(path, {
    id: 'listTeamInvitations',
    needs: ['read', 'self'],
    description: "Lists the caller's pending invitations to teams.",
    item: TeamInvitation,
    handle: (request) => platform.teamInvitations().filter(({ user }) => user === actorOf(request).id),
    keyOf: ({ team }) => team,
  });

  api.post(`${path}/:team`, {
    id: 'answerTeamInvitation',
    needs: ['membership.answer', 'self'],
    description: 'Joins a team that has invited the caller, or declines. It needs a session, not a token.',
    params: Type.Object({ team: Name }),
    body: InvitationAnswer,
    example: { isAccepted: true },
    returns: { 200: Membership, 204: Type.Null() },
    async handle(request, reply) {
      const answer = { ...request.params, ...request.body, user: actorOf(request).id };
      const { body } = await run(platform, request, reply, { kind: 'membership.answer', ...answer });
      return answer.isAccepted ? body : reply.code(204).removeHeader('etag').send();
    },
  });
});
