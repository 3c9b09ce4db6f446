import Type from 'typebox';
import { OidcRequest, OidcSettings } from '../../../../protocol/schemas/foundation/user.ts';
import type { CatalogApi } from '../../catalog/api.ts';
import { run } from '../../http/command.ts';
import { requires } from '../../http/permission.ts';
import type { Routes } from '../../http/route-context.ts';
import { ref, responses } from '../../http/schemas.ts';
import type { UsersApi } from '../api.ts';

const tags = ['users'];

/** Routes that configure the OpenID Connect provider. */
export const oidcRoutes: Routes<UsersApi & CatalogApi> = (app, { platform }) => {
  app.get(
    '/v1/oidc',
    {
      config: requires('read', 'mesh'),
      schema: {
        operationId: 'getOidc',
        summary: 'Get the single sign-on settings',
        description: 'Returns the OpenID Connect provider, without the client secret.',
        tags,
        response: responses({ 200: ref(OidcSettings) }),
      },
    },
    () => ({ provider: platform.users.oidc.provider() }),
  );

  app.put(
    '/v1/oidc',
    {
      config: requires('oidc.set', 'mesh'),
      schema: {
        operationId: 'setOidc',
        summary: 'Configure single sign-on',
        description: 'Sets the OpenID Connect provider, after reading its discovery document.',
        tags,
        body: ref(OidcRequest),
        response: responses({ 200: ref(OidcSettings) }),
      },
    },
    async (request, reply) => {
      await run(platform, request, reply, await platform.users.oidc.setCommand(request.body));
      return { provider: platform.users.oidc.provider() };
    },
  );

  app.delete(
    '/v1/oidc',
    {
      config: requires('oidc.delete', 'mesh'),
      schema: {
        operationId: 'deleteOidc',
        summary: 'Turn off single sign-on',
        description: 'Turns off OpenID Connect. Its users and their sessions remain.',
        tags,
        response: responses({ 204: Type.Null() }),
      },
    },
    async (request, reply) => {
      await run(platform, request, reply, { kind: 'oidc.delete' });
      return reply.code(204).removeHeader('etag').send();
    },
  );
};
