// The core is the areas foundation, workloads and images. These tests run agents that have no module after it, and then add the
// other areas one by one. They fail if an earlier module has come to need a later one.

import { describe, expect, it } from 'vitest';
import { assemble } from '../../../agent/daemon/assemble.ts';
import { modules } from '../../../agent/daemon/modules.ts';
import { type Log, silentLog } from '../../../agent/foundation/lib/log.ts';
import type { VersionSpec } from '../../../protocol/schemas/workloads/version.ts';
import type { AgentBuild, MemoryMesh, MemoryMeshOptions } from '../../framework/memory-mesh.ts';
import { begin, deployed, deployOf, drain, MiB, onEngines, onMesh, settledAt } from '../framework/agent-scenario.ts';
import { holdersOf, pulling, push, testImage } from '../images/registry/image-scenario.ts';
import { stackOn } from '../stacks/deploys/stack-scenario.ts';

const agentThrough =
  (folder: string): AgentBuild =>
  (adapters) =>
    assemble(adapters, folder);
const core = agentThrough('images');
const areas = [...new Set(modules.folders.map((folder) => folder.replace(/\/.*/, '')))];

/** Runs a scenario, and fails if an agent has logged an error, as a controller does that calls a missing service. */
async function onQuietMesh(options: MemoryMeshOptions, play: (mesh: MemoryMesh) => Promise<void>): Promise<void> {
  const errors: unknown[] = [];
  const log: Log = { ...silentLog, error: (fields, message) => errors.push({ message, ...fields }), child: () => log };
  await onMesh({ ...options, log }, play);
  expect(errors).toEqual([]);
}

/** Deploys an app that must fail without ever running, and returns the reason. */
async function refusalOf(mesh: MemoryMesh, spec: Partial<VersionSpec>): Promise<string | undefined> {
  const operation = await mesh.finished(1, await begin(mesh, 1, deployOf('web', 1, spec)), 600_000);
  expect(operation.state).toBe('failed');
  expect(mesh.hosts.flatMap(({ engine }) => engine.containers)).toEqual([]);
  return operation.problem?.detail;
}

describe('the core', () => {
  it('has no service of a later area', async () => {
    await onQuietMesh({ hosts: 1, build: core }, async (mesh) => {
      const { platform } = mesh.host(1);
      expect(Object.keys(platform)).toEqual(expect.arrayContaining(['hosts', 'apps', 'secrets']));
      for (const later of ['volumes', 'stacks', 'teams']) expect(platform).not.toHaveProperty(later);
    });
  });

  it('deploys, upgrades, heals and drains', async () => {
    await onQuietMesh({ hosts: 4, build: core }, async (mesh) => {
      await deployed(mesh, 1, deployOf('web', 4));
      await deployed(mesh, 2, deployOf('web', 4, { image: 'test:2' }));
      expect(onEngines(mesh, 'web', [mesh.host(4)])).toEqual([expect.stringMatching(/v2$/)]);

      mesh.kill(4);
      await settledAt(mesh, 'web', 4, mesh.running, 300_000);

      const drained = await mesh.finished(1, await drain(mesh, 1, 3), 300_000);
      expect(drained.state).toBe('succeeded');
      await settledAt(mesh, 'web', 4, [mesh.host(1), mesh.host(2)]);
      expect(onEngines(mesh, 'web', [mesh.host(3)])).toEqual([]);
    });
  });

  it('shares the layers of a pushed image, also after the host that took it has died', async () => {
    await onQuietMesh({ hosts: 5, build: core }, async (mesh) => {
      const image = testImage('web', 2 * MiB, MiB);
      await push(mesh, 1, image, 'team/web', '1');
      mesh.kill(1);
      const lacking = mesh.running.filter(({ number }) => !holdersOf(mesh, image).includes(number));
      expect(lacking).not.toEqual([]);
      for (const host of lacking) await mesh.settle(pulling(host, 'team/web', '1'));
    });
  });

  it('gives a container its secret', async () => {
    await onQuietMesh({ hosts: 2, build: core }, async (mesh) => {
      const encrypted = mesh.host(1).platform.secrets.encrypt('team', 'db', Buffer.from('hunter2'));
      await mesh.run(1, { kind: 'secret.set', stack: 'team', secret: 'db', encrypted });
      await deployed(mesh, 1, deployOf('web', 1, { secrets: [{ name: 'db', env: 'DB' }] }));
      const started = mesh.hosts.flatMap(({ engine }) =>
        engine.containers.map(({ engineId }) => engine.startedWith(engineId)),
      );
      expect(started).toMatchObject([{ env: { DB: 'hunter2' } }]);
    });
  });
});

describe('an agent without a module refuses what needs it', () => {
  it.each<[module: string, through: string, spec: Partial<VersionSpec>]>([
    ['workloads/secrets', 'workloads/apps', { secrets: [{ name: 'db' }] }],
    ['storage/volumes', 'images', { volumes: [{ name: 'data', target: '/data' }] }],
    ['traffic/network', 'images', { networks: [{ name: 'backend' }] }],
    ['inspection/logs', 'images', { devLog: true }],
    ['data/links', 'images', { env: { URL: '{{link:DATABASE_URL}}' } }],
  ])('%s', async (module, through, spec) => {
    await onQuietMesh({ hosts: 2, build: agentThrough(through) }, async (mesh) => {
      expect(await refusalOf(mesh, spec)).toContain(`needs the module ${module}`);
    });
  });

  it('tenancy/teams, for a stack that has a team', async () => {
    await onQuietMesh({ hosts: 2 }, async (mesh) => {
      await mesh.addTeam('red');
      await mesh.run(1, { kind: 'owner.set', type: 'stack', name: 'team', team: 'red', from: null });
      for (const { number } of mesh.hosts) {
        await mesh.stopAgent(number);
        await mesh.restart(number, core);
      }
      await mesh.until('both agents', () => mesh.hosts.every(({ services }) => services.view.aliveIds().length === 2));
      expect(await refusalOf(mesh, {})).toContain('the module tenancy/teams');
    });
  });
});

it.each(['workloads/apps', ...areas.slice(areas.indexOf('workloads'))])(
  'the modules through %s deploy and remove an app',
  async (folder) => {
    await onQuietMesh({ hosts: 2, build: agentThrough(folder) }, async (mesh) => {
      await deployed(mesh, 1, deployOf('web', 2));
      expect(onEngines(mesh, 'web')).toHaveLength(2);
      await deployed(mesh, 2, { kind: 'app.undeploy', stack: 'team', app: 'web', cluster: 'default' });
      expect(onEngines(mesh, 'web')).toEqual([]);
    });
  },
);

it.each(areas.slice(areas.indexOf('stacks')))('the modules through %s deploy a Compose file', async (folder) => {
  await onQuietMesh({ hosts: 2, build: agentThrough(folder) }, async (mesh) => {
    await stackOn(mesh).up({ web: '', db: 'volumes: [one:/data]' });
    expect([onEngines(mesh, 'web').length, onEngines(mesh, 'db').length]).toEqual([1, 1]);
  });
});
