import { expect, it } from 'vitest';
import { recordKinds } from '../../../../agent/daemon/modules.ts';
import { rejoinedRecords } from '../../../../agent/data/backups/mesh-restore/core/rejoined-records.ts';
import { readBackupFile } from '../../../../agent/data/backups/mesh-restore/read-backup-file.ts';
import { memberRecords } from '../../../../agent/foundation/access/records.ts';
import { encodeJson } from '../../../../agent/foundation/mesh/codec/json.ts';
import { replaceRecords, storedRecords } from '../../../../agent/foundation/mesh/mesh-disk.ts';
import type { MemoryHost } from '../../../framework/memory-host.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { addAnn, enrol, tryCode } from '../../foundation/users/enrol.ts';
import { deployed, deployOf, onEngines, onMesh, scaleOf, settledAt } from '../../framework/agent-scenario.ts';
import { pulling, push, testImage } from '../../images/registry/image-scenario.ts';
import { context } from '../../stacks/deploys/stack-scenario.ts';
import { data, dockerVolumes, onData, onlyReplica, otherThan, replicasOf } from '../../storage/volumes/scenario.ts';
import { memberOf } from './offsite-restore-scenario.ts';
import { backUp, putTarget } from './scenario.ts';
import { download } from './transfer-scenario.ts';

/** h1 and h2 are the old mesh, and h3 is the fresh host. */
const FRESH = 3;
const { signal } = new AbortController();
const status = (mesh: MemoryMesh) => mesh.host(FRESH).platform.restoreStatus();
const containers = (mesh: MemoryMesh) =>
  mesh.hosts.flatMap(({ engine }) =>
    engine.containers.map(({ engineId, state, startedAt }) => [engineId, state, startedAt]),
  );

const scenario = (play: (mesh: MemoryMesh) => Promise<void>) =>
  onMesh({ hosts: 3, latencyMs: 2 }, async (mesh) => {
    await mesh.stopAgent(FRESH);
    const { catalog } = mesh.host(1).services;
    await mesh.settle(
      catalog.commit(catalog.draft([{ key: memberRecords.key(mesh.host(FRESH).id), value: undefined }])),
    );
    await mesh.advance(1_000);
    await play(mesh);
  });

/** Takes a backup. Returns a function that stops the old mesh and restores the backup on the fresh host. */
async function saveMesh(mesh: MemoryMesh, place = 'mesh') {
  await mesh.advance(2_000);
  const fresh = mesh.host(FRESH);
  const file = await download(mesh, { id: await backUp(mesh, { places: [place] }), allImages: true });
  const backup = await readBackupFile(() => ReadableStream.from([file]), signal);
  return async () => {
    await mesh.advance(2_000);
    mesh.stop();
    const host = { member: memberOf(mesh, fresh), store: fresh.layers, restic: fresh.restic, kinds: recordKinds };
    await replaceRecords(fresh.disk, await mesh.settle(backup.restore(host)));
    for (const key of backup.keys) await fresh.folder('keys').put(key.record.id, encodeJson(key));
    await mesh.restart(FRESH);
    await mesh.advance(20_000);
  };
}

async function rejoin(mesh: MemoryMesh, host: MemoryHost): Promise<void> {
  const {
    services: { catalog },
    disk,
  } = mesh.host(FRESH);
  await mesh.settle(catalog.commit(catalog.draft([{ key: memberRecords.key(host.id), value: memberOf(mesh, host) }])));
  const own = await Array.fromAsync(storedRecords(host.disk));
  await replaceRecords(host.disk, rejoinedRecords(own, await Array.fromAsync(storedRecords(disk))));
  await mesh.restart(host.number);
  await mesh.until('the rejoin', () => !status(mesh).missingHosts.includes(host.name));
  await mesh.advance(40_000);
}

it('keeps matching containers without a restart, and reports and keeps the others', () =>
  scenario(async (mesh) => {
    for (const app of ['same', 'upgraded', 'scaled']) await deployed(mesh, 1, deployOf(app, 2));
    const restore = await saveMesh(mesh);
    await deployed(mesh, 1, deployOf('upgraded', 2, { image: 'test:2' }));
    await deployed(mesh, 1, scaleOf('scaled', 3));
    await deployed(mesh, 1, deployOf('added', 1));
    const before = containers(mesh);
    await restore();
    expect(status(mesh)).toMatchObject({ state: 'waiting', missingHosts: ['h1', 'h2'] });
    await expect(mesh.run(FRESH, scaleOf('same', 3))).rejects.toThrow('shoal agent restore resume');
    for (const number of [1, 2]) await rejoin(mesh, mesh.host(number));
    expect(containers(mesh)).toEqual(before);
    expect(status(mesh)).toMatchObject({ state: 'finished', matched: 4 });
    expect(
      status(mesh)
        .unmatched.map(({ app, reason }) => `${app} ${reason}`)
        .sort(),
    ).toEqual(['added unknown-app', 'scaled extra-replica', 'upgraded other-version', 'upgraded other-version']);

    await deployed(mesh, FRESH, scaleOf('same', 1));
    expect(onEngines(mesh, 'same')).toHaveLength(1);
    await deployed(mesh, FRESH, deployOf('upgraded', 2, { image: 'test:2' }));
    await deployed(mesh, FRESH, deployOf('added', 1));
    await mesh.advance(30_000);
    expect(status(mesh).unmatched).toHaveLength(4);
    for (const { id, stack, app } of status(mesh).unmatched)
      await mesh.run(FRESH, { kind: 'container.power', stack, app, containerId: id, action: 'remove' });
    await settledAt(mesh, 'upgraded', 2);
    await settledAt(mesh, 'scaled', 2);
  }));

it('keeps newer data, and never starts from the stale copy of a volume that has moved', () =>
  scenario(async (mesh) => {
    await deployed(mesh, 1, deployOf('db', 1, { volumes: [data] }));
    const { host: source, files } = onlyReplica(mesh);
    const target = otherThan(mesh, source);
    files.set('row', 'old');
    const restore = await saveMesh(mesh);
    await deployed(mesh, 1, { kind: 'volume.move', ...onData, toHostId: target.id });
    onlyReplica(mesh).files.set('row', 'new');
    await deployed(mesh, 1, { kind: 'key.rotate' });
    await backUp(mesh, { stack: 'team' });
    await push(mesh, 1, testImage('newer', 1_000), 'team/newer', '1');
    const [before, volumes] = [containers(mesh), dockerVolumes(mesh)];
    await restore();
    await rejoin(mesh, source);
    await mesh.run(FRESH, { kind: 'restore.finish' });
    await mesh.advance(30_000);
    expect(containers(mesh)).toEqual(before);
    await rejoin(mesh, target);
    expect([containers(mesh), dockerVolumes(mesh)]).toEqual([before, volumes]);
    expect(status(mesh)).toMatchObject({ matched: 1, unmatched: [] });
    await mesh.settle(pulling(mesh.host(FRESH), 'team/newer', '1'));
    await restoreData(mesh, 'new');
  }));

async function restoreData(mesh: MemoryMesh, row: string): Promise<void> {
  const planning = mesh.host(FRESH).platform.restores.command('team', { only: ['data'], host: 'h3' }, context);
  await deployed(mesh, FRESH, await mesh.settle(planning));
  await mesh.until('the data', () =>
    replicasOf(mesh).some(({ host, files }) => host.number === FRESH && files.get('row') === row),
  );
}

it('recovers from the file alone, and keeps the duplicates of a host that returns late', () =>
  scenario(async (mesh) => {
    await deployed(mesh, 1, { kind: 'key.rotate' });
    await deployed(mesh, 1, deployOf('web', 2));
    await deployed(mesh, 1, deployOf('db', 1, { volumes: [data] }));
    const { host, files } = onlyReplica(mesh);
    files.set('row', 'saved');
    await putTarget(mesh, mesh.host(1));
    await push(mesh, 1, testImage('api', 1_000), 'team/api', '1');
    await (await saveMesh(mesh, 'main'))();
    mesh.backupServer.fault = 'down';
    const fresh = mesh.host(FRESH);
    expect(fresh.engine.containers).toEqual([]);
    await mesh.run(FRESH, { kind: 'restore.finish' });
    await settledAt(mesh, 'web', 2, [fresh]);
    expect(fresh.engine.volumes.size).toBe(0);
    await mesh.settle(pulling(fresh, 'team/api', '1'));
    await restoreData(mesh, 'saved');
    const before = containers(mesh);
    await rejoin(mesh, host);
    expect(containers(mesh)).toEqual(before);
    expect(status(mesh).unmatched).toMatchObject([{ reason: 'extra-replica' }, { reason: 'extra-replica' }]);
  }));

it('keeps second factors and the uses of their recovery codes', () =>
  scenario(async (mesh) => {
    const { code, recoveryCodes } = await enrol(mesh, await addAnn(mesh));
    await tryCode(mesh, [2], recoveryCodes[0]);
    await deployed(mesh, 1, { kind: 'key.rotate' });
    await (await saveMesh(mesh))();
    expect(await tryCode(mesh, [FRESH], code())).toEqual(['ok']);
    expect(await tryCode(mesh, [FRESH], recoveryCodes[0])).toEqual(['users.code-used']);
  }));
