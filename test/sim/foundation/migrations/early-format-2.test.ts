import { describe, expect, it } from 'vitest';
import { assemble } from '../../../../agent/daemon/assemble.ts';
import { catalogViewOf } from '../../../../agent/foundation/catalog/catalog.ts';
import { replaceRecords, storedRecords } from '../../../../agent/foundation/mesh/mesh-disk.ts';
import { backupRecords } from '../../../../agent/storage/archives/records.ts';
import { copiesOf, copyKey, currentCopy, readVolume } from '../../../../agent/storage/volumes/core/copies.ts';
import { databaseRecords, stewardKeyOf, volumeRecords } from '../../../../agent/storage/volumes/records.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { backUp, backupsAt, restoreOf } from '../../data/backups/scenario.ts';
import { withHaDatabase } from '../../data/databases/ha-scenario.ts';
import { context, Databases, onDb, withDatabase } from '../../data/databases/scenario.ts';
import { begin, deployed, deployOf, onMesh } from '../../framework/agent-scenario.ts';
import { admin, listFor } from '../../health/problems/list-problems.ts';
import { cutPower, failover, hasStandby, volumeOn, withStandby } from '../../storage/standbys/scenario.ts';
import { data, onData, onlyReplica, otherThan, three } from '../../storage/volumes/scenario.ts';
import {
  earlyCopyOf,
  earlyValuesOf,
  onDocker,
  startAll,
  storeOnAllDisks,
  unreadableOn,
  type Values,
} from './early-format-2.ts';

const viewOf = (mesh: MemoryMesh) => catalogViewOf(mesh.host(1).services.catalog);
const problemsOf = async (mesh: MemoryMesh): Promise<string[]> =>
  (await listFor(mesh, admin, 1)).map(({ kind }) => kind).filter((kind) => !kind.startsWith('backup'));

/** Deploys an app whose volume has one row. */
async function withRow(mesh: MemoryMesh, row: string): Promise<void> {
  await deployed(mesh, 1, deployOf('db', 1, { volumes: [data] }));
  onlyReplica(mesh).files.set('row', row);
  await mesh.advance(5_000);
}

describe('volumes', () => {
  it('keep their containers, their data and their old copies', () =>
    onMesh(three, async (mesh) => {
      await withRow(mesh, 'kept');
      const toHostId = otherThan(mesh, onlyReplica(mesh).host).id;
      await deployed(mesh, 1, { kind: 'volume.move', ...onData, toHostId });
      await mesh.advance(30_000);
      const before = { docker: onDocker(mesh), oldCopies: volumeOn(mesh.host(1)).oldCopies };
      expect(before.oldCopies).toMatchObject([{ expiresAt: expect.any(String) }]);
      await storeOnAllDisks(mesh, earlyValuesOf(mesh));
      await startAll(mesh);
      expect({ docker: onDocker(mesh), oldCopies: volumeOn(mesh.host(1)).oldCopies }).toEqual(before);
      await deployed(mesh, 1, deployOf('db', 1, { image: 'test:2', volumes: [data] }));
      expect(onlyReplica(mesh).files.get('row')).toBe('kept');
      expect(await problemsOf(mesh)).toEqual([]);
    }));

  it('fail over to the standby that they had', () =>
    onMesh(three, async (mesh) => {
      const { source, standby, stopWriting } = await withStandby(mesh);
      stopWriting();
      await mesh.advance(30_000);
      const rows = onlyReplica(mesh).files.get('rows');
      await storeOnAllDisks(mesh, earlyValuesOf(mesh));
      cutPower(mesh, source);
      for (const { number } of mesh.hosts.filter((host) => host !== source)) await mesh.restart(number);
      await mesh.until('the migration', () => unreadableOn(mesh, standby.number).length === 0);
      await mesh.until('the loss', () => volumeOn(standby).status === 'unreachable');
      await deployed(mesh, standby.number, failover);
      await hasStandby(mesh, standby, standby);
      expect([onlyReplica(mesh).host.name, onlyReplica(mesh).files.get('rows')]).toEqual([standby.name, rows]);
    }));

  it.each([1, 3])(
    'come back as a second history of generation %d, if an app has started on an empty one',
    (generation) =>
      onMesh(three, async (mesh) => {
        await withRow(mesh, 'old');
        const old = currentCopy(viewOf(mesh), 'team', 'data') ?? expect.unreachable();
        // This is what the release 0.4.0 does with a record that it cannot read.
        await storeOnAllDisks(mesh, new Map([[copyKey(old), undefined]]));
        await startAll(mesh);
        await deployed(mesh, 1, deployOf('db', 1, { image: 'test:2', volumes: [data] }));
        expect(onlyReplica(mesh).files.get('row')).toBeUndefined();
        onlyReplica(mesh).files.set('row', 'new');
        await mesh.advance(5_000);
        const before = onDocker(mesh);

        await storeOnAllDisks(mesh, new Map([[copyKey(old), earlyCopyOf({ ...old, generation })]]));
        await startAll(mesh);
        await mesh.advance(120_000);
        expect([onlyReplica(mesh).files.get('row'), onDocker(mesh)]).toEqual(['new', before]);
        expect(await problemsOf(mesh)).toEqual(['volume.diverged']);
        const [history, ...others] = volumeOn(mesh.host(1)).oldCopies;
        expect([history?.isSecondHistory, history?.expiresAt, others]).toEqual([true, undefined, []]);
        await deployed(mesh, 1, { kind: 'volume.switch', ...onData, copy: history?.id ?? '' });
        await mesh.advance(10_000);
        expect(onlyReplica(mesh).files.get('row')).toBe('old');
      }),
  );
});

/** Upgrades the database, and returns its records as they were when the old data stayed in a volume of its own. */
async function upgraded(db: Databases, mesh: MemoryMesh): Promise<Values> {
  db.servers[0]?.files.set('rows', 'old');
  expect((await db.finished(await db.upgrade())).problem).toBeUndefined();
  db.servers[0]?.files.set('rows', 'new');
  await mesh.advance(30_000);
  const values = earlyValuesOf(mesh);
  const view = viewOf(mesh);
  const volume = 'db-data-0';
  for (const copy of copiesOf(view, 'team', 'db-data-1')) {
    const early = { ...values.get(copyKey(copy)), id: copy.labelId ?? copy.id, generation: 1 };
    const place = { ...copy, id: early.id, ...(copy.state === 'retired' && { volume }) };
    values.set(copyKey(copy), undefined).set(copyKey(place), { ...early, volume: place.volume });
  }
  values.set(volumeRecords.key('team', volume), { ...readVolume(view, 'team', 'db-data-1'), name: volume });
  const key = databaseRecords.key('team', 'db');
  const keptVolumes = [{ volume, version: '17', image: 'postgres:17', databaseName: 'app' }];
  return values.set(key, { ...values.get(key), keptVolumes });
}

async function expectBothVersions(db: Databases): Promise<void> {
  expect([db.record?.version, db.rows]).toEqual(['18', 'new']);
  expect(db.record?.oldCopies).toMatchObject([{ image: 'postgres:17' }]);
  db.expectOnly('db-data-1');
  await db.switchBack();
  await db.mesh.until('the old server', () => db.servers[0]?.image === 'postgres:17');
  expect([db.record?.version, db.rows]).toEqual(['17', 'old']);
}

describe('an upgraded database', () => {
  it(
    'keeps its server, and can switch back to the data from before',
    withDatabase(async (db, mesh) => {
      await storeOnAllDisks(mesh, await upgraded(db, mesh));
      const before = onDocker(mesh);
      await startAll(mesh);
      expect([onDocker(mesh), await problemsOf(mesh)]).toEqual([before, []]);
      await expectBothVersions(db);
    }),
  );

  it(
    'is whole, whichever write to a disk is the last before all agents die',
    withDatabase(async (db, mesh) => {
      const values = await upgraded(db, mesh);
      await storeOnAllDisks(mesh, values);
      const before = onDocker(mesh);
      const early = await mesh.settle(Array.fromAsync(storedRecords(mesh.host(1).disk)));
      let deaths = 0;
      for (let lastWrite = 1; deaths === lastWrite - 1; lastWrite++) {
        mesh.stop();
        for (const { disk } of mesh.hosts) await mesh.settle(replaceRecords(disk, early));
        const cut = cutAfterWrites(mesh, lastWrite);
        for (const { number } of mesh.hosts) await mesh.restart(number);
        await mesh.advance(10_000);
        if (cut.end()) deaths += 1;
        mesh.stop();
        await startAll(mesh);
        expect([onDocker(mesh), db.record?.oldCopies.length], `after write ${lastWrite}`).toEqual([before, 1]);
      }
      expect(deaths).toBeGreaterThanOrEqual(3);
      await expectBothVersions(db);
    }),
  );

  it(
    'is migrated by another member if its steward has no such migration',
    withDatabase(async (db, mesh) => {
      await storeOnAllDisks(mesh, await upgraded(db, mesh));
      await mesh.restart(mesh.stewardOf(stewardKeyOf('team'), mesh.hosts), (adapters) => {
        const services = assemble(adapters);
        services.catalog.draft = () => [];
        return services;
      });
      await startAll(mesh);
      expect([db.record?.version, db.rows, db.record?.oldCopies.length]).toEqual(['18', 'new', 1]);
    }),
  );
});

/** Lets the disks take this many writes of copies or databases, and none after that. `end` says whether that has happened. */
function cutAfterWrites(mesh: MemoryMesh, count: number) {
  let left = count;
  for (const { disk } of mesh.hosts) {
    const write = disk.write.bind(disk);
    disk.write = (ops) => {
      if (left === 0) return new Promise(() => {});
      if (ops.some(({ key }) => /^catalog\/(volumecopies|databases)\//.test(key))) left -= 1;
      return write(ops);
    };
  }
  return {
    end(): boolean {
      for (const { disk } of mesh.hosts) Reflect.deleteProperty(disk, 'write');
      return left === 0;
    },
  };
}

it(
  'a highly available database keeps its replicas and its primary',
  withHaDatabase(async (db, patroni, mesh) => {
    patroni.switchOver();
    patroni.rolesOf().primary?.files.set('rows', 'new');
    await mesh.advance(30_000);
    const before = { docker: onDocker(mesh), ha: db.record?.ha };
    expect(before.ha?.primary?.replica).toBeGreaterThan(0);
    await storeOnAllDisks(mesh, earlyValuesOf(mesh));
    await startAll(mesh);
    expect({ docker: onDocker(mesh), ha: db.record?.ha }).toEqual(before);
    const conversion = await begin(mesh, db.other, { kind: 'database.convert', ...onDb, ha: false, force: false });
    expect((await db.finished(conversion)).problem).toBeUndefined();
    expect([db.servers.length, db.rows]).toEqual([1, 'new']);
  }),
);

it('a backup in the mesh lists its files, and restores a database with its own login', () =>
  onMesh({ ...three, localImages: ['postgres:17'] }, async (mesh) => {
    const db = new Databases(mesh);
    await db.create({ version: '17', isAdopted: true, user: 'shop', databaseName: 'orders' });
    db.servers[0]?.files.set('rows', 'saved');
    const id = await backUp(mesh, { stack: 'team' });
    db.servers[0]?.files.set('rows', 'later');

    const { catalog, places } = mesh.host(1).services;
    const key = backupRecords.key('team', id);
    const backup = catalog.get(key)?.value ?? expect.unreachable();
    const [volume = expect.unreachable()] = backup.volumes;
    const tar = places.get('mesh').open(volume.refs[0] ?? expect.unreachable(), context.signal);
    const options = { backupId: id, stack: 'team', signal: context.signal };
    const { refs } = await mesh.settle(places.get('mesh').put({ path: '/volume', chunks: tar }, options));
    const [ref = expect.unreachable()] = refs;
    const { user, databaseName, ...database } = volume.database ?? expect.unreachable();
    const volumes = [{ ...volume, database, refs: [{ ...ref, diskBytes: 1 }] }];
    await storeOnAllDisks(mesh, earlyValuesOf(mesh).set(key, { ...backup, volumes }));
    await startAll(mesh);

    expect(backupsAt(mesh.host(1))).toMatchObject([{ id, state: 'complete' }]);
    const place = mesh.host(2).services.places.get('mesh');
    expect(await mesh.settle(Array.fromAsync(place.list(ref, '', context.signal), ({ name }) => name))).toContain(
      'rows',
    );
    const { chunks } = await mesh.settle(place.read(ref, 'rows', context.signal));
    expect(String(Buffer.concat(await mesh.settle(Array.fromAsync(chunks))))).toBe('saved');
    await deployed(mesh, 1, await restoreOf(mesh, 'team', { backup: id }));
    expect([db.rows, db.record?.user, db.record?.databaseName]).toEqual(['saved', 'shop', 'orders']);
  }));
