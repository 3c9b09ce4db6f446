import { formatRoute } from '../../../../protocol/traffic/route-syntax.ts';
import { network } from '../../../format/row-formats.ts';
import { lines, parsePorts } from '../../../format/rules.ts';
import { type AppName, useRoutes } from '../../../store/lists.ts';
import { useList } from '../../../store/resource.ts';
import { fieldText } from '../../../text/field-text.ts';
import { t } from '../../../text/text.ts';
import { Collapsible } from '../../../ui/collapsible.tsx';
import { PortRows } from '../fields/common-rows.tsx';
import { RouteRows } from '../fields/route-rows.tsx';
import { LineRows } from '../fields/rows.tsx';
import type { Form } from './draft.ts';
import { type FieldsProps, fieldsOf } from './form-fields.tsx';

/** Edits the routes to add, the published ports, the network mode, and the networks with their aliases. */
export function NetworkFields({ app, ...props }: FieldsProps & { readonly app: AppName }) {
  const { form } = props;
  const { bind, choice, hasError } = fieldsOf(props);
  // All routes are loaded, so that typing the app's name causes no requests.
  const { value: routes = [] } = useRoutes();
  const networks = useList('listNetworks', { topics: ['apps'], keyOf: ({ name }) => name }).value ?? [];
  const shared = networks.map(({ name }) => name.replace(`${app.stack}/`, '')).filter((name) => !name.includes('/'));
  const existing = routes.filter((route) => route.stack === app.stack && route.app === app.app).map(formatRoute);
  return (
    <Collapsible
      title={t('deploy.network')}
      summary={describe(form, existing)}
      hasError={hasError('routes', 'ports', 'networks')}
    >
      <div class="form-grid">
        <RouteRows
          {...bind('routes', 'deploy.routes', 'deploy.routesHint')}
          portsOf={() => parsePorts(form.ports)?.map(({ container }) => container) ?? []}
        />
        {existing.length > 0 && (
          <p class="note whole wrap">{t('deploy.routesKept', { routes: existing.join(', ') })}</p>
        )}
        <PortRows {...bind('ports', 'column.ports', 'deploy.portsHint')} />
        {choice('networkMode', 'deploy.networkMode', 'deploy.networkModeHint', [
          { value: '', label: t('deploy.networkMode.default') },
          { value: 'host', label: t('deploy.networkMode.host') },
          { value: 'none', label: t('deploy.networkMode.none') },
        ])}
        {choice('endpointMode', 'deploy.endpointMode', 'deploy.endpointModeHint', [
          { value: '', label: t('deploy.endpointMode.vip') },
          { value: 'dnsrr', label: t('deploy.endpointMode.dnsrr') },
        ])}
        {choice('zoneRouting', 'deploy.zoneRouting', 'deploy.zoneRoutingHint', [
          { value: '', label: t('deploy.zoneRouting.on') },
          { value: 'off', label: t('deploy.zoneRouting.off') },
        ])}
        {(form.networkMode === '' || form.networks !== '') && (
          <LineRows
            {...bind('networks', 'network.tab.networks', 'deploy.networksHint')}
            format={network}
            columns={() => [
              { key: 'name', label: fieldText('network'), suggestions: ['default', ...shared], isRequired: true },
              { key: 'aliases', label: fieldText('aliases') },
            ]}
          />
        )}
      </div>
    </Collapsible>
  );
}

function describe({ routes, ports, networkMode, networks }: Form, existing: readonly string[]): string {
  const names = lines(networks).map((line) => line.split(/[\s,]/, 1)[0]);
  const joined = networkMode === '' ? names.join(', ') : t(`deploy.networkMode.${networkMode}`);
  return [...new Set([...existing, ...lines(routes), ...lines(ports)]), joined || t('network.ofStack')].join(' · ');
}
