import { expect, it } from 'vitest';
import { catalogViewOf } from '../../../../agent/foundation/catalog/catalog.ts';
import { readOperation } from '../../../../agent/foundation/operations/core/lifecycle.ts';
import { findStep } from '../../../../agent/foundation/operations/core/steps.ts';
import { isSequential } from '../../../../protocol/schemas/foundation/operation.ts';
import { approving } from '../../../framework/model-world.ts';
import '../../../../agent/stacks/deploys/source/load-request.ts';
import { appRecords } from '../../../../agent/workloads/apps/records.ts';
import { labelKeys } from '../../../../agent/workloads/runtime/labels.ts';
import type { OperationId } from '../../../../protocol/ids.ts';
import type { StackRequest } from '../../../../protocol/schemas/stacks/stack.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { begin, deployed, onMesh, seeds } from '../../framework/agent-scenario.ts';

type Services = Record<string, object>;
const context = { actor: { id: 'admin', role: 'admin' as const }, signal: new AbortController().signal };

const shop = (tag: number, releaseCommand = 'sleep 5', web: object = {}): Services => ({
  db: { image: 'db:1', healthcheck: { test: 'true', interval: '3s' } },
  web: { image: `app:${tag}`, depends_on: ['db'], 'x-shoal': { releaseCommand, releaseCommandTimeout: '1m' }, ...web },
  worker: { image: `app:${tag}` },
});

function stackOn(mesh: MemoryMesh) {
  const containers = () =>
    mesh.hosts.flatMap(({ engine, number }) =>
      engine.containers.map((c) => ({ ...c, engine, host: number, app: c.labels[labelKeys.app] })),
    );
  const requestOf = (services: Services) => ({
    compose: {
      files: {
        'compose.yaml': JSON.stringify({ services, volumes: { data: {} }, secrets: { key: { file: './key' } } }),
        key: 'secret',
      },
    },
  });
  const stack = {
    mesh,
    via: 1,
    containers,
    platform: () => mesh.host(stack.via).platform,
    running: (app: string) => containers().find((c) => c.app === app && c.state === 'running'),
    runs: () =>
      stack
        .platform()
        .runs({ stack: 'shop' })
        .map(({ state }) => state),
    plan: async (services: Services) =>
      (await mesh.settle(stack.platform().stacks.plan('shop', requestOf(services), context))).notices
        .map(({ detail }) => detail)
        .join('\n'),
    start: async (services: Services, options?: StackRequest) =>
      begin(
        mesh,
        stack.via,
        await mesh.settle(
          stack.platform().stacks.deployCommand('shop', { ...requestOf(services), ...options }, context),
        ),
      ),
    /** Deploys, and returns the problem and the order of events. Only the end of a release command is an event. */
    async up(services: Services, options?: StackRequest) {
      const seen = new Set(containers().map(({ host, engineId }) => host + engineId));
      const order: string[] = [];
      const id = await stack.start(services, options);
      await mesh.until(
        'the deploy ends',
        () => {
          for (const { host, engineId, app = '', state } of containers()) {
            if (seen.has(host + engineId) || (app.endsWith('-release-command') && state !== 'exited')) continue;
            seen.add(host + engineId);
            order.push(app);
          }
          return stack.platform().operation(id)?.state !== 'running';
        },
        240_000,
      );
      return { order: order.join(' '), problem: stack.platform().operation(id)?.problem?.detail };
    },
  };
  return stack;
}
const scenario = (play: (stack: ReturnType<typeof stackOn>) => Promise<void>, options = {}) =>
  onMesh(
    { hosts: 1, latencyMs: 2, localImages: ['app:1', 'app:2', 'db:1', 'db:2', 'other:1', 'proxy:1'], ...options },
    (mesh) => play(stackOn(mesh)),
  );
const inOrder = (pattern: string) => ({ order: expect.stringMatching(`^${pattern}$`) });
const BOTH = '(web worker|worker web)';

it('runs between the dependencies and the other services, and only if its service or command changes', () =>
  scenario(async ({ mesh, up, plan, runs, platform }) => {
    expect(await plan(shop(1))).toContain('will run after db');
    expect(await up(shop(1))).toEqual(inOrder(`db web-release-command ${BOTH}`));
    expect(await plan(shop(1))).not.toContain('release');
    expect(await up(shop(1))).toEqual(inOrder(''));
    expect(await up({ ...shop(1), worker: { image: 'other:1' } })).toEqual(inOrder('worker'));
    expect(await up(shop(2))).toEqual(inOrder(`web-release-command ${BOTH}`));
    await deployed(mesh, 1, await mesh.settle(platform().stacks.rollbackCommand('shop', 1, context)));
    expect(runs()).toHaveLength(2);
    expect(await up(shop(1, 'sleep 1'))).toEqual(inOrder('web-release-command'));
    expect(await up(shop(1, ''))).toEqual(inOrder(''));
    expect(platform().app('shop', 'web-release-command')).toBeUndefined();
  }));

it("has the service's variables, secrets and volumes, but none of its names or ports", () =>
  scenario(async ({ up, platform }) => {
    const web = {
      environment: { A: '1' },
      secrets: ['key'],
      volumes: ['data:/data'],
      entrypoint: 'serve',
      command: 'sleep 9999',
      hostname: 'www',
      networks: { default: { aliases: ['api'] } },
      ports: [{ target: 80, published: 8080, mode: 'host' }],
    };
    for (const tag of [1, 2]) expect((await up(shop(tag, 'sleep 1', web))).problem).toBeUndefined();
    const spec = platform().versions('shop', 'web-release-command').at(-1)?.spec;
    expect(spec).toMatchObject({
      image: 'app:2',
      entrypoint: ['/bin/sh', '-c', 'sleep 1'],
      env: { A: '1' },
      secrets: [{ name: 'key' }],
      volumes: [{ name: 'data' }],
    });
    expect(JSON.stringify(spec)).not.toMatch(/"(command|ports|hostname|aliases)"/);
  }));

it.for([true, false])(
  'stops the deploy if it fails or times out, and runs again in the next (rollback: %s)',
  (rollback) =>
    scenario(async ({ up, running, runs }) => {
      const proxy = { image: 'proxy:1', depends_on: ['worker'] };
      await up({ ...shop(1), proxy });
      const old = running('web')?.engineId;
      const bad = ['echo no such column; exit 3', /release command of "web" failed.*no such column/s] as const;
      for (const [script, text] of [bad, bad, ['sleep 999', /releaseCommandTimeout/] as const])
        expect(await up({ ...shop(2, script), proxy }, { rollback })).toEqual({
          order: 'web-release-command',
          problem: expect.stringMatching(text),
        });
      expect(running('web')?.engineId).toBe(old);
      expect(runs()).toEqual(['succeeded', 'failed', 'failed', 'timed-out']);
    }),
);

it("gets the service's overrides, and runs again in the target of a promotion, without them", () =>
  scenario(async ({ mesh, up, platform }) => {
    await up(shop(1));
    const { spec } = platform().versions('shop', 'web')[0] ?? expect.unreachable();
    await deployed(mesh, 1, {
      kind: 'app.deploy',
      stack: 'shop',
      app: 'web',
      cluster: 'default',
      spec: { ...spec, env: { MODE: 'test' } },
    });
    await up(shop(2));
    await deployed(
      mesh,
      1,
      await mesh.settle(platform().stacks.deployCommand('live', { promote: { from: 'shop' } }, context)),
    );
    const jobs = ['shop', 'live'].map((stack) => platform().versions(stack, 'web-release-command').at(-1)?.spec);
    expect(jobs.map((job) => [job?.image, job?.env?.MODE])).toEqual([
      ['app:2', 'test'],
      ['app:2', undefined],
    ]);
    expect(platform().runs({ stack: 'live' })).toMatchObject([{ state: 'succeeded' }]);
  }));

it('keeps the job of a failed first deploy until the stack is removed', () =>
  scenario(async ({ mesh, up, runs, platform }) => {
    expect((await up(shop(1, 'exit 1', { depends_on: [], secrets: ['key'] }))).problem).toContain(
      'add that to depends_on',
    );
    expect([runs(), platform().stacks.get('shop')?.item.status]).toEqual([['failed'], 'failed']);
    await deployed(mesh, 1, { kind: 'stack.delete', stack: 'shop' });
    expect(platform().stacks.get('shop')).toBeUndefined();
  }));

it.for([true, false])('is stopped by a cancel (rollback: %s)', (rollback) =>
  scenario(async ({ mesh, start, running, runs }) => {
    const operationId = (await start(shop(1, 'sleep 999'), { rollback })) as OperationId;
    await mesh.until('it runs', () => running('web-release-command') !== undefined);
    await mesh.cancel(1, operationId);
    expect(await mesh.finished(1, operationId)).toMatchObject({ state: 'cancelled' });
    await mesh.until('it has stopped', () => runs()[0] === 'cancelled');
  }),
);

it('lets a rebuilt dependency wait if it has replicas, but upgrades a database first', () =>
  scenario(async ({ up }) => {
    const chain = (tag: number) => ({
      ...shop(tag, 'sleep 2', { depends_on: ['worker'] }),
      db: { image: `db:${tag}` },
      worker: { image: `app:${tag}`, depends_on: ['db'], 'x-shoal': { releaseCommand: 'sleep 5' } },
    });
    expect(await up(chain(1))).toEqual(inOrder('db worker-release-command worker web-release-command web'));
    expect(await up(chain(2))).toEqual(inOrder('db worker-release-command web-release-command worker web'));
  }));

it('does not start while an unchanged dependency is unhealthy', () =>
  scenario(async ({ mesh, up, start, running }) => {
    const db = { image: 'db:1', healthcheck: { test: 'check', interval: '1h' } };
    const id = await start({ ...shop(1), db });
    await mesh.until('db runs', () => running('db') !== undefined);
    const { engine, engineId } = running('db') ?? expect.unreachable();
    engine.setHealth(engineId, 'healthy');
    await mesh.finished(1, id);
    engine.setHealth(engineId, 'unhealthy');
    await mesh.advance(2_000);
    expect(await up({ ...shop(2), db }, { healthyDeadlineMs: 10_000 })).toEqual({
      order: '',
      problem: expect.stringContaining('db did not become healthy'),
    });
  }));

it('is skipped outside a stack deploy only on request', () =>
  scenario(async ({ mesh, up, runs }) => {
    await up(shop(1));
    const upgrade = { kind: 'app.deploy', stack: 'shop', app: 'web', cluster: 'default', image: 'app:2' } as const;
    for (const app of ['web', 'worker'])
      await expect(mesh.run(1, { ...upgrade, app })).rejects.toThrow('needs the release command of "web"');
    await deployed(mesh, 1, { ...upgrade, app: 'db', image: 'db:2' });
    await deployed(mesh, 1, { ...upgrade, skipReleaseCommand: true });
    await deployed(mesh, 1, { ...upgrade, image: 'app:1' });
    await deployed(mesh, 1, upgrade);
    await up(shop(2));
    expect(runs()).toHaveLength(2);
  }));

it('is refused by the plan if its name is taken or the quota has no room for it', () =>
  scenario(async ({ mesh, up, plan }) => {
    expect(await plan({ ...shop(1), 'web-release-command': { image: 'app:1' } })).toContain(
      'another app has that name',
    );
    await up(shop(1));
    await mesh.addTeam('red');
    await mesh.run(
      1,
      { kind: 'owner.set', type: 'stack', name: 'shop', team: 'red', from: null },
      { actor: approving('image=db') },
    );
    await mesh.run(1, { kind: 'quota.set', team: 'red', containers: 3 });
    expect(await plan(shop(2))).toMatch(/cannot run next to its replicas.*quota/);
  }));

const faults = ['stacks/shop', appRecords.key('shop', 'web-release-command')].flatMap((key) =>
  ['due', 'recorded', 'running'].flatMap((moment) => seeds(5).map((seed) => ({ key, moment, seed }))),
);
it.for(faults)('runs once if the steward of $key dies when it is $moment (seed $seed)', ({ key, moment, seed }) =>
  scenario(
    async (stack) => {
      const { mesh, running, runs } = stack;
      const steward = mesh.stewardOf(key);
      stack.via = (steward % 3) + 1;
      await mesh.run(stack.via, { kind: 'host.set', hostId: mesh.host(steward).id, cordoned: true });
      const id = await stack.start(shop(1));
      const isDue = () => {
        const operation = readOperation(catalogViewOf(mesh.host(stack.via).services.catalog), id);
        return operation && isSequential(operation) && findStep(operation.steps, 'release-command web')?.hasBegun;
      };
      while (!(moment === 'due' ? isDue() : moment === 'recorded' ? runs().length > 0 : running('web-release-command')))
        await mesh.advance(2);
      mesh.kill(steward);
      expect(await mesh.finished(stack.via, id, 240_000)).toMatchObject({ state: 'succeeded' });
      await mesh.restart(steward);
      await mesh.advance(30_000);
      expect(runs()).toEqual(['succeeded']);
      expect(stack.containers().filter(({ app }) => app === 'web-release-command')).toHaveLength(1);
    },
    { hosts: 3, seed },
  ),
);

it.for([1, 2, 3])('outlasts 60 s in which its host is cut off (seed %i)', (seed) =>
  scenario(
    async (stack) => {
      const { mesh, running } = stack;
      const id = await stack.start(shop(1, 'sleep 20', { depends_on: [] }));
      await mesh.until('it runs', () => stack.runs()[0] === 'running');
      const { host } = running('web-release-command') ?? expect.unreachable();
      mesh.partition(
        [host],
        [1, 2, 3].filter((number) => number !== host),
      );
      await mesh.advance(60_000);
      mesh.heal();
      expect(await mesh.finished((host % 3) + 1, id, 240_000)).toMatchObject({ state: 'succeeded' });
      expect(stack.runs()).toEqual(['succeeded']);
    },
    { hosts: 3, seed },
  ),
);

it('is not started again if its host dies', () =>
  scenario(
    async (stack) => {
      const { mesh, running } = stack;
      const id = await stack.start(shop(1, 'sleep 50', { depends_on: [] }));
      await mesh.until('it runs', () => stack.runs()[0] === 'running');
      const { host } = running('web-release-command') ?? expect.unreachable();
      mesh.kill(host);
      expect((await mesh.finished((host % 3) + 1, id, 240_000)).problem?.detail).toContain('not started again');
      expect(stack.containers().map(({ app }) => app)).toEqual(['web-release-command']);
    },
    { hosts: 3 },
  ));
