import { expect, it } from 'vitest';
import { planLogRetention } from '../../../../agent/data/backups/wal/core/log-retention.ts';
import { walPieceRecords } from '../../../../agent/storage/archives/records.ts';
import { begin, onMesh } from '../../framework/agent-scenario.ts';
import { atEveryStep } from '../../framework/every-step.ts';
import { withHaDatabase } from '../databases/ha-scenario.ts';
import { Databases, withDatabase } from '../databases/scenario.ts';
import { backUp, onRestored, signal } from './offsite-restore-scenario.ts';
import { restoresOf } from './restore/scenario.ts';
import { putTarget, repository, scheduleCommand } from './scenario.ts';
import { HOUR_MS, scheduleOn } from './schedule-scenario.ts';

const only = ['db'];
const rangesOf = (db: Databases) => db.record?.recovery?.ranges ?? [];
const filesOf = (db: Databases) => db.servers[0]?.files ?? new Map<string, string>();
const problemsOf = ({ mesh }: Databases) =>
  mesh
    .host(1)
    .platform.problems.find()
    .map(({ kind }) => kind);
const hostOf = ({ mesh }: Databases) => mesh.hosts.find(({ engine }) => engine.containers.length > 0) ?? mesh.host(1);

const isArchiving = (db: Databases) =>
  db.mesh.until('the range reaches to now', () => rangesOf(db).some(({ toAt }) => !toAt), 120_000);

/** Returns a time at which the database has these rows. */
async function commit(db: Databases, rows: string): Promise<string> {
  filesOf(db).set('rows', rows);
  await db.mesh.advance(3_000);
  return new Date(db.mesh.clock.nowMs() - 1_500).toISOString();
}

it(
  'restores any time, across restores and an upgrade, in place and as a fork',
  withDatabase(async (db, mesh) => {
    const team = restoresOf(mesh, 'team', () => db.other);
    await isArchiving(db);
    const [one, two] = [await commit(db, 'one'), await commit(db, 'two')];
    await expect(team.plan()).rejects.toMatchObject({ code: 'not-found' });
    expect((await team.plan({ only, at: one })).volumes).toMatchObject([{ recoveredTo: one }]);
    await team.restore({ only, at: one });
    expect(db.rows).toBe('one');
    await isArchiving(db);
    const three = await commit(db, 'three');
    await db.finished(await db.upgrade());
    await isArchiving(db);
    const four = await commit(db, 'four');
    expect(rangesOf(db)).toHaveLength(3);
    const inGap = new Date(Date.parse(rangesOf(db)[1]?.toAt ?? '') + 1_500).toISOString();
    await expect(team.start({ only, at: inGap })).rejects.toThrow('does not have');

    for (const [at, ...state] of [
      [two, 'two', '17'],
      [four, 'four', '18'],
    ] as const) {
      await team.restore({ only, at });
      expect([db.rows, db.record?.version]).toEqual(state);
    }
    await team.restore({ only, at: three, as: 'old' });
    await mesh.advance(3_000);
    expect(db.servers.map(({ files }) => [files.get('rows'), files.has('slot')]).sort()).toEqual([
      ['four', true],
      ['three', false],
    ]);
  }),
);

it(
  'keeps one range while agents restart, and restores a lost volume to its last commit',
  withDatabase(async (db, mesh) => {
    await isArchiving(db);
    for (const { number } of mesh.hosts) {
      await commit(db, `before ${number}`);
      mesh.kill(number);
      await mesh.restart(number);
      await mesh.advance(5_000);
    }
    await commit(db, 'last');
    expect(rangesOf(db)).toHaveLength(1);
    const lost = hostOf(db);
    lost.engine.crash();
    mesh.kill(lost.number);
    await mesh.advance(60_000);
    await restoresOf(mesh, 'team', () => (lost.number % 3) + 1).restore({ only: ['team/db-data-1'] });
    expect(db.rows).toBe('last');
  }),
);

it(
  'says which archived commits a named backup leaves out, and adds them on request',
  withDatabase(async (db, mesh) => {
    await isArchiving(db);
    const lost = hostOf(db);
    const team = restoresOf(mesh, 'team', () => (lost.number % 3) + 1);
    const backup = await team.backUp();
    await commit(db, 'last');
    await mesh.advance(5_000);
    expect(await team.noticesOf({ only, backup })).toContain('leaves out its commits since the backup');
    lost.engine.crash();
    mesh.kill(lost.number);
    await mesh.advance(60_000);
    expect(await team.noticesOf({ only, backup })).toMatch(/loses the commits of team\/db .* --only db --at latest/);
    await team.restore({ only, backup, at: 'latest' });
    expect(db.rows).toBe('last');
  }),
);

it(
  'reports a gap, starts again after it, and drops its slot when backups are turned off',
  withDatabase(async (db, mesh) => {
    await isArchiving(db);
    await commit(db, 'one');
    filesOf(db).set('wal-deleted', `${(filesOf(db).get('wal')?.length ?? 0) + 9_000}`);
    await commit(db, 'x'.repeat(20_000));
    await mesh.until('a second range', () => rangesOf(db).length === 2);
    expect(problemsOf(db)).toEqual(['archive.gap']);
    await mesh.run(1, { kind: 'backup.schedule', stack: 'team', isEnabled: false });
    await mesh.until(
      'the slot and the problem are gone',
      () => !filesOf(db).has('slot') && problemsOf(db).length === 0,
    );
    expect(db.record?.recovery?.off?.detail).toContain('scheduled backups are off');
  }),
);

it(
  'sends the log off-site, from where a restored mesh replays it',
  withDatabase(async (db, old) => {
    const countUploads = () =>
      [...(old.backupServer.repositories.get(repository.address)?.snapshots.values() ?? [])].filter(({ path }) =>
        path.startsWith('/wal'),
      ).length;
    await putTarget(old, old.host(1));
    await old.run(1, scheduleCommand());
    await isArchiving(db);
    await backUp(old);
    old.backupServer.fault = 'down';
    await commit(db, 'one');
    await old.until('a problem', () => problemsOf(db).includes('archive.failing'), 120_000);
    old.backupServer.fault = undefined;
    await old.until('no problem', () => problemsOf(db).length === 0);
    const count = countUploads();
    await old.advance(35_000);
    expect(countUploads()).toBe(count);
    await commit(db, 'one, two');
    await old.until('an upload', () => countUploads() > count, 35_000);
    expect(
      (await db.finished(await begin(old, 1, { kind: 'backup-target.maintain', target: 'main', work: 'prune' }))).state,
    ).toBe('succeeded');

    await onRestored(old, { localImages: ['postgres:17'] }, async (mesh) => {
      const restored = new Databases(mesh);
      await mesh.until('the server runs', () => restored.rows !== undefined, 120_000);
      expect(restored.rows).toBe('one, two');
      const { notes } = await mesh.settle(mesh.host(1).platform.restoreReport(signal));
      expect(notes.map(({ detail }) => detail).join()).toContain('team/db gets all commits up to');
    });
  }),
);

it('follows a rename, and deletes log and bases after a week', () =>
  onMesh({ hosts: 1, localImages: ['postgres:17'] }, async (mesh) => {
    const db = new Databases(mesh);
    await db.create();
    await isArchiving(db);
    const at = await commit(db, 'one');
    await db.finished(await begin(mesh, 1, { kind: 'stack.rename', stack: 'team', name: 'shop' }));
    await commit(db, 'two');
    await restoresOf(mesh, 'shop').restore({ only, at });
    expect(db.rows).toBe('one');
    await mesh.advance(10_000);
    const countPieces = () => mesh.host(1).services.catalog.keys(walPieceRecords.prefix()).length;
    const countBases = () =>
      scheduleOn(mesh)
        .backups()
        .filter(({ cause }) => cause === 'base').length;
    await mesh.run(1, { kind: 'backup.schedule', stack: 'shop', isEnabled: false });
    await scheduleOn(mesh).sleep(6 * 24 * HOUR_MS);
    expect([countPieces() > 0, countBases()]).toEqual([true, 2]);
    await scheduleOn(mesh).sleep(2 * 24 * HOUR_MS);
    expect([countPieces(), countBases()]).toEqual([0, 0]);
  }));

it('keeps old log while a member is away, which may know of a longer retention', () =>
  onMesh({ hosts: 3, latencyMs: 2, localImages: ['postgres:17'] }, async (mesh) => {
    const db = new Databases(mesh);
    await db.create();
    await isArchiving(db);
    await commit(db, 'one');
    const { number } = hostOf(db);
    const absent = (number % 3) + 1;
    const countPieces = () => mesh.host(number).services.catalog.keys(walPieceRecords.prefix()).length;
    await mesh.run(1, { kind: 'backup.schedule', stack: 'team', isEnabled: false });
    await mesh.advance(5_000);
    for (const host of mesh.hosts) await mesh.stopAgent(host.number);
    for (const host of mesh.hosts) host.skewMs += 8 * 24 * HOUR_MS;
    for (const host of mesh.hosts) if (host.number !== absent) await mesh.restart(host.number);
    await mesh.advance(60_000);
    expect(countPieces()).toBeGreaterThan(0);
    await mesh.restart(absent);
    await mesh.until('the log has expired', () => countPieces() === 0, 120_000);
  }));

it(
  'gives up the log of its oldest base when it is over its share of the disk',
  withDatabase(async (db, mesh) => {
    const plan = (laterMs: number) =>
      planLogRetention(
        mesh.host(1).platform.resources.view,
        { stack: 'team', name: 'db' },
        { nowMs: mesh.clock.nowMs() + laterMs, isOngoing: true, isOverShare: true },
      );
    await isArchiving(db);
    await commit(db, 'one');
    expect(plan(0)).toMatchObject({ isTrimmed: false, placesWithoutBase: [] });
    expect(plan(HOUR_MS)).toMatchObject({ isTrimmed: false, expiredBases: [], placesWithoutBase: ['mesh'] });
    await restoresOf(mesh, 'team').backUp();
    expect(plan(HOUR_MS)).toMatchObject({
      isTrimmed: true,
      expiredBases: [{ cause: 'base' }],
      placesWithoutBase: [],
    });
  }),
);

it(
  'restores a highly available database to a time',
  withHaDatabase(async (db, _, mesh) => {
    await isArchiving(db);
    for (const { files } of db.servers) files.set('rows', 'one');
    const at = await commit(db, 'one');
    for (const { files } of db.servers) files.set('rows', 'two');
    await restoresOf(mesh, 'team').restore({ only, at });
    await mesh.until(
      'three replicas have the rows',
      () => db.servers.map(({ files }) => files.get('rows')).join() === 'one,one,one',
    );
  }),
);

atEveryStep('restore', {
  name: 'a restore to a time',
  run: (play) =>
    withDatabase((db, mesh) =>
      play(mesh, async () => {
        await isArchiving(db);
        const at = await commit(db, 'wanted');
        await commit(db, 'later');
        return {
          start: (via) => restoresOf(mesh, 'team', () => via).start({ only, at }),
          async check({ isCommitted }) {
            await mesh.until('one server', () => db.servers.length === 1);
            expect(db.rows).toBe(isCommitted ? 'wanted' : 'later');
          },
        };
      }),
    )(),
});
