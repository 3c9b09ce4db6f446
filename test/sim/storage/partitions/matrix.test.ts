import { describe, expect, it } from 'vitest';
import type { Placement } from './placement.ts';
import { onScene, passFifteenDays, playRun } from './play-run.ts';
import { nameOf, pairwiseRuns, type Run } from './runs.ts';
import { type StepName, steps } from './steps.ts';

type Row = [
  Run['subject'],
  Run['first'],
  Run['second'],
  Placement['members'],
  Placement['dataHost'],
  Placement['dataSide'],
  Placement['order'],
];

const runOf = ([subject, first, second, members, dataHost, dataSide, order]: Row): Run => ({
  subject,
  first,
  second,
  members,
  dataHost,
  dataSide,
  order,
});

/** The runs that CI plays. Most have found a fault. Each has as few hosts as its steps need, because hosts cost the most time. */
const rows: readonly Row[] = [
  ['app', 'write', 'ttl-expires', '1 and 1', 'member', 'first', 'first then second'],
  ['app', 'write', 'ttl-off', '2 and 1', 'member', 'first', 'second at 1 s'],
  ['app', 'write', 'bin-empties', '1 and 2', 'member', 'first', 'first then second'],
  ['app', 'write', 'restore', '1 and 1', 'member', 'first', 'first then second'],
  ['app', 'write', 'reset', '1 and 1', 'worker', 'first', 'second then first'],
  ['app', 'move', 'failover', '2 and 1', 'member', 'first', 'first at 1 s'],
  ['app', 'move', 'old-copy-rm', '2 and 1', 'member', 'first', 'first then second'],
  ['app', 'restore', 'restore', '1 and 1', 'member', 'second', 'first then second'],
  ['app', 'backup', 'backup-rm', '1 and 1', 'member', 'first', 'second then first'],
  ['app', 'backup', 'backups-expire', '1 and 2', 'member', 'first', 'first then second'],
  ['app', 'backup', 'backup', '1 and 1', 'worker', 'first', 'first at 1 s'],
  ['app', 'failover', 'stack-deploy', '1 and 1', 'member', 'second', 'first then second'],
  ['app', 'from-old-copy', 'old-copy-rm', '1 and 1', 'member', 'second', 'first then second'],
  ['app', 'first-deploy', 'first-deploy', '1 and 1', 'member', 'first', 'first then second'],
  ['database', 'write', 'restore', '1 and 1', 'member', 'first', 'second then first'],
  ['database', 'backup', 'backup-rm', '1 and 1', 'member', 'first', 'first then second'],
  ['database', 'reset', 'upgrade', '1 and 2', 'member', 'second', 'first then second'],
  ['database', 'import', 'restart', '2 and 1', 'member', 'first', 'first then second'],
  ['database', 'upgrade', 'app-set', '2 and 1', 'member', 'first', 'first at 1 s'],
  ['database', 'upgrade', 'deploy', '2 and 1', 'member', 'first', 'first then second'],
  ['database', 'revert', 'stop-and-start', '1 and 1', 'member', 'first', 'first then second'],
  ['database', 'ha', 'restart', '3 and 1', 'member', 'first', 'first then second'],
  ['database', 'ha-off', 'app-set', '2 and 1', 'member', 'first', 'first then second'],
  ['database', 'first-deploy', 'first-deploy', '1 and 1', 'member', 'first', 'first then second'],
];

describe('after a partition', () => {
  for (const run of rows.map(runOf))
    it(nameOf(run), async () => {
      const { faults, idleSides, story } = await playRun(run);
      // A step that is refused would let the run pass without testing anything.
      expect({ faults, idleSides }, story).toEqual({ faults: [], idleSides: [] });
    });
});

describe('the matrix', () => {
  it.for([
    { timer: 'an old copy', second: 'old-copy-expires', volumesBefore: 2, volumesAfter: 1 },
    { timer: 'a time to live', second: 'ttl-expires', volumesBefore: 1, volumesAfter: 0 },
    { timer: 'the bin', second: 'bin-empties', volumesBefore: 1, volumesAfter: 0 },
  ] as const)('fires the timer of $timer when it jumps the clocks', ({ second, volumesBefore, volumesAfter }) =>
    onScene(runOf(['app', 'write', second, '1 and 1', 'member', 'first', 'first then second']), async (scene) => {
      expect(await scene.world.volumes()).toHaveLength(volumesBefore);
      await passFifteenDays(scene);
      expect(await scene.world.volumes()).toHaveLength(volumesAfter);
    }),
  );

  it('has runs of every step, each under its own name', () => {
    const runs = pairwiseRuns();
    const used = new Set<StepName>(runs.flatMap(({ first, second }) => [first, second]));
    expect(used).toEqual(new Set(Object.keys(steps)));
    expect(new Set(runs.map(nameOf)).size).toBe(runs.length);
  });
});
