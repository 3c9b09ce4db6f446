import { hasNewToken, type LoginSettings } from '../../../../protocol/build-settings.ts';
import { useList } from '../../../store/resource.ts';
import { buildText } from '../../../text/build-text.ts';
import { ChoiceField, TextField } from '../../../ui/text-field.tsx';

/** `token` is a new access token, which is stored as a secret. */
type Login = LoginSettings & { readonly token: string };

interface Props {
  readonly stack: string;
  readonly login: Login;
  readonly errors?: Partial<Record<keyof Login, string>>;
  /** The name of the secret that will hold a new token. */
  readonly tokenSecret: string;
  readonly onChange: (change: Partial<Login>) => void;
}

/** Edits the login for a git repository. */
export function GitLoginFields(props: Props) {
  const { login, onChange } = props;
  return (
    <>
      <ChoiceField
        label={buildText('auth')}
        value={login.auth}
        choices={(['none', 'deploy-key', 'token'] as const).map((value) => ({
          value,
          label: buildText(`auth.${value}`),
        }))}
        onChoice={(auth) => onChange({ auth: auth as Login['auth'], authSecret: '', token: '' })}
      />
      {login.auth !== 'none' && <SecretFields {...props} />}
    </>
  );
}

function SecretFields({ stack, login, errors, tokenSecret, onChange }: Props) {
  const secrets =
    useList('listSecrets', { topics: ['apps'], keyOf: (each) => `${each.stack}/${each.name}` }).value ?? [];
  const names = new Set(['', ...secrets.flatMap((each) => (each.stack === stack ? each.name : [])), login.authSecret]);
  const create = buildText(login.auth === 'token' ? 'newToken' : 'generateKey');
  const bind = (name: 'token' | 'authUser') => ({
    value: login[name],
    error: errors?.[name],
    onText: (text: string) => onChange({ [name]: text.trim() }),
  });
  return (
    <>
      <ChoiceField
        label={buildText('authSecret')}
        value={login.authSecret}
        choices={[...names].map((value) => ({ value, label: value || create }))}
        onChoice={(authSecret) => onChange({ authSecret })}
      />
      {hasNewToken(login) && (
        <TextField
          {...bind('token')}
          label={buildText('auth.token')}
          hint={buildText('tokenHint', { name: tokenSecret })}
          isSecret
        />
      )}
      {login.auth === 'token' && <TextField {...bind('authUser')} label={buildText('authUser')} />}
    </>
  );
}
