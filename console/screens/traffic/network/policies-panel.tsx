import type { ComponentChildren } from 'preact';
import type { Route } from '../../../../protocol/schemas/traffic/route.ts';
import type { RoutePolicy } from '../../../../protocol/schemas/traffic/route-policy.ts';
import { linkTo } from '../../../store/link.ts';
import { can } from '../../../store/permissions.ts';
import { periodText, policyText } from '../../../text/policy-text.ts';
import { t } from '../../../text/text.ts';
import { openDialog } from '../../../ui/dialog.tsx';
import { IfAllowed } from '../../../ui/if-allowed.tsx';
import { Labels } from '../../../ui/labels.tsx';
import { MoreMenu } from '../../../ui/menu.tsx';
import { Empty, Facts, Panel } from '../../../ui/panel.tsx';
import { Status } from '../../../ui/status.tsx';
import { DeletePolicy, PolicyDialog } from './policy-dialog.tsx';
import { type Rule, rules } from './policy-draft.ts';

/** Lists the policies of an HTTP route, with what each one does. */
export function PoliciesPanel({ route }: { readonly route: Route }) {
  const { policies = [] } = route.options ?? {};
  return (
    <Panel
      title={policyText('title')}
      isFlush
      actions={
        <IfAllowed permission="route.put">
          <button type="button" onClick={() => openDialog(() => <PolicyDialog route={route} />)}>
            {policyText('add')}
          </button>
        </IfAllowed>
      }
    >
      {policies.length === 0 ? (
        <Empty title={policyText('none')}>{policyText('noneDescription')}</Empty>
      ) : (
        <ul class="policies">
          {policies.map((policy) => (
            <PolicyItem key={policy.path ?? ''} route={route} policy={policy} />
          ))}
        </ul>
      )}
    </Panel>
  );
}

function PolicyItem({ route, policy }: { readonly route: Route; readonly policy: RoutePolicy }) {
  const { path } = policy;
  const summary = summaryOf(policy, route);
  return (
    <li aria-label={path ?? policyText('wholeRoute')}>
      <h3 class={path && 'mono wrap'}>{path ?? policyText('wholeRoute')}</h3>
      <Facts facts={rules.flatMap((rule) => (summary[rule] ? [[policyText(rule), summary[rule]] as const] : []))} />
      <MoreMenu
        name={path ?? policyText('wholeRoute')}
        items={
          can('route.put')
            ? [
                {
                  label: t('action.edit'),
                  onChoose: () => openDialog(() => <PolicyDialog route={route} policy={policy} />),
                },
                {
                  label: t('action.delete'),
                  isDanger: true,
                  onChoose: () => openDialog(() => <DeletePolicy route={route} policy={policy} />),
                },
              ]
            : []
        }
      />
    </li>
  );
}

/** The values of request headers are left out, because they are often credentials. */
const headerLabels = (headers: Readonly<Record<string, string>>, hasValues: boolean) => (
  <Labels
    labels={Object.entries(headers).map(([name, value]) =>
      value === '' ? policyText('removed', { name }) : `${name}: ${hasValues ? value : '•••'}`,
    )}
  />
);

function summaryOf(policy: RoutePolicy, route: Route): Readonly<Record<Rule, ComponentChildren>> {
  const { allow, deny, basicAuth, forwardAuth: auth, rateLimit: limit, redirect, maintenance } = policy;
  const stack = auth?.stack ?? route.stack;
  return {
    allow: allow && <Labels labels={allow} />,
    deny: deny && <Labels labels={deny} />,
    basicAuth: basicAuth && <Labels labels={basicAuth.map(({ name }) => name)} />,
    teamOnly: policy.teamOnly && policyText('teamSummary'),
    forwardAuth: auth && (
      <p>
        <a href={linkTo(['apps', stack, auth.app])}>{`${stack}/${auth.app}`}</a>
        {`:${auth.port}${auth.path ?? ''}`}
      </p>
    ),
    rateLimit:
      limit &&
      policyText('rateSummary', {
        requests: limit.requests,
        period: periodText(limit.periodMs),
        burst: limit.burst ?? limit.requests,
      }),
    requestHeaders: policy.requestHeaders && headerLabels(policy.requestHeaders, false),
    responseHeaders: policy.responseHeaders && headerLabels(policy.responseHeaders, true),
    redirect: redirect && `${redirect.to} · ${redirect.status ?? 308}`,
    compress: policy.compress === false ? t('route.off') : policy.compress && 'gzip',
    maintenance: maintenance && (
      <div class="row wrap">
        <Status tone="warn">{policyText(maintenance.allow ? 'maintenanceExcept' : 'maintenanceAll')}</Status>
        {maintenance.allow && <Labels labels={maintenance.allow} />}
      </div>
    ),
  };
}
