import { expect, it } from 'vitest';
import { AppHistories, totalOf } from '../../../agent/metrics/core/app-histories.ts';
import { namedColumns } from '../../../agent/metrics/core/history.ts';
import { limits } from '../../../protocol/limits.ts';
import { usageSpanMs } from '../../../protocol/schemas/usage.ts';

const web = { appUid: 'web', sample: [100, 0, 0, 0, 0, 0] } as const;

it.each([5_000, 30_000, 300_000])(
  'keeps the total level when replicas move to another host, in steps of %i ms',
  (stepMs) => {
    const [from, to] = [new AppHistories(), new AppHistories()];
    for (let atMs = 1_000; atMs < 600_000; atMs += 5_000) {
      from.add(atMs, atMs < 400_000 ? [web, web] : []);
      to.add(atMs, atMs < 400_000 ? [{ ...web, appUid: 'other' }] : [web, web]);
    }
    const histories = [from, to]
      .flatMap((host) => host.get('web')?.columns(0, 600_000, stepMs) ?? [])
      .map(namedColumns);
    expect(totalOf(histories, stepMs).cpuMilli.map(Math.round)).toEqual(Array(600_000 / stepMs).fill(200));
  },
);

it('leaves out the newest point until all hosts have it', () => {
  const histories = [[0, 5], [0], []].map((atMs) => namedColumns({ stepMs: 5, atMs, values: [atMs.map(() => 1)] }));
  expect(totalOf(histories, 5)).toMatchObject({ atMs: [0], cpuMilli: [2] });
});

it('forgets an app after an idle day, or earlier if there are too many', () => {
  const apps = new AppHistories();
  apps.add(0, [web]);
  apps.add(
    0,
    Array.from({ length: limits.containersPerHost }, (_, index) => ({ ...web, appUid: `${index}` })),
  );
  expect(apps.get('web')).toBeUndefined();
  expect(apps.get('0')).toBeDefined();
  apps.add(usageSpanMs + 1, []);
  expect(apps.get('0')).toBeUndefined();
});
