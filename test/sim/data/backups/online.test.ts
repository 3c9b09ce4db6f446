import { expect, it, vi } from 'vitest';
import { pause } from '../../../../agent/foundation/lib/pause.ts';
import { backupIdOf } from '../../../../protocol/ids.ts';
import type { VersionSpec } from '../../../../protocol/schemas/workloads/version.ts';
import type { MemoryHost } from '../../../framework/memory-host.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { begin, deployed, deployOf, onMesh } from '../../framework/agent-scenario.ts';
import { context, Databases, withDatabase } from '../databases/scenario.ts';
import { restoresOf } from './restore/scenario.ts';
import { backupsAt, putTarget } from './scenario.ts';
import { HOUR_MS, scheduleOn } from './schedule-scenario.ts';
import { download } from './transfer-scenario.ts';

const only = ['db'];
const take = { kind: 'backup.create', stack: 'team' } as const;

/** Returns the host, the container and the files of the app whose volume has this in its name. */
function appOn({ hosts }: MemoryMesh, volume: string) {
  const [found] = hosts.flatMap((host) =>
    host.engine.containers.flatMap((container) => {
      const name = Object.values(container.volumes ?? {}).find((each) => each.includes(volume));
      const files = host.engine.volumes.get(name ?? '')?.files;
      return files && container.state !== 'exited' ? { host, container, files } : [];
    }),
  );
  return found ?? expect.fail(`nothing mounts ${volume}`);
}

/** Makes the next bases on a host take 5 s, and calls `meanwhile` when their files have been read. */
function slowBases(mesh: MemoryMesh, { volumeFiles }: MemoryHost, meanwhile = () => {}): void {
  const archive = volumeFiles.archive.bind(volumeFiles);
  vi.spyOn(volumeFiles, 'archive').mockImplementation(async function* (volume, signal) {
    yield* archive(volume, signal);
    if (!volume.includes('db-data')) return;
    meanwhile();
    await pause(mesh.clock, 5_000, signal);
  });
}

const manualBackups = (mesh: MemoryMesh) =>
  backupsAt(mesh.host(1), { stack: 'team' }).filter(({ cause }) => cause === 'manual');

it.each([
  ['one host', 'h1', 'h1'],
  ['two members', 'h1', 'h2'],
  ['a member and a worker', 'h1', 'h3'],
  ['a worker and a member', 'h3', 'h2'],
])('does not pause a database, and gives it the instant of the other volumes, on %s', (_, dbHost, webHost) =>
  onMesh({ hosts: 3, workers: [3], latencyMs: 20, localImages: ['postgres:17', 'nginx'] }, async (mesh) => {
    const on = (host: string): Pick<VersionSpec, 'constraints' | 'allowWorkers'> => ({
      allowWorkers: true,
      constraints: [{ label: 'host', op: '==', values: [host] }],
    });
    const db = new Databases(mesh);
    vi.spyOn(db, 'other', 'get').mockReturnValue(1);
    await mesh.run(1, { kind: 'cluster.put', cluster: 'edge', selector: on('h3').constraints ?? [] });
    await mesh.run(1, { kind: 'host.set', hostId: mesh.host(3).id, labels: { 'worker-cluster': 'edge' } });
    await mesh.advance(1_000);
    await db.create({
      version: '17',
      constraints: on(dbHost).constraints ?? [],
      ...(dbHost === 'h3' && { cluster: 'edge' }),
    });
    await deployed(mesh, 1, deployOf('web', 1, { ...on(webHost), volumes: [{ name: 'uploads', target: '/data' }] }));
    const server = appOn(mesh, 'db-data');
    const web = appOn(mesh, 'uploads');
    slowBases(mesh, server.host);
    web.host.volumeFiles.cloneMs.final = 10;
    const seen = new Set<string>();
    let count = 0;
    const stop = mesh.clock.every(5, () => {
      const { state } = appOn(mesh, 'uploads').container;
      seen.add(`db ${appOn(mesh, 'db-data').container.state}`).add(`web ${state}`);
      if (state !== 'running') return;
      count++;
      web.files.set('rows', `${count}`);
      server.files.set('rows', `${count}`);
    });
    const team = restoresOf(mesh, 'team');
    const backup = await team.backUp();
    stop();
    expect([...seen].sort()).toEqual(['db running', 'web paused', 'web running']);
    expect(manualBackups(mesh)[0]?.volumes.map(({ isSeparate }) => isSeparate)).toEqual([undefined, undefined]);

    await team.restore({ backup, only: ['db', 'team/uploads'] });
    const rows = appOn(mesh, 'db-data').files.get('rows');
    expect(appOn(mesh, 'uploads').files.get('rows')).toBe(rows);
    expect(Number(rows)).toBeGreaterThan(1_000);
    expect(Number(rows)).toBeLessThan(count);
  }),
);

it('restores from a download, and after its log archive has expired', () =>
  onMesh({ hosts: 1, localImages: ['postgres:17'] }, async (mesh) => {
    const db = new Databases(mesh);
    await db.create();
    await mesh.advance(10_000);
    const { host, files } = appOn(mesh, 'db-data');
    slowBases(mesh, host, () => files.set('rows', 'only in the log'));
    const team = restoresOf(mesh, 'team');
    const backup = await team.backUp();
    vi.restoreAllMocks();
    const file = await download(mesh, { stack: 'team', id: backup });
    await mesh.run(1, { kind: 'backup.schedule', stack: 'team', isEnabled: false });
    await scheduleOn(mesh).sleep(8 * 24 * HOUR_MS);
    expect(db.record?.recovery?.ranges).toEqual([]);

    const { backupTransfers } = host.platform;
    const uploaded = await mesh.settle(
      backupTransfers.upload({ stack: 'team' }, ReadableStream.from([file]), context.actor, context.signal),
    );
    for (const id of [backup, uploaded]) {
      appOn(mesh, 'db-data').files.set('rows', 'later');
      await team.restore({ only, backup: id });
      expect(db.rows).toBe('only in the log');
    }
  }));

it(
  'does not list a base that was cut short, and tries once more',
  withDatabase(async (db, mesh) => {
    await mesh.advance(10_000);
    const { host, files } = appOn(mesh, 'db-data');
    let failuresLeft = 3;
    slowBases(mesh, host, () => failuresLeft-- > 0 && files.set('end-base', ''));
    const team = restoresOf(mesh, 'team');
    expect(await team.problemOf(await begin(mesh, 1, take))).toContain('was cut short');
    expect(manualBackups(mesh)).toEqual([]);
    await team.backUp();
    expect([failuresLeft, db.servers.length]).toEqual([-1, 1]);
  }),
);

it(
  'keeps the base in the mesh if a target fails meanwhile',
  withDatabase(async (db, mesh) => {
    await putTarget(mesh, mesh.host(1));
    await mesh.advance(10_000);
    const { host, files } = appOn(mesh, 'db-data');
    slowBases(mesh, host, () => {
      files.set('rows', 'one');
      mesh.backupServer.fault = 'down';
    });
    const team = restoresOf(mesh, 'team');
    const id = await begin(mesh, 1, { ...take, places: ['main', 'mesh'] });
    expect(await team.problemOf(id)).toContain('main');
    files.set('rows', 'two');
    await team.restore({ only, backup: backupIdOf(id) });
    expect(db.rows).toBe('one');
  }),
);

it(
  'says why it pauses a server that cannot be backed up online',
  withDatabase(async (_, mesh) => {
    appOn(mesh, 'db-data').files.set('obstacle', 'wal-level');
    const operation = await mesh.finished(1, await begin(mesh, 1, take));
    expect(operation.state).toBe('succeeded');
    expect(JSON.stringify(operation)).toContain('The server has wal_level=minimal');
  }),
);

it(
  'waits for a server that is not healthy yet, instead of pausing it',
  withDatabase(async (db, mesh) => {
    const { host, container } = appOn(mesh, 'db-data');
    const paused = vi.spyOn(host.engine, 'pause');
    const stopFailing = mesh.clock.every(1, () => host.engine.setHealth(container.engineId, 'unhealthy'));
    await mesh.until('the failed check', () => !mesh.host(1).platform.containers({ stack: 'team' })[0]?.ready);
    mesh.clock.after(3_000, stopFailing);
    const { state } = await db.finished(await begin(mesh, 1, take));
    expect([state, paused.mock.calls]).toEqual(['succeeded', []]);
  }),
);
