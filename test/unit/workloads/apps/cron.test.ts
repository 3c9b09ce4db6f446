import { describe, expect, it } from 'vitest';
import { surplusRuns } from '../../../../agent/inspection/jobs/core/run-progress.ts';
import { planTicks } from '../../../../agent/workloads/apps/core/cron/ticks.ts';
import { isVoteWon, type Vote, voteOn, votersOf } from '../../../../agent/workloads/apps/core/cron/votes.ts';
import { runsOf, runWrite } from '../../../../agent/workloads/apps/core/runs.ts';
import type { HostId } from '../../../../protocol/ids.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import type { App } from '../../../../protocol/schemas/workloads/app.ts';
import { hostA, hostB, hostC, World } from '../../../framework/model-world.ts';

const names = { stack: 'web', app: 'backup' };
const deploy = { kind: 'app.deploy', ...names, cluster: 'default', spec: { image: 'x:1' } } as const;

/** Deploys a cron job at 00:00:30. */
function cronJob(change: Partial<CommandOf<'app.deploy'>> = {}) {
  let nowMs = Date.parse('2030-01-01T00:00:30Z');
  const world = new World(() => nowMs);
  world.do({ kind: 'stack.put', stack: 'web' });
  const verdict = world.try({ ...deploy, ...change });
  const app = (): App => world.get<App>('apps/web/backup') ?? expect.unreachable();
  /** Applies the plan at a time of day, and returns the runs that it adds. */
  const at = (time: string): string[] => {
    nowMs = Date.parse(`2030-01-01T${time}Z`);
    const { runs, writes } = planTicks(world, app(), world.context());
    world.apply(writes);
    return runs.map(({ scheduledAt = '', state }) => `${scheduledAt.slice(11, 16)} ${state}`);
  };
  const finish = () => world.apply(runsOf(world, app()).map((run) => runWrite({ ...run, state: 'succeeded' })));
  return { world, verdict, app, at, finish };
}

describe('a schedule', () => {
  it('makes a new app a cron job without a run, and survives later deploys', () => {
    const { world, app } = cronJob({ schedule: '@hourly', overlap: 'allow', history: 3 });
    world.do({ ...deploy, spec: { image: 'x:2' } });
    const cron = { schedule: '@hourly', timeZone: 'UTC', overlap: 'allow', suspended: false };
    expect(app()).toMatchObject({ mode: 'cron', cron, history: 3, deployments: [{ version: 2 }] });
    expect(runsOf(world, app())).toEqual([]);
  });

  it.each([
    [{ schedule: '61 * * * *' }, '/schedule'],
    [{ schedule: '@daily', timeZone: 'Nowhere' }, '/timeZone'],
    [{ mode: 'cron' }, '/schedule'],
    [{ mode: 'job', schedule: '@daily' }, '/schedule'],
    [{ overlap: 'allow' }, '/overlap'],
    [{ history: 3 }, '/history'],
  ] as const)('%j is refused at %s', (change, pointer) => {
    const { world, verdict } = cronJob(change);
    expect(verdict).toMatchObject({ ok: false, code: 'invalid-request', fieldErrors: [{ pointer }] });
    expect([...world.records.keys()]).toEqual(['stacks/web']);
  });
});

describe('ticks', () => {
  it.each([
    ['0 * * * *', 'UTC', '00:59:59', []],
    ['0 * * * *', 'UTC', '01:00:00', ['01:00 pending']],
    ['0 * * * *', 'UTC', '01:05:00', ['01:00 pending']],
    ['0 * * * *', 'UTC', '01:05:01', ['01:00 missed']],
    ['0 * * * *', 'UTC', '02:00:01', ['01:00 missed', '02:00 pending']],
    ['* * * * *', 'UTC', '00:02:10', ['00:01 missed', '00:02 pending']],
    ['0 9 * * *', 'Asia/Shanghai', '01:00:00', ['01:00 pending']],
  ])('of "%s" in %s at %s are %j, once', (schedule, timeZone, time, runs) => {
    const { at } = cronJob({ schedule, timeZone });
    expect([at(time), at(time)]).toEqual([runs, []]);
  });

  it('of a long outage are recorded only in part', () => {
    expect(cronJob({ schedule: '* * * * *' }).at('23:00:00')).toHaveLength(10);
  });

  it('do not fire again if the run is pruned or the clock goes back', () => {
    const { world, at } = cronJob({ schedule: '@hourly' });
    at('01:00:00');
    world.apply(world.list('runs/').map(({ key }) => ({ key, value: undefined })));
    expect([at('00:59:00'), at('01:00:01')]).toEqual([[], []]);
  });

  it.each([
    ['skip', ['02:00 skipped'], []],
    ['allow', ['02:00 pending'], []],
    ['replace', [], ['02:00 pending']],
  ] as const)('with overlap %s give %j during a run and %j after it', (overlap, during, after) => {
    const { world, app, at, finish } = cronJob({ schedule: '@hourly', overlap });
    at('01:00:00');
    expect(at('02:00:00')).toEqual(during);
    expect(runsOf(world, app())[0]?.cancelRequested ?? false).toBe(overlap === 'replace');
    finish();
    expect(at('02:00:10')).toEqual(after);
  });

  it('that are skipped do not push the result of a long run out of the history', () => {
    const { world, app, at } = cronJob({ schedule: '@hourly' });
    for (const time of ['01:00:00', '02:00:00', '03:00:00']) at(time);
    const runs = runsOf(world, app()).map((run, index) =>
      index === 0 ? { ...run, state: 'succeeded' as const } : run,
    );
    expect(surplusRuns(runs, 1).map(({ id }) => id)).toEqual(['20300101-0200-skipped']);
  });

  it('neither run nor count as missed while suspended, or before a new schedule', () => {
    const { world, at } = cronJob({ schedule: '@hourly', suspended: true });
    expect(at('03:01:00')).toEqual([]);
    world.do({ kind: 'app.put', ...names, suspended: false });
    expect(at('03:31:00')).toEqual([]);
    world.do({ kind: 'app.put', ...names, schedule: '30 * * * *' });
    expect([at('03:32:00'), at('04:30:00')]).toEqual([[], ['04:30 pending']]);
  });
});

describe('the vote on a tick', () => {
  const known = { revision: 'b', lastTickMs: 1 };
  it.each([
    [{}, undefined, 'granted'],
    [{}, { tickMs: 2, candidate: hostA }, 'granted'],
    [{}, { tickMs: 1, candidate: hostB }, 'granted'],
    [{}, { tickMs: 2, candidate: hostB }, 'taken'],
    [{}, { tickMs: 3, candidate: hostA }, 'taken'],
    [{ tickMs: undefined }, { tickMs: 2, candidate: hostB }, 'granted'],
    [{ lastTickMs: 0 }, undefined, 'stale'],
    [{ revision: 'a' }, undefined, 'stale'],
  ])('%j after the vote %j is %s', (change, granted, vote) => {
    expect(voteOn({ ...known, tickMs: 2, candidate: hostA, ...change }, known, granted)).toBe(vote);
  });

  const three = [hostA, hostB, hostC];
  it.each([
    [three, [hostB, hostC], undefined, three],
    [three, [hostA], undefined, undefined],
    [three, [hostA], 'always', [hostA]],
    [[hostA, hostB], [hostA], undefined, [hostA, hostB]],
    [[hostA, hostB], [hostB], undefined, undefined],
    [[hostA, hostB], [hostA], 'majority', undefined],
  ] as const)('among %j with %j alive and the policy %s asks %j', (members, alive, replace, voters) => {
    const mesh = { self: alive[0], members, alive, isIsolated: false };
    expect(votersOf('key', mesh, replace && { replace, afterMs: 0 })).toEqual(voters);
  });

  it('asks a limited number of members in a large mesh', () => {
    const members = Array.from({ length: 300 }, (_, index) => `${hostA}${index}` as HostId);
    const mesh = { self: `${hostA}0` as HostId, members, alive: members, isIsolated: false };
    expect(votersOf('key', mesh, undefined)).toHaveLength(32);
  });

  it.each<readonly [readonly Vote[], boolean]>([
    [['granted'], false],
    [['granted', 'granted'], true],
    [['granted', 'granted', 'taken'], true],
    [['granted', 'taken', 'taken'], false],
    [['granted', 'not-stored'], false],
    [['not-stored', 'granted'], false],
    [['not-stored', 'granted', 'granted'], true],
    [['granted', 'granted', 'stale'], false],
  ])('with the votes %j of three members wins: %s', (votes, isWon) => {
    expect(isVoteWon(hostA, three, new Map(votes.map((vote, index) => [three[index] ?? hostA, vote])))).toBe(isWon);
  });
});

it.each(['app.restart', 'app.rollback'] as const)('%s of a cron job suggests shoal run', (kind) => {
  const { world } = cronJob({ schedule: '@hourly' });
  const verdict = world.ask({ kind, ...names, cluster: 'default' });
  expect(JSON.stringify(verdict)).toContain('apps.cron-job-has-no-replicas');
});
