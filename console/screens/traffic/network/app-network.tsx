import type { Container } from '../../../../protocol/schemas/foundation/host.ts';
import type { AppAddress } from '../../../../protocol/schemas/traffic/network.ts';
import { formatNetwork } from '../../../format/name.ts';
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

/** Shows how to reach an app: its address, DNS names, routes and endpoints. */
export function AppNetwork({ app, containers }: { readonly app: AppName; readonly containers: readonly Container[] }) {
  const result = useItem('listAppAddresses', {
    query: { stack: app.stack, app: app.app },
    topics: ['apps', 'containers', 'hosts'],
  });
  const hasHttp = useDomains(app).value?.some(({ protocol }) => protocol === 'http');
  const hostNames = new Map(containers.map(({ hostId, hostName }) => [hostId, hostName]));
  return (
    <ResourceView of={result}>
      {({ items: [appAddress] }) =>
        appAddress && (
          <div class="column">
            <Domains {...app} />
            {hasHttp && <LazyAccessLog app={app} />}
            <AddressPanel appAddress={appAddress} containers={containers} />
            <EndpointsPanel
              {...app}
              endpoints={appAddress.endpoints.map((one) => ({
                ...one,
                hostName: hostNames.get(one.hostId) ?? one.hostId,
              }))}
            />
            {appAddress.networks.length > 0 && <ExceptionsPanel appAddress={appAddress} />}
          </div>
        )
      }
    </ResourceView>
  );
}

function AddressPanel({
  appAddress,
  containers,
}: {
  readonly appAddress: AppAddress;
  readonly containers: readonly Container[];
}) {
  const { app, address, networks, roles = [] } = appAddress;
  const holdersOf = (endpoints: AppAddress['endpoints']) =>
    endpoints.map((one) => containers.find(({ id }) => id === one.containerId)?.name ?? one.address).join(', ');
  return (
    <Panel title={t('appAddress.one')}>
      {networks.length === 0 ? (
        <p class="muted">{t('appAddress.noNetwork')}</p>
      ) : (
        <div class="column">
          <Facts
            facts={[
              [t('appAddress.address'), address === undefined ? t('appAddress.noAddress') : <code>{address}</code>],
              [t('appAddress.names'), <Labels key="names" labels={dnsNames(appAddress)} />],
              ...roles.map(
                ({ name, endpoints }) => [`${name}.${app}`, holdersOf(endpoints) || t('replicaRole.noHolder')] as const,
              ),
              [t('deploy.endpointMode'), t(`deploy.endpointMode.${appAddress.endpointMode ?? 'vip'}`)],
              [t('network.tab.networks'), networks.map(({ name }) => formatNetwork(name)).join(', ')],
            ]}
          />
          <p class="muted small wrap">{t('appAddress.namesHint', { app })}</p>
        </div>
      )}
    </Panel>
  );
}
