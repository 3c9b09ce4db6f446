import type { Container } from '../../../../protocol/schemas/foundation/host.ts';
import type { AppItem } from '../../../../protocol/schemas/workloads/app.ts';
import { linkTo } from '../../../store/link.ts';
import { useApp, useContainersOf, useEvents, useOperations } from '../../../store/lists.ts';
import { can } from '../../../store/permissions.ts';
import { route } from '../../../store/router.ts';
import { appText } from '../../../text/app-text.ts';
import { t } from '../../../text/text.ts';
import { EventList } from '../../../ui/event-list.tsx';
import { AppStatus } from '../../../ui/health.tsx';
import { Icon } from '../../../ui/icon.tsx';
import { IfAllowed } from '../../../ui/if-allowed.tsx';
import { lazy } from '../../../ui/lazy.tsx';
import { Empty, PageHead, Panel } from '../../../ui/panel.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';
import { Tabs } from '../../../ui/tabs.tsx';
import { OperationTable } from '../../foundation/operations/operation-table.tsx';
import { ProblemsOf } from '../../health/problem-list.tsx';
import { LazyLogs } from '../../inspection/logs/lazy-logs.tsx';
import { LazyAppMetrics } from '../../inspection/metrics/lazy-metrics.tsx';
import { AddRouteButton } from '../../traffic/network/add-route-button.tsx';
import { AppUrls } from '../../traffic/network/app-urls.tsx';
import { ContainerChoice } from '../containers/extra-containers.tsx';
import { appChanges, pageOf } from './edit/app-changes.ts';
import { FailedFirstDeploy } from './failed-first-deploy.tsx';
import { OverviewTab } from './overview-tab.tsx';
import '../../../style/app.css';
import { formatImage } from '../../../format/image.ts';
import { Age } from '../../../ui/age.tsx';
import { ProvenanceLine } from '../../stacks/builds/provenance-panel.tsx';
import { useCurrentVersions } from './use-app-data.ts';

const AppNetwork = lazy(async () => (await import('../../traffic/network/app-network.tsx')).AppNetwork);
const AppChangesBar = lazy(async () => (await import('./edit/app-changes-bar.tsx')).AppChangesBar);
const VariablesTab = lazy(async () => (await import('./edit/variables-tab.tsx')).VariablesTab);
const ShellTab = lazy(async () => (await import('./shell-tab.tsx')).ShellTab);
const ConfigurationTab = lazy(async () => (await import('./configuration-tab.tsx')).ConfigurationTab);
const PlacementTab = lazy(async () => (await import('./placement-tab.tsx')).PlacementTab);
const VersionsPanel = lazy(async () => (await import('./versions-panel.tsx')).VersionsPanel);

interface AppScreenProps {
  readonly stack: string;
  readonly app: string;
  /** The tab from the URL path: `logs`, `metrics` or `shell`. The other tabs are in the query. */
  readonly section?: string | undefined;
}

const tabs = ['overview', 'versions', 'variables', 'network', 'logs', 'metrics', 'configuration'] as const;
/** The views of the Deploys tab. */
const history = ['versions', 'operations', 'events', 'placement'] as const;
const views = [...tabs, ...history, 'shell'] as const;

const linkToView = ({ stack, name }: AppItem, view: (typeof views)[number]): string =>
  view === 'logs' || view === 'metrics' || view === 'shell'
    ? linkTo(['apps', stack, name, view])
    : linkTo(['apps', stack, name], { tab: view });

/** Shows one app: what it runs, where it is served and what is wrong, followed by its tabs. */
export function AppScreen({ stack, app, section }: AppScreenProps) {
  const { value: found, problem } = useApp({ stack, app });
  const { value: containers, problem: containersProblem } = useContainersOf({ stack, app });
  const value = found && containers && { app: found, containers };
  return (
    <>
      {problem?.code === 'not-found' && <FailedFirstDeploy name={{ stack, app }} />}
      <ResourceView of={{ value, problem: problem ?? containersProblem }}>
        {(read) => <AppView {...read} section={section} />}
      </ResourceView>
    </>
  );
}

interface AppViewProps {
  readonly app: AppItem;
  readonly containers: readonly Container[];
  readonly section: string | undefined;
}

function AppView({ app, containers, section }: AppViewProps) {
  const name = { stack: app.stack, app: app.name };
  const wantedView = section ?? route.value.query.get('tab');
  const tab = views.find((one) => one === wantedView && (one !== 'shell' || can('shell.open'))) ?? 'overview';
  const isHistory = history.some((one) => one === tab);
  const hasEdits = (appChanges.find(pageOf(app)) ?? appChanges.submitted.find(pageOf(app))) !== undefined;
  return (
    <>
      <PageHead
        crumbs={
          <>
            <a href={linkTo(['apps'])}>{t('nav.apps')}</a> /{' '}
            <a href={linkTo(['stacks', app.stack])}>{appText('stack', name)}</a>
          </>
        }
        subtitle={
          <div class="head-facts">
            <AppUrls app={name} />
            <DeployedVersions app={app} />
            {app.description !== undefined && <p class="wrap">{app.description}</p>}
          </div>
        }
        title={
          <span class="row">
            <span>
              <span class="muted">{app.stack}/</span>
              {app.name}
            </span>
            <AppStatus of={app} isBadge hasCount />
          </span>
        }
        actions={
          <>
            <IfAllowed permission="shell.open">
              <a
                class="button"
                href={tab === 'shell' ? location.hash : linkToView(app, 'shell')}
                aria-current={tab === 'shell' ? 'page' : undefined}
              >
                <Icon name="terminal" /> {appText('shell')}
              </a>
            </IfAllowed>
            <AddRouteButton {...name} />
            <IfAllowed permission="app.deploy">
              <a class="button" href={linkTo(['deploy'], { stack: app.stack, app: app.name })}>
                {t('app.deployVersion')}
              </a>
            </IfAllowed>
          </>
        }
      />
      {tab !== 'logs' && <ProblemsOf stack={app.stack} app={app.name} />}
      <Tabs
        label={app.name}
        current={isHistory ? 'versions' : tab}
        tabs={tabs.map((id) => ({ id, label: appText(`tab.${id}`), href: linkToView(app, id) }))}
      />
      {isHistory && (
        <nav class="segments app-history" aria-label={appText('tab.versions')}>
          {history.map((id) => (
            <a key={id} class="button" href={linkToView(app, id)} aria-current={id === tab || undefined}>
              {appText(id)}
            </a>
          ))}
        </nav>
      )}
      {tab === 'overview' && <OverviewTab app={app} containers={containers} />}
      {tab === 'configuration' && <ConfigurationTab app={app} containers={containers} />}
      {tab === 'variables' && <VariablesTab app={app} />}
      {tab === 'shell' && <ShellTab containers={containers} />}
      {tab === 'placement' && <PlacementTab app={app} containers={containers} />}
      {tab === 'network' && <AppNetwork app={name} containers={containers} />}
      {tab === 'logs' && <ContainerChoice replicas={containers} hasAll />}
      {tab === 'logs' && <LazyLogs source={name} name={`${app.stack}-${app.name}`} replicas={replicasOf(containers)} />}
      {tab === 'metrics' && <LazyAppMetrics app={app} containers={containers} />}
      {tab === 'versions' && <VersionsPanel app={app} />}
      {tab === 'operations' && <AppOperations name={name} />}
      {tab === 'events' && <AppEvents name={name} />}
      {hasEdits && <AppChangesBar app={app} />}
    </>
  );
}

/** Shows the commit or the image of each deployed version. */
function DeployedVersions({ app }: { readonly app: AppItem }) {
  return (
    <>
      {useCurrentVersions(app).map(({ number, spec, resolvedImage, createdAt, createdBy }) => (
        <p key={number} class="deployed-version">
          {resolvedImage === undefined ? (
            <code>{formatImage(spec.image)}</code>
          ) : (
            <ProvenanceLine image={resolvedImage}>
              <code title={resolvedImage}>{formatImage(spec.image)}</code>
            </ProvenanceLine>
          )}
          <span title={createdBy}>
            v{number} · <Age at={createdAt} />
          </span>
        </p>
      ))}
    </>
  );
}

const replicasOf = (containers: readonly Container[]): readonly number[] =>
  [...new Set(containers.map(({ replica }) => replica))].sort((a, b) => a - b);

type Name = { readonly stack: string; readonly app: string };

function AppOperations({ name }: { readonly name: Name }) {
  const result = useOperations({ ...name, limit: 100 });
  return (
    <ResourceView of={result}>
      {(operations) => (
        <Panel title={t('nav.operations')} isFlush>
          {operations.length === 0 ? <Empty title={t('operation.none')} /> : <OperationTable operations={operations} />}
        </Panel>
      )}
    </ResourceView>
  );
}

function AppEvents({ name }: { readonly name: Name }) {
  const result = useEvents({ ...name, limit: 200 });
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
