import { describe, expect } from 'vitest';
import { importChoicesOf } from '../../../../protocol/data/import-choices.ts';
import type { OperationId } from '../../../../protocol/ids.ts';
import { begin, deployed } from '../../framework/agent-scenario.ts';
import type { EveryStepScenario, Trial } from '../../framework/every-step.ts';
import { atEveryStep } from '../../framework/every-step.ts';
import { context, type Databases, gzipped, onDb, withDatabase } from './scenario.ts';

/** Runs trials on a mesh where each begins with a new database that has rows. */
const onNewDatabase =
  (trialOf: (db: Databases) => Trial): EveryStepScenario['run'] =>
  (play) =>
    withDatabase((db, mesh) =>
      play(mesh, async () => {
        db.failingVolume = '';
        if (
          db.record?.volume !== 'db-data-1' ||
          db.record.oldCopies.length > 0 ||
          db.record.status !== 'active' ||
          db.record.health !== 'healthy'
        ) {
          if (db.record !== undefined) await deployed(mesh, 1, { kind: 'database.delete', ...onDb, volumes: true });
          await mesh.advance(500);
          await db.create();
        }
        db.servers[0]?.files.set('rows', 'old');
        return trialOf(db);
      }),
    )();

/** Checks that one server runs, and that the database has one volume. */
function expectServing(db: Databases, rows: string, version: string, health = /^healthy$/): void {
  expect(db.record).toMatchObject({ status: 'active', health: expect.stringMatching(health), version });
  expect([db.servers.length, db.rows]).toEqual([1, rows]);
  db.expectOnly(db.record?.volume ?? '');
}

atEveryStep('database-upgrade', {
  run: onNewDatabase((db) => ({
    start: () => db.upgrade(),
    check({ state, steps }) {
      expectServing(db, 'old', state === 'succeeded' ? '18' : '17');
      if (state === 'succeeded') expect(db.record?.oldCopies).toMatchObject([{ image: 'postgres:17' }]);
      if (!steps.some(({ name }) => name === 'switch-data')) expect(db.record?.oldCopies).toEqual([]);
    },
  })),
});

atEveryStep('database-import', {
  name: 'an import whose new server fails',
  run: onNewDatabase((db) => ({
    async start(via) {
      const id = await begin(db.mesh, via, { kind: 'database.import', ...onDb });
      db.failingVolume = 'db-new-';
      const stop = db.mesh.clock.every(500, () => {
        const { platform } = db.mesh.running[0] ?? {};
        if (platform?.operation(id)?.finishedAt) stop();
        else platform?.databases.upload('team', 'db', id, gzipped('new'), context).catch(() => {});
      });
      return id;
    },
    check({ state, problem }) {
      expect(state).not.toBe('succeeded');
      // A user who cancels the return to the old data is told how to finish it.
      // The crashes on the new data were those of the same version, so they count for a while.
      if (!problem?.detail.includes('could not undo')) expectServing(db, 'old', '17', /^(healthy|degraded)$/);
    },
  })),
});

describe('with several databases', { tags: 'long' }, () => {
  atEveryStep('database-import', {
    name: 'an import that asks for a database',
    run: onNewDatabase((db) => ({
      async start(via) {
        db.report = 'filled blog\nfilled shop\n';
        const id = (await begin(db.mesh, via, { kind: 'database.import', ...onDb })) as OperationId;
        const answer = { kind: 'database.import', ...onDb, operationId: id, databaseName: 'shop' } as const;
        const stop = db.mesh.clock.every(500, () => {
          const { platform } = db.mesh.running[0] ?? {};
          const operation = platform?.operation(id);
          if (operation?.finishedAt) stop();
          else if (importChoicesOf(operation?.waiting).length > 0) platform?.run(answer, context).catch(() => {});
          else platform?.databases.upload('team', 'db', id, gzipped('new'), context).catch(() => {});
        });
        return id;
      },
      check({ state }) {
        const isDone = state === 'succeeded';
        expectServing(db, isDone ? 'new' : 'old', '17');
        expect(db.record?.databaseName).toBe(isDone ? 'shop' : 'app');
      },
    })),
  });
});

atEveryStep('database-repair', {
  run: onNewDatabase((db) => ({
    async start(via) {
      const { platform } = db.mesh.host(via);
      await db.finished(await db.upgrade());
      const copy = db.record?.oldCopies[0]?.id ?? '';
      await begin(db.mesh, via, { kind: 'volume.switch', stack: 'team', volume: 'db-data-1', copy });
      const repair = () =>
        platform.operations().find(({ kind, state }) => kind === 'database-repair' && state === 'running');
      await db.mesh.until('the repair', () => repair() !== undefined);
      return repair()?.id ?? '';
    },
    async check() {
      expect(db.servers.filter(({ image }) => image !== 'postgres:17')).toEqual([]);
      // A repair that a user has cancelled is started again.
      const { platform } = db.mesh.host(db.other);
      const areIdle = () => platform.operations().every((each) => each.state !== 'running');
      await db.mesh.until('the end of the switch', areIdle, 400_000);
      expectServing(db, 'old', '17');
    },
  })),
});

atEveryStep('database-remove', {
  run: onNewDatabase((db) => ({
    start: (via) => begin(db.mesh, via, { kind: 'database.delete', ...onDb, volumes: true }),
    check({ state }) {
      expect([state, db.record, db.servers]).toEqual(['succeeded', undefined, []]);
      expect(db.mesh.host(1).platform.volumes.list('team')).toEqual([]);
    },
  })),
});
