import Type from 'typebox';
import type { Command } from '../../../../protocol/schemas/commands.ts';
import { OwnedKind, Ownership } from '../../../../protocol/schemas/tenancy/team.ts';
import { OwnedName, OwnerChange } from '../../../../protocol/schemas/tenancy/team-requests.ts';
import { actorOf, run } from '../../../foundation/http/command.ts';
import { defineRoutes } from '../../../foundation/http/define-routes.ts';
import type { TeamsPlatform } from '../api.ts';

const path = '/v1/owners/:kind/:name';
const params = Type.Object({ kind: OwnedKind, name: OwnedName });

/** Registers the routes that acquire, transfer and release names. */
export const ownerRoutes = defineRoutes<TeamsPlatform>('teams', (api, { platform }) => {
  api.put(path, {
    id: 'setOwner',
    needs: ['owner.claim', 'team'],
    description:
      "Gives something to a team. A developer can claim a free name. Creating a stack, cluster or network does this too, for the caller's only team or the one in the `X-Shoal-Team` header. An admin of both teams can transfer a stack, namespace or network. Everything else needs a mesh admin.",
    params,
    body: OwnerChange,
    example: { team: 'retail' },
    returns: Ownership,
    async handle(request, reply) {
      const { kind: type, name } = request.params;
      const { team, from = platform.access.ownerOf(type, name) ?? null } = request.body;
      // The name of a team that the sender cannot see is claimed too, so the refusal does not reveal who has it.
      const isTransfer = from !== null && from !== team && request.may('read', { type: 'team', team: from });
      const command: Command =
        isTransfer || request.body.from || type === 'domain' || actorOf(request).role === 'admin'
          ? { kind: 'owner.set', type, name, team, from }
          : { kind: 'owner.claim', type, name, team };
      return (await run(platform, request, reply, command)).body;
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
