import { describe, expect, it } from 'vitest';
import type { VersionSpec } from '../../../../protocol/schemas/workloads/version.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { begin, deployed, deployOf, MiB, onMesh } from '../../framework/agent-scenario.ts';

/** Builds a deploy of one replica that has no memory settings, apart from those in `spec`. */
const bare = (app: string, spec: Partial<VersionSpec> = {}) => ({
  ...deployOf(app, 1),
  spec: { image: 'test:1', ...spec },
});

const countedMiB = (mesh: MemoryMesh): number => (mesh.host(1).platform.hosts()[0]?.capacity.promisedBytes ?? 0) / MiB;

describe('a container without a memory limit', () => {
  it('reserves the default of its stack or of the mesh, also after its agent restarts', async () => {
    await onMesh({ hosts: 1 }, async (mesh) => {
      await deployed(mesh, 1, bare('a'));
      await mesh.run(1, { kind: 'stack-defaults.put', memoryReservationBytes: 100 * MiB });
      await deployed(mesh, 1, bare('b'));
      await mesh.run(1, { kind: 'stack.put', stack: 'team', defaultMemoryReservationBytes: 32 * MiB });
      await deployed(mesh, 1, bare('c'));
      await deployed(mesh, 1, bare('d', { memoryReservationBytes: 16 * MiB, memoryBytes: 512 * MiB }));
      mesh.kill(1);
      await mesh.restart(1);
      await mesh.advance(1_000);
      const { platform, engine } = mesh.host(1);
      const sizes = platform.containers().map((c) => [c.app, c.memoryBytes / MiB, c.memoryLimitBytes]);
      expect(sizes.sort()).toEqual([
        ['a', 64, undefined],
        ['b', 100, undefined],
        ['c', 32, undefined],
        ['d', 16, 512 * MiB],
      ]);
      expect(engine.containers.map(({ memoryLimitBytes }) => memoryLimitBytes)).toEqual([0, 0, 0, 512 * MiB]);
      expect(countedMiB(mesh)).toBe(212);
    });
  });

  it('counts at its measured use in bids, until the use falls', async () => {
    await onMesh({ hosts: 1, memoryBytes: 1024 * MiB }, async (mesh) => {
      await deployed(mesh, 1, bare('greedy'));
      mesh.host(1).meter.memoryUsedBytes = 890 * MiB;
      await mesh.until('the use to be counted', () => countedMiB(mesh) === 896);
      const next = deployOf('next', 1, { memoryBytes: 256 * MiB });
      const refused = await mesh.finished(1, await begin(mesh, 1, next));
      expect(refused).toMatchObject({ state: 'failed', problem: { code: 'unplaceable' } });
      mesh.host(1).meter.memoryUsedBytes = 10 * MiB;
      await mesh.until('the reservation to be counted', () => countedMiB(mesh) === 64);
      await deployed(mesh, 1, next);
    });
  });

  it('does not change its host record while its use varies a little', async () => {
    await onMesh({ hosts: 1 }, async (mesh) => {
      await deployed(mesh, 1, bare('idle'));
      const host = mesh.host(1);
      host.meter.memoryUsedBytes = 129 * MiB;
      await mesh.until('the use to be counted', () => countedMiB(mesh) === 144);
      // The events of the deploy are stored in batches.
      await mesh.advance(5_000);
      const before = host.meshView;
      for (const usedMiB of [127, 140, 110, 129]) {
        host.meter.memoryUsedBytes = usedMiB * MiB;
        await mesh.advance(5_000);
        expect(host.meshView).toBe(before);
      }
    });
  });
});

describe('the first deploy to a stack', () => {
  const stacksOf = (mesh: MemoryMesh) =>
    mesh
      .host(1)
      .platform.stacks.list()
      .map(({ name }) => name);

  it('creates the stack, unless the deploy is refused', async () => {
    await onMesh({ hosts: 3, latencyMs: 2 }, async (mesh) => {
      const invalid = { ...deployOf('web', 1, { memoryReservationBytes: 65 * MiB }), stack: 'new' };
      const fieldErrors = [{ pointer: '/spec/memoryReservationBytes' }];
      await expect(mesh.run(1, invalid)).rejects.toMatchObject({ code: 'invalid-request', fieldErrors });
      expect(stacksOf(mesh)).toEqual(['team']);
      const deploys = [1, 2, 3].map((via) => mesh.begin(via, { ...bare(`app-${via}`), stack: 'new' }));
      for (const { operationId = '' } of await mesh.settle(Promise.all(deploys))) {
        expect((await mesh.finished(1, operationId)).state).toBe('succeeded');
      }
      expect(stacksOf(mesh)).toEqual(['new', 'team']);
    });
  });

  it('keeps the settings of a stack that is created at the same time', async () => {
    await onMesh({ hosts: 3, latencyMs: 20 }, async (mesh) => {
      for (const stack of ['a', 'b', 'c', 'd']) {
        const put = mesh.begin(1, { kind: 'stack.put', stack, description: 'kept' });
        await mesh.settle(Promise.all([put, mesh.begin(2, { ...bare('web'), stack })]));
        await mesh.advance(1_000);
        expect(mesh.host(3).platform.stacks.get(stack)?.item.description).toBe('kept');
      }
    });
  });
});
