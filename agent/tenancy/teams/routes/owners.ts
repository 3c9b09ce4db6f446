import Type from 'typebox';
import { Name } from '../../../../protocol/schemas/foundation/common.ts';
import { OwnedKind, Ownership } from '../../../../protocol/schemas/tenancy/team.ts';
import { ClaimRequest, OwnedName, OwnerChange } from '../../../../protocol/schemas/tenancy/team-requests.ts';
import { run } from '../../../foundation/http/command.ts';
import { requires } from '../../../foundation/http/permission.ts';
import type { Routes } from '../../../foundation/http/route-context.ts';
import { ref, responses } from '../../../foundation/http/schemas.ts';
import type { TeamsPlatform } from '../api.ts';

const path = '/v1/owners/:kind/:name';
const params = Type.Object({ kind: OwnedKind, name: OwnedName });
const tags = ['teams'];

/** Registers the routes that acquire, transfer and release names. */
export const ownerRoutes: Routes<TeamsPlatform> = (app, { platform }) => {
  app.post(
    '/v1/teams/:team/claims',
    {
      config: requires('owner.claim', 'team'),
      schema: {
        operationId: 'claimName',
        summary: 'Claim a name for a team',
        description:
          "Reserves a free name for a team. Creating a stack, cluster or network does this too, for the caller's only team or the one in the `X-Shoal-Team` header.",
        tags,
        params: Type.Object({ team: Name }),
        body: ref(ClaimRequest),
        response: responses({ 200: ref(Ownership) }),
      },
    },
    async (request, reply) => {
      const { kind: type, name } = request.body;
      return (await run(platform, request, reply, { kind: 'owner.claim', type, name, ...request.params })).body;
    },
  );

  app.put(
    path,
    {
      config: requires('owner.set', 'team'),
      schema: {
        operationId: 'setOwner',
        description:
          'Transfers something to a team. An admin of both teams can transfer a stack, namespace or network. Everything else needs a mesh admin.',
        tags,
        params,
        body: ref(OwnerChange),
        response: responses({ 200: ref(Ownership) }),
      },
    },
    async (request, reply) => {
      const { kind: type, name } = request.params;
      const { team, from = platform.access.ownerOf(type, name) ?? null } = request.body;
      return (await run(platform, request, reply, { kind: 'owner.set', type, name, team, from })).body;
    },
  );

  app.delete(
    path,
    {
      config: requires('owner.delete', 'mesh'),
      schema: {
        operationId: 'deleteOwner',
        description: 'Takes something from its team. It then belongs to the mesh admins, and a cluster becomes public.',
        tags,
        params,
        response: responses({ 204: Type.Null() }),
      },
    },
    async (request, reply) => {
      const { kind: type, name } = request.params;
      await run(platform, request, reply, { kind: 'owner.delete', type, name });
      return reply.code(204).removeHeader('etag').send();
    },
  );
};
