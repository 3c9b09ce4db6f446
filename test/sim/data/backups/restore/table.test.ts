import { expect, it } from 'vitest';
import { DRILLS_STEWARD_KEY } from '../../../../../agent/data/backups/drills/records.ts';
import type { TableSource } from '../../../../../agent/data/backups/restore/api.ts';
import { labelKeys } from '../../../../../agent/workloads/runtime/labels.ts';
import type { MemoryMesh } from '../../../../framework/memory-mesh.ts';
import { isTableTask, tableTask } from '../../../../framework/table-task.ts';
import { atEveryStep } from '../../../framework/every-step.ts';
import { context, withDatabase } from '../../databases/scenario.ts';
import { filesOf, withShop } from '../../forks/fork-scenario.ts';
import { restoresOf } from './scenario.ts';

/** Backs up a stack while the table of `team/db` has three rows. */
async function tableOn(mesh: MemoryMesh, stack: string) {
  /** The apps that forks have started. */
  const started = new Set<string | undefined>();
  for (const { engine } of mesh.hosts) {
    const [exec, create] = [engine.exec.bind(engine), engine.create.bind(engine)];
    engine.create = (request, signal) => {
      started.add(request.labels[labelKeys.app]);
      return create(request, signal);
    };
    engine.exec = async (engineId, request, signal) => {
      if (!isTableTask(request.command)) return exec(engineId, request, signal);
      const [volume = ''] = Object.values(engine.containers.find((each) => each.engineId === engineId)?.volumes ?? {});
      return tableTask(request.command, engine.volumes.get(volume)?.files ?? new Map());
    };
  }
  const restores = restoresOf(mesh, stack);
  const write = (rows: string) => filesOf(mesh, 'team/db').set('table', rows);
  write('abc');
  const hasNoCopy = () =>
    !mesh
      .host(1)
      .services.catalog.keys('stacks/' as never)
      .join()
      .includes('-table-');
  return {
    ...restores,
    started,
    write,
    request: { table: 'orders', backup: await restores.backUp() },
    read: () => filesOf(mesh, 'team/db').get('table'),
    isClean: () => mesh.until('the copy to go', hasNoCopy, 120_000),
  };
}

it('lets a developer restore a table of a linked database, and replaces none without asking', () =>
  withShop({ team: 'red', hosts: 1 }, async (shop) => {
    const site = await tableOn(shop.mesh, 'shop');
    const { request } = site;
    expect((await site.plan(request)).table).toEqual({
      name: '"public"."orders"',
      database: 'team/db',
      isReplaced: true,
    });
    await expect(site.start(request)).rejects.toThrow('exists in database team/db');
    await expect(site.start({ ...request, only: ['web'] })).rejects.toThrow('--only: team/db');
    await expect(site.start({ ...request, as: 'old' })).rejects.toThrow('--as cannot be used with --table');

    site.write('dropped');
    const raced = await site.start(request);
    site.write('new');
    await expect(site.start(request)).rejects.toMatchObject({ code: 'in-progress' });
    expect([await site.problemOf(raced), site.read()]).toEqual([expect.stringContaining('exit code 3'), 'new']);

    filesOf(shop.mesh, 'team/db').set('row', 'later');
    const sender = {
      ...context,
      actor: { id: 'dev', role: 'member', teams: [{ team: 'red', role: 'developer' }] },
    } as const;
    const planned = shop.platform().restores.command('shop', { ...request, replaceTable: true }, sender);
    const id = await shop.begin(await shop.mesh.settle(planned), sender);
    expect([await site.problemOf(id), site.read(), ...shop.rowsOf('team/db')]).toEqual([undefined, 'abc', 'later']);
    for (const text of ['3 rows restored', 'shoal_replaced.op_'])
      expect(JSON.stringify(shop.platform().operation(id))).toContain(text);

    site.write('dropped');
    const tooLate = await site.start({ ...request, backup: await site.backUp() });
    expect(await site.problemOf(tooLate)).toContain('did not exist at that time');
    await site.isClean();
    await site.restore({ only: ['team/db'], as: 'old' });
    expect(
      shop
        .platform()
        .apps('old')
        .map(({ item }) => item.name),
    ).toEqual([expect.stringMatching(/^db-/)]);
    expect(site.started).not.toContain('web');
  }));

it('lists the tables of a backup, with those that have been dropped since', () =>
  withShop({ team: 'red', hosts: 1 }, async ({ mesh, platform }) => {
    const site = await tableOn(mesh, 'shop');
    const list = async (source: TableSource) =>
      (await mesh.settle(platform().restores.tables('shop', source, context))).items;
    const users = { name: 'sales.Users', isMissing: false };
    site.write('dropped');
    expect(await list({ backup: site.request.backup })).toEqual([{ name: 'orders', isMissing: true }, users]);
    const later = await site.backUp();
    site.write('created again');
    expect(await list({ backup: later })).toEqual([users]);
    expect(await list({ at: new Date(mesh.clock.nowMs()).toISOString() })).toEqual([
      { name: 'orders', isMissing: false },
      users,
    ]);
  }));

it('takes a backup of a database that does not list its tables', () =>
  withShop({ hosts: 1 }, async ({ mesh }) => {
    mesh.host(1).engine.exec = () => new Promise(() => {});
    await restoresOf(mesh, 'shop').backUp();
  }));

it(
  'restores a table from before an upgrade, and refuses other engines',
  withDatabase(async (db, mesh) => {
    const site = await tableOn(mesh, 'team');
    filesOf(mesh, 'team/db').set('rows', 'to upgrade');
    await db.finished(await db.upgrade());
    await db.create({ name: 'cache', engine: 'redis', version: '8' });
    await expect(site.plan({ ...site.request, only: ['cache'] })).rejects.toThrow('PostgreSQL');
    site.write('dropped');
    await site.restore(site.request);
    expect([site.read(), db.record?.version]).toEqual(['abc', '18']);
  }),
);

atEveryStep('table-restore', {
  run: (play) =>
    withDatabase(async (_db, mesh) => {
      const site = await tableOn(mesh, 'team');
      // A copy on the steward would be lost with it.
      await mesh.run(1, { kind: 'host.set', hostId: mesh.host(mesh.stewardOf(DRILLS_STEWARD_KEY)).id, cordoned: true });
      await play(mesh, async () => ({
        start() {
          site.write('dropped');
          return site.start(site.request);
        },
        async check({ problem }) {
          await site.isClean();
          const isUnknown = problem?.detail.includes('either fully restored or unchanged');
          expect(isUnknown ? ['abc', 'dropped'] : [problem ? 'dropped' : 'abc']).toContain(site.read());
          expect([undefined, 'cancelled', 'host-unreachable']).toContain(problem?.code);
        },
      }));
    })(),
});
