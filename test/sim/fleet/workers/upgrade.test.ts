import { createHash } from 'node:crypto';
import { expect, it } from 'vitest';
import type { ReleaseManifest } from '../../../../protocol/schemas/fleet/release.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { begin, deployed, deployOf, onEngines, onMesh } from '../../framework/agent-scenario.ts';
import { asAdmin } from '../../images/registry/image-scenario.ts';

const OLD: ReleaseManifest = { id: '1-a', version: '1', platform: 'linux-x64', features: [] };
const NEW = { ...OLD, id: '2-b', version: '2' };

async function startUpgrade(mesh: MemoryMesh): Promise<string> {
  const { platform } = mesh.host(1);
  const bytes = Buffer.from(JSON.stringify(NEW));
  async function* content() {
    yield bytes;
  }
  await mesh.settle(platform.releases.add(createHash('sha256').update(bytes).digest('hex'), content(), asAdmin));
  return begin(mesh, 1, await mesh.settle(platform.planMeshUpgrade({ release: NEW.id })));
}

/** Acts as bin/shoal-upgrade. */
async function switchHost(mesh: MemoryMesh, number: number, { downMs = 0, failure = '' } = {}): Promise<void> {
  const { installation } = mesh.host(number);
  await mesh.until(`the switch of h${number}`, () => installation.request !== undefined);
  await mesh.stopAgent(number);
  await mesh.advance(downMs);
  if (failure) installation.failures.set(installation.request?.attempt ?? '', failure);
  else installation.release = installation.staged;
  await mesh.restart(number);
  if (!failure) await mesh.until('the agent is healthy', () => installation.isConfirmed);
  installation.request = undefined;
}

it(
  'upgrades workers after the members, and ends although one fails, one hangs and one is offline',
  { tags: ['long'] },
  () =>
    onMesh({ hosts: 5, workers: [2, 3, 4, 5], latencyMs: 1 }, async (mesh) => {
      for (const { installation } of mesh.hosts) installation.release = OLD;
      const constraints = [{ label: 'host', op: 'in' as const, values: ['h1', 'h2'] }];
      await deployed(mesh, 1, deployOf('web', 2, { allowWorkers: true, networkMode: 'none', constraints }));
      const replicas = onEngines(mesh, 'web');
      expect(replicas.join()).toContain('@h2');
      mesh.host(4).installation.stage = () => new Promise(() => {});
      mesh.kill(5);
      await mesh.until('h5 is dead', () => mesh.host(1).platform.host('h5')?.status === 'dead');

      const id = await startUpgrade(mesh);
      await mesh.until('the switch of h1', () => mesh.host(1).installation.request !== undefined);
      expect(mesh.host(2).installation.staged).toBeUndefined();
      await switchHost(mesh, 1);
      await switchHost(mesh, 3, { failure: 'It crashed' });
      await switchHost(mesh, 2, { downMs: 60_000 });
      const steps = ['done', 'done', 'done', 'skipped', 'skipped', 'skipped'].map((state) => ({ state }));
      expect(await mesh.finished(1, id, 300_000)).toMatchObject({ state: 'succeeded', steps });
      expect(onEngines(mesh, 'web')).toEqual(replicas);
      const events = () => mesh.host(1).platform.events({ kind: 'mesh-upgrade.worker-behind' });
      await mesh.until('both events', () => events().length >= 2, 5_000);
      expect(
        events()
          .map(({ message }) => message)
          .sort(),
      ).toEqual([expect.stringMatching(/h3 .*It crashed/), expect.stringMatching(/h4 .*did not finish/)]);

      await mesh.restart(5);
      await switchHost(mesh, 5);
      expect(mesh.hosts.map(({ installation }) => installation.release?.version)).toEqual(['2', '2', '1', '1', '2']);
    }),
);
