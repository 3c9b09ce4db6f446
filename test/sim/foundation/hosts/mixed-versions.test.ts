import { expect, it } from 'vitest';
import { assemble } from '../../../../agent/daemon/assemble.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { newerBuild } from '../../../framework/newer-build.ts';
import { deployed, deployOf, onMesh, settledAt } from '../../framework/agent-scenario.ts';

const newer = await newerBuild();
const coloured = deployOf('paint', 2, { colour: 'red' } as object);

async function install(mesh: MemoryMesh, build: typeof assemble, ...hosts: number[]): Promise<void> {
  for (const number of hosts) {
    await mesh.stopAgent(number);
    await mesh.restart(number, build);
    await mesh.advance(5_000);
  }
}

it('refuses a new field until every member supports it, including one that is down', async () => {
  await onMesh({ hosts: 3 }, async (mesh) => {
    await install(mesh, newer, 1);
    expect(mesh.host(2).platform.host('h1')?.features).toContain('colours');
    await expect(mesh.run(1, coloured)).rejects.toThrow(/"colours".*h2, h3/);
    await install(mesh, newer, 2);
    mesh.kill(3);
    await mesh.advance(60_000);
    await expect(mesh.run(2, coloured)).rejects.toThrow(/"colours".*: h3/);
    expect(mesh.host(1).platform.apps()).toEqual([]);

    await mesh.restart(3, newer);
    await mesh.advance(10_000);
    await deployed(mesh, 1, coloured);
    expect(mesh.host(3).platform.versions('team', 'paint')).toMatchObject([{ spec: { colour: 'red' } }]);
  });
});

it('lets older members heal an app that a newer one deployed', async () => {
  await onMesh({ hosts: 3 }, async (mesh) => {
    await install(mesh, newer, 1);
    await deployed(mesh, 1, deployOf('web', 3));
    mesh.kill(1);
    await settledAt(mesh, 'web', 3, mesh.running, 120_000);
  });
});

it('allows a downgrade only until a feature has been used', async () => {
  await onMesh({ hosts: 2 }, async (mesh) => {
    await install(mesh, newer, 1, 2);
    await install(mesh, assemble, 2);
    await expect(mesh.run(1, coloured)).rejects.toThrow(/"colours".*: h2/);
    await install(mesh, newer, 2);
    await deployed(mesh, 1, coloured);
    await expect(install(mesh, assemble, 2)).rejects.toThrow(/h2 is too old.*colours/);
  });
});

it('stores a record of an unknown kind and passes it on', async () => {
  await onMesh({ hosts: 3 }, async (mesh) => {
    await install(mesh, newer, 1);
    mesh.kill(3);
    const { catalog } = mesh.host(1).services;
    await mesh.settle(catalog.commit(catalog.draft([{ key: 'notes/one', value: { text: 'kept' } }])));
    await mesh.advance(5_000);
    mesh.kill(1);
    await install(mesh, assemble, 2);
    await mesh.restart(3, newer);
    await mesh.until(
      'the note on h3',
      () => mesh.host(3).services.catalog.record('notes/one')?.value === '{"text":"kept"}',
    );
  });
});
