import type { Container } from '../../../../protocol/schemas/foundation/host.ts';
import { writePublished } from '../../../format/rules.ts';
import type { StatusDisplay } from '../../../format/state.ts';
import { containerState } from '../../../format/state.ts';
import { linkTo } from '../../../store/link.ts';
import { useEvents } from '../../../store/lists.ts';
import { can } from '../../../store/permissions.ts';
import { useItem } from '../../../store/resource.ts';
import { detailText, t } from '../../../text/text.ts';
import { Copyable } from '../../../ui/copy-button.tsx';
import { EventList } from '../../../ui/event-list.tsx';
import { Icon } from '../../../ui/icon.tsx';
import { lazy } from '../../../ui/lazy.tsx';
import { openMenu } from '../../../ui/menu.tsx';
import { MessageText } from '../../../ui/message-text.tsx';
import { Facts, PageHead, Panel } from '../../../ui/panel.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';
import { Badge } from '../../../ui/status.tsx';
import { Tabs } from '../../../ui/tabs.tsx';
import { LazyLogs } from '../../inspection/logs/lazy-logs.tsx';
import { LazyContainerMetrics } from '../../inspection/metrics/lazy-metrics.tsx';
import { VersionName } from '../apps/use-app-data.ts';
import { containerMenu } from '../topology/menus.tsx';
import { ContainerAddress } from './container-address.tsx';
import { ContainerChoice, ExtrasPanel } from './extra-containers.tsx';
import { RoleBadges } from './role-badges.tsx';

interface ContainerScreenProps {
  readonly id: string;
  readonly section?: string | undefined;
}

const sections = ['logs', 'shell', 'metrics', 'events', 'about'] as const;

/** Shows one container, with tabs for its logs, shell, metrics, events and details. */
export function ContainerScreen({ id, section }: ContainerScreenProps) {
  const result = useItem('getContainer', { params: { container: id }, topics: ['containers', 'hosts'] });
  const { value, problem } = result;
  const isRemoved = value !== undefined && problem?.code === 'not-found';
  return (
    <ResourceView of={isRemoved ? { value, problem: undefined } : result}>
      {(container) => <ContainerView container={container} section={section} isRemoved={isRemoved} />}
    </ResourceView>
  );
}

interface ContainerViewProps {
  readonly container: Container;
  readonly section: string | undefined;
  /** The container was removed while it was displayed. Its last loaded data stays visible. */
  readonly isRemoved: boolean;
}

/** The terminal is loaded on first use, because it is the largest part of the console. */
const LazyShell = lazy(async () => (await import('../../inspection/terminal/shell.tsx')).ShellView);

function ContainerView({ container, section, isRemoved }: ContainerViewProps) {
  const { id, name, stack, app, hostId, hostName, version } = container;
  const { tone, label }: StatusDisplay = isRemoved
    ? { tone: 'idle', label: 'container.removed' }
    : containerState(container);
  const shown = sections.filter((one) => one !== 'shell' || can('shell.open'));
  const tab = shown.find((one) => one === section) ?? 'logs';
  // The host discards a removed container's logs and metrics, but its events remain in the mesh.
  const readable = shown.filter((one) => !isRemoved || one === tab || one === 'events' || one === 'about');

  return (
    <>
      <PageHead
        crumbs={
          <>
            <a href={linkTo(['apps', stack, app])}>{`${stack}/${app}`}</a>
            <span>
              <VersionName stack={stack} app={app} version={version} />
            </span>
            ·<a href={linkTo(['hosts', hostId])}>{hostName}</a>
            {container.address !== undefined && <span>· {container.address}</span>}
          </>
        }
        title={
          <span class="row">
            {name}{' '}
            <Badge tone={tone} title={detailText(container.reason)}>
              {t(label)}
            </Badge>
            {!isRemoved && <RoleBadges container={container} />}
          </span>
        }
        actions={
          !isRemoved && (
            <button
              type="button"
              class="icon-only"
              aria-haspopup="menu"
              aria-label={t('container.menu', { name })}
              onClick={(event) => openMenu(event, name, containerMenu(container))}
            >
              <Icon name="more" />
            </button>
          )
        }
      />
      {isRemoved && (
        <p class="note" role="status">
          {t('container.removedDescription')}
        </p>
      )}
      <Tabs
        label={name}
        current={tab}
        tabs={readable.map((one) => ({
          id: one,
          label: t(`container.${one}`),
          href: linkTo(['containers', id, one]),
        }))}
      />
      {(tab === 'logs' || tab === 'metrics') && <ContainerChoice replicas={[container]} hasAll />}
      {tab === 'logs' && <LazyLogs source={{ container: id }} name={name} hasExtras={container.extras !== undefined} />}
      {tab === 'shell' && <LazyShell container={container} isRemoved={isRemoved} />}
      {tab === 'metrics' && <LazyContainerMetrics container={container} />}
      {tab === 'events' && <ContainerEvents id={id} />}
      {tab === 'about' && <AboutContainer container={container} />}
      {tab === 'about' && <ExtrasPanel container={container} />}
    </>
  );
}

function AboutContainer({ container }: { readonly container: Container }) {
  const { image, ports, exitCode, reason, operationId } = container;
  return (
    <Panel title={t('container.about')}>
      <Facts
        facts={[
          [t('column.image'), <Copyable key="image" value={image} name={t('column.image')} />],
          [t('column.address'), <ContainerAddress key="address" container={container} />],
          [t('container.hostname'), container.hostname ?? '–'],
          [t('column.ports'), writePublished(ports)],
          [t('container.exitCode'), exitCode ?? '–'],
          [t('container.reason'), reason === undefined ? '–' : <MessageText key="reason" of={reason} />],
          [
            t('operation.one'),
            <a key="operation" href={linkTo(['operations', operationId])}>
              {t('event.operation')}
            </a>,
          ],
        ]}
      />
    </Panel>
  );
}

function ContainerEvents({ id }: { readonly id: string }) {
  const result = useEvents({ container: id, limit: 200 });
  return (
    <ResourceView of={result}>
      {(events) => (
        <Panel title={t('nav.events')} isFlush>
          <EventList events={events} emptyText={t('event.none')} />
        </Panel>
      )}
    </ResourceView>
  );
}
