import { expect, it } from 'vitest';
import { databaseRecords } from '../../../../agent/storage/volumes/records.ts';
import { stackRecords } from '../../../../agent/workloads/apps/records.ts';
import { secretVersionRecords } from '../../../../agent/workloads/secrets/records.ts';
import type { VersionSpec } from '../../../../protocol/schemas/workloads/version.ts';
import { databaseImages } from '../../../framework/linked-containers.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { begin, deployed, deployOf, onMesh } from '../../framework/agent-scenario.ts';
import { context } from '../../stacks/deploys/stack-scenario.ts';
import { Databases } from '../databases/scenario.ts';
import { linksOn } from './link-scenario.ts';

const options = { hosts: 2, workers: [2], latencyMs: 2, localImages: databaseImages, memoryBytes: 2 ** 33 };

function deployWeb(mesh: MemoryMesh, host: string, release: string) {
  const constraints: VersionSpec['constraints'] = [{ label: 'host', op: '==', values: [host] }];
  return deployed(mesh, 1, deployOf('web', 1, { allowWorkers: true, constraints, env: { release } }));
}

function setSecret(mesh: MemoryMesh, stack: string, secret: string, value: string) {
  const encrypted = mesh.host(1).platform.secrets.encrypt(stack, secret, Buffer.from(value));
  return mesh.run(1, { kind: 'secret.set', stack, secret, encrypted });
}

/** Lists the databases and the secrets that the worker has. */
function knownToWorker(mesh: MemoryMesh): string[] {
  const { catalog } = mesh.host(2).services;
  const records = [...catalog.list(databaseRecords.prefix()), ...catalog.list(secretVersionRecords.prefix())];
  return records.map(({ value }) => `${value.stack}/${value.name}`);
}

it('gives a worker the connection string of its replica through an upgrade, until the link is removed', () =>
  onMesh(options, async (mesh) => {
    const databases = new Databases(mesh);
    const db = linksOn(mesh);
    const url = await db.create('team/db', { version: '17' });
    databases.servers[0]?.files.set('rows', 'one');
    await db.create('team/other');
    await deployWeb(mesh, 'h2', 'a');
    await db.link('team/other', 'team/api');
    expect(knownToWorker(mesh)).toEqual([]);

    await db.link('team/db', 'team/web');
    expect(db.envOf('team/web').DATABASE_URL).toBe(url);
    expect(knownToWorker(mesh)).toEqual(['team/db', 'team/db.database-password']);

    const upgrade = await mesh.settle(db.platform().databases.upgradeCommand('team', 'db', { version: '18' }, context));
    await deployed(mesh, 1, upgrade);
    await deployWeb(mesh, 'h2', 'b');
    expect(db.envOf('team/web')).toMatchObject({ DATABASE_URL: url, release: 'b' });
    expect(await mesh.host(2).disk.text()).not.toContain('postgres:18');

    await db.unlink('team/db', 'team/web');
    expect(db.envOf('team/web').DATABASE_URL).toBeUndefined();
    expect(knownToWorker(mesh)).toEqual([]);
  }));

it('gives a worker only the password of a database in another stack, until its replica has left', () =>
  onMesh(options, async (mesh) => {
    const db = linksOn(mesh);
    await db.create('old/db');
    await setSecret(mesh, 'old', 'unrelated', 'value');
    // The password is encrypted for the ID of its stack, which now differs from the name.
    const { catalog } = mesh.host(1).services;
    const key = stackRecords.key('old');
    await mesh.settle(catalog.commit(catalog.draft([{ key, value: { ...catalog.get(key)?.value, name: 'data' } }])));
    await mesh.advance(5_000);
    await deployWeb(mesh, 'h2', 'a');
    await db.link('data/db', 'team');
    expect(db.envOf('team/web').DATABASE_URL).toBe(await db.urlOf('data/db'));
    expect(db.canReach('team/web', 'data/db')).toBe(true);
    expect(knownToWorker(mesh)).toEqual(['data/db', 'data/db.database-password']);

    const before = await db.urlOf('data/db');
    await mesh.finished(1, await begin(mesh, 1, { kind: 'database.rotate', stack: 'data', database: 'db' }));
    expect(await db.urlOf('data/db')).not.toBe(before);
    expect(db.envOf('team/web').DATABASE_URL).toBe(await db.urlOf('data/db'));
    const refusals = db.platform().audit.search({ actor: 'worker:h2', limit: 10 }, context.actor);
    expect((await mesh.settle(refusals)).items).toEqual([]);

    await deployWeb(mesh, 'h1', 'c');
    await mesh.until('the password to leave the view', () => knownToWorker(mesh).length === 0, 90_000);
  }));
