import { clearCache } from '../store/resource.ts';
import { replaceUrl } from '../store/router.ts';
import { signIn, signOut } from '../store/session.ts';
import { t } from '../text/text.ts';
import { call, open } from './client.ts';
import { ApiProblem, problemOf } from './problem.ts';

const OIDC_KEY = 'shoal-oidc';
const TOKEN = /^[\x21-\x7e]{1,512}$/;

/** Checks the token against the API and stores it for this tab. @throws ApiProblem if the token is rejected */
export async function signInWith(value: string): Promise<void> {
  if (!TOKEN.test(value)) throw refused();
  const headers = { authorization: `Bearer ${value}` };
  try {
    await open('getMesh', { headers });
  } catch (error) {
    // The API's message is written for API clients, so the sign-in form shows its own.
    const { code, codedDetail } = problemOf(error);
    throw code === 'unauthenticated' && codedDetail?.code !== 'users.sso-expired' ? refused() : error;
  }
  storeToken({ token: value });
}

/** Stores a valid token for this tab, and drops what was loaded with an earlier one. */
export function storeToken({ token }: { readonly token: string }): void {
  clearCache();
  signIn(token);
}

/** Starts a session. @throws ApiProblem */
export async function signInWithPassword(user: string, password: string, code?: string): Promise<void> {
  try {
    storeToken(await call('createSession', { body: { user, password, code } }));
  } catch (error) {
    throw new ApiProblem({ ...problemOf(error), title: t('signIn.failed') });
  }
}

/** Leaves for the OpenID Connect provider. Only this tab keeps the flow, so a callback URL from someone else cannot sign it in. */
export async function startOidc(): Promise<void> {
  const { url, flow } = await call('startOidcSignIn', { body: { redirectUri: `${location.origin}/` } });
  sessionStorage.setItem(OIDC_KEY, JSON.stringify({ flow, hash: location.hash }));
  location.assign(url);
}

/** Checks whether the provider has just redirected back to this page. */
export const isOidcCallback = (): boolean => new URLSearchParams(location.search).has('state');

/** Starts a session with the provider's response, and returns to the screen that the user asked for. @throws ApiProblem */
export async function finishOidc(): Promise<void> {
  const { flow = '', hash } = JSON.parse(sessionStorage.getItem(OIDC_KEY) ?? '{}');
  const query = location.search;
  sessionStorage.removeItem(OIDC_KEY);
  replaceUrl(`/${hash || '#/'}`);
  storeToken(await call('finishOidcSignIn', { body: { flow, query } }));
}

/** Ends the session on all hosts. The browser forgets the token even if the member does not respond. */
export function endSession(): void {
  call('deleteSession').catch(() => undefined);
  signOut();
}

const refused = (): ApiProblem =>
  new ApiProblem({
    ...problemOf(undefined),
    code: 'unauthenticated',
    title: t('signIn.refused'),
    detail: t('signIn.refusedDescription'),
  });
