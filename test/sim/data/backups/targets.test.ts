import { expect, it, vi } from 'vitest';
import { paths, tagsOf } from '../../../../agent/data/backups/places/restic/layout.ts';
import { targetStateOf } from '../../../../agent/data/backups/targets/core/target-state.ts';
import { ShoalError } from '../../../../protocol/errors.ts';
import { verbatim } from '../../../../protocol/messages/message.ts';
import { webhookChannel } from '../../../framework/put-command.ts';
import { begin, seeds } from '../../framework/agent-scenario.ts';
import { atEveryStep } from '../../framework/every-step.ts';
import { listFor } from '../../health/problems/list-problems.ts';
import { context } from '../../stacks/deploys/stack-scenario.ts';
import { onlyReplica, powerOff } from '../../storage/volumes/scenario.ts';
import { type BackupSite, backUp, putTarget, repository, withTarget } from './scenario.ts';
import { scheduleOn } from './schedule-scenario.ts';

const HOUR_MS = 3_600_000;

it('backs up a stack within one pause on its schedule, and then checks and prunes', () =>
  withTarget(async (site) => {
    const { mesh, first, second, stored } = site;
    let row = 0;
    const stop = mesh.clock.every(7, () => {
      const replicas = mesh.hosts.flatMap(({ engine }) => engine.containers);
      if (replicas.every(({ state }) => state === 'running')) site.write(String(row++));
    });
    second.restic.hostPaths.set('/srv', new Map([['file', 'text']]));
    await site.schedule({
      schedule: { expression: '* * * * *' },
      hostPaths: [{ hostName: second.name, path: '/srv' }],
    });
    await mesh.until('a backup and its maintenance', () => stored.prunes === 1, 90_000);
    stop();
    expect(await site.rows()).toEqual([expect.stringMatching(/^one=(\d+) two=\1$/)]);
    const [manifest = expect.unreachable()] = await site.manifests();
    expect(manifest.mesh).toMatchObject({ failed: [], hostPaths: [{ path: '/srv', sizeBytes: 4 }] });
    expect(manifest.stacks.flatMap(({ volumes }) => volumes).some(({ isSeparate }) => isSeparate)).toBe(false);
    const contents = [...stored.snapshots.values()];
    expect(contents.map(({ path }) => path).sort()).toEqual([
      '/catalog.shoal',
      `/hosts/${second.name}/srv`,
      '/manifest.json',
      '/volumes/shop/one',
      '/volumes/shop/two',
    ]);
    const archive = new TextDecoder().decode(
      contents.find(({ path }) => path === paths.catalog)?.content as Uint8Array,
    );
    expect(archive).toContain('apps/shop/db');
    expect(archive).not.toMatch(/the-secret-key|a long passphrase/);
    await site.idle();
    expect(targetStateOf(first.platform.resources.view, 'main').check).toMatchObject({ failures: 0 });
    expect(mesh.hosts.flatMap(({ engine }) => [...engine.volumes.keys()])).toHaveLength(2);
  }));

it('keeps the rest when a host dies, deletes only its own snapshots, and outlasts the lock', () =>
  withTarget(async (site) => {
    const { mesh, second, stored } = site;
    const foreign = { time: '2020-01-01T00:00:00.000Z', path: '/volumes/shop/one', content: new Map() };
    for (const [id, tags] of [
      ['user', []],
      ['other', ['mesh=other', 'backup=x']],
    ] as const)
      stored.snapshots.set(id, { ...foreign, id, tags });
    await site.run();
    site.write('b');
    await site.run();
    site.write('c');
    second.restic.transferMs = 60_000;
    const id = await site.start();
    await mesh.advance(10_000);
    powerOff(mesh, second);
    expect(await site.ended(id)).toMatch(/is partial.*shop\/two.*did not respond/);
    await mesh.run(site.first.number, { kind: 'backup.delete', backup: site.list().at(-1)?.id ?? '' });
    await site.idle();
    expect(await site.run('prune')).toContain('has locked');
    expect(site.problems()).toEqual([]);
    expect(stored.locks.size).toBe(1);
    for (const lock of stored.locks) lock.abandonedAtMs = mesh.clock.nowMs() - HOUR_MS;
    expect(await site.run('prune')).toBeUndefined();
    expect(await site.rows()).toEqual(['one=c', 'one=b two=b']);
    expect([...stored.snapshots.values()].filter(({ path }) => path.startsWith('/volumes'))).toHaveLength(5);
    expect(site.list().map(({ state }) => state)).toEqual(['partial', 'complete']);
  }));

it.for(['steward', 'second'].flatMap((role) => seeds(2).map((seed) => ({ role, seed }))))(
  'completes a backup although the agent of the $role host is killed (seed $seed)',
  ({ role, seed }) =>
    withTarget(async (site) => {
      const { mesh } = site;
      for (const { restic } of mesh.hosts) restic.transferMs = 2_000;
      const id = await site.start();
      await mesh.advance(mesh.clock.random() * 9_000);
      mesh.kill(role === 'steward' ? site.steward.number : site.second.number);
      if (role === 'second') await mesh.restart(site.second.number);
      expect(await site.ended(id)).toBeUndefined();
      expect(await site.rows()).toEqual(['one=a two=a']);
    }, seed),
);

it('reports a target that is down, full, refuses the keys or is damaged, until that is fixed', () =>
  withTarget(async (site) => {
    const { mesh, first, stored } = site;
    const server = mesh.backupServer;
    server.fault = 'down';
    expect(await site.run()).toContain('cannot be reached');
    server.fault = 'full';
    expect(await site.run()).toContain('cannot store more data');
    server.fault = undefined;
    server.acceptedKey = 'rotated';
    expect(await site.run()).toContain('Check the keys');
    await expect(
      putTarget(mesh, first, { secretAccessKey: 'rotated', passphrase: 'wrong', isPassphraseStored: true }),
    ).rejects.toThrow('passphrase does not open');
    await putTarget(mesh, first, { secretAccessKey: 'rotated' });
    expect(await site.run()).toBeUndefined();
    expect(site.problems()).toEqual([]);

    const { prunes } = stored;
    server.fault = 'damaged';
    await site.schedule();
    await site.reported('backup.damaged');
    await expect(site.start('prune')).rejects.toThrow('is damaged');
    expect(stored.prunes).toBe(prunes);
    server.fault = undefined;
    await site.run('check');
    await site.idle();
    expect([site.problems(), stored.prunes]).toEqual([[], prunes + 1]);
  }));

it.for(['backup', 'check'] as const)('lists a dead target as one problem, until a %s succeeds there', (work) =>
  withTarget(async (site) => {
    const { mesh, first, stored } = site;
    const listed = async () =>
      (await listFor(mesh, undefined, first.number))
        .filter(({ kind }) => /^(backup|maintenance)\./.test(kind))
        .map(({ kind, effects }) => [kind, ...effects.map((effect) => effect.kind).sort()]);
    await site.run();
    await site.schedule();
    await site.idle();
    const sent = new Set<string>();
    mesh.postWebhook = async (_url, body) => {
      for (const { kind } of JSON.parse(body).incidents) sent.add(kind);
    };
    await mesh.run(first.number, webhookChannel(first.platform, 'https://hooks.test/'));
    mesh.backupServer.fault = 'down';
    await site.run({ stack: 'shop' });
    expect(await listed()).toEqual([['backup.unreachable', 'maintenance.failed']]);

    const expression = `${new Date(mesh.clock.nowMs() + 70_000).getUTCMinutes()} * * * *`;
    await mesh.run(first.number, {
      kind: 'backup.schedule',
      stack: 'shop',
      places: ['main'],
      schedule: { expression },
    });
    await mesh.advance(80_000);
    for (const each of ['check', 'prune'] as const) await site.run(each);
    expect(await listed()).toEqual([['backup.unreachable', 'backup.overdue', 'maintenance.failed']]);
    expect([...sent]).toEqual(['backup.unreachable']);

    const { prunes } = stored;
    mesh.backupServer.fault = undefined;
    await site.run(work === 'backup' ? { stack: 'shop' } : work);
    expect(site.problems()).toEqual([]);
    await mesh.until('the prune that has failed', () => stored.prunes > prunes, 30_000);
    await mesh.until('the overdue backup', () => scheduleOn(mesh).problems().length === 0, 60_000);
  }),
);

it('backs up the other volumes when one fails, and follows the settings of each', () =>
  withTarget(async (site) => {
    const { mesh, second } = site;
    const clone = vi.spyOn(second.volumeFiles, 'clone');
    clone.mockRejectedValue(new ShoalError('not-ready', verbatim('the helper broke')));
    expect(await site.run()).toMatch(/shop\/two.*the helper broke/);
    expect((await site.manifests())[0]?.stacks[0]?.volumes).toMatchObject([{ name: 'one', isSeparate: true }]);
    clone.mockRestore();
    const upload = second.restic.backUp.bind(second.restic);
    vi.spyOn(second.restic, 'backUp').mockImplementationOnce((target, request, signal) => {
      request.onProgress?.(2 ** 40);
      return upload(target, request, signal);
    });
    // restic would read the holes of its sparse files.
    expect(await site.run()).toBeUndefined();
    expect([...site.stored.snapshots.values()].map(({ path }) => path)).toContain('/shop.two.tar');
    const settings = { kind: 'volume.update', stack: 'shop' } as const;
    await mesh.run(1, { ...settings, volume: 'one', backupMode: 'stop' });
    await mesh.run(1, { ...settings, volume: 'two', backupCommand: ['false'] });
    const startedAt = (app: string) => {
      const { host, engineId } = onlyReplica(mesh, app);
      return host.engine.containers.find((each) => each.engineId === engineId)?.startedAt;
    };
    const before = ['db', 'files'].map(startedAt);
    expect(await site.run()).toContain('exit code 1');
    expect((await site.rows())[0]).toBe('one=a two=a');
    expect(['db', 'files'].map((app, index) => startedAt(app) === before[index])).toEqual([false, true]);
  }));

it('waits for a lock, can be cancelled, and prunes neither without a majority nor an append-only target', () =>
  withTarget(async (site) => {
    const { mesh, first, second, steward, stored } = site;
    const lock = { isExclusive: true };
    stored.locks.add(lock);
    const id = await site.start();
    await mesh.advance(1_000);
    expect(first.platform.operation(id)?.waiting?.detail).toContain('has locked');
    stored.locks.delete(lock);
    expect(await site.ended(id)).toBeUndefined();

    second.restic.transferMs = 60_000;
    await site.start();
    await mesh.advance(10_000);
    const running = first.platform.operations().find(({ state }) => state === 'running') ?? expect.unreachable();
    await expect(site.start('prune')).rejects.toThrow(running.id);
    await mesh.cancel(1, running.id);
    await site.idle();
    expect([stored.locks.size, site.problems(), await site.rows()]).toEqual([0, [], ['one=a two=a']]);

    mesh.backupServer.fault = 'append-only';
    await expect(putTarget(mesh, first, {})).rejects.toThrow('make the target append-only');
    await putTarget(mesh, first, { isAppendOnly: true });
    await site.schedule();
    await site.idle();
    await expect(site.start('prune')).rejects.toThrow('append-only');
    await expect(mesh.run(1, { kind: 'backup.delete', backup: site.list()[0]?.id ?? '' })).rejects.toThrow(
      'append-only',
    );
    const { prunes } = stored;

    mesh.backupServer.fault = undefined;
    mesh.partition([first.number], [second.number, steward.number]);
    for (const { number } of [second, steward]) mesh.kill(number);
    await mesh.advance(40_000);
    await putTarget(mesh, first, { isAppendOnly: false });
    expect(await site.run('prune')).toContain('most hosts');
    expect(stored.prunes).toBe(prunes);
  }));

/** Stores a changed copy of the latest manifest. */
async function addManifest({ mesh, first, manifests }: BackupSite, change: (json: string) => string): Promise<void> {
  const json = change(JSON.stringify((await mesh.settle(manifests()))[0]));
  const { id: backupId, meshId } = JSON.parse(json).stacks[0];
  const request = {
    source: { chunks: ReadableStream.from([Buffer.from(json)]) },
    path: paths.manifest,
    tags: tagsOf({ meshId, backupId }),
  };
  await mesh.settle(first.restic.backUp(repository, request, context.signal));
}

it('cancels the prune of a target that is deleted', () =>
  withTarget(async ({ mesh }) => {
    for (const { restic } of mesh.hosts)
      vi.spyOn(restic, 'open').mockImplementation(
        (_repository, _isWriting, signal) =>
          new Promise((_resolve, reject) => signal.addEventListener('abort', () => reject(signal.reason))),
      );
    const id = await begin(mesh, 1, { kind: 'backup-target.maintain', target: 'main', work: 'prune' });
    await mesh.run(1, { kind: 'backup-target.delete', name: 'main' });
    expect(await mesh.finished(1, id)).toMatchObject({ state: 'superseded' });
  }));

it('lists the backups of a repository again, except deleted ones, and keeps those of other meshes apart', () =>
  withTarget(async (site) => {
    const { mesh, first, stored } = site;
    const listed = () => site.list({ stack: 'shop' }).map(({ id, places }) => [id, ...places]);
    const ofMesh = await backUp(mesh, { places: ['main'] });
    const ofStack = await backUp(mesh, { stack: 'shop', places: ['mesh', 'main'] });
    const foreign = `bk_${'0'.repeat(26)}`;
    await addManifest(site, (json) =>
      json.replaceAll(ofStack, foreign).replace(/"(meshId|lineage)":"\w+"/g, '"$1":"other"'),
    );
    const before = listed();
    await mesh.run(1, { kind: 'backup-target.delete', name: 'main' });
    await site.idle();
    expect(listed()).toEqual([[ofStack, 'mesh']]);
    await putTarget(mesh, first);
    await site.idle();
    expect(listed()).toEqual(before);
    expect(site.list({ id: foreign })).toMatchObject([{ isOfOtherMesh: true }]);
    await expect(mesh.run(1, { kind: 'backup.delete', stack: 'shop', backup: foreign })).rejects.toThrow(
      'Another mesh',
    );

    // The next daily prune is then far away.
    await site.run('prune');
    await expect(mesh.run(1, { kind: 'backup.delete', stack: 'shop', backup: ofMesh })).rejects.toThrow('whole mesh');
    await mesh.run(1, { kind: 'backup.delete', backup: ofMesh });
    await putTarget(mesh, first, { region: 'new' });
    await site.idle();
    expect([listed(), stored.snapshots.size]).toEqual([[[ofStack, 'mesh', 'main']], 9]);
    await site.run('prune');
    expect(stored.snapshots.size).toBe(5);

    // restic does not list a manifest that it cannot load.
    for (const { id, path } of stored.snapshots.values()) if (path === paths.manifest) stored.snapshots.delete(id);
    await site.run('prune');
    expect(site.list()).toMatchObject([{ id: ofStack, places: ['mesh', 'main'] }]);
  }));

it('refuses a new target with backups of an unknown format, and leaves it unchanged', () =>
  withTarget(async (site) => {
    await site.run();
    // Of two manifests of one backup, the later one counts.
    await addManifest(site, (json) => JSON.stringify({ ...JSON.parse(json), version: 1 }));
    const before = [...site.stored.snapshots.keys()];
    const opened = site.first.platform.targets.open({ ...repository, isPassphraseStored: true }, true, context.signal);
    await expect(site.mesh.settle(opened)).rejects.toThrow('has a data format that');
    expect([...site.stored.snapshots.keys()]).toEqual(before);
  }));

for (const [kind, work] of [
  ['backup-prune', 'prune'],
  ['backup-check', 'check'],
] as const)
  atEveryStep(kind, {
    run: (play) =>
      withTarget(async (site) => {
        const { mesh, stored } = site;
        await site.run();
        await site.run('prune');
        // The lock of a killed restic would last for half an hour.
        mesh.clock.every(500, () => {
          for (const lock of stored.locks) if (lock.abandonedAtMs) lock.abandonedAtMs -= HOUR_MS;
        });
        await play(mesh, async () => {
          if (work === 'prune')
            await mesh.run(1, { kind: 'backup.delete', backup: await backUp(mesh, { places: ['main'] }) });
          return {
            start: () => site.start(work),
            async check({ state }) {
              expect([state === 'failed', site.list().length, site.problems()]).toEqual([false, 1, []]);
              expect(new Set(await site.rows())).toEqual(new Set(['one=a two=a']));
              if (state === 'succeeded') expect(stored.snapshots.size).toBe(4);
            },
          };
        });
      }),
  });

it('schedules no host path of a removed host, whose name a later host can have', () =>
  withTarget(async ({ mesh, first, second, schedule }) => {
    await mesh.run(first.number, { kind: 'host.remove', hostId: second.id, force: true });
    await expect(schedule({ hostPaths: [{ hostName: second.name, path: '/srv' }] })).rejects.toThrow(second.name);
  }));
