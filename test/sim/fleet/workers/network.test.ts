import Type from 'typebox';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { subnetRecords } from '../../../../agent/foundation/hosts/records.ts';
import { defineCall } from '../../../../agent/foundation/mesh/define-call.ts';
import { linkRecords } from '../../../../agent/traffic/network/records.ts';
import type { VersionSpec } from '../../../../protocol/schemas/workloads/version.ts';
import { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { begin, deployed, deployOf, onEngines } from '../../framework/agent-scenario.ts';
import { FakeRouters, siteOf } from '../../traffic/network/fake-routers.ts';

/** h1 and h5 are members, and the others are workers. h2, h3 and h5 are behind routers. */
let mesh: MemoryMesh;
let wire: FakeRouters;

const on = (host: number, spec: Partial<VersionSpec> = {}): Partial<VersionSpec> => ({
  allowWorkers: true,
  constraints: [{ label: 'host', op: '==', values: [`h${host}`] }],
  ...spec,
});
const stateOn = (host: number) => mesh.host(host).dataplane.state ?? expect.unreachable();
const peerOn = (host: number, other: number) =>
  stateOn(host).peers.find(({ hostId }) => hostId === mesh.host(other).id);
const endpointsOn = (host: number, app: string) =>
  stateOn(host).apps.find((networkApp) => networkApp.app === app)?.endpoints ?? [];
const callFrom = (host: number, method: 'network.subnet' | 'network.withdraw' | 'network.lease', request: object) => {
  const call = defineCall(method, { request: Type.Any(), response: Type.Any(), timeoutMs: 5_000 });
  return mesh.settle(mesh.host(host).services.calls.call(mesh.host(1).id, call, request));
};

beforeAll(async () => {
  const behind = (byte: number) => ({ address: `198.51.100.${byte}`, ports: 'preserve' as const });
  const routers = [undefined, behind(2), behind(3), undefined, behind(5)];
  const sites = routers.map((router, index) => siteOf(index + 1, router));
  mesh = await MemoryMesh.start({ hosts: 5, workers: [2, 3, 4], sites, latencyMs: 1 });
  wire = new FakeRouters(mesh, routers);
  await mesh.run(1, { kind: 'network.create', network: 'private' });
  const networks = [{ name: 'default', aliases: ['store'] }, { name: 'private' }];
  await deployed(mesh, 1, deployOf('db', 1, on(1, { networks, env: { PASSWORD: 'marker-of-db' } })));
  await deployed(mesh, 1, deployOf('vault', 1, on(4, { networks: [{ name: 'private' }] })));
  await deployed(mesh, 1, deployOf('web', 1, on(2)));
  await deployed(mesh, 1, deployOf('api', 1, on(3)));
  await mesh.until('the names on h2', () => endpointsOn(2, 'api').length === 1);
});

afterAll(() => mesh.stop());

describe('a worker', () => {
  it('knows only the apps and workers on the networks of its replicas', async () => {
    expect(stateOn(2).apps.map(({ app }) => app)).toEqual(['api', 'db', 'web']);
    expect(stateOn(2).apps[1]).toEqual({
      ...stateOn(1).apps[1],
      networks: [{ name: 'team/default', aliases: ['store'] }],
    });
    expect([1, 3, 4].map((other) => peerOn(2, other) !== undefined)).toEqual([true, true, false]);
    expect(await mesh.host(2).disk.text()).not.toMatch(/marker-of-db|vault|private/);
  });

  it('opens its tunnels itself, and finds a direct path to another worker', async () => {
    for (const worker of [2, 3, 4]) {
      expect(peerOn(1, worker)).toMatchObject({ isWorker: true });
      expect(peerOn(1, worker)).not.toHaveProperty('endpoint');
      const [{ view }, { id }] = [mesh.host(1).services, mesh.host(worker)];
      expect([...view.serverAddressesOf(id), ...view.dialAddressesOf(id, view.addressesOf(id))]).toEqual([]);
    }
    expect(peerOn(2, 1)).toMatchObject({ endpoint: '203.0.113.1:7423' });
    await mesh.until('a direct path', () => wire.path(2, 3) === 'direct', 120_000);
    const checks = await mesh.settle(mesh.host(1).platform.checkNetwork());
    expect(checks.map(({ detail }) => detail).join()).not.toMatch(/from h[23] to h4/);
  });

  it('reaches a member behind NAT only through a relay', async () => {
    await mesh.until('the relay', () => wire.path(2, 5) === 'h1');
    expect(stateOn(5).nat?.paths?.[mesh.host(2).id]).toEqual({ relay: mesh.host(1).id });
  });

  it('reaches a linked database in another stack, and no other app there', async () => {
    await mesh.run(1, { kind: 'stack.put', stack: 'data' });
    for (const app of ['orders', 'payroll']) await deployed(mesh, 1, { ...deployOf(app, 1, on(1)), stack: 'data' });
    const link = { stack: 'team', app: 'web', env: 'DATABASE_URL', database: { stack: 'data', name: 'orders' } };
    const value = { ...link, createdAt: new Date(0).toISOString(), createdBy: 'admin' };
    const { catalog } = mesh.host(1).services;
    await mesh.settle(catalog.commit(catalog.draft([{ key: linkRecords.key(link), value }])));
    const networksOf = (host: number, name: string) =>
      stateOn(host).containers.find(({ app }) => app === name)?.networks;
    await mesh.until('the link', () => networksOf(2, 'orders')?.length === 1);
    const [shared] = networksOf(2, 'orders') ?? [];
    for (const host of [1, 2]) for (const app of ['web', 'orders']) expect(networksOf(host, app)).toContain(shared);
    expect([networksOf(2, 'payroll'), networksOf(3, 'orders')]).toEqual([undefined, undefined]);
    await mesh.settle(catalog.commit(catalog.draft([{ key: linkRecords.key(link), value: undefined }])));
    await mesh.until('the end of the link', () => networksOf(2, 'orders') === undefined);
  });

  it('gets the traffic of routes, but serves none', async () => {
    await mesh.run(1, { kind: 'route.put', stack: 'team', app: 'web', protocol: 'tcp', port: 8000, targetPort: 80 });
    await mesh.until('the route', () => stateOn(1).portForwards.length === 1);
    expect(endpointsOn(1, 'web')).toMatchObject([{ hostId: mesh.host(2).id }]);
    expect(stateOn(2).portForwards).toEqual([]);
    const { hosts } = await mesh.settle(mesh.host(1).platform.ingress.status());
    expect(hosts.map(({ hostName }) => hostName)).toEqual(['h1', 'h5']);
  });

  it('stops a replica only when the connections of members to it have ended', async () => {
    const { connections } = mesh.host(1).dataplane;
    await deployed(mesh, 1, deployOf('web', 1, on(2, { stopGraceMs: 60_000 })));
    await mesh.until('one replica', () => onEngines(mesh, 'web').length === 1 && endpointsOn(1, 'web').length === 1);
    connections.set(endpointsOn(1, 'web')[0]?.address ?? '', 1);
    await begin(mesh, 1, deployOf('web', 1, on(2)));
    await mesh.advance(40_000);
    expect(onEngines(mesh, 'web')).toHaveLength(2);
    connections.clear();
    await mesh.until('the stop', () => onEngines(mesh, 'web').length === 1, 3_000);
  });

  it('cannot join a macvlan network', async () => {
    const macvlan = { parent: 'eth0', subnet: '192.168.7.0/24', range: '192.168.7.128/25' };
    await mesh.run(1, { kind: 'network.create', network: 'lan', macvlan });
    const deploy = mesh.run(1, deployOf('camera', 1, on(2, { networks: [{ name: 'lan' }] })));
    await expect(deploy).rejects.toThrow('worker hosts cannot join the macvlan network "lan"');
  });
});

describe('a hostile worker', () => {
  it("cannot choose its subnet, take another host's key or lower the MTU", async () => {
    const [own, other] = [peerOn(1, 4), peerOn(2, 1)];
    const { publicKey, subnet } = other ?? expect.unreachable();
    await expect(callFrom(4, 'network.subnet', { publicKey, port: 1, mtu: 576 })).rejects.toMatchObject({
      code: 'forbidden',
    });
    const tunnel = { publicKey: own?.publicKey ?? '', port: 1, mtu: 576 };
    const { id: hostId, services } = mesh.host(4);
    const value = { ...tunnel, hostId, subnet, claimedAt: new Date(0).toISOString() };
    const write = services.catalog.commit(services.catalog.draft([{ key: subnetRecords.key(hostId), value }]));
    await expect(mesh.settle(write)).rejects.toMatchObject({ code: 'forbidden' });
    await callFrom(4, 'network.subnet', value);
    await mesh.advance(200);
    expect(mesh.host(1).services.catalog.get(subnetRecords.key(hostId))?.value.mtu).toBe(576);
    expect([peerOn(1, 4), stateOn(1).mtu]).toEqual([own, 1_420]);
  });

  it("cannot count the connections of others' replicas or lease a LAN address", async () => {
    const { containerId, address } = endpointsOn(1, 'db')[0] ?? expect.unreachable();
    const forbidden = { code: 'forbidden' };
    await expect(
      callFrom(4, 'network.withdraw', { containerIds: [containerId], apps: [], addresses: [address] }),
    ).rejects.toMatchObject(forbidden);
    await expect(callFrom(4, 'network.lease', { network: 'lan', containerId })).rejects.toMatchObject(forbidden);
    expect(await callFrom(4, 'network.withdraw', { containerIds: [containerId], apps: [], addresses: [] })).toEqual({
      inFlight: 0,
    });
  });

  it("delays the stop of a member's replica by at most 30 seconds", async () => {
    await deployed(mesh, 1, deployOf('slow', 1, on(1, { stopGraceMs: 600_000 })));
    await mesh.until('its endpoint', () => endpointsOn(2, 'slow').length === 1);
    mesh.host(2).dataplane.connections.set(endpointsOn(2, 'slow')[0]?.address ?? '', 1);
    await begin(mesh, 1, deployOf('slow', 1, on(1)));
    await mesh.advance(20_000);
    expect(onEngines(mesh, 'slow')).toHaveLength(2);
    await mesh.until('the stop', () => onEngines(mesh, 'slow').length === 1, 25_000);
  });

  it('cannot make a member report itself as cut off', async () => {
    for (const worker of [2, 3, 4]) mesh.host(1).dataplane.blocked.add(stateOn(worker).subnet);
    await mesh.advance(40_000);
    expect(mesh.host(1).platform.host('h1')).not.toHaveProperty('networkProblem');
  });
});
