import { expect, it, vi } from 'vitest';
import { stewardKeyOf } from '../../../../agent/storage/volumes/records.ts';
import type { Command } from '../../../../protocol/schemas/commands.ts';
import type { MemoryHost } from '../../../framework/memory-host.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { begin, deployed, deployOf, drain, keptBy, onMesh, settledAt } from '../../framework/agent-scenario.ts';
import { descriptorOf, MANIFEST_TYPE, namedBy, push } from '../../images/registry/image-scenario.ts';
import { data, onData, onlyReplica, otherThan, powerOff, replicasOf, three, volumesOf } from '../volumes/scenario.ts';

const { signal } = new AbortController();
const take = { kind: 'snapshot.create', ...onData } as const;
const restoreOn = ({ id }: MemoryHost) => ({ kind: 'snapshot.restore', ...onData, toHostId: id }) as const;
const listed = (mesh: MemoryMesh, volume?: string) => mesh.running[0]?.platform.snapshots.list('team', volume) ?? [];
const holders = (mesh: MemoryMesh) =>
  mesh.running.filter(({ layers }) => layers.list().some(({ isPinned }) => isPinned));
const blobOf = (mesh: MemoryMesh) => holders(mesh)[0]?.layers.list()[0] ?? expect.unreachable();
const problemOf = async (mesh: MemoryMesh, command: Command) =>
  (await mesh.finished(1, await begin(mesh, 1, command), 200_000)).problem?.detail;
const runsSaved = (mesh: MemoryMesh, on: MemoryHost) =>
  mesh.until(
    'the restored replica',
    () => replicasOf(mesh).some(({ host, files }) => host === on && files.get('row') === 'saved'),
    180_000,
  );

/** Runs a scenario with an app whose volume has changed since its snapshot. */
const withSnapshot = (play: (mesh: MemoryMesh, host: MemoryHost) => Promise<void>, hosts = 3) =>
  onMesh({ ...three, hosts }, async (mesh) => {
    await deployed(mesh, 1, deployOf('db', 1, { volumes: [data] }));
    const { host, files } = onlyReplica(mesh);
    files.set('row', 'saved');
    await deployed(mesh, 1, { ...take, stop: true, exec: ['sync'] });
    expect(holders(mesh).length).toBeGreaterThanOrEqual(2);
    await settledAt(mesh, 'db', 1);
    await mesh.until('three replicas', () => holders(mesh).length === 3);
    files.set('row', 'changed');
    await play(mesh, host);
  });

it('a snapshot is restored on another host after its own is lost', () =>
  withSnapshot(async (mesh, host) => {
    expect(volumesOf(mesh)).toMatchObject([{ lastSnapshotAt: listed(mesh)[0]?.createdAt }]);
    const target = otherThan(mesh, host);
    powerOff(mesh, host);
    await mesh.until('the loss', () => target.platform.volumes.list()[0]?.status === 'unreachable');
    await expect(mesh.run(target.number, take)).rejects.toThrow('unreachable');
    await deployed(mesh, target.number, restoreOn(target));
    await runsSaved(mesh, target);
  }));

it('a snapshot is handed over in a drain, and replicated again after a host is lost', () =>
  withSnapshot(async (mesh, host) => {
    await mesh.advance(30_000);
    const [drained = host, lost = host] = holders(mesh).filter((holder) => holder !== host);
    await mesh.finished(1, await drain(mesh, 1, drained.number));
    expect(holders(mesh).filter((holder) => holder !== drained)).toHaveLength(3);
    powerOff(mesh, lost);
    await mesh.until('three replicas', () => holders(mesh).length === 3, 120_000);
  }, 5));

it('a corrupt replica is fetched again, and a restore without an intact one changes nothing', () =>
  withSnapshot(async (mesh, host) => {
    const { digest } = blobOf(mesh);
    host.layers.damage(digest, 10);
    await deployed(mesh, 1, restoreOn(host));
    await runsSaved(mesh, host);

    const { files, engineId } = onlyReplica(mesh);
    files.set('row', 'newer');
    for (const { layers } of mesh.hosts) layers.damage(digest, 10);
    expect(await problemOf(mesh, restoreOn(host))).toContain('intact copy');
    expect(onlyReplica(mesh)).toMatchObject({ engineId, files: new Map([['row', 'newer']]) });
  }));

it('a failing command or full disks fail the operation, and the app keeps its data', () =>
  withSnapshot(async (mesh, host) => {
    expect(await problemOf(mesh, { ...take, exec: ['false'] })).toContain('exited with code 1');
    host.volumeFiles.freeBytes = 0;
    expect(await problemOf(mesh, restoreOn(host))).toContain('No space');
    const snapshot = listed(mesh)[0]?.id ?? '';
    expect(await problemOf(mesh, { ...restoreOn(host), volume: 'copy', snapshot })).toContain('No space');
    await mesh.until('no volume is left behind', () => volumesOf(mesh).length === 1);
    for (const other of mesh.hosts) if (other !== host) other.layers.setQuota(1);
    expect(await problemOf(mesh, { ...take, stop: true })).toContain('Not enough hosts have space');
    await settledAt(mesh, 'db', 1);
    expect(onlyReplica(mesh).files.get('row')).toBe('changed');
    expect([listed(mesh).length, host.layers.list().length]).toEqual([1, 1]);
  }));

it('a restore does not separate a volume from the others of its replica, unless their host is lost', () =>
  onMesh(three, async (mesh) => {
    await deployed(mesh, 1, deployOf('db', 1, { volumes: [data, { name: 'log', target: '/log' }] }));
    const { host } = onlyReplica(mesh);
    const target = otherThan(mesh, host);
    await deployed(mesh, 1, take);
    expect(await problemOf(mesh, restoreOn(target))).toContain('mounted together with "team/log"');
    powerOff(mesh, host);
    await mesh.until('the loss', () => target.platform.volumes.list()[0]?.status === 'unreachable');
    await deployed(mesh, target.number, restoreOn(target));
  }));

it("a global app's volume is restored only on its own host", () =>
  onMesh(three, async (mesh) => {
    const { replicas: _replicas, ...deploy } = deployOf('db', 1, { volumes: [{ ...data, sharing: 'per-replica' }] });
    await deployed(mesh, 1, { ...deploy, mode: 'global' });
    const volume = `data@${mesh.host(1).name}`;
    await deployed(mesh, 1, { ...take, volume });
    expect(await problemOf(mesh, { ...restoreOn(mesh.host(2)), volume })).toContain('stays on its host');
    await deployed(mesh, 1, { ...restoreOn(mesh.host(1)), volume });
  }));

it('the command runs in the sidecar that mounts the volume, which is back when a snapshot with a stop ends', () =>
  onMesh(three, async (mesh) => {
    const image = deployOf('db', 1).spec?.image ?? '';
    await deployed(mesh, 1, deployOf('db', 1, { sidecars: [{ name: 'store', image, volumes: [data] }] }));
    await deployed(mesh, 1, { ...take, stop: true });
    expect(await problemOf(mesh, { ...take, exec: ['false'] })).toMatch(/code 1 in \S+\.store/);
  }));

it('the registry neither serves nor collects a snapshot', () =>
  withSnapshot(async (mesh, { layers, services: { registry } }) => {
    const { digest } = blobOf(mesh);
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
    for (const host of mesh.hosts) expect(host.layers.list()).toMatchObject([{ digest }]);
  }));

it('a snapshot outlives its volume, and frees its space when it is deleted', () =>
  withSnapshot(async (mesh, host) => {
    const snapshot = listed(mesh)[0]?.id ?? '';
    await deployed(mesh, 1, { kind: 'app.delete', stack: 'team', app: 'db' });
    await mesh.run(1, { kind: 'volume.delete', ...onData });
    expect(await keptBy(mesh, 1, 'team')).toContain('1 snapshot');
    const target = otherThan(mesh, host);
    await deployed(mesh, 1, restoreOn(target));
    await deployed(mesh, 1, deployOf('db', 1, { volumes: [data] }));
    await runsSaved(mesh, target);
    await deployed(mesh, 1, { ...restoreOn(host), volume: 'copy', snapshot });
    await deployed(mesh, 1, deployOf('clone', 1, { volumes: [{ ...data, name: 'copy' }] }));
    expect(onlyReplica(mesh, 'clone').files.get('row')).toBe('saved');

    await mesh.run(1, { kind: 'snapshot.delete', stack: 'team', snapshot });
    await mesh.until('empty stores', () => mesh.hosts.every(({ layers }) => layers.list().length === 0), 5_000);
  }));

it('a schedule covers every replica once per tick, and retention keeps manual snapshots', () =>
  onMesh(three, async (mesh) => {
    await deployed(mesh, 1, deployOf('db', 2, { volumes: [{ ...data, sharing: 'per-replica' }] }));
    await deployed(mesh, 1, take);
    await mesh.run(1, { kind: 'snapshot.schedule', ...onData, schedule: { expression: '* * * * *' }, keep: 2 });
    await mesh.until('the first tick', () => listed(mesh).length === 3, 100_000);
    const first = listed(mesh, 'data@1')[0]?.id;
    const steward = mesh.stewardOf(stewardKeyOf('team'));
    mesh.kill(steward);
    await mesh.restart(steward);
    await mesh.until('retention', () => listed(mesh, 'data@1')[0]?.id !== first, 180_000);
    expect(listed(mesh, 'data').map(({ origin }) => origin)).toEqual(['manual', 'scheduled', 'scheduled']);
    expect(new Set(listed(mesh, 'data@1').map(({ createdAt }) => createdAt.slice(0, 16))).size).toBe(2);

    await mesh.run(1, { kind: 'snapshot.unschedule', ...onData });
    const before = listed(mesh);
    await mesh.advance(75_000);
    expect(listed(mesh)).toEqual(before);
  }));

it('a schedule keeps the last snapshot from before a reset, until that data is back', () =>
  onMesh(three, async (mesh) => {
    await deployed(mesh, 1, deployOf('db', 1, { volumes: [data] }));
    const { host, files } = onlyReplica(mesh);
    const target = otherThan(mesh, host);
    files.set('row', 'saved');
    await mesh.run(1, { kind: 'snapshot.schedule', ...onData, schedule: { expression: '* * * * *' }, keep: 1 });
    const nextSnapshot = async () => {
      const last = listed(mesh).at(-1)?.id;
      await mesh.until('a snapshot', () => listed(mesh).at(-1)?.id !== last, 100_000);
      await mesh.until('the end of its operation', () =>
        mesh.running.every(({ services }) => services.catalog.runningOperations().length === 0),
      );
    };
    await nextSnapshot();
    const good = listed(mesh)[0]?.id ?? '';
    powerOff(mesh, host);
    await mesh.advance(65_000);
    await deployed(mesh, target.number, { kind: 'volume.reset', ...onData, toHostId: target.id });
    await mesh.until('the new replica', () => replicasOf(mesh).length === 1, 180_000);
    // A database fills its new volume, which then moves.
    onlyReplica(mesh).files.set('row', 'a new database');
    await nextSnapshot();
    await deployed(mesh, target.number, { kind: 'volume.move', ...onData, toHostId: otherThan(mesh, host, target).id });
    await nextSnapshot();
    expect(listed(mesh)).toMatchObject([{ id: good, lastBefore: 'reset' }, {}]);
    await expect(mesh.run(target.number, restoreOn(target))).rejects.toThrow(`Name the snapshot to restore: ${good}`);

    await deployed(mesh, target.number, { ...restoreOn(target), snapshot: good });
    await runsSaved(mesh, target);
    await nextSnapshot();
    expect(listed(mesh).map(({ lastBefore }) => lastBefore)).toEqual([undefined]);
  }));

it('a snapshot pauses the app, and needs --stop or --live if the temporary copy does not fit', () =>
  withSnapshot(async (mesh, host) => {
    host.volumeFiles.cloneMs.final = 300;
    expect(await mesh.finished(1, await begin(mesh, 1, take))).toMatchObject({
      state: 'succeeded',
      steps: [{}, { detail: 'paused for 0.30 s' }],
    });
    host.volumeFiles.freeBytes = 0;
    expect(await problemOf(mesh, take)).toMatch(/No space.*--stop.*--live/);
    await deployed(mesh, 1, { ...take, live: true });
    await deployed(mesh, 1, { ...take, stop: true });
    expect([listed(mesh).length, host.engine.calls.get('pause'), host.engine.calls.get('stop')]).toEqual([4, 1, 2]);
  }));

it("a team's slow snapshots do not delay those of another team", () =>
  onMesh({ ...three, hosts: 1 }, async (mesh) => {
    const names = ['a', 'b', 'c', 'd'];
    const volumes = names.map((name) => ({ ...data, name, target: `/${name}` }));
    for (const stack of ['red', 'blue']) {
      await mesh.run(1, { kind: 'team.put', team: stack });
      await deployed(mesh, 1, { ...deployOf('db', 1, { volumes }), stack });
    }
    const { layers, platform } = mesh.host(1);
    const { promise, resolve } = Promise.withResolvers<void>();
    const slow = vi.spyOn(layers, 'beginUpload').mockImplementation(() => promise.then(() => layers.beginUpload()));
    for (const volume of names) await begin(mesh, 1, { ...take, stack: 'red', volume });
    await mesh.advance(3_000);
    expect(slow).toHaveBeenCalledTimes(2);
    slow.mockRestore();
    await deployed(mesh, 1, { ...take, stack: 'blue', volume: 'a' });
    resolve();
    await mesh.until('the snapshots of red', () => platform.snapshots.list('red').length === 4);
  }));
