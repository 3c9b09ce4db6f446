import { describe, expect, it } from 'vitest';
import { labelKeys } from '../../../../agent/workloads/runtime/labels.ts';
import type { StackRequest } from '../../../../protocol/schemas/stacks/stack.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { begin, deployed, onMesh } from '../../framework/agent-scenario.ts';

type Apps = Record<string, object>;

const context = { actor: { id: 'admin', role: 'admin' as const }, signal: new AbortController().signal };
const scenario = (play: (mesh: MemoryMesh) => Promise<void>) => () =>
  onMesh({ hosts: 3, latencyMs: 2 }, async (mesh) => {
    // The first host takes the requests, so no test may lose it.
    await mesh.run(1, { kind: 'host.set', hostId: mesh.host(1).id, cordoned: true });
    await play(mesh);
  });
const sh = (script: string) => ({ command: ['sh', '-c', script] });
/** The check is too rare to run, so the test sets the health. */
const checked = { healthcheck: { test: 'check', interval: '1h' } };
const stacksOf = (mesh: MemoryMesh) => mesh.host(1).platform.stacks;

function requestOf(apps: Apps, options: StackRequest = {}): StackRequest {
  const withImages = Object.entries(apps).map(([name, app]) => [name, { image: 'test:1', ...app }]);
  const file = { services: Object.fromEntries(withImages), volumes: { data: {} }, secrets: { key: { file: './key' } } };
  return {
    compose: { files: { 'compose.yaml': JSON.stringify(file), key: 'secret' } },
    healthyDeadlineMs: 20_000,
    ...options,
  };
}
const start = async (mesh: MemoryMesh, apps: Apps, options?: StackRequest) =>
  begin(mesh, 1, await mesh.settle(stacksOf(mesh).deployCommand('shop', requestOf(apps, options), context)));
/** Deploys, and returns the problem if there is one. */
const up = async (...args: Parameters<typeof start>) =>
  (await args[0].finished(1, await start(...args), 240_000)).problem?.detail;

const containers = (mesh: MemoryMesh, app: string) =>
  mesh.hosts.flatMap(({ engine }, index) =>
    engine.containers
      .filter(({ labels }) => labels[labelKeys.app] === app)
      .map((c) => ({ ...c, engine, host: index + 1 })),
  );
async function find(mesh: MemoryMesh, app: string, state = 'running') {
  const match = () => containers(mesh, app).find((c) => c.state === state);
  await mesh.until(`${app} is ${state}`, () => match() !== undefined);
  return match() ?? expect.unreachable();
}
/** Counts the starts of all containers, once anything that would restart has had the time. */
async function starts(mesh: MemoryMesh): Promise<number> {
  await mesh.advance(40_000);
  return mesh.hosts.reduce((sum, { engine }) => sum + (engine.calls.get('start') ?? 0), 0);
}
async function reboot(mesh: MemoryMesh, host: number): Promise<void> {
  mesh.kill(host);
  mesh.host(host).engine.crash();
  mesh.host(host).engine.recover();
  await mesh.restart(host);
}
async function upHealthy(mesh: MemoryMesh, db: object) {
  const id = await start(mesh, { db: { ...checked, ...db } });
  const container = await find(mesh, 'db');
  container.engine.setHealth(container.engineId, 'healthy');
  expect(await mesh.finished(1, id)).toMatchObject({ state: 'succeeded' });
  return container;
}

describe('a Compose service that exits with 0', () => {
  it.each<[string, (mesh: MemoryMesh, host: number) => unknown]>([
    ['a reboot', reboot],
    ['the loss of its host', (mesh, host) => mesh.kill(host)],
    ['a drain', (mesh, host) => deployed(mesh, 1, { kind: 'host.drain', hostId: mesh.host(host).id, moves: [] })],
  ])('stays finished after %s, until it changes', (_, fault) =>
    scenario(async (mesh) => {
      expect(await up(mesh, { task: sh('exit 0') })).toBeUndefined();
      await fault(mesh, (await find(mesh, 'task', 'exited')).host);
      expect(await starts(mesh)).toBe(1);
      expect(await up(mesh, { task: sh('exit 0') })).toBeUndefined();
      expect(await starts(mesh)).toBe(1);
      expect(stacksOf(mesh).get('shop')?.item).toMatchObject({ status: 'deployed', apps: [{ ready: 0, finished: 1 }] });
      expect(await up(mesh, { task: sh('sleep 2') })).toBeUndefined();
      expect(await starts(mesh)).toBe(2);
    })(),
  );

  it.each([{ replicas: 2 }, { mode: 'global' }])(
    'runs each replica of %o once per version, and lets its dependents start',
    (deploy) =>
      scenario(async (mesh) => {
        for (const script of ['echo 1', 'echo 2'])
          expect(await up(mesh, { task: { ...sh(script), deploy }, web: { depends_on: ['task'] } })).toBeUndefined();
        expect(await starts(mesh)).toBe(5);
        expect(containers(mesh, 'task')).toHaveLength(2);
      })(),
  );

  it(
    'does not repeat its old version when a deploy is undone',
    scenario(async (mesh) => {
      await up(mesh, { task: sh('echo 1') });
      const bad = { ...sh('exit 1'), restart: 'on-failure:1', depends_on: ['task'] };
      expect(await up(mesh, { task: sh('echo 2'), bad })).toContain('after 1 restart, the limit');
      expect(await starts(mesh)).toBe(4);
    }),
  );

  it.each([
    { cause: 'itself', isAgentDown: true, expected: 1 },
    { cause: 'a signal', isAgentDown: false, expected: 2 },
    { cause: 'a signal', isAgentDown: true, expected: 2 },
    { cause: 'a reboot', isAgentDown: true, expected: 2 },
  ])('starts $expected times if the cause is $cause (agent down: $isAgentDown)', ({ cause, isAgentDown, expected }) =>
    scenario(async (mesh) => {
      await up(mesh, { worker: {} });
      const { engine, engineId, host } = await find(mesh, 'worker');
      if (isAgentDown) mesh.kill(host);
      if (cause === 'a signal') engine.change(engineId, 'kill', {});
      engine.exit(engineId, 0);
      if (cause === 'a reboot') engine.crash();
      engine.recover();
      if (isAgentDown) await mesh.restart(host);
      expect(await starts(mesh)).toBe(expected);
    })(),
  );
});

describe('a restart policy', () => {
  it(
    'gives up at its limit, even across an agent restart, until the next deploy',
    scenario(async (mesh) => {
      const apps = { worker: { ...sh('sleep 2; exit 3'), restart: 'on-failure:9' } };
      await up(mesh, apps);
      await mesh.advance(8_000);
      const { host } = await find(mesh, 'worker');
      await mesh.advance(500);
      mesh.kill(host);
      await mesh.restart(host);
      await mesh.advance(60_000);
      expect(await starts(mesh)).toBe(10);
      expect(stacksOf(mesh).get('shop')?.item).toMatchObject({ status: 'failed' });
      await up(mesh, apps);
      expect(await starts(mesh)).toBeGreaterThan(10);
    }),
  );

  it(
    'waits for its delay, and forgets restarts after its window',
    scenario(async (mesh) => {
      const deploy = { restart_policy: { max_attempts: 1, delay: '10s', window: '4s' } };
      await up(mesh, { worker: { ...sh('sleep 6; exit 1'), deploy } });
      expect(await starts(mesh)).toBe(3);
    }),
  );
});

describe('an unhealthy Compose service', () => {
  it(
    'keeps running, also under a new agent',
    scenario(async (mesh) => {
      const { engine, engineId, host } = await upHealthy(mesh, {});
      // Until then, it would fail the deploy.
      await mesh.advance(65_000);
      engine.setHealth(engineId, 'unhealthy');
      expect(await starts(mesh)).toBe(1);
      mesh.kill(host);
      await mesh.restart(host);
      expect(await starts(mesh)).toBe(1);
      expect(stacksOf(mesh).get('shop')?.item).toMatchObject({ status: 'deployed', health: 'down' });
      engine.setHealth(engineId, 'healthy');
      await mesh.until('it is ready', () => stacksOf(mesh).get('shop')?.item.health === 'healthy');
    }),
  );

  it(
    'is restarted on request',
    scenario(async (mesh) => {
      const { engine, engineId } = await upHealthy(mesh, { 'x-shoal': { restartUnhealthy: true } });
      engine.setHealth(engineId, 'unhealthy');
      expect(await starts(mesh)).toBe(2);
    }),
  );

  it(
    'is rolled back if it is an update',
    scenario(async (mesh) => {
      const { name } = await upHealthy(mesh, {});
      expect(await up(mesh, { db: { ...checked, image: 'test:2' } })).toContain('was not ready within 20 s');
      expect(containers(mesh, 'db')).toMatchObject([{ name }]);
    }),
  );
});

describe('a slow first start', () => {
  const db = { ...checked, volumes: ['data:/data'], secrets: ['key'] };

  it(
    'outlives all deadlines with what it needs, and the next deploy waits for it',
    scenario(async (mesh) => {
      const apps = {
        cache: {},
        db: { ...db, depends_on: ['cache'] },
        web: { depends_on: { db: { condition: 'service_healthy' } } },
      };
      const first = await start(mesh, apps);
      const { engine, engineId } = await find(mesh, 'db');
      engine.change(engineId, 'exec_die', { failedCheck: { exitCode: 1, output: 'importing\n' } });
      await mesh.until(
        'the output is shown',
        () => JSON.stringify(mesh.host(1).platform.operation(first)).includes('exit code 1: importing'),
        10_000,
      );
      expect((await mesh.finished(1, first)).problem?.detail).toMatch(
        /within 20 s.*importing.*left running to finish: db.*cache.*volume shop\/data/s,
      );
      const plan = await mesh.settle(
        stacksOf(mesh).plan('shop', requestOf({ db: { ...db, image: 'test:2' } }), context),
      );
      expect(JSON.stringify(plan.notices)).toContain('db is still in its first start');
      const second = await start(mesh, apps, { healthyDeadlineMs: 3_600_000 });
      await mesh.advance(16 * 60_000);
      expect(containers(mesh, 'web')).toEqual([]);
      engine.setHealth(engineId, 'healthy');
      expect(await mesh.finished(1, second)).toMatchObject({ state: 'succeeded' });
      expect(await starts(mesh)).toBe(3);
      expect(stacksOf(mesh).get('shop')?.item).toMatchObject({ status: 'deployed' });
    }),
  );

  it('times out if it keeps crashing', () =>
    onMesh({ hosts: 1, latencyMs: 2 }, async (mesh) => {
      const web = { ...checked, ...sh('sleep 12; exit 1'), restart: 'always' };
      expect(await up(mesh, { web })).toContain('left running to finish: web');
      const running = () =>
        mesh
          .host(1)
          .platform.operations()
          .filter(({ state }) => state === 'running');
      expect(running()).toHaveLength(1);
      await mesh.advance(19 * 60_000);
      expect(running()).toEqual([]);
    }));

  it(
    'outlives the failure of another app',
    scenario(async (mesh) => {
      const bad = { ...sh('exit 1'), restart: 'on-failure:1', depends_on: ['db'] };
      expect(await up(mesh, { db, bad })).toMatch(/"bad" failed.*left running to finish: db/s);
      await mesh.advance(40_000);
      expect([containers(mesh, 'db'), containers(mesh, 'bad')]).toMatchObject([[{ state: 'running' }], []]);
    }),
  );
});

describe('the plan of an unchanged stack', () => {
  const warnings = async (mesh: MemoryMesh, apps: Apps) =>
    (await mesh.settle(stacksOf(mesh).plan('shop', requestOf(apps), context))).notices
      .flatMap(({ level, detail }) => (level === 'warning' ? detail : []))
      .join();

  it(
    'warns of an app that has turned unhealthy',
    scenario(async (mesh) => {
      const { engine, engineId } = await upHealthy(mesh, {});
      expect(await warnings(mesh, { db: checked })).toBe('');
      engine.setHealth(engineId, 'unhealthy');
      await mesh.advance(5_000);
      expect(await warnings(mesh, { db: checked })).toMatch(/is failing.*shoal logs shop\/db/s);
    }),
  );

  it(
    'warns of a task that fails again and again after it has started',
    scenario(async (mesh) => {
      const apps = { task: sh('sleep 6; exit 1') };
      expect(await up(mesh, apps)).toBeUndefined();
      await mesh.advance(20_000);
      expect(await warnings(mesh, apps)).toMatch(/is failing.*code 1/s);
    }),
  );
});

it(
  'a volume does not move while a first start writes to it',
  scenario(async (mesh) => {
    await up(mesh, { db: { ...checked, volumes: ['data:/data'] } });
    const toHostId = mesh.host((await find(mesh, 'db')).host === 2 ? 3 : 2).id;
    const id = await begin(mesh, 1, { kind: 'volume.move', stack: 'shop', volume: 'data', toHostId });
    expect((await mesh.finished(1, id)).problem?.detail).toContain('still in its first start');
    expect(await starts(mesh)).toBe(1);
  }),
);

it('a shutdown stops apps in reverse dependency order, but does not let a slow client hold up its server', () =>
  onMesh({ hosts: 1, latencyMs: 2 }, async (mesh) => {
    const slow = (stop_grace_period: string) => ({ ...sh('trap "" TERM; sleep 9999'), stop_grace_period });
    const apps = {
      db: {},
      api: { ...slow('5m'), depends_on: ['db'] },
      web: { ...slow('10s'), depends_on: ['api'] },
    };
    expect(await up(mesh, apps)).toBeUndefined();
    const { dataplane, services: agent } = mesh.host(1);
    const done = agent.shutDown();
    for (const [delayMs, reachable] of [
      [5_000, ['api', 'db']],
      [15_000, ['db']],
      [15_000, []],
    ] as const) {
      await mesh.advance(delayMs);
      expect(dataplane.state?.apps.flatMap(({ app, endpoints }) => endpoints.map(() => app))).toEqual(reachable);
    }
    await mesh.advance(300_000);
    await done;
  }));
