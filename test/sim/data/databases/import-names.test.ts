import { expect, it } from 'vitest';
import { importChoicesOf } from '../../../../protocol/data/import-choices.ts';
import type { OperationId } from '../../../../protocol/ids.ts';
import { begin, deployed, deployOf } from '../../framework/agent-scenario.ts';
import { restoresOf } from '../backups/restore/scenario.ts';
import { context, type Databases, gzipped, onDb, withDatabase } from './scenario.ts';

const answer = (db: Databases, operationId: OperationId, databaseName: string) =>
  begin(db.mesh, db.other, { kind: 'database.import', ...onDb, operationId, databaseName });

async function importSeveral(db: Databases): Promise<OperationId> {
  db.report = 'empty app\nfilled blog\nfilled my_shop\n';
  const id = (await db.import(gzipped('new'))) as OperationId;
  const choices = () => importChoicesOf(db.mesh.host(db.other).platform.operation(id)?.waiting);
  await db.mesh.until('the question', () => choices().length > 0);
  expect(choices()).toEqual(['blog', 'my_shop']);
  return id;
}

it(
  'gives linked apps the chosen database, whose name then follows its data',
  withDatabase(async (db, mesh) => {
    let linkedName: string | undefined;
    for (const { engine } of mesh.hosts) {
      const create = engine.create.bind(engine);
      engine.create = (request, signal) => {
        linkedName = /db\.team\.internal:5432\/(\w+)/.exec(JSON.stringify(request))?.[1] ?? linkedName;
        return create(request, signal);
      };
    }
    const expectName = (name: string) =>
      expect([db.record?.databaseName, db.record?.shellCommand.at(-1), linkedName]).toEqual([name, name, name]);
    const { links } = mesh.host(1).platform;
    await mesh.settle(links.link({ stack: 'team', name: 'db' }, { stack: 'team' }, context));
    await deployed(mesh, 1, deployOf('web', 1, { image: 'redis:8' }));
    const team = restoresOf(mesh, 'team', () => db.other);
    await team.backUp();

    const id = await importSeveral(db);
    await expect(answer(db, id, 'app')).rejects.toThrow('blog, my_shop');
    await answer(db, id, 'my_shop');
    expect(await db.finished(id)).toMatchObject({
      warnings: [{ detail: expect.stringContaining('my_shop instead of app') }],
    });
    expectName('my_shop');
    await expect(answer(db, id, 'blog')).rejects.toThrow('is not waiting');

    const undo = await team.restore({ only: ['db'] });
    expectName('app');
    await team.restore(undo);
    expect((await db.finished(await db.upgrade())).state).toBe('succeeded');
    expectName('my_shop');
    await team.backUp();
    await team.restore({ as: 'copy' });
    expect(db.api.get('copy', 'db')?.databaseName).toBe('my_shop');
    const first = db.record?.oldCopies.find(({ dockerName }) => dockerName === 'team.db-data-1');
    await db.switchBack(first?.id);
    expectName('app');
  }),
);
