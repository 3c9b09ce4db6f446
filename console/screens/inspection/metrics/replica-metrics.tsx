import type { Container } from '../../../../protocol/schemas/foundation/host.ts';
import { containerSpanMs, type UsageHistory } from '../../../../protocol/schemas/inspection/usage.ts';
import { formatBytes, formatCores } from '../../../../protocol/units.ts';
import { nowMs } from '../../../store/clock.ts';
import { linkTo } from '../../../store/link.ts';
import { useEach } from '../../../store/resource.ts';
import { chartText } from '../../../text/chart-text.ts';
import '../../../style/charts.css';
import type { MessageKey } from '../../../text/messages.ts';
import { t } from '../../../text/text.ts';
import { Panel } from '../../../ui/panel.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';
import { type Column, Table } from '../../../ui/table.tsx';
import { alignHistories, sumHistories } from './align-histories.ts';
import { Chart } from './chart.tsx';
import { chosenRange, type Range } from './range-choice.tsx';
import { type Measure, type Summary, summaryOf } from './series-of.ts';

/** With more replicas than this, only the table is shown. */
const LINES_MAX = 6;
/** Each replica needs its own request. */
const REPLICAS_MAX = 64;
/** The polling interval is multiplied by the number of groups of this many replicas. */
const READ_AT_ONCE = 8;

interface Replica {
  readonly container: Container;
  readonly history: UsageHistory;
}

interface Kind {
  readonly measure: Measure;
  readonly title: MessageKey;
  readonly format: (value: number) => string;
}

const cpu: Kind = { measure: 'cpuMilli', title: 'capacity.cpu', format: formatCores };
const memory: Kind = {
  measure: 'memoryBytes',
  title: 'capacity.memory',
  format: (value) => formatBytes(Math.round(value)),
};

const order = (a: Container, b: Container): number => a.replica - b.replica || (a.name < b.name ? -1 : 1);

/** Shows the CPU and memory usage of an app's replicas as charts and as a table. */
export function ReplicaMetrics({ containers }: { readonly containers: readonly Container[] }) {
  const range = chosenRange();
  // Containers keep only a day. The app's total covers longer ranges.
  const isKept = nowMs.peek() - range.sinceMs <= containerSpanMs;
  const shown = isKept ? containers.toSorted(order).slice(0, REPLICAS_MAX) : [];
  const result = useEach(
    'getContainerMetrics',
    shown.map(({ id }) => ({ params: { container: id }, query: range.query })),
    { pollMs: range.pollMs * Math.max(1, Math.ceil(shown.length / READ_AT_ONCE)) },
  );
  if (shown.length === 0) return null;
  return (
    <div class="column">
      <ResourceView of={result}>
        {(histories) => {
          const replicas = shown.flatMap((container, index): readonly Replica[] => {
            const history = histories[index];
            return history === undefined || history.atMs.length === 0 ? [] : [{ container, history }];
          });
          if (replicas.length === 0) return null;
          return (
            <>
              <h2>{chartText('replicas')}</h2>
              <p class="muted small">
                {t('metrics.replicas')}
                {shown.length < containers.length &&
                  ` ${t('metrics.firstOf', { shown: shown.length, all: containers.length })}`}
                {replicas.length < shown.length && ` ${t('metrics.noData', { count: shown.length - replicas.length })}`}
              </p>
              {replicas.length > 1 && replicas.length <= LINES_MAX && (
                <div class="chart-grid">
                  {[cpu, memory].map((kind) => (
                    <Panel key={kind.title} title={`${t(kind.title)}${chartText('byReplica')}`}>
                      <ReplicasChart kind={kind} replicas={replicas} range={range} />
                    </Panel>
                  ))}
                </div>
              )}
              <Numbers replicas={replicas} />
            </>
          );
        }}
      </ResourceView>
    </div>
  );
}

interface ReplicasChartProps {
  readonly kind: Kind;
  readonly replicas: readonly Replica[];
  readonly range: Range;
}

function ReplicasChart({ kind: { measure, title, format }, replicas, range }: ReplicasChartProps) {
  const histories = replicas.map(({ history }) => history);
  const limits = replicas.map(({ container }) => container.memoryLimitBytes ?? Infinity);
  const limit = commonOf(limits);
  const description = rowsOf(replicas)
    .filter((row) => row.container !== undefined)
    .map((row) => describe(row.name, row[measure === 'cpuMilli' ? 'cpu' : 'memory'], format));
  return (
    <Chart
      columns={alignHistories(histories, measure)}
      labels={replicas.map(({ container }) => container.name)}
      format={format}
      isBytes={measure === 'memoryBytes'}
      description={`${t(title)}: ${description.join('; ')}`}
      range={range}
      {...(measure === 'memoryBytes' && limit > 0 && limit < Infinity
        ? { limit: { value: limit, label: t('metrics.limit') } }
        : {})}
    />
  );
}

/** Returns the value that all items share, or 0 if they differ, as they can during a rollout. */
const commonOf = ([first = 0, ...others]: readonly number[]): number =>
  others.every((one) => one === first) ? first : 0;

const describe = (label: string, { now, mean, max }: Summary, format: Kind['format']): string =>
  t('metrics.description', { label, now: format(now), mean: format(mean), max: format(max) });

interface Row {
  readonly name: string;
  /** Omitted in the row for the total. */
  readonly container?: Container;
  readonly cpu: Summary;
  readonly memory: Summary;
}

const nothing: Summary = { now: 0, mean: 0, max: 0 };

/** Returns one row per replica, preceded by the total if there are several. */
function rowsOf(replicas: readonly Replica[]): readonly Row[] {
  const histories = replicas.map(({ history }) => history);
  const sumOf = (measure: Measure): Summary =>
    summaryOf((sumHistories(histories, measure)[1] ?? []).filter((value) => value !== null)) ?? nothing;
  const all: Row = { name: t('metrics.all'), cpu: sumOf('cpuMilli'), memory: sumOf('memoryBytes') };
  const each = replicas.map(({ container, history }): Row => {
    const [cpuUsed = nothing, memoryUsed = nothing] = [summaryOf(history.cpuMilli), summaryOf(history.memoryBytes)];
    return { name: container.name, container, cpu: cpuUsed, memory: memoryUsed };
  });
  return replicas.length === 1 ? each : [all, ...each];
}

function Numbers({ replicas }: { readonly replicas: readonly Replica[] }) {
  const column = (kind: Kind, of: 'cpu' | 'memory', label: MessageKey, pick: keyof Summary): Column<Row> => ({
    label: `${t(kind.title)}, ${t(label)}`,
    isNumber: true,
    cell: (row) => kind.format(row[of][pick]),
  });
  const columns: readonly Column<Row>[] = [
    {
      label: t('column.replica'),
      cell: ({ name, container }) =>
        container === undefined ? (
          <strong>{name}</strong>
        ) : (
          <a class="wrap" href={linkTo(['containers', container.id, 'metrics'])}>
            {name}
          </a>
        ),
    },
    {
      label: t('host.one'),
      cell: ({ container }) =>
        container === undefined ? '–' : <a href={linkTo(['hosts', container.hostId])}>{container.hostName}</a>,
    },
    column(cpu, 'cpu', 'metrics.now', 'now'),
    column(cpu, 'cpu', 'metrics.mean', 'mean'),
    column(cpu, 'cpu', 'metrics.max', 'max'),
    column(memory, 'memory', 'metrics.now', 'now'),
    column(memory, 'memory', 'metrics.mean', 'mean'),
    column(memory, 'memory', 'metrics.max', 'max'),
  ];
  return (
    <Panel title={t('metrics.numbers')} isFlush>
      <Table
        caption={t('metrics.numbers')}
        columns={columns}
        items={rowsOf(replicas)}
        keyOf={({ container }) => container?.id ?? ''}
      />
    </Panel>
  );
}
