import { expect, it } from 'vitest';
import { backupRecords } from '../../../../agent/storage/archives/records.ts';
import { ShoalError } from '../../../../protocol/errors.ts';
import { verbatim } from '../../../../protocol/messages/message.ts';
import { watchContainers } from '../../../framework/linked-containers.ts';
import { begin, deployed, deployOf } from '../../framework/agent-scenario.ts';
import { atEveryStep } from '../../framework/every-step.ts';
import { restoresOf } from '../backups/restore/scenario.ts';
import { context, type Databases, onDb, withDatabase } from './scenario.ts';

const rotate = { kind: 'database.rotate', ...onDb } as const;
const secret = 'db.database-password';
const inSecret = async (db: Databases, name = 'db') =>
  (await db.mesh.settle(db.api.connection('team', name, context.signal))).password;
const inServer = (db: Databases) => db.servers.find(({ image }) => image.includes('postgres'))?.files.get('password');

atEveryStep('database-rotate', {
  run: (play) =>
    withDatabase(async (db, mesh) => {
      const execs = mesh.hosts.map(({ engine }) => ({ engine, exec: engine.exec }));
      const { envOf } = watchContainers(mesh);
      for (const { engine, exec } of execs) engine.exec = exec;
      await deployed(mesh, 1, deployOf('web', 1, { secrets: [{ name: secret, env: 'PASSWORD' }] }));
      await play(mesh, async () => {
        const [before, containerId] = [await inSecret(db), db.record?.containerId];
        return {
          start: (via) => begin(mesh, via, rotate),
          async check({ state }) {
            const password = await inSecret(db);
            expect(state).toBe(password === before ? 'cancelled' : 'succeeded');
            expect([inServer(db), envOf('team/web').PASSWORD, db.record?.containerId]).toEqual([
              password,
              password,
              containerId,
            ]);
          },
        };
      });
    })(),
});

it(
  'keeps the rotated password on restored data and on an old copy, and refuses one that is set by hand',
  withDatabase(async (db, mesh) => {
    const team = restoresOf(mesh, 'team', () => db.other);
    await db.finished(await db.upgrade());
    await team.backUp();
    await db.finished(await begin(mesh, 1, rotate));
    const password = await inSecret(db);
    await expect(mesh.run(1, { kind: 'secret.set', stack: 'team', secret, fromVersion: 1 })).rejects.toThrow(
      'shoal db rotate-password team/db',
    );
    await team.restore({});
    expect([await inSecret(db), inServer(db)]).toEqual([password, password]);
    await db.switchBack();
    await mesh.until('the password', () => inServer(db) === password);
  }),
);

it(
  'restarts a server that reads its password from the environment',
  withDatabase(async (db, mesh) => {
    const { envOf } = watchContainers(mesh);
    await db.create({ name: 'cache', engine: 'redis' });
    const before = await inSecret(db, 'cache');
    await db.finished(await begin(mesh, 1, { ...rotate, database: 'cache' }));
    expect(await inSecret(db, 'cache')).not.toBe(before);
    expect(envOf('team/cache').REDISCLI_AUTH).toBe(await inSecret(db, 'cache'));
  }),
);

it(
  'leaves an idle server alone, and neither hangs on one that does not respond nor changes its password',
  withDatabase(async (db, mesh) => {
    const stats = () => db.api.stats('team', 'db', context.actor);
    expect(await mesh.settle(stats())).toEqual({
      sizeBytes: 8_388_608,
      connections: 3,
      maxConnections: 100,
      replicas: [],
    });
    // The default backup asks the server for its tables.
    const backups = () => mesh.host(1).services.catalog.list(backupRecords.prefix());
    await mesh.until('the first backup', () => backups().length > 0);
    let execs = 0;
    for (const { engine } of mesh.hosts) engine.exec = () => new Promise(() => execs++);
    await mesh.advance(60_000);
    const [first] = await mesh.settle(Promise.all([stats(), stats()]));
    expect([execs, first.problem?.detail]).toEqual([1, expect.stringContaining('did not respond')]);

    const before = await inSecret(db);
    for (const { engine } of mesh.hosts)
      engine.exec = () => Promise.reject(new ShoalError('conflict', verbatim('paused')));
    expect((await db.finished(await begin(mesh, 1, rotate))).state).toBe('failed');
    expect(await inSecret(db)).toBe(before);
  }),
);
