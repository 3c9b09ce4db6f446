import { expect, it, vi } from 'vitest';
import { ShoalError } from '../../../../protocol/errors.ts';
import { formatMessage, verbatim } from '../../../../protocol/messages/message.ts';
import type { MemoryHost } from '../../../framework/memory-host.ts';
import { begin, deployed, deployOf, onMesh } from '../../framework/agent-scenario.ts';
import { stackOn } from '../../stacks/deploys/stack-scenario.ts';
import { data, onData, onlyReplica } from '../../storage/volumes/scenario.ts';
import { filesOf } from '../forks/fork-scenario.ts';
import { type BackupSite, backUp, withTarget } from './scenario.ts';
import { HOUR_MS, scheduleOn } from './schedule-scenario.ts';

const withShop = (play: (site: BackupSite) => Promise<void>) => withTarget(play, 1, { stack: 'shop' });
const pausesOn = (...hosts: MemoryHost[]) => hosts.map(({ engine }) => engine.calls.get('pause') ?? 0);
const BUSY = { live: 12_000, final: 12_000 };

it('pauses no host if one predicts that it would fail, or lacks restic', () =>
  withShop(async (site) => {
    const { mesh, first, second } = site;
    second.restic.isMissing = true;
    expect(await site.run()).toMatch(new RegExp(`${second.name}.*restic`));
    second.restic.isMissing = false;
    second.volumeFiles.freeBytes = 0;
    expect(await site.run()).toMatch(/No space.*shop\/two.*XFS.*--backup-mode stop/);
    second.volumeFiles.freeBytes = Number.POSITIVE_INFINITY;
    second.volumeFiles.cloneMs = BUSY;
    expect(await site.run()).toMatch(/about 12 s.*not paused.*shop\/two.*XFS.*--backup-mode stop"\.$/);
    expect([pausesOn(first, second), site.list()]).toEqual([[0, 0], []]);
    await mesh.run(1, { kind: 'volume.update', stack: 'shop', volume: 'two', backupMode: 'stop' });
    expect(await site.run()).toBeUndefined();
  }));

it('does not pause again within a backup whose pause was too short', () =>
  withShop(async (site) => {
    site.second.volumeFiles.cloneMs.final = 60_000;
    expect(await site.run()).toMatch(/is partial.*within a pause.*XFS/);
    expect(pausesOn(site.first, site.second)).toEqual([1, 1]);
  }));

it('shows how much a backup has to store', () =>
  withShop(async (site) => {
    site.write('x'.repeat(1_000));
    for (const { restic } of site.mesh.hosts) restic.transferMs = 30_000;
    const id = await site.start({ places: ['main'] });
    await site.mesh.advance(10_000);
    expect(site.steward.platform.operation(id)?.steps.at(-1)).toMatchObject({ state: 'running', totalBytes: 2_000 });
  }));

it('keeps the total while one host still stores its volume, and names that host', () =>
  withShop(async (site) => {
    site.write('x'.repeat(1_000));
    for (const [slow, fast] of [
      [site.first, site.second],
      [site.second, site.first],
    ] as const) {
      slow.restic.transferMs = 30_000;
      fast.restic.transferMs = 0;
      const id = await site.start({ places: ['main'] });
      await site.mesh.advance(10_000);
      expect(site.steward.platform.operation(id)?.steps.at(-1)).toMatchObject({
        detail: expect.stringContaining(`on ${slow.name}`),
        bytes: 1_500,
        totalBytes: 2_000,
      });
      await site.mesh.advance(60_000);
    }
  }));

it('offers to adopt a PostgreSQL on a worker, and refuses no volume without writers', () =>
  onMesh({ hosts: 2, workers: [2], localImages: ['postgres:17'] }, async (mesh) => {
    const worker = mesh.host(2);
    await deployed(mesh, 1, { kind: 'volume.create', ...onData, hostId: worker.id });
    worker.volumeFiles.cloneMs = BUSY;
    await backUp(mesh, { stack: 'team' });
    await deployed(mesh, 1, deployOf('db', 1, { image: 'postgres:17', allowWorkers: true, volumes: [data] }));
    onlyReplica(mesh).files.set('row', 'a');
    const { problem } = await mesh.finished(1, await begin(mesh, 1, { kind: 'backup.create', stack: 'team' }), 300_000);
    expect(problem?.detail).toMatch(/not paused.*XFS.*--backup-mode stop.*shoal db adopt team\/db/);
    expect(pausesOn(worker)).toEqual([0]);
  }));

it.each(['the pause is too short', 'restic fails'])('pauses less and less often if %s every night', (fault) =>
  onMesh({ hosts: 1 }, async (mesh) => {
    const [host, schedule] = [mesh.host(1), scheduleOn(mesh)];
    await stackOn(mesh).up({ db: 'volumes: ["one:/data"]' });
    filesOf(mesh, 'shop/db').set('row', 'a');
    const backUpFiles = vi.spyOn(host.restic, 'backUp');
    if (fault === 'restic fails') backUpFiles.mockRejectedValue(new ShoalError('conflict', verbatim('out of memory')));
    host.volumeFiles.cloneMs.final = fault === 'restic fails' ? 100 : 60_000;
    const pausesAfter = async (ms: number) => {
      const [before = 0] = pausesOn(host);
      await schedule.sleep(ms);
      return (pausesOn(host)[0] ?? 0) - before;
    };
    await schedule.set({ schedule: { expression: '@daily' } });
    const pauses: number[] = [];
    for (const hours of [24, 0.4, 0.4, 0.4, 23, 24, 24, 24, 24]) pauses.push(await pausesAfter(hours * HOUR_MS));
    expect(pauses).toEqual([1, 1, 1, 0, 1, 0, 1, 0, 0]);
    const [problem, ...others] = schedule.problems();
    const evidence = formatMessage(problem?.evidence ?? verbatim(''));
    expect([problem?.kind, others]).toEqual(['backup.overdue', []]);
    expect([/5 scheduled backups in a row/.test(evidence), /XFS/.test(evidence)]).toEqual([
      true,
      fault !== 'restic fails',
    ]);

    backUpFiles.mockRestore();
    host.volumeFiles.cloneMs.final = 0;
    await backUp(mesh, { stack: 'shop' });
    expect([await pausesAfter(24 * HOUR_MS), schedule.backups().length, schedule.problems()]).toEqual([1, 2, []]);
  }),
);
