import type { Container } from '../../../../protocol/schemas/foundation/host.ts';
import type { UsageHistory } from '../../../../protocol/schemas/inspection/usage.ts';
import { formatBytes, formatCores } from '../../../../protocol/units.ts';
import { type ResourceState, useItem } from '../../../store/resource.ts';
import { chartText } from '../../../text/chart-text.ts';
import { chosenContainer } from '../../workloads/containers/extra-containers.tsx';
import '../../../style/charts.css';
import type { MessageKey } from '../../../text/messages.ts';
import { t } from '../../../text/text.ts';
import { Empty, Panel } from '../../../ui/panel.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';
import { type Column, Table } from '../../../ui/table.tsx';
import { Chart, type ChartProps } from './chart.tsx';
import { chosenRange, Limitations, type Range, RangeChoice } from './range-choice.tsx';
import { type Measure, type Summary, seriesOf, summaryOf } from './series-of.ts';

interface MetricsViewProps {
  readonly result: ResourceState<UsageHistory>;
  readonly range: Range;
  /** Drawn as a line in the memory chart, unless it is omitted or 0. */
  readonly memoryLimitBytes?: number;
}

const perSecond = (bytes: number): string => `${formatBytes(Math.round(bytes))}/s`;
const bytes = (value: number): string => formatBytes(Math.round(value));

interface ChartKind {
  readonly title: MessageKey;
  readonly format: (value: number) => string;
  readonly lines: readonly { readonly measure: Measure; readonly label: MessageKey }[];
}

const kinds: readonly ChartKind[] = [
  { title: 'capacity.cpu', format: formatCores, lines: [{ measure: 'cpuMilli', label: 'metrics.cores' }] },
  {
    title: 'capacity.memory',
    format: bytes,
    lines: [
      { measure: 'memoryBytes', label: 'metrics.used' },
      { measure: 'memoryPeakBytes', label: 'metrics.peak' },
    ],
  },
  {
    title: 'metrics.network',
    format: perSecond,
    lines: [
      { measure: 'receivedBytesPerS', label: 'metrics.received' },
      { measure: 'sentBytesPerS', label: 'metrics.sent' },
    ],
  },
  {
    title: 'metrics.disk',
    format: perSecond,
    lines: [
      { measure: 'readBytesPerS', label: 'metrics.read' },
      { measure: 'writtenBytesPerS', label: 'metrics.written' },
    ],
  },
];

/** Shows the usage of a host. */
export function HostMetrics({ hostId }: { readonly hostId: string }) {
  const range = chosenRange();
  const result = useItem('getHostMetrics', {
    params: { host: hostId },
    query: range.query,
    pollMs: range.pollMs,
  });
  return <MetricsView result={result} range={range} />;
}

/** Shows the usage of a container, with its memory limit. */
export function ContainerMetrics({ container }: { readonly container: Container }) {
  const range = chosenRange();
  const result = useItem('getContainerMetrics', {
    params: { container: container.id },
    query: { ...range.query, container: chosenContainer() },
    pollMs: range.pollMs,
  });
  return (
    <MetricsView
      result={result}
      range={range}
      memoryLimitBytes={chosenContainer() === undefined ? (container.memoryLimitBytes ?? 0) : 0}
    />
  );
}

/** Shows a usage history as charts and as a table. */
function MetricsView({ result, range, memoryLimitBytes = 0 }: MetricsViewProps) {
  return (
    <div class="column">
      <RangeChoice range={range} />
      <ResourceView of={result}>
        {(history) =>
          history.atMs.length === 0 ? (
            <Empty title={t('metrics.none')}>{chartText('none')}</Empty>
          ) : (
            <>
              <Limitations availableFromMs={history.availableFromMs} />
              <UsageCharts history={history} range={range} memoryLimitBytes={memoryLimitBytes} />
              <Numbers history={history} />
            </>
          )
        }
      </ResourceView>
    </div>
  );
}

interface UsageChartsProps extends Omit<MetricsViewProps, 'result'>, Pick<ChartProps, 'marks'> {
  readonly history: UsageHistory;
}

/** Shows charts of CPU, memory, network and disk usage. */
export function UsageCharts({ history, range, memoryLimitBytes = 0, marks = [] }: UsageChartsProps) {
  return (
    <div class="chart-grid">
      {kinds.map((kind) => (
        <Panel key={kind.title} title={t(kind.title)}>
          <Chart
            columns={seriesOf(
              history,
              kind.lines.map(({ measure }) => measure),
            )}
            labels={kind.lines.map(({ label }) => t(label))}
            format={kind.format}
            isBytes={kind.title !== 'capacity.cpu'}
            description={describe(kind, history)}
            marks={marks}
            range={range}
            {...(kind.title === 'capacity.memory' && memoryLimitBytes > 0
              ? { limit: { value: memoryLimitBytes, label: t('metrics.limit') } }
              : {})}
          />
        </Panel>
      ))}
    </div>
  );
}

/** Describes a chart for screen readers. */
function describe({ title, lines, format }: ChartKind, history: UsageHistory): string {
  const parts = lines.map(({ measure, label }) => {
    const summary = summaryOf(history[measure]);
    if (summary === undefined) return t(label);
    const { now, mean, max } = summary;
    return t('metrics.description', { label: t(label), now: format(now), mean: format(mean), max: format(max) });
  });
  return `${t(title)}: ${parts.join('; ')}`;
}

interface NumbersRow {
  readonly name: string;
  readonly format: (value: number) => string;
  readonly summary: Summary;
}

/** Shows the current, average and maximum value of each metric. */
function Numbers({ history }: { readonly history: UsageHistory }) {
  const rows = kinds.flatMap(({ title, lines, format }) =>
    lines.flatMap(({ measure, label }): readonly NumbersRow[] => {
      const summary = summaryOf(history[measure]);
      return summary === undefined ? [] : [{ name: `${t(title)}, ${t(label)}`, format, summary }];
    }),
  );
  const column = (label: MessageKey, pick: keyof Summary): Column<NumbersRow> => ({
    label: t(label),
    isNumber: true,
    cell: ({ format, summary }) => format(summary[pick]),
  });
  const columns: readonly Column<NumbersRow>[] = [
    { label: t('metrics.measure'), cell: ({ name }) => name },
    column('metrics.now', 'now'),
    column('metrics.mean', 'mean'),
    column('metrics.max', 'max'),
  ];
  return (
    <Panel title={t('metrics.numbers')} isFlush>
      <Table caption={t('metrics.numbers')} columns={columns} items={rows} keyOf={({ name }) => name} />
    </Panel>
  );
}
