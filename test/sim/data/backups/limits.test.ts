import { randomBytes } from 'node:crypto';
import { expect, it, onTestFinished, vi } from 'vitest';
import { paths } from '../../../../agent/data/backups/places/restic/layout.ts';
import { restoreChunkRecords } from '../../../../agent/data/backups/restore/records.ts';
import { quotaBytesOf } from '../../../../agent/storage/archives/core/kept-archives.ts';
import { accountOf, holderOf } from '../../../../agent/tenancy/quotas/shares/core/accounts.ts';
import { limits } from '../../../../protocol/limits.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { begin, deployed, onMesh } from '../../framework/agent-scenario.ts';
import { stackOn } from '../../stacks/deploys/stack-scenario.ts';
import { filesOf } from '../forks/fork-scenario.ts';
import { restoresOf, services } from './restore/scenario.ts';
import { putTarget } from './scenario.ts';
import { scheduleOn } from './schedule-scenario.ts';

const take = { kind: 'backup.create', stack: 'shop' } as const;

/** Sets a limit to 1 for this test, because the real one is slow to reach. */
function lowerLimit(name: keyof typeof limits): void {
  const before = limits[name];
  Object.assign(limits, { [name]: 1 });
  onTestFinished(() => void Object.assign(limits, { [name]: before }));
}

async function deployFor(mesh: MemoryMesh, team: string, name: string): Promise<void> {
  await mesh.addTeam(team);
  await mesh.run(1, { kind: 'owner.set', type: 'stack', name, team, from: null });
  await stackOn(mesh, name).up(services);
}

it('replaces a scheduled backup of some volumes at the quota, and keeps it if the new one does not fit', () =>
  onMesh({ hosts: 1 }, async (mesh) => {
    const schedule = scheduleOn(mesh);
    const write = (bytes: number) => filesOf(mesh, 'shop/db').set('row', randomBytes(bytes).toString('base64'));
    await deployFor(mesh, 'red', 'shop');
    write(20_000);
    await schedule.set({ schedule: { expression: '* * * * *' }, keep: { last: 1, daily: 0 }, only: ['db'] });
    await mesh.until('the first backup', () => schedule.backups().length > 0, 70_000);
    const [first] = schedule.backups();
    const backupBytes = quotaBytesOf(mesh.host(1).platform.resources.view, ['shop']) + 200;
    await mesh.run(1, { kind: 'quota.set', team: 'red', backupBytes });
    await mesh.until('the second backup', () => schedule.backups()[0]?.id !== first?.id, 70_000);
    const kept = schedule.backups();
    expect(kept).toMatchObject([{ failed: [], volumes: [{ name: 'one' }] }]);

    // The volume alone still fits, but not with the definition.
    write(20_500);
    await mesh.until('the problem', () => schedule.problems().length > 0, 70_000);
    expect(schedule.problems()).toMatchObject([{ evidence: { code: 'quotas.backups-exceeded' } }]);
    expect(schedule.backups()).toEqual(kept);
    await restoresOf(mesh, 'shop').restore({ backup: kept[0]?.id ?? '', only: ['db'], skipBackup: true });
    expect(Buffer.from(filesOf(mesh, 'shop/db').get('row') ?? '', 'base64')).toHaveLength(20_000);

    write(20_500);
    await putTarget(mesh, mesh.host(1));
    await schedule.set({ places: ['mesh', 'main'] });
    await mesh.until('the off-site backup', () => schedule.backups().length > 1, 90_000);
    expect(schedule.backups()).toMatchObject([...kept, { places: ['main'], failed: [{ name: 'mesh' }] }]);
  }));

it('stays within the quota if another backup finishes during an upload', () =>
  onMesh({ hosts: 1 }, async (mesh) => {
    const { platform, restic } = mesh.host(1);
    const usedBytes = () => quotaBytesOf(platform.resources.view, ['shop']);
    for (const stack of ['shop', 'blog']) await deployFor(mesh, 'red', stack);
    await putTarget(mesh, mesh.host(1));
    await restoresOf(mesh, 'shop').backUp();
    const backupBytes = Math.round(usedBytes() * 2.5);
    await mesh.run(1, { kind: 'quota.set', team: 'red', backupBytes });
    const [backUp, upload] = [restic.backUp.bind(restic), Promise.withResolvers<void>()];
    let isUploading = false;
    vi.spyOn(restic, 'backUp').mockImplementation(async (repository, request, signal) => {
      isUploading ||= request.path === paths.manifest;
      if (request.path === paths.manifest) await upload.promise;
      return backUp(repository, request, signal);
    });
    const id = await begin(mesh, 1, { ...take, places: ['mesh', 'main'] });
    await mesh.until('the last upload', () => isUploading);
    await restoresOf(mesh, 'blog').backUp();
    upload.resolve();
    await mesh.finished(1, id);
    expect(usedBytes()).toBeLessThanOrEqual(backupBytes);
    expect(scheduleOn(mesh).backups().at(-1)).toMatchObject({ places: ['main'], failed: [{ name: 'mesh' }] });
  }));

it('limits the running restores of each team, and counts their records toward its share', () =>
  onMesh({ hosts: 1 }, async (mesh) => {
    lowerLimit('stackDataOperationsPerTeam');
    for (const [stack, team] of Object.entries({ shop: 'red', blog: 'red', wiki: 'blue' })) {
      await deployFor(mesh, team, stack);
      await restoresOf(mesh, stack).backUp();
    }
    const { volumeFiles, platform } = mesh.host(1);
    const { view } = platform.resources;
    const filled = Promise.withResolvers<void>();
    vi.spyOn(volumeFiles, 'extract').mockReturnValueOnce(filled.promise);
    const id = await restoresOf(mesh, 'shop').start();
    const accounts = view.list(restoreChunkRecords.prefix()).map(({ key }) => accountOf(key, () => ({})));
    expect(accounts.map((account) => account && holderOf(view, account))).toEqual(['team/red']);
    await expect(restoresOf(mesh, 'blog').start()).rejects.toThrow(new RegExp(`at a time.*${id}`));
    await restoresOf(mesh, 'wiki').restore();
    filled.resolve();
    await mesh.finished(1, id);
    await restoresOf(mesh, 'blog').restore();
    expect(view.list(restoreChunkRecords.prefix())).toEqual([]);
  }));

it('says how to go on with too many off-site backups or volumes', () =>
  onMesh({ hosts: 1 }, async (mesh) => {
    await deployFor(mesh, 'red', 'shop');
    await putTarget(mesh, mesh.host(1));
    await deployed(mesh, 1, { ...take, places: ['main'] });
    lowerLimit('backupVolumes');
    const { problem } = await mesh.finished(1, await begin(mesh, 1, { ...take, places: ['main'] }));
    expect(problem?.detail).toMatch(/shop\/two.*--only/s);
    lowerLimit('manualBackupsPerStack');
    await expect(mesh.run(1, { ...take, places: ['main'] })).rejects.toThrow(/mesh admin.*--to mesh/);
    await deployed(mesh, 1, { ...take, places: ['mesh'], only: ['two'] });
  }));
