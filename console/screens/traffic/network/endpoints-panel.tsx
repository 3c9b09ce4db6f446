import type { AppEndpoint } from '../../../../protocol/schemas/traffic/network.ts';
import type { RouteEndpoint } from '../../../../protocol/schemas/traffic/route.ts';
import { localShareOf } from '../../../../protocol/traffic/local-share.ts';
import { linkTo } from '../../../store/link.ts';
import type { AppName } from '../../../store/lists.ts';
import { t } from '../../../text/text.ts';
import { Empty, Panel } from '../../../ui/panel.tsx';
import { Status } from '../../../ui/status.tsx';
import { type Column, Table } from '../../../ui/table.tsx';
import { useVersionName } from '../../workloads/apps/use-app-data.ts';

const breakerTones = { closed: 'ok', 'half-open': 'warn', open: 'bad' } as const;

/** Lists the replicas that receive the traffic of an app or a route. */
export function EndpointsPanel({ stack, app, endpoints }: AppName & { readonly endpoints: readonly RouteEndpoint[] }) {
  const nameOfVersion = useVersionName({ stack, name: app });
  const totalWeight = endpoints.reduce((sum, { weight }) => sum + weight, 0);
  const share = ({ weight }: AppEndpoint): string => `${Number(((100 * weight) / (totalWeight || 1)).toFixed(1))}%`;
  const breakerColumn: Column<RouteEndpoint> = {
    label: t('route.breaker'),
    cell: ({ breaker = 'closed' }) => <Status tone={breakerTones[breaker]}>{t(`breaker.${breaker}`)}</Status>,
  };
  const zoneColumns: readonly Column<RouteEndpoint>[] = [
    { label: t('column.zone'), cell: ({ zone }) => zone || '–' },
    { label: t('endpoint.localShare'), isNumber: true, cell: (endpoint) => localShareOf(endpoint, endpoints) },
  ];
  const columns: readonly Column<RouteEndpoint>[] = [
    {
      label: t('column.replica'),
      cell: ({ containerId, replica }) => <a href={linkTo(['containers', containerId])}>#{replica}</a>,
    },
    { label: t('host.one'), cell: ({ hostId, hostName }) => <a href={linkTo(['hosts', hostId])}>{hostName}</a> },
    { label: t('column.address'), cell: ({ address }) => <span class="mono">{address}</span> },
    {
      label: t('column.version'),
      cell: ({ version, isCanary }) => `${nameOfVersion(version)}${isCanary ? ` · ${t('endpoint.canary')}` : ''}`,
    },
    { label: t('endpoint.share'), isNumber: true, cell: share },
    ...(endpoints.some(({ localWeight }) => localWeight !== undefined) ? zoneColumns : []),
    ...(endpoints.some(({ breaker }) => breaker !== undefined) ? [breakerColumn] : []),
  ];
  return (
    <Panel title={t('endpoint.many')} isFlush>
      {endpoints.length === 0 ? (
        <Empty title={t('endpoint.none')}>{t('endpoint.noneDescription')}</Empty>
      ) : (
        <Table
          caption={t('endpoint.many')}
          columns={columns}
          items={endpoints.toSorted((a, b) => a.replica - b.replica || a.version - b.version)}
          keyOf={({ containerId }) => containerId}
        />
      )}
    </Panel>
  );
}
