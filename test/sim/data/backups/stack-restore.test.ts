import { expect, it } from 'vitest';
import { backupIdOf } from '../../../../protocol/ids.ts';
import { deployOf } from '../../framework/agent-scenario.ts';
import { context } from '../../stacks/deploys/stack-scenario.ts';
import { filesOf, services } from '../forks/fork-scenario.ts';
import { withBackups } from './stack-scenario.ts';

const developerOf = (team: string) => ({
  ...context,
  actor: { id: `robot:${team}/ci`, role: 'member' as const, teams: [{ team, role: 'developer' as const }] },
});

it('replaces the data of a stack and its database, or none of it, and restores into a fork', () =>
  withBackups({ hosts: 2 }, async (site, shop) => {
    const { mesh } = shop;
    await site.backUp();
    site.write('b');
    mesh.host(2).restic.isCutOff = true;
    mesh.backupServer.fault = 'damaged';
    expect(await site.restore()).toBeDefined();
    expect(site.rows()).toEqual(['b', 'b']);
    [mesh.backupServer.fault, mesh.host(2).restic.isCutOff] = [undefined, false];
    const { machine } = mesh.hosts.find(({ engine }) => engine.volumes.has('shop.one')) ?? expect.unreachable();
    const { diskFreeBytes } = machine;
    machine.diskFreeBytes = 0;
    expect(await site.restore({ isDataOnly: true })).toContain('of free disk space');
    machine.diskFreeBytes = diskFreeBytes;
    await mesh.advance(30_000);
    expect(await site.restore({ as: 'copy' })).toBeUndefined();
    expect([site.rows(), shop.rowsOf('copy/web'), shop.hasRouteOut('copy/web')]).toEqual([['b', 'b'], ['a'], false]);
    expect(await site.restore()).toBeUndefined();
    expect(site.rows()).toEqual(['a', 'a']);
  }));

it('counts the memory of the apps that a restore replaces as free', () =>
  withBackups({ hosts: 1 }, async (site, shop) => {
    const half = { memoryBytes: 2 ** 32, memoryReservationBytes: 2 ** 32 };
    await shop.succeeds({ ...deployOf('large', 1, half), stack: 'shop' });
    const backup = await site.backUp();
    site.write('b');
    expect(await site.restore()).toBeUndefined();
    expect(site.rows()).toEqual(['a', 'a']);
    // The restore removes this service, and brings the other app back.
    await shop.succeeds({ kind: 'app.delete', stack: 'shop', app: 'large' });
    await shop.stack.up({ ...services, other: 'mem_reservation: 4g' });
    expect(await site.restore({ backup })).toBeUndefined();
  }));

it('does not choose a backup from after a volume was emptied', () =>
  withBackups({ hosts: 2 }, async (site, { mesh }) => {
    const backup = await site.backUp();
    filesOf(mesh, 'team/db').clear();
    await site.backUp();
    await expect(site.command()).rejects.toThrow(`Use --backup ${backup}`);
    expect(await site.restore({ backup })).toBeUndefined();
    expect(site.rows()).toEqual(['a', 'a']);
  }));

it('brings back a deleted stack with its database, its routes and its overrides, also after a failed attempt', () =>
  withBackups({ hosts: 2, team: 'red' }, async (site, shop) => {
    const { mesh, stack, db } = shop;
    await mesh.run(1, { kind: 'robot.create', name: 'ci', team: 'red', role: 'developer', secretHash: '0'.repeat(64) });
    const files = { ...services, api: 'ports: ["7100:81"]' };
    await stack.up(files);
    await stack.put({ host: 'extra.shop.test', targetPort: 80 });
    await shop.succeeds({ kind: 'app.scale', stack: 'shop', app: 'api', cluster: 'default', replicas: 2 });
    await mesh.run(1, { kind: 'backup.schedule', stack: 'shop', schedule: { expression: '@yearly' } });
    const state = async () => [
      stack
        .routes()
        .map(({ id }) => id)
        .sort(),
      stack.overrides(),
      await db.urlOf('team/db'),
      shop.platform().backupSchedules.of('shop').schedule,
    ];
    const before = await state();
    await site.backUp();
    await site.removeStack();
    await site.removeDatabase();
    await site.backUp();

    const created = db.created.length;
    mesh.backupServer.fault = 'damaged';
    const failure = await site.restore({}, developerOf('red'));
    expect(failure).toContain('damaged');
    expect(failure).not.toContain('s3.test');
    expect(db.created.length).toBe(created);
    mesh.backupServer.fault = undefined;
    expect(await site.restore({}, developerOf('red'))).toBeUndefined();
    expect([site.rows(), shop.hasRouteOut('shop/web')]).toEqual([['a', 'a'], true]);
    expect(await state()).toEqual(before);
    await stack.up(files);
    expect(await state()).toEqual(before);
    site.write('b');
    expect([await site.restore(), site.rows()]).toEqual([undefined, ['a', 'a']]);
  }));

it('replaces what a removed stack has left, unless others use it', () =>
  withBackups({ hosts: 1 }, async (site, shop) => {
    await site.backUp();
    site.write('b');
    await site.removeStack(false);
    await shop.db.link('team/db', 'blog');
    await expect(site.command()).rejects.toThrow('--allow-shared');
    expect([await site.restore({ skip: ['team/db'] }), site.rows()]).toEqual([undefined, ['a', 'b']]);
    expect([await site.restore({ allowShared: true }), site.rows()]).toEqual([undefined, ['a', 'a']]);
  }));

it('gives a database no new client while it is being restored', () =>
  withBackups({ hosts: 1 }, async (site, shop) => {
    await site.backUp();
    shop.mesh.host(1).restic.transferMs = 20_000;
    const id = await shop.begin(await site.command());
    await expect(shop.db.link('team/db', 'blog')).rejects.toThrow(id);
    await shop.mesh.finished(1, id, 600_000);
    await shop.db.link('team/db', 'blog');
  }));

it('asks before it rolls back a database that has a hand-made app in its own stack', () =>
  withBackups({ hosts: 1 }, async (site, shop) => {
    await site.backUp();
    await shop.succeeds(deployOf('worker', 1));
    await expect(site.command()).rejects.toThrow('is also used by team');
  }));

it('warns when the route of a hand-made app loses a policy', () =>
  withBackups({ hosts: 1 }, async (site, { mesh, platform, succeeds }) => {
    const route = { kind: 'route.put', stack: 'shop', app: 'admin', host: 'admin.test', targetPort: 80 } as const;
    await succeeds({ ...deployOf('admin', 1), stack: 'shop' });
    await mesh.run(1, route);
    await site.backUp();
    await mesh.run(1, { ...route, options: { policies: [{ allow: ['10.0.0.0/8'] }] } });
    const { notices } = await mesh.settle(platform().restores.plan('shop', {}, context));
    expect(notices.map(({ detail }) => detail).join()).toContain('admin.test:80 admits more requests');
  }));

it('names the routes of hand-made apps that get other settings, and no others', () =>
  withBackups({ hosts: 1 }, async (site, { mesh, platform, succeeds }) => {
    const route = { kind: 'route.put', stack: 'shop', app: 'admin', host: 'admin.test', targetPort: 80 } as const;
    await succeeds({ ...deployOf('admin', 1), stack: 'shop' });
    await mesh.run(1, { ...route, options: { policies: [{ allow: ['10.0.0.0/8'] }] } });
    await mesh.run(1, { ...route, host: 'same.test' });
    await site.backUp();
    await mesh.run(1, { ...route, options: { policies: [] } });
    const { notices } = await mesh.settle(platform().restores.plan('shop', {}, context));
    expect(notices.map(({ detail }) => detail)).toContain(
      'These routes get back the policies and settings that they had in the backup: admin.test:80.',
    );
  }));

it('starts nothing on an empty volume unless it is told to', () =>
  withBackups({ hosts: 1 }, async (site, shop) => {
    await shop.mesh.run(1, { kind: 'volume.update', stack: 'shop', volume: 'one', backup: false });
    await site.backUp();
    await site.removeStack();
    for (const request of [{}, { as: 'copy' }])
      await expect(site.command(request)).rejects.toThrow('lacks the data of: shop/one');
    expect([await site.restore({ allowMissing: true }), site.rows()]).toEqual([undefined, [undefined, 'a']]);
  }));

it("gives a stack's backups to its new team", () =>
  withBackups({ hosts: 1, team: 'red' }, async (site, shop) => {
    const { mesh } = shop;
    await site.removeDatabase();
    await site.backUp();
    await mesh.addTeam('blue');
    await mesh.run(1, { kind: 'owner.set', type: 'stack', name: 'shop', team: 'blue', from: 'red' });
    const blue = developerOf('blue');
    await mesh.run(1, { kind: 'owner.set', type: 'domain', name: 'shop.test', team: 'blue', from: 'red' });
    await mesh.run(1, {
      kind: 'robot.create',
      name: 'ci',
      team: 'blue',
      role: 'developer',
      secretHash: '0'.repeat(64),
    });
    await site.command({ as: 'copy' }, blue);
    await expect(site.command({ into: { stack: 'team', name: 'stolen' } }, blue)).rejects.toMatchObject({
      code: 'not-found',
    });
    await site.removeStack();
    expect([await site.restore({}, blue), shop.rowsOf('shop/web')]).toEqual([undefined, ['a']]);
  }));

it('hides the backups of a name from its next team', () =>
  withBackups({ hosts: 1, team: 'red' }, async (site, shop) => {
    const { mesh } = shop;
    const backup = await site.backUp();
    await site.removeDatabase();
    await site.removeStack();
    await mesh.addTeam('blue');
    await mesh.run(1, { kind: 'owner.set', type: 'stack', name: 'shop', team: 'blue', from: 'red' });
    // A refusal that needed the repository would say that it is down.
    mesh.backupServer.fault = 'down';
    const blue = developerOf('blue');
    for (const request of [{}, { backup }, { backup, as: 'copy' }])
      await expect(site.command(request, blue)).rejects.toThrow('There is no such backup');
    await expect(site.command()).rejects.toThrow('There is no such backup');
  }));

it('undoes the restore of a database in another stack that was no longer linked', () =>
  withBackups({ hosts: 2 }, async (site, shop) => {
    await site.backUp();
    await shop.db.unlink('team/db', 'shop');
    site.write('b');
    const id = await shop.begin(await site.command());
    expect([await shop.problemOf(id), site.rows()]).toEqual([undefined, ['a', 'a']]);
    expect([await site.restore({ backup: backupIdOf(id) }), site.rows()]).toEqual([undefined, ['b', 'b']]);
  }));
