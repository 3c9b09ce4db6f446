import type { Stack } from '../../../../protocol/schemas/stacks/stack.ts';
import { formatBytes, formatCores } from '../../../../protocol/units.ts';
import { isJob } from '../../../../protocol/workloads/run-state.ts';
import { useEach } from '../../../store/resource.ts';
import '../../../style/charts.css';
import { chartText } from '../../../text/chart-text.ts';
import { stackPageText as text } from '../../../text/stack-page-text.ts';
import { t } from '../../../text/text.ts';
import { Empty, Panel } from '../../../ui/panel.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';
import { formatLatency, formatRate } from '../../traffic/network/display.ts';
import { alignHistories } from './align-histories.ts';
import { Chart, type ChartProps } from './chart.tsx';
import { chosenRange, Limitations, RangeChoice } from './range-choice.tsx';
import { type History, summaryOf } from './series-of.ts';

/** A chart has this many colours. */
const LINES_MAX = 6;
/** Each app needs its own requests. */
const APPS_MAX = 24;

/** Shows the requests and the usage of a stack, with one line for each app and a mark for each deploy. */
export function StackMetrics({ stack: { name: stack, apps, deploys = [] } }: { readonly stack: Stack }) {
  const range = chosenRange();
  const running = apps.filter((app) => !isJob(app));
  const all = running.slice(0, APPS_MAX).map(({ name }) => name);
  const routed = all.filter((_, index) => running[index]?.urls.some((url) => url.startsWith('http')));
  const requestsOf = (apps: readonly string[]) => apps.map((app) => ({ params: { stack, app }, query: range.query }));
  const polling = { pollMs: range.pollMs * Math.max(1, Math.ceil(all.length / LINES_MAX)) };
  const usage = useEach('getAppMetrics', requestsOf(all), polling);
  const traffic = useEach('getAppRequests', requestsOf(routed), polling);
  const marks = deploys
    .filter(({ apps: changed }) => changed?.length)
    .map(({ number, createdAt }) => ({ atMs: Date.parse(createdAt), label: `#${number}` }))
    .filter(({ atMs }) => atMs > range.sinceMs);
  const ofTraffic = { range, marks, names: routed, histories: traffic.value ?? [] };
  const ofUsage = { range, marks, names: all, histories: usage.value?.map((each) => each?.history) ?? [] };
  const results = [...(usage.value ?? []), ...(traffic.value ?? [])];
  const hasData = [...ofTraffic.histories, ...ofUsage.histories].some((history) => history?.atMs.length);
  return (
    <>
      <RangeChoice range={range} />
      <Limitations missing={[...new Set(results.flatMap((each) => each?.missing ?? []))]} />
      {results.includes(undefined) && (
        <p class="note">{t('metrics.noData', { count: results.filter((each) => !each).length })}</p>
      )}
      <ResourceView of={{ value: usage.value, problem: usage.problem ?? traffic.problem }}>
        {() =>
          hasData ? (
            <div class="chart-grid stack-charts">
              <ByApp {...ofTraffic} title={chartText('rate')} measure="requestsPerS" format={formatRate} />
              <ByApp {...ofTraffic} title={text('errorRate')} measure="errorsPerS" format={formatRate} />
              <ByApp {...ofTraffic} title={text('latency')} measure="p95Ms" format={formatLatency} />
              <ByApp {...ofUsage} title={t('capacity.cpu')} measure="cpuMilli" format={formatCores} />
              <ByApp {...ofUsage} title={t('capacity.memory')} measure="memoryBytes" format={formatMemory} />
            </div>
          ) : (
            <Empty icon="chart" title={t('metrics.none')}>
              {chartText('none')}
            </Empty>
          )
        }
      </ResourceView>
      {all.length > LINES_MAX && (
        <p class="small muted">
          {text('topApps', { count: LINES_MAX })} {running.length > APPS_MAX && text('firstApps', { count: APPS_MAX })}
        </p>
      )}
    </>
  );
}

const formatMemory = (value: number): string => formatBytes(Math.round(value));

interface ByAppProps<Name extends string> extends Pick<ChartProps, 'format' | 'range' | 'marks'> {
  readonly title: string;
  readonly measure: Name;
  readonly names: readonly string[];
  readonly histories: readonly (History<NoInfer<Name>> | undefined)[];
}

function ByApp<Name extends string>({ title, measure, names, histories, ...chart }: ByAppProps<Name>) {
  const all = names.flatMap((name, index) => {
    const history = histories[index];
    const values: readonly (number | null)[] = history?.[measure] ?? [];
    const summary = summaryOf(values.filter((value) => value !== null));
    return history && summary ? { name, history, ...summary } : [];
  });
  const highest = all.toSorted((a, b) => b.max - a.max).slice(0, LINES_MAX);
  const lines = all.filter((line) => highest.includes(line));
  if (lines.length === 0) return null;
  return (
    <Panel title={title}>
      <Chart
        {...chart}
        columns={alignHistories(
          lines.map(({ history }) => history),
          measure,
        )}
        labels={lines.map(({ name }) => name)}
        isBytes={measure === 'memoryBytes'}
        description={`${title}: ${lines.map(({ name, now }) => `${name} ${chart.format(now)}`).join(', ')}`}
      />
    </Panel>
  );
}
