import { expect, it } from 'vitest';
import { backupIdOf } from '../../../../../protocol/ids.ts';
import { begin } from '../../../framework/agent-scenario.ts';
import { context, type Databases, onDb, withDatabase } from '../../databases/scenario.ts';
import { restoresOf } from './scenario.ts';

const write = (db: Databases, rows: string) => db.servers[0]?.files.set('rows', rows);
const stateOf = (db: Databases) => [db.rows, db.record?.version, ...db.servers.map(({ image }) => image)];
const passwordOf = async (db: Databases) =>
  (await db.mesh.settle(db.api.connection('team', 'db', context.signal))).password;

it(
  'returns an upgraded database to the version of its data, and undoes that',
  withDatabase(async (db, mesh) => {
    const team = restoresOf(mesh, 'team', () => db.other);
    write(db, 'old');
    await team.backUp();
    await db.finished(await db.upgrade());
    write(db, 'new');
    for (const request of [{}, { only: ['db'] }]) {
      expect(await team.noticesOf(request)).toContain('returns to postgres:17');
      const undo = await team.restore(request);
      expect(stateOf(db)).toEqual(['old', '17', 'postgres:17']);
      await team.restore(undo);
      expect(stateOf(db)).toEqual(['new', '18', 'postgres:18']);
    }
    db.expectOnly('db-data-1', 'db-data-2');
  }),
);

it(
  'gives a database that was deleted, or created again, the password of its data',
  withDatabase(async (db, mesh) => {
    const team = restoresOf(mesh, 'team', () => db.other);
    write(db, 'old');
    const password = await passwordOf(db);
    await team.backUp();
    for (const isCreatedAgain of [false, true]) {
      await db.finished(await begin(mesh, db.other, { kind: 'database.delete', ...onDb, volumes: true }));
      if (isCreatedAgain) await db.create();
      await team.restore({ isDataOnly: true });
      expect([...stateOf(db), await passwordOf(db)]).toEqual(['old', '17', 'postgres:17', password]);
    }
    await team.restore({ as: 'copy' });
    expect(db.servers.map(({ files }) => files.get('rows'))).toEqual(['old', 'old']);
  }),
);

it.for([{}, { isDataOnly: true }])(
  'names the undo command if the server is not healthy on the restored data: %o',
  (request) =>
    withDatabase(async (db, mesh) => {
      const team = restoresOf(mesh, 'team', () => db.other);
      await team.backUp();
      write(db, 'new');
      db.failingVolume = 'db-data-1';
      const id = await team.start(request);
      expect(await team.problemOf(id)).toContain(`shoal restore team --backup ${backupIdOf(id)}`);
      db.failingVolume = '';
      await team.restore({ backup: backupIdOf(id) });
      expect(db.rows).toBe('new');
    })(),
);
