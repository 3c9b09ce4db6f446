import { expect, it } from 'vitest';
import { createApi } from '../../../../agent/daemon/api.ts';
import { silentLog } from '../../../../agent/foundation/lib/log.ts';
import { ShoalError } from '../../../../protocol/errors.ts';
import { verbatim } from '../../../../protocol/messages/message.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { createMeshRobot } from '../../../framework/mesh-robot.ts';
import { restoresOf } from '../../data/backups/restore/scenario.ts';
import { Databases, pullable } from '../../data/databases/scenario.ts';
import { deployed, deployOf, drain, MiB, onMesh } from '../../framework/agent-scenario.ts';
import { drainWithVolumes, joinHosts } from '../../framework/replace-hosts.ts';
import { pulling, push, testImage } from '../../images/registry/image-scenario.ts';
import { context } from '../../stacks/deploys/stack-scenario.ts';
import { data, onData, onlyReplica, powerOff, three } from '../../storage/volumes/scenario.ts';

/** Returns why the removal of a host is refused, or undefined after it has succeeded. */
const refusalOf = (mesh: MemoryMesh, via: number, number: number): Promise<string | undefined> =>
  mesh.run(via, { kind: 'host.remove', hostId: mesh.host(number).id }).then(
    () => undefined,
    (error: Error) => error.message,
  );

/** Drains a host with a deadline that leaves no time to move anything. */
const drainAtOnce = async (mesh: MemoryMesh, via: number, number: number) =>
  mesh.finished(via, await drain(mesh, via, number, 0));

/** Deploys an app with data in a volume on h2. */
async function withVolume(mesh: MemoryMesh): Promise<void> {
  await deployed(mesh, 1, { kind: 'volume.create', ...onData, hostId: mesh.host(2).id });
  await deployed(mesh, 1, deployOf('db', 1, { volumes: [data] }));
  onlyReplica(mesh).files.set('rows', 'kept');
}

it('keeps a drained host until a drain has moved its volume', () =>
  onMesh(three, async (mesh) => {
    await withVolume(mesh);
    await drainAtOnce(mesh, 1, 2);
    expect(await refusalOf(mesh, 1, 2)).toMatch(/Volumes: team\/data\. .*shoal host drain h2 --move-volumes/);
    await drainWithVolumes(mesh, 1, 2);
    expect(await refusalOf(mesh, 1, 2)).toBeUndefined();
    expect(onlyReplica(mesh).files.get('rows')).toBe('kept');
  }));

it('keeps the old copy of a move while the new host is down', () =>
  onMesh({ ...three, hosts: 4 }, async (mesh) => {
    await withVolume(mesh);
    await drainWithVolumes(mesh, 1, 2);
    const { host } = onlyReplica(mesh);
    powerOff(mesh, host);
    await mesh.advance(20_000);
    expect(await refusalOf(mesh, 2, 2)).toContain('old copies of team/data, whose current data is unavailable');
  }));

it('keeps an old copy that does not expire, until a user deletes it', () =>
  onMesh(three, async (mesh) => {
    await withVolume(mesh);
    await deployed(mesh, 1, { kind: 'volume.reset', ...onData, toHostId: mesh.host(3).id });
    await drainWithVolumes(mesh, 1, 2);
    expect(await refusalOf(mesh, 1, 2)).toContain('Old copies of team/data, which do not expire');
    const copy = mesh.host(1).platform.volumes.list('team')[0]?.oldCopies[0]?.id ?? '';
    await mesh.run(1, { kind: 'volume-copy.delete', ...onData, copy });
    expect(await refusalOf(mesh, 1, 2)).toBeUndefined();
  }));

it('keeps the volume of a global app, which a user may delete once its host is drained', () =>
  onMesh(three, async (mesh) => {
    const { replicas: _, ...app } = deployOf('db', 1, { volumes: [{ ...data, sharing: 'per-replica' }] });
    await deployed(mesh, 1, { ...app, mode: 'global' });
    const deletion = { kind: 'volume.delete', stack: 'team', volume: 'data@h2' } as const;
    await expect(mesh.run(1, deletion)).rejects.toMatchObject({ code: 'conflict' });
    await drainWithVolumes(mesh, 1, 2);
    expect(await refusalOf(mesh, 1, 2)).toContain('Volumes of global apps, which cannot move: team/data@h2');
    await mesh.run(1, deletion);
    await mesh.advance(10_000);
    expect(await refusalOf(mesh, 1, 2)).toBeUndefined();
  }));

it('names backups, archived log and images, also while the host is off, and ends by itself', () =>
  onMesh({ hosts: 2, newcomers: [2], localImages: ['postgres:17'], registry: pullable }, async (mesh) => {
    const db = new Databases(mesh);
    const { databases } = mesh.host(1).platform;
    const request = { name: 'db', engine: 'postgres', version: '17' } as const;
    await mesh.finished(1, (await mesh.settle(databases.create('team', request, context))).operationId ?? '');
    await mesh.until('the archive', () => (databases.get('team', 'db')?.recovery?.ranges.length ?? 0) > 0, 120_000);
    db.servers[0]?.files.set('rows', 'saved');
    await mesh.advance(3_000);
    const backup = await restoresOf(mesh, 'team').backUp();
    await push(mesh, 1, testImage('tool', MiB), 'team/tool', '1');
    // The new host can store nothing at first.
    const { layers } = mesh.host(2);
    const open = layers.open.bind(layers);
    layers.open = () => Promise.reject(new ShoalError('not-stored', verbatim('the disk is full')));
    await joinHosts(mesh, 1, [2]);
    await deployed(mesh, 1, { kind: 'volume.move', stack: 'team', volume: 'db-data-1', toHostId: mesh.host(2).id });
    await drainAtOnce(mesh, 2, 1);
    const refusal = await refusalOf(mesh, 2, 1);
    for (const text of ['Backups of team.', 'Archived log files of team/db.', 'Pushed images of team/tool.'])
      expect(refusal).toContain(`${text} They are being copied from h1`);

    mesh.kill(1);
    await mesh.advance(20_000);
    expect(await refusalOf(mesh, 2, 1)).toContain('Backups of team. h1 does not respond');
    await mesh.restart(1);
    layers.open = open;
    await mesh.until('the copies', () => mesh.host(2).services.view.recordOf(mesh.host(1).id)?.blobs?.leftBytes === 0);
    expect(await refusalOf(mesh, 2, 1)).toBeUndefined();
    mesh.kill(1);
    await mesh.settle(pulling(mesh.host(2), 'team/tool', '1'));
    await restoresOf(mesh, 'team', () => 2).restore({ only: ['db'], backup });
    expect(db.rows).toBe('saved');
  }));

it('does not count the copy on another drained host', () =>
  onMesh({ hosts: 3, newcomers: [3] }, async (mesh) => {
    await push(mesh, 1, testImage('tool', MiB), 'team/tool', '1');
    mesh.host(3).layers.open = () => Promise.reject(new ShoalError('not-stored', verbatim('the disk is full')));
    await joinHosts(mesh, 1, [3]);
    for (const number of [1, 2]) await drainAtOnce(mesh, 3, number);
    for (const number of [1, 2]) expect(await refusalOf(mesh, 3, number)).toContain('Pushed images of team/tool');
  }));

it('refuses a removal with a reason unless it is forced, and tells clients where the mesh stays', () =>
  onMesh({ ...three, apiAddress: '203.0.113.9:7443' }, async (mesh) => {
    await withVolume(mesh);
    const authorization = `Bearer ${await createMeshRobot(mesh, 'ops', 'admin')}`;
    await using cleanup = new AsyncDisposableStack();
    const api = await createApi({ platform: mesh.host(2).platform, log: silentLog });
    cleanup.defer(() => api.close());
    const send = (method: 'GET' | 'DELETE', url: string, headers: Record<string, string> = { authorization }) =>
      mesh.settle(api.inject({ method, url, headers, ...(method === 'DELETE' && { payload: { reason: 'old' } }) }));
    const alternatives = async (headers?: Record<string, string>) =>
      (await send('GET', '/v1/hosts', headers)).headers['x-shoal-alternatives'];
    expect(await alternatives()).toBeUndefined();
    for (const { id } of [mesh.host(2), mesh.host(3)])
      await mesh.run(2, { kind: 'host.set', hostId: id, cordoned: true });
    expect([await alternatives(), await alternatives({})]).toEqual(['203.0.113.9:7443', undefined]);

    expect((await send('DELETE', '/v1/hosts/h2')).json()).toMatchObject({
      code: 'conflict',
      detail: expect.stringContaining('team/data'),
    });
    expect((await send('DELETE', '/v1/hosts/h2?force=true')).statusCode).toBe(200);
    await mesh.advance(20_000);
    expect((await send('GET', '/v1/hosts')).headers).toMatchObject({
      'x-shoal-removed': 'true',
      'x-shoal-alternatives': '203.0.113.9:7443',
    });
  }));
