import { describe, expect, it } from 'vitest';
import { routeRequest } from '../../../../agent/cli/parse/route.ts';
import { writeConstraint } from '../../../../protocol/foundation/constraints.ts';
import type { RouteRecord } from '../../../../protocol/schemas/traffic/route.ts';
import type { MemoryHost } from '../../../framework/memory-host.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { begin, deployed, deployOf, onMesh, scaleOf } from '../../framework/agent-scenario.ts';

const three = { hosts: 3, latencyMs: 2 };

const add = async (mesh: MemoryMesh, via: number, app: string, text: string) =>
  (await mesh.run(via, { kind: 'route.put', stack: 'team', app, ...routeRequest(text) })).body as RouteRecord;
const routesOn = (host: MemoryHost) => host.proxy.state?.routes ?? [];
const everywhere = (mesh: MemoryMesh, what: string, holds: (host: MemoryHost) => boolean) =>
  mesh.until(`${what} on every host`, () => mesh.hosts.every(holds));
const eventsOf = (mesh: MemoryMesh, kind: string) =>
  mesh
    .host(1)
    .platform.events()
    .flatMap((event) => (event.kind === kind ? event.message : []));
const statesOf = async (mesh: MemoryMesh) =>
  (await mesh.settle(mesh.host(1).platform.ingress.status())).hosts.map(({ state }) => state);

describe('a route', () => {
  it('follows the endpoints, causes no reconfiguration while nothing changes, and goes with its app', async () => {
    await onMesh(three, async (mesh) => {
      await deployed(mesh, 1, deployOf('web', 3));
      expect(mesh.hosts.map(({ proxy }) => proxy.polls)).toEqual([0, 0, 0]);
      const { id } = await add(mesh, 2, 'web', 'shop.test:8080');
      await add(mesh, 3, 'web', 'tcp/5432');
      await everywhere(mesh, '3 endpoints', (host) => routesOn(host)[0]?.backend.endpoints.length === 3);
      await everywhere(
        mesh,
        'a certificate',
        ({ proxy }) => proxy.state?.certificates.some(({ names }) => names.includes('shop.test')) === true,
      );
      await deployed(mesh, 1, scaleOf('web', 1));
      await everywhere(mesh, '1 endpoint', (host) => routesOn(host)[0]?.backend.endpoints.length === 1);
      for (const { dataplane } of mesh.hosts) expect(dataplane.state?.portForwards).toMatchObject([{ port: 5432 }]);

      const selector = [{ label: 'os', op: '==' as const, values: ['linux'] }];
      const changes = () => mesh.hosts.map(({ proxy }) => proxy.reconfigurations);
      const before = changes();
      await mesh.run(1, { kind: 'ingress.put', selector: selector.map(writeConstraint) });
      await add(mesh, 1, 'web', 'shop.test:8080');
      await mesh.advance(1_000);
      mesh.kill(2);
      await mesh.restart(2);
      await mesh.advance(20_000);
      expect(changes()).toEqual(before);

      await mesh.finished(1, await begin(mesh, 1, { kind: 'app.delete', stack: 'team', app: 'web' }));
      await deployed(mesh, 1, deployOf('web', 1));
      expect(mesh.hosts.flatMap(routesOn)).toEqual([]);
      await mesh.advance(30_000);
      const remove = mesh.run(1, { kind: 'route.delete', stack: 'team', app: 'web', route: id });
      await expect(remove).rejects.toMatchObject({ code: 'not-found' });
      expect(await statesOf(mesh)).toEqual(['idle', 'idle', 'idle']);
    });
  });

  it('follows the endpoints of its fallback app', async () => {
    await onMesh({ hosts: 1 }, async (mesh) => {
      for (const app of ['web', 'spare']) await deployed(mesh, 1, deployOf(app, 1));
      const options = { fallback: { app: 'spare', port: 80 } };
      await mesh.run(1, { kind: 'route.put', stack: 'team', app: 'web', ...routeRequest('shop.test:80'), options });
      // By then nothing else causes a new configuration, such as the route's certificate.
      await mesh.advance(20_000);
      await deployed(mesh, 1, scaleOf('spare', 2));
      await mesh.advance(1_000);
      const endpoints = [expect.anything(), expect.anything()];
      expect(routesOn(mesh.host(1))).toMatchObject([{ fallback: { backend: { endpoints } } }]);
    });
  });

  it('that was claimed on both sides of a partition goes to the older claim, until that is removed', async () => {
    await onMesh({ ...three, hosts: 4 }, async (mesh) => {
      for (const app of ['old', 'new']) await deployed(mesh, 1, deployOf(app, 1));
      await mesh.advance(1_000);
      mesh.partition([1, 2], [3, 4]);
      await mesh.advance(30_000);
      const winner = await add(mesh, 3, 'old', 'shop.test:80');
      const nameless = await add(mesh, 1, 'old', '80');
      await mesh.advance(1_000);
      const loser = await add(mesh, 1, 'new', 'shop.test:80');
      mesh.heal();
      const serves = (id: string) => (host: MemoryHost) =>
        routesOn(host)
          .map((route) => route.id)
          .join() === [id, nameless.id].sort().join();
      await everywhere(mesh, 'the older route', serves(winner.id));
      await mesh.until('an event', () => eventsOf(mesh, 'route.conflict').length > 0);
      expect(eventsOf(mesh, 'route.conflict')[0]).toMatch(/team\/new conflicts .* team\/old/);
      expect(mesh.host(2).platform.ingress.routes({ app: 'new' })).toMatchObject([{ state: 'conflict', urls: [] }]);

      await mesh.run(2, { kind: 'route.delete', stack: 'team', app: 'old', route: winner.id });
      await everywhere(mesh, 'the other route', serves(loser.id));
    });
  });

  it('without a name gets a port when the domain is removed, and is served only by the selected hosts', async () => {
    await onMesh(three, async (mesh) => {
      await deployed(mesh, 1, deployOf('web', 1));
      await mesh.run(1, { kind: 'ingress.put', domain: 'apps.test' });
      await add(mesh, 2, 'web', '80');
      await everywhere(mesh, 'the name', (host) => routesOn(host)[0]?.host === 'web-team.apps.test');
      await mesh.run(1, { kind: 'ingress.delete' });
      await everywhere(mesh, 'a port', (host) => routesOn(host)[0]?.listen !== undefined);
      await mesh.run(1, { kind: 'ingress.put', selector: ['role==edge'] });
      await mesh.run(1, { kind: 'host.set', hostId: mesh.host(2).id, labels: { role: 'edge' } });
      await everywhere(mesh, 'the selector', (host) => routesOn(host).length === Number(host.number === 2));
      expect(await statesOf(mesh)).toEqual(['idle', 'serving', 'idle']);
    });
  });
});

it('apps whose names differ only in punctuation get different host names, and a DNS name that is taken is refused', async () => {
  await onMesh(three, async (mesh) => {
    await mesh.run(1, { kind: 'ingress.put', domain: 'apps.test' });
    const subdomains = [];
    for (const app of ['My_api', 'my-api', 'my.api']) {
      await deployed(mesh, 1, deployOf(app, 1));
      subdomains.push((await add(mesh, 1, app, '80')).subdomain);
    }
    expect(subdomains).toEqual(['my-api-team', 'my-api-team-80', expect.stringMatching(/^my-api-team-[a-z0-9]{4,}$/)]);
    for (const app of ['my_API', 'my-api.team', 'my-api.team.internal'])
      await expect(mesh.run(2, deployOf(app, 1))).rejects.toMatchObject({ code: 'conflict' });
  });
});

it('routes, containers and other programs never share a host port', async () => {
  await onMesh(three, async (mesh) => {
    await deployed(mesh, 1, deployOf('db', 1, { ports: [{ container: 1, host: 6379 }] }));
    mesh.host(3).machine.taken.add('tcp/3306');
    await expect(add(mesh, 1, 'db', 'tcp/3306')).rejects.toThrow('tcp/3306 is in use on h3');
    await expect(add(mesh, 1, 'db', 'tcp/6379')).rejects.toThrow('tcp/6379 is in use on h');
    await add(mesh, 1, 'db', 'tcp/5432');
    await everywhere(mesh, 'the route', ({ dataplane }) => dataplane.state?.portForwards.length === 1);
    const other = deployOf('other', 1, { ports: [{ container: 1, host: 5432 }] });
    expect(JSON.stringify(await mesh.finished(1, await begin(mesh, 1, other)))).toContain('taken by a route');
  });
});

it('a port that is in use and a proxy that is down are reported once, and recover by themselves', async () => {
  await onMesh(three, async (mesh) => {
    await deployed(mesh, 1, deployOf('web', 1));
    mesh.host(2).proxy.takenPorts.add(80);
    mesh.host(3).proxy.isDown = true;
    await add(mesh, 1, 'web', 'shop.test:80');
    await deployed(mesh, 1, scaleOf('web', 3));
    await mesh.advance(15_000);
    expect(await statesOf(mesh)).toEqual(['serving', 'failed', 'failed']);
    expect(eventsOf(mesh, 'ingress.port-taken')).toEqual([
      expect.stringContaining('Port 80 is in use by another program on h2'),
    ]);
    expect(eventsOf(mesh, 'ingress.failed')).toHaveLength(1);
    mesh.host(2).proxy.takenPorts.clear();
    mesh.host(3).proxy.isDown = false;
    await mesh.until('both to recover', () => eventsOf(mesh, 'ingress.recovered').length === 2);
    expect(routesOn(mesh.host(3))[0]?.backend.endpoints).toHaveLength(3);
  });
});

it('traffic and breakers show in the API, the metrics and the events', async () => {
  await onMesh(three, async (mesh) => {
    await deployed(mesh, 1, deployOf('web', 1));
    const { id } = await add(mesh, 1, 'web', 'shop.test:80');
    await everywhere(mesh, 'a first sample', ({ proxy }) => proxy.polls > 0);
    const address = routesOn(mesh.host(2))[0]?.backend.endpoints[0]?.address ?? '';
    for (const number of [1, 2]) mesh.host(number).proxy.serve(id, { requests: 50, errors: 5, latencyMs: 20 });
    mesh.host(2).proxy.setBreaker(id, address, 'open');
    await mesh.advance(10_000);
    mesh.partition([1, 2], [3]);

    const { ingress } = mesh.host(1).platform;
    const [route] = await mesh.settle(ingress.withStats(ingress.routes({})));
    expect(route?.endpoints).toMatchObject([{ address, breaker: 'open' }]);
    expect(route?.stats).toMatchObject({
      requestsPerSecond: expect.closeTo(10, 0),
      errorsPerSecond: expect.closeTo(1, 1),
      missing: ['h3'],
    });
    expect(eventsOf(mesh, 'route.breaker-opened')).toEqual([expect.stringContaining(`${address} opened on h2`)]);
    const metrics = await mesh.settle(mesh.host(2).platform.metrics());
    expect(metrics).toMatch(/^shoal_route_requests_total\{.*route="shop.test:80".*\} 50$/m);
    expect(metrics).toMatch(/^shoal_route_duration_seconds_bucket\{.*le="0.025".*\} 50$/m);
    expect(metrics).toMatch(/^shoal_route_breakers\{.*state="open".*\} 1$/m);
  });
});
