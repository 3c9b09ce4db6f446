import { clearCache } from '../store/resource.ts';
import { signIn } from '../store/session.ts';
import { t } from '../text/text.ts';
import { open } from './client.ts';
import { ApiProblem, problemOf } from './problem.ts';

const TOKEN = /^[\x21-\x7e]{1,512}$/;

/** Checks the token against the API and stores it for this tab. @throws ApiProblem if the token is rejected */
export async function signInWith(value: string): Promise<void> {
  if (!TOKEN.test(value)) throw refused();
  const headers = { authorization: `Bearer ${value}` };
  try {
    await open('getMesh', { headers });
  } catch (error) {
    // The API's message is written for API clients, so the sign-in form shows its own.
    throw problemOf(error).code === 'unauthenticated' ? refused() : error;
  }
  clearCache();
  signIn(value);
}

const refused = (): ApiProblem =>
  new ApiProblem({
    ...problemOf(undefined),
    code: 'unauthenticated',
    title: t('signIn.refused'),
    detail: t('signIn.refusedDescription'),
  });
