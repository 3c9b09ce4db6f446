import { describe, expect, it, vi } from 'vitest';
import type { AppOperation } from '../../../../protocol/schemas/foundation/operation.ts';
import type { RolloutAction } from '../../../../protocol/schemas/workloads/app.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import {
  begin,
  deployed,
  deployOf,
  drain,
  onEngines,
  onMesh,
  seeds,
  settledAt,
} from '../../framework/agent-scenario.ts';

const REPLICAS = 5;
const five = { hosts: 5, latencyMs: 2 };
const both = [...Array(REPLICAS).fill('v1'), ...Array(REPLICAS).fill('v2')];

const act = (mesh: MemoryMesh, via: number, action: RolloutAction) =>
  mesh.run(via, { kind: 'app.rollout', stack: 'team', app: 'web', cluster: 'default', action });
const operation = (mesh: MemoryMesh, via: number, id: string) =>
  mesh.host(via).platform.operation(id) as AppOperation | undefined;
const versions = (mesh: MemoryMesh, hosts = mesh.hosts) =>
  onEngines(mesh, 'web', hosts)
    .map((line) => line.split(' ')[1])
    .sort();
/** Counts the ready containers of a version, as reported by the running hosts. */
const working = (mesh: MemoryMesh, version: number) =>
  mesh.running
    .flatMap(({ number, id }) => mesh.host(number).platform.containers({ app: 'web', host: id }))
    .filter((c) => c.version === version && c.ready).length;

/** Starts a blue-green rollout and waits until it holds with both versions complete. Returns the operation id. */
async function holding(mesh: MemoryMesh): Promise<string> {
  await deployed(mesh, 1, deployOf('web', REPLICAS));
  const upgrade = deployOf('web', REPLICAS, { image: 'test:2' });
  const id = await begin(mesh, 1, { ...upgrade, rollout: { strategy: 'blue-green' }, hold: true });
  await mesh.until('green', () => operation(mesh, 2, id)?.rollout?.phase === 'holding');
  return id;
}

describe('a blue-green rollout', () => {
  it('keeps both versions running until a user continues it', async () => {
    await onMesh(five, async (mesh) => {
      const id = await holding(mesh);
      await mesh.advance(30_000);
      expect(versions(mesh)).toEqual(both);
      await act(mesh, 2, 'continue');
      expect(await mesh.finished(1, id)).toMatchObject({ state: 'succeeded' });
      await settledAt(mesh, 'web', REPLICAS);
      expect(versions(mesh)).toEqual(Array(REPLICAS).fill('v2'));
    });
  });

  it.for([
    [2, 1],
    [5, 2],
    [5, 4],
  ] as const)('starts each new container once when it goes from %i replicas to %i', async ([from, to]) => {
    await onMesh({ hosts: 3, latencyMs: 2 }, async (mesh) => {
      await deployed(mesh, 1, deployOf('web', from));
      const creations = mesh.hosts.map(({ engine }) => vi.spyOn(engine, 'create'));
      const upgrade = deployOf('web', to, { image: 'test:2' });
      await deployed(mesh, 1, { ...upgrade, rollout: { strategy: 'blue-green' } });
      expect(versions(mesh)).toEqual(Array(to).fill('v2'));
      expect(creations.flatMap(({ mock }) => mock.calls)).toHaveLength(to);
    });
  });

  it('notifies watchers when it starts holding', async () => {
    await onMesh(five, async (mesh) => {
      let notifiedPhase: string | undefined;
      mesh.host(3).platform.watch((topics) => {
        const all = mesh.host(3).platform.operations({}) as readonly AppOperation[];
        if (topics.has('operations')) notifiedPhase = all.find(({ rollout }) => rollout !== undefined)?.rollout?.phase;
      });
      await holding(mesh);
      await mesh.advance(5_000);
      expect(notifiedPhase).toBe('holding');
    });
  });

  it.each(['continue', 'abort'] as const)(
    'keeps both versions complete while hosts are drained, then handles %s',
    async (end) => {
      for (const seed of seeds(3)) {
        await onMesh({ ...five, seed }, async (mesh) => {
          const id = await holding(mesh);
          const least = { v1: REPLICAS, v2: REPLICAS };
          for (const number of [2, 4]) {
            const draining = await drain(mesh, 1, number);
            await mesh.until('the end of the drain', () => {
              least.v1 = Math.min(least.v1, working(mesh, 1));
              least.v2 = Math.min(least.v2, working(mesh, 2));
              return mesh.host(1).platform.operation(draining)?.state === 'succeeded';
            });
            expect(mesh.host(number).engine.containers).toEqual([]);
          }
          expect(least, `seed ${seed}`).toEqual({ v1: REPLICAS, v2: REPLICAS });
          await mesh.advance(30_000);
          expect(versions(mesh), `seed ${seed}`).toEqual(both);
          await act(mesh, 2, end);
          await mesh.finished(1, id);
          await settledAt(mesh, 'web', REPLICAS);
          expect(versions(mesh), `seed ${seed}`).toEqual(Array(REPLICAS).fill(end === 'continue' ? 'v2' : 'v1'));
        });
      }
    },
  );

  it('restores both versions after a host is lost', async () => {
    for (const seed of seeds(4)) {
      await onMesh({ ...five, seed }, async (mesh) => {
        const id = await holding(mesh);
        const victim = (seed % 5) + 1;
        const via = (victim % 5) + 1;
        mesh.kill(victim);
        mesh.host(victim).engine.crash();
        await mesh.until('both', () => versions(mesh, mesh.running).join() === both.join());
        expect(operation(mesh, via, id)?.rollout?.phase, `seed ${seed}`).toBe('holding');
        await mesh.restart(victim);
        mesh.host(victim).engine.recover();
        await mesh.advance(60_000);
        expect(versions(mesh), `seed ${seed}`).toEqual(both);
        await act(mesh, via, 'continue');
        expect(await mesh.finished(via, id)).toMatchObject({ state: 'succeeded' });
        await settledAt(mesh, 'web', REPLICAS);
      });
    }
  });
});
