import type { Route } from '../../../../protocol/schemas/traffic/route.ts';
import type { Cells } from '../../../format/row-formats.ts';
import { useApps } from '../../../store/lists.ts';
import { PERIODS_MS, periodText, policyText } from '../../../text/policy-text.ts';
import { routeText } from '../../../text/route-text.ts';
import { t } from '../../../text/text.ts';
import { ChoiceField, TextField } from '../../../ui/text-field.tsx';
import { teamOfStack, useTeams } from '../../tenancy/teams/parts.tsx';
import { ListField, type RowColumn, Rows } from '../../workloads/fields/rows.tsx';
import {
  keepsPassword,
  newHeader,
  newUser,
  type PolicyContext,
  type PolicyDraft,
  type Rule,
  redirectStatuses,
} from './policy-draft.ts';
import type { Form } from './use-form.ts';

interface RuleFieldsProps {
  readonly rule: Rule;
  readonly form: Form<PolicyDraft>;
  readonly route: Route;
  readonly context: PolicyContext;
}

/** The controls of one rule of a policy. */
export function RuleFields(props: RuleFieldsProps) {
  const { rule, form, route, context } = props;
  const { draft, bind, change } = form;
  const addresses = { hint: routeText('rangesHint'), placeholder: '192.0.2.0/24' };
  switch (rule) {
    case 'allow':
    case 'deny':
      return <ListField label={policyText(`${rule}List`)} {...addresses} {...bind(rule)} />;
    case 'basicAuth':
    case 'requestHeaders':
    case 'responseHeaders':
      return <NamedRows {...props} rule={rule} />;
    case 'forwardAuth':
      return <ForwardAuthFields {...props} />;
    case 'rateLimit': {
      const periods = new Set([...PERIODS_MS, context.before?.rateLimit?.periodMs ?? 1_000]);
      return (
        <>
          <TextField label={policyText('requests')} {...bind('requests')} />
          <ChoiceField
            label={policyText('period')}
            value={draft.periodMs}
            choices={[...periods].map((ms) => ({ value: String(ms), label: periodText(ms) }))}
            onChoice={(periodMs) => change({ periodMs })}
          />
          <TextField
            label={policyText('burst')}
            hint={policyText('burstHint')}
            placeholder={draft.requests}
            {...bind('burst')}
          />
        </>
      );
    }
    case 'redirect':
      return (
        <>
          <TextField
            label={policyText('redirectTo')}
            hint={policyText('redirectToHint')}
            suggestions={otherSpelling(route.host)}
            {...bind('redirectTo')}
          />
          <ChoiceField
            label={routeText('fallbackStatus')}
            value={draft.redirectStatus}
            choices={redirectStatuses.map((status) => ({
              value: String(status),
              label: policyText(`status${status}`),
            }))}
            onChoice={(redirectStatus) => change({ redirectStatus })}
          />
        </>
      );
    case 'maintenance':
      return (
        <>
          <TextField
            label={policyText('page')}
            hint={policyText('pageHint')}
            rows={4}
            isWide
            {...bind('maintenanceBody')}
          />
          <TextField label={routeText('fallbackType')} placeholder="text/html" {...bind('maintenanceType')} />
          <ListField label={policyText('maintenanceAllow')} {...addresses} {...bind('maintenanceAllow')} />
        </>
      );
    default:
      return null;
  }
}

/** Suggests the name without `www.`, or with it. */
const otherSpelling = (host: string | undefined): string[] =>
  host === undefined || host.startsWith('*') ? [] : [host.startsWith('www.') ? host.slice(4) : `www.${host}`];

function ForwardAuthFields({ form: { draft, errors, bind, change }, route }: RuleFieldsProps) {
  const { value: apps = [] } = useApps();
  const { value: teams = [] } = useTeams();
  const ofTeam = apps.filter(({ stack }) => teamOfStack(teams, stack) === teamOfStack(teams, route.stack));
  const names = new Set(['', ...ofTeam.map(({ stack, name }) => `${stack}/${name}`), draft.authApp]);
  return (
    <>
      <ChoiceField
        label={t('app.one')}
        error={errors.get('authApp')}
        value={draft.authApp}
        choices={[...names].map((value) => ({ value, label: value || routeText('selectApp') }))}
        onChoice={(authApp) => change({ authApp })}
      />
      <TextField label={routeText('targetPort')} {...bind('authPort')} />
      <TextField label={policyText('authPath')} placeholder="/" {...bind('authPath')} />
      <ListField label={policyText('authHeaders')} hint={policyText('authHeadersHint')} {...bind('authHeaders')} />
    </>
  );
}

/** Edits a list of users or headers. */
function NamedRows({
  rule,
  form,
  context,
}: RuleFieldsProps & { readonly rule: 'basicAuth' | (`${string}Headers` & Rule) }) {
  const { draft, errors, change } = form;
  const isUser = rule === 'basicAuth';
  const modes = isUser ? (['password', 'hash'] as const) : (['set', 'remove'] as const);
  const columns = ({ name = '', mode }: Cells): RowColumn[] => [
    { key: 'name', label: policyText(isUser ? 'userName' : 'headerName') },
    ...(mode === 'remove'
      ? []
      : [
          {
            key: 'value',
            label: policyText(isUser ? (mode === 'hash' ? 'mode.hash' : 'mode.password') : 'headerValue'),
            placeholder: isUser && keepsPassword(name.trim(), draft, context) ? policyText('unchanged') : '',
            isSecret: isUser,
          },
        ]),
    {
      key: 'mode',
      label: policyText(isUser ? 'credential' : 'headerAction'),
      choices: modes.map((value) => ({ value, label: policyText(`mode.${value}`) })),
      isNarrow: true,
    },
  ];
  const newRow = isUser ? newUser : newHeader;
  return (
    <Rows
      label={policyText(isUser ? 'users' : 'headers')}
      add={policyText(isUser ? 'addUser' : 'addHeader')}
      columns={columns}
      rows={draft[rule]}
      newRow={newRow}
      errorOf={(index, key) => errors.get(`${rule}/${index}/${key}`)}
      onRows={(rows) => change({ [rule]: rows.length === 0 ? [newRow] : rows })}
    />
  );
}
