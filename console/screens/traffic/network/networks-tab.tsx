import type { Network } from '../../../../protocol/schemas/traffic/network.ts';
import { call } from '../../../api/client.ts';
import { formatNetwork } from '../../../format/name.ts';
import { linkTo } from '../../../store/link.ts';
import { refresh, useList } from '../../../store/resource.ts';
import { egressText } from '../../../text/egress-text.ts';
import { t } from '../../../text/text.ts';
import { openDialog } from '../../../ui/dialog.tsx';
import { DeleteButton } from '../../../ui/edit-and-delete.tsx';
import { IfAllowed } from '../../../ui/if-allowed.tsx';
import { Empty, Panel } from '../../../ui/panel.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';
import { type Column, Table } from '../../../ui/table.tsx';
import { AllowList, AllowListButton } from './allow-list.tsx';
import { NetworkDialog } from './network-dialog.tsx';

const nameOf = ({ stack, name }: Network): string => (stack === undefined ? name : `${stack}/${name}`);

/** Lists the named networks and the default network of each stack, with the apps on them. */
export function NetworksTab() {
  const result = useList('listNetworks', { topics: ['apps'], keyOf: nameOf });
  return (
    <ResourceView of={result}>
      {(networks) => (
        <Panel
          title={t('network.tab.networks')}
          isFlush
          actions={
            <IfAllowed permission="network.create">
              <button type="button" onClick={() => openDialog(() => <NetworkDialog />)}>
                {t('network.create')}
              </button>
            </IfAllowed>
          }
        >
          {networks.length === 0 ? (
            <Empty title={t('network.none')}>{t('network.noneDescription')}</Empty>
          ) : (
            <Table caption={t('network.tab.networks')} columns={columns()} items={networks} keyOf={nameOf} />
          )}
        </Panel>
      )}
    </ResourceView>
  );
}

function kindOf({ stack, internal, macvlan }: Network): string {
  if (stack !== undefined) return t('network.ofStack');
  if (macvlan === undefined) return t(internal === true ? 'network.internal' : 'network.standard');
  const { parent, subnet, range, gateway } = macvlan;
  const kind = t('network.macvlanOn', { parent, subnet, range });
  return gateway === undefined ? kind : `${kind} · ${t('network.gateway')} ${gateway}`;
}

const AppLinks = ({ apps }: Pick<Network, 'apps'>) => (
  <ul class="row">
    {apps.map((app) => (
      <li key={app}>
        <a href={linkTo(['apps', ...app.split('/')], { tab: 'network' })}>{app}</a>
      </li>
    ))}
  </ul>
);

const columns = (): readonly Column<Network>[] => [
  { label: t('form.name'), cell: (network) => <strong title={network.name}>{formatNetwork(nameOf(network))}</strong> },
  { label: t('network.kind'), cell: kindOf },
  { label: egressText('egress'), isOptional: true, cell: (network) => network.allowList && <AllowList of={network} /> },
  { label: t('nav.apps'), cell: ({ apps }) => (apps.length === 0 ? '–' : <AppLinks apps={apps} />) },
  {
    label: t('column.description'),
    isOptional: true,
    cell: ({ description }) => description && <span class="wrap">{description}</span>,
  },
  {
    label: t('column.actions'),
    isActions: true,
    cell: (network) =>
      network.stack === undefined && (
        <>
          {network.macvlan === undefined && <AllowListButton type="network" of={network} />}
          <DeleteButton
            deletes="network.delete"
            title={t('network.deleteTitle', { name: network.name })}
            description={t('network.deleteDescription')}
            onDelete={async () => {
              await call('deleteNetwork', { params: { network: network.name } });
              refresh('listNetworks');
            }}
          />
        </>
      ),
  },
];
