import { describe, expect, it } from 'vitest';
import { parseSpecFile } from '../../../../agent/cli/parse/spec-file.ts';
import { activeSchedule } from '../../../../agent/workloads/apps/core/autoscale-policy.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import type { AutoscalePolicy } from '../../../../protocol/schemas/stacks/autoscale.ts';
import type { App } from '../../../../protocol/schemas/workloads/app.ts';
import { readAutoscale, writeAutoscale } from '../../../../protocol/stacks/autoscale-settings.ts';
import { newWorld, type World } from '../../../framework/model-world.ts';

const shop = { stack: 'web', app: 'shop', cluster: 'default' };
const workdays = { cron: '0 8 * * 1,2,3,4,5', durationMs: 12 * 3_600_000, min: 5, timeZone: 'Europe/Berlin' };
const deploy = (more: Partial<CommandOf<'app.deploy'>>): CommandOf<'app.deploy'> => ({
  kind: 'app.deploy',
  ...shop,
  ...more,
});
const deploymentOf = (world: World) => world.get<App>('apps/web/shop')?.deployments[0];

function deployedWorld(more: Partial<CommandOf<'app.deploy'>> = {}): World {
  const world = newWorld();
  world.do(deploy({ spec: { image: 'shop:1', cpuMilli: 500 }, replicas: 4, ...more }));
  return world;
}

describe('a policy', () => {
  it.each<[Partial<AutoscalePolicy>, string]>([
    [{ min: 11 }, '/min'],
    [{ cpuPercent: 50, cpuMilli: 100 }, '/cpuMilli'],
    [{ cpuPercent: 100 }, '/cpuPercent'],
    [{ memoryBytes: 2 ** 30 }, '/memoryBytes'],
    [{ schedules: [{ ...workdays, cron: '61 * * * *' }] }, '/schedules/0/cron'],
    [{ schedules: [{ ...workdays, timeZone: 'Mars' }] }, '/schedules/0/timeZone'],
    [{ schedules: [workdays, { ...workdays, min: 11 }] }, '/schedules/1/min'],
  ])('with %j is refused at %s, also in a deploy', (fields, pointer) => {
    const [world, policy] = [deployedWorld(), { max: 10, ...fields }];
    expect(world.ask({ kind: 'autoscale.set', ...shop, policy })).toMatchObject({
      code: 'invalid-request',
      fieldErrors: [{ pointer }],
    });
    expect(world.ask(deploy({ autoscale: policy }))).toMatchObject({
      fieldErrors: [{ pointer: `/autoscale${pointer}` }],
    });
  });

  it('needs a memory limit or reservation for a percentage', () => {
    const world = newWorld();
    world.do({ kind: 'stack.put', stack: 'bare' });
    const ask = (memory: object) =>
      world.ask(
        deploy({ stack: 'bare', spec: { image: 'shop:1', ...memory }, autoscale: { max: 3, memoryPercent: 80 } }),
      ).ok;
    expect([{}, { memoryBytes: 2 ** 26 }, { memoryReservationBytes: 2 ** 26 }].map(ask)).toEqual([false, true, true]);
  });

  it.each(['global', 'job', 'cron'] as const)('is refused for the mode %s', (mode) => {
    const world = deployedWorld();
    world.change<App>('apps/web/shop', { mode });
    const refusal = { code: 'conflict', codedDetail: { code: 'autoscaling.wrong-mode' } };
    expect(world.ask({ kind: 'autoscale.set', ...shop, policy: { max: 3 } })).toMatchObject(refusal);
    const autoscale = { max: 3 };
    expect(world.ask(deploy({ app: 'new', mode, spec: { image: 'shop:1' }, autoscale })).ok).toBe(false);
  });

  it('aims at 80% CPU by default, outlives deploys, and is removed by null', () => {
    const world = deployedWorld();
    world.do(deploy({ autoscale: { max: 9 } }));
    world.do(deploy({ image: 'shop:2' }));
    expect(deploymentOf(world)?.autoscale).toEqual({ max: 9, cpuPercent: 80 });
    world.do(deploy({ autoscale: null, replicas: 1 }));
    expect([deploymentOf(world)?.autoscale, deploymentOf(world)?.replicas]).toEqual([undefined, 1]);
  });

  it.each([
    [undefined, 4],
    [2, 4],
    [6, 6],
    [20, 9],
    [0, 0],
  ])('turns a deploy of %s replicas over 4 into %d', (replicas, expected) => {
    const world = deployedWorld({ autoscale: { min: 2, max: 9 } });
    world.do(deploy({ image: 'shop:2', ...(replicas === undefined ? {} : { replicas }) }));
    expect(deploymentOf(world)?.replicas).toBe(expected);
  });

  it('allows manual scaling within its range, and to 0', () => {
    const world = deployedWorld({ autoscale: { min: 2, max: 9 } });
    const isAllowed = (replicas: number) => world.ask({ kind: 'app.scale', ...shop, replicas }).ok;
    expect([0, 1, 2, 9, 10].filter(isAllowed)).toEqual([0, 2, 9]);
  });
});

it.each([
  ['2030-01-04T06:59:59Z', undefined],
  ['2030-01-04T07:00:00Z', 5],
  ['2030-01-04T11:30:00Z', 8],
  ['2030-01-04T18:59:59Z', 5],
  ['2030-01-04T19:00:00Z', undefined],
  ['2030-01-05T09:00:00Z', undefined],
  ['2030-07-05T06:00:00Z', 5],
])('the scheduled minimum at %s is %s', (time, min) => {
  const lunch = { cron: '0 11 * * *', durationMs: 3_600_000, min: 8 };
  expect(activeSchedule({ max: 9, schedules: [workdays, lunch] }, Date.parse(time))?.min).toBe(min);
});

describe('settings', () => {
  const parse = async (yaml: string) =>
    (await parseSpecFile(`image: a\nautoscale: ${yaml}`, 'a.yaml', () => Buffer.of())).autoscale;

  it.each<AutoscalePolicy>([
    { min: 2, max: 9, cpuPercent: 70, memoryBytes: 1_001, requestsPerSecond: 0.5, scaleDownWindowMs: 0 },
    { max: 9, cpuMilli: 250, memoryPercent: 80, scaleUpWindowMs: 90_000, schedules: [workdays] },
  ])('are read as they were written', (policy) => {
    expect(readAutoscale({ ...writeAutoscale(policy) })).toEqual({ policy, invalid: [] });
  });

  it('are read from a spec file', async () => {
    const schedule = `{cron: '${workdays.cron}', duration: 12h, min: 5, timeZone: Europe/Berlin}`;
    expect(await parse(`{max: 9, cpu: 70%, schedules: [${schedule}]}`)).toEqual({
      max: 9,
      cpuPercent: 70,
      schedules: [workdays],
    });
    expect(await parse('null')).toBeNull();
  });

  it.each([
    ['{cpu: 70%}', 'autoscale.max is required'],
    ['{max: 3, memory: 80}', 'autoscale.memory: invalid value'],
    ['{max: 3, schedules: ["0 8 * * *,min=2"]}', 'autoscale.schedules: invalid value'],
    ['7', 'must be a mapping'],
  ])('%s are refused', (yaml, error) => expect(parse(yaml)).rejects.toThrow(error));
});
