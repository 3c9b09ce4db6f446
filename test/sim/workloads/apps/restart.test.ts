import { describe, expect, it } from 'vitest';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { begin, deployed, deployOf, onEngines, onMesh } from '../../framework/agent-scenario.ts';
import { watching } from '../../framework/watch-app.ts';

const three = { hosts: 3, latencyMs: 2 };
const web = { stack: 'team', app: 'web', cluster: 'default' } as const;
const restart = { kind: 'app.restart', ...web } as const;
const versions = (mesh: MemoryMesh) => onEngines(mesh, 'web').map((line) => line.split(' ')[1]);

describe('a rolling restart', () => {
  it('replaces every container while all replicas stay ready, and is not a step for a rollback', async () => {
    await onMesh(three, async (mesh) => {
      await deployed(mesh, 1, deployOf('web', 3));
      await deployed(mesh, 1, deployOf('web', 3, { image: 'test:2' }));
      const id = await begin(mesh, 2, restart);
      const isOver = () => (mesh.host(2).platform.operation(id)?.state ?? 'running') !== 'running';
      expect(await watching(mesh, 'web', 'the end', isOver)).toEqual({ minReady: 3, maxContainers: 4 });
      expect(await mesh.finished(2, id)).toMatchObject({ kind: 'restart', state: 'succeeded' });
      expect(versions(mesh)).toEqual(['v3', 'v3', 'v3']);

      await deployed(mesh, 1, deployOf('web', 3, { image: 'test:2' }));
      expect(versions(mesh)).toEqual(['v3', 'v3', 'v3']);
      await deployed(mesh, 1, { kind: 'app.rollback', ...web });
      expect(versions(mesh)).toEqual(['v1', 'v1', 'v1']);
    });
  });

  it('is refused during a canary, and does nothing without replicas', async () => {
    await onMesh(three, async (mesh) => {
      await deployed(mesh, 1, deployOf('web', 2));
      await begin(mesh, 1, { ...deployOf('web', 2, { image: 'test:2' }), canary: { count: 1 } });
      await expect(mesh.run(1, restart)).rejects.toMatchObject({ code: 'in-progress' });

      await deployed(mesh, 1, deployOf('idle', 0));
      await deployed(mesh, 1, { ...restart, app: 'idle' });
      expect(mesh.host(1).platform.versions('team', 'idle')).toHaveLength(1);
    });
  });
});
