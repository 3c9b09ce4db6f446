import Type from 'typebox';
import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { Name } from '../../../../protocol/schemas/foundation/common.ts';
import { Membership, UserName } from '../../../../protocol/schemas/tenancy/team.ts';
import {
  MembershipChange,
  Team,
  TeamChange,
  TeamInvitation,
} from '../../../../protocol/schemas/tenancy/team-requests.ts';
import { run } from '../../../foundation/http/command.ts';
import { pageOfItems } from '../../../foundation/http/pages.ts';
import { requires } from '../../../foundation/http/permission.ts';
import type { Routes } from '../../../foundation/http/route-context.ts';
import { pageOf, pageQuery, query, ref, responses } from '../../../foundation/http/schemas.ts';
import type { TeamsPlatform } from '../api.ts';

const path = '/v1/teams/:team';
const params = Type.Object({ team: Name });
const memberParams = Type.Object({ team: Name, user: UserName });
const tags = ['teams'];

/** Registers the routes for teams and their members. */
export const teamRoutes: Routes<TeamsPlatform> = (app, { platform }) => {
  const find = (name: string): Team => {
    const [team] = platform.teams((each) => each === name);
    if (team === undefined) throw new ShoalError('not-found', msg('access.not-found', { kind: 'team', name }));
    return { ...team, invitations: [...platform.teamInvitations(name)] };
  };

  app.get(
    '/v1/teams',
    {
      config: requires('read', 'team'),
      schema: {
        operationId: 'listTeams',
        description: 'Lists the teams that the caller may see.',
        tags,
        querystring: query(pageQuery),
        response: responses({ 200: pageOf(Team) }),
      },
    },
    (request) =>
      pageOfItems(
        platform.teams((team) => request.may('read', { type: 'team', team })),
        ({ name }) => name,
        request.query,
      ),
  );

  app.get(
    path,
    {
      config: requires('read', 'team'),
      schema: {
        operationId: 'getTeam',
        description: 'Returns a team with its members, what it owns, its grants and its hosts.',
        tags,
        params,
        response: responses({ 200: ref(Team) }),
      },
    },
    (request) => find(request.params.team),
  );

  app.put(
    path,
    {
      config: requires('team.put', 'team'),
      schema: {
        operationId: 'putTeam',
        description:
          'Creates or updates a team. Only mesh admins create teams. A new team owns the stack and the namespace of its name, if they are free.',
        tags,
        params,
        body: ref(TeamChange),
        response: responses({ 200: ref(Team), 201: ref(Team) }),
      },
    },
    async (request, reply) => {
      const { isNew } = await run(platform, request, reply, { kind: 'team.put', ...request.params, ...request.body });
      return reply.code(isNew ? 201 : 200).send(find(request.params.team));
    },
  );

  app.delete(
    path,
    {
      config: requires('team.delete', 'team'),
      schema: {
        operationId: 'deleteTeam',
        description: 'Deletes a team. Fails while it has stacks, images, clusters or networks.',
        tags,
        params,
        response: responses({ 204: Type.Null() }),
      },
    },
    async (request, reply) => {
      await run(platform, request, reply, { kind: 'team.delete', ...request.params });
      return reply.code(204).removeHeader('etag').send();
    },
  );

  app.put(
    `${path}/members/:user`,
    {
      config: requires('membership.put', 'team'),
      schema: {
        operationId: 'putTeamMember',
        description:
          "Adds a user to a team, or changes the user's role in it. Unless a mesh admin asks, a new user is only invited (202).",
        tags,
        params: memberParams,
        body: ref(MembershipChange),
        response: responses({ 200: ref(Membership), 201: ref(Membership), 202: ref(TeamInvitation) }),
      },
    },
    async (request, reply) => {
      const { body, isNew } = await run(platform, request, reply, {
        kind: 'membership.put',
        ...request.params,
        ...request.body,
      });
      if ('invitedBy' in (body as Membership | TeamInvitation)) return reply.code(202).send(body);
      return reply.code(isNew ? 201 : 200).send(body);
    },
  );

  app.delete(
    `${path}/members/:user`,
    {
      config: requires('membership.delete', 'team'),
      schema: {
        operationId: 'deleteTeamMember',
        description:
          "Removes a user from a team, or withdraws an invitation. Only a mesh admin can remove the team's owner.",
        tags,
        params: memberParams,
        response: responses({ 204: Type.Null() }),
      },
    },
    async (request, reply) => {
      await run(platform, request, reply, { kind: 'membership.delete', ...request.params });
      return reply.code(204).removeHeader('etag').send();
    },
  );
};
