import type { FastifyRequest } from 'fastify';
import Type from 'typebox';
import { TokenIdSchema } from '../../../../protocol/schemas/foundation/common.ts';
import { CreatedToken, Token, TokenRequest } from '../../../../protocol/schemas/foundation/join-token.ts';
import type { AccessApi } from '../../access/api.ts';
import { run } from '../../http/command.ts';
import { defineRoutes } from '../../http/define-routes.ts';
import type { HostsPlatform } from '../api.ts';
import { tokenCommandOf } from './token-command.ts';

const params = Type.Object({ token: TokenIdSchema });

/** Serves the routes that list, create and revoke join tokens. */
export const tokenRoutes = defineRoutes<HostsPlatform & AccessApi>('tokens', (api, { platform }) => {
  api.list('/v1/tokens', {
    id: 'listTokens',
    needs: ['read', 'team'],
    summary: 'List join tokens',
    item: Token,
    handle: (request) => platform.tokens().filter((token) => maySee(request, token)),
    keyOf: ({ id }) => id,
  });

  api.post('/v1/tokens', {
    id: 'createToken',
    needs: ['token.create', 'team'],
    summary: 'Create a join token',
    description: 'Creates a join token. The token itself appears only in this response.',
    body: TokenRequest,
    example: { zone: 'eu-1', expiresInMs: 3_600_000, maxUses: 3 },
    returns: { 201: CreatedToken },
    async handle(request, reply) {
      const { body } = await run(platform, request, reply, tokenCommandOf(platform, request, request.body));
      return reply.code(201).header('cache-control', 'no-store').send(body);
    },
  });

  api.delete('/v1/tokens/:token', {
    id: 'revokeToken',
    needs: ['token.revoke', 'team'],
    summary: 'Revoke a join token',
    description: 'Revokes a join token. Hosts that joined with it stay members.',
    params,
    async handle(request, reply) {
      const tokenId = request.params.token;
      const team = platform.tokens().find((token) => token.id === tokenId && maySee(request, token))?.team;
      await run(platform, request, reply, { kind: 'token.revoke', tokenId, ...(team && { team }) });
    },
  });
});

const maySee = (request: FastifyRequest, { team }: Token): boolean =>
  request.may('read', { type: 'mesh' }) || (team !== undefined && request.may('token.create', { type: 'team', team }));
