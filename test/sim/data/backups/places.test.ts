import { randomBytes } from 'node:crypto';
import { gunzipSync } from 'node:zlib';
import { expect, it, vi } from 'vitest';
import { createApi } from '../../../../agent/daemon/api.ts';
import { silentLog } from '../../../../agent/foundation/lib/log.ts';
import { pause } from '../../../../agent/foundation/lib/pause.ts';
import { hiddenBlobRecords } from '../../../../agent/images/blobs/records.ts';
import { blobsOfBackup, distinctBytesOf, fileListsIn } from '../../../../agent/storage/archives/core/archives-of.ts';
import { digestOfFile, filesOf, pagesOf } from '../../../../agent/storage/archives/core/file-lists.ts';
import { backupRecords } from '../../../../agent/storage/archives/records.ts';
import { filesOfArchive, tarOfFiles } from '../../../../agent/storage/volumes/volume-files-fake.ts';
import { limits } from '../../../../protocol/limits.ts';
import type { Command } from '../../../../protocol/schemas/commands.ts';
import type { MemoryHost } from '../../../framework/memory-host.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { begin, deployed, deployOf, drain, onMesh } from '../../framework/agent-scenario.ts';
import { descriptorOf, MANIFEST_TYPE, namedBy, push } from '../../images/registry/image-scenario.ts';
import { data, onlyReplica, otherThan, powerOff, three } from '../../storage/volumes/scenario.ts';
import { putTarget } from './scenario.ts';

const { signal } = new AbortController();
const take = { kind: 'backup.create', stack: 'team' } as const;
const latest = (mesh: MemoryMesh) =>
  mesh.running[0]?.platform.resources.view.list(backupRecords.prefix('team')).at(-1)?.value ?? expect.unreachable();
const refOf = (mesh: MemoryMesh) =>
  latest(mesh).volumes[0]?.refs.find(({ place }) => place === 'mesh') ?? expect.unreachable();
const viewOf = (mesh: MemoryMesh) => mesh.running[0]?.platform.resources.view ?? expect.unreachable();
/** Returns the blob that has the data of the latest backup. */
function packOf(mesh: MemoryMesh) {
  const [list = expect.unreachable()] = fileListsIn(latest(mesh).volumes);
  const names = [...filesOf({ pages: pagesOf(viewOf(mesh), list) }).keys()];
  return digestOfFile(names.findLast((name) => name.startsWith('data/')) ?? expect.unreachable());
}
const holders = (mesh: MemoryMesh) => mesh.running.filter(({ layers }) => layers.stat(packOf(mesh))?.isPinned);
const blobCount = (mesh: MemoryMesh) => mesh.hosts.flatMap(({ layers }) => layers.list()).length;
const problemOf = async (mesh: MemoryMesh, command: Command) =>
  (await mesh.finished(1, await begin(mesh, 1, command), 200_000)).problem;

async function rowOn(mesh: MemoryMesh, { services }: MemoryHost) {
  const chunks = await mesh.settle(Array.fromAsync(services.places.get('mesh').open(refOf(mesh), signal)));
  return (await filesOfArchive(Buffer.concat(chunks))).get('row');
}

const withBackup = (play: (mesh: MemoryMesh, host: MemoryHost) => Promise<void>, hosts = 3) =>
  onMesh({ ...three, hosts }, async (mesh) => {
    await deployed(mesh, 1, deployOf('db', 1, { volumes: [data] }));
    const { host, files } = onlyReplica(mesh);
    files.set('row', 'saved');
    await deployed(mesh, 1, take);
    expect(holders(mesh).length).toBeGreaterThanOrEqual(2);
    await mesh.until('three replicas', () => holders(mesh).length === 3);
    await play(mesh, host);
  });

it('a backup is replicated if its host takes long to sync it, and begins to download its own replica meanwhile', () =>
  withBackup(async (mesh, { layers, services: { catalog } }) => {
    const finishUpload = layers.finishUpload.bind(layers);
    vi.spyOn(layers, 'finishUpload').mockImplementation(async (id, digest) => {
      while (catalog.get(hiddenBlobRecords.key(digest)) && layers.stat(digest) === undefined)
        await pause(mesh.clock, 100, signal);
      return finishUpload(id, digest);
    });
    expect(await problemOf(mesh, take)).toBeUndefined();
    await mesh.until('three replicas', () => holders(mesh).length === 3);
  }));

it('a backup is handed over in a drain, and replicated again after a host is lost', () =>
  withBackup(async (mesh, host) => {
    await mesh.advance(30_000);
    const [drained = host, lost = host] = holders(mesh).filter((holder) => holder !== host);
    await mesh.finished(1, await drain(mesh, 1, drained.number));
    expect(holders(mesh).filter((holder) => holder !== drained)).toHaveLength(3);
    powerOff(mesh, lost);
    await mesh.until('three replicas', () => holders(mesh).length === 3, 120_000);
  }, 5));

it('a damaged replica is skipped and repaired', () =>
  withBackup(async (mesh, host) => {
    const digest = packOf(mesh);
    host.layers.damage(digest, 10);
    expect(await rowOn(mesh, host)).toBe('saved');
    await mesh.advance(15_000);
    expect(await host.layers.verify(digest, signal)).toBe('intact');
    for (const { layers } of mesh.hosts) layers.damage(digest, 10);
    await expect(rowOn(mesh, host)).rejects.toThrow('intact copy');
  }));

it('the registry neither serves nor collects a backup, and its deletion frees the space', () =>
  withBackup(async (mesh, { layers, services: { registry } }) => {
    const digest = packOf(mesh);
    const stored = Buffer.from((await layers.readPiece(digest, 0)) ?? []);
    expect(stored.includes('saved')).toBe(false);
    for (const repository of ['team/web', 'docker.io/library/web']) {
      expect(await registry.blobSize(repository, digest)).toBeUndefined();
      expect(await registry.wantBlob(repository, digest, signal)).toBeUndefined();
    }
    const config = Buffer.from('{}');
    const image = namedBy(
      MANIFEST_TYPE,
      { config: descriptorOf(config), layers: [descriptorOf(stored)] },
      { config, layers: [] },
    );
    await expect(push(mesh, 1, image, 'team/web', '1')).rejects.toMatchObject({ code: 'blob-unknown' });

    await mesh.advance(65_000);
    await deployed(mesh, 1, { kind: 'image.gc', hosts: mesh.hosts.map(({ id }) => id), graceMs: 0 });
    expect(holders(mesh)).toHaveLength(3);
    await mesh.run(1, { kind: 'backup.delete', stack: 'team', backup: latest(mesh).id });
    await mesh.until('empty stores', () => blobCount(mesh) === 0, 10_000);
  }));

it("a backup leaves another team's private cluster, and is still read and written through it", () =>
  withBackup(async (mesh, host) => {
    const others = mesh.hosts.filter((each) => each !== host);
    await mesh.addTeam('red');
    const red = { id: 'ann', role: 'guest', teams: [{ team: 'red', role: 'admin' }] } as const;
    await mesh.run(1, { kind: 'cluster.put', cluster: 'lab', selector: [] }, { actor: red });
    for (const { id } of others) await mesh.run(1, { kind: 'cluster.add-host', cluster: 'lab', hostId: id });
    const areEmpty = () => others.every(({ layers }) => layers.list().length === 0);
    await mesh.until('the replicas are gone', areEmpty);
    await deployed(mesh, 1, take);
    const barred = otherThan(mesh, host);
    const options = { backupId: latest(mesh).id, stack: 'team', signal };
    await mesh.settle(
      barred.services.places
        .get('mesh')
        .put({ tar: tarOfFiles(new Map()), volume: { stack: 'team', name: 'other' } }, options),
    );
    expect(await rowOn(mesh, barred)).toBe('saved');
    await mesh.advance(15_000);
    expect(areEmpty()).toBe(true);
    expect(barred.services.places.holdersOf(latest(mesh))).toEqual([host.name]);
  }));

it('default backups stay within their budget, others within the disk, and none takes space from images', () =>
  withBackup(async (mesh, host) => {
    for (const { layers } of mesh.hosts) {
      layers.setQuota(50_000);
      layers.disk = { sizeBytes: 1_000_000 };
    }
    const cached = await host.layers.write(randomBytes(40_000));
    await mesh.until('the new disks are known', () =>
      mesh.hosts.every(({ id }) => host.services.view.recordOf(id)?.blobs?.quotaBytes === 50_000),
    );
    const write = (bytes: number) => onlyReplica(mesh).files.set('row', randomBytes(bytes).toString('base64'));
    const byDefault = { ...take, isDefault: true };
    write(450_000);
    expect(await problemOf(mesh, byDefault)).toMatchObject({
      code: 'disk-full',
      detail: expect.stringContaining('disk budget'),
    });
    write(150_000);
    await deployed(mesh, 1, byDefault);
    write(300_000);
    await deployed(mesh, 1, take);
    write(450_000);
    expect((await problemOf(mesh, take))?.detail).toContain('too little disk space');
    expect(host.layers.stat(cached)).toBeDefined();
    for (const { layers } of mesh.hosts) expect((await layers.usage()).diskFreeBytes).toBeGreaterThan(100_000);
    await mesh.until(
      'the usage is reported',
      () =>
        host.platform.images
          .usage()
          .every(({ pinnedBytes, backupBytes = 0 }) => pinnedBytes === 0 && backupBytes > 400_000),
      200_000,
    );
  }));

it('data that no backup has recorded is freed a day after its operation', () =>
  withBackup(async (mesh, host) => {
    const options = { backupId: latest(mesh).id, stack: 'team', signal };
    const recorded = host.layers.list().length;
    const content = { tar: tarOfFiles(new Map()), volume: { stack: 'team', name: 'other' } };
    await mesh.settle(host.services.places.get('mesh').put(content, options));
    const blobsAfter = async (hours: number) => {
      mesh.clock.sleep(hours * 3_600_000);
      await mesh.advance(11 * 60_000);
      return host.layers.list().length;
    };
    expect(await blobsAfter(23)).toBeGreaterThan(recorded);
    expect(await blobsAfter(1)).toBe(recorded);
  }));

it('a backup stores only what has changed, and stays whole when the earlier ones are deleted', () =>
  withBackup(async (mesh, host) => {
    const { files } = onlyReplica(mesh);
    const random = () => randomBytes(600_000).toString('base64');
    const storedBytes = () => host.layers.list().reduce((sum, { sizeBytes }) => sum + sizeBytes, 0);
    files.set('kept', random()).set('removed', random());
    await deployed(mesh, 1, take);
    const fullBytes = latest(mesh).volumes[0]?.addedBytes ?? 0;
    files.set('row', 'changed').delete('removed');
    await deployed(mesh, 1, take);
    await mesh.advance(1_000);
    expect(latest(mesh).volumes[0]?.addedBytes).toBeLessThan(fullBytes / 100);
    for (const { value } of viewOf(mesh).list(backupRecords.prefix('team')).slice(0, -1))
      await mesh.run(1, { kind: 'backup.delete', stack: 'team', backup: value.id });
    await mesh.until(
      'the space',
      () => storedBytes() === distinctBytesOf(blobsOfBackup(viewOf(mesh), latest(mesh))),
      90_000,
    );
    expect(storedBytes()).toBeLessThan(0.7 * fullBytes);
    expect(await rowOn(mesh, host)).toBe('changed');
  }));

it('a backup shares nothing with those of another stack, or from before a rotation of the mesh key', () =>
  withBackup(async (mesh) => {
    const digestsOf = (stack: string) => {
      const { value } = viewOf(mesh).list(backupRecords.prefix(stack)).at(-1) ?? expect.unreachable();
      return new Set(blobsOfBackup(viewOf(mesh), value).map(({ digest }) => digest));
    };
    const first = digestsOf('team');
    await deployed(mesh, 1, { ...deployOf('db', 1, { volumes: [data] }), stack: 'other' });
    await deployed(mesh, 1, { ...take, stack: 'other' });
    await deployed(mesh, 1, take);
    await mesh.advance(1_000);
    expect(digestsOf('team').isDisjointFrom(first)).toBe(false);
    expect(digestsOf('other').isDisjointFrom(first)).toBe(true);
    await deployed(mesh, 1, { kind: 'key.rotate' });
    await deployed(mesh, 1, take);
    await mesh.advance(1_000);
    expect(digestsOf('team').isDisjointFrom(first)).toBe(true);
  }));

it('files are listed and downloaded from either place', () =>
  withBackup(async (mesh, host) => {
    const { files } = onlyReplica(mesh);
    files.set('a/b/c', 'deep').set('a/empty', '');
    await putTarget(mesh, host);
    await deployed(mesh, 1, { ...take, places: ['mesh', 'main'] });
    await mesh.advance(1_000);
    const authenticate = async (id: string) => ({ id, role: id === 'admin' ? 'admin' : 'guest' }) as const;
    await using api = await createApi({
      platform: { ...host.platform, authenticate, isRevoked: () => false },
      log: silentLog,
    });
    const ask = (route: string, query: Record<string, string>, token = 'admin') =>
      api.inject({
        url: `/v1/backups/${latest(mesh).id}/${route}`,
        query: { stack: 'team', volume: 'data', ...query },
        headers: { authorization: `Bearer ${token}` },
      });
    for (const place of ['mesh', 'main']) {
      const get = (path: string) => ask('content', { place, path });
      expect((await ask('files', { place, path: '/a' })).json()).toMatchObject({
        items: [
          { name: 'b', type: 'directory' },
          { name: 'empty', type: 'file' },
        ],
        isTruncated: false,
      });
      expect(await get('a/b/c')).toMatchObject({ body: 'deep', headers: { 'content-disposition': 'attachment' } });
      expect(await get('a/empty')).toMatchObject({ statusCode: 200, body: '' });
      expect([...(await filesOfArchive(gunzipSync((await get('a/')).rawPayload)))]).toEqual([
        ['b/c', 'deep'],
        ['empty', ''],
      ]);
      expect([(await get('a/../row')).statusCode, (await get('none')).statusCode]).toEqual([400, 404]);
    }
    vi.spyOn(host.restic, 'list').mockImplementationOnce(async function* () {
      for (let index = 0; ; index++)
        yield {
          name: String(index),
          type: 'file',
          sizeBytes: 0,
          modifiedAt: '2027-01-01T00:00:00.000Z',
          mode: 0,
          uid: 0,
          gid: 0,
        };
    });
    const huge = (await ask('files', { place: 'main' })).json();
    expect([huge.isTruncated, huge.items.length]).toEqual([true, limits.listedBackupFiles]);
    expect((await ask('files', {}, 'guest')).statusCode).toBe(403);
    for (const { layers } of mesh.hosts) layers.damage(packOf(mesh), 10);
    const request = { backup: latest(mesh).id, stack: 'team', volume: 'data' };
    const { chunks } = await mesh.settle(host.platform.backupFiles.read(request, await authenticate('admin'), signal));
    expect((await filesOfArchive(Buffer.concat(await Array.fromAsync(chunks)))).get('row')).toBe('saved');
  }));
