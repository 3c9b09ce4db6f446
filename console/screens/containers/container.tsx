import type { Container } from '../../../protocol/schemas/host.ts';
import { writePublished } from '../../format/rules.ts';
import { containerState, type Shown } from '../../format/state.ts';
import { linkTo } from '../../store/link.ts';
import { useEvents } from '../../store/lists.ts';
import { useItem } from '../../store/resource.ts';
import { may } from '../../store/rights.ts';
import { detailText, t } from '../../text/text.ts';
import { EventList } from '../../ui/event-list.tsx';
import { Icon } from '../../ui/icon.tsx';
import { openMenu } from '../../ui/menu.tsx';
import { Facts, PageHead, Panel } from '../../ui/panel.tsx';
import { ReadingView } from '../../ui/reading.tsx';
import { Badge } from '../../ui/status.tsx';
import { Tabs } from '../../ui/tabs.tsx';
import { LogsLater } from '../logs/logs-later.tsx';
import { ContainerMetricsLater } from '../metrics/metrics-later.tsx';
import { ShellLater } from '../terminal/shell-later.tsx';
import { containerMenu } from '../topology/menus.tsx';

interface ContainerScreenProps {
  readonly id: string;
  readonly place?: string | undefined;
}

const places = ['logs', 'shell', 'metrics', 'events', 'about'] as const;

/** Shows one container, with tabs for its logs, shell, metrics, events and details. */
export function ContainerScreen({ id, place }: ContainerScreenProps) {
  const reading = useItem('getContainer', { params: { container: id }, topics: ['containers', 'hosts'] });
  const { value, problem } = reading;
  const isRemoved = value !== undefined && problem?.code === 'not-found';
  return (
    <ReadingView of={isRemoved ? { value, problem: undefined } : reading}>
      {(container) => <ContainerView container={container} place={place} isRemoved={isRemoved} />}
    </ReadingView>
  );
}

interface ContainerViewProps {
  readonly container: Container;
  readonly place: string | undefined;
  /** The container was removed while it was displayed. Its last loaded data stays visible. */
  readonly isRemoved: boolean;
}

function ContainerView({ container, place, isRemoved }: ContainerViewProps) {
  const { id, name, group, app, hostId, hostName, version } = container;
  const { tone, word }: Shown = isRemoved ? { tone: 'idle', word: 'container.removed' } : containerState(container);
  const shown = places.filter((one) => one !== 'shell' || may('shell.open'));
  const tab = shown.find((one) => one === place) ?? 'logs';
  // The host discards a removed container's logs and metrics, but its events remain in the mesh.
  const readable = shown.filter((one) => !isRemoved || one === tab || one === 'events' || one === 'about');

  return (
    <>
      <PageHead
        crumbs={
          <>
            <a href={linkTo(['apps', group, app])}>{`${group}/${app}`}</a>
            <span>v{version}</span>·<a href={linkTo(['hosts', hostId])}>{hostName}</a>
          </>
        }
        title={
          <span class="row">
            {name}{' '}
            <Badge tone={tone} title={detailText(container.reason)}>
              {t(word)}
            </Badge>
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
          {t('container.removedWhat')}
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
      {tab === 'logs' && <LogsLater source={{ container: id }} name={name} />}
      {tab === 'shell' && <ShellLater container={container} isRemoved={isRemoved} />}
      {tab === 'metrics' && <ContainerMetricsLater container={container} />}
      {tab === 'events' && <ContainerEvents id={id} />}
      {tab === 'about' && <AboutContainer container={container} />}
    </>
  );
}

function AboutContainer({ container }: { readonly container: Container }) {
  const { image, ports, exitCode, reason, operationId } = container;
  return (
    <Panel title={t('container.about')}>
      <Facts
        facts={[
          [t('column.image'), image],
          [t('column.ports'), writePublished(ports)],
          [t('container.exitCode'), exitCode ?? '–'],
          [t('container.reason'), reason?.detail ?? '–'],
          [
            t('operation.one'),
            <a key="operation" href={linkTo(['operations', operationId])}>
              {operationId}
            </a>,
          ],
        ]}
      />
    </Panel>
  );
}

function ContainerEvents({ id }: { readonly id: string }) {
  const reading = useEvents({ container: id, limit: 200 });
  return (
    <ReadingView of={reading}>
      {(events) => (
        <Panel title={t('nav.events')} isFlush>
          <EventList events={events} nothing={t('event.none')} />
        </Panel>
      )}
    </ReadingView>
  );
}
