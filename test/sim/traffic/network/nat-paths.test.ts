import { describe, expect, it } from 'vitest';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { onMesh } from '../../framework/agent-scenario.ts';
import { FakeRouters, type Router, siteOf } from './fake-routers.ts';

const preserve = (byte: number): Router => ({ address: `198.51.100.${byte}`, ports: 'preserve' });
const random = (byte: number): Router => ({ address: `198.51.100.${byte}`, ports: 'random' });
const numberOf = (name: string | undefined) => Number(name?.slice(1));
const isRelay = (path: string | undefined) => path === 'h1' || path === 'h2';

/** h1 and h2 are reachable. */
function behind(others: readonly Router[], play: (mesh: MemoryMesh, wire: FakeRouters) => Promise<void>) {
  const routers = [undefined, undefined, ...others];
  const sites = routers.map((router, index) => siteOf(index + 1, router));
  return onMesh({ hosts: sites.length, sites, latencyMs: 2 }, async (mesh) => {
    const wire = new FakeRouters(mesh, routers);
    await mesh.advance(20_000);
    await play(mesh, wire);
  });
}

/** Returns the paths that packets between h3 and h4 take during some time. */
async function pathsDuring(mesh: MemoryMesh, wire: FakeRouters, durationMs: number) {
  const seen = new Set<string | undefined>();
  for (let passedMs = 0; passedMs < durationMs; passedMs += 500) {
    await mesh.advance(500);
    seen.add(wire.path(3, 4));
  }
  return [...seen];
}

function expectHealthy(mesh: MemoryMesh): void {
  for (const { dataplane, platform } of mesh.hosts) {
    expect(dataplane.state?.peers.filter(({ isLost }) => isLost)).toEqual([]);
    expect(platform.events().filter(({ kind }) => kind === 'network.failed')).toEqual([]);
  }
}

describe('paths between hosts behind NAT', () => {
  it('are direct where hole punching works or on one LAN, and otherwise relayed', () =>
    behind([preserve(3), preserve(4), random(5), random(5)], async (mesh, wire) => {
      const relay = wire.path(3, 5);
      expect([wire.path(3, 4), wire.path(5, 6), isRelay(relay)]).toEqual(['direct', 'direct', true]);
      expect(mesh.host(1).platform.host('h3')?.natPaths).toContainEqual({
        hostName: 'h5',
        kind: 'relayed',
        relayName: relay,
      });
      const doctorOn = async (host: number) =>
        (await mesh.settle(mesh.host(host).platform.checkNetwork())).map(({ detail }) => detail);
      expect(await doctorOn(1)).toContain('The path from h3 to h4 is direct.');
      expect(await doctorOn(3)).toContain(`The tunnel to h5 is up, and relayed through ${relay}.`);
      expectHealthy(mesh);

      for (const host of [1, 2]) mesh.host(host).dataplane.isDown = true;
      await mesh.advance(10_000);
      expect(wire.path(3, 4)).toBe('direct');
      expect(await doctorOn(3)).toContainEqual(expect.stringContaining('There is no path from h4 to h5, h6'));
    }));

  it('move to another relay when theirs dies or stops forwarding, and return only once it is stable', () =>
    behind([random(3), preserve(4)], async (mesh, wire) => {
      const first = wire.path(3, 4);
      const second = first === 'h1' ? 'h2' : 'h1';
      expect(await pathsDuring(mesh, wire, 70_000)).toEqual([first]);
      const { dataplane } = mesh.host(numberOf(first));
      dataplane.isDown = true;
      await mesh.until('another relay', () => wire.path(3, 4) === second, 4_000);
      dataplane.isDown = false;
      expect(await pathsDuring(mesh, wire, 20_000)).toEqual([second]);
      await mesh.until('the first relay', () => wire.path(3, 4) === first, 20_000);
      wire.brokenRelays.add(numberOf(first));
      await mesh.until('a relay that forwards', () => wire.path(3, 4) === second, 25_000);
      expect(await pathsDuring(mesh, wire, 45_000)).toEqual([second]);
    }));

  it('follow a new public address, and become direct when a later attempt succeeds', () =>
    behind([preserve(3), preserve(4)], async (mesh, wire) => {
      wire.place(3, preserve(33));
      await mesh.until('traffic', () => wire.path(3, 4) !== undefined, 10_000);
      await mesh.until('a direct path', () => wire.path(3, 4) === 'direct', 20_000);
      wire.place(4, random(4));
      await mesh.until('a relay', () => isRelay(wire.path(3, 4)), 10_000);
      await mesh.advance(30_000);
      wire.place(4, preserve(4));
      await mesh.until('a direct path', () => wire.path(3, 4) === 'direct', 30_000);
      expectHealthy(mesh);
    }));

  it.each([preserve(4), random(4)])('stay as they are while agents are down, and when they return: $ports', (router) =>
    behind([preserve(3), router], async (mesh, wire) => {
      const path = wire.path(3, 4);
      expect(path).toBeDefined();
      for (const host of [3, 1, 2]) mesh.kill(host);
      expect(await pathsDuring(mesh, wire, 20_000)).toEqual([path]);
      for (const host of [4, 1, 2, 3]) {
        if (host === 4) mesh.kill(host);
        await mesh.restart(host);
        expect(await pathsDuring(mesh, wire, 8_000)).toEqual([path]);
      }
      expectHealthy(mesh);
    }),
  );

  it('do not exist in a mesh without NAT', () =>
    onMesh({ hosts: 2 }, async (mesh) => {
      await mesh.advance(5_000);
      expect(mesh.host(1).dataplane.state).not.toHaveProperty('nat');
      expect(mesh.host(1).platform.host('h2')).not.toHaveProperty('natPaths');
    }));
});
