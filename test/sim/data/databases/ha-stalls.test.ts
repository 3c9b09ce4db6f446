import { expect, it } from 'vitest';
import { begin } from '../../framework/agent-scenario.ts';
import { withHaDatabase } from './ha-scenario.ts';
import { type Databases, onDb } from './scenario.ts';

const turnOn = (db: Databases) => begin(db.mesh, db.other, { kind: 'database.convert', ...onDb, ha: true });

it(
  'waits while a standby copies the data, and goes back 3 minutes after that has stopped',
  withHaDatabase(
    async (db, patroni, mesh) => {
      db.servers[0]?.files.set('rows', 'old');
      patroni.isCloning = true;
      const id = await turnOn(db);
      await mesh.until('three replicas', () => patroni.replicas.length === 3);
      await mesh.advance(60_000);
      patroni.isStalled = true;
      await mesh.advance(165_000);
      expect(patroni.replicas).toHaveLength(3);
      expect((await mesh.finished(db.other, id, 60_000)).problem?.detail).toContain('3 minutes');
      expect([db.servers.length, db.rows, db.record?.ha]).toEqual([1, 'old', undefined]);
      db.expectOnly('db-data-1');
    },
    { ha: false },
  ),
);

it(
  'leaves no volumes when it is cancelled while the standbys do not respond, and can be tried again',
  withHaDatabase(
    async (db, patroni, mesh) => {
      db.servers[0]?.files.set('rows', 'old');
      Object.assign(patroni, { isBroken: true, areStandbysFrozen: true });
      const id = await turnOn(db);
      await mesh.until('three replicas', () => patroni.replicas.length === 3);
      await mesh.cancel(1, id);
      expect((await db.finished(id)).state).toBe('cancelled');
      db.expectOnly('db-data-1');
      Object.assign(patroni, { isBroken: false, areStandbysFrozen: false });
      expect((await db.finished(await turnOn(db))).problem).toBeUndefined();
      expect(db.servers.map(({ files }) => files.get('rows'))).toEqual(['old', 'old', 'old']);
    },
    { ha: false },
  ),
);
