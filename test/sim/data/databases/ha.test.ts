import { expect, it } from 'vitest';
import { begin } from '../../framework/agent-scenario.ts';
import { withHaDatabase } from './ha-scenario.ts';
import { type Databases, onDb } from './scenario.ts';

const convert = async (db: Databases, ha: boolean, force = false) =>
  (await db.finished(await begin(db.mesh, db.other, { kind: 'database.convert', ...onDb, ha, force }))).problem?.detail;

it(
  'converts back with the data of whichever replica is primary, and converts again',
  withHaDatabase(async (db, patroni, mesh) => {
    patroni.switchOver();
    const { primary } = patroni.rolesOf();
    expect(primary?.number).toBeGreaterThan(0);
    primary?.files.set('rows', 'new');
    expect(await convert(db, false)).toBeUndefined();
    await mesh.advance(70_000);
    expect([db.servers.length, db.record?.ha, db.record?.image]).toEqual([1, undefined, 'postgres:17']);
    expect(db.servers[0]?.files).toBe(primary?.files);
    db.expectOnly('db-data-1');
    expect(await convert(db, true)).toBeUndefined();
    expect(patroni.replicas.map(({ files }) => files.get('rows'))).toEqual(['new', 'new', 'new']);
  }),
);
