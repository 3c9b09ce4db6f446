import { describe, expect, it } from 'vitest';
import type { ContainerId } from '../../../../protocol/ids.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { deployed, deployOf, onEngines, onMesh, scaleOf } from '../../framework/agent-scenario.ts';

const three = { hosts: 3, latencyMs: 2 };
const versions = (mesh: MemoryMesh) => onEngines(mesh, 'web').map((line) => line.split(' ')[1]);
const deployment = (mesh: MemoryMesh, via: number) => mesh.host(via).platform.app('team', 'web')?.item.deployments[0];

/** Upgrades three replicas to v2, and returns the steward and another host with its container. */
async function upgraded(mesh: MemoryMesh) {
  await deployed(mesh, 1, deployOf('web', 3));
  await deployed(mesh, 1, deployOf('web', 3, { image: 'test:2' }));
  const steward = mesh.stewardOf('apps/team/web');
  const other = mesh.host((steward % 3) + 1);
  const [container] = other.platform.containers({ host: other.id });
  return { steward, other, engineId: container?.engineId ?? '', containerId: container?.id as ContainerId };
}

describe('after a rollout', () => {
  it.each(['stays', 'dies'])('a crash within 60 s rolls the version back, if the steward %s', async (fate) => {
    await onMesh(three, async (mesh) => {
      const { steward, other, engineId } = await upgraded(mesh);
      await deployed(mesh, 1, scaleOf('web', 4));
      await mesh.advance(25_000);
      if (fate === 'dies') mesh.kill(steward);
      other.engine.exit(engineId, 7);
      await mesh.until('the rollback', () => deployment(mesh, other.number)?.version === 1);
      expect(await mesh.finished(other.number, deployment(mesh, other.number)?.operationId ?? '')).toMatchObject({
        kind: 'rollback',
        state: 'succeeded',
      });
      expect(deployment(mesh, other.number)).toMatchObject({ version: 1, replicas: 4, reached: [1] });
      if (fate === 'dies') await mesh.restart(steward);
      await mesh.until('only v1', () => versions(mesh).join() === 'v1,v1,v1,v1');
    });
  });

  it("a user's kill or restart, a lost host and a later crash do not", async () => {
    await onMesh(three, async (mesh) => {
      const { steward, other, engineId, containerId } = await upgraded(mesh);
      for (const action of ['kill', 'restart'] as const) {
        await mesh.run(1, { kind: 'container.power', stack: 'team', app: 'web', containerId, action });
        await mesh.advance(3_000);
      }
      const lost = mesh.host((other.number % 3) + 1);
      mesh.kill(lost.number);
      lost.engine.crash();
      await mesh.advance(56_000);
      other.engine.exit(engineId, 7);
      await mesh.advance(10_000);
      expect(deployment(mesh, steward)).toMatchObject({ version: 2, reached: [1, 2] });
    });
  });
});
