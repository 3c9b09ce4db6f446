import { expect, it } from 'vitest';
import type { RouteRecord } from '../../../../protocol/schemas/traffic/route.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { begin, deployed, deployOf, onMesh } from '../../framework/agent-scenario.ts';
import { scenario } from '../../stacks/deploys/stack-scenario.ts';

const web = { stack: 'team', app: 'web' };
const on = (host: string) => deployOf('web', 1, { constraints: [{ label: 'host', op: '==', values: [host] }] });
const addRoute = async (mesh: MemoryMesh) =>
  (
    (await mesh.run(1, { kind: 'route.put', ...web, protocol: 'http', host: 'shop.test', targetPort: 80 }))
      .body as RouteRecord
  ).id;

it("keeps an app's history across moves and restarts, and gives none of it to a new app with its name", async () => {
  await onMesh({ hosts: 2, latencyMs: 2 }, async (mesh) => {
    const sinceMs = mesh.clock.nowMs();
    const read = async () => {
      const { platform } = mesh.host(1);
      const appUid = platform.app('team', 'web')?.item.uid ?? '';
      const range = { sinceMs, untilMs: mesh.clock.nowMs(), stepMs: 5_000 };
      const usage = await mesh.settle(platform.appUsageHistory(appUid, range));
      return { usage, traffic: await mesh.settle(platform.trafficHistory({ appUid, ...range })) };
    };
    const serve = (number: number, routeId: string) => {
      const { proxy } = mesh.host(number);
      proxy.serve(routeId, { requests: 10, errors: 1, latencyMs: 400 });
      proxy.paths.push({ routeId, atMs: mesh.clock.nowMs(), paths: [['/cart', 10, 1, 4_000, 400]] });
    };
    await deployed(mesh, 1, on('h2'));
    const id = await addRoute(mesh);
    await mesh.advance(5_000);
    for (const number of [1, 2]) serve(number, id);
    await mesh.advance(20_000);
    await deployed(mesh, 1, on('h1'));
    const before = await read();
    expect(before.usage.history.memoryBytes[0]).toBe(1_000_000);
    expect(before.traffic).toMatchObject({
      total: { requests: 20, errors: 2, p50Ms: 375 },
      paths: { failing: [{ path: '/cart', requests: 20, errors: 2, meanMs: 400 }] },
    });

    const recent = async () => {
      const { platform } = mesh.host(1);
      const { items, missing } = await mesh.settle(platform.recentTraffic(platform.apps().map(({ item }) => item)));
      const total = (counts: readonly number[]) => counts.slice(-2).reduce((a, b) => a + b);
      return [...items.flatMap(({ app, requests, errors }) => [app, total(requests), total(errors)]), ...missing];
    };
    expect(await recent()).toEqual(['web', 20, 2]);

    await mesh.stopAgent(2);
    await mesh.advance(20_000);
    expect(await recent()).toEqual(['web', 10, 1, 'h2']);
    expect(await read()).toMatchObject({
      usage: { missing: ['h2'] },
      traffic: { missing: ['h2'], total: { requests: 10 } },
    });
    await mesh.restart(2);
    await mesh.advance(10_000);
    const after = await read();
    expect(after.traffic).toMatchObject({
      total: before.traffic.total,
      paths: before.traffic.paths,
      missing: [],
      partial: ['h2'],
    });
    expect(after.usage.history.atMs[0]).toBe(before.usage.history.atMs[0]);

    // These paths are still in the proxy's queue when the new app gets a route with the same id.
    const { proxy } = mesh.host(1);
    const oldBatch = { routeId: id, atMs: mesh.clock.nowMs(), paths: [['/secret', 1, 1, 1, 1] as const] };
    await mesh.finished(1, await begin(mesh, 1, { kind: 'app.delete', ...web }));
    const deletedAtMs = mesh.clock.nowMs();
    await deployed(mesh, 1, on('h1'));
    expect(await addRoute(mesh)).toBe(id);
    await mesh.advance(5_000);
    proxy.paths.push(oldBatch);
    serve(1, id);
    await mesh.advance(20_000);
    const reused = await read();
    expect(reused.traffic).toMatchObject({
      total: { requests: 10 },
      paths: { slowest: [{ path: '/cart', requests: 10 }] },
    });
    expect(reused.usage.history.atMs[0]).toBeGreaterThan(deletedAtMs - 5_000);
    await mesh.advance(300_000);
    expect((await mesh.host(2).folder('metrics').list()).map(({ name }) => name)).toEqual([
      'host.measured',
      'host.usage',
    ]);
  });
});

it("counts the requests that reach a host's first route before its first reading, and none twice after a restart", async () => {
  await onMesh({ hosts: 1, latencyMs: 2 }, async (mesh) => {
    const sinceMs = mesh.clock.nowMs();
    await deployed(mesh, 1, deployOf('web', 1));
    const { proxy } = mesh.host(1);
    const stats = proxy.stats.bind(proxy);
    proxy.stats = async () => {
      proxy.stats = stats;
      for (const { id } of mesh.host(1).platform.ingress.routes(web))
        proxy.serve(id, { requests: 8, errors: 0, latencyMs: 1 });
      return stats();
    };
    await addRoute(mesh);
    await mesh.advance(5_000);
    await mesh.stopAgent(1);
    await mesh.restart(1);
    await mesh.advance(10_000);
    const { platform } = mesh.host(1);
    const range = { sinceMs, untilMs: mesh.clock.nowMs(), stepMs: 5_000 };
    const appUid = platform.app('team', 'web')?.item.uid ?? '';
    expect((await mesh.settle(platform.trafficHistory({ appUid, ...range }))).total.requests).toBe(8);
  });
});

it(
  'follows the metrics endpoint of a Compose file without replacing containers, and keeps one that was set by hand',
  scenario(async (stack, mesh) => {
    const { platform } = mesh.host(1);
    const endpoints = () =>
      platform.containers({ app: 'web' }).map((container) => platform.metricsEndpointOf(container));
    await stack.up({ web: '' });
    const [{ id, address } = {}] = platform.containers({ app: 'web' });
    await stack.up({ web: 'x-shoal: { metrics: 9090 }' });
    expect(endpoints()).toEqual([{ address, port: 9_090, path: '/metrics' }]);
    expect(await stack.plan({ web: 'x-shoal: { metrics: 9090 }' })).toMatchObject({
      apps: [{ change: 'unchanged' }],
    });
    await stack.up({ web: '' });
    expect(endpoints()).toEqual([undefined]);
    await mesh.run(1, { kind: 'app.put', stack: 'shop', app: 'web', metrics: { port: 81, path: '/m' } });
    await stack.up({ web: '' });
    expect([stack.overrides(), endpoints()]).toEqual([['metrics'], [{ address, port: 81, path: '/m' }]]);
    await stack.reset({});
    expect([endpoints(), platform.containers({ app: 'web' })]).toMatchObject([[undefined], [{ id }]]);
  }),
);
