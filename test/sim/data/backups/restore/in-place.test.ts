import { expect, it } from 'vitest';
import { backupIdOf } from '../../../../../protocol/ids.ts';
import { deployed, deployOf, onMesh } from '../../../framework/agent-scenario.ts';
import { context, stackOn } from '../../../stacks/deploys/stack-scenario.ts';
import { data, onlyReplica, otherThan, replicasOf, three } from '../../../storage/volumes/scenario.ts';
import { scheduleOn } from '../schedule-scenario.ts';
import { restoresOf, services, withBackup } from './scenario.ts';

it('restores data and definition as one, never runs newer code on that data, and can be undone', () =>
  withBackup(async (shop, backup) => {
    const { mesh, stack, via } = shop;
    await stack.up({ ...services, db: `image: "other:1", ${services.db}`, more: '' });
    await mesh.advance(500);
    expect(await shop.plan()).toMatchObject({
      backup,
      apps: [
        { name: 'db', change: 'update', image: 'test:1' },
        { change: 'unchanged' },
        { name: 'more', change: 'remove' },
      ],
      volumes: [{ isReplaced: true }, { isReplaced: true }],
      stoppedApps: ['db', 'files', 'more'],
      notices: [],
    });
    const seen = new Set<string>();
    mesh.clock.every(5, () => {
      for (const { host, engineId, files } of replicasOf(mesh))
        seen.add(`${host.engine.containers.find((each) => each.engineId === engineId)?.image} ${files.get('row')}`);
    });
    shop.slowDown(shop.second, 5_000);
    const id = await shop.start();
    await mesh.advance(4_000);
    expect(shop.read()).toEqual(['changed', 'changed']);
    for (const command of [{ kind: 'backup.delete', backup }, { kind: 'stack.delete' }] as const)
      await expect(mesh.run(1, { ...command, stack: 'shop' })).rejects.toMatchObject({ code: 'in-progress' });
    await expect(shop.start()).rejects.toMatchObject({ code: 'in-progress' });
    expect([await shop.problemOf(id), shop.read(), via.platform.apps('shop').length]).toEqual([
      undefined,
      ['saved', 'saved'],
      2,
    ]);
    expect(via.platform.operation(id)?.warnings?.[0]?.detail).toContain(
      `shoal restore shop --backup ${backupIdOf(id)}`,
    );
    expect(via.platform.volumes.list('shop')[0]?.oldCopies).toMatchObject([{ expiresAt: expect.any(String) }]);

    expect((await shop.plan()).backup).toBe(backup);
    await shop.restore({ backup: backupIdOf(id) });
    expect([shop.read(), via.platform.apps('shop').length, stack.overrides()]).toEqual([['changed', 'changed'], 3, []]);
    expect([...seen]).toEqual(['other:1 changed', 'test:1 saved']);
  }));

it('restores some parts, by time, or into another volume, and stops only what mounts them', () =>
  withBackup(async (shop, backup) => {
    const { mesh, steward } = shop;
    const { engineId } = onlyReplica(mesh, 'files');
    const at = new Date(mesh.clock.nowMs()).toISOString();
    await mesh.advance(2_000);
    await shop.backUp();
    await expect(shop.start({ only: ['nothing'] })).rejects.toThrow('named: nothing');
    await expect(shop.start({ at: 'now' })).rejects.toThrow('Add --as');
    const undo = await shop.restore({ at, only: ['db'], host: steward.name });
    expect([shop.read(), onlyReplica(mesh).host.name]).toEqual([['saved', 'changed'], steward.name]);
    await shop.restore(undo);
    const into = { stack: 'team', name: 'data' };
    await expect(shop.start({ into })).rejects.toThrow('one volume');
    await shop.restore({ backup, only: ['two'], into });
    await deployed(mesh, 1, deployOf('copy', 1, { volumes: [data] }));
    expect([onlyReplica(mesh, 'copy').files.get('row'), ...shop.read()]).toEqual(['saved', 'changed', 'changed']);
    expect(onlyReplica(mesh, 'files').engineId).toBe(engineId);
  }));

it('brings back the routes and overrides of that time, in place of the current ones', () =>
  withBackup(async ({ mesh, stack, backUp, restore }) => {
    await stack.up({ ...services, web: 'x-shoal: { routes: [{ route: "shop.test:80" }] }' });
    const scale = (replicas: number) =>
      deployed(mesh, 1, { kind: 'app.scale', stack: 'shop', app: 'web', cluster: 'default', replicas });
    await scale(2);
    await mesh.advance(500);
    const state = () => [stack.routes().map(({ host }) => host), stack.overrides()];
    const before = state();
    await backUp();
    await scale(3);
    await mesh.run(1, { kind: 'route.delete', stack: 'shop', app: 'web', route: stack.routes()[0]?.id ?? '' });
    await stack.put({ host: 'extra.shop.test', targetPort: 80 });
    await mesh.advance(500);
    await restore();
    await mesh.advance(500);
    expect(state()).toEqual(before);
  }));

it('brings a stack back from the bin, and after a purge through every host', () =>
  withBackup(async (shop) => {
    const { mesh } = shop;
    await deployed(mesh, 1, { kind: 'stack.delete', stack: 'shop', toBin: true });
    await mesh.advance(500);
    await shop.restore();
    expect([shop.read(), shop.via.platform.stacks.list(true)]).toEqual([['saved', 'saved'], []]);
    for (shop.via of mesh.hosts) {
      await mesh.advance(500);
      await deployed(mesh, 1, { kind: 'stack.delete', stack: 'shop', volumes: true, others: 'remove' });
      await mesh.advance(500);
      await shop.restore();
      expect(shop.read()).toEqual(['saved', 'saved']);
    }
  }));

it('brings the schedule back right after a purge', () =>
  withBackup(async (shop) => {
    const { mesh } = shop;
    const schedule = scheduleOn(mesh);
    await schedule.set({ schedule: { expression: '7 7 * * *' } });
    await shop.backUp();
    await deployed(mesh, 1, { kind: 'stack.delete', stack: 'shop', volumes: true, others: 'remove' });
    const command = await mesh.settle(shop.steward.platform.restores.command('shop', {}, context));
    await mesh.until('the schedule is deleted', () => schedule.get().isDefault);
    await deployed(mesh, 1, command);
    expect(schedule.get().schedule).toEqual({ expression: '7 7 * * *' });
  }));

it('does not separate a volume from the others of its replica, or from the host of a global app', () =>
  onMesh(three, async (mesh) => {
    await deployed(mesh, 1, deployOf('db', 1, { volumes: [data, { name: 'log', target: '/log' }] }));
    const { replicas: _, ...everywhere } = deployOf('all', 1, {
      volumes: [{ ...data, name: 'own', sharing: 'per-replica' }],
    });
    await deployed(mesh, 1, { ...everywhere, mode: 'global' });
    const team = restoresOf(mesh, 'team');
    await team.backUp();
    const from = onlyReplica(mesh).host;
    const host = otherThan(mesh, from).name;
    await expect(team.start({ only: ['data'], host })).rejects.toThrow('mounted together with "team/log"');
    await expect(team.start({ only: [`own@${from.name}`], host })).rejects.toThrow('stays on its host');
    await team.restore({ only: ['db'], host });
    await team.restore();
    expect([onlyReplica(mesh).host.name, replicasOf(mesh, 'all').length]).toEqual([host, 3]);
  }));

it('moves a volume off a worker that the restored app may not use', () =>
  onMesh({ ...three, hosts: 2, workers: [2] }, async (mesh) => {
    const queue = (spec = {}) => deployOf('queue', 2, { volumes: [{ ...data, sharing: 'per-replica' }], ...spec });
    const rows = () => replicasOf(mesh, 'queue').map(({ host, files }) => `${host.number} ${files.get('row')}`);
    const write = (value: string) => {
      for (const { files } of replicasOf(mesh, 'queue')) files.set('row', value);
    };
    await deployed(mesh, 1, queue());
    write('saved');
    const team = restoresOf(mesh, 'team');
    await team.backUp();
    await deployed(mesh, 1, queue({ allowWorkers: true }));
    await deployed(mesh, 1, { kind: 'volume.move', stack: 'team', volume: 'data@1', toHostId: mesh.host(2).id });
    write('changed');
    await team.restore({ isDataOnly: true });
    expect(rows()).toEqual(['1 saved', '2 saved']);
    write('changed');
    await expect(team.start({ host: mesh.host(2).name })).rejects.toThrow('No host can take queue');
    const undo = await team.restore();
    expect(rows()).toEqual(['1 saved', '1 saved']);
    await team.restore(undo);
    expect(rows()).toEqual(['1 changed', '1 changed']);
  }));

it('brings volumes together that the restored app mounts together', () =>
  onMesh(three, async (mesh) => {
    await deployed(mesh, 1, deployOf('db', 1, { volumes: [data, { name: 'log', target: '/log' }] }));
    onlyReplica(mesh).files.set('row', 'saved');
    const team = restoresOf(mesh, 'team');
    await team.backUp();
    await deployed(mesh, 1, deployOf('db', 1, { volumes: [data] }));
    const toHostId = otherThan(mesh, onlyReplica(mesh).host).id;
    await deployed(mesh, 1, { kind: 'volume.move', stack: 'team', volume: 'log', toHostId });
    onlyReplica(mesh).files.set('row', 'changed');
    await team.restore();
    expect(onlyReplica(mesh).files.get('row')).toBe('saved');
  }));

it('returns a volume to the host that the restored source requires', () =>
  onMesh(three, async (mesh) => {
    const stack = stackOn(mesh);
    const on = (...numbers: number[]) => {
      const names = [1, 2, 3].filter((number) => !numbers.includes(number)).map((number) => mesh.host(number).name);
      const constraints = names.map((name) => `"node.hostname != ${name}"`);
      return { db: `volumes: ["one:/data", "two:/log"], deploy: { placement: { constraints: [${constraints}] } }` };
    };
    const moveTo = async (number: number) => {
      await stack.up(on(1, 2, 3));
      await deployed(mesh, 1, { kind: 'volume.move', stack: 'shop', volume: 'one', toHostId: mesh.host(number).id });
      await stack.up(on(number));
    };
    // The volumes remember the host of their first plan, which the backup excludes too.
    await stack.up(on(1));
    await moveTo(2);
    onlyReplica(mesh).files.set('row', 'saved');
    const shop = restoresOf(mesh, 'shop');
    await shop.backUp();
    await moveTo(3);
    onlyReplica(mesh).files.set('row', 'changed');
    await shop.restore();
    expect([onlyReplica(mesh).host.number, onlyReplica(mesh).files.get('row')]).toEqual([2, 'saved']);
  }));

it('restores and forks hand-made apps, with their secrets, networks and routes', () =>
  onMesh({ ...three, hosts: 1 }, async (mesh) => {
    const { platform } = mesh.host(1);
    const encrypted = platform.secrets.encrypt('team', 'key', Buffer.from('a long value'));
    await mesh.run(1, { kind: 'secret.set', stack: 'team', secret: 'key', encrypted });
    await mesh.run(1, { kind: 'network.create', network: 'back', internal: true });
    const spec = {
      volumes: [data],
      secrets: [{ name: 'key', env: 'KEY' }],
      networks: [{ name: 'back' }, { name: 'default' }],
    };
    await deployed(mesh, 1, deployOf('db', 1, spec));
    await mesh.run(1, { kind: 'route.put', stack: 'team', app: 'db', host: 'db.test', targetPort: 80 });
    onlyReplica(mesh).files.set('row', 'saved');
    const team = restoresOf(mesh, 'team');
    await team.backUp();
    await deployed(mesh, 1, { kind: 'stack.delete', stack: 'team', volumes: true, others: 'remove' });
    await mesh.run(1, { kind: 'network.delete', network: 'back' });
    await team.restore();
    expect(platform.ingress.routes({ stack: 'team' })).toMatchObject([{ host: 'db.test' }]);
    await team.restore({ as: 'copy' });
    expect(replicasOf(mesh).map(({ files }) => files.get('row'))).toEqual(['saved', 'saved']);
    expect(platform.stacks.get('copy')?.item.fork?.withheldSecrets).toEqual(['key']);
  }));
