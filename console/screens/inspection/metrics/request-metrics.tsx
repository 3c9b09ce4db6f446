import type { Route } from '../../../../protocol/schemas/traffic/route.ts';
import type { PathTraffic, TrafficHistory } from '../../../../protocol/schemas/traffic/traffic.ts';
import { formatRoute } from '../../../../protocol/traffic/route-syntax.ts';
import '../../../style/charts.css';
import type { AppName } from '../../../store/lists.ts';
import { useItem } from '../../../store/resource.ts';
import { chartText } from '../../../text/chart-text.ts';
import { Empty, Panel } from '../../../ui/panel.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';
import { type Column, Table } from '../../../ui/table.tsx';
import { formatLatency, formatRate } from '../../traffic/network/display.ts';
import { Chart, type ChartProps } from './chart.tsx';
import { chosenRange, formatTime, Limitations, RangeChoice } from './range-choice.tsx';
import { seriesOf } from './series-of.ts';

const percentiles = ['p50', 'p95', 'p99'] as const;

interface RequestMetricsProps extends Pick<ChartProps, 'marks'> {
  readonly app: AppName;
  readonly routes: readonly Route[];
  /** Shows only this route. */
  readonly routeId?: string;
}

/** Shows the history of one route's requests, with a choice of the range. */
export const RouteMetrics = ({ route }: { readonly route: Route }) => (
  <div class="column">
    <RangeChoice range={chosenRange()} />
    <RequestMetrics app={route} routes={[route]} routeId={route.id} />
  </div>
);

/** Shows charts of requests, errors and latency, and the slowest and most failing paths. An app without any shows nothing. */
export function RequestMetrics({ app: { stack, app }, routes, routeId, marks = [] }: RequestMetricsProps) {
  const range = chosenRange();
  const query = { ...range.query, route: routeId };
  const result = useItem('getAppRequests', { params: { stack, app }, query, pollMs: range.pollMs });
  if (!routes.some(({ protocol }) => protocol === 'http') && !result.value?.total.requests) return null;
  const charts = (history: TrafficHistory) => {
    const { total } = history;
    const counts = `${chartText('requests')}: ${total.requests}, ${chartText('errors')}: ${total.errors}`;
    const latencies = percentiles
      .map((name) => `${name}: ${formatLatency(total[`${name}Ms`] ?? undefined)}`)
      .join(', ');
    const shared = { isBytes: false, range, marks };
    return (
      <div class="chart-grid">
        <Panel title={chartText('rate')}>
          <Chart
            {...shared}
            columns={seriesOf(history, ['requestsPerS', 'errorsPerS'])}
            labels={[chartText('requests'), chartText('errors')]}
            format={formatRate}
            description={chartText('rate')}
          />
          <p class="muted small">{counts}</p>
        </Panel>
        <Panel title={chartText('latency')}>
          <Chart
            {...shared}
            columns={seriesOf(history, ['p50Ms', 'p95Ms', 'p99Ms'])}
            labels={percentiles}
            format={formatLatency}
            description={chartText('latency')}
          />
          <p class="muted small">{latencies}</p>
        </Panel>
      </div>
    );
  };
  return (
    <ResourceView of={result}>
      {(history) => (
        <>
          <Limitations {...history} />
          {history.atMs.length === 0 ? <Empty title={chartText('noRequests')} /> : charts(history)}
          {history.paths.slowest.length > 0 && <Paths paths={history.paths} routes={routes} />}
        </>
      )}
    </ResourceView>
  );
}

function Paths({ paths, routes }: Pick<TrafficHistory, 'paths'> & Pick<RequestMetricsProps, 'routes'>) {
  const hasSeveral = new Set([...routes.map(({ id }) => id), ...paths.slowest.map(({ routeId }) => routeId)]).size > 1;
  const pathCell = ({ path, routeId }: PathTraffic) => {
    const route = routes.find(({ id }) => id === routeId);
    return (
      <>
        <code class="wrap">{path}</code>
        {hasSeveral && <div class="muted small">{route ? formatRoute(route) : chartText('deletedRoute')}</div>}
      </>
    );
  };
  const columns: readonly Column<PathTraffic>[] = [
    { label: chartText('path'), cell: pathCell },
    { label: chartText('requests'), isNumber: true, cell: ({ requests }) => requests },
    { label: chartText('errors'), isNumber: true, cell: ({ errors }) => errors },
    { label: chartText('mean'), isNumber: true, cell: ({ meanMs }) => formatLatency(meanMs) },
    { label: chartText('max'), isNumber: true, cell: ({ maxMs }) => formatLatency(maxMs) },
  ];
  return (
    <>
      <div class="chart-grid">
        {(['slowest', 'failing'] as const).map((list) => (
          <Panel key={list} title={chartText(list)} isFlush>
            {paths[list].length === 0 ? (
              <Empty title={chartText('noErrors')} />
            ) : (
              <Table
                caption={chartText(list)}
                columns={columns}
                items={paths[list]}
                keyOf={({ routeId, path }) => routeId + path}
              />
            )}
          </Panel>
        ))}
      </div>
      <p class="muted small">{`${chartText('pathHours')} ${formatTime(paths.sinceMs)} – ${formatTime(paths.untilMs)}`}</p>
    </>
  );
}
