import { describe, expect, it } from 'vitest';
import { verbatim } from '../../../../protocol/messages/message.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { begin, deployed, deployOf, onMesh } from '../../framework/agent-scenario.ts';

const SETTLED_MS = 60_000;

/** Breaks the tunnels between one host and others. Their agents stay connected. */
async function block(mesh: MemoryMesh, host: number, ...others: number[]): Promise<void> {
  await mesh.until('subnets', () => mesh.hosts.every(({ dataplane }) => dataplane.state !== undefined));
  const own = mesh.host(host).dataplane;
  for (const { dataplane } of others.map((other) => mesh.host(other))) {
    own.blocked.add(dataplane.state?.subnet ?? '');
    dataplane.blocked.add(own.state?.subnet ?? '');
  }
}

const hostsOf = (mesh: MemoryMesh) => mesh.host(1).platform.hosts();
const problems = (mesh: MemoryMesh) =>
  Object.fromEntries(
    hostsOf(mesh).flatMap(({ name, networkProblem }) => (networkProblem ? [[name, networkProblem.detail]] : [])),
  );
const placed = (mesh: MemoryMesh, app: string) =>
  mesh.hosts.map(({ engine }) => engine.containers.filter(({ labels }) => labels['shoal.app'] === app).length);
const endpointsOn = (mesh: MemoryMesh, host: number) =>
  mesh
    .host(host)
    .dataplane.state?.apps.find(({ app }) => app === 'web')
    ?.endpoints.map(({ hostId }) => hostId);
const networkEvents = (mesh: MemoryMesh) =>
  mesh
    .host(1)
    .platform.events()
    .flatMap(({ kind }) => (kind.startsWith('network.') ? kind : []))
    .sort();
const onH1 = { constraints: [{ label: 'host', op: '==' as const, values: ['h1'] }] };

describe('a host whose tunnel reaches no other', () => {
  it('is the only unhealthy one, gets no traffic or replicas from the others, and recovers', async () => {
    await onMesh({ hosts: 6, latencyMs: 2 }, async (mesh) => {
      await deployed(mesh, 1, deployOf('web', 6));
      await block(mesh, 1, 2, 3, 4, 5, 6);
      await mesh.advance(SETTLED_MS);
      expect(problems(mesh)).toEqual({ h1: expect.stringMatching(/reaches no other host.*UDP port 7423/) });
      expect(endpointsOn(mesh, 1)).toEqual([mesh.host(1).id]);
      expect(endpointsOn(mesh, 2)).toHaveLength(5);

      await deployed(mesh, 1, deployOf('api', 10));
      expect(placed(mesh, 'api')).toEqual([0, 2, 2, 2, 2, 2]);
      const { problem } = await mesh.finished(1, await begin(mesh, 1, deployOf('pinned', 1, onH1)));
      expect(JSON.stringify(problem)).toContain('its tunnel reaches no other host');
      await deployed(mesh, 1, deployOf('exporter', 1, { ...onH1, networkMode: 'host' }));

      for (const { dataplane } of mesh.hosts) dataplane.blocked.clear();
      await mesh.advance(SETTLED_MS);
      expect(problems(mesh)).toEqual({});
      expect([1, 2].map((host) => endpointsOn(mesh, host)?.length)).toEqual([6, 6]);
      expect(networkEvents(mesh)).toEqual(['network.failed', 'network.recovered']);
    });
  });

  it('publishes its own fault, so that the other of two hosts is not blamed', async () => {
    await onMesh({ hosts: 2, latencyMs: 2 }, async (mesh) => {
      await block(mesh, 1, 2);
      mesh.host(1).dataplane.problem = verbatim('wg failed: Permission denied');
      await mesh.advance(SETTLED_MS);
      expect(problems(mesh)).toEqual({ h1: 'wg failed: Permission denied' });
      await deployed(mesh, 1, deployOf('web', 2));
      expect(placed(mesh, 'web')).toEqual([0, 2]);
    });
  });

  it('does not stop all deploys if no tunnel works at all', async () => {
    await onMesh({ hosts: 2, latencyMs: 2 }, async (mesh) => {
      await block(mesh, 1, 2);
      await mesh.advance(SETTLED_MS);
      expect(Object.keys(problems(mesh))).toHaveLength(2);
      await deployed(mesh, 1, deployOf('web', 2));
      expect(placed(mesh, 'web').sort()).toEqual([0, 2]);
    });
  });

  it('is healthy if the others are down', async () => {
    await onMesh({ hosts: 2, latencyMs: 2 }, async (mesh) => {
      await block(mesh, 1, 2);
      mesh.kill(2);
      await mesh.advance(SETTLED_MS);
      expect(networkEvents(mesh)).toEqual([]);
    });
  });
});

it('one broken tunnel is reported by both ends, which route around it and keep taking replicas', async () => {
  await onMesh({ hosts: 3, latencyMs: 2 }, async (mesh) => {
    await block(mesh, 1, 2);
    await mesh.advance(SETTLED_MS);
    expect(problems(mesh)).toEqual({
      h1: expect.stringContaining('not reach h2'),
      h2: expect.stringContaining('not reach h1'),
    });
    await deployed(mesh, 1, deployOf('web', 3));
    await mesh.until('all endpoints on h3', () => endpointsOn(mesh, 3)?.length === 3);
    expect(endpointsOn(mesh, 1)).not.toContain(mesh.host(2).id);
  });
});
