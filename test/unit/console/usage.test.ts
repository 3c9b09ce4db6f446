import { describe, expect, it } from 'vitest';
import { sparkPath } from '../../../console/format/spark-path.ts';
import { alignHistories, sumHistories } from '../../../console/screens/inspection/metrics/align-histories.ts';
import { seriesOf, summaryOf } from '../../../console/screens/inspection/metrics/series-of.ts';
import { appendSample, backfill, RECENT_SAMPLES } from '../../../console/store/recent-usage.ts';
import type { HostId } from '../../../protocol/ids.ts';
import type { Usage, UsageHistory } from '../../../protocol/schemas/inspection/usage.ts';
import { splitCommand } from '../../../protocol/workloads/split-command.ts';

describe('sparkline', () => {
  const box = { slots: 5, max: 10, width: 40, height: 20 };
  it.each<{ name: string; values: (number | undefined)[]; expected: string }>([
    { name: 'a full line', values: [0, 5, 10, 5, 0], expected: 'M0 20L10 10L20 0L30 10L40 20' },
    { name: 'a short line is aligned to the right', values: [5, 10], expected: 'M30 10L40 0' },
    { name: 'a gap breaks it', values: [1, undefined, 10, 5], expected: 'M10 18M30 0L40 10' },
    { name: 'more values than slots', values: [9, 9, 0, 0, 0, 0, 10], expected: 'M0 20L10 20L20 20L30 20L40 0' },
    { name: 'values above the maximum are clamped', values: [50], expected: 'M40 0' },
    { name: 'nothing', values: [], expected: '' },
  ])('$name', ({ values, expected }) => expect(sparkPath(values, box)).toBe(expected));

  it('draws a line at the bottom when the maximum is 0', () => {
    expect(sparkPath([0, 0], { ...box, max: 0 })).toBe('M30 20L40 20');
  });
});

it('a chart has a gap where samples are too far apart', () => {
  const history = {
    stepMs: 5_000,
    atMs: [0, 5_000, 10_200, 60_000],
    cpuMilli: [1, 2, 3, 4],
    memoryBytes: [10, 20, 30, 40],
    receivedBytesPerS: [],
    sentBytesPerS: [],
    readBytesPerS: [],
    writtenBytesPerS: [],
  };
  expect(seriesOf(history, ['cpuMilli', 'memoryBytes'])).toEqual([
    [0, 5, 10.2, 15.2, 60],
    [1, 2, 3, null, 4],
    [10, 20, 30, null, 40],
  ]);
});

/** Checks that replicas share one time axis, although their hosts sample at different times. */
describe('combined histories', () => {
  const history = (...points: readonly (readonly [atMs: number, cpuMilli: number])[]): UsageHistory => ({
    stepMs: 5_000,
    atMs: points.map(([atMs]) => atMs),
    cpuMilli: points.map(([, cpuMilli]) => cpuMilli),
    memoryBytes: [],
    receivedBytesPerS: [],
    sentBytesPerS: [],
    readBytesPerS: [],
    writtenBytesPerS: [],
  });
  const even = history([0, 1], [5_000, 2], [10_000, 3], [15_000, 4], [20_000, 5]);
  it.each<{ name: string; histories: UsageHistory[]; lines: object; sum: object }>([
    { name: 'none', histories: [], lines: [[]], sum: [[], []] },
    { name: 'nothing measured', histories: [history()], lines: [[], []], sum: [[], []] },
    {
      name: 'different sample times, with one skipped slot',
      histories: [even, history([4_900, 10], [10_100, 20], [14_900, 30], [20_100, 40])],
      lines: [
        [0, 5, 10, 15, 20],
        [1, 2, 3, 4, 5],
        [10, 10, 30, 30, 40],
      ],
      sum: [
        [0, 5, 10, 15, 20],
        [11, 12, 33, 34, 45],
      ],
    },
    {
      name: 'one started later, and its newest sample is pending',
      histories: [even, history([10_000, 10], [15_000, 20])],
      lines: [
        [0, 5, 10, 15, 20],
        [1, 2, 3, 4, 5],
        [null, null, 10, 20, null],
      ],
      sum: [
        [0, 5, 10, 15],
        [1, 2, 13, 24],
      ],
    },
    {
      name: 'one was removed, followed by a gap',
      histories: [history([0, 10]), history([20_000, 5], [25_000, 6])],
      lines: [
        [0, 5, 10, 15, 20, 25],
        [10, null, null, null, null, null],
        [null, null, null, null, 5, 6],
      ],
      sum: [
        [0, 5, 10, 15, 20, 25],
        [10, null, null, null, 5, 6],
      ],
    },
  ])('$name', ({ histories, lines, sum }) => {
    expect(alignHistories(histories, 'cpuMilli')).toEqual(lines);
    expect(sumHistories(histories, 'cpuMilli')).toEqual(sum);
  });
});

it('a summary has the latest, mean and maximum value', () => {
  expect(summaryOf([1, 5, 3])).toEqual({ now: 3, mean: 3, max: 5 });
  expect(summaryOf([])).toBeUndefined();
});

it('recent usage grows by one sample per poll, with gaps, up to five minutes', () => {
  const usage = (...ids: readonly string[]): Usage => ({
    hosts: ids.map((id, index) => ({ ...point, hostId: id as HostId, hostName: id, cpuMilli: index })),
    containers: [],
    missing: [],
  });
  let series = appendSample(new Map(), usage('a', 'b'));
  series = appendSample(series, usage('a'));
  series = appendSample(series, usage('c', 'b'));
  expect([...series].map(([id, { cpuMilli }]) => [id, cpuMilli])).toEqual([
    ['a', [0, 0, undefined]],
    ['b', [1, undefined, 1]],
    ['c', [0]],
  ]);
  for (let round = 0; round < RECENT_SAMPLES; round++) series = appendSample(series, usage('a'));
  expect([...series].map(([id, { memoryBytes }]) => [id, memoryBytes.length])).toEqual([['a', RECENT_SAMPLES]]);
});

it('backfill puts the history before the polled samples, keeping the gaps of both and no duplicates', () => {
  const history: UsageHistory = {
    stepMs: 5_000,
    atMs: [0, 15_000, 20_100, 24_900, 30_000],
    cpuMilli: [1, 2, 3, 4, 5],
    memoryBytes: [10, 20, 30, 40, 50],
    receivedBytesPerS: [],
    sentBytesPerS: [],
    readBytesPerS: [],
    writtenBytesPerS: [],
  };
  const whole = backfill({ cpuMilli: [undefined, 9], memoryBytes: [undefined, 90] }, history);
  expect(whole.cpuMilli).toHaveLength(RECENT_SAMPLES);
  expect(whole.cpuMilli.slice(-8)).toEqual([undefined, 1, undefined, undefined, 2, 3, undefined, 9]);
  expect(whole.memoryBytes.slice(-3)).toEqual([30, undefined, 90]);
  const none = { ...history, atMs: [], cpuMilli: [], memoryBytes: [] };
  expect(backfill({ cpuMilli: [9], memoryBytes: [90] }, none).cpuMilli.slice(-2)).toEqual([undefined, 9]);
});

const point = {
  at: '2030-01-01T00:00:00Z',
  cpuMilli: 0,
  memoryBytes: 7,
  receivedBytesPerS: 0,
  sentBytesPerS: 0,
  readBytesPerS: 0,
  writtenBytesPerS: 0,
};

/** Checks how a shell command is split into arguments. */
it.each<[string, readonly string[] | undefined]>([
  ['', []],
  ['  ls  -l ', ['ls', '-l']],
  [`sh -c 'echo "a b"'`, ['sh', '-c', 'echo "a b"']],
  ['echo "a \\"b\\" c" d\\ e', ['echo', 'a "b" c', 'd e']],
  [`a""b ''`, ['ab', '']],
  [`echo 'open`, undefined],
])('%s', (text, args) => expect(splitCommand(text)).toEqual(args));
