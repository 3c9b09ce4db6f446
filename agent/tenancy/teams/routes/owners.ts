import Type from 'typebox';
import { Name } from '../../../../protocol/schemas/foundation/common.ts';
import { OwnedKind, Ownership } from '../../../../protocol/schemas/tenancy/team.ts';
import { ClaimRequest, OwnedName, OwnerChange } from '../../../../protocol/schemas/tenancy/team-requests.ts';
import { run } from '../../../foundation/http/command.ts';
import { defineRoutes } from '../../../foundation/http/define-routes.ts';
import type { TeamsPlatform } from '../api.ts';

const path = '/v1/owners/:kind/:name';
const params = Type.Object({ kind: OwnedKind, name: OwnedName });

/** Registers the routes that acquire, transfer and release names. */
export const ownerRoutes = defineRoutes<TeamsPlatform>('teams', (api, { platform }) => {
  api.post('/v1/teams/:team/claims', {
    id: 'claimName',
    needs: ['owner.claim', 'team'],
    summary: 'Claim a name for a team',
    description:
      "Reserves a free name for a team. Creating a stack, cluster or network does this too, for the caller's only team or the one in the `X-Shoal-Team` header.",
    params: Type.Object({ team: Name }),
    body: ClaimRequest,
    example: { kind: 'stack', name: 'shop' },
    returns: Ownership,
    async handle(request, reply) {
      const { kind: type, name } = request.body;
      return (await run(platform, request, reply, { kind: 'owner.claim', type, name, ...request.params })).body;
    },
  });

  api.put(path, {
    id: 'setOwner',
    needs: ['owner.set', 'team'],
    description:
      'Transfers something to a team. An admin of both teams can transfer a stack, namespace or network. Everything else needs a mesh admin.',
    params,
    body: OwnerChange,
    example: { team: 'retail' },
    returns: Ownership,
    async handle(request, reply) {
      const { kind: type, name } = request.params;
      const { team, from = platform.access.ownerOf(type, name) ?? null } = request.body;
      return (await run(platform, request, reply, { kind: 'owner.set', type, name, team, from })).body;
    },
  });

  api.delete(path, {
    id: 'deleteOwner',
    needs: ['owner.delete', 'mesh'],
    description: 'Takes something from its team. It then belongs to the mesh admins, and a cluster becomes public.',
    params,
    async handle(request, reply) {
      const { kind: type, name } = request.params;
      await run(platform, request, reply, { kind: 'owner.delete', type, name });
    },
  });
});
