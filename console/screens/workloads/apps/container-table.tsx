import type { Container } from '../../../../protocol/schemas/foundation/host.ts';
import { formatCpu } from '../../../format/cpu.ts';
import { memoryText } from '../../../format/memory.ts';
import { writePublished } from '../../../format/rules.ts';
import { containerState } from '../../../format/state.ts';
import { linkTo } from '../../../store/link.ts';
import { useBackfill, useRecentUsage } from '../../../store/usage.ts';
import { t } from '../../../text/text.ts';
import { Age } from '../../../ui/age.tsx';
import { Icon } from '../../../ui/icon.tsx';
import { openMenu } from '../../../ui/menu.tsx';
import { MessageText } from '../../../ui/message-text.tsx';
import { Status } from '../../../ui/status.tsx';
import { type Column, Table, TwoLines } from '../../../ui/table.tsx';
import { CpuUsed, MemoryUsed } from '../../inspection/metrics/usage-cells.tsx';
import { ContainerAddress } from '../containers/container-address.tsx';
import { ExtraStates } from '../containers/extra-containers.tsx';
import { RoleBadges } from '../containers/role-badges.tsx';
import { containerMenu } from '../topology/menus.tsx';
import { versionLabel } from './use-app-data.ts';

interface ContainerTableProps {
  readonly containers: readonly Container[];
  /** Shows app and size columns instead of a host column. */
  readonly isOnHost?: boolean;
  readonly nameOfVersion?: (version: number) => string;
}

/** Lists containers with their status, location, usage and actions. */
export function ContainerTable({ containers, isOnHost = false, nameOfVersion = versionLabel }: ContainerTableProps) {
  const recentUsage = useRecentUsage();
  useBackfill(
    'containers',
    containers.map(({ id }) => id),
  );
  const locationColumn: Column<Container> = isOnHost
    ? {
        label: t('app.one'),
        cell: ({ stack, app }) => <a href={linkTo(['apps', stack, app])}>{`${stack}/${app}`}</a>,
      }
    : { label: t('host.one'), cell: ({ hostId, hostName }) => <a href={linkTo(['hosts', hostId])}>{hostName}</a> };
  const sizeColumn: Column<Container> = {
    label: t('column.size'),
    isNumber: true,
    cell: (container) =>
      `${memoryText(container)}${container.cpuMilli > 0 ? ` · ${formatCpu(container.cpuMilli)}` : ''}`,
  };
  const columns: readonly Column<Container>[] = [
    {
      label: t('container.one'),
      cell: (container) => (
        <TwoLines
          detail={
            <>
              <ContainerAddress container={container} />
              {container.ports.length > 0 && <code> {writePublished(container.ports)}</code>}
            </>
          }
        >
          <a class="wrap" href={linkTo(['containers', container.id])}>
            {container.name}
          </a>
        </TwoLines>
      ),
    },
    {
      label: t('column.state'),
      cell: (container) => {
        const { tone, label } = containerState(container);
        return (
          <span>
            <Status tone={tone}>{t(label)}</Status>
            <RoleBadges container={container} />
            {container.reason !== undefined && (
              <span class="muted small wrap">
                {' '}
                <MessageText of={container.reason} />
              </span>
            )}
            <ExtraStates {...container} />
          </span>
        );
      },
    },
    locationColumn,
    {
      label: t('column.version'),
      cell: ({ version, cluster, deploy }) =>
        `${deploy ? versionLabel(version, deploy) : nameOfVersion(version)}${isOnHost && cluster !== 'default' ? ` · ${cluster}` : ''}`,
    },
    ...(isOnHost ? [sizeColumn] : []),
    {
      label: t('metrics.used'),
      cell: ({ id, cpuMilli, cpuLimitMilli, memoryBytes, memoryLimitBytes = memoryBytes }) => (
        <span class="used-pair">
          <CpuUsed samples={recentUsage.get(id)} max={cpuLimitMilli || cpuMilli} />
          <MemoryUsed samples={recentUsage.get(id)} max={memoryLimitBytes} />
        </span>
      ),
    },
    { label: t('column.restarts'), isNumber: true, cell: ({ restarts }) => restarts },
    {
      label: t('column.started'),
      cell: ({ phase, startedAt }) => (phase === 'running' ? <Age at={startedAt} /> : '–'),
    },
    {
      label: t('column.actions'),
      isActions: true,
      cell: (container) => (
        <button
          type="button"
          class="quiet icon-only"
          aria-haspopup="menu"
          aria-label={t('container.menu', { name: container.name })}
          onClick={(event) => openMenu(event, container.name, containerMenu(container))}
        >
          <Icon name="more" />
        </button>
      ),
    },
  ];
  return <Table caption={t('container.many')} columns={columns} items={containers} keyOf={({ id }) => id} />;
}
