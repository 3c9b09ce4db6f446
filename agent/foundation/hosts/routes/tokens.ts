import type { FastifyRequest } from 'fastify';
import Type from 'typebox';
import { TokenIdSchema } from '../../../../protocol/schemas/foundation/common.ts';
import { CreatedToken, Token, TokenRequest } from '../../../../protocol/schemas/foundation/join-token.ts';
import type { AccessApi } from '../../access/api.ts';
import { run } from '../../http/command.ts';
import { pageOfItems } from '../../http/pages.ts';
import { requires } from '../../http/permission.ts';
import type { Routes } from '../../http/route-context.ts';
import { pageOf, pageQuery, query, ref, responses } from '../../http/schemas.ts';
import type { HostsPlatform } from '../api.ts';
import { tokenCommandOf } from './token-command.ts';

const params = Type.Object({ token: TokenIdSchema });
const tags = ['tokens'];

/** Serves the routes that list, create and revoke join tokens. */
export const tokenRoutes: Routes<HostsPlatform & AccessApi> = (app, { platform }) => {
  app.get(
    '/v1/tokens',
    {
      config: requires('read', 'team'),
      schema: {
        operationId: 'listTokens',
        summary: 'List join tokens',
        tags,
        querystring: query(pageQuery),
        response: responses({ 200: pageOf(Token) }),
      },
    },
    (request) =>
      pageOfItems(
        platform.tokens().filter((token) => maySee(request, token)),
        ({ id }) => id,
        request.query,
      ),
  );

  app.post(
    '/v1/tokens',
    {
      config: requires('token.create', 'team'),
      schema: {
        operationId: 'createToken',
        summary: 'Create a join token',
        description: 'Creates a join token. The token itself appears only in this response.',
        tags,
        body: ref(TokenRequest),
        response: responses({ 201: ref(CreatedToken) }),
      },
    },
    async (request, reply) => {
      const { body } = await run(platform, request, reply, tokenCommandOf(platform, request, request.body));
      return reply.code(201).header('cache-control', 'no-store').send(body);
    },
  );

  app.delete(
    '/v1/tokens/:token',
    {
      config: requires('token.revoke', 'team'),
      schema: {
        operationId: 'revokeToken',
        summary: 'Revoke a join token',
        description: 'Revokes a join token. Hosts that joined with it stay members.',
        tags,
        params,
        response: responses({ 204: Type.Null() }),
      },
    },
    async (request, reply) => {
      const tokenId = request.params.token;
      const team = platform.tokens().find((token) => token.id === tokenId && maySee(request, token))?.team;
      await run(platform, request, reply, { kind: 'token.revoke', tokenId, ...(team && { team }) });
      return reply.code(204).removeHeader('etag').send();
    },
  );
};

const maySee = (request: FastifyRequest, { team }: Token): boolean =>
  request.may('read', { type: 'mesh' }) || (team !== undefined && request.may('token.create', { type: 'team', team }));
