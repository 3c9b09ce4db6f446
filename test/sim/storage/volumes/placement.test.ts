import { describe, expect, it } from 'vitest';
import { ShoalError } from '../../../../protocol/errors.ts';
import { verbatim } from '../../../../protocol/messages/message.ts';
import type { MemoryHost } from '../../../framework/memory-host.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import {
  begin,
  deployed,
  deployOf,
  onEngines,
  onMesh,
  scaleOf,
  seeds,
  settledAt,
} from '../../framework/agent-scenario.ts';

const five = { hosts: 5, latencyMs: 2, registry: ['slow:1'] };
const volumes = [{ name: 'data', target: '/data', sharing: 'per-replica' as const }];
const db = { stack: 'team', app: 'db', cluster: 'default' };

const hostsOf = (mesh: MemoryMesh): string[] =>
  onEngines(mesh, 'db')
    .map((line) => line.replace(/ .*$/, ''))
    .sort();

/** Makes every image pull on this host fail. */
function breakPulls({ engine }: MemoryHost): void {
  engine.pull = async () => {
    throw new ShoalError('image-not-found', verbatim('the registry is not responding'));
  };
}

/** Returns the number of the host that has claimed the only replica and is still pulling the image. */
async function claimedAt(mesh: MemoryMesh): Promise<number> {
  const at = () => mesh.host(1).platform.containers({ app: 'db' })[0]?.hostId;
  await mesh.until('the claim', () => at() !== undefined);
  return mesh.hosts.find(({ id }) => id === at())?.number ?? 0;
}

describe('a replica with volumes', () => {
  it('returns to the host of its volumes after an undeploy', async () => {
    for (const seed of seeds(3)) {
      await onMesh({ ...five, seed }, async (mesh) => {
        await deployed(mesh, 1, deployOf('db', 2, { volumes }));
        const before = hostsOf(mesh);
        await mesh.finished(1, await begin(mesh, 1, { kind: 'app.undeploy', ...db }));
        await settledAt(mesh, 'db', 0);
        await mesh.finished(2, await begin(mesh, 2, { kind: 'app.deploy', ...db, image: 'missing/image:1' }));
        await deployed(mesh, 3, { kind: 'app.deploy', ...db, version: 1, replicas: 2 });
        expect(hostsOf(mesh), `seed ${seed}`).toEqual(before);
      });
    }
  });

  it('is not tied to a host on which it never started', async () => {
    for (const seed of seeds(3)) {
      await onMesh({ ...five, seed }, async (mesh) => {
        for (const host of mesh.hosts.slice(0, 2)) breakPulls(host);
        await deployed(mesh, 1, deployOf('db', 1, { image: 'slow:1', volumes }));
        await deployed(mesh, 1, scaleOf('db', 3));
        expect(onEngines(mesh, 'db', mesh.hosts.slice(2)), `seed ${seed}`).toHaveLength(3);
      });
    }
  });

  it('does not wait for a host that was lost before the replica started there', async () => {
    await onMesh(five, async (mesh) => {
      const id = await begin(mesh, 1, deployOf('db', 1, { image: 'slow:1', volumes }));
      const lost = await claimedAt(mesh);
      mesh.kill(lost);
      mesh.host(lost).engine.crash();
      const via = lost === 1 ? 2 : 1;
      expect(await mesh.finished(via, id)).toMatchObject({ state: 'succeeded' });
      expect(onEngines(mesh, 'db')).toHaveLength(1);
    });
  });

  it('stays at its recorded volume location after it started on both sides of a partition', async () => {
    for (const seed of seeds(5)) {
      await onMesh({ ...five, seed }, async (mesh) => {
        const id = await begin(mesh, 1, deployOf('db', 1, { image: 'slow:1', volumes }));
        const cutOff = await claimedAt(mesh);
        const others = [1, 2, 3, 4, 5].filter((number) => number !== cutOff);
        mesh.partition([cutOff], others);
        await mesh.until('both', () => onEngines(mesh, 'db').length === 2);
        await mesh.finished(others[0] ?? 1, id);
        mesh.heal();
        await settledAt(mesh, 'db', 1);
        await mesh.advance(10_000);
        const volumeHost = mesh.host(1).platform.volumes.list('team')[0]?.hostId;
        expect(hostsOf(mesh), `seed ${seed}`).toEqual([`0@${mesh.hosts.find(({ id }) => id === volumeHost)?.name}`]);
      });
    }
  });

  it('keeps its version if maxUnavailable is 0', async () => {
    await onMesh(five, async (mesh) => {
      await deployed(mesh, 1, deployOf('db', 1, { volumes }));
      const before = onEngines(mesh, 'db');
      const upgrade = { kind: 'app.deploy', ...db, image: 'test:2', rollout: { maxUnavailable: 0 } } as const;
      const id = await begin(mesh, 2, upgrade);
      expect(await mesh.finished(1, id)).toMatchObject({ state: 'failed', problem: { code: 'unplaceable' } });
      expect(onEngines(mesh, 'db')).toEqual(before);
    });
  });
});
