import { describe, expect, it } from 'vitest';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { deployed, deployOf, onMesh, seeds, settledAt } from '../../framework/agent-scenario.ts';
import { powerOff } from '../../inspection/jobs/job-scenario.ts';

const HOUR_MS = 3_600_000;
const WEB = 'apps/team/web';

/** Updates an app through each host, and waits until all know the last version. */
async function expectWorking(mesh: MemoryMesh): Promise<void> {
  for (const { number } of mesh.running)
    await deployed(mesh, number, deployOf('web', 2, { env: { AT: String(mesh.clock.monotonicMs()) } }));
  const views = () =>
    new Set(mesh.running.map(({ platform }) => platform.app('team', 'web')?.item.deployments[0]?.version));
  await mesh.until('one version', () => views().size === 1);
}

const findings = (mesh: MemoryMesh) => mesh.settle(mesh.host(1).platform.checkControllers());

describe.each([1, -1])('a clock that is off by %i h', (hours) => {
  it.each([
    [3, 'a step'],
    [2, 'a step'],
    [3, 'a restart'],
    [2, 'a restart'],
    [3, 'a restart during a partition'],
    [3, 'a step during a partition'],
  ])(
    'on one of %i hosts after %s is reported, and blocks no deploy before or after its correction',
    async (hosts, cause) => {
      for (const seed of seeds(3)) {
        await onMesh({ hosts, seed, latencyMs: 2 }, async (mesh) => {
          const host = mesh.host(mesh.stewardOf(WEB));
          await deployed(mesh, 1, deployOf('web', 2));
          if (cause.startsWith('a restart')) powerOff(mesh, host.number);
          if (cause.endsWith('partition'))
            mesh.partition(
              [host.number],
              [1, 2, 3].filter((number) => number !== host.number),
            );
          host.skewMs = hours * HOUR_MS;
          if (cause !== 'a step') await mesh.advance(10_000);
          if (cause.startsWith('a restart')) {
            host.engine.recover();
            await mesh.restart(host.number);
          }
          if (cause.endsWith('partition')) await mesh.run(host.number, { kind: 'stack.put', stack: 'alone' });
          mesh.heal();
          if (cause !== 'a step') await mesh.advance(5_000);
          await expectWorking(mesh);
          await mesh.advance(75_000);
          expect(await findings(mesh)).toMatchObject([
            { hostName: host.name, detail: expect.stringMatching(/clock differs .* 60 minutes/) },
          ]);
          host.skewMs = 0;
          await expectWorking(mesh);
          await mesh.advance(15_000);
          expect(await findings(mesh)).toEqual([]);
        });
      }
    },
  );

  it('on the steward does not delay the replacement of a lost host', async () => {
    await onMesh({ hosts: 3, latencyMs: 2 }, async (mesh) => {
      const steward = mesh.stewardOf(WEB);
      mesh.host(steward).skewMs = hours * HOUR_MS;
      await deployed(mesh, 1, deployOf('web', 3));
      powerOff(mesh, (steward % 3) + 1);
      await settledAt(mesh, 'web', 3, mesh.running, 15_000);
      await expectWorking(mesh);
    });
  });

  it('on all hosts can be corrected on one after another', async () => {
    await onMesh({ hosts: 3, latencyMs: 2 }, async (mesh) => {
      for (const host of mesh.hosts) {
        host.skewMs = -hours * HOUR_MS;
        await expectWorking(mesh);
      }
      expect(await findings(mesh)).toEqual([]);
    });
  });
});
