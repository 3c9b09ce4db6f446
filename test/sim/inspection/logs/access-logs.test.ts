import { expect, it } from 'vitest';
import { createApi } from '../../../../agent/daemon/api.ts';
import { assemble } from '../../../../agent/daemon/assemble.ts';
import { silentLog } from '../../../../agent/foundation/lib/log.ts';
import { accessLogStream } from '../../../../agent/inspection/logs/access/access-source.ts';
import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { AccessLogEntry } from '../../../../protocol/schemas/inspection/access-log.ts';
import type { RouteRecord } from '../../../../protocol/schemas/traffic/route.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { begin, deployed, deployOf, onMesh } from '../../framework/agent-scenario.ts';

const three = { hosts: 3, latencyMs: 2, seed: 1 };
const web = { stack: 'team', app: 'web' };

async function addRoute(mesh: MemoryMesh, host = 'shop.test'): Promise<string> {
  const { body } = await mesh.run(1, { kind: 'route.put', ...web, host, targetPort: 80 });
  await mesh.advance(5_000);
  return (body as RouteRecord).id;
}

/** Runs a scenario with the app `team/web` and the id of its route. */
const withRoute = (play: (mesh: MemoryMesh, routeId: string) => Promise<void>) =>
  onMesh(three, async (mesh) => {
    await deployed(mesh, 1, deployOf('web', 1));
    await play(mesh, await addRoute(mesh));
  });

/** Lets the proxy of a host answer a request, and then lets time pass. */
async function request(mesh: MemoryMesh, host: number, routeId: string, target: string, fields = {}, waitMs = 10) {
  const { proxy } = mesh.host(host);
  const container = proxy.state?.routes[0]?.backend.endpoints[0]?.container ?? '';
  proxy.log(routeId, { timeMs: mesh.clock.nowMs(), target, status: 200, requestId: target, container, ...fields });
  await mesh.advance(waitMs);
}

const optionsOf = (mesh: MemoryMesh, follow: boolean) => {
  const appUid = mesh.host(1).platform.app('team', 'web')?.item.uid ?? '';
  return { ...web, appUid, follow };
};

const summary = (entry: AccessLogEntry): string =>
  entry.type === 'line' ? entry.path : [entry.hostName, entry.kind, entry.count].join(' ').trim();

async function read(mesh: MemoryMesh, filters = {}): Promise<AccessLogEntry[]> {
  const done = new AbortController();
  const batches = mesh.host(1).platform.accessLog({ ...optionsOf(mesh, false), ...filters }, done.signal);
  return (await mesh.settle(Array.fromAsync(batches))).flat();
}

const paths = async (mesh: MemoryMesh, filters = {}) => (await read(mesh, filters)).map(summary);

function follow(mesh: MemoryMesh, filters = {}) {
  const followed = { seen: [] as string[], isOver: false };
  const batches = mesh
    .host(1)
    .platform.accessLog({ ...optionsOf(mesh, true), ...filters }, new AbortController().signal);
  void (async () => {
    for await (const entries of batches) followed.seen.push(...entries.map(summary));
    followed.isOver = true;
  })();
  return followed;
}

it('requests of all hosts are merged by time, filtered, and name their container', async () => {
  await withRoute(async (mesh, shop) => {
    const other = await addRoute(mesh, 'other.test');
    await request(mesh, 2, shop, '/old', {}, 60_000);
    await request(mesh, 3, other, '/failed', { status: 502 });
    await request(mesh, 1, shop, '/slow', { durationMs: 1_500 });
    await request(mesh, 3, shop, '/absent', { status: 404 }, 2_000);

    expect(await paths(mesh)).toEqual(['/old', '/failed', '/slow', '/absent']);
    expect(await paths(mesh, { tail: 2 })).toEqual(['/slow', '/absent']);
    expect(await paths(mesh, { tail: 0 })).toEqual([]);
    expect(await paths(mesh, { status: '404,5xx' })).toEqual(['/failed', '/absent']);
    expect(await paths(mesh, { slowMs: 1_000, tail: 1 })).toEqual(['/slow']);
    expect(await paths(mesh, { route: other })).toEqual(['/failed']);
    expect(await paths(mesh, { sinceMs: -30_000 })).toEqual(['/failed', '/slow', '/absent']);
    const container = mesh.host(1).platform.containers(web)[0]?.name;
    const authenticate = async () => ({ id: 'admin', role: 'admin' as const });
    const api = await createApi({ platform: { ...mesh.host(1).platform, authenticate }, log: silentLog });
    await api.ready();
    const headers = { authorization: 'Bearer shoal_token' };
    const get = (query: string) =>
      mesh.settle(api.inject({ url: `/v1/stacks/team/apps/web/access-log?${query}`, headers }));
    expect((await get('until=30s&requestId=/old')).json()).toMatchObject({ hostName: 'h2', container });
    expect((await get('route=000000000000')).statusCode).toBe(404);
    expect((await get('since=2026-13-45T00:00:00Z')).statusCode).toBe(400);
    await api.close();
  });
});

it('a follower gets each line once across an agent restart, and learns that the host was away', async () => {
  await withRoute(async (mesh, route) => {
    await request(mesh, 2, route, '/before', {}, 2_000);
    const followed = follow(mesh);
    await request(mesh, 2, route, '/live', {}, 2_000);
    mesh.kill(2);
    const folder = mesh.host(2).folder('access-logs');
    await folder.append((await folder.list())[0]?.name ?? '', Buffer.from(`${mesh.clock.nowMs()}\ttorn`));
    await request(mesh, 2, route, '/meanwhile', {}, 3_000);
    await mesh.restart(2);
    await mesh.until('the line arrives', () => followed.seen.includes('/meanwhile'));
    await mesh.advance(5_000);
    expect(followed.seen).toEqual(['/before', '/live', 'h2 missing', 'h2 resumed', '/meanwhile', 'h2 dropped']);
    expect(await paths(mesh)).toEqual(['/before', '/live', '/meanwhile', 'h2 dropped']);
  });
});

it('a host that is down, and one whose release has no access logs, are named', async () => {
  await withRoute(async (mesh, route) => {
    await request(mesh, 1, route, '/', {}, 2_000);
    await mesh.stopAgent(2);
    await mesh.restart(2, (adapters) => {
      const { transport } = adapters;
      const handleStream = transport.handleStream.bind(transport);
      transport.handleStream = (method, handler) => method !== accessLogStream.method && handleStream(method, handler);
      return assemble(adapters);
    });
    await mesh.advance(5_000);
    mesh.kill(3);
    const entries = await read(mesh);
    expect(entries.map(summary).sort()).toEqual(['/', 'h2 missing', 'h3 missing']);
    expect(JSON.stringify(entries)).toContain('Check its agent version');
  });
});

it('a full disk drops lines, and an event and the log itself say so', async () => {
  await withRoute(async (mesh, route) => {
    const folder = mesh.host(2).folder('access-logs');
    const append = folder.append.bind(folder);
    const kinds = () =>
      mesh
        .host(1)
        .platform.events({})
        .flatMap(({ kind }) => (kind.startsWith('access-log') ? kind : []));
    await request(mesh, 2, route, '/before', {}, 2_000);
    const followed = follow(mesh);
    folder.append = async (name, bytes) => {
      await append(name, bytes.subarray(0, 40));
      throw new ShoalError('not-stored', msg('lib.disk-failed', { reason: 'ENOSPC' }));
    };
    for (const target of ['/a', '/b', '/c']) await request(mesh, 2, route, target, {}, 2_000);
    expect(await paths(mesh)).toEqual(['/before', 'h2 failing 3']);
    expect(kinds()).toEqual(['access-log.failed']);
    expect(await folder.list()).toHaveLength(1);

    folder.append = append;
    await request(mesh, 2, route, '/after', {}, 3_000);
    expect(await paths(mesh, { tail: 10 })).toEqual(['/before', '/after', 'h2 dropped 3']);
    expect(followed.seen).toEqual(['/before', 'h2 failing 1', '/after', 'h2 dropped 3']);
    expect(kinds().sort()).toEqual(['access-log.failed', 'access-log.recovered']);
  });
});

it('an event says that a proxy has lost its queue, but not at its first start', async () => {
  await withRoute(async (mesh, route) => {
    const losses = () =>
      mesh
        .host(1)
        .platform.events({})
        .filter(({ kind }) => kind === 'access-log.interrupted');
    await request(mesh, 2, route, '/before', {}, 3_000);
    expect(losses()).toEqual([]);
    mesh.host(2).proxy.loseAccessLog();
    await mesh.until('the event', () => losses().length === 1, 10_000);
  });
});

it("a later app with the same name gets none of a deleted app's requests, and an idle host does not poll", async () => {
  await withRoute(async (mesh, route) => {
    const beganMs = mesh.clock.nowMs();
    await request(mesh, 2, route, '/stored', {}, 2_000);
    const followed = follow(mesh);
    mesh.kill(3);
    await request(mesh, 3, route, '/queued');
    await mesh.finished(1, await begin(mesh, 1, { kind: 'app.delete', ...web }));
    await mesh.advance(20_000);
    expect(followed.isOver).toBe(true);
    expect(await mesh.host(2).folder('access-logs').list()).toEqual([]);
    const { proxy } = mesh.host(2);
    await request(mesh, 2, route, '/late', {}, 5_000);
    expect((await proxy.takeAccessLog()).batches).toHaveLength(1);

    await deployed(mesh, 1, deployOf('web', 1));
    expect(await addRoute(mesh)).toBe(route);
    await mesh.restart(3);
    await request(mesh, 2, route, '/long-download', { durationMs: mesh.clock.nowMs() - beganMs });
    await request(mesh, 2, route, '/new', {}, 15_000);
    expect(await paths(mesh)).toEqual(['/new']);
  });
});

it('requests go to the log forwards that cover the app, through a spool of their own', async () => {
  await withRoute(async (mesh, route) => {
    const [url, elsewhere] = ['https://collector.test/', 'https://other.test/'];
    mesh.collectors.dead.add(url);
    await mesh.run(1, { kind: 'log-forward.put', name: 'main', url, ...web });
    await mesh.run(1, { kind: 'log-forward.put', name: 'other', url: elsewhere, ...web, app: 'db' });
    await mesh.advance(1_000);
    await request(mesh, 2, route, '/cart', { status: 502, failure: 'refused' }, 3_000);
    const folder = mesh.host(2).folder('forward');
    expect((await folder.list()).map(({ name }) => name)).toEqual(['main_access.000000001.ndjson']);
    mesh.collectors.dead.clear();
    await mesh.until('the line arrives', () => mesh.collectors.lines.has(url));
    expect([...mesh.collectors.lines.values()].flat()).toMatchObject([
      { ...web, host: 'h2', stream: 'access', request: { path: '/cart', status: 502, failure: 'refused' } },
    ]);
  });
});
