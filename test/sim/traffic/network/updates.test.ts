import { expect, it, vi } from 'vitest';
import { routeRequest } from '../../../../agent/cli/parse/route.ts';
import { writeConstraint } from '../../../../protocol/foundation/constraints.ts';
import type { VersionSpec } from '../../../../protocol/schemas/workloads/version.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { begin, deployed, deployOf, drain, onEngines, onMesh, scaleOf } from '../../framework/agent-scenario.ts';

const two = { hosts: 2, latencyMs: 2 };
const on = (host: string) => ({ constraints: [{ label: 'host', op: '==' as const, values: [host] }] });
const addRoute = (mesh: MemoryMesh, app: string, text: string) =>
  mesh.run(1, { kind: 'route.put', stack: 'team', app, ...routeRequest(text) });
const endpointsOn2 = (mesh: MemoryMesh) => mesh.host(2).dataplane.model?.apps.get('team/web')?.app?.endpoints ?? [];

async function scaleWeb(mesh: MemoryMesh, replicas: number): Promise<void> {
  await deployed(mesh, 1, scaleOf('web', replicas));
  await mesh.until('its endpoints', () => endpointsOn2(mesh).length === replicas);
}

it("a replica's change sends only its own app, and computes only its own route", async () => {
  await onMesh(two, async (mesh) => {
    for (const app of ['web', 'other']) {
      await deployed(mesh, 1, deployOf(app, 2));
      await addRoute(mesh, app, `${app}.test:80`);
    }
    await mesh.advance(10_000);
    const { dataplane, proxy } = mesh.host(2);
    const [apply, update, routes] = [vi.spyOn(dataplane, 'apply'), vi.spyOn(dataplane, 'update'), proxy.state?.routes];
    await scaleWeb(mesh, 4);
    expect(apply).not.toHaveBeenCalled();
    const sent = update.mock.calls.flatMap(([, each]) => [
      ...Object.keys(each.settings),
      ...each.apps.map(([key]) => key),
    ]);
    expect(new Set(sent)).toEqual(new Set(['team/web']));
    expect(proxy.state?.routes.filter((route) => !routes?.includes(route))).toMatchObject([{ host: 'web.test' }]);
  });
});

it("a host's failure converts only its own containers again", async () => {
  await onMesh({ hosts: 3, latencyMs: 2 }, async (mesh) => {
    await deployed(mesh, 1, deployOf('web', 3));
    await mesh.advance(10_000);
    const containers = () => mesh.host(2).dataplane.state?.containers ?? [];
    const isOn3 = ({ hostId }: { hostId: string }) => hostId === mesh.host(3).id;
    const others = containers().filter((each) => !isOn3(each));
    expect(others).toHaveLength(2);
    mesh.kill(3);
    await mesh.until('its endpoint to go', () => !endpointsOn2(mesh).some(isOn3));
    expect(containers()).toContain(others.find(({ hostId }) => hostId === mesh.host(1).id));
  });
});

it('the network service gets everything after a gap and a restart', async () => {
  await onMesh(two, async (mesh) => {
    await deployed(mesh, 1, deployOf('web', 1));
    const { dataplane } = mesh.host(2);
    for (const [index, sequence] of [1_000, 0].entries()) {
      dataplane.sequence = sequence;
      await scaleWeb(mesh, index + 2);
      await mesh.advance(1_000);
      const { model } = dataplane;
      await mesh.advance(20_000);
      expect(dataplane.model).toBe(model);
    }
    dataplane.model?.apply({ settings: {}, apps: [['team/web', { containers: [] }]] });
    dataplane.sequence = 0;
    await mesh.until('the lost service', () => endpointsOn2(mesh).length === 3, 6_000);
  });
});

it('after many changes, a host has the state that a new agent computes from nothing', async () => {
  await onMesh({ hosts: 3, latencyMs: 2 }, async (mesh) => {
    await mesh.run(1, { kind: 'network.create', network: 'inner', internal: true });
    for (const app of ['web', 'db', 'gone']) await deployed(mesh, 1, deployOf(app, 3));
    await addRoute(mesh, 'web', 'web.test:80');
    await deployed(
      mesh,
      1,
      deployOf('db', 3, { networks: [{ name: 'inner', aliases: ['sql'] }], endpointMode: 'dnsrr' }),
    );
    await mesh.finished(1, await begin(mesh, 1, { kind: 'app.delete', stack: 'team', app: 'gone' }));
    await mesh.finished(1, await drain(mesh, 1, 3));
    await mesh.run(1, { kind: 'network-exceptions.set', stack: 'team', app: 'web', canReachMetadata: true });
    await mesh.advance(10_000);
    const { dataplane, proxy } = mesh.host(2);
    const updated = [dataplane.state, proxy.state];
    mesh.kill(2);
    dataplane.model = undefined;
    await mesh.restart(2);
    await mesh.advance(20_000);
    expect([dataplane.state, proxy.state]).toEqual(updated);
  });
});

it.each<[string, boolean, { client?: Partial<VersionSpec>; route?: string; ingress?: string }]>([
  ['a container on its network', true, { client: {} }],
  ['a container in host mode', true, { client: { networkMode: 'host' } }],
  ['a container on another network', false, { client: { networks: [{ name: 'apart' }] } }],
  ['an HTTP route', true, { route: 'web.test:80', ingress: 'h2' }],
  ['a TCP route', true, { route: 'tcp/5432', ingress: 'h1' }],
  ['an HTTP route that it does not serve', false, { route: 'web.test:80', ingress: 'h1' }],
])('a planned stop waits for a host with %s: %s', async (_name, isWaitedFor, { client, route, ingress }) => {
  await onMesh(two, async (mesh) => {
    await mesh.run(1, { kind: 'network.create', network: 'apart' });
    await deployed(mesh, 1, deployOf('web', 2, { ...on('h1'), stopGraceMs: 20_000 }));
    if (client) await deployed(mesh, 1, deployOf('client', 1, { ...on('h2'), ...client }));
    if (ingress) await mesh.run(1, { kind: 'ingress.put', selector: on(ingress).constraints.map(writeConstraint) });
    if (route) await addRoute(mesh, 'web', route);
    for (const { address } of endpointsOn2(mesh)) mesh.host(2).dataplane.connections.set(address, 1);
    await begin(mesh, 1, scaleOf('web', 1));
    await mesh.advance(10_000);
    expect(onEngines(mesh, 'web')).toHaveLength(isWaitedFor ? 2 : 1);
    expect(endpointsOn2(mesh)).toHaveLength(1);
  });
});
