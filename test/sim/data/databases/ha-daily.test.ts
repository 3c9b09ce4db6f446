import { expect, it } from 'vitest';
import { NameResolver } from '../../../../agent/traffic/network/core/name-resolver.ts';
import { lossOf } from '../../fleet/whatif/scenario.ts';
import { begin, deployed, deployOf } from '../../framework/agent-scenario.ts';
import { withHaDatabase } from './ha-scenario.ts';
import { context, onDb, withDatabase } from './scenario.ts';

it(
  'recommends high availability for a single server',
  withDatabase(async (_db, mesh) => {
    const host = mesh.host(1).platform.containers({ stack: 'team' })[0]?.hostName ?? '';
    expect((await lossOf(mesh, { host })).findings[0]).toMatchObject({
      severity: 'critical',
      command: 'shoal db ha team/db',
    });
  }),
);

it(
  'predicts the loss of a standby, of the primary, and of two replicas',
  withHaDatabase(async (_db, patroni, mesh) => {
    const { primary = expect.fail(), sync = expect.fail() } = patroni.rolesOf();
    const findingsOf = async (host: string) =>
      (await lossOf(mesh, { host })).findings.map(({ kind, severity }) => `${kind} ${severity}`);
    expect(await findingsOf(sync.host.name)).toEqual(['replicas-missing warning']);
    expect(await findingsOf(primary.host.name)).toEqual(['app-stops warning', 'replicas-missing warning']);
    mesh.kill(sync.host.number);
    await mesh.advance(30_000);
    for (const { name } of mesh.running) expect(await findingsOf(name)).toEqual(['app-stops critical']);
  }),
);

it(
  'resolves the read name through a link, and rotates the password without a restart',
  withHaDatabase(async (db, patroni, mesh) => {
    await mesh.run(1, { kind: 'database.link', stack: 'other', env: 'URL', database: { stack: 'team', name: 'db' } });
    await deployed(mesh, 1, { ...deployOf('web', 1), stack: 'other' });
    const [web = expect.fail()] = mesh.host(1).platform.containers({ stack: 'other' });
    const state = mesh.hosts.find(({ id }) => id === web.hostId)?.dataplane.state ?? expect.fail();
    expect(new NameResolver(state).resolve(web.address ?? '', 'replica.db.team.internal')).toMatchObject({
      addresses: [expect.any(String)],
    });

    const before = db.record?.containerId;
    expect((await db.finished(await begin(mesh, 1, { kind: 'database.rotate', ...onDb }))).problem).toBeUndefined();
    const { password } = await mesh.settle(db.api.connection('team', 'db', context.signal));
    expect([patroni.rolesOf().primary?.files.get('password'), db.record?.containerId]).toEqual([password, before]);
  }),
);
