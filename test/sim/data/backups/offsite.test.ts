import { expect, it, onTestFinished, vi } from 'vitest';
import { stateOf } from '../../../../agent/data/backups/offsite/core/schedule.ts';
import { readCatalog } from '../../../../agent/data/backups/offsite/manifests.ts';
import { readBackup } from '../../../../agent/data/backups/read-backup.ts';
import { backupLimits } from '../../../../protocol/schemas/data/offsite-backup.ts';
import { seeds } from '../../framework/agent-scenario.ts';
import { context } from '../../stacks/deploys/stack-scenario.ts';
import { onlyReplica, powerOff } from '../../storage/volumes/scenario.ts';
import { putTarget, repository, withTarget } from './offsite-scenario.ts';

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
    await site.schedule({ schedule: '* * * * *', hostPaths: [`${second.name}:/srv`] });
    await mesh.until('a backup and its maintenance', () => stored.prunes === 1, 90_000);
    stop();
    expect(await site.rows()).toEqual([expect.stringMatching(/^one=(\d+) two=\1$/)]);
    const [manifest = expect.unreachable()] = await site.manifests();
    expect(manifest).toMatchObject({ failed: [], hostPaths: [{ path: '/srv', sizeBytes: 4 }] });
    expect(manifest.volumes.some(({ isSeparate }) => isSeparate)).toBe(false);
    const { records } = await readBackup(readCatalog(first.restic, repository, manifest, context.signal));
    expect(records.map(({ key }) => key)).toContain('apps/shop/db');
    expect(JSON.stringify(records)).not.toMatch(/the-secret-key|a long passphrase/);
    await site.idle();
    expect(stateOf(first.platform.resources.view, 'main')['backup-check']).toMatchObject({ failures: 0 });
    expect(mesh.hosts.flatMap(({ engine }) => [...engine.volumes.keys()])).toHaveLength(2);
  }));

it('keeps the last good backup of a dead host, deletes only its own snapshots, and outlasts the lock', () =>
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
    await site.reported('backup.partial');
    await site.schedule();
    await site.idle();
    expect(await site.run('backup-prune')).toContain('has locked');
    expect(site.problems()).toEqual(['backup.partial']);
    expect(stored.locks.size).toBe(1);
    for (const lock of stored.locks) lock.abandonedAtMs = mesh.clock.nowMs() - HOUR_MS;
    expect(await site.run('backup-prune')).toBeUndefined();
    expect(await site.rows()).toEqual(['one=c', 'one=b two=b']);
    expect([...stored.snapshots.values()].filter(({ path }) => path.startsWith('/volumes'))).toHaveLength(5);
    expect(site.first.platform.offsite.backups({}).map(({ state }) => state)).toEqual(['partial', 'complete']);
  }));

it('reads a volume whose copy does not fit only as its snapshot schedule allows', () =>
  withTarget(async (site) => {
    const { mesh, second } = site;
    const yearly = {
      kind: 'snapshot.schedule',
      stack: 'shop',
      volume: 'two',
      schedule: { expression: '@yearly' },
      keep: 1,
    } as const;
    second.volumeFiles.freeBytes = 0;
    expect(await site.run()).toMatch(/is partial.*shop\/two.*--schedule EXPRESSION --stop/);
    await mesh.run(1, { ...yearly, live: true });
    site.write('b');
    expect(await site.run()).toBeUndefined();
    expect(second.engine.calls.get('stop')).toBeUndefined();
    await mesh.run(1, { ...yearly, stop: true });
    site.write('c');
    expect(await site.run()).toBeUndefined();
    expect(second.engine.calls.get('stop')).toBe(1);
    expect(second.engine.containers.map(({ state }) => state)).toEqual(['running']);
    expect(await site.rows()).toEqual(['one=c two=c', 'one=b two=b', 'one=a']);
  }));

it('also prunes the backups that are too old to be listed', () =>
  withTarget(async (site) => {
    const limit = vi.spyOn<{ listed: number }, 'listed'>(backupLimits, 'listed', 'get').mockReturnValue(2);
    onTestFinished(() => limit.mockRestore());
    for (const row of 'abcd') {
      site.write(row);
      await site.run();
    }
    await site.schedule();
    await site.idle();
    expect(await site.rows()).toEqual(['one=d two=d']);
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

it('reports a stale backup while an earlier one hangs', { tags: 'long' }, () =>
  withTarget(async (site) => {
    const { mesh } = site;
    mesh.checksInvariants = false;
    for (const { restic } of mesh.hosts) restic.transferMs = 3 * HOUR_MS;
    await site.schedule({ schedule: '* * * * *' });
    await mesh.advance(HOUR_MS);
    expect(site.problems()).toEqual([]);
    await mesh.advance(120_000);
    await site.reported('backup.missed');
  }),
);

it('reports a target that is down, full, refuses the keys or is damaged, until that is fixed', () =>
  withTarget(async (site) => {
    const { mesh, first, stored } = site;
    const server = mesh.backupServer;
    server.fault = 'down';
    expect(await site.run()).toContain('cannot be reached');
    await site.reported('backup.failed');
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

    server.fault = 'damaged';
    await site.schedule();
    await site.reported('backup.damaged');
    await expect(site.start('backup-prune')).rejects.toThrow('is damaged');
    expect(stored.prunes).toBe(0);
    server.fault = undefined;
    await site.run('backup-check');
    await site.idle();
    expect([site.problems(), stored.prunes]).toEqual([[], 1]);
  }));

it('backs up the other volumes when one fails, and follows the snapshot schedule of each', () =>
  withTarget(async (site) => {
    const { mesh, second } = site;
    second.volumeFiles.freeBytes = 0;
    expect(await site.run()).toMatch(/shop\/two.*No space/);
    expect((await site.manifests())[0]?.volumes).toMatchObject([{ name: 'one', isSeparate: true }]);
    second.volumeFiles.freeBytes = 100;
    const backUp = second.restic.backUp.bind(second.restic);
    vi.spyOn(second.restic, 'backUp').mockImplementationOnce((target, request, signal) => {
      request.onProgress?.(2 ** 40);
      return backUp(target, request, signal);
    });
    expect(await site.run()).toMatch(/shop\/two.*sparse files/);
    const settings = {
      kind: 'snapshot.schedule',
      stack: 'shop',
      schedule: { expression: '@yearly' },
      keep: 1,
    } as const;
    await mesh.run(1, { ...settings, volume: 'one', stop: true });
    await mesh.run(1, { ...settings, volume: 'two', exec: ['false'] });
    const startedAt = (app: string) => {
      const { host, engineId } = onlyReplica(mesh, app);
      return host.engine.containers.find((each) => each.engineId === engineId)?.startedAt;
    };
    const before = ['db', 'files'].map(startedAt);
    expect(await site.run()).toContain('without the command');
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
    expect(first.platform.operation(id)).toMatchObject({ phase: 'locked' });
    stored.locks.delete(lock);
    expect(await site.ended(id)).toBeUndefined();

    second.restic.transferMs = 60_000;
    await site.start();
    await mesh.advance(10_000);
    const running = first.platform.operations().find(({ state }) => state === 'running') ?? expect.unreachable();
    await mesh.cancel(1, running.id);
    await site.idle();
    expect([stored.locks.size, site.problems(), await site.rows()]).toEqual([0, [], ['one=a two=a']]);

    mesh.backupServer.fault = 'append-only';
    await expect(putTarget(mesh, first, {})).rejects.toThrow('make the target append-only');
    await putTarget(mesh, first, { isAppendOnly: true });
    await site.schedule();
    await site.idle();
    await expect(site.start('backup-prune')).rejects.toThrow('append-only');

    mesh.backupServer.fault = undefined;
    mesh.partition([first.number], [second.number, steward.number]);
    for (const { number } of [second, steward]) mesh.kill(number);
    await mesh.advance(40_000);
    await putTarget(mesh, first, { isAppendOnly: false });
    expect(await site.run('backup-prune')).toContain('most hosts');
    expect(stored.prunes).toBe(0);
  }));
