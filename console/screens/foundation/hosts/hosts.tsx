import { isBehind } from '../../../../protocol/fleet/is-behind.ts';
import { isAlive } from '../../../../protocol/foundation/host-status.ts';
import type { Host } from '../../../../protocol/schemas/foundation/host.ts';
import { formatBytes, formatCores } from '../../../../protocol/units.ts';
import { formatCpu } from '../../../format/cpu.ts';
import { SectionHead } from '../../../shell/section-head.tsx';
import { linkTo } from '../../../store/link.ts';
import { useHosts } from '../../../store/lists.ts';
import { canReadMesh } from '../../../store/permissions.ts';
import type { RecentUsage } from '../../../store/recent-usage.ts';
import { route, setQuery } from '../../../store/router.ts';
import { useBackfill, useRecentUsage } from '../../../store/usage.ts';
import { t } from '../../../text/text.ts';
import { Age } from '../../../ui/age.tsx';
import { openDialog } from '../../../ui/dialog.tsx';
import { HostStatus } from '../../../ui/health.tsx';
import { IfAllowed } from '../../../ui/if-allowed.tsx';
import { lazy } from '../../../ui/lazy.tsx';
import { Meter } from '../../../ui/meter.tsx';
import { Empty, Panel } from '../../../ui/panel.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';
import { SearchField } from '../../../ui/search-field.tsx';
import { Badge } from '../../../ui/status.tsx';
import { type Column, Table, TwoLines } from '../../../ui/table.tsx';
import { CpuUsed, MemoryUsed } from '../../inspection/metrics/usage-cells.tsx';

import { FormerMembersPanel } from './members.tsx';

const tabs = ['hosts', 'clusters', 'capacity', 'pools', 'rebalance', 'reboots', 'releases'] as const;
const AddHost = lazy(() => import('./add-host.tsx').then((part) => part.AddHost));
const ClustersTab = lazy(() => import('./clusters-tab.tsx').then((part) => part.ClustersTab));
const CapacityTab = lazy(() => import('./capacity-tab.tsx').then((part) => part.CapacityTab));
const RebootsTab = lazy(() => import('./reboots-tab.tsx').then((part) => part.RebootsTab));
const PoolsTab = lazy(() => import('./pools-tab.tsx').then((part) => part.PoolsTab));
const ReleasesTab = lazy(() => import('./releases-tab.tsx').then((part) => part.ReleasesTab));
const RebalanceTab = lazy(() => import('./rebalance-tab.tsx').then((part) => part.RebalanceTab));

/** Lists the hosts, with tabs for clusters, free capacity, rebalancing and releases. */
export function HostsScreen() {
  const { query } = route.value;
  const tab = tabs.find((one) => one === query.get('tab')) ?? 'hosts';
  const search = query.get('q') ?? '';
  return (
    <>
      <SectionHead
        filters={
          tab === 'hosts' && (
            <SearchField label={t('host.search')} value={search} onText={(text) => setQuery({ q: text })} />
          )
        }
        actions={
          <IfAllowed permission="token.create">
            <button
              type="button"
              class={tab === 'hosts' ? 'primary' : undefined}
              onClick={() => openDialog(() => <AddHost />)}
            >
              {t('host.add')}
            </button>
          </IfAllowed>
        }
      />
      {tab === 'hosts' && (
        <div class="column">
          <HostList search={search.toLowerCase()} />
          {canReadMesh() && <FormerMembersPanel />}
        </div>
      )}
      {tab === 'clusters' && <ClustersTab />}
      {tab === 'capacity' && <CapacityTab />}
      {tab === 'pools' && <PoolsTab />}
      {tab === 'rebalance' && <RebalanceTab />}
      {tab === 'reboots' && <RebootsTab />}
      {tab === 'releases' && <ReleasesTab />}
    </>
  );
}

function HostList({ search }: { readonly search: string }) {
  const recentUsage = useRecentUsage();
  const matches = ({ name, zone, labels }: Host): boolean =>
    [name, zone, ...Object.entries(labels).map((pair) => pair.join('='))].some((label) =>
      label.toLowerCase().includes(search),
    );
  const result = useHosts();
  const found = (result.value ?? [])
    .filter(matches)
    .sort((a, b) => a.name.localeCompare(b.name, 'en', { numeric: true }));
  useBackfill(
    'hosts',
    found.map(({ id }) => id),
  );
  return (
    <ResourceView of={result}>
      {(hosts) => {
        const hasClasses = hosts.some(({ labels }) => labels.class !== undefined);
        return (
          <Panel title={t('map.hosts', { hosts: found.length })} isFlush>
            {found.length === 0 ? (
              <Empty title={t('filter.noResults')} />
            ) : (
              <Table
                caption={t('nav.hosts')}
                columns={columns(recentUsage, hasClasses, hosts)}
                items={found}
                keyOf={({ id }) => id}
              />
            )}
          </Panel>
        );
      }}
    </ResourceView>
  );
}

const columns = (
  recentUsage: ReadonlyMap<string, RecentUsage>,
  hasClasses: boolean,
  hosts: readonly Host[],
): readonly Column<Host>[] => [
  {
    label: t('host.one'),
    cell: (host) => {
      const { id, name, zone, isSelf, isBehindNat, worker } = host;
      return (
        <TwoLines detail={[zone, `Shoal ${host.agentVersion}`].filter(Boolean).join(' · ')}>
          <span class="row">
            <a href={linkTo(['hosts', id])}>{name}</a>
            {isSelf && <span class="badge">{t('host.self')}</span>}
            {worker && <span class="badge">{[t('host.worker'), worker.team].filter(Boolean).join(' · ')}</span>}
            {isBehindNat && <span class="badge">{t('host.behindNat')}</span>}
            {isBehind(host, hosts) && <Badge tone="warn">{t('host.behind')}</Badge>}
          </span>
        </TwoLines>
      );
    },
  },
  {
    label: t('column.state'),
    cell: (host) => (
      <TwoLines
        detail={
          (!isAlive(host.status) || host.drainedAt) && <Age at={isAlive(host.status) ? host.drainedAt : host.since} />
        }
      >
        <HostStatus of={host} />
      </TwoLines>
    ),
  },
  ...(hasClasses ? [{ label: t('column.class'), cell: ({ labels }: Host) => labels.class ?? '–' }] : []),
  { label: t('container.many'), isNumber: true, cell: ({ containers }) => containers },
  {
    label: t('metrics.cpuUsed'),
    cell: ({ id, capacity }) => (
      <CpuUsed samples={recentUsage.get(id)} max={capacity.cpuMilli / (capacity.cpuOvercommit ?? 1)} />
    ),
  },
  {
    label: t('metrics.memoryUsed'),
    cell: ({ id, capacity }) => <MemoryUsed samples={recentUsage.get(id)} max={capacity.memoryBytes} />,
  },
  { label: t('host.cpuReserved'), cell: (host) => <CpuMeter host={host} /> },
  { label: t('host.memoryReserved'), cell: (host) => <MemoryMeter host={host} /> },
];

export function MemoryMeter({ host: { capacity } }: { readonly host: Host }) {
  const { promisedBytes, heldBytes, allocatableBytes } = capacity;
  return (
    <Meter
      label={t('capacity.memory')}
      used={promisedBytes}
      held={heldBytes}
      total={allocatableBytes}
      text={t('capacity.of', { used: formatBytes(promisedBytes), total: formatBytes(allocatableBytes) })}
    />
  );
}

export function CpuMeter({ host: { capacity } }: { readonly host: Host }) {
  const { promisedCpuMilli, cpuMilli } = capacity;
  return (
    <Meter
      label={t('capacity.cpu')}
      used={promisedCpuMilli}
      total={cpuMilli}
      text={t('capacity.of', { used: formatCores(promisedCpuMilli), total: formatCpu(cpuMilli) })}
    />
  );
}
