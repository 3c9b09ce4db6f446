import type { Host } from '../../../../protocol/schemas/foundation/host.ts';
import type { HostImageUsage } from '../../../../protocol/schemas/images/image.ts';
import { formatBytes } from '../../../../protocol/units.ts';
import { linkTo } from '../../../store/link.ts';
import { useContainersOf, useEvents, useImageUsage, useOperation } from '../../../store/lists.ts';
import { canReadMesh } from '../../../store/permissions.ts';
import { useItem } from '../../../store/resource.ts';
import { t } from '../../../text/text.ts';
import { Age } from '../../../ui/age.tsx';
import { Collapsible } from '../../../ui/collapsible.tsx';
import { Copyable } from '../../../ui/copy-button.tsx';
import { openDialog } from '../../../ui/dialog.tsx';
import { EventList } from '../../../ui/event-list.tsx';
import { HostStatus } from '../../../ui/health.tsx';
import { IfAllowed } from '../../../ui/if-allowed.tsx';
import { lazy } from '../../../ui/lazy.tsx';
import { Progress } from '../../../ui/meter.tsx';
import { Empty, Facts, PageHead, Panel } from '../../../ui/panel.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';
import { Status } from '../../../ui/status.tsx';
import { type Column, Table } from '../../../ui/table.tsx';
import { setAsideFacts } from '../../health/overview/capacity-panel.tsx';
import { ProblemsOf } from '../../health/problem-list.tsx';
import { LazyHostMetrics } from '../../inspection/metrics/lazy-metrics.tsx';
import { VolumesPanel } from '../../storage/volumes/related-volumes.tsx';
import { ContainerTable } from '../../workloads/apps/container-table.tsx';
import { Steps } from '../operations/steps.tsx';
import { HostActions } from './host-actions.tsx';
import { CpuMeter, MemoryMeter } from './hosts.tsx';
import { InventoryPanel } from './inventory-panel.tsx';
import { LabelsPanel } from './labels-panel.tsx';
import { MembershipPanel } from './members.tsx';

const LazyDisksPanel = lazy(async () => (await import('./disks-panel.tsx')).DisksPanel);
const LazyPriceDialog = lazy(async () => (await import('./price-dialog.tsx')).PriceDialog);
const LazyPathsPanel = lazy(async () => (await import('./paths-panel.tsx')).PathsPanel);

/** Shows one host: its capacity, details, labels, containers, metrics and events. */
export function HostScreen({ id }: { readonly id: string }) {
  const result = useItem('getHost', { params: { host: id }, topics: ['hosts', 'containers', 'members'] });
  return <ResourceView of={result}>{(host) => <HostView host={host} />}</ResourceView>;
}

function HostView({ host }: { readonly host: Host }) {
  const containers = useContainersOf({ host: host.id });
  const { value: events = [] } = useEvents({ host: host.id, limit: 20 });
  return (
    <>
      <PageHead
        crumbs={<a href={linkTo(['hosts'])}>{t('nav.hosts')}</a>}
        title={
          <span class="row">
            {host.name} <HostStatus of={host} isBadge />
            {host.isSelf && <span class="badge">{t('host.self')}</span>}
          </span>
        }
        actions={<HostActions host={host} />}
      />
      <div class="column">
        <ProblemsOf host={host.id} />
        {host.drainedBy !== undefined && <DrainPanel id={host.drainedBy} />}
        <div class="columns is-even">
          {canReadMesh() ? <HostDetailsWithUsage host={host} /> : <HostDetails host={host} />}
          <HostCapacity host={host} />
        </div>
        <Panel title={t('container.many')} isFlush>
          <ResourceView of={containers}>
            {(all) =>
              all.length === 0 ? <Empty title={t('host.noContainers')} /> : <ContainerTable containers={all} isOnHost />
            }
          </ResourceView>
        </Panel>
        <LazyHostMetrics hostId={host.id} />
        <LabelsPanel host={host} />
        {host.natPaths !== undefined && host.natPaths.length > 0 && <LazyPathsPanel paths={host.natPaths} />}
        <VolumesPanel of={{ host: host.id }} />
        {canReadMesh() && <LazyDisksPanel key={host.id} hostId={host.id} />}
        {canReadMesh() && <MembershipPanel id={host.id} />}
        {host.inventory !== undefined && <InventoryPanel inventory={host.inventory} />}
        {host.unmanaged.length > 0 && <UnmanagedPanel containers={host.unmanaged} />}
        <ImagesPanel images={host.images ?? []} />
        <Panel title={t('nav.events')} isFlush>
          <EventList events={events} emptyText={t('event.none')} />
        </Panel>
      </div>
    </>
  );
}

function ImagesPanel({ images }: { readonly images: readonly string[] }) {
  return (
    <Collapsible title={t('host.images')} summary={String(images.length)}>
      <ul class="column-tight">
        {images.map((image) => (
          <li key={image} class="mono small wrap">
            {image}
          </li>
        ))}
      </ul>
    </Collapsible>
  );
}

function UnmanagedPanel({ containers }: { readonly containers: Host['unmanaged'] }) {
  const columns: readonly Column<Host['unmanaged'][number]>[] = [
    { label: t('container.one'), cell: ({ name }) => name },
    {
      label: t('column.state'),
      cell: ({ running }) => (
        <Status tone={running ? 'ok' : 'idle'}>{t(running ? 'container.running' : 'container.stopped')}</Status>
      ),
    },
    { label: t('column.image'), cell: ({ image }) => <span class="wrap">{image}</span> },
    {
      label: t('capacity.memory'),
      isNumber: true,
      cell: ({ memoryBytes }) => (memoryBytes === 0 ? t('limits.none') : formatBytes(memoryBytes)),
    },
  ];
  return (
    <Panel title={t('host.unmanaged')} isFlush>
      <Table caption={t('host.unmanaged')} columns={columns} items={containers} keyOf={({ engineId }) => engineId} />
    </Panel>
  );
}

function HostCapacity({ host }: { readonly host: Host }) {
  const { capacity } = host;
  return (
    <Panel title={t('capacity.title')}>
      <div class="column">
        <div>
          <h3>{t('capacity.memory')}</h3>
          <MemoryMeter host={host} />
        </div>
        <div>
          <h3>{t('capacity.cpu')}</h3>
          <CpuMeter host={host} />
        </div>
        <Facts facts={[...setAsideFacts([capacity]), [t('capacity.machine'), formatBytes(capacity.memoryBytes)]]} />
      </div>
    </Panel>
  );
}

function HostDetailsWithUsage({ host }: { readonly host: Host }) {
  const usages = useImageUsage().value?.hosts ?? [];
  return <HostDetails host={host} usage={usages.find(({ hostId }) => hostId === host.id)} />;
}

function HostDetails({ host, usage }: { readonly host: Host; readonly usage?: HostImageUsage | undefined }) {
  return (
    <Panel title={t('host.about')}>
      <Facts
        facts={[
          [t('column.since'), <Age key="since" at={host.since} />],
          ...(host.zone ? [[t('column.zone'), host.zone] as const] : []),
          [
            t('host.addresses'),
            <ul key="addresses">
              {host.addresses.map((address) => (
                <li key={address}>
                  <Copyable value={address} name={t('column.address')} />
                </li>
              ))}
            </ul>,
          ],
          [
            t('host.publicAddresses'),
            <span key="public">
              <span class="mono">{host.publicAddresses?.join(' ') || '–'}</span>
              {host.isBehindNat && ` (${t('host.behindNat')})`}
            </span>,
          ],
          ...(host.api === undefined ? [] : [[t('host.api'), <code key="api">{host.api}</code>] as const]),
          [t('host.engine'), `Docker ${host.engine.version}`],
          [t('host.agent'), host.agentVersion],
          [
            t('host.price'),
            <span key="price" class="row">
              {host.pricePerHour ?? '–'}
              <IfAllowed permission="host.set">
                <button type="button" class="link" onClick={() => openDialog(() => <LazyPriceDialog host={host} />)}>
                  {t('host.setPrice')}
                </button>
              </IfAllowed>
            </span>,
          ],
          ...(usage === undefined
            ? []
            : ([
                [
                  t('images.stored'),
                  t('capacity.of', { used: formatBytes(usage.usedBytes), total: formatBytes(usage.quotaBytes) }),
                ],
                [t('nav.backups'), formatBytes(usage.backupBytes ?? 0)],
                [t('images.diskFree'), formatBytes(usage.diskFreeBytes)],
              ] as const)),
          [t('host.id'), <Copyable key="id" value={host.id} name={t('host.id')} />],
        ]}
      />
    </Panel>
  );
}

/** Shows the progress of a drain, and what blocks containers from moving. */
function DrainPanel({ id }: { readonly id: string }) {
  const { value: operation } = useOperation(id);
  if (operation === undefined) return null;
  const { done, total } = operation;
  return (
    <Panel
      title={t('drain.title')}
      isFlush
      actions={
        <>
          <Progress done={done} total={total} label={t('drain.title')} />
          <a href={linkTo(['operations', id])}>{t('operation.one')}</a>
        </>
      }
    >
      <Steps operation={operation} />
    </Panel>
  );
}
