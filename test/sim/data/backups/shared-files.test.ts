import { expect, it } from 'vitest';
import { filesOf } from '../../../../agent/storage/archives/core/file-lists.ts';
import { keptArchives } from '../../../../agent/storage/archives/core/kept-archives.ts';
import { backupRecords } from '../../../../agent/storage/archives/records.ts';
import { backupIdOf } from '../../../../protocol/ids.ts';
import { begin } from '../../framework/agent-scenario.ts';
import { otherThan } from '../../storage/volumes/scenario.ts';
import { backUp } from './scenario.ts';
import { DAY_MS, ofTeam, type SharedFilesSite, textOfPacks, withFirstBackup } from './shared-files-scenario.ts';

const take = { kind: 'backup.create', ...ofTeam } as const;

/** Starts a backup that adds four packs slowly, and waits until it has listed the first. */
async function beginSlowBackup({ mesh, host, other, files, lists }: SharedFilesSite, durationMs: number) {
  files.set('new', textOfPacks(4)).set('row', 'second');
  host.restic.servedMs = durationMs;
  const known = filesOf(lists()[0] ?? expect.unreachable());
  const operation = await begin(mesh, other.number, take);
  const added = () => lists().flatMap((list) => [...filesOf(list).keys()].filter((name) => !known.has(name)));
  await mesh.until('a new pack', () => added().length > 0, durationMs);
  return { operation, added };
}

/** Lets the lists of failed attempts expire, and garbage collection run. */
async function expectNoLeak({ pass, lists, list, leaked }: SharedFilesSite): Promise<void> {
  for (const ms of [2 * DAY_MS, DAY_MS]) await pass(ms);
  expect(lists()).toHaveLength(list().length);
  expect(leaked()).toEqual([]);
}

it('a crash in the middle of a backup harms no other, and the next attempt keeps the packs that have arrived', () =>
  withFirstBackup(async (site, first) => {
    const { mesh, host, other, files } = site;
    const before = new Map(files);
    const { operation, added } = await beginSlowBackup(site, 8_000);
    await mesh.advance(500);
    const [arrived = ''] = added();
    mesh.kill(host.number);
    expect(site.list().map(({ id }) => id)).toEqual([first]);
    expect(await site.read(first)).toEqual(before);
    host.restic.servedMs = 0;
    await mesh.restart(host.number);
    await mesh.finished(other.number, operation, 300_000);
    const last = await backUp(mesh, ofTeam);
    expect([...filesOf(site.lists().at(-1) ?? expect.unreachable()).keys()]).toContain(arrived);
    await expectNoLeak(site);
    expect(await site.read(first)).toEqual(before);
    expect(await site.read(last)).toEqual(files);
  }));

it('the deletion of its base during a backup frees only what the backup does not need', () =>
  withFirstBackup(async (site, first) => {
    const { mesh, other, files } = site;
    const before = site.stored();
    // Longer than the leases on the files of the base.
    const { operation } = await beginSlowBackup(site, 110_000);
    await mesh.run(other.number, { kind: 'backup.delete', ...ofTeam, backup: first });
    expect((await mesh.finished(other.number, operation, 300_000)).problem).toBeUndefined();
    expect(before.difference(site.stored()).size).toBeGreaterThan(0);
    await expectNoLeak(site);
    expect(await site.read(backupIdOf(operation))).toEqual(files);
  }));

it('a backup that starts from the files of a running one stays readable when all others are deleted', () =>
  withFirstBackup(async (site, first) => {
    const { mesh, host, other, files } = site;
    const { operation } = await beginSlowBackup(site, 8_000);
    const earlier = new Map(files);
    files.set('row', 'third');
    // Two backups of one stack would wait for each other, but that of the mesh does not.
    const ofMesh = await begin(mesh, other.number, { kind: 'backup.create' });
    await mesh.until('two drafts', () => site.lists().filter(({ isComplete }) => !isComplete).length === 2);
    for (const id of [operation, ofMesh]) expect((await mesh.finished(other.number, id)).problem).toBeUndefined();
    await mesh.advance(500);
    expect(await site.read(backupIdOf(operation))).toEqual(earlier);
    for (const backup of [first, backupIdOf(operation)])
      await mesh.run(other.number, { kind: 'backup.delete', ...ofTeam, backup });
    await site.pass(DAY_MS);
    expect(await site.read(backupIdOf(ofMesh), host)).toEqual(files);
    await mesh.run(other.number, { kind: 'backup.delete', backup: backupIdOf(ofMesh) });
    await expectNoLeak(site);
  }));

it('a member that lacks the record of a backup keeps its files, however long that lasts', () =>
  withFirstBackup(async ({ mesh, view, packOf }, first) => {
    const records = view();
    const withoutRecord = {
      ...records,
      list: ((prefix) => (backupRecords.owns(prefix) ? [] : records.list(prefix))) satisfies typeof records.list,
    };
    expect(keptArchives(withoutRecord, mesh.clock.nowMs() + 7 * DAY_MS).archives.has(packOf(first))).toBe(true);
  }));

it('a transfer on one side of a partition does not bring back a backup that the other side has deleted', () =>
  withFirstBackup(async ({ mesh, host, other, list }, first) => {
    await mesh.addTeam('red');
    const third = otherThan(mesh, host, other);
    mesh.partition([third.number], [host.number, other.number]);
    await mesh.advance(30_000);
    await mesh.run(third.number, { kind: 'backup.delete', ...ofTeam, backup: first });
    await mesh.run(host.number, { kind: 'owner.set', type: 'stack', name: 'team', team: 'red', from: null });
    const key = backupRecords.key('team', first);
    await mesh.until('the new owner', () => host.platform.resources.view.get(key)?.owner?.team === 'red');
    mesh.heal();
    await mesh.advance(30_000);
    expect(list()).toEqual([]);
  }));
