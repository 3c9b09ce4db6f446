import { describe, expect, it } from 'vitest';
import type { MeshConditions, PlacedContainer } from '../../../../agent/foundation/hosts/core/placed-container.ts';
import { type EvaluateInput, evaluate, type History } from '../../../../agent/stacks/autoscaling/core/evaluate.ts';
import { type MeasureInput, measure } from '../../../../agent/stacks/autoscaling/core/measure.ts';
import { type Measurement, recommend } from '../../../../agent/stacks/autoscaling/core/recommend.ts';
import { restrictionOf } from '../../../../agent/stacks/autoscaling/core/restriction.ts';
import { verbatim } from '../../../../protocol/messages/message.ts';
import type { Rollout } from '../../../../protocol/schemas/workloads/rollout.ts';

const cpu = (total: number, count: number, isComplete = true): Measurement => ({
  metric: 'cpuMilli',
  target: 100,
  total,
  count,
  isComplete,
});

describe('recommend', () => {
  it.each([
    ['doubles at twice the target', cpu(800, 4), 8],
    ['halves at half the target', cpu(200, 4), 2],
    ['rounds up', cpu(201, 4), 3],
    ['tolerates 10% above', cpu(440, 4), 4],
    ['acts beyond that', cpu(441, 4), 5],
    ['counts unmeasured replicas as idle when scaling up', cpu(400, 2, false), 4],
    ['scales up on partial metrics if they suffice', cpu(600, 2, false), 6],
    ['never scales down on partial metrics', cpu(0, 3, false), 4],
    ['keeps replicas that are not ready while the others are at the target', cpu(200, 2), 4],
  ])('%s', (_, measurement, replicas) => expect(recommend(measurement, 4)).toBe(replicas));
});

describe('evaluate', () => {
  /** Evaluates one total load every 5 s, and returns the replica counts and the last state. */
  function play(current: number, totals: readonly number[], more: Partial<EvaluateInput> = {}) {
    let history: History | undefined;
    const results = totals.map((total, index) => {
      const replicas = history?.replicas ?? current;
      const result = evaluate({
        policy: { max: 20, scaleDownWindowMs: 10_000 },
        schedule: undefined,
        restriction: undefined,
        isWarmingUp: false,
        current: replicas,
        measurements: [cpu(total, replicas)],
        capacity: () => 99,
        history,
        nowMs: index * 5_000,
        ...more,
      });
      history = result.history;
      return result;
    });
    return `${results.map(({ replicas }) => replicas).join(' ')} ${results.at(-1)?.state}`;
  }
  const restricted = (canScaleUp: boolean) => ({ restriction: { canScaleUp, reason: verbatim('') } });

  it.each<[string, number, number[], Partial<EvaluateInput>, string]>([
    ['adds 4 or doubles every 15 s', 1, Array(8).fill(9_000), {}, '1 5 5 5 10 10 10 20 at-max'],
    ['falls to the highest count of the window', 6, [600, 300, 100, 100, 100], {}, '6 6 6 3 1 active'],
    ['ignores a short dip', 6, [600, 100, 100, 600, 100], {}, '6 6 6 6 6 stabilizing'],
    [
      'ignores a short peak',
      1,
      [100, 900, 100, 300, 300],
      { policy: { max: 9, scaleUpWindowMs: 5_000 } },
      '1 1 1 1 3 active',
    ],
    ['enforces the maximum at once', 30, [2_000], {}, '20 active'],
    ['enforces the minimum at once', 1, [0], { policy: { min: 9, max: 9 } }, '9 active'],
    ['follows the metric that needs most', 2, [0, 0], { measurements: [cpu(0, 2), cpu(400, 2)] }, '2 4 active'],
    [
      'holds if one metric is missing',
      2,
      [0, 0, 0, 0],
      { measurements: [cpu(0, 2), cpu(0, 0, false)] },
      '2 2 2 2 no-metrics',
    ],
    ['waits for new replicas', 2, [0], { measurements: [cpu(0, 1, false)], isWarmingUp: true }, '2 stabilizing'],
    ['stops at the capacity', 2, [600, 600], { capacity: () => 3 }, '2 3 no-capacity'],
    ['removes nothing for lack of capacity', 2, [600, 600], { capacity: () => 0 }, '2 2 no-capacity'],
    ['does nothing while paused', 2, [600, 600], restricted(false), '2 2 paused'],
    ['may only add while restricted', 2, [400, 400, 0, 0, 0, 0], restricted(true), '2 4 4 4 4 4 paused'],
  ])('%s', (_, current, totals, more, expected) => expect(play(current, totals, more)).toBe(expected));
});

describe('measure', () => {
  const container = (replica: number, more: Partial<PlacedContainer> = {}) =>
    ({
      replica,
      cluster: 'eu',
      ready: true,
      hostStatus: 'alive',
      cpuMilli: 0,
      memoryBytes: 100,
      ...more,
    }) as PlacedContainer;
  const lost = container(1, { hostStatus: 'dead' });
  const [byMemory, byRequests] = [
    { policy: { max: 9, memoryPercent: 1 } },
    { policy: { max: 9, requestsPerSecond: 1 } },
  ];

  it.each<[string, PlacedContainer[], Partial<MeasureInput>, [number, number, boolean]]>([
    ['CPU against the limit, or one core', [container(0), container(1, { cpuMilli: 500 })], {}, [75, 2, true]],
    [
      'memory against the limit, or the reservation',
      [container(0), container(1, { memoryLimitBytes: 200 })],
      byMemory,
      [75, 2, true],
    ],
    ['no replica that is not ready', [container(0), container(1, { ready: false })], {}, [25, 1, true]],
    ['a replica on a lost host as missing', [container(0), lost], {}, [25, 1, false]],
    ['its replacement instead', [container(0), lost, container(1)], {}, [50, 2, true]],
    ['a replica on an unseen host as missing', [container(0)], { hasUnseenHosts: true }, [25, 1, false]],
    ['nothing without replicas', [], {}, [0, 0, false]],
    ["a cluster's share of the requests", [container(0), container(0, { cluster: 'us' })], byRequests, [30, 1, true]],
  ])('counts %s', (_, containers, more, [total, count, isComplete]) => {
    const measurements = measure({
      policy: { max: 9, cpuPercent: 1 },
      deployment: { cluster: 'eu', replicas: 2 },
      containers,
      traffic: { perSecond: 60, isComplete: true },
      hasUnseenHosts: false,
      usageOf: () => ({ cpuMilli: 250, memoryBytes: 50 }),
      ...more,
    });
    expect(measurements).toMatchObject([{ total, count, isComplete }]);
  });
});

describe('restrictionOf', () => {
  const canary = { strategy: 'rolling', open: 1, proven: 1, holdAt: 1 };
  const minority = { majority: false };

  it.each<[string, { rollout?: object; isBusy?: true; mesh?: object; replace?: 'majority' }, boolean | undefined]>([
    ['an idle app', {}, undefined],
    ['an operation', { isBusy: true }, false],
    ['a rollout that is moving', { isBusy: true, rollout: { ...canary, proven: 0 } }, false],
    ['a waiting canary', { isBusy: true, rollout: canary }, true],
    ['a paused rollout that reached all replicas', { isBusy: true, rollout: { open: 3, paused: {} } }, false],
    ['a paused revert', { isBusy: true, rollout: { open: 1, paused: {}, reverting: {} } }, false],
    ['a minority', { mesh: minority }, true],
    ['a minority that replaces nothing', { mesh: minority, replace: 'majority' }, false],
    ['an isolated member', { mesh: { isolated: true } }, false],
  ])('%s', (_, { rollout, isBusy = false, mesh, replace = 'always' as const }, canScaleUp) => {
    const conditions = { isolated: false, majority: true, ...mesh } as MeshConditions;
    const deployment = { replicas: 3, ...(rollout && { rollout: rollout as Rollout }) };
    expect(restrictionOf({ onHostLoss: { replace, afterMs: 0 } }, deployment, isBusy, conditions)?.canScaleUp).toBe(
      canScaleUp,
    );
  });
});
