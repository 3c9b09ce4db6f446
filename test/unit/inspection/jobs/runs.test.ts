import { describe, expect, it } from 'vitest';
import type { Observed } from '../../../../agent/inspection/jobs/core/attempts.ts';
import { borrowSpec } from '../../../../agent/inspection/jobs/core/borrow-spec.ts';
import { advanceRun, nextAttemptAtMs } from '../../../../agent/inspection/jobs/core/run-progress.ts';
import type { ContainerId, OperationId } from '../../../../protocol/ids.ts';
import type { Command } from '../../../../protocol/schemas/commands.ts';
import type { ContainerState } from '../../../../protocol/schemas/foundation/host.ts';
import type { Attempt, Run } from '../../../../protocol/schemas/workloads/run.ts';
import { hostA, newWorld } from '../../../framework/model-world.ts';

const at = new Date(0).toISOString();
const context = { nowMs: 10_000, rng: () => 0.5 };
const attempt: Attempt = {
  containerId: 'ct_1' as ContainerId,
  hostId: hostA,
  hostName: 'h1',
  awardedAt: at,
  startedAt: at,
};
const running: Run = {
  id: 'rn_1',
  stack: 'shop',
  app: 'job',
  appUid: 'ap_1',
  cluster: 'default',
  version: 1,
  operationId: 'op_1' as OperationId,
  state: 'running',
  attempts: [attempt],
  createdAt: at,
  createdBy: 'ann',
};
const reported = (state: Partial<ContainerState>): Observed => ({
  kind: 'reported',
  container: { phase: 'completed', wanted: 'running', ...state } as ContainerState,
});
const because = (code: string) => ({ reason: { code, detail: 'why' } });

describe('a running run', () => {
  it.each<[string, Observed, Run['state'], Run['state']]>([
    ['keeps running', reported({ phase: 'running' }), 'running', 'running'],
    ['is not reported yet', { kind: 'uncertain' }, 'running', 'running'],
    ['exits with 0', reported({ exitCode: 0 }), 'succeeded', 'succeeded'],
    ['exits with 3', reported({ exitCode: 3, ...because('container-exited') }), 'failed', 'pending'],
    [
      'exits with 0 when Docker stops it',
      reported({ exitCode: 0, ...because('container-exited') }),
      'failed',
      'pending',
    ],
    ['exits with 0 when a user stops it', reported({ exitCode: 0, wanted: 'stopped' }), 'cancelled', 'cancelled'],
    ['loses power', reported({ exitCode: 255, ...because('container-interrupted') }), 'unknown', 'pending'],
    ['loses its host', { kind: 'host-lost' }, 'unknown', 'pending'],
    ['is removed', { kind: 'gone' }, 'unknown', 'pending'],
  ])('whose container %s', (_what, observed, withoutRetries, withRetries) => {
    const states = [{}, { retries: 1 }].map((settings) => advanceRun(running, settings, () => observed, context).state);
    expect(states).toEqual([withoutRetries, withRetries]);
    const cancelled = advanceRun({ ...running, cancelRequested: true }, { retries: 1 }, () => observed, context);
    expect(nextAttemptAtMs(cancelled)).toBeUndefined();
  });
});

it("a run borrows neither an app's aliases nor its ports", () => {
  const web = {
    image: 'web:1',
    env: { A: '1', B: '1' },
    secrets: [{ name: 'db' }],
    command: ['serve'],
    networks: [{ name: 'back', aliases: ['api'] }],
    ports: [{ container: 80 }],
  };
  expect(borrowSpec(web, { env: { B: '2' } })).toEqual({
    image: 'web:1',
    env: { A: '1', B: '2' },
    secrets: [{ name: 'db' }],
    networks: [{ name: 'back' }],
  });
});

describe("a run's variables and secrets replace borrowed ones by target", () => {
  const [file, variable] = [{ name: 'pw' }, { name: 'pw', env: 'PW' }];
  const [other, atPath, asPw, asA] = [
    { name: 'pw', env: 'OTHER' },
    { name: 'new', target: '/run/secrets/pw' },
    { name: 'new', env: 'PW' },
    { name: 'new', env: 'A' },
  ];
  it.each([
    [{ secrets: [other] }, [file, variable, other], { A: '1' }],
    [{ secrets: [atPath] }, [variable, atPath], { A: '1' }],
    [{ secrets: [asPw] }, [file, asPw], { A: '1' }],
    [{ secrets: [asA] }, [file, variable, asA], {}],
    [{ env: { PW: 'x' } }, [file], { A: '1', PW: 'x' }],
  ])('%j', (own, secrets, env) => {
    const image = 'web:1';
    expect(borrowSpec({ image, env: { A: '1' }, secrets: [file, variable] }, own)).toEqual({ image, env, secrets });
  });
});

describe('a command is refused', () => {
  const [job, web] = ['job', 'web'].map((app) => ({ stack: 'jobs', app, cluster: 'default' }));
  const image = 'test:1';
  it.each([
    [{ kind: 'app.deploy', ...job, replicas: 2 }, '/replicas'],
    [{ kind: 'app.deploy', ...web, spec: { image, restart: 'never' } }, '/spec/restart'],
    [{ kind: 'app.deploy', ...web, spec: { image, retries: 1 } }, '/spec/retries'],
    [{ kind: 'app.deploy', ...web, mode: 'job', startsRun: true }, '/mode'],
    [{ kind: 'app.scale', ...job, replicas: 2 }, undefined],
  ])('if it mixes jobs and replicas: %j', (command, pointer) => {
    const world = newWorld();
    world.do({ kind: 'stack.put', stack: 'jobs' });
    world.do({ kind: 'app.deploy', ...job, spec: { image, restart: 'never' } } as Command);
    world.do({ kind: 'app.deploy', ...web, spec: { image } } as Command);
    expect(world.ask(command as Command)).toMatchObject({ ok: false, fieldErrors: pointer ? [{ pointer }] : [] });
  });
});
