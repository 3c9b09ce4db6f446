import Type from 'typebox';
import { CreatedCredential, Credential, CredentialRequest } from '../../../protocol/schemas/foundation/credential.ts';
import type { CatalogApi } from '../catalog/api.ts';
import { run } from '../http/command.ts';
import { defineRoutes } from '../http/define-routes.ts';
import type { AccessApi } from './api.ts';

const params = Type.Object({ credential: CredentialRequest.properties.id });

/** Routes that manage mesh-wide API tokens. */
export const credentialRoutes = defineRoutes<AccessApi & CatalogApi>('credentials', (api, { platform }) => {
  api.list('/v1/credentials', {
    id: 'listCredentials',
    needs: ['read', 'mesh'],
    item: Credential,
    handle: () => platform.credentials(),
    keyOf: ({ id }) => id,
  });

  api.post('/v1/credentials', {
    id: 'createCredential',
    needs: ['credential.create', 'mesh'],
    description: 'Creates an API token. The token is returned only in this response.',
    body: CredentialRequest,
    example: { id: 'monitoring', role: 'guest' },
    returns: { 201: CreatedCredential },
    async handle(request, reply) {
      const { id: credential, ...rest } = request.body;
      const { body } = await run(platform, request, reply, { kind: 'credential.create', credential, ...rest });
      return reply.code(201).header('cache-control', 'no-store').send(body);
    },
  });

  api.delete('/v1/credentials/:credential', {
    id: 'revokeCredential',
    needs: ['credential.revoke', 'mesh'],
    description:
      "Revokes an API token and closes the streams and shells that were opened with it. The last admin's token cannot be revoked.",
    params,
    async handle(request, reply) {
      const { credential } = request.params;
      await run(platform, request, reply, { kind: 'credential.revoke', credential });
    },
  });
});
