import { describe, expect, it, vi } from 'vitest';
import { walArchiveOf } from '../../../../agent/data/backups/wal/core/chains.ts';
import { catalogViewOf } from '../../../../agent/foundation/catalog/catalog.ts';
import { pause } from '../../../../agent/foundation/lib/pause.ts';
import { backupRecords } from '../../../../agent/storage/archives/records.ts';
import { liveSecrets } from '../../../../agent/workloads/secrets/core/usage.ts';
import type { Command } from '../../../../protocol/schemas/commands.ts';
import type { FakePatroni } from '../../../framework/fake-patroni.ts';
import { begin, deployed } from '../../framework/agent-scenario.ts';
import { atEveryStep } from '../../framework/every-step.ts';
import { backUp, onRestored, signal } from '../backups/offsite-restore-scenario.ts';
import { restoresOf } from '../backups/restore/scenario.ts';
import { putTarget } from '../backups/scenario.ts';
import { withHaDatabase } from './ha-scenario.ts';
import { Databases, gzipped, onDb } from './scenario.ts';

function siteOf(db: Databases, patroni: FakePatroni) {
  const { mesh } = db;
  const primary = () => patroni.rolesOf().primary ?? expect.unreachable('there is no primary');
  const live = () => mesh.running[0] ?? expect.unreachable('no host runs');
  const site = {
    ...restoresOf(mesh, 'team', () => live().number),
    db,
    mesh,
    patroni,
    primary,
    live,
    volumesOf: (stack: string) =>
      live()
        .platform.volumes.list(stack)
        .map(({ name }) => name),
    /** Moves the primary away from the first replica, which then lags behind and never gets these rows. */
    async writeElsewhere(rows: string): Promise<void> {
      const { files } = primary();
      patroni.switchOver();
      await mesh.until('the new primary is recorded', () => db.record?.ha?.primary?.replica === primary().number);
      files.set = () => files;
      primary().files.set('rows', rows);
    },
    expectReplicas(rows: string): void {
      primary();
      expect(db.servers.map(({ files }) => files.get('rows'))).toEqual([rows, rows, rows]);
      expect(db.record).toMatchObject({ volume: 'db-data-1', ha: {} });
      expect(site.volumesOf('team')).toHaveLength(6);
    },
    /** Lists the rows of the servers that run the base image. */
    singles: () => db.servers.flatMap(({ image, files }) => (image === 'postgres:17' ? files.get('rows') : [])),
  };
  return site;
}

const withSite = (play: (site: ReturnType<typeof siteOf>) => Promise<void>) =>
  withHaDatabase((db, patroni) => play(siteOf(db, patroni)));

it(
  'backs up the primary as a single server, also while it is stopped, and forks that',
  withSite(async (site) => {
    site.primary().files.set('rows', 'old');
    await site.backUp();
    await site.writeElsewhere('newest');
    await site.restore({ as: 'now', at: 'now' });
    await deployed(site.mesh, 1, { kind: 'app.scale', stack: 'team', app: 'db', cluster: 'default', replicas: 0 });
    const id = await site.backUp();
    const records = catalogViewOf(site.live().services.catalog);
    expect(records.get(backupRecords.key('team', id))).toMatchObject({
      volumes: [{ name: 'db-data-1' }],
      leftOut: [],
      failed: [],
      images: [],
    });
    expect(await site.noticesOf({ as: 'old' })).not.toMatch(/etcd|@|replicas/);
    expect(await site.noticesOf()).not.toContain('was reset');
    await site.restore({ as: 'old' });
    expect(site.singles()).toEqual(['newest', 'newest']);
    for (const fork of ['now', 'old']) {
      expect(site.volumesOf(fork)).toEqual(['db-data-1']);
      expect(liveSecrets(records, fork).map(({ name }) => name)).toEqual(['db.database-password']);
    }
  }),
);

it.for(['hands over', 'loses its host'])('copies again if the primary %s during a backup', (fault) =>
  withSite(async ({ mesh, patroni, primary, ...site }) => {
    const { host, files } = primary();
    const archive = host.volumeFiles.archive.bind(host.volumeFiles);
    vi.spyOn(host.volumeFiles, 'archive').mockImplementationOnce(async function* (name, aborted) {
      if (fault === 'hands over') patroni.switchOver();
      else mesh.kill(host.number);
      files.set('rows', 'half rewound').set = () => files;
      primary().files.set('rows', 'newest');
      await pause(mesh.clock, 5_000, aborted);
      yield* archive(name, aborted);
    });
    const team = restoresOf(mesh, 'team', () => (host.number % 3) + 1);
    expect(
      await team.problemOf(await begin(mesh, (host.number % 3) + 1, { kind: 'backup.create', stack: 'team' })),
    ).toBeUndefined();
    await mesh.advance(500);
    await team.restore({ as: 'copy' });
    expect(site.singles()).toEqual(['newest']);
  })(),
);

it.for([{}, { only: ['db'] }])('restores into a new cluster, and undoes that from the last primary: %o', (request) =>
  withSite(async (site) => {
    site.primary().files.set('rows', 'old');
    await site.backUp();
    const backedUpMs = site.mesh.clock.nowMs();
    await site.writeElsewhere('newest');
    const archive = () => walArchiveOf(catalogViewOf(site.live().services.catalog), { stack: 'team', name: 'db' });
    const isArchived = () => (archive().chains.at(-1)?.end.completeMs ?? 0) > backedUpMs;
    await site.mesh.until('archived log that is newer than the backup', isArchived, 600_000);
    const before = site.patroni.replicas.map(({ files }) => files);
    expect(await site.noticesOf(request)).toMatch(
      /^The log archive of team.db reaches[^\n]*\nDatabase team.db starts on the restored data[^\n]*lists the new range\.$/,
    );
    expect(await site.noticesOf({ into: { stack: 'team', name: 'db-data-1@1' } })).toContain('belongs to one replica');
    const undo = await site.restore(request);
    site.expectReplicas('old');
    expect(site.patroni.replicas.filter(({ files }) => before.includes(files))).toEqual([]);
    await site.restore(undo);
    site.expectReplicas('newest');
  })(),
);

it(
  'restores without a third host, and fails with the command to convert again',
  withSite(async (site) => {
    const { host } = site.primary();
    await site.writeElsewhere('old');
    site.mesh.kill(host.number);
    await site.mesh.advance(60_000);
    await site.backUp();
    site.primary().files.set('rows', 'new');
    expect(await site.problemOf(await site.start())).toMatch(/without synchronous replication.*shoal db ha team.db/s);
    expect(site.singles()).toEqual(['old']);
    await site.mesh.restart(host.number);
    await site.mesh.until('the old replica is gone', () => site.db.servers.length === 1, 120_000);
    expect([site.singles(), site.volumesOf('team')]).toEqual([['old'], ['db-data-1']]);
  }),
);

it(
  'stays highly available through imports and upgrades, also failed ones',
  withSite(async ({ db, ...site }) => {
    await site.writeElsewhere('old');
    const engineIds = () => site.patroni.replicas.map(({ engineId }) => engineId);
    const before = engineIds();
    expect((await db.finished(await db.import(gzipped('bad')))).state).toBe('failed');
    expect(engineIds()).toEqual(before);
    db.isDumpFailing = true;
    expect((await db.finished(await db.upgrade())).state).toBe('failed');
    site.expectReplicas('old');
    db.isDumpFailing = false;
    expect((await db.finished(await db.upgrade())).problem).toBeUndefined();
    site.expectReplicas('old');
    expect((await db.finished(await db.import(gzipped('new')))).problem).toBeUndefined();
    site.expectReplicas('new');
    expect(db.record).toMatchObject({
      image: 'postgres:18',
      oldCopies: [{ image: 'postgres:17' }, { image: 'postgres:18' }],
    });
  }),
);

it(
  'survives a rename and the bin, and comes back as a single server after a purge',
  withSite(async ({ mesh, ...site }) => {
    const run = async (command: Command) => expect(await site.problemOf(await begin(mesh, 1, command))).toBeUndefined();
    site.primary().files.set('rows', 'old');
    await site.backUp();
    await run({ kind: 'stack.rename', stack: 'team', name: 'other' });
    await run({ kind: 'stack.rename', stack: 'other', name: 'team' });
    site.expectReplicas('old');
    await run({ kind: 'stack.delete', stack: 'team', toBin: true, others: 'remove' });
    await site.restore();
    site.expectReplicas('old');
    await run({ kind: 'stack.delete', stack: 'team', volumes: true, others: 'remove' });
    expect(site.volumesOf('team')).toEqual([]);
    expect(await site.noticesOf()).toContain('comes back as a single server');
    await site.restore();
    expect([site.singles(), site.volumesOf('team')]).toEqual([['old'], ['db-data-1']]);
    await run({ kind: 'database.convert', ...onDb, ha: true });
    site.expectReplicas('old');
  }),
);

it(
  'runs as a single server in a mesh that is restored on one host',
  withSite(async (site) => {
    await putTarget(site.mesh, site.live());
    await site.writeElsewhere('newest');
    await backUp(site.mesh);
    await onRestored(site.mesh, { localImages: ['postgres:17'] }, async (mesh) => {
      const db = new Databases(mesh);
      await mesh.until(
        'the server is healthy',
        () => mesh.host(1).platform.databases.get('team', 'db')?.health === 'healthy',
        120_000,
      );
      expect([db.servers.length, db.rows]).toEqual([1, 'newest']);
      const { notes, unfinished } = await mesh.settle(mesh.host(1).platform.restoreReport(signal));
      expect(notes.map(({ detail }) => detail).join()).toContain('shoal db ha team/db');
      expect(unfinished).toEqual([]);
    });
  }),
);

describe.for(['restore', 'database-upgrade'] as const)('%s', { tags: 'long', timeout: 900_000 }, (kind) => {
  atEveryStep(kind, {
    name: `${kind} of a highly available database`,
    run: (play) =>
      withSite(({ db, mesh, ...site }) =>
        play(mesh, async () => {
          await deployed(mesh, 1, { kind: 'database.delete', ...onDb, volumes: true });
          await mesh.advance(500);
          await db.create({ version: '17', ha: true });
          site.primary().files.set('rows', 'old');
          const request = kind === 'restore' ? { backup: await site.backUp() } : {};
          site.primary().files.set('rows', 'new');
          // The fake replicates only when it is asked for the roles, but a commit waits for the standbys.
          site.expectReplicas('new');
          return {
            start: (via) => (kind === 'restore' ? restoresOf(mesh, 'team', () => via).start(request) : db.upgrade()),
            async check({ isCommitted, problem }) {
              const rows = kind === 'restore' && isCommitted ? 'old' : 'new';
              const count = problem?.detail.includes('without synchronous replication') ? 1 : 3;
              await mesh.until('its servers run', () => db.servers.length === count, 120_000);
              if (count === 3) site.expectReplicas(rows);
              else expect(db.rows).toBe(rows);
            },
          };
        }),
      )(),
  });
});
