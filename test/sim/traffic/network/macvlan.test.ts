import { describe, expect, it } from 'vitest';
import { labelKeys } from '../../../../agent/workloads/runtime/labels.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { begin, deployed, deployOf, onMesh, scaleOf, settledAt } from '../../framework/agent-scenario.ts';

const onLan = { networks: [{ name: 'lan' }] };
const all = ['192.0.2.64', '192.0.2.65', '192.0.2.66', '192.0.2.67'];

/** Runs a scenario on a mesh whose macvlan network `lan` has four addresses. */
const withLan = (hosts: number, play: (mesh: MemoryMesh) => Promise<void>) =>
  onMesh({ hosts }, async (mesh) => {
    const macvlan = { parent: 'eth0', subnet: '192.0.2.0/24', range: '192.0.2.64/30' };
    await mesh.run(1, { kind: 'network.create', network: 'lan', macvlan });
    await play(mesh);
  });

const addressesOn = (hosts: MemoryMesh['hosts']) =>
  hosts.flatMap(({ engine }) => engine.containers.map(({ labels }) => labels[labelKeys.lanAddress])).sort();

async function failureOf(mesh: MemoryMesh, app: string, replicas: number): Promise<string | undefined> {
  return (await mesh.finished(1, await begin(mesh, 1, deployOf(app, replicas, onLan)))).problem?.detail;
}

describe('a macvlan network', () => {
  it('gives each container its own address and a route to the mesh, until the range is exhausted', async () => {
    await withLan(3, async (mesh) => {
      await deployed(mesh, 1, deployOf('web', 4, onLan));
      expect(addressesOn(mesh.hosts)).toEqual(all);
      const containers = mesh.host(1).platform.containers({ app: 'web' });
      expect(containers.map(({ lanAddress }) => lanAddress).sort()).toEqual(all);
      expect(mesh.hosts.flatMap(({ dataplane }) => [...dataplane.routed]).sort()).toEqual(
        containers.map(({ address }) => address).sort(),
      );
      expect(await failureOf(mesh, 'db', 1)).toContain('192.0.2.64/30');

      await deployed(mesh, 1, scaleOf('web', 3));
      await deployed(mesh, 1, deployOf('db', 1, onLan));
      expect(addressesOn(mesh.hosts)).toEqual(all);
    });
  });

  it('keeps leases while an agent restarts, and frees those of containers that vanished meanwhile', async () => {
    await withLan(1, async (mesh) => {
      await deployed(mesh, 1, deployOf('web', 4, onLan));
      const { engine, dataplane } = mesh.host(1);
      mesh.kill(1);
      await mesh.settle(engine.remove(engine.containers[2]?.engineId ?? '', new AbortController().signal));
      dataplane.routed.clear();
      await mesh.restart(1);
      await settledAt(mesh, 'web', 4);
      expect(addressesOn(mesh.hosts)).toEqual(all);
      await mesh.until('all routes', () => dataplane.routed.size === 4);
    });
  });

  it("uses only a host's own slice while another host is unreachable, and all addresses after its eviction", async () => {
    await withLan(2, async (mesh) => {
      await deployed(mesh, 1, deployOf('web', 2, onLan));
      await mesh.run(1, { kind: 'app.put', stack: 'team', app: 'web', onHostLoss: { replace: 'never', afterMs: 0 } });
      mesh.kill(2);
      await mesh.advance(60_000);
      expect(await failureOf(mesh, 'db', 2)).toContain('unreachable');

      await mesh.run(1, { kind: 'host.remove', hostId: mesh.host(2).id, force: true });
      await settledAt(mesh, 'db', 0);
      await deployed(mesh, 1, scaleOf('web', 4));
      expect(addressesOn([mesh.host(1)])).toEqual(all);
    });
  });

  it('is removed from the engines when it is deleted', async () => {
    await withLan(2, async (mesh) => {
      const lans = () => mesh.hosts.flatMap(({ engine }) => [...engine.networks].filter((name) => name !== 'shoal'));
      await deployed(mesh, 1, deployOf('web', 2, onLan));
      expect(lans()).toHaveLength(2);
      await deployed(mesh, 1, { kind: 'app.delete', stack: 'team', app: 'web' });
      await mesh.run(1, { kind: 'network.delete', network: 'lan' });
      await mesh.until('no macvlan network', () => lans().length === 0);
    });
  });
});
