import { describe, expect, it } from 'vitest';
import type { MeshConditions, PlacedContainer } from '../../../../agent/foundation/hosts/core/placed-container.ts';
import { evaluateFailures } from '../../../../agent/workloads/apps/core/deploy/evaluate-failures.ts';
import { planDeployment, planRemoval } from '../../../../agent/workloads/apps/core/deploy/plan.ts';
import type { Plan } from '../../../../agent/workloads/apps/core/deploy/plan-types.ts';
import { NO_VOLUMES } from '../../../../agent/workloads/apps/core/deploy/version-volumes.ts';
import { restoreDeployments } from '../../../../agent/workloads/apps/core/deployments.ts';
import type { ContainerId, HostId, OperationId } from '../../../../protocol/ids.ts';
import type { App, Deployment } from '../../../../protocol/schemas/workloads/app.ts';

const deployment: Deployment = { cluster: 'default', version: 2, replicas: 3, operationId: 'op_1' };
const app: App = {
  stack: 'team',
  name: 'web',
  uid: 'ap_1',
  state: 'active',
  latestVersion: 2,
  deployments: [deployment],
  createdAt: '2026-01-01T00:00:00Z',
  updatedAt: '2026-01-01T00:00:00Z',
};
const fine: MeshConditions = {
  isolated: false,
  majority: true,
  unseenMs: undefined,
  mustLeave: () => false,
  takesContainers: () => true,
};

/** The default policy for three replicas. Every ready container counts as proven. */
const calm = {
  origin: undefined,
  volumesOf: () => NO_VOLUMES,
  isProven: (c: PlacedContainer) => c.ready,
  pace: {
    batch: 1,
    maxUnavailable: 0,
    stopFirst: false,
    isPaused: false,
    mustKeepOld: false,
    isReverting: false,
    areMovesStuck: false,
  },
};

/** Returns a ready container. `h1/0` is replica 0 on h1. */
function container(place: string, change: Partial<PlacedContainer> = {}): PlacedContainer {
  const [hostId = '', replica = '0'] = place.split('/');
  return {
    id: `ct_${place}${change.version ?? 2}` as ContainerId,
    name: place,
    stack: 'team',
    app: 'web',
    appUid: 'ap_1',
    cluster: 'default',
    version: 2,
    replica: Number(replica),
    specHash: 'x',
    operationId: 'op_1',
    image: 'nginx',
    memoryBytes: 1,
    cpuMilli: 0,
    ports: [],
    phase: 'running',
    wanted: 'running',
    health: 'none',
    ready: true,
    restarts: 0,
    createdAt: '2026-01-01T00:00:00Z',
    startedAt: '2026-01-01T00:00:00Z',
    hostId: hostId as HostId,
    hostStatus: 'alive',
    hostLostMs: 0,
    ...change,
  };
}

const dead = { hostStatus: 'dead', hostLostMs: 1 } as const;
const later = { startedAt: '2026-01-02T00:00:00Z' };

/** `+0,1` places replicas, `-h1/0` removes a container, `ok` means settled. */
function show(plan: Pick<Plan, 'actions' | 'isSettled'>): string[] {
  const lines = plan.actions.map((a) =>
    a.type === 'place' ? `+${a.replicas}` : `-${a.containerId.slice(3, -1)} ${a.why}`,
  );
  return plan.isSettled ? [...lines, 'ok'] : lines;
}

interface Case {
  readonly name: string;
  readonly containers: readonly PlacedContainer[];
  readonly conditions?: MeshConditions;
  readonly app?: Partial<App>;
  readonly operationAgeMs?: number;
  readonly pending?: readonly { replica: number; hostId: HostId }[];
  readonly expected: readonly string[];
}

const three = [container('h1/0'), container('h2/1'), container('h3/2')];
const cases: readonly Case[] = [
  { name: 'places everything when nothing runs', containers: [], expected: ['+0,1,2'] },
  { name: 'is settled when every replica is ready', containers: three, expected: ['ok'] },
  { name: 'fills a gap in the replica numbers', containers: [container('h1/0'), container('h3/2')], expected: ['+1'] },
  {
    name: 'does not place a pending award again',
    containers: [container('h1/0')],
    pending: [{ replica: 1, hostId: 'h2' as HostId }],
    expected: ['+2'],
  },
  {
    name: 'keeps a container that is not ready yet, but is not settled',
    containers: [container('h1/0'), container('h2/1'), container('h3/2', { ready: false, phase: 'starting' })],
    expected: [],
  },
  {
    name: 'keeps a container that a user stopped',
    containers: [
      container('h1/0'),
      container('h2/1'),
      container('h3/2', { ready: false, wanted: 'stopped', phase: 'stopped' }),
    ],
    expected: ['ok'],
  },
  {
    name: 'replaces a failed container',
    containers: [container('h1/0'), container('h2/1'), container('h3/2', { ready: false, phase: 'failed' })],
    expected: ['+2'],
  },
  {
    name: 'replaces the containers of a dead host',
    containers: [container('h1/0'), container('h2/1'), container('h3/2', dead)],
    expected: ['+2'],
  },
  {
    name: 'replaces nothing while this member may be isolated',
    containers: [container('h1/0'), container('h2/1'), container('h3/2', dead)],
    conditions: { ...fine, isolated: true, majority: false },
    expected: ['ok'],
  },
  {
    name: 'waits for a dead host for onHostLoss.afterMs',
    containers: [container('h1/0'), container('h2/1'), container('h3/2', dead)],
    app: { onHostLoss: { replace: 'always', afterMs: 30_000 } },
    expected: ['ok'],
  },
  {
    name: 'never replaces with the policy never',
    containers: [container('h1/0'), container('h2/1'), container('h3/2', { ...dead, hostLostMs: 1e9 })],
    app: { onHostLoss: { replace: 'never', afterMs: 0 } },
    expected: ['ok'],
  },
  {
    name: 'replaces only on the majority side with the policy majority',
    containers: [container('h1/0'), container('h2/1'), container('h3/2', dead)],
    app: { onHostLoss: { replace: 'majority', afterMs: 0 } },
    conditions: { ...fine, majority: false },
    expected: ['ok'],
  },
  {
    name: 'keeps the older duplicate when a lost host comes back',
    containers: [...three, container('h4/2', later)],
    expected: ['-h4/2 duplicate'],
  },
  {
    name: 'keeps the ready duplicate, even if it is newer',
    containers: [container('h1/0'), container('h2/1'), container('h3/2', { ready: false }), container('h4/2', later)],
    expected: ['-h3/2 duplicate'],
  },
  {
    name: 'keeps the duplicate that is known to run, rather than one whose Docker engine is down',
    containers: [
      container('h1/0'),
      container('h2/1'),
      container('h3/2', { hostEngine: 'unreachable' }),
      container('h4/2', later),
    ],
    expected: ['-h3/2 duplicate'],
  },
  {
    name: 'removes the surplus replica whose Docker engine is down',
    containers: [
      container('h1/0', { hostEngine: 'unreachable' }),
      container('h2/1'),
      container('h2/2'),
      container('h3/3'),
    ],
    expected: ['-h1/0 surplus'],
  },
  {
    name: 'removes surplus replicas from the host that runs the most',
    containers: [container('h1/0'), container('h1/1'), container('h2/2'), container('h3/3')],
    expected: ['-h1/1 surplus'],
  },
  {
    name: 'starts a batch of new containers before it removes any old one',
    containers: three.map((c) => ({ ...c, version: 1 })),
    expected: ['+0'],
  },
  {
    name: 'removes an old container once its replacement is ready',
    containers: [
      ...three.map((c) => ({ ...c, version: 1 })),
      container('h1/0'),
      container('h2/1', { ready: false }),
      container('h3/2', { ready: false }),
    ],
    expected: ['-h1/0 old-version'],
  },
  {
    name: 'starts a replacement for a container that must move, and stays settled meanwhile',
    containers: three,
    conditions: { ...fine, mustLeave: ({ hostId }) => hostId === 'h3' },
    expected: ['+2', 'ok'],
  },
  {
    name: 'removes a container that must move once its replacement is ready',
    containers: [...three, container('h4/2', later)],
    conditions: { ...fine, mustLeave: ({ hostId }) => hostId === 'h3' },
    expected: ['-h3/2 moved', 'ok'],
  },
  {
    name: 'sends no removal to an unreachable host',
    containers: [...three, container('h4/2', { ...dead, ...later })],
    expected: ['ok'],
  },
  {
    name: 'is settled despite surplus, duplicate and old containers on unreachable hosts',
    containers: [
      ...three,
      container('h4/2', { ...dead, ...later }),
      container('h4/3', dead),
      container('h4/0', { ...dead, version: 1 }),
    ],
    conditions: { ...fine, isolated: true },
    expected: ['ok'],
  },
  {
    name: 'replaces a container with the same version number but another spec hash',
    containers: [container('h1/0'), container('h2/1'), container('h3/2', { specHash: 'y' })],
    expected: ['+2'],
  },
  ...(
    [
      ['always', fine, '+1,2'],
      ['always', { ...fine, isolated: true }, undefined],
      ['majority', { ...fine, majority: false }, undefined],
      ['majority', fine, '+1,2'],
      ['never', fine, undefined],
    ] as const
  ).map(
    ([replace, conditions, placed]): Case => ({
      name: `${placed === undefined ? 'waits' : 'does not wait'} for a host it has not heard from: ${replace}, ${JSON.stringify(conditions)}`,
      containers: [container('h1/0')],
      app: { onHostLoss: { replace, afterMs: 5_000 } },
      conditions: { ...conditions, unseenMs: 6_000 },
      expected: placed === undefined ? [] : [placed],
    }),
  ),
  {
    name: 'waits for a host it has not heard from for onHostLoss.afterMs',
    containers: [container('h1/0')],
    app: { onHostLoss: { replace: 'always', afterMs: 5_000 } },
    conditions: { ...fine, unseenMs: 4_000 },
    expected: [],
  },
  {
    name: 'places replicas requested since the agent started, even with unseen hosts',
    containers: [container('h1/0')],
    conditions: { ...fine, isolated: true, majority: false, unseenMs: 5_000 },
    operationAgeMs: 4_000,
    expected: ['+1,2'],
  },
  {
    name: 'waits with replicas requested before the agent started, which may run on unseen hosts',
    containers: [container('h1/0')],
    conditions: { ...fine, isolated: true, majority: false, unseenMs: 5_000 },
    operationAgeMs: 6_000,
    expected: [],
  },
];

describe('planDeployment', () => {
  it.each(cases)(
    '$name',
    ({ containers, conditions = fine, app: change = {}, pending = [], operationAgeMs, expected }) => {
      const wanted = { app: { ...app, ...change }, deployment, specHash: 'x', operationAgeMs };
      const plan = planDeployment({ ...wanted, ...calm, containers, pending, conditions });
      expect(show(plan)).toEqual(expected);
    },
  );
});

describe('planRemoval', () => {
  it('removes all reachable containers and is settled once they are gone', () => {
    expect(show(planRemoval([container('h1/0'), container('h2/1', dead)]))).toEqual(['-h1/0 undeployed']);
    expect(show(planRemoval([container('h2/1', dead)]))).toEqual(['ok']);
  });
});

describe('evaluateFailures', () => {
  const failure = (code: string, replica = 0) => ({ code, replica });
  it.each([
    { name: 'nothing failed', failures: [], expected: 'retry' },
    {
      name: 'a container that exits would exit anywhere',
      failures: [failure('container-exited')],
      expected: 'give-up',
    },
    { name: 'another host may have the image', failures: [failure('image-not-found')], expected: 'retry' },
    {
      name: 'failures of different replicas are counted separately',
      failures: [failure('image-not-found', 0), failure('image-not-found', 1), failure('image-not-found', 2)],
      expected: 'retry',
    },
    {
      name: 'three hosts could not pull the image',
      failures: Array(3).fill(failure('image-not-found')),
      expected: 'give-up',
    },
  ])('$name', ({ failures, expected }) => {
    expect(evaluateFailures(failures)).toBe(expected);
  });
});

describe('restoreDeployments', () => {
  const operation = { id: 'op_1' as OperationId, cluster: 'default' };
  it('restores the previous deployment', () => {
    const before = { version: 1, replicas: 5 };
    expect(restoreDeployments(app, { ...operation, previous: before })).toEqual([{ ...deployment, ...before }]);
  });
  it('removes a deployment that was new', () => {
    expect(restoreDeployments(app, operation)).toEqual([]);
  });
  it('keeps a deployment that a later operation has changed', () => {
    expect(restoreDeployments(app, { ...operation, id: 'op_0' as OperationId })).toEqual(app.deployments);
  });
});
