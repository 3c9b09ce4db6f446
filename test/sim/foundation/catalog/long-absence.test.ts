import { describe, expect, it } from 'vitest';
import { copyRecords } from '../../../../agent/storage/volumes/records.ts';
import { routeRecords } from '../../../../agent/traffic/ingress/records.ts';
import { labelKeys } from '../../../../agent/workloads/runtime/labels.ts';
import type { MemoryHost } from '../../../framework/memory-host.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { createMeshRobot, meshRobot } from '../../../framework/mesh-robot.ts';
import { deployed, deployOf, onEngines, onMesh, scaleOf } from '../../framework/agent-scenario.ts';
import { DAY_MS, passDays } from '../../framework/passing-time.ts';
import { boot, cutPower, withStandby } from '../../storage/standbys/scenario.ts';
import { data, onData, onlyReplica, three } from '../../storage/volumes/scenario.ts';

const on = (host: string) => ({ constraints: [{ label: 'host', op: 'in' as const, values: [host] }] });
const deleteApp = (app: string) => ({ kind: 'app.delete', stack: 'team', app }) as const;
const problemsOn = ({ platform }: MemoryHost) => platform.problems.find().map(({ kind }) => kind);
const roleOn = ({ services }: MemoryHost, token: string) => services.credentials.lookUp(token)?.role;
const appsOn = ({ platform }: MemoryHost) => platform.apps('team').map(({ item }) => item.name);

async function revoke(mesh: MemoryMesh, via: number, token: string): Promise<void> {
  const accessToken = mesh.host(via).services.credentials.lookUp(token)?.revision?.slice('token:'.length) ?? '';
  await mesh.run(via, { kind: 'access-token.revoke', accessToken });
}

/** Creates an admin's token that can be revoked, because it is not the last one. */
async function createToken(mesh: MemoryMesh, name = 'leaked'): Promise<string> {
  await createMeshRobot(mesh, `keeper-of-${name}`, 'admin');
  return createMeshRobot(mesh, name, 'admin');
}

/** Runs the mesh for a while, and fails if a member accepts the token at any moment. */
async function expectRefusedEverywhere(mesh: MemoryMesh, token: string, forMs: number): Promise<void> {
  for (let passedMs = 0; passedMs < forMs; passedMs += 50) {
    for (const { name, services } of mesh.running) {
      const actor = await Promise.try(() => services.credentials.authenticate(token)).catch(() => undefined);
      expect(actor, `${name} after ${passedMs} ms`).toBeUndefined();
    }
    await mesh.advance(50);
  }
}

const imageOf = ({ disk }: MemoryHost) => Array.fromAsync(disk.entries(''));

async function restoreImage({ disk }: MemoryHost, image: Awaited<ReturnType<typeof imageOf>>): Promise<void> {
  const removals = await Array.fromAsync(disk.entries(''), ([key]) => ({ type: 'del' as const, key }));
  await disk.write([...removals, ...image.map(([key, value]) => ({ type: 'put' as const, key, value }))]);
}

describe('a host that returns after the tombstones have expired', () => {
  it.for([1, 2, 3])('revives nothing, even if h%i has written it just before it went away', (number) =>
    onMesh(three, async (mesh) => {
      const away = mesh.host(number);
      const stays = mesh.host((number % 3) + 1);
      const token = await createToken(mesh);
      await deployed(mesh, 1, deployOf('old', 3));
      await mesh.run(1, { kind: 'route.put', stack: 'team', app: 'old', host: 'old.test', targetPort: 80 });
      await mesh.advance(300);
      cutPower(mesh, away);
      await mesh.advance(20_000);
      await revoke(mesh, stays.number, token);
      await deployed(mesh, stays.number, deleteApp('old'));
      await passDays(mesh, 40, 10);
      await boot(mesh, away);
      await expectRefusedEverywhere(mesh, token, 5_000);
      await mesh.advance(60_000);
      for (const host of mesh.hosts) {
        const routes = host.services.catalog.keys(routeRecords.prefix());
        expect([appsOn(host), routes, problemsOn(host)]).toEqual([[], [], []]);
      }
      expect(onEngines(mesh, 'old')).toEqual([]);
    }),
  );

  it('revives nothing that the others have deleted before they were off themselves', () =>
    onMesh(three, async (mesh) => {
      const token = await createToken(mesh);
      await mesh.advance(5_000);
      cutPower(mesh, mesh.host(3));
      await mesh.advance(20_000);
      await revoke(mesh, 1, token);
      await mesh.advance(1_000);
      for (const host of mesh.running) cutPower(mesh, host);
      mesh.clock.sleep(400 * DAY_MS);
      for (const number of [3, 1, 2]) await boot(mesh, mesh.host(number));
      await expectRefusedEverywhere(mesh, token, 5_000);
      expect(mesh.hosts.map(({ platform }) => platform.readiness().ready)).toEqual([true, true, true]);
      expect(problemsOn(mesh.host(1))).toEqual([]);
    }));

  it('waits 60 s for a peer, and then serves its own catalog with a problem', () =>
    onMesh(three, async (mesh) => {
      const h3 = mesh.host(3);
      const token = await createToken(mesh);
      await mesh.advance(5_000);
      cutPower(mesh, h3);
      await mesh.advance(20_000);
      await revoke(mesh, 1, token);
      await passDays(mesh, 40, 10);
      mesh.partition([1, 2], [3]);
      await boot(mesh, h3);
      await mesh.advance(50_000);
      expect(h3.platform.readiness().ready).toBe(false);
      await expect(mesh.settle(h3.platform.authenticate(token))).rejects.toMatchObject({ code: 'not-ready' });
      await mesh.advance(15_000);
      expect(await h3.platform.authenticate(token)).toMatchObject({ role: 'admin' });
      expect(problemsOn(h3)).toContain('host.outdated');
      const backdoor = meshRobot('backdoor', 'admin').command;
      await expect(mesh.run(3, backdoor)).rejects.toThrow('cannot tell who still has access');
      await deployed(mesh, 3, deployOf('web', 1));
      mesh.heal();
      await mesh.advance(60_000);
      expect(mesh.hosts.map((host) => [roleOn(host, token), problemsOn(host)])).toEqual(Array(3).fill([undefined, []]));
    }));

  it('gives access again once the hosts that are gone for good have been removed', () =>
    onMesh(three, async (mesh) => {
      await mesh.advance(5_000);
      for (const host of mesh.running) cutPower(mesh, host);
      mesh.clock.sleep(40 * DAY_MS);
      await boot(mesh, mesh.host(1));
      await mesh.advance(65_000);
      await expect(createMeshRobot(mesh, 'ci', 'admin')).rejects.toThrow('shoal host rm HOST --force');
      for (const number of [2, 3])
        await mesh.run(1, { kind: 'host.remove', hostId: mesh.host(number).id, force: true });
      await mesh.advance(5_000);
      expect(roleOn(mesh.host(1), await createMeshRobot(mesh, 'ci', 'admin'))).toBe('admin');
    }));

  it('loses the container of a deleted app if it is a worker', () =>
    onMesh({ ...three, workers: [3] }, async (mesh) => {
      await deployed(mesh, 1, deployOf('old', 1, { ...on('h3'), allowWorkers: true }));
      cutPower(mesh, mesh.host(3));
      await mesh.advance(60_000);
      await deployed(mesh, 1, deleteApp('old'));
      await passDays(mesh, 40, 10);
      await boot(mesh, mesh.host(3));
      await mesh.advance(120_000);
      expect([mesh.host(3).engine.containers, problemsOn(mesh.host(1))]).toEqual([[], []]);
    }));

  it('keeps the data that its disk image has brought back, and reports it until it is removed', () =>
    onMesh(three, async (mesh) => {
      const h3 = mesh.host(3);
      await deployed(mesh, 1, deployOf('db', 1, { ...on('h3'), volumes: [data] }));
      onlyReplica(mesh).files.set('rows', 'old');
      await mesh.advance(40_000);
      const image = await imageOf(h3);
      const volumes = structuredClone([...h3.engine.volumes]);
      await deployed(mesh, 1, deleteApp('db'));
      await mesh.run(1, { kind: 'volume.delete', ...onData });
      await mesh.until('the volume is removed', () => h3.engine.volumes.size === 0);
      await deployed(mesh, 1, deployOf('new', 1));
      await passDays(mesh, 40, 10);
      cutPower(mesh, h3);
      await restoreImage(h3, image);
      for (const [name, volume] of volumes) h3.engine.volumes.set(name, volume);
      await boot(mesh, h3);
      await mesh.advance(60_000);
      expect([appsOn(h3), mesh.host(1).platform.volumes.list('team')]).toEqual([['new'], []]);
      expect(h3.engine.volumes.get('team.data')?.files.get('rows')).toBe('old');
      mesh.kill(3);
      await mesh.restart(3);
      await mesh.advance(30_000);
      expect(problemsOn(mesh.host(1))).toEqual(['volume.unlisted']);
      h3.engine.volumes.delete('team.data');
      await mesh.advance(70_000);
      expect(problemsOn(mesh.host(1))).toEqual([]);
    }));

  it('proves no deletion with a store that has lost records', () =>
    onMesh({ hosts: 2 }, async (mesh) => {
      const h2 = mesh.host(2);
      const token = await createToken(mesh, 'kept');
      await deployed(mesh, 1, deployOf('web', 1));
      await revoke(mesh, 1, await createToken(mesh));
      await passDays(mesh, 40, 10);
      mesh.kill(2);
      for (const prefix of ['catalog/apps/', 'catalog/accesstokens/']) {
        const keys = await Array.fromAsync(h2.disk.entries(prefix), ([key]) => key);
        expect(keys).not.toEqual([]);
        await h2.disk.write(keys.map((key) => ({ type: 'del', key })));
      }
      await mesh.restart(2);
      await mesh.advance(30_000);
      expect(mesh.hosts.map((host) => [roleOn(host, token), appsOn(host)])).toEqual(Array(2).fill(['admin', ['web']]));
    }));
});

describe('two halves that were apart for 40 days', () => {
  it('keep what either has written, and drop what either has deleted', () =>
    onMesh({ hosts: 4, latencyMs: 2 }, async (mesh) => {
      const revoked = [await createToken(mesh, 'left'), await createToken(mesh, 'right')];
      for (const app of ['left', 'right', 'web']) await deployed(mesh, 1, deployOf(app, 1));
      await mesh.advance(40_000);
      mesh.partition([1, 2], [3, 4]);
      await mesh.advance(45_000);
      const created: string[] = [];
      for (const [index, side] of ['left', 'right'].entries()) {
        const via = 1 + 2 * index;
        await revoke(mesh, via, revoked[index] ?? '');
        await deployed(mesh, via, deleteApp(side));
        await deployed(mesh, via, deployOf(`new-${side}`, 1));
        const { token, command } = meshRobot(`new-${side}`, 'admin');
        await mesh.run(via, command);
        created.push(token);
      }
      await deployed(mesh, 1, deployOf('web', 1, { image: 'test:2' }));
      await passDays(mesh, 40, 10);
      await deployed(mesh, 3, scaleOf('web', 2));
      mesh.heal();
      await mesh.advance(120_000);
      for (const host of mesh.hosts) {
        expect(appsOn(host)).toEqual(['new-left', 'new-right', 'web']);
        expect([...revoked, ...created].map((token) => roleOn(host, token))).toEqual([
          undefined,
          undefined,
          'admin',
          'admin',
        ]);
      }
      const containers = mesh.hosts.flatMap(({ engine }) => engine.containers);
      expect(containers.map(({ labels, image }) => `${labels[labelKeys.app]} ${image}`).sort()).toEqual([
        'new-left test:1',
        'new-right test:1',
        'web test:2',
        'web test:2',
      ]);
    }));
});

describe('in an old mesh', () => {
  it('a controller deletes records that are older than tombstones are kept', () =>
    onMesh(three, async (mesh) => {
      const { source, stopWriting } = await withStandby(mesh);
      stopWriting();
      await passDays(mesh, 40, 10);
      await mesh.run(1, { kind: 'volume.update', ...onData, standbyIntervalMs: 0 });
      await mesh.advance(90_000);
      expect([source.services.catalog.keys(copyRecords.prefix('team')).length, problemsOn(source)]).toEqual([2, []]);
    }));

  it('the routes of a deleted app go when the host that they have waited for is removed', () =>
    onMesh(three, async (mesh) => {
      await deployed(mesh, 1, deployOf('old', 1, on('h1')));
      await mesh.run(1, { kind: 'route.put', stack: 'team', app: 'old', host: 'old.test', targetPort: 80 });
      await mesh.advance(40_000);
      cutPower(mesh, mesh.host(3));
      await mesh.advance(20_000);
      await deployed(mesh, 1, deleteApp('old'));
      await passDays(mesh, 40, 10);
      const routes = () => mesh.host(1).services.catalog.keys(routeRecords.prefix());
      expect(routes()).toHaveLength(1);
      await mesh.run(1, { kind: 'host.remove', hostId: mesh.host(3).id, force: true });
      await mesh.until('the route is deleted', () => routes().length === 0);
    }));
});
