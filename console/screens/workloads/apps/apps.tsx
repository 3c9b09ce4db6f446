import type { Route } from '../../../../protocol/schemas/traffic/route.ts';
import type { AppItem } from '../../../../protocol/schemas/workloads/app.ts';
import { urlToOpen } from '../../../../protocol/stacks/main-url.ts';
import { parseSelector } from '../../../../protocol/workloads/label-selector.ts';
import { isJob } from '../../../../protocol/workloads/run-state.ts';
import { healthState } from '../../../format/state.ts';
import { severityOf } from '../../../format/tone.ts';
import { SectionHead } from '../../../shell/section-head.tsx';
import { linkTo } from '../../../store/link.ts';
import { useApps, useRoutes } from '../../../store/lists.ts';
import { canCreate } from '../../../store/permissions.ts';
import { route, setQuery } from '../../../store/router.ts';
import { bulkText } from '../../../text/bulk-text.ts';
import { t } from '../../../text/text.ts';
import { Age } from '../../../ui/age.tsx';
import { AppStatus, readyText } from '../../../ui/health.tsx';
import { lazy } from '../../../ui/lazy.tsx';
import { Empty, Panel } from '../../../ui/panel.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';
import { SearchField } from '../../../ui/search-field.tsx';
import { type Column, Table } from '../../../ui/table.tsx';
import { MainUrl } from '../../health/overview/workload-card.tsx';
import { BulkActions, LabelFilter } from './bulk-actions.tsx';
import { versionLabel } from './use-app-data.ts';

const DatabasesPanel = lazy(async () => (await import('../../data/databases/databases-panel.tsx')).DatabasesPanel);
const SecretsTab = lazy(async () => (await import('./secrets-tab.tsx')).SecretsTab);

const names = ['apps', 'databases', 'secrets'] as const;

/** Lists the apps, with tabs for databases and secrets. */
export function AppsScreen() {
  const { query } = route.value;
  const tab = names.find((name) => name === query.get('tab')) ?? 'apps';
  const search = query.get('q') ?? '';
  const selector = query.get('selector') ?? '';
  return (
    <>
      <SectionHead
        filters={
          tab === 'apps' && (
            <>
              <SearchField label={t('app.search')} value={search} onText={(text) => setQuery({ q: text })} />
              <LabelFilter selector={selector} />
            </>
          )
        }
      />
      {tab === 'apps' &&
        (selector === '' || parseSelector(selector) ? (
          <AppList search={search.toLowerCase()} selector={selector} />
        ) : (
          <Empty title={bulkText('syntax')} />
        ))}
      {tab === 'databases' && <DatabasesPanel />}
      {tab === 'secrets' && <SecretsTab />}
    </>
  );
}

function AppList({ search, selector }: { readonly search: string; readonly selector: string }) {
  const all = useApps(selector || undefined);
  const { value: routes = [] } = useRoutes();
  return (
    <ResourceView of={all}>
      {(apps) => {
        const found = apps
          .filter((app) => nameOf(app).includes(search))
          .map((app) => ({ app, severity: severityOf(healthState(app).tone) }))
          .sort((a, b) => b.severity - a.severity)
          .map(({ app }) => app);
        const hasNone = apps.length === 0 && selector === '';
        const actions =
          selector !== '' && found.length > 0 ? <BulkActions selector={selector} apps={found} /> : undefined;
        return (
          <Panel actions={actions} title={t('app.count', { apps: found.length })} isFlush>
            {found.length > 0 && (
              <Table caption={t('nav.apps')} columns={columns(routes)} items={found} keyOf={nameOf} />
            )}
            {found.length === 0 && !hasNone && <Empty title={t('filter.noResults')} />}
            {hasNone && (
              <Empty
                icon="apps"
                title={t('app.none')}
                action={
                  canCreate() && (
                    <a class="button" href="#/new">
                      {t('nav.new')}
                    </a>
                  )
                }
              >
                {t('app.noneDescription')}
              </Empty>
            )}
          </Panel>
        );
      }}
    </ResourceView>
  );
}

const nameOf = ({ stack, name }: AppItem): string => `${stack}/${name}`;

function columns(routes: readonly Route[]): readonly Column<AppItem>[] {
  const routesOf = Map.groupBy(
    routes.filter(({ internal }) => internal !== true),
    ({ stack, app }) => `${stack}/${app}`,
  );
  return [
    { label: t('app.one'), cell: (app) => <a href={linkTo(['apps', app.stack, app.name])}>{nameOf(app)}</a> },
    {
      label: t('column.state'),
      cell: (app) => <AppStatus of={app} />,
    },
    {
      label: t('column.replicas'),
      isNumber: true,
      cell: (app) => {
        if (isJob(app)) return '–';
        const [ready, wanted] = [readyText(app), app.desiredReplicas];
        return app.mode === 'global' ? t('app.readyGlobal', { ready, wanted }) : `${ready}/${wanted}`;
      },
    },
    {
      label: t('route.urls'),
      cell: (app) => {
        const url = urlToOpen({ urls: routesOf.get(nameOf(app))?.flatMap(({ urls }) => urls) ?? [] });
        return url === undefined ? '–' : <MainUrl urls={[url]} />;
      },
    },
    {
      label: t('column.version'),
      cell: ({ deployments, deploy }) =>
        deployments
          .map(({ cluster, version }, index) => {
            const label = versionLabel(version, index === 0 ? deploy : undefined);
            return cluster === 'default' ? label : `${cluster} ${label}`;
          })
          .join(', ') || t('app.notDeployed'),
    },
    {
      label: t('column.latest'),
      cell: ({ latestVersion, deploy }) => (latestVersion === 0 || deploy ? '–' : `v${latestVersion}`),
    },
    { label: t('column.changed'), cell: ({ updatedAt }) => <Age at={updatedAt} /> },
  ];
}
