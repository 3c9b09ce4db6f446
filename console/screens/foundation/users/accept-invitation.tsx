import { useState } from 'preact/hooks';
import { call } from '../../../api/client.ts';
import { storeToken } from '../../../api/sign-in.ts';
import { SignInForm, useAttempt } from '../../../shell/sign-in-form.tsx';
import { route } from '../../../store/router.ts';
import { t } from '../../../text/text.ts';
import { userText } from '../../../text/user-text.ts';
import { TextField } from '../../../ui/text-field.tsx';
import { useNewPassword } from './parts.tsx';

/** The page of a one-time link, `#/invite/SECRET[/USER]` or `#/reset/SECRET/USER`. */
export function AcceptInvitation() {
  const [purpose, secret = '', fixedName] = route.value.parts;
  const [name, setName] = useState('');
  const { password, fields, isValid } = useNewPassword();
  const attempt = useAttempt();
  const user = fixedName ?? name.trim().toLowerCase();
  const onSubmit = async (): Promise<void> => {
    storeToken(await call('acceptInvitation', { body: { secret, user, password, code: attempt.code } }));
    location.replace('#/');
  };
  const title = userText(purpose === 'reset' ? 'resetPassword' : 'createAccount');
  return (
    <SignInForm title={title} action={title} attempt={attempt} canSubmit={isValid && user !== ''} onSubmit={onSubmit}>
      <TextField
        label={t('signIn.user')}
        autocomplete="username"
        isReadOnly={fixedName !== undefined}
        value={fixedName ?? name}
        onText={setName}
      />
      {fields}
    </SignInForm>
  );
}
