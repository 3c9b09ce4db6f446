import { describe, expect, it, vi } from 'vitest';
import { SecretCipher } from '../../../../agent/foundation/catalog/secret-cipher.ts';
import { labelKeys } from '../../../../agent/workloads/runtime/labels.ts';
import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { StackRequest } from '../../../../protocol/schemas/stacks/stack.ts';
import type { StackApp, StackDocument } from '../../../../protocol/schemas/stacks/stack-document.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { begin, deployed, MiB, onEngines, onMesh } from '../../framework/agent-scenario.ts';
import { putUpstream, testImage } from '../../images/registry/image-scenario.ts';

const context = { actor: { id: 'admin', role: 'admin' as const }, signal: new AbortController().signal };
const scenario = (play: (mesh: MemoryMesh) => Promise<void>) => () => onMesh({ hosts: 3, latencyMs: 2 }, play);
const sh = (script: string) => ({ command: ['sh', '-c', script] });
const app = (name: string, spec: Partial<StackApp['spec']> = {}, more: Partial<StackApp> = {}): StackApp => ({
  name,
  spec: { image: 'test:1', ...spec },
  ...more,
});
const needs = (name: string, condition: 'started' | 'healthy' | 'completed' = 'healthy') => ({
  dependsOn: [{ app: name, condition }],
});
const publishes = (...ports: number[]) => ({
  ports: ports.map((published) => ({ published, target: published, protocol: 'tcp' as const })),
});
const shares = (...names: string[]) => ({
  volumes: names.map((name) => ({ name, target: `/${name}`, sharing: 'shared' as const })),
});

type Options = StackRequest & Partial<StackDocument> & { name?: string };
const stacksOf = (mesh: MemoryMesh) => mesh.host(1).platform.stacks;
const commandOf = (
  mesh: MemoryMesh,
  apps: StackApp[],
  { name = 'shop', secrets = [], networks = [], ...options }: Options = {},
) => mesh.settle(stacksOf(mesh).deployCommand(name, { document: { apps, secrets, networks }, ...options }, context));
const tryUp = async (...args: Parameters<typeof commandOf>) =>
  args[0].finished(1, await begin(args[0], 1, await commandOf(...args)), 240_000);
const up = async (...args: Parameters<typeof commandOf>) => deployed(args[0], 1, await commandOf(...args));

const containers = (mesh: MemoryMesh, app?: string) =>
  mesh.hosts
    .flatMap(({ engine, name: host }) => engine.containers.map((c) => ({ ...c, host, app: c.labels[labelKeys.app] })))
    .filter((c) => (app ?? c.app) === c.app);
const images = (mesh: MemoryMesh) =>
  containers(mesh)
    .map(({ app, image }) => `${app} ${image}`)
    .sort();
const ids = (mesh: MemoryMesh, app?: string) => containers(mesh, app).map(({ name }) => name);
const ports = (mesh: MemoryMesh, stack = 'shop') =>
  mesh
    .host(1)
    .platform.ingress.routes({ stack })
    .map((route) => (route.default ? 80 : route.port))
    .sort();

const stages = [
  app('compile', sh('sleep 5'), { mode: 'job' }),
  app('db', {}, needs('compile', 'completed')),
  app('web', {}, { ...needs('db', 'started'), ...publishes(8080) }),
  app('cache'),
];

describe('a stack', () => {
  it(
    'follows an upstream tag only on request, and then restarts the dependents that ask for it',
    scenario(async (mesh) => {
      const apps = [
        app('db', { image: 'registry.test/library/db:1' }, { replicas: 0 }),
        app('web', {}, needs('db')),
        app('api', {}, { dependsOn: [{ app: 'db', condition: 'healthy', restart: true }] }),
      ];
      const changes = async (pull: boolean) =>
        (await mesh.settle(stacksOf(mesh).plan('shop', { document: { apps }, pull }, context))).apps.map(
          ({ change }) => change,
        );
      putUpstream(mesh, testImage('old', 100), 'library/db', '1');
      await up(mesh, apps);
      putUpstream(mesh, testImage('new', 100), 'library/db', '1');
      await mesh.advance(70_000);
      expect(await changes(false)).toEqual(['unchanged', 'unchanged', 'unchanged']);
      expect(await changes(true)).toEqual(['update', 'unchanged', 'update']);
    }),
  );

  it(
    'starts in dependency order, and restarts nothing when it is deployed again',
    scenario(async (mesh) => {
      await up(mesh, stages);
      const started = containers(mesh).map(({ app, startedAt }) => `${startedAt} ${app}`);
      const order = [...started, `${containers(mesh, 'compile')[0]?.finishedAt} compiled`]
        .sort()
        .map((line) => line.split(' ')[1]);
      expect(order.slice(2)).toEqual(['compiled', 'db', 'web']);
      expect(
        stacksOf(mesh)
          .list()[0]
          ?.apps.find(({ name }) => name === 'web')?.dependsOn,
      ).toEqual(['db']);
      const before = ids(mesh);
      expect(await tryUp(mesh, stages)).toMatchObject({
        state: 'succeeded',
        input: { apps: Array(4).fill({ change: 'unchanged' }) },
        steps: stages.map(({ name }) => ({ name: `deploy ${name}`, state: 'done', detail: 'unchanged' })),
      });
      expect(ids(mesh)).toEqual(before);
      expect(stacksOf(mesh).get('shop')?.item).toMatchObject({ status: 'deployed', deploy: { number: 1 } });
    }),
  );

  it(
    'replaces a job that is still running, and brings it back if the deploy fails',
    scenario(async (mesh) => {
      const server = (image: string) => app('db', { image, ...shares('data') }, { mode: 'job', ...publishes(8080) });
      const running = () => containers(mesh, 'db').flatMap(({ image, finishedAt }) => (finishedAt ? [] : image));
      await up(mesh, [server('test:1')]);
      await up(mesh, [server('test:2')]);
      expect(running()).toEqual(['test:2']);
      const { problem } = await tryUp(mesh, [server('test:1'), app('bad', sh('exit 1'), needs('db', 'started'))]);
      expect(problem?.detail).toContain('"bad" failed');
      expect(running()).toEqual(['test:2']);
    }),
  );

  // At about 40 ms, the job is recorded but not yet awarded.
  it.each([0, 37, 40, 43])('is finished by another host if its steward dies after %i ms', (delayMs) =>
    scenario(async (mesh) => {
      const steward = mesh.stewardOf('stacks/shop');
      const via = (steward % 3) + 1;
      await mesh.run(via, { kind: 'host.set', hostId: mesh.host(steward).id, cordoned: true });
      const id = await begin(mesh, via, await commandOf(mesh, stages));
      await mesh.advance(delayMs);
      mesh.kill(steward);
      expect(await mesh.finished(via, id)).toMatchObject({ state: 'succeeded' });
      expect(images(mesh)).toEqual(['cache test:1', 'compile test:1', 'db test:1', 'web test:1']);
    })(),
  );

  it(
    'joins a repeated deploy, refuses another one, and undoes a cancelled one',
    scenario(async (mesh) => {
      const other = await commandOf(mesh, [app('other')]);
      const id = await begin(mesh, 1, await commandOf(mesh, stages));
      await expect(mesh.run(2, other)).rejects.toThrow('is still running');
      expect(await begin(mesh, 1, await commandOf(mesh, stages))).toBe(id);
      await mesh.advance(2_000);
      await mesh.cancel(1, id);
      expect(await mesh.finished(1, id)).toMatchObject({ state: 'cancelled' });
      expect(images(mesh)).toEqual([]);
      expect(stacksOf(mesh).get('shop')?.item).toMatchObject({ apps: [], status: 'failed' });
    }),
  );

  it(
    'undoes versions, modes, routes and secrets if an app fails, and shows its output',
    scenario(async (mesh) => {
      const uses = { secrets: [{ name: 'key' }] };
      const secrets = (value: string) => ({ secrets: [{ name: 'key', valueBase64: btoa(value) }] });
      await up(
        mesh,
        [app('web', uses, publishes(8080)), app('agent', { files: [{ path: '/a', content: 'b' }] }), app('old')],
        secrets('one'),
      );
      const next = [
        app('web', { ...uses, image: 'test:2' }, publishes(9090)),
        app('agent', {}, { mode: 'global' }),
        app('check', sh('echo no table; exit 3'), { mode: 'job', ...needs('web') }),
      ];
      const { problem } = await tryUp(mesh, next, { ...secrets('two'), prune: true });
      expect(problem?.detail).toMatch(/App "check" failed.*no table$/s);
      expect(images(mesh)).toEqual(['agent test:1', 'old test:1', 'web test:1']);
      expect(ports(mesh)).toEqual([8080]);
      expect(mesh.hosts.flatMap(({ secretFiles }) => [...secretFiles.files.values()].map(String))).toEqual(['one']);
      const before = ids(mesh, 'web');
      await up(mesh, [app('web', uses, publishes(8080))], secrets('three'));
      expect(ids(mesh, 'web')).not.toEqual(before);
    }),
  );

  it(
    'keeps partial changes on request, and rolls back to its earlier deploys',
    scenario(async (mesh) => {
      const rollBack = async () =>
        deployed(mesh, 1, await mesh.settle(stacksOf(mesh).rollbackCommand('shop', undefined, context)));
      await up(mesh, [app('web')]);
      const next = [
        app('web', { image: 'test:2' }),
        app('bad', sh('echo oops; exit 1')),
        app('last', {}, needs('bad')),
      ];
      expect((await tryUp(mesh, next, { rollback: false })).problem?.detail).toContain('oops');
      expect(images(mesh)).toEqual(['web test:2']);
      await rollBack();
      await up(mesh, [app('api')], { prune: true });
      expect(images(mesh)).toEqual(['api test:1']);
      await rollBack();
      expect(images(mesh)).toEqual(['web test:1']);
    }),
  );

  it(
    'is planned again for a retry, with the options of its request',
    scenario(async (mesh) => {
      await up(mesh, [app('old')]);
      const id = await begin(mesh, 1, await commandOf(mesh, stages, { prune: true }));
      await mesh.cancel(1, id);
      await mesh.finished(1, id);
      const retry = () => mesh.host(1).platform.retryOf(id, context);
      await deployed(mesh, 1, await mesh.settle(retry()));
      expect(images(mesh)).toEqual(['cache test:1', 'compile test:1', 'db test:1', 'web test:1']);
      await expect(retry()).rejects.toThrow('shoal stack deploy shop');
    }),
  );

  it(
    'waits on a new steward until the key of its change set has arrived',
    scenario(async (mesh) => {
      const id = await begin(mesh, 1, await commandOf(mesh, stages));
      mesh.kill(mesh.stewardOf('stacks/shop'));
      const via = mesh.running[0]?.number ?? 1;
      {
        using _lacks = vi.spyOn(SecretCipher.prototype, 'lacksKeyFor').mockReturnValue(true);
        using _fails = vi.spyOn(SecretCipher.prototype, 'decrypt').mockImplementation(() => {
          throw new ShoalError('not-ready', msg('trust.key-missing'));
        });
        await mesh.advance(15_000);
      }
      expect(mesh.host(via).platform.operation(id)?.state).toBe('running');
      await mesh.cancel(via, id);
      expect(await mesh.finished(via, id, 240_000)).toMatchObject({ state: 'cancelled' });
    }),
  );

  it(
    'gives an app that exits until its database is up more tries',
    scenario(async (mesh) => {
      const stop = mesh.clock.every(100, () => {
        for (const { engine } of mesh.hosts)
          for (const c of engine.containers)
            if (c.state === 'running' && c.labels[labelKeys.app] === 'web') engine.exit(c.engineId, 1);
      });
      mesh.clock.after(15_000, stop);
      await up(mesh, [app('db'), app('web', {}, needs('db', 'started'))]);
      expect(onEngines(mesh, 'web')).toHaveLength(1);
    }),
  );

  it(
    'reports what cannot work, with its line, before anything changes',
    scenario(async (mesh) => {
      const at = { file: 'compose.yaml', line: 7, key: 'services.b' };
      const large = { memoryBytes: 600 * MiB };
      await expect(
        commandOf(mesh, [app('a', large, { replicas: 2 }), app('b', large, { replicas: 2, at })]),
      ).rejects.toThrow(
        /^compose.yaml:7: services.b: No host can take b\. h1: b needs 600 MiB of memory, but only \d+ MiB is free/,
      );
      await expect(commandOf(mesh, [app('a', {}, needs('b')), app('b', {}, needs('a'))])).rejects.toThrow(
        'a -> b -> a',
      );
      await expect(commandOf(mesh, [app('a')], { networks: [{ name: 'proxy', external: true }] })).rejects.toThrow(
        'network create proxy',
      );
      const compose = {
        files: { 'compose.yaml': 'services:\n  a:\n    image: test:1\n    env_file: /etc/os-release\n' },
      };
      await expect(stacksOf(mesh).deployCommand('shop', { compose }, context)).rejects.toThrow(
        /compose.yaml:4: .*os-release/,
      );
      expect(mesh.host(1).platform.stacks.get('shop')).toBeUndefined();
    }),
  );

  it(
    'runs beside a copy of itself on other ports, which then stay the same',
    scenario(async (mesh) => {
      const apps = [app('web', {}, publishes(80, 8080))];
      await up(mesh, apps);
      await expect(commandOf(mesh, apps, { name: 'copy' })).rejects.toThrow(/8080.*--auto-ports/s);
      await up(mesh, apps, { name: 'copy', autoPorts: true });
      const assigned = ports(mesh, 'copy');
      expect([ports(mesh), assigned.map((port = 0) => port >= 30_000)]).toEqual([
        [80, 8080],
        [true, true],
      ]);
      await deployed(mesh, 1, { kind: 'stack.delete', stack: 'shop' });
      await up(mesh, apps, { name: 'copy' });
      expect(ports(mesh, 'copy')).toEqual(assigned);
    }),
  );

  it(
    'places apps with shared data together, and finds the data again after a removal',
    scenario(async (mesh) => {
      const apps = [
        app('a', shares('x')),
        app('b', shares('y')),
        app('c', shares('x', 'y'), needs('a')),
        app('d', {}, { dataPaths: ['/srv'] }),
        app('e', {}, { dataPaths: ['/srv/e'] }),
      ];
      const hosts = () => apps.map(({ name }) => containers(mesh, name)[0]?.host);
      await up(mesh, apps);
      const [a, , , d] = hosts();
      expect(hosts()).toEqual([a, a, a, d, d]);
      await deployed(mesh, 1, { kind: 'stack.delete', stack: 'shop' });
      await up(mesh, apps.slice(4));
      await up(mesh, apps);
      expect(hosts()).toEqual([a, a, a, d, d]);
      for (const volumes of [false, true]) await deployed(mesh, 1, { kind: 'stack.delete', stack: 'shop', volumes });
      expect(mesh.host(1).platform.stacks.get('shop')).toBeUndefined();
    }),
  );

  it(
    'hands a volume to a renamed app, and expires without deleting older volumes',
    scenario(async (mesh) => {
      const volumes = [{ name: 'data', target: '/data' }];
      await up(mesh, [app('db', { volumes })]);
      await up(mesh, [app('postgres', { volumes }), app('cache', shares('new'))], {
        prune: true,
        ttlMs: 20_000,
      });
      await mesh.until('the expiry', () => stacksOf(mesh).get('shop')?.item.status === 'empty');
      expect([
        images(mesh),
        mesh
          .host(1)
          .platform.volumes.list()
          .map(({ name }) => name),
      ]).toEqual([[], ['data']]);
    }),
  );
});
