import type { Configuration, CustomFetch } from 'openid-client';
import { messageOfError, ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { TypeOf } from '../../../protocol/resources/resource.ts';
import type { CommandOf } from '../../../protocol/schemas/commands.ts';
import { oidcProvider } from '../../../protocol/schemas/foundation/sign-in-settings.ts';
import { anyAddress, failureCodeOf, sendOnce } from '../access/http-client.ts';
import type { CatalogView } from '../catalog/core/verdict.ts';
import type { SecretCipher } from '../catalog/secret-cipher.ts';
import type { Clock } from '../lib/clock.ts';
import { Limiter } from '../lib/limiter.ts';
import { findRecord } from '../resources/core/items.ts';
import { decryptSecrets } from '../resources/secrets.ts';
import { isAdmitted, proposedName } from './core/oidc-claims.ts';

const FLOW_MS = 10 * 60_000;
const TIMEOUT_S = 10;
const RESPONSE_BYTES_MAX = 1024 ** 2;
const loopbackNames = ['localhost', '127.0.0.1', '[::1]'];

type Provider = TypeOf<typeof oidcProvider, 'values'>;
type Library = typeof import('openid-client');

/** The state of one sign-in. The browser keeps it, encrypted, so that no member stores anything for an anonymous client. */
interface Flow {
  readonly redirectUri: string;
  readonly expiresAtMs: number;
  readonly checks: {
    readonly pkceCodeVerifier: string;
    readonly expectedState: string;
    readonly expectedNonce: string;
  };
}

export interface OidcDeps {
  readonly records: CatalogView;
  readonly cipher: Pick<SecretCipher, 'encrypt' | 'decrypt'>;
  readonly clock: Clock;
}

/** Runs the OpenID Connect authorization code flow with PKCE. */
export class Oidc {
  readonly #deps: OidcDeps;
  readonly #limiter = new Limiter(8, 32);

  constructor(deps: OidcDeps) {
    this.#deps = deps;
  }

  isConfigured(): boolean {
    return findRecord(this.#deps.records, oidcProvider) !== undefined;
  }

  /** Checks that a provider responds. @throws ShoalError invalid-request */
  check(provider: Provider): Promise<void> {
    return this.#withProvider(provider, async () => undefined);
  }

  /** Returns the provider's sign-in URL, and the state to pass to `finish`. */
  async start(redirectUri: string): Promise<{ readonly url: string; readonly flow: string }> {
    const { cipher, clock } = this.#deps;
    const settings = this.#settings();
    return this.#withProvider(settings, async (client, config) => {
      const checks = {
        pkceCodeVerifier: client.randomPKCECodeVerifier(),
        expectedState: client.randomState(),
        expectedNonce: client.randomNonce(),
      };
      const url = client.buildAuthorizationUrl(config, {
        redirect_uri: redirectUri,
        scope: 'openid email profile',
        code_challenge: await client.calculatePKCECodeChallenge(checks.pkceCodeVerifier),
        code_challenge_method: 'S256',
        state: checks.expectedState,
        nonce: checks.expectedNonce,
      });
      const flow: Flow = { redirectUri, checks, expiresAtMs: clock.nowMs() + FLOW_MS };
      return { url: url.href, flow: cipher.encrypt(JSON.stringify(flow), flowPurpose(settings)) };
    });
  }

  /** Redeems the provider's code, and returns who signed in. @throws ShoalError invalid-request, forbidden */
  async finish(flow: string, query: string): Promise<Pick<CommandOf<'session.create-oidc'>, 'user' | 'oidc'>> {
    const settings = this.#settings();
    const { redirectUri, checks } = this.#readFlow(flow, settings);
    const claims = await this.#withProvider(settings, async (client, config) => {
      const callback = new URL(`?${new URLSearchParams(query)}`, redirectUri);
      const tokens = await client.authorizationCodeGrant(config, callback, checks);
      const idToken = tokens.claims();
      if (idToken === undefined) throw new Error('no ID token');
      if (idToken.email_verified !== undefined || !config.serverMetadata().userinfo_endpoint) return idToken;
      return {
        ...idToken,
        ...(await client.fetchUserInfo(config, tokens.access_token, idToken.sub)),
        iss: idToken.iss,
      };
    });
    if (!isAdmitted(claims, settings.domains)) throw new ShoalError('forbidden', msg('users.oidc-not-admitted'));
    return { user: proposedName(claims), oidc: { issuer: claims.iss, subject: claims.sub } };
  }

  #settings(): Provider {
    const record = findRecord(this.#deps.records, oidcProvider);
    if (record === undefined) throw new ShoalError('not-found', msg('users.oidc-off'));
    return { ...record, ...decryptSecrets(this.#deps.cipher, oidcProvider, record) };
  }

  #readFlow(encrypted: string, settings: Provider): Flow {
    const { cipher, clock } = this.#deps;
    try {
      const flow: Flow = JSON.parse(cipher.decrypt(encrypted, flowPurpose(settings)));
      if (flow.expiresAtMs > clock.nowMs()) return flow;
    } catch {
      // A forged flow gets the same response as an expired one.
    }
    throw new ShoalError('forbidden', msg('users.oidc-expired'));
  }

  #withProvider<T>(settings: Provider, use: (client: Library, config: Configuration) => Promise<T>): Promise<T> {
    const { issuer, clientId, clientSecret } = settings;
    return this.#limiter.run(async () => {
      const client = await import('openid-client');
      // Basic is the default of OpenID Connect, but a provider may offer only the other method.
      const authenticate: ReturnType<Library['None']> = (server, ...rest) => {
        const hasBasic = server.token_endpoint_auth_methods_supported?.includes('client_secret_basic') ?? true;
        return (hasBasic ? client.ClientSecretBasic : client.ClientSecretPost)(clientSecret)(server, ...rest);
      };
      try {
        const url = new URL(issuer);
        const execute = loopbackNames.includes(url.hostname) ? [client.allowInsecureRequests] : [];
        const options = { execute, timeout: TIMEOUT_S, [client.customFetch]: limitedFetch };
        return await use(client, await client.discovery(url, clientId, undefined, authenticate, options));
      } catch (cause) {
        const hasCode = cause instanceof client.ResponseBodyError || cause instanceof client.AuthorizationResponseError;
        const reason = messageOfError(hasCode ? cause.error.slice(0, 64) : cause);
        throw new ShoalError('invalid-request', msg('users.oidc-failed', { issuer, reason }));
      }
    });
  }
}

const flowPurpose = ({ issuer }: Provider): string => `oidc-flow ${issuer}`;

const limitedFetch: CustomFetch = async (url, { method, headers, body, signal = new AbortController().signal }) => {
  const limits = { timeoutMs: TIMEOUT_S * 1_000, maxBytes: RESPONSE_BYTES_MAX };
  const request = { ...limits, method, url: new URL(url), resolve: anyAddress, headers, body: body?.toString() };
  const response = await sendOnce(request, signal).catch((error: unknown) => {
    // The library hides the message of any other type of error.
    throw new TypeError(failureCodeOf(error));
  });
  const head = { status: response.status, headers: response.headers as Record<string, string> };
  return new Response(response.bytes.length > 0 ? response.bytes : null, head);
};
