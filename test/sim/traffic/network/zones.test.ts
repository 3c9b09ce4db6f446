import { expect, it } from 'vitest';
import { routeRequest } from '../../../../agent/cli/parse/route.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { deployed, deployOf, onMesh } from '../../framework/agent-scenario.ts';

const twoZones = { hosts: 2, zones: ['a', 'b'], latencyMs: 2 };

type Weighted = { readonly address: string; readonly localWeight?: number };

/** Returns the percentage of each host's traffic that stays on that host, or `even`. */
const kept = (mesh: MemoryMesh, through: 'address' | 'proxy') =>
  mesh.hosts
    .map(({ id, dataplane: { state }, proxy }) => {
      const all: readonly Weighted[] =
        (through === 'proxy' ? proxy.state?.routes[0]?.backend : state?.apps.find(({ app }) => app === 'web'))
          ?.endpoints ?? [];
      if (all.length === 0) return 'none';
      if (all.every(({ localWeight }) => localWeight === undefined)) return 'even';
      const isOwn = ({ address }: Weighted) => state?.containers.find((one) => one.address === address)?.hostId === id;
      const total = (list: readonly Weighted[]) => list.reduce((sum, { localWeight = 0 }) => sum + localWeight, 0);
      return Math.round((100 * total(all.filter(isOwn))) / total(all));
    })
    .join();

const until = (mesh: MemoryMesh, address: string, proxy: string) =>
  mesh.until(`${address} and ${proxy}`, () => kept(mesh, 'address') === address && kept(mesh, 'proxy') === proxy);

it('prefers the own zone, and follows labels, the ingress selector and the setting of the app', () =>
  onMesh(twoZones, async (mesh) => {
    await deployed(mesh, 1, deployOf('web', 2));
    await mesh.run(1, { kind: 'route.put', stack: 'team', app: 'web', ...routeRequest('shop.test:80') });
    await until(mesh, '100,100', '100,100');

    await mesh.run(1, { kind: 'host.set', hostId: mesh.host(2).id, labels: { zone: 'a' } });
    await until(mesh, 'even,even', 'even,even');
    await mesh.run(1, { kind: 'host.set', hostId: mesh.host(2).id, labels: { zone: 'b' } });
    await until(mesh, '100,100', '100,100');

    // All visitors now arrive in one zone, which would overload its replica.
    await mesh.run(1, { kind: 'ingress.put', selector: ['zone==a'] });
    await until(mesh, '100,100', 'even,none');
    expect(mesh.host(1).platform.ingress.routes({})[0]?.endpoints[0]).not.toHaveProperty('localWeight');

    await deployed(mesh, 1, deployOf('web', 2, { zoneRouting: false }));
    await until(mesh, 'even,even', 'even,none');
  }));

it("does not overload the zone of an app's only client, or of the holder of a floating address", () =>
  onMesh({ ...twoZones, hosts: 3, zones: ['a', 'b', 'c'] }, async (mesh) => {
    const [all, even] = ['100,100,100', 'even,even,even'];
    await deployed(mesh, 1, deployOf('web', 3));
    await mesh.run(1, { kind: 'route.put', stack: 'team', app: 'web', ...routeRequest('shop.test:80') });
    await deployed(mesh, 1, deployOf('client', 1, { constraints: [{ label: 'zone', op: '==', values: ['a'] }] }));
    await until(mesh, '67,100,100', all);
    await mesh.run(1, { kind: 'app.delete', stack: 'team', app: 'client' });
    await until(mesh, all, all);

    mesh.host(1).dataplane.lan = { addresses: ['10.0.0.1/24'], routers: [], held: [] };
    await mesh.run(1, { kind: 'floating-range.put', range: '10.0.0.200-10.0.0.201' });
    await mesh.run(1, { kind: 'floating-ingress.put' });
    await until(mesh, all, even);
    await mesh.run(1, { kind: 'floating-ingress.delete' });
    await until(mesh, all, all);
    const ports = [{ protocol: 'tcp', port: 80, targetPort: 80 } as const];
    await mesh.run(1, { kind: 'floating-app.put', stack: 'team', app: 'web', ports });
    await until(mesh, even, even);
  }));

it('gives a host behind NAT floating addresses, and counts it as a sender of HTTP only once it is an ingress host', () => {
  const sites = [{ address: '203.0.113.1' }, { address: '192.168.1.2', lan: 'home', routerAddress: '198.51.100.1' }];
  return onMesh({ ...twoZones, sites }, async (mesh) => {
    const home = mesh.host(2);
    await mesh.until('the detection', () => mesh.host(1).platform.host(home.id)?.isBehindNat === true);
    await deployed(mesh, 1, deployOf('web', 2));
    await mesh.run(1, { kind: 'route.put', stack: 'team', app: 'web', ...routeRequest('shop.test:80') });
    await until(mesh, '100,100', 'even,none');

    home.dataplane.lan = { addresses: ['192.168.1.2/24'], routers: [], held: [] };
    await mesh.run(1, { kind: 'floating-range.put', range: '192.168.1.200' });
    const ports = [{ protocol: 'tcp', port: 80, targetPort: 80 } as const];
    await mesh.run(1, { kind: 'floating-app.put', stack: 'team', app: 'web', ports });
    await mesh.until('a candidate', () => home.dataplane.model?.local.floating?.[0]?.priority !== undefined);
    await mesh.run(1, { kind: 'floating-app.delete', stack: 'team', app: 'web' });

    await mesh.run(1, { kind: 'ingress.put', selector: ['zone in (a,b)'] });
    await until(mesh, '100,100', '100,100');
  });
});

it('waits with a stop for a request from another zone', () =>
  onMesh(twoZones, async (mesh) => {
    await deployed(mesh, 1, deployOf('web', 2));
    await mesh.run(1, { kind: 'route.put', stack: 'team', app: 'web', ...routeRequest('shop.test:80') });
    await until(mesh, '100,100', '100,100');
    const [near, far] = [mesh.host(1), mesh.host(2)];
    const remote = near.dataplane.state?.containers.find(({ hostId }) => hostId === far.id);
    near.proxy.inFlight.set(remote?.address ?? '', 1);
    const isRunning = () => far.engine.containers.some(({ state }) => state === 'running');
    await mesh.run(1, { kind: 'app.delete', stack: 'team', app: 'web' });
    await mesh.advance(3_000);
    expect(isRunning()).toBe(true);
    near.proxy.inFlight.clear();
    await mesh.until('the stop', () => !isRunning(), 2_000);
  }));
