import { expect, it } from 'vitest';
import { copyRecords } from '../../../../../agent/storage/volumes/records.ts';
import type { MemoryMesh } from '../../../../framework/memory-mesh.ts';
import { deployed, deployOf, onMesh, settledAt } from '../../../framework/agent-scenario.ts';

const withVolume = deployOf('db', 1, { volumes: [{ name: 'data', target: '/data' }] });

/** Restarts an agent with other bytes for a record, and returns those that it had. */
async function restartWith(mesh: MemoryMesh, key: string, value: Uint8Array): Promise<Uint8Array> {
  const { disk } = mesh.host(1);
  await mesh.stopAgent(1);
  const before = (await disk.get(`catalog/${key}`)) ?? new Uint8Array();
  await disk.write([{ type: 'put', key: `catalog/${key}`, value }]);
  await mesh.restart(1);
  await mesh.advance(60_000);
  return before;
}

const problemsOf = (mesh: MemoryMesh) =>
  mesh
    .host(1)
    .platform.problems.find()
    .flatMap(({ kind, subject }) => (kind.startsWith('mesh.') ? subject : []));

it('starts no replica on a new volume while the record of the old one is damaged on the only disk', () =>
  onMesh({ hosts: 1 }, async (mesh) => {
    await deployed(mesh, 1, withVolume);
    const { engine, services } = mesh.host(1);
    const [key = ''] = services.catalog.keys(copyRecords.prefix());
    const volumes = [...engine.volumes.keys()];
    const intact = await restartWith(mesh, key, new Uint8Array(64));
    expect(problemsOf(mesh)).toEqual([key]);
    for (const { engineId } of engine.containers) await mesh.settle(engine.remove(engineId, AbortSignal.any([])));
    await mesh.advance(60_000);
    expect([[...engine.volumes.keys()], mesh.host(1).services.catalog.keys(copyRecords.prefix())]).toEqual([
      volumes,
      [key],
    ]);

    await restartWith(mesh, key, intact);
    await settledAt(mesh, 'db', 1);
    expect(engine.containers.flatMap((each) => Object.values(each.volumes ?? {}))).toEqual(volumes);
    expect(problemsOf(mesh)).toEqual([]);
  }));

it('gets a damaged record back from another member', () =>
  onMesh({ hosts: 2 }, async (mesh) => {
    await deployed(mesh, 1, withVolume);
    const [key = ''] = mesh.host(1).services.catalog.keys(copyRecords.prefix());
    await restartWith(mesh, key, new Uint8Array(64));
    expect([problemsOf(mesh), mesh.host(1).services.catalog.list(copyRecords.prefix()).length]).toEqual([[], 1]);
  }));

it('names the Docker volume that is left when an admin deletes its damaged record', () =>
  onMesh({ hosts: 1 }, async (mesh) => {
    await deployed(mesh, 1, withVolume);
    const [key = ''] = mesh.host(1).services.catalog.keys(copyRecords.prefix());
    const [dockerName] = mesh.host(1).engine.volumes.keys();
    await restartWith(mesh, key, new Uint8Array(64));
    const { platform, engine } = mesh.host(1);
    for (const { engineId } of engine.containers) await mesh.settle(engine.remove(engineId, AbortSignal.any([])));
    await mesh.settle(platform.unreadableRecords.delete(key, { isForced: true, actorId: 'admin' }));
    await mesh.advance(60_000);
    expect(platform.problems.find()).toContainEqual(
      expect.objectContaining({ kind: 'volume.unlisted', key: dockerName }),
    );
  }));
