import type { FastifyRequest } from 'fastify';
import type Type from 'typebox';
import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import type { TokenRequest } from '../../../../protocol/schemas/foundation/join-token.ts';
import type { AccessApi } from '../../access/api.ts';
import { actorOf } from '../../http/command.ts';

/** Returns the command for a token request. Workers that a team's admin adds to its private cluster belong to that team. */
export function tokenCommandOf(
  { access }: AccessApi,
  request: FastifyRequest,
  body: Type.Static<typeof TokenRequest>,
): CommandOf<'token.create'> {
  const { role, chosenTeam } = actorOf(request);
  const owner = body.cluster === undefined ? undefined : access.ownerOf('cluster', body.cluster);
  const team = body.team ?? (role === 'admin' ? body.worker && owner && chosenTeam : owner);
  if (role !== 'admin' && team === undefined) throw new ShoalError('forbidden', msg('workers.name-own-cluster'));
  return { kind: 'token.create', ...body, ...(team && { team }) };
}
