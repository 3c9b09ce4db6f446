import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import Provider from 'oidc-provider';

type Account = { readonly sub: string; readonly email: string; readonly email_verified: boolean };

/** Starts an OpenID Connect provider on loopback, which signs `account()` in without asking. Its client is `shoal`, with `client-secret`. */
export async function startOidcProvider(redirectUri: string, account: () => Account) {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const issuer = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const provider = new Provider(issuer, {
    clients: [{ client_id: 'shoal', client_secret: 'client-secret', redirect_uris: [redirectUri] }],
    claims: { email: ['email', 'email_verified'] },
    pkce: { required: () => true },
    features: { devInteractions: { enabled: false } },
    findAccount: (_context, accountId) => ({ accountId, claims: account }),
  });
  server.on('request', async (request, response) => {
    if (!request.url?.startsWith('/interaction/')) return provider.callback()(request, response);
    const login = { accountId: account().sub };
    const grant = new provider.Grant({ ...login, clientId: 'shoal' });
    grant.addOIDCScope('openid email');
    return provider.interactionFinished(request, response, { login, consent: { grantId: await grant.save() } });
  });
  return { issuer, [Symbol.dispose]: () => server.close().closeAllConnections() };
}
