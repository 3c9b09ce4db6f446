import {
  type GitFields,
  hasNewToken,
  type LoginSettings,
  SETTING_EXAMPLES,
} from '../../../../protocol/stacks/build-settings.ts';
import { useClusters } from '../../../store/lists.ts';
import { useList } from '../../../store/resource.ts';
import { buildText } from '../../../text/build-text.ts';
import { CheckField } from '../../../ui/check-field.tsx';
import { Collapsible } from '../../../ui/collapsible.tsx';
import { ChoiceField, TextField } from '../../../ui/text-field.tsx';
import { QuantityField } from '../../workloads/fields/quantity-field.tsx';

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

/** The part of a form that git stacks and build definitions have in common. */
interface SourceProps {
  readonly draft: GitFields;
  readonly errors: Partial<Record<keyof GitFields, string>>;
  readonly onChange: (change: Partial<GitFields>) => void;
}

const LIMITS = ['buildMemory', 'buildCpu', 'buildDisk', 'buildTimeout'] as const;

const text = (
  { draft, errors, onChange }: SourceProps,
  name: (typeof LIMITS)[number] | 'branch' | 'gitTag' | 'poll' | 'buildCluster',
) => ({
  label: buildText(name),
  value: draft[name],
  error: errors[name],
  onText: (value: string) => onChange({ [name]: value.trim() }),
});

const check = ({ draft, onChange }: SourceProps, name: 'submodules' | 'rebuildOnBaseChange' | 'allowWorkers') => (
  <div class="whole">
    <CheckField label={buildText(name)} isChecked={draft[name]} onCheck={(value) => onChange({ [name]: value })} />
  </div>
);

/** Edits what is followed, and when it is built. */
export const FollowFields = (form: SourceProps) => (
  <>
    <TextField {...text(form, 'branch')} placeholder={form.draft.gitTag === '' ? buildText('defaultBranch') : ''} />
    <TextField {...text(form, 'gitTag')} hint={buildText('patternHint')} />
    <QuantityField
      unit="duration"
      {...text(form, 'poll')}
      hint={buildText('pollHint')}
      placeholder={SETTING_EXAMPLES.poll}
    />
    {check(form, 'submodules')}
    {check(form, 'rebuildOnBaseChange')}
  </>
);

/** Edits the limits of builds, and the hosts that run them. */
export function LimitFields(form: SourceProps) {
  const clusters = useClusters().value ?? [];
  const limit = (name: (typeof LIMITS)[number]) => ({ ...text(form, name), placeholder: SETTING_EXAMPLES[name] });
  return (
    <Collapsible
      title={buildText('limits')}
      summary={LIMITS.map((name) => `${buildText(name)} ${form.draft[name] || SETTING_EXAMPLES[name]}`).join(' · ')}
      hasError={[...LIMITS, 'buildCluster'].some((name) => name in form.errors)}
    >
      <div class="form-grid">
        <QuantityField unit="size" {...limit('buildMemory')} />
        <TextField {...limit('buildCpu')} />
        <QuantityField unit="size" {...limit('buildDisk')} />
        <QuantityField unit="duration" {...limit('buildTimeout')} />
        <TextField
          {...text(form, 'buildCluster')}
          placeholder="default"
          suggestions={clusters.map(({ name }) => name)}
        />
        {check(form, 'allowWorkers')}
      </div>
    </Collapsible>
  );
}
