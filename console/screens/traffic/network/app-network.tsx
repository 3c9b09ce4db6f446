import type { Container } from '../../../../protocol/schemas/foundation/host.ts';
import type { Service } from '../../../../protocol/schemas/traffic/network.ts';
import type { AppName } from '../../../store/lists.ts';
import { useItem } from '../../../store/resource.ts';
import { t } from '../../../text/text.ts';
import { Labels } from '../../../ui/labels.tsx';
import { Facts, Panel } from '../../../ui/panel.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';
import { LazyAccessLog } from '../../inspection/logs/lazy-access-log.tsx';
import { dnsNames } from './display.ts';
import { useDomains } from './domain-status.tsx';
import { Domains } from './domains.tsx';
import { EndpointsPanel } from './endpoints-panel.tsx';
import { ExceptionsPanel } from './exceptions-panel.tsx';

/** Shows how to reach an app: its service address, DNS names, routes and endpoints. */
export function AppNetwork({ app, containers }: { readonly app: AppName; readonly containers: readonly Container[] }) {
  const result = useItem('getService', { params: app, topics: ['apps', 'containers', 'hosts'] });
  const hasHttp = useDomains(app).value?.some(({ protocol }) => protocol === 'http');
  const hostNames = new Map(containers.map(({ hostId, hostName }) => [hostId, hostName]));
  return (
    <ResourceView of={result}>
      {(service) => (
        <div class="column">
          <Domains {...app} />
          {hasHttp && <LazyAccessLog app={app} />}
          <ServicePanel service={service} containers={containers} />
          <EndpointsPanel
            endpoints={service.endpoints.map((one) => ({ ...one, hostName: hostNames.get(one.hostId) ?? one.hostId }))}
          />
          {service.networks.length > 0 && <ExceptionsPanel service={service} />}
        </div>
      )}
    </ResourceView>
  );
}

function ServicePanel({
  service,
  containers,
}: {
  readonly service: Service;
  readonly containers: readonly Container[];
}) {
  const { app, address, networks, roles = [] } = service;
  const holdersOf = (endpoints: Service['endpoints']) =>
    endpoints.map((one) => containers.find(({ id }) => id === one.containerId)?.name ?? one.address).join(', ');
  return (
    <Panel title={t('service.one')}>
      {networks.length === 0 ? (
        <p class="muted">{t('service.noNetwork')}</p>
      ) : (
        <div class="column">
          <Facts
            facts={[
              [t('service.address'), address === undefined ? t('service.noAddress') : <code>{address}</code>],
              [t('service.names'), <Labels key="names" labels={dnsNames(service)} />],
              ...roles.map(
                ({ name, endpoints }) => [`${name}.${app}`, holdersOf(endpoints) || t('replicaRole.noHolder')] as const,
              ),
              [t('deploy.endpointMode'), t(`deploy.endpointMode.${service.endpointMode ?? 'vip'}`)],
              [t('network.tab.networks'), networks.map(({ name }) => name).join(', ')],
            ]}
          />
          <p class="muted small wrap">{t('service.namesHint', { app })}</p>
        </div>
      )}
    </Panel>
  );
}
