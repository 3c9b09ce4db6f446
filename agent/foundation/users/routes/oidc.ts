import { OidcRequest, OidcSettings } from '../../../../protocol/schemas/foundation/user.ts';
import type { CatalogApi } from '../../catalog/api.ts';
import { run } from '../../http/command.ts';
import { defineRoutes } from '../../http/define-routes.ts';
import type { UsersApi } from '../api.ts';

/** Routes that configure the OpenID Connect provider. */
export const oidcRoutes = defineRoutes<UsersApi & CatalogApi>('users', (api, { platform }) => {
  api.get('/v1/oidc', {
    id: 'getOidc',
    needs: ['read', 'mesh'],
    summary: 'Get the single sign-on settings',
    description: 'Returns the OpenID Connect provider, without the client secret.',
    returns: OidcSettings,
    handle: () => ({ provider: platform.users.oidc.provider() }),
  });

  api.put('/v1/oidc', {
    id: 'setOidc',
    needs: ['oidc.set', 'mesh'],
    summary: 'Configure single sign-on',
    description: 'Sets the OpenID Connect provider, after reading its discovery document.',
    body: OidcRequest,
    example: { issuer: 'https://id.example.com', clientId: 'shoal', clientSecret: 'SECRET', domains: ['example.com'] },
    returns: OidcSettings,
    async handle(request, reply) {
      await run(platform, request, reply, await platform.users.oidc.setCommand(request.body));
      return { provider: platform.users.oidc.provider() };
    },
  });

  api.delete('/v1/oidc', {
    id: 'deleteOidc',
    needs: ['oidc.delete', 'mesh'],
    summary: 'Turn off single sign-on',
    description: 'Turns off OpenID Connect. Its users and their sessions remain.',
    handle: (request, reply) => run(platform, request, reply, { kind: 'oidc.delete' }),
  });
});
