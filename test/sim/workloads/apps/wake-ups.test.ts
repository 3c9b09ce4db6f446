import { describe, expect, it, vi } from 'vitest';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { deployed, deployOf, onMesh, scaleOf } from '../../framework/agent-scenario.ts';
import { onHost, reached, runOf } from '../../inspection/jobs/job-scenario.ts';

/** Returns the apps and jobs that get a step on any host during an action. */
async function wokenBy(mesh: MemoryMesh, action: () => Promise<unknown>): Promise<string[]> {
  const spies = mesh.running
    .flatMap(({ services }) => services.controllers.queues())
    .filter(({ definition }) => ['apps', 'jobs'].includes(definition.name))
    .map(({ definition }) => vi.spyOn(definition, 'reconcile').mockClear());
  await action();
  await mesh.advance(20_000);
  return [...new Set(spies.flatMap(({ mock }) => mock.calls.map(([key]) => key)))].sort();
}

describe('the controllers of apps and jobs', () => {
  it('rest until a change concerns their app', async () => {
    await onMesh({ hosts: 3, latencyMs: 2 }, async (mesh) => {
      for (const [app, host] of Object.entries({ a: 1, b: 1, c: 2 }))
        await deployed(mesh, 1, deployOf(app, 1, onHost(host)));
      await mesh.run(1, runOf('exit 0', onHost(1)));
      await reached(mesh, 1);
      await mesh.advance(20_000);
      expect(await wokenBy(mesh, async () => {})).toEqual([]);
      expect(await wokenBy(mesh, () => deployed(mesh, 1, scaleOf('a', 2)))).toEqual(['team/a']);
      const cordon = { kind: 'host.set', hostId: mesh.host(2).id, cordoned: true } as const;
      expect(await wokenBy(mesh, () => mesh.run(1, cordon))).toEqual(['team/c']);
    });
  });
});
