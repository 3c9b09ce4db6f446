import Type from 'typebox';
import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { Command } from '../../../../protocol/schemas/commands.ts';
import { Name } from '../../../../protocol/schemas/foundation/common.ts';
import { OwnedKind, Ownership } from '../../../../protocol/schemas/tenancy/team.ts';
import {
  OwnedName,
  OwnerChange,
  TransferPlan,
  TransferRequest,
} from '../../../../protocol/schemas/tenancy/team-requests.ts';
import { actorOf, run } from '../../../foundation/http/command.ts';
import { defineRoutes } from '../../../foundation/http/define-routes.ts';
import { flag } from '../../../foundation/http/schemas.ts';
import type { TeamsPlatform } from '../api.ts';

const path = '/v1/owners/:kind/:name';
const params = Type.Object({ kind: OwnedKind, name: OwnedName });

/** Registers the routes that acquire, transfer and release names. */
export const ownerRoutes = defineRoutes<TeamsPlatform>('teams', (api, { platform }) => {
  function checkNotAStack({ kind, name }: Type.Static<typeof params>, isVisible: boolean): void {
    if (kind === 'stack' && isVisible && platform.hasStack(name))
      throw new ShoalError('conflict', msg('transfers.is-a-stack', { stack: name }));
  }

  api.put(path, {
    id: 'setOwner',
    needs: ['owner.claim', 'team'],
    description:
      "Gives something to a team. A developer can claim a free name. Creating a stack, cluster or network does this too, for the caller's only team or the one in the `X-Shoal-Team` header. An admin of both teams can transfer a namespace or network. Everything else needs a mesh admin. For an existing stack, use `transferStack`.",
    params,
    body: OwnerChange,
    example: { team: 'retail' },
    returns: Ownership,
    async handle(request, reply) {
      const { kind: type, name } = request.params;
      const { team, from = platform.access.ownerOf(type, name) ?? null } = request.body;
      if (from !== team) checkNotAStack(request.params, request.may('read', { type: 'stack', stack: name }));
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
      checkNotAStack(request.params, true);
      await run(platform, request, reply, { kind: 'owner.delete', type, name });
    },
  });

  api.post('/v1/stacks/:stack/transfer', {
    id: 'transferStack',
    needs: ['owner.set', 'stack'],
    description:
      'Gives a stack to a team, with its previews, backups and history, and the image namespaces, networks and domains that only it uses. It needs an admin of both teams. Only a mesh admin can transfer from or to the mesh admins.',
    params: Type.Object({ stack: Name }),
    query: { dryRun: flag('Only return the plan, with all its errors.') },
    body: TransferRequest,
    example: { team: 'retail' },
    returns: TransferPlan,
    async handle(request, reply) {
      const { stack } = request.params;
      const { team, from = platform.access.ownerOf('stack', stack) ?? null, force = false } = request.body;
      if (!platform.hasStack(stack)) throw new ShoalError('not-found', msg('stacks.not-found', { stack }));
      const plan = platform.planTransfer(
        { stack, from: from ?? undefined, team: team ?? undefined, force },
        actorOf(request),
      );
      if ('code' in plan) throw new ShoalError(plan.code, plan.codedDetail);
      if (request.query.dryRun === 'true' || team === from) return plan;
      const named = { type: 'stack', name: stack, force } as const;
      await run(
        platform,
        request,
        reply,
        team === null ? { kind: 'owner.delete', ...named } : { kind: 'owner.set', ...named, team, from },
      );
      return plan;
    },
  });
});
