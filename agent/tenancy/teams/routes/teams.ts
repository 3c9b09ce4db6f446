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
import { defineRoutes } from '../../../foundation/http/define-routes.ts';
import type { TeamsPlatform } from '../api.ts';

const path = '/v1/teams/:team';
const params = Type.Object({ team: Name });

/** Registers the routes for teams and their members. */
export const teamRoutes = defineRoutes<TeamsPlatform>('teams', (api, { platform }) => {
  const find = (name: string): Team => {
    const [team] = platform.teams((each) => each === name);
    if (team === undefined) throw new ShoalError('not-found', msg('access.not-found', { kind: 'team', name }));
    return { ...team, invitations: [...platform.teamInvitations(name)] };
  };

  api.list('/v1/teams', {
    id: 'listTeams',
    needs: ['read', 'team'],
    description: 'Lists the teams that the caller may see.',
    item: Team,
    handle: (request) => platform.teams((team) => request.may('read', { type: 'team', team })),
    keyOf: ({ name }) => name,
  });

  api.get(path, {
    id: 'getTeam',
    needs: ['read', 'team'],
    description: 'Returns a team with its members, what it owns, its grants and its hosts.',
    params,
    returns: Team,
    handle: (request) => find(request.params.team),
  });

  api.put(path, {
    id: 'putTeam',
    needs: ['team.put', 'team'],
    description:
      'Creates or updates a team. Only mesh admins create teams. A new team owns the stack and the namespace of its name, if they are free.',
    params,
    body: TeamChange,
    example: { description: 'The online shop' },
    returns: { 200: Team, 201: Team },
    async handle(request, reply) {
      const { isNew } = await run(platform, request, reply, { kind: 'team.put', ...request.params, ...request.body });
      return reply.code(isNew ? 201 : 200).send(find(request.params.team));
    },
  });

  api.put(`${path}/members/:user`, {
    id: 'putTeamMember',
    needs: ['membership.put', 'team'],
    description:
      "Adds a user to a team, or changes the user's role in it. Unless a mesh admin asks, a new user is only invited (202).",
    params: Type.Object({ team: Name, user: UserName }),
    body: MembershipChange,
    example: { role: 'developer' },
    returns: { 200: Membership, 201: Membership, 202: TeamInvitation },
    async handle(request, reply) {
      const { body, isNew } = await run(platform, request, reply, {
        kind: 'membership.put',
        ...request.params,
        ...request.body,
      });
      if ('invitedBy' in (body as Membership | TeamInvitation)) return reply.code(202).send(body);
      return reply.code(isNew ? 201 : 200).send(body);
    },
  });
});
