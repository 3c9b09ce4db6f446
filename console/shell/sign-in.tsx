import { useEffect, useState } from 'preact/hooks';
import { call } from '../api/client.ts';
import { finishOidc, isOidcCallback, signInWith, signInWithPassword, startOidc } from '../api/sign-in.ts';
import { wasRefused } from '../store/session.ts';
import { t } from '../text/text.ts';
import { TextField } from '../ui/text-field.tsx';
import { SignInForm, useAttempt } from './sign-in-form.tsx';

const METHOD_KEY = 'shoal-sign-in-method';

/**
 * The sign-in form. It asks for a password or an API token, whichever was chosen last, and offers single sign-on.
 * `host` is the name of the route that sent the user here.
 */
export function SignIn({ host }: { readonly host: string | undefined }) {
  const [isToken, setIsToken] = useState(localStorage.getItem(METHOD_KEY) === 'token');
  const [hasOidc, setHasOidc] = useState(false);
  const [user, setUser] = useState('');
  const [secret, setSecret] = useState('');
  const attempt = useAttempt();
  useEffect(() => {
    if (isOidcCallback()) attempt.run(finishOidc);
    call('getSignInMethods').then(
      (methods) => setHasOidc(methods.hasOidc),
      () => setHasOidc(false),
    );
  }, []);
  const switchMethod = (): void => {
    localStorage.setItem(METHOD_KEY, isToken ? 'password' : 'token');
    setIsToken(!isToken);
    setSecret('');
    attempt.setCode(undefined);
  };
  return (
    <SignInForm
      title={host === undefined ? t('signIn.title') : t('signIn.titleFor', { host })}
      action={t('signIn.action')}
      attempt={attempt}
      canSubmit={secret !== '' && (isToken || user !== '')}
      onSubmit={() => (isToken ? signInWith(secret.trim()) : signInWithPassword(user.trim(), secret, attempt.code))}
      footer={
        <>
          {hasOidc && (
            <button type="button" disabled={attempt.isBusy} onClick={() => attempt.run(startOidc)}>
              {t('signIn.oidc')}
            </button>
          )}
          <button type="button" class="quiet" onClick={switchMethod}>
            {t(isToken ? 'signIn.usePassword' : 'signIn.useToken')}
          </button>
          <p class="muted small">
            {t('signIn.where')} <code>sudo shoal user invite</code>
          </p>
        </>
      }
    >
      {wasRefused.value && attempt.problem === undefined && (
        <p class="note">{t(isToken ? 'signIn.again' : 'signIn.ended')}</p>
      )}
      {!isToken && <TextField label={t('signIn.user')} autocomplete="username" value={user} onText={setUser} />}
      <TextField
        label={t(isToken ? 'signIn.token' : 'signIn.password')}
        hint={isToken ? t('signIn.hint') : undefined}
        isSecret
        autocomplete="current-password"
        value={secret}
        onText={setSecret}
      />
    </SignInForm>
  );
}
