import { describe, expect, it } from 'vitest';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { begin, deployed, deployOf, MiB, onEngines, onMesh, seeds } from '../../framework/agent-scenario.ts';

/** The number of replicas that fit in the mesh: 4 on each of 4 hosts. */
const SLOTS = 16;
const small = { hosts: 4, memoryBytes: 256 * MiB, latencyMs: 2 };

/** Starts deploys of these sizes at the same time through different agents, and returns their final states. */
async function race(mesh: MemoryMesh, sizes: readonly number[]): Promise<string[]> {
  const begun = sizes.map((size, index) => mesh.begin((index % 4) + 1, deployOf(`app-${index}`, size)));
  const results = await mesh.settle(Promise.all(begun));
  const ends: string[] = [];
  for (const { operationId = '' } of results) ends.push((await mesh.finished(1, operationId)).state);
  return ends;
}

const replicasOf = (mesh: MemoryMesh, app: number): number => onEngines(mesh, `app-${app}`).length;

describe('deploys that compete for the last memory', () => {
  it('all succeed if they fit exactly', async () => {
    for (const seed of seeds(6)) {
      await onMesh({ ...small, seed }, async (mesh) => {
        expect(await race(mesh, [8, 8]), `seed ${seed}`).toEqual(['succeeded', 'succeeded']);
        expect(replicasOf(mesh, 0) + replicasOf(mesh, 1)).toBe(SLOTS);
      });
    }
  });

  it('leave one complete app and nothing of the other if only one fits', async () => {
    for (const seed of seeds(6)) {
      await onMesh({ ...small, seed }, async (mesh) => {
        expect((await race(mesh, [10, 10])).sort(), `seed ${seed}`).toEqual(['failed', 'succeeded']);
        await mesh.advance(12_000);
        expect([replicasOf(mesh, 0), replicasOf(mesh, 1)].sort()).toEqual([0, 10]);
        expect(mesh.host(1).platform.apps('team')).toHaveLength(1);
        await deployed(mesh, 2, deployOf('rest', SLOTS - 10));
      });
    }
  });

  it('fill the mesh with as many complete apps as fit', async () => {
    for (const seed of seeds(4)) {
      await onMesh({ ...small, seed }, async (mesh) => {
        const ends = await race(mesh, [4, 4, 4, 4, 4, 4]);
        await mesh.advance(12_000);
        const sizes = ends.map((_, app) => replicasOf(mesh, app));
        expect(sizes.sort(), `seed ${seed}`).toEqual([0, 0, 4, 4, 4, 4]);
        expect(ends.filter((end) => end === 'succeeded')).toHaveLength(4);
      });
    }
  });

  it('get distinct automatic host ports, and one replica per host with a fixed port', async () => {
    for (const seed of seeds(3)) {
      await onMesh({ ...small, seed }, async (mesh) => {
        const automatic = [{ container: 80 }];
        await deployed(mesh, 1, deployOf('auto', 8, { ports: automatic, memoryBytes: 16 * MiB }));
        const fixed = { ports: [{ container: 80, host: 8_080 }], memoryBytes: 16 * MiB };
        await deployed(mesh, 2, deployOf('fixed', 4, fixed));
        const operation = await mesh.finished(3, await begin(mesh, 3, deployOf('more', 1, fixed)));
        expect(operation).toMatchObject({ state: 'failed', problem: { code: 'unplaceable' } });
        expect(operation.problem?.detail).toMatch(/8080/);
      });
    }
  });
});

describe('the capacity estimate', () => {
  it('respects all placement rules of an app, including affinity', async () => {
    await onMesh(small, async (mesh) => {
      await deployed(mesh, 1, deployOf('cache', 1));
      const near = { affinity: [{ app: 'cache', rule: 'with', required: true }] } as const;
      const far = { affinity: [{ app: 'cache', rule: 'apart', required: true }] } as const;
      await deployed(mesh, 1, deployOf('near', 1, { affinity: [...near.affinity] }));
      await deployed(mesh, 1, deployOf('far', 1, { affinity: [...far.affinity] }));
      await mesh.advance(2_000);
      const capacityOf = (app: string) => mesh.host(2).platform.capacity({ app: `team/${app}` });
      expect(capacityOf('near').total).toBe(2);
      expect(capacityOf('far').total).toBe(11);
      expect(capacityOf('far').hosts.filter(({ rule }) => rule === 'anti-affinity')).toHaveLength(1);
    });
  });
});

describe('a rollout with a required anti-affinity', () => {
  const apartFrom = (app: string, release: string) => ({
    env: { RELEASE: release },
    affinity: [{ app, rule: 'apart' as const, required: true }],
  });

  it('does not switch to stopping first if another app is in the way, because that would make no room', async () => {
    await onMesh({ ...small, hosts: 1 }, async (mesh) => {
      await deployed(mesh, 1, deployOf('web', 1, apartFrom('batch', '1')));
      await deployed(mesh, 1, deployOf('batch', 1));
      const operation = await mesh.finished(1, await begin(mesh, 1, deployOf('web', 1, apartFrom('batch', '2'))));
      expect(operation.state).toBe('failed');
      expect(mesh.host(1).platform.events({ kind: 'rollout.stop-first' })).toEqual([]);
    });
  });

  it('stops the old replica first if the app must be apart from itself', async () => {
    await onMesh({ ...small, hosts: 2 }, async (mesh) => {
      await deployed(mesh, 1, deployOf('web', 2, apartFrom('web', '1')));
      await deployed(mesh, 1, deployOf('web', 2, apartFrom('web', '2')));
      expect(mesh.hosts.map((host) => onEngines(mesh, 'web', [host]).length)).toEqual([1, 1]);
    });
  });
});
