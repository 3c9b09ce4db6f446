import Type from 'typebox';
import { Name } from '../../../../protocol/schemas/foundation/common.ts';
import { NoRequest } from '../../../../protocol/schemas/foundation/request.ts';
import { Membership } from '../../../../protocol/schemas/tenancy/team.ts';
import { TeamInvitation } from '../../../../protocol/schemas/tenancy/team-requests.ts';
import { actorOf, run } from '../../../foundation/http/command.ts';
import { pageOfItems } from '../../../foundation/http/pages.ts';
import { requires } from '../../../foundation/http/permission.ts';
import type { Routes } from '../../../foundation/http/route-context.ts';
import { pageOf, pageQuery, query, ref, responses } from '../../../foundation/http/schemas.ts';
import type { TeamsPlatform } from '../api.ts';

const path = '/v1/me/team-invitations';
const params = Type.Object({ team: Name });
const tags = ['teams'];

/** Registers the routes with which users answer their invitations to teams. */
export const teamInvitationRoutes: Routes<TeamsPlatform> = (app, { platform }) => {
  app.get(
    path,
    {
      config: requires('read', 'self'),
      schema: {
        operationId: 'listTeamInvitations',
        description: "Lists the caller's pending invitations to teams.",
        tags,
        querystring: query(pageQuery),
        response: responses({ 200: pageOf(TeamInvitation) }),
      },
    },
    (request) => {
      const { id } = actorOf(request);
      const own = platform.teamInvitations().filter(({ user }) => user === id);
      return pageOfItems(own, ({ team }) => team, request.query);
    },
  );

  app.post(
    `${path}/:team/accept`,
    {
      config: requires('membership.answer', 'self'),
      schema: {
        operationId: 'acceptTeamInvitation',
        description: 'Joins a team that has invited the caller. It needs a session, not a token.',
        tags,
        params,
        body: ref(NoRequest),
        response: responses({ 200: ref(Membership) }),
      },
    },
    async (request, reply) => {
      const answer = { ...request.params, user: actorOf(request).id, isAccepted: true };
      return (await run(platform, request, reply, { kind: 'membership.answer', ...answer })).body;
    },
  );

  app.delete(
    `${path}/:team`,
    {
      config: requires('membership.answer', 'self'),
      schema: {
        operationId: 'declineTeamInvitation',
        description: "Declines the caller's invitation to a team.",
        tags,
        params,
        response: responses({ 204: Type.Null() }),
      },
    },
    async (request, reply) => {
      const answer = { ...request.params, user: actorOf(request).id, isAccepted: false };
      await run(platform, request, reply, { kind: 'membership.answer', ...answer });
      return reply.code(204).removeHeader('etag').send();
    },
  );
};
