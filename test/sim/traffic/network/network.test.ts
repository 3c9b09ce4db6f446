import { describe, expect, it } from 'vitest';
import { contains } from '../../../../protocol/foundation/ipv4.ts';
import type { MemoryHost } from '../../../framework/memory-host.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import {
  begin,
  deployed,
  deployOf,
  drain,
  onEngines,
  onMesh,
  scaleOf,
  settledAt,
} from '../../framework/agent-scenario.ts';

const three = { hosts: 3, latencyMs: 2 };
const SMALL_RANGE = '10.9.9.0/24';

const appOn = (host: MemoryHost, app: string) =>
  host.dataplane.state?.apps.find((networkApp) => networkApp.app === app);
const endpointHosts = (host: MemoryHost, app: string) =>
  (appOn(host, app)?.endpoints ?? []).map(({ hostId }) => hostId);
const routedEverywhere = (mesh: MemoryMesh, app: string, count: number) =>
  mesh.until(`${count} endpoints on every host`, () =>
    mesh.hosts.every((host) => endpointHosts(host, app).length === count),
  );
const eventKinds = (mesh: MemoryMesh) =>
  mesh
    .host(1)
    .platform.events()
    .map(({ kind }) => kind);

/** Returns the addresses that some host routes to although their container does not run. */
function deadEndpoints(mesh: MemoryMesh): string[] {
  const running = new Set(
    mesh.hosts.flatMap(({ engine }) =>
      engine.containers.flatMap(({ state, labels }) => (state === 'running' ? labels['shoal.address'] || [] : [])),
    ),
  );
  const routed = mesh.hosts.flatMap(
    ({ dataplane }) => dataplane.state?.apps.flatMap((app) => app.unreadyEndpoints ?? app.endpoints) ?? [],
  );
  return routed.flatMap(({ address }) => (running.has(address) ? [] : address));
}

describe('an app', () => {
  it('has one address for the life of its app, and routes only to running replicas through upgrades, scaling and drains', async () => {
    await onMesh(three, async (mesh) => {
      await deployed(mesh, 1, deployOf('web', 3));
      await routedEverywhere(mesh, 'web', 3);
      const { address } = appOn(mesh.host(1), 'web') ?? {};
      expect(address).toMatch(/^10\.2/);
      const changes = [
        () => begin(mesh, 1, deployOf('web', 3, { env: { VERSION: '2' } })),
        () => drain(mesh, 1, 2),
        () => begin(mesh, 1, scaleOf('web', 1)),
      ];
      for (const change of changes) {
        const id = await change();
        await mesh.until('the change to end', () => {
          expect(deadEndpoints(mesh)).toEqual([]);
          for (const host of mesh.hosts) expect(endpointHosts(host, 'web')).not.toEqual([]);
          return mesh.host(1).platform.operation(id)?.state === 'succeeded';
        });
      }
      expect(mesh.hosts.map((host) => appOn(host, 'web')?.address)).toEqual([address, address, address]);

      await mesh.finished(1, await begin(mesh, 1, { kind: 'app.delete', stack: 'team', app: 'web' }));
      await mesh.until('no trace of it', () =>
        mesh.hosts.every(({ dataplane: { state } }) => state?.apps.length === 0 && state.containers.length === 0),
      );
    });
  });

  it('leads to unready replicas only while none is ready, and never to one that has been stopped', async () => {
    await onMesh(three, async (mesh) => {
      const unready = (host: MemoryHost) => appOn(host, 'web')?.unreadyEndpoints?.length ?? 0;
      const health = { command: ['false'], intervalMs: 3_600_000 };
      await begin(mesh, 1, deployOf('web', 3, { health }));
      await mesh.until('three unready endpoints', () => mesh.hosts.every((host) => unready(host) === 3));
      await mesh.until('their starts', () => deadEndpoints(mesh).length === 0);
      await routedEverywhere(mesh, 'web', 0);

      await begin(mesh, 1, scaleOf('web', 2));
      await mesh.until('one to be gone', () => {
        expect(deadEndpoints(mesh)).toEqual([]);
        return onEngines(mesh, 'web').length === 2;
      });

      const engine = mesh.hosts.find((host) => host.engine.containers.some(({ state }) => state === 'running'))?.engine;
      engine?.setHealth(engine.containers[0]?.engineId ?? '', 'healthy');
      await routedEverywhere(mesh, 'web', 1);
      expect(mesh.hosts.map(unready)).toEqual([0, 0, 0]);
    });
  });

  it('keeps the host names of its replicas through an upgrade and a drain, and drops the highest', async () => {
    await onMesh(three, async (mesh) => {
      await deployed(mesh, 1, deployOf('web', 3, { hostname: 'node{{.Task.Slot}}' }));
      await deployed(mesh, 1, deployOf('web', 3, { hostname: 'node{{.Task.Slot}}', env: { VERSION: '2' } }));
      await mesh.finished(1, await drain(mesh, 1, 2));
      const hostnames = () => mesh.host(3).dataplane.state?.containers.map(({ hostname }) => hostname) ?? [];
      await mesh.until('the old containers to be gone', () => hostnames().length === 3);
      expect(hostnames().sort()).toEqual(['node1', 'node2', 'node3']);
      for (const replicas of [6, 2]) await deployed(mesh, 1, scaleOf('web', replicas));
      await mesh.until('two containers', () => hostnames().length === 2);
      expect(hostnames().sort()).toEqual(['node1', 'node2']);
    });
  });

  it('keeps a replica running until its connections end, but no longer than the grace period', async () => {
    await onMesh(three, async (mesh) => {
      await deployed(mesh, 1, deployOf('web', 3, { stopGraceMs: 20_000 }));
      await routedEverywhere(mesh, 'web', 3);
      const { connections } = mesh.host(3).dataplane;
      const connectToAll = () => {
        for (const { address } of appOn(mesh.host(3), 'web')?.endpoints ?? []) connections.set(address, 1);
      };
      connectToAll();
      await begin(mesh, 1, scaleOf('web', 2));
      await routedEverywhere(mesh, 'web', 2);
      await mesh.advance(10_000);
      expect(onEngines(mesh, 'web')).toHaveLength(3);
      connections.clear();
      await settledAt(mesh, 'web', 2, mesh.hosts, 3_000);

      connectToAll();
      await begin(mesh, 1, scaleOf('web', 1));
      expect(await settledAt(mesh, 'web', 1)).toBeGreaterThan(19_000);
    });
  });
});

describe('when a host fails', () => {
  const pinned = async (mesh: MemoryMesh, app: string, replicas: number) => {
    await mesh.run(1, { kind: 'app.put', stack: 'team', app, onHostLoss: { replace: 'never', afterMs: 0 } });
    await deployed(
      mesh,
      1,
      deployOf(app, replicas, replicas === 1 ? { constraints: [{ label: 'host', op: '==', values: ['h2'] }] } : {}),
    );
    await routedEverywhere(mesh, app, replicas);
  };
  const isLost = (mesh: MemoryMesh) =>
    mesh.host(1).dataplane.state?.peers.find(({ hostId }) => hostId === mesh.host(2).id)?.isLost;

  it('a power cut ends its traffic within 10 seconds', async () => {
    await onMesh(three, async (mesh) => {
      await pinned(mesh, 'web', 3);
      mesh.kill(2);
      mesh.host(2).dataplane.isDown = true;
      await mesh.until('h2 to be lost', () => isLost(mesh) === true, 10_000);
      expect(endpointHosts(mesh.host(1), 'web')).not.toContain(mesh.host(2).id);
    });
  });

  it('a dead agent resets no connections, and an only replica there keeps its traffic', async () => {
    await onMesh(three, async (mesh) => {
      await pinned(mesh, 'db', 1);
      const before = mesh.hosts.map(({ dataplane }) => dataplane.reconfigurations);
      mesh.kill(2);
      await mesh.advance(60_000);
      expect(isLost(mesh)).toBe(false);
      expect(endpointHosts(mesh.host(1), 'db')).toEqual([mesh.host(2).id]);
      expect(mesh.hosts.map(({ dataplane }) => dataplane.reconfigurations)).toEqual(before);
    });
  });

  it('it refuses new containers with the reason while its network service is down', async () => {
    await onMesh({ hosts: 1, latencyMs: 2 }, async (mesh) => {
      mesh.host(1).dataplane.isDown = true;
      await mesh.advance(20_000);
      const { problem } = await mesh.finished(1, await begin(mesh, 1, deployOf('web', 1)));
      expect(problem?.detail).toMatch(/container network of this host is not ready.*network service is down/);
      mesh.host(1).dataplane.isDown = false;
      await mesh.advance(1_000);
      await deployed(mesh, 1, deployOf('other', 1));
    });
  });
});

describe('an agent that restarts', () => {
  it('reconfigures nothing, even for a young replica whose health it checks', async () => {
    await onMesh(three, async (mesh) => {
      mesh.prober.set(80, true);
      await deployed(mesh, 1, deployOf('web', 3, { health: { tcp: { port: 80 } } }));
      await mesh.advance(10_000);
      const before = mesh.hosts.map(({ dataplane }) => dataplane.reconfigurations);
      mesh.kill(2);
      await mesh.restart(2);
      await mesh.advance(30_000);
      expect(mesh.hosts.map(({ dataplane }) => dataplane.reconfigurations)).toEqual(before);
    });
  });

  it('removes nothing while it has not heard from the other agents', async () => {
    await onMesh(three, async (mesh) => {
      await deployed(mesh, 1, deployOf('web', 3));
      await routedEverywhere(mesh, 'web', 3);
      for (const { number } of mesh.hosts) mesh.kill(number);
      await mesh.restart(1);
      await mesh.advance(20_000);
      expect(endpointHosts(mesh.host(1), 'web')).toEqual(expect.arrayContaining(mesh.hosts.map(({ id }) => id)));
    });
  });
});

describe('after a partition heals', () => {
  it('two hosts that claimed one subnet get different ones, and the loser recreates its containers', async () => {
    const sides = [
      [1, 2, 3, 4, 5],
      [6, 7, 8, 9, 10],
    ] as const;
    await onMesh({ hosts: 10, latencyMs: 2, networkRange: SMALL_RANGE, startsPartitioned: sides }, async (mesh) => {
      const subnets = () => new Set(mesh.hosts.map(({ dataplane }) => dataplane.state?.subnet));
      await mesh.advance(60_000);
      expect(subnets()).not.toContain(undefined);
      expect(subnets().size).toBeLessThan(10);
      await mesh.run(6, { kind: 'stack.put', stack: 'team' });
      await deployed(mesh, 1, deployOf('left', 5));
      await deployed(mesh, 6, deployOf('right', 5));
      const conflictsBefore = eventKinds(mesh).filter((kind) => kind === 'network.subnet-conflict').length;

      mesh.heal();
      await mesh.until('distinct subnets', () => subnets().size === 10);
      await mesh.advance(30_000);
      for (const app of ['left', 'right']) await routedEverywhere(mesh, app, 5);
      for (const { engine, dataplane } of mesh.hosts) {
        for (const { labels } of engine.containers)
          expect(contains(dataplane.state?.subnet ?? '', labels['shoal.address'] ?? '')).toBe(true);
      }
      expect(eventKinds(mesh).filter((kind) => kind === 'network.subnet-conflict').length).toBeGreaterThan(
        conflictsBefore,
      );
    });
  });

  it('the older of two apps that claimed one address keeps it', async () => {
    await onMesh({ hosts: 2, latencyMs: 2, networkRange: SMALL_RANGE }, async (mesh) => {
      const addresses = (number: number) =>
        new Map(mesh.host(number).dataplane.state?.apps.map(({ app, address }) => [app, address]));
      mesh.partition([1], [2]);
      await mesh.advance(20_000);
      for (const number of [1, 2]) {
        for (let index = 0; index < 40; index++)
          await mesh.run(number, { kind: 'app.put', stack: 'team', app: `h${number}-${index}` });
        await mesh.advance(1_000);
      }
      const older = addresses(1);
      expect(new Set([...older.values(), ...addresses(2).values()]).size).toBeLessThan(80);

      mesh.heal();
      await mesh.until('80 distinct addresses', () =>
        [1, 2].every((number) => new Set([...addresses(number).values()].filter(Boolean)).size === 80),
      );
      for (const [app, address] of older) expect(addresses(2).get(app)).toBe(address);
      await mesh.until('an event', () => eventKinds(mesh).includes('network.address-conflict'));
    });
  });
});

describe('when addresses run out', () => {
  it('a deploy fails with the reason, and running replicas keep their traffic', async () => {
    await onMesh({ hosts: 1, latencyMs: 2, networkRange: SMALL_RANGE }, async (mesh) => {
      await deployed(mesh, 1, deployOf('web', 5));
      const { problem } = await mesh.finished(1, await begin(mesh, 1, deployOf('more', 1)));
      expect(problem?.detail).toMatch(/All 5 addresses in this host's subnet 10\.9\.9\.\d+\/29 are in use/);
      expect(endpointHosts(mesh.host(1), 'web')).toHaveLength(5);
    });
  });
});
