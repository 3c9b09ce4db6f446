import { describe, expect, it } from 'vitest';
import { catalogViewOf } from '../../../../agent/foundation/catalog/catalog.ts';
import { dataSinceOf } from '../../../../agent/storage/volumes/core/copies.ts';
import { ShoalError } from '../../../../protocol/errors.ts';
import { verbatim } from '../../../../protocol/messages/message.ts';
import type { Command } from '../../../../protocol/schemas/commands.ts';
import type { MemoryHost } from '../../../framework/memory-host.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { begin, deployed } from '../../framework/agent-scenario.ts';
import { atEveryStep } from '../../framework/every-step.ts';
import { testImage } from '../../images/registry/image-scenario.ts';
import { boot, cutPower } from '../../storage/standbys/scenario.ts';
import { withHaDatabase } from './ha-scenario.ts';
import { context, type Databases, onDb, pullable } from './scenario.ts';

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

it(
  'pulls the image of the replicas while the server still runs, and leaves that alone if a pull fails',
  withHaDatabase(
    async (db, _, mesh) => {
      const [server] = db.servers;
      const pulls: boolean[] = [];
      let isFailing = true;
      for (const { engine } of mesh.hosts) {
        const pull = engine.pull.bind(engine);
        engine.pull = async (...request) => {
          await new Promise<void>((resolve) => mesh.clock.after(5_000, resolve));
          pulls.push(db.servers.some(({ image }) => image === server?.image));
          if (isFailing) throw new ShoalError('image-not-found', verbatim('no space left'));
          return pull(...request);
        };
      }
      const containers = () => mesh.host(1).platform.containers({ stack: 'team', app: 'db' });
      const before = containers();
      expect(await convert(db, true)).toContain('no space left');
      expect(containers()).toEqual(before);

      isFailing = false;
      pulls.length = 0;
      expect(await convert(db, true)).toBeUndefined();
      expect(pulls).toEqual([true, true, true]);
    },
    { ha: false },
  ),
);

const problemsOf = ({ platform }: MemoryHost) => platform.problems.find().map(({ kind }) => kind);
const evict = (mesh: MemoryMesh, via: MemoryHost, { id }: MemoryHost) =>
  mesh.run(via.number, { kind: 'member.evict', hostId: id, reason: 'test' });

it(
  'refuses what cannot be highly available before it creates anything',
  withHaDatabase(
    async (db, _, mesh) => {
      const refusals = [
        [{ engine: 'redis' }, 'only for PostgreSQL'],
        [{ image: 'postgres:17-alpine' }, 'has no apt'],
        [{ standbyIntervalMs: 10_000 }, 'standby volume'],
        [{}, 'three hosts'],
      ] as const;
      for (const [request, text] of refusals)
        await expect(
          mesh.settle(db.api.create('team', { name: 'new', engine: 'postgres', ha: true, ...request }, context)),
        ).rejects.toThrow(text);
      expect(await convert(db, true)).toContain('three hosts');
      expect(db.api.list()).toHaveLength(1);
      db.expectOnly('db-data-1');
    },
    { hosts: 2, ha: false },
  ),
);

it(
  'stays a single server if its settings are unsafe, or Patroni does not start',
  withHaDatabase(
    async (db, patroni, mesh) => {
      db.servers[0]?.files.set('rows', 'old');
      patroni.obstacles = 'fsync=off';
      expect(await convert(db, true)).toContain('fsync=off');
      patroni.obstacles = '';
      patroni.isBroken = true;
      const id = await begin(mesh, 1, { kind: 'database.convert', ...onDb, ha: true });
      await mesh.until('three replicas', () => patroni.replicas.length === 3);
      await mesh.cancel(1, id);
      expect((await db.finished(id)).state).toBe('cancelled');
      expect([db.servers.length, db.rows, db.record?.ha]).toEqual([1, 'old', undefined]);
      db.expectOnly('db-data-1');
    },
    { ha: false },
  ),
);

it(
  'lets users deploy soon if the single server keeps exiting',
  withHaDatabase(async (db, _, mesh) => {
    db.failingVolume = 'db-data';
    const startMs = mesh.clock.nowMs();
    expect(await convert(db, false)).toContain('exit');
    expect(mesh.clock.nowMs() - startMs).toBeLessThan(300_000);
    db.failingVolume = '';
    const deploy = { kind: 'app.deploy', stack: 'team', app: 'db', cluster: 'default' } as const;
    await expect(mesh.run(1, { ...deploy, image: 'postgres:17' })).rejects.toThrow('--version 1');
    await deployed(mesh, 1, { ...deploy, version: 1 });
    expect(db.servers).toHaveLength(1);
  }),
);

it(
  'cancels the build of a cancelled conversion',
  withHaDatabase(
    async (db, _, mesh) => {
      let build: AbortSignal | undefined;
      mesh.buildSteps = ({ signal }) => {
        build = signal;
        return new Promise(() => {});
      };
      const id = await begin(mesh, 1, { kind: 'database.convert', ...onDb, ha: true });
      await mesh.until('the build', () => build !== undefined);
      await mesh.cancel(1, id);
      expect((await db.finished(id)).state).toBe('cancelled');
      await mesh.until('the build to stop', () => build?.aborted === true);
    },
    { ha: false },
  ),
);

it(
  "works for a team's developer",
  withHaDatabase(
    async (db, patroni, mesh) => {
      await mesh.run(1, { kind: 'team.put', team: 'red' });
      await mesh.run(1, { kind: 'quota.set', team: 'red', containers: 3 });
      const { config, layers, manifest, mediaType, digest } = testImage('postgres', 10);
      for (const bytes of [config, ...layers]) mesh.upstream.addBlob(bytes);
      mesh.upstream.addManifest('https://registry-1.docker.io', 'library/postgres', '18', manifest, mediaType);
      pullable.push(`127.0.0.1:5000/red.team.shoal/docker.io/library/postgres@${digest}`);
      const actor = { id: 'dana', role: 'member', teams: [{ team: 'red', role: 'developer' }] } as const;
      const created = await mesh.settle(
        db.api.create('shop', { name: 'db', engine: 'postgres', ha: true }, { ...context, actor }),
      );
      expect([(await db.finished(created.operationId ?? '')).problem, patroni.replicas.length]).toEqual([undefined, 3]);
      const back = await mesh.run(1, { kind: 'database.convert', stack: 'shop', database: 'db', ha: false }, { actor });
      expect((await db.finished(back.operationId ?? '')).problem).toBeUndefined();
    },
    { ha: false },
  ),
);

it(
  'guards its parts, and keeps them until its data is deleted',
  withHaDatabase(async (db, patroni, mesh) => {
    const app = { stack: 'team', app: 'db', cluster: 'default' };
    const { platform } = mesh.host(1);
    const { spec } = platform.versions('team', 'db').find(({ number }) => number === 2) ?? expect.fail();
    const refusals: [Command, string][] = [
      [{ kind: 'app.scale', ...app, replicas: 2 }, 'exactly three'],
      [{ kind: 'app.deploy', ...app, image: 'postgres:17' }, 'manages its image'],
      [{ kind: 'app.deploy', ...app, spec: { ...spec, maxPerHost: 2 } }, 'manages its maxPerHost'],
      [{ kind: 'volume.update', stack: 'team', volume: 'db-data-1@1', standbyIntervalMs: 10_000 }, 'standby volume'],
      [{ kind: 'secret.set', stack: 'team', secret: 'db.database-replicas', fromVersion: 1 }, 'Shoal manages'],
    ];
    for (const [command, text] of refusals) await expect(mesh.run(1, command)).rejects.toThrow(text);
    const warningsOf = async (setting: string) => {
      const change = { resolvedImage: spec.image, spec: { ...spec, command: ['postgres', '-c', setting] } };
      return JSON.stringify(await mesh.settle(platform.plan({ kind: 'app.deploy', ...app, ...change }, context)));
    };
    expect(await warningsOf('max_connections=60')).toContain('cannot lower max_connections');
    expect(await warningsOf('max_connections=200')).not.toContain('cannot lower');
    await deployed(mesh, 1, {
      kind: 'app.deploy',
      ...app,
      resolvedImage: spec.image,
      spec: { ...spec, command: ['postgres', '-c', 'work_mem=8MB'] },
    });
    await deployed(mesh, 1, { kind: 'database.delete', ...onDb });
    await expect(db.create({ image: 'postgres:17-alpine' })).rejects.toThrow('is highly available');
    await db.create({});
    expect(patroni.replicas).toHaveLength(3);
    await deployed(mesh, 1, { kind: 'database.delete', ...onDb, volumes: true });
    expect(platform.volumes.list('team')).toEqual([]);
  }),
);

it(
  'replaces a replica whose host stays down, and drops the old one when it returns',
  withHaDatabase(
    async (db, patroni, mesh) => {
      const { primary = expect.fail(), sync = expect.fail() } = patroni.rolesOf();
      const dataSince = () => dataSinceOf(catalogViewOf(sync.host.services.catalog), 'team', 'db-data-1');
      const before = dataSince();
      cutPower(mesh, primary.host);
      await mesh.advance(540_000);
      expect(patroni.replicas).toHaveLength(2);
      expect(problemsOf(sync.host)).toContain('database.replica-missing');
      await mesh.until('a new replica', () => patroni.replicas.length === 3, 180_000);
      await boot(mesh, primary.host);
      await mesh.until('the removal of the old one', () => patroni.replicas.every(({ host }) => host !== primary.host));
      await mesh.advance(10_000);
      expect(new Set(patroni.replicas.map(({ host }) => host)).size).toBe(3);
      expect(problemsOf(sync.host)).not.toContain('database.replica-missing');
      // Otherwise a restore would report that the volume was reset.
      expect([await convert(db, false), dataSince()]).toEqual([undefined, before]);
    },
    { hosts: 4 },
  ),
);

it.each([
  [3, [0, 1]],
  [5, [0]],
  [5, [1]],
])(
  'replaces nothing when one replica is left of %i hosts (removed: %j), and gives up commits only when forced',
  (hosts, removed) =>
    withHaDatabase(
      async (_, patroni, mesh) => {
        const last = patroni.replicas.find(({ number }) => number === 2) ?? expect.fail();
        const lost = patroni.replicas.filter(({ number }) => number !== 2);
        last.files.set('rows', 'last');
        for (const { host } of lost) cutPower(mesh, host);
        await mesh.advance(40_000);
        for (const { host } of lost.filter(({ number }) => removed.includes(number)))
          await evict(mesh, last.host, host);
        await mesh.advance(30_000);
        expect(patroni.replicas).toHaveLength(1);
        expect(problemsOf(last.host)).toContain('database.writes-wait');
        const turnOff = async (force: boolean) =>
          mesh.finished(
            last.host.number,
            await begin(mesh, last.host.number, { kind: 'database.convert', ...onDb, ha: false, force }),
            300_000,
          );
        expect((await turnOff(false)).problem?.detail).toContain('--force');
        const forced = await turnOff(true);
        expect([forced.problem, JSON.stringify(forced)]).toEqual([undefined, expect.stringContaining('are missing')]);
        expect(last.host.platform.volumes.list('team')).toMatchObject([
          {
            name: 'db-data-1',
            hostId: last.host.id,
            oldCopies: [{ isSecondHistory: true }, { isSecondHistory: true }],
          },
        ]);
        expect(last.host.platform.databases.get('team', 'db')?.health).toBe('healthy');
      },
      { hosts },
    )(),
);

describe('with faults', { tags: 'long' }, () => {
  for (const ha of [true, false])
    atEveryStep('database-convert', {
      name: `turning high availability ${ha ? 'on' : 'off'}`,
      run: (play) =>
        withHaDatabase(
          (db, patroni, mesh) =>
            play(mesh, async () => {
              if (ha === (db.record?.ha !== undefined)) expect(await convert(db, !ha)).toBeUndefined();
              patroni.switchOver();
              const rows = String(mesh.clock.nowMs());
              for (const { files } of ha ? db.servers : patroni.replicas) files.set('rows', rows);
              return {
                start: (via) => begin(mesh, via, { kind: 'database.convert', ...onDb, ha }),
                check({ state, problem }) {
                  // The killed steward may be the server's host.
                  expect(problem?.code ?? 'cancelled').toMatch(
                    ha ? /cancelled|unplaceable|host-unreachable/ : 'cancelled',
                  );
                  const isReplicated = ha && state === 'succeeded';
                  expect(db.record?.ha !== undefined).toBe(isReplicated);
                  expect(db.servers.map(({ files }) => files.get('rows'))).toEqual(
                    Array(isReplicated ? 3 : 1).fill(rows),
                  );
                  if (!isReplicated) db.expectOnly('db-data-1');
                },
              };
            }),
          { hosts: 4 },
        )(),
    });
});
