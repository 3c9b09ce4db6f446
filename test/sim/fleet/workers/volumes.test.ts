import Type from 'typebox';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { recordKinds } from '../../../../agent/daemon/modules.ts';
import { restoredRecords, valuesOf } from '../../../../agent/data/backups/mesh-restore/core/restored-records.ts';
import { catalogViewOf } from '../../../../agent/foundation/catalog/catalog.ts';
import { overlay } from '../../../../agent/foundation/catalog/core/overlay.ts';
import { memberRecords, tokenRecords } from '../../../../agent/foundation/hosts/records.ts';
import { defineCall } from '../../../../agent/foundation/mesh/define-call.ts';
import { copiesOf, copyKey, currentCopy } from '../../../../agent/storage/volumes/core/copies.ts';
import { secondHistoriesOf } from '../../../../agent/storage/volumes/core/old-copies.ts';
import { stepStream } from '../../../../agent/storage/volumes/workers/step-client.ts';
import { offerCall, reportCall } from '../../../../agent/storage/volumes/workers/worker-calls.ts';
import { refuseOwnHost } from '../../../../agent/tenancy/teams/core/own-hosts.ts';
import { restoreRecord } from '../../../../agent/workloads/apps/records.ts';
import type { Command } from '../../../../protocol/schemas/commands.ts';
import type { MemoryHost } from '../../../framework/memory-host.ts';
import { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { restoresOf } from '../../data/backups/restore/scenario.ts';
import { backupsAt, putTarget, restoreOf } from '../../data/backups/scenario.ts';
import { Databases } from '../../data/databases/scenario.ts';
import { begin, deployed, deployOf, onMesh, settledAt } from '../../framework/agent-scenario.ts';
import { stackOn } from '../../stacks/deploys/stack-scenario.ts';
import { boot, cutPower, hasStandby, isolate, volumeOn } from '../../storage/standbys/scenario.ts';
import { data, db, insertRows, onData, onlyReplica, replicasOf, stageOf } from '../../storage/volumes/scenario.ts';

const options = { hosts: 5, workers: [4, 5], latencyMs: 1 };
const allowWorkers = true;
const deployDb = deployOf('db', 1, { allowWorkers, volumes: [data] });
const recordsOn = (host: MemoryHost) => catalogViewOf(host.services.catalog);
const moveTo = ({ id: toHostId }: MemoryHost) => ({ kind: 'volume.move', ...onData, toHostId }) as const;
const runsOn = (mesh: MemoryMesh, host: MemoryHost, row?: string) =>
  mesh.until(
    `db on ${host.name}`,
    () =>
      replicasOf(mesh).some((each) => each.host === host && (row ?? each.files.get('row')) === each.files.get('row')),
    180_000,
  );

async function dbOnWorker(mesh: MemoryMesh): Promise<MemoryHost> {
  await deployed(mesh, 1, { kind: 'volume.create', ...onData, hostId: mesh.host(4).id });
  await deployed(mesh, 1, deployDb);
  return mesh.host(4);
}

describe('volumes on workers', () => {
  let mesh: MemoryMesh;
  const problemOf = async (command: Command) =>
    (await mesh.finished(1, await begin(mesh, 1, command), 300_000)).problem?.detail;
  const copyOf = (volume: string) => currentCopy(recordsOn(mesh.host(1)), 'team', volume) ?? expect.unreachable();

  beforeAll(async () => {
    mesh = await MemoryMesh.start(options);
    await mesh.run(1, { kind: 'stack.put', stack: 'team' });
    await deployed(mesh, 1, deployOf('private', 1, { volumes: [{ name: 'private', target: '/data' }] }));
    const constraints = [{ label: 'worker-host', op: '==' as const, values: ['true'] }];
    await deployed(mesh, 1, deployOf('db', 1, { ...deployDb.spec, constraints }));
    onlyReplica(mesh).files.set('row', 'first');
  });
  afterAll(() => mesh.stop());

  it('records the volume that a replica creates there, and shows the worker no other', async () => {
    const { host } = onlyReplica(mesh);
    await mesh.until('its size', () => copyOf('data').sizeBytes === 5);
    expect(copyOf('data')).toMatchObject({ hostId: host.id, generation: 1, isDisposable: false });
    expect(host.platform.volumes.list().map(({ name }) => name)).toEqual(['data']);
  });

  it('believes no size of a volume that is larger than any disk', async () => {
    const { host } = onlyReplica(mesh);
    const { stack, volume, id } = copyOf('data');
    const [uplink = host.id] = host.services.view.uplinksOf(host.id);
    const report = (sizeBytes: number) =>
      mesh.settle(host.services.calls.call(uplink, reportCall, { stack, volume, id, sizeBytes }));
    await report(8e15);
    await mesh.until('its new size', () => copyOf('data').sizeBytes !== 5);
    expect(copyOf('data').sizeBytes).toBeLessThanOrEqual(2 ** 50);
    await report(5);
  });

  it('compares a directory with the files of a volume there', async () => {
    const { id, services } = mesh.host(1);
    const compare = defineCall('seeds.compare', { request: Type.Any(), response: Type.Any(), timeoutMs: 5_000 });
    const file = { kind: 'file', sizeBytes: 5, content: 'other', mode: 0o644, uid: 0, gid: 0 };
    const entries = [{ ...file, path: '.', kind: 'directory' }, ...['new', 'row'].map((path) => ({ ...file, path }))];
    const request = { ...onData, listing: { digest: '', entries, isComplete: true } };
    expect(await mesh.settle(services.calls.call(id, compare, request))).toMatchObject({ conflicts: ['.', 'row'] });
  });

  it("refuses a worker's claims about other volumes, and its generations", async () => {
    const { host } = onlyReplica(mesh);
    const { calls, catalog, view } = host.services;
    const [own, other] = [copyOf('data'), copyOf('private')];
    const uplink = view.stewardOf('') ?? expect.unreachable();
    const { containerId } = view.assignmentsOn(host.id)[0] ?? expect.unreachable();
    const forged = { containerId, id: '0'.repeat(26), dockerName: 'forged' };
    for (const attempt of [
      () => calls.call(uplink, offerCall, { ...forged, volume: 'private' }),
      () => calls.call(uplink, reportCall, { ...other, isDeleted: true }),
      () => calls.call(uplink, reportCall, { ...other, isFound: true }),
      () => catalog.commit(catalog.draft([{ key: copyKey(own), value: { ...own, generation: 9 } }])),
      () => calls.open(mesh.host(9 - host.number).id, stepStream, { name: 'archive', hasInput: false }),
    ])
      await expect(mesh.settle<unknown>(attempt())).rejects.toMatchObject({ code: 'forbidden' });
    await mesh.settle(calls.call(uplink, offerCall, { ...forged, volume: 'data' }));
    await mesh.settle(calls.call(uplink, reportCall, { ...own, isDeleted: true }));
    await mesh.advance(500);
    expect(copiesOf(recordsOn(mesh.host(1)), 'team', 'data')).toEqual([{ ...own, isMissing: true }]);
    expect(copyOf('private')).toEqual(other);
    await mesh.until('the honest agent corrects that', () => copyOf('data').isMissing === false);
  });

  it('restarts a replica on its data while the worker is cut off', async () => {
    const { host } = onlyReplica(mesh);
    isolate(mesh, host);
    cutPower(mesh, host);
    await boot(mesh, host);
    await runsOn(mesh, host, 'first');
    mesh.heal();
    await mesh.until('the volume', () => volumeOn(mesh.host(1)).status === 'ready');
    await mesh.advance(5_000);
  });

  it('lets a worker into a restored mesh only as the same worker', () => {
    const [{ id: hostId, name }, { services }] = [mesh.host(4), mesh.host(1)];
    const first = recordsOn(mesh.host(1)).get(memberRecords.key(mesh.host(1).id)) ?? expect.unreachable();
    const records = services.catalog.keys(memberRecords.prefix()).flatMap((key) => services.catalog.record(key) ?? []);
    const [restore] = valuesOf(
      restoredRecords({ records, backedUpAt: first.joinedAt }, first, recordKinds),
      restoreRecord,
    );
    const isRefused = (token: object) => {
      const view = overlay(recordsOn(mesh.host(1)), [
        { key: restoreRecord.key(), value: restore },
        { key: tokenRecords.key('t'), value: { secretHash: 's', usedBy: [], maxUses: 1, ...token } },
      ]);
      const join = { kind: 'member.admit', tokenId: 't', secretHash: 's', hostId, name } as const;
      return refuseOwnHost(view, { ...join, addresses: [] }) !== undefined;
    };
    const tokens = [{}, { worker: true }, { worker: true, name, team: 'red' }, { worker: true, name }];
    expect(tokens.map(isRefused)).toEqual([true, true, true, false]);
  });

  it('takes and restores backups', async () => {
    const { host, files } = onlyReplica(mesh);
    await deployed(mesh, 1, { kind: 'backup.create', stack: 'team', only: ['data'], command: ['sync'] });
    files.set('row', 'changed');
    await deployed(mesh, 1, await restoreOf(mesh, 'team', { only: ['data'] }));
    await runsOn(mesh, host, 'first');
    expect(host.layers.list()).toEqual([]);
  });

  it('backs up and restores through a member, and says when it could not', async () => {
    const { host, files } = onlyReplica(mesh);
    await putTarget(mesh, mesh.host(1));
    expect(await problemOf({ kind: 'backup.create', places: ['main'] })).toBeUndefined();
    files.set('row', 'changed');
    await mesh.advance(1_000);
    await deployed(mesh, 1, await restoreOf(mesh, 'team', { only: ['data'], place: 'main', skipBackup: true }));
    await runsOn(mesh, host, 'first');
    expect(backupsAt(mesh.host(1), { stack: 'team' })[0]?.volumes).toContainEqual(
      expect.objectContaining({ name: 'data', hostName: host.name }),
    );
    for (const member of mesh.hosts) member.volumeFiles.freeBytes = member === host ? Infinity : 4;
    expect(await problemOf({ kind: 'backup.create', places: ['main'] })).toMatch(/team\/data.*No space/);
    for (const { volumeFiles } of mesh.hosts) volumeFiles.freeBytes = Infinity;
    expect(mesh.hosts.flatMap(({ engine }) => [...engine.volumes.keys()]).join()).not.toContain('shoal__');
  });

  it('moves a volume between workers and members without losing a row', async () => {
    const first = onlyReplica(mesh).host;
    await deployed(mesh, 1, deployDb);
    const checkRows = insertRows(mesh);
    for (const target of [mesh.host(9 - first.number), mesh.host(2), first]) {
      expect(await problemOf(moveTo(target))).toBeUndefined();
      expect(onlyReplica(mesh).host.name).toBe(target.name);
    }
    const drain = { kind: 'host.drain', hostId: first.id, moveVolumes: true, deadlineMs: 3_000 } as const;
    expect(await problemOf({ ...drain, moves: [] })).toBeUndefined();
    expect(onlyReplica(mesh).host.name).not.toBe(first.name);
    checkRows();
    const toHostId = mesh.host(9 - first.number).id;
    for (const kind of ['volume.move', 'volume.reset'] as const)
      expect(await problemOf({ kind, stack: 'team', volume: 'private', toHostId })).toContain('may run there');
  });

  it('keeps the data of a removed app, and deletes it with its volume', async () => {
    const stored = () => [4, 5].flatMap((number) => [...mesh.host(number).engine.volumes.keys()]);
    const before = stored();
    await deployed(mesh, 1, { kind: 'app.delete', stack: db.stack, app: db.app });
    await mesh.advance(5_000);
    expect(stored()).toEqual(before);
    await mesh.run(1, { kind: 'volume.delete', ...onData });
    await mesh.until('no data', () => stored().length === 0);
  });

  it('gives a worker the options of its own plugin volumes', async () => {
    const [driver, host] = [
      'rclone',
      mesh.hosts.slice(3).find(({ id }) => !mesh.host(1).services.view.host(id)?.cordoned),
    ];
    host?.engine.plugins.set(driver, { state: 'ready' });
    await mesh.run(1, { kind: 'volume-plugin.put', name: driver });
    const plugin = mesh
      .host(1)
      .platform.volumes.encryptPlugin('team', 'remote', { driver, options: { pass: 'hunter2' } });
    await mesh.run(1, { kind: 'volume.create', stack: 'team', volume: 'remote', plugin });
    await mesh.advance(2_000);
    await deployed(mesh, 1, deployOf('files', 1, { allowWorkers, volumes: [{ name: 'remote', target: '/data' }] }));
    expect([...(host?.engine.volumes.values() ?? [])]).toMatchObject([{ options: { pass: 'hunter2' } }]);
  });
});

it.each(['performer', 'worker'] as const)(
  'never runs two writers if the %s is lost late in a move',
  { tags: ['long'] },
  (lost) =>
    onMesh(options, async (mesh) => {
      const worker = await dbOnWorker(mesh);
      const performer = mesh.host(mesh.stewardOf(memberRecords.key(worker.id)));
      const [via = performer, target = performer] = mesh.hosts.filter((host) => host !== performer);
      const checkRows = insertRows(mesh);
      const id = await begin(mesh, via.number, moveTo(target));
      while (stageOf(performer, id) !== 'starting') await mesh.advance(2);
      if (lost === 'performer') mesh.kill(performer.number);
      else {
        isolate(mesh, worker);
        mesh.kill(worker.number);
        await mesh.restart(worker.number);
      }
      await mesh.finished(via.number, id, 300_000);
      await mesh.advance(60_000);
      mesh.heal();
      await settledAt(mesh, 'db', 1, mesh.hosts, 180_000);
      await mesh.advance(1_000);
      checkRows();
    }),
);

it('keeps what a worker writes after a partition has hidden the switch of its move from it', () =>
  onMesh({ hosts: 6, workers: [4], latencyMs: 10 }, async (mesh) => {
    const worker = await dbOnWorker(mesh);
    const performer = mesh.host(mesh.stewardOf(memberRecords.key(worker.id)));
    const [target = performer, ...others] = mesh.hosts.filter((host) => host !== performer && host !== worker);
    const [via = performer] = others;
    onlyReplica(mesh).files.set('row', 'soon');
    await mesh.advance(120_000);
    const { dockerName, id } = currentCopy(recordsOn(via), 'team', 'data') ?? expect.unreachable();
    await begin(mesh, via.number, moveTo(target));
    while (currentCopy(recordsOn(performer), 'team', 'data')?.id === id) await mesh.advance(2);
    mesh.partition(
      [performer.number, target.number],
      [worker, ...others].map(({ number }) => number),
    );
    await mesh.until('db runs on both sides', () => replicasOf(mesh).length === 2, 900_000);
    const { files } = replicasOf(mesh).find(({ host }) => host === worker) ?? expect.unreachable();
    files.set('row', 'late');
    await mesh.advance(10_000);
    mesh.heal();
    await mesh.advance(120_000);
    expect(worker.engine.volumes.has(dockerName)).toBe(true);
    expect(secondHistoriesOf(recordsOn(via), 'team', 'data')).toMatchObject([{ id, hadWriter: true }]);
  }));

it('fails over from a worker to a member only after the worker has stopped its writer', { tags: ['long'] }, () =>
  onMesh({ ...options, hosts: 4, workers: [4] }, async (mesh) => {
    const worker = await dbOnWorker(mesh);
    onlyReplica(mesh).files.set('row', 'saved');
    await mesh.run(1, {
      kind: 'volume.update',
      ...onData,
      standbyIntervalMs: 10_000,
      autoFailover: true,
      failoverDelayMs: 30_000,
    });
    await hasStandby(mesh, mesh.host(1));
    await mesh.advance(30_000);
    expect(onlyReplica(mesh).host).toBe(worker);
    isolate(mesh, worker);
    await mesh.until('the writer has stopped', () => replicasOf(mesh).length === 0);
    expect(await mesh.until('the promotion', () => volumeOn(mesh.host(1)).hostId !== worker.id)).toBeGreaterThan(5_000);
    await settledAt(mesh, 'db', 1);
    expect(onlyReplica(mesh).files.get('row')).toBe('saved');
  }),
);

it('keeps a standby on a worker only for an app that asks for workers, and fails over to it', { tags: ['long'] }, () =>
  onMesh({ hosts: 3, workers: [2, 3], latencyMs: 1 }, async (mesh) => {
    const [member, standby] = [mesh.host(1), { kind: 'volume.update', ...onData, standbyIntervalMs: 10_000 } as const];
    await deployed(mesh, 1, deployOf('db', 1, { volumes: [data] }));
    onlyReplica(mesh).files.set('row', 'saved');
    await mesh.run(1, standby);
    await expect(mesh.run(1, { ...standby, autoFailover: true })).rejects.toThrow('three');
    await mesh.advance(5_000);
    expect(volumeOn(member).standby?.state).toBe('pending');
    await deployed(mesh, 1, deployDb);
    await deployed(mesh, 1, moveTo(mesh.host(2)));
    await mesh.run(1, { kind: 'host.set', hostId: member.id, cordoned: true });
    await mesh.until('the standby', () => volumeOn(member).standby?.hostName === 'h3', 180_000);
    cutPower(mesh, mesh.host(2));
    await mesh.until('the loss', () => volumeOn(member).status === 'unreachable');
    await deployed(mesh, 1, { kind: 'volume.failover', ...onData });
    await runsOn(mesh, mesh.host(3), 'saved');
  }),
);

it('backs up and restores a stack that spans two workers in one pause', { tags: ['long'] }, () =>
  onMesh(options, async (mesh) => {
    const hosts = { one: 4, two: 5 };
    for (const [volume, number] of Object.entries(hosts))
      await deployed(mesh, 1, { kind: 'volume.create', stack: 'shop', volume, hostId: mesh.host(number).id });
    const names = Object.keys(hosts);
    await stackOn(mesh).up(
      Object.fromEntries(names.map((name) => [name, `volumes: ["${name}:/data"], x-shoal: { allowWorkers: true }`])),
    );
    const files = () => names.flatMap((name) => replicasOf(mesh, name).map((replica) => replica.files));
    for (const each of files()) each.set('row', 'saved');
    await deployed(mesh, 1, { kind: 'backup.create', stack: 'shop' });
    for (const each of files()) each.set('row', 'changed');
    await deployed(mesh, 1, await restoreOf(mesh, 'shop'));
    await mesh.until('the data', () => files().filter((each) => each.get('row') === 'saved').length === 2);
    await putTarget(mesh, mesh.host(1));
    await deployed(mesh, 1, { kind: 'backup.create', places: ['main'] });
    const { volumes = [] } = backupsAt(mesh.host(1), { stack: 'shop' })[0] ?? {};
    expect(volumes.map(({ isSeparate = false }) => isSeparate)).toEqual([false, false]);
  }),
);

it('dumps, upgrades and recovers a database on a worker', { tags: ['long'] }, () =>
  onMesh({ hosts: 4, workers: [4], latencyMs: 1, localImages: ['postgres:17', 'postgres:18'] }, async (mesh) => {
    const databases = new Databases(mesh);
    await mesh.run(1, {
      kind: 'cluster.put',
      cluster: 'edge',
      selector: [{ label: 'worker-host', op: '==', values: ['true'] }],
    });
    await mesh.run(1, { kind: 'host.set', hostId: mesh.host(4).id, labels: { 'worker-cluster': 'edge' } });
    await mesh.advance(1_000);
    vi.spyOn(databases, 'other', 'get').mockReturnValue(1);
    await databases.create({ version: '17', cluster: 'edge' });
    databases.servers[0]?.files.set('rows', 'saved');
    expect(await databases.dump()).toBe('saved');
    expect((await databases.finished(await databases.upgrade())).problem).toBeUndefined();
    expect([databases.rows, volumeOn(mesh.host(1), databases.record?.volume).hostName]).toEqual(['saved', 'h4']);
    await mesh.until('a base', () => databases.record?.recovery?.ranges.some(({ toAt }) => !toAt) === true);
    databases.servers[0]?.files.set('rows', 'archived');
    await restoresOf(mesh, 'team').restore({ only: ['db'], at: 'latest' });
    expect(databases.rows).toBe('archived');
  }),
);

it('continues a move to a worker that restarts, in the copy that it has begun', () =>
  onMesh(options, async (mesh) => {
    const [source, target] = [await dbOnWorker(mesh), mesh.host(5)];
    source.volumeFiles.passMs = 12_000;
    const id = await begin(mesh, 1, moveTo(target));
    await mesh.advance(5_000);
    const [begun] = target.engine.volumes.values();
    source.volumeFiles.passMs = 500;
    mesh.kill(target.number);
    await mesh.restart(target.number);
    expect((await mesh.finished(1, id, 300_000)).problem).toBeUndefined();
    expect(onlyReplica(mesh).files).toBe(begun?.files);
  }));
