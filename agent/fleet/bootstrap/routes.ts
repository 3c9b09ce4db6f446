import type { FastifyRequest } from 'fastify';
import Type from 'typebox';
import { ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import { type CreatedToken, JoinCommand, TokenRequest } from '../../../protocol/schemas/foundation/join-token.ts';
import type { AccessApi } from '../../foundation/access/api.ts';
import type { CatalogApi } from '../../foundation/catalog/api.ts';
import { tokenCommandOf } from '../../foundation/hosts/routes/token-command.ts';
import { bearerToken } from '../../foundation/http/auth.ts';
import { run } from '../../foundation/http/command.ts';
import { defineRoutes } from '../../foundation/http/define-routes.ts';
import { publicRoute } from '../../foundation/http/permission.ts';
import type { Routes } from '../../foundation/http/route-context.ts';
import { flag, query, responses } from '../../foundation/http/schemas.ts';
import type { BootstrapApi } from './api.ts';

const tags = ['tokens'];
const digest = Type.String({ maxLength: 64 });
/** Enough for a mesh of the largest size to join from behind one address. */
const DOWNLOADS_PER_MINUTE = 1_000;

const file = (type: string, description: string) =>
  responses({ 200: { description, content: { [type]: { schema: Type.String({ format: 'binary' }) } } } });

/** Serves the route that creates a join command. */
export const joinCommandRoutes = defineRoutes<BootstrapApi & CatalogApi & AccessApi>('tokens', (api, { platform }) => {
  api.post('/v1/join/commands', {
    id: 'createJoinCommand',
    needs: ['token.create', 'team'],
    description:
      'Creates a join token, and returns a shell command that installs Shoal from this member and joins with it.',
    body: TokenRequest,
    example: { zone: 'eu-1', expiresInMs: 3_600_000, maxUses: 3 },
    returns: { 201: JoinCommand },
    async handle(request, reply) {
      const command = tokenCommandOf(platform, request, request.body);
      const createToken = async () => (await run(platform, request, reply, command)).body as CreatedToken;
      const created = await platform.bootstrap.createCommand(createToken, request.signal);
      return reply.code(201).header('cache-control', 'no-store').send(created);
    },
  });
});

/** Serves the downloads of a join command. They take no API token: each checks a value from the command instead. */
export const joinDownloadRoutes: Routes<BootstrapApi> = (app, { platform }) => {
  const countRequest = app.createRateLimit({ max: DOWNLOADS_PER_MINUTE, timeWindow: 60_000 });
  const limited = {
    config: publicRoute,
    async onRequest(request: FastifyRequest) {
      const count = await countRequest(request);
      if (!count.isAllowed && count.isExceeded)
        throw new ShoalError('rate-limited', msg('bootstrap.too-many-requests'));
    },
  };

  app.get(
    '/v1/join/scripts/:fingerprint',
    {
      ...limited,
      schema: {
        operationId: 'getJoinScript',
        description: 'Returns the script of a join command. The unguessable fingerprint in that command grants access.',
        tags,
        security: [],
        params: Type.Object({ fingerprint: digest }),
        response: file('text/plain', 'A shell script'),
      },
    },
    (request) => platform.bootstrap.script(request.params.fingerprint, request.signal),
  );

  app.get(
    '/v1/join/token',
    {
      ...limited,
      schema: {
        operationId: 'getJoinToken',
        description: 'Returns the complete join token. Send the secret of a join command as the bearer token.',
        tags,
        querystring: query({ resume: flag('Accept a token with no uses left, because this host may have used it.') }),
        response: file('text/plain', 'The join token'),
      },
    },
    (request, reply) => {
      const token = platform.bootstrap.token(bearerToken(request) ?? '', request.query.resume === 'true');
      return reply.header('cache-control', 'no-store').send(token);
    },
  );

  app.get(
    '/v1/join/archives/:sha256',
    {
      ...limited,
      exposeHeadRoute: false,
      schema: {
        operationId: 'getJoinArchive',
        description: 'Returns a release archive. Send the secret of a join command as the bearer token.',
        tags,
        params: Type.Object({ sha256: digest }),
        response: file('application/gzip', 'The archive'),
      },
    },
    async (request, reply) => {
      const { content, sizeBytes } = await platform.bootstrap.archive(
        bearerToken(request) ?? '',
        request.params.sha256,
      );
      return reply.type('application/gzip').header('content-length', sizeBytes).send(content);
    },
  );
};
