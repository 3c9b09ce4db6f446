import type { Route } from '../../../../protocol/schemas/traffic/route.ts';
import { mainUrl } from '../../../../protocol/stacks/main-url.ts';
import { formatRoute } from '../../../../protocol/traffic/route-syntax.ts';
import { linkTo } from '../../../store/link.ts';
import { useList } from '../../../store/resource.ts';
import { t } from '../../../text/text.ts';
import { Empty, Panel } from '../../../ui/panel.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';
import { type Column, Table } from '../../../ui/table.tsx';
import { AddRouteButton } from './add-route-button.tsx';
import { formatLatency, formatRate, POLL_MS } from './display.ts';
import { RouteActions } from './route-actions.tsx';
import { RouteMarks, RouteWarnings } from './route-marks.tsx';
import { MissingHosts, RouteStatus } from './route-status.tsx';
import { RouteUrl } from './route-url.tsx';

const idOf = ({ id }: Route): string => id;

/** Lists the routes of all apps, with their traffic. */
export function RoutesPanel() {
  const result = useList('listRoutes', { query: { stats: true }, pollMs: POLL_MS, keyOf: idOf });
  return (
    <ResourceView of={result}>
      {(routes) => (
        <div class="column">
          <RouteWarnings routes={routes} />
          <MissingHosts routes={routes} />
          <Panel title={t('network.tab.routes')} isFlush actions={<AddRouteButton />}>
            {routes.length === 0 ? (
              <Empty title={t('route.none')}>{t('route.noneDescription')}</Empty>
            ) : (
              <Table caption={t('network.tab.routes')} columns={columns()} items={routes} keyOf={idOf} />
            )}
          </Panel>
        </div>
      )}
    </ResourceView>
  );
}

/** Shows a route's URL, above a link to the route's own screen. */
function RouteCell({ route }: { readonly route: Route }) {
  const url = mainUrl(route);
  return (
    <div>
      {url !== undefined && <RouteUrl route={route} url={url} />}
      <p class="muted small wrap">
        {formatRoute(route)} · {route.internal === true && `${t('network.internal')} · `}
        {route.default === true && `${t('route.isDefault')} · `}
        <a href={linkTo(['network', route.stack, route.app, route.id])}>{t('column.detail')}</a>
      </p>
      <RouteMarks route={route} />
    </div>
  );
}

const appColumn = (): Column<Route> => ({
  label: t('app.one'),
  cell: ({ stack, app }) => <a href={linkTo(['apps', stack, app], { tab: 'network' })}>{`${stack}/${app}`}</a>,
});

const columns = (): readonly Column<Route>[] => [
  { label: t('route.one'), cell: (route) => <RouteCell route={route} /> },
  appColumn(),
  { label: t('endpoint.many'), cell: (route) => <RouteStatus route={route} /> },
  { label: t('route.requests'), isNumber: true, cell: ({ stats }) => formatRate(stats?.requestsPerSecond) },
  { label: t('route.errors'), isNumber: true, cell: ({ stats }) => formatRate(stats?.errorsPerSecond) },
  { label: t('route.p99'), isNumber: true, cell: ({ stats }) => formatLatency(stats?.latencyMs?.p99) },
  { label: t('column.actions'), isActions: true, cell: (route) => <RouteActions route={route} /> },
];
