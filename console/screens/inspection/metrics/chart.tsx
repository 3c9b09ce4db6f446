import { useEffect, useRef } from 'preact/hooks';
import uPlot from 'uplot';
import 'uplot/dist/uPlot.min.css';
import { language, t } from '../../../text/text.ts';
import { colourOf, onThemeChange } from '../../../ui/colour-of.ts';
import { chooseRange, formatTime, type Range } from './range-choice.tsx';
import type { ChartColumns } from './series-of.ts';

export interface ChartProps {
  readonly columns: ChartColumns;
  readonly labels: readonly string[];
  readonly format: (value: number) => string;
  /** Uses powers of two for the ticks of the y-axis. */
  readonly isBytes: boolean;
  /** A text alternative for screen readers. */
  readonly description: string;
  readonly range: Range;
  /** A limit, drawn as a horizontal line. */
  readonly limit?: { readonly value: number; readonly label: string };
  /** Points in time, newest first, drawn as labelled vertical lines. */
  readonly marks?: readonly { readonly atMs: number; readonly label: string }[];
}

const HEIGHT_PX = 180;
/** Lines also differ in their dash pattern, so that colour is not the only cue. */
const colours = ['--accent', '--warn', '--ok', '--ansi-5', '--idle', '--text'] as const;
const dashes = [[], [6, 3], [2, 2], [10, 4, 2, 4], [14, 4], [4, 8]] as const;
const binary = Array.from({ length: 50 }, (_, power) => 2 ** power);
/** 0.1, 0.2, 0.5, 1 and so on. */
const decimal = Array.from(
  { length: 24 },
  (_, index) => ([1, 2, 5][index % 3] ?? 1) * 10 ** (Math.floor(index / 3) - 1),
);
const LIMIT_DASH = [2, 4];

/** A time series chart drawn by uPlot. The legend follows the pointer. Dragging chooses the range of the whole page. */
export function Chart(props: ChartProps) {
  const { columns, description, labels, limit } = props;
  const element = useRef<HTMLDivElement>(null);
  const plot = useRef<uPlot | undefined>(undefined);
  const latest = useRef(props);
  latest.current = props;
  const shape = `${labels.join()} ${limit?.label} ${language.value}`;
  useEffect(() => {
    const { current } = element;
    if (current === null) return;
    const made = new uPlot(optionsOf(latest, current.clientWidth), dataOf(latest.current), current);
    plot.current = made;
    const observer = new ResizeObserver(() => made.setSize({ width: current.clientWidth, height: HEIGHT_PX }));
    observer.observe(current);
    const end = onThemeChange(() => made.redraw());
    return () => {
      observer.disconnect();
      end();
      made.destroy();
    };
  }, [shape]);
  useEffect(() => {
    plot.current?.setData(dataOf(latest.current));
  }, [columns]);
  return (
    <figure class="chart">
      <figcaption class="visually-hidden">{description}</figcaption>
      <div ref={element} aria-hidden="true" />
    </figure>
  );
}

function dataOf({ columns, limit }: ChartProps): uPlot.AlignedData {
  const all = limit === undefined ? columns : [...columns, columns[0].map(() => limit.value)];
  return all.map((column) => [...column]) as uPlot.AlignedData;
}

type Latest = { readonly current: ChartProps };

function optionsOf(latest: Latest, width: number): uPlot.Options {
  const { labels, limit, isBytes } = latest.current;
  const text = (): string => colourOf('--muted');
  const font = `11px ${getComputedStyle(document.body).fontFamily}`;
  const axis = { font, stroke: text, grid: { stroke: () => colourOf('--line'), width: 1 }, ticks: { show: false } };
  const format = (value: number | null): string => (value === null ? '–' : latest.current.format(value));
  const line = (label: string, token: string, dash: readonly number[]): uPlot.Series => ({
    label,
    stroke: () => colourOf(token),
    width: 1.5,
    dash: [...dash],
    spanGaps: false,
    points: { show: false, size: 4, filter: isolatedPoints },
    value: (_, value) => format(value),
  });
  return {
    width,
    height: HEIGHT_PX,
    hooks: { draw: [(plot) => drawMarks(plot, latest.current)], setSelect: [zoom] },
    legend: { live: true },
    cursor: { points: { size: 6 }, drag: { setScale: false, dist: 8 } },
    scales: {
      x: { range: () => [latest.current.range.sinceMs / 1_000, latest.current.range.untilMs / 1_000] },
      // The axis spans at least one millicore or one byte. A smaller range would show noise and unlabelled ticks.
      y: { range: (_, __, max) => [0, Math.max(1, max * 1.1)] },
    },
    axes: [
      { ...axis, size: 30, space: 70, grid: { show: false }, values: clockValues },
      { ...axis, size: 72, incrs: isBytes ? binary : decimal, values: (_, values) => values.map(format) },
    ],
    series: [
      {
        label: t('time.from'),
        value: (_, atS) => (atS === null ? '–' : formatTime(atS * 1_000)),
      },
      ...labels.map((label, index) => ({
        ...line(label, colours[index] ?? '--text', dashes[index] ?? []),
        ...(index === 0 && { fill: () => colourOf('--chart-fill') }),
      })),
      ...(limit === undefined ? [] : [line(limit.label, '--bad', LIMIT_DASH)]),
    ],
  };
}

/** Draws each mark as a dashed line, with its label on the left. A label that would overlap a newer one is left out. */
function drawMarks(plot: uPlot, { marks = [] }: ChartProps): void {
  const { ctx, bbox } = plot;
  const gap = 4 * uPlot.pxRatio;
  let freeUntil = Infinity;
  ctx.save();
  ctx.fillStyle = colourOf('--muted');
  ctx.textAlign = 'right';
  ctx.textBaseline = 'bottom';
  for (const { atMs, label } of marks) {
    const x = Math.round(plot.valToPos(atMs / 1_000, 'x', true));
    if (x < bbox.left || x > bbox.left + bbox.width) continue;
    for (let y = 0; y < bbox.height; y += 2 * gap) ctx.fillRect(x, bbox.top + y, uPlot.pxRatio, gap);
    if (x > freeUntil) continue;
    ctx.fillText(label, x, bbox.top);
    freeUntil = x - ctx.measureText(label).width - gap;
  }
  ctx.restore();
}

function zoom(plot: uPlot): void {
  const { left, width } = plot.select;
  plot.setSelect({ left: 0, top: 0, width: 0, height: 0 }, false);
  if (width > 0) chooseRange(1_000 * plot.posToVal(left, 'x'), 1_000 * plot.posToVal(left + width, 'x'));
}

/** A point between two gaps has no line, so it is drawn as a dot. */
function isolatedPoints(plot: uPlot, series: number): number[] {
  const isSet = (index: number) => typeof plot.data[series]?.[index] === 'number';
  return [...plot.data[0].keys()].filter((index) => isSet(index) && !isSet(index - 1) && !isSet(index + 1));
}

/** Labels midnight with the date, and other ticks with the time. */
const clockValues = (_: uPlot, values: readonly number[]): string[] =>
  values.map((atS) => {
    const at = new Date(atS * 1_000);
    const time = at.toTimeString().slice(0, atS % 60 === 0 ? 5 : 8);
    return time === '00:00' ? at.toLocaleDateString(language.peek(), { month: 'short', day: 'numeric' }) : time;
  });
