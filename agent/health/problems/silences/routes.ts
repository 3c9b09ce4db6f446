import type { FastifyRequest } from 'fastify';
import Type from 'typebox';
import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { NewSilence, Silence, SilenceId } from '../../../../protocol/schemas/health/silence.ts';
import type { CatalogApi } from '../../../foundation/catalog/api.ts';
import type { HostsApi } from '../../../foundation/hosts/api.ts';
import { actorOf, run } from '../../../foundation/http/command.ts';
import { defineRoutes } from '../../../foundation/http/define-routes.ts';
import type { SilencesApi } from './api.ts';
import { ownerResource } from './commands.ts';

/** Returns the team that owns a silence whose request names none. A mesh admin's silence then belongs to the mesh. */
function defaultTeamOf(request: FastifyRequest): string | undefined {
  const { role, teams = [], chosenTeam } = actorOf(request);
  if (chosenTeam !== undefined || role === 'admin') return chosenTeam;
  const own = teams.map(({ team }) => team).filter((team) => request.may('silence.create', { type: 'team', team }));
  if (own.length <= 1) return own[0];
  const detail = msg('silences.team-required', { teams: own });
  throw new ShoalError('invalid-request', detail, { fieldErrors: [{ pointer: '/team', detail }] });
}

/** Registers the routes that manage silences. */
export const silenceRoutes = defineRoutes<SilencesApi & Pick<CatalogApi, 'run'> & Pick<HostsApi, 'host'>>(
  'events',
  (api, { platform }) => {
    /** A team also sees what mesh admins have silenced of its stacks. */
    const visibleTo = (request: FastifyRequest) =>
      platform.silences
        .list()
        .filter(
          (silence) =>
            request.may('read', ownerResource(silence)) ||
            (!silence.team && silence.stack && request.may('read', { type: 'stack', stack: silence.stack })),
        );

    api.list('/v1/silences', {
      id: 'listSilences',
      needs: ['read', 'team'],
      summary: 'List the silences that have not ended',
      item: Silence,
      handle: async (request) => visibleTo(request),
      keyOf: ({ id }) => id,
    });

    api.post('/v1/silences', {
      id: 'createSilence',
      needs: ['silence.create', 'team'],
      summary: 'Silence alerts for a time',
      body: NewSilence,
      example: { stack: 'shop', app: 'web', durationMs: 7_200_000, reason: 'Migrating the database' },
      returns: { 201: Silence },
      async handle(request, reply) {
        const { host: hostName, team = defaultTeamOf(request), ...scope } = request.body;
        const host = hostName === undefined ? undefined : platform.host(hostName);
        if (hostName !== undefined && !(host && request.may('read', { type: 'host', host: host.id })))
          throw new ShoalError('not-found', msg('access.not-found', { kind: 'host', name: hostName }));
        const { body } = await run(platform, request, reply, {
          kind: 'silence.create',
          ...scope,
          ...(team && { team }),
          ...(host && { host: { id: host.id, name: host.name } }),
        });
        return reply.code(201).send(body);
      },
    });

    api.delete('/v1/silences/:silence', {
      id: 'deleteSilence',
      needs: ['silence.delete', 'team'],
      summary: 'End a silence',
      params: Type.Object({ silence: SilenceId }),
      async handle(request, reply) {
        const { silence: id } = request.params;
        const silence = visibleTo(request).find((each) => each.id === id);
        if (silence === undefined) throw new ShoalError('not-found', msg('silences.not-found', { id }));
        const { team } = silence;
        await run(platform, request, reply, { kind: 'silence.delete', silence: id, ...(team && { team }) });
      },
    });
  },
);
