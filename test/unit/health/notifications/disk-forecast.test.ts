import { expect, it } from 'vitest';
import { addToHistory, type DiskHistory, diskReadings } from '../../../../agent/health/problems/monitor/core/disks.ts';
import { type Latches, nextLatches, raisedIn } from '../../../../agent/health/problems/monitor/core/latch.ts';

const GiB = 1024 ** 3;

/** Measures a disk of 100 GiB every minute. Returns the minutes at which an alert is raised and ends. */
function changesOf(alertKind: string, usedGiB: (hour: number) => number, durationHours: number): number[] {
  let history: DiskHistory | undefined;
  let latches: Latches = new Map();
  const changes: number[] = [];
  for (let minute = 0; minute <= durationHours * 60; minute++) {
    const disk = { path: '/', unit: 'bytes', total: 100 * GiB, free: (100 - usedGiB(minute / 60)) * GiB } as const;
    history = addToHistory(history, disk.free, minute * 60_000);
    latches = nextLatches(latches, diskReadings(disk, history, 'h1'), minute * 60_000);
    const isRaised = raisedIn(latches).some(({ kind }) => kind === alertKind);
    if (isRaised !== (changes.length % 2 === 1)) changes.push(minute);
  }
  return changes;
}

it.each<[string, (hour: number) => number, number, number[]]>([
  ['a steady disk', () => 85, 24, []],
  ['one large image pull', (hour) => 62 + hour / 100 + (hour > 5.5 ? 20 : 0), 24, []],
  ['a write that takes 90 minutes', (hour) => 62 + 20 * Math.min(1, Math.max(0, (hour - 5.8) / 1.5)), 24, []],
  ['a saw-tooth of 25 minutes', (hour) => 65 + 48 * (hour % (25 / 60)), 48, []],
  ['a saw-tooth of 3 hours', (hour) => 62 + 8 * (hour % 3), 48, []],
  ['a daily saw-tooth, only the first time', (hour) => 50 + 1.5 * (hour % 24), 96, [9, 24]],
  ['growth that needs a week', (hour) => 65 + hour / 5, 48, []],
  ['fast growth on a disk that is mostly empty', (hour) => 4 * hour, 14, []],
  ['steady growth, a day ahead', (hour) => 60 + hour, 30, [16]],
  ['steady growth under a saw-tooth', (hour) => 64 + 2 * hour + 10 * (hour % 0.5), 12, [5]],
  ['growth that stops', (hour) => 62 + 2 * Math.min(hour, 8), 24, [5, 12]],
  ['growth until the disk is full', (hour) => Math.min(100, 62 + 4 * hour), 48, [5]],
])('forecasts %s', (_name, usedGiB, durationHours, expected) => {
  expect(changesOf('disk.filling', usedGiB, durationHours).map((minute) => Math.floor(minute / 60))).toEqual(expected);
});

it.each<[string, (hour: number) => number, number[]]>([
  ['half an hour before a disk is full that fills within an hour', (hour) => Math.min(100, 30 + 70 * hour), [32]],
  ['until the growth stops', (hour) => 30 + 70 * Math.min(hour, 0.6), [32, 42]],
  ['of no image pull that takes 5 minutes', (hour) => 60 + 240 * Math.min(5 / 60, Math.max(0, hour - 0.5)), []],
  ['of no saw-tooth of 6 minutes', (hour) => 65 + 200 * (hour % 0.1), []],
])('warns %s', (_name, usedGiB, expected) => {
  expect(changesOf('disk.full', usedGiB, 2)).toEqual(expected);
});
