import Type from 'typebox';
import { CreatedCredential, Credential, CredentialRequest } from '../../../protocol/schemas/foundation/credential.ts';
import type { CatalogApi } from '../catalog/api.ts';
import { run } from '../http/command.ts';
import { pageOfItems } from '../http/pages.ts';
import { requires } from '../http/permission.ts';
import type { Routes } from '../http/route-context.ts';
import { pageOf, pageQuery, query, ref, responses } from '../http/schemas.ts';
import type { AccessApi } from './api.ts';

const params = Type.Object({ credential: CredentialRequest.properties.id });
const tags = ['credentials'];

/** Routes that manage mesh-wide API tokens. */
export const credentialRoutes: Routes<AccessApi & CatalogApi> = (app, { platform }) => {
  app.get(
    '/v1/credentials',
    {
      config: requires('read', 'mesh'),
      schema: {
        operationId: 'listCredentials',
        tags,
        querystring: query(pageQuery),
        response: responses({ 200: pageOf(Credential) }),
      },
    },
    (request) => pageOfItems(platform.credentials(), ({ id }) => id, request.query),
  );

  app.post(
    '/v1/credentials',
    {
      config: requires('credential.create', 'mesh'),
      schema: {
        operationId: 'createCredential',
        description: 'Creates an API token. The token is returned only in this response.',
        tags,
        body: ref(CredentialRequest),
        response: responses({ 201: ref(CreatedCredential) }),
      },
    },
    async (request, reply) => {
      const { id: credential, ...rest } = request.body;
      const { body } = await run(platform, request, reply, { kind: 'credential.create', credential, ...rest });
      return reply.code(201).header('cache-control', 'no-store').send(body);
    },
  );

  app.delete(
    '/v1/credentials/:credential',
    {
      config: requires('credential.revoke', 'mesh'),
      schema: {
        operationId: 'revokeCredential',
        description:
          "Revokes an API token and closes the streams and shells that were opened with it. The last admin's token cannot be revoked.",
        tags,
        params,
        response: responses({ 204: Type.Null() }),
      },
    },
    async (request, reply) => {
      const { credential } = request.params;
      await run(platform, request, reply, { kind: 'credential.revoke', credential });
      return reply.code(204).removeHeader('etag').send();
    },
  );
};
