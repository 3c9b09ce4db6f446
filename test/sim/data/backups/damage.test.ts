import { expect, it, vi } from 'vitest';
import { fileListRecords } from '../../../../agent/storage/archives/records.ts';
import type { Digest } from '../../../../protocol/digest.ts';
import { context } from '../../stacks/deploys/stack-scenario.ts';
import { otherThan } from '../../storage/volumes/scenario.ts';
import { backUp, putTarget } from './scenario.ts';
import { DAY_MS, ofTeam, type SharedFilesSite, signal, textOfPacks, withFirstBackup } from './shared-files-scenario.ts';

const RESYNC_MS = 600_000;

const stateOf = ({ list }: SharedFilesSite, id: string) => list().find((each) => each.id === id)?.state;
const problemsOf = ({ mesh }: SharedFilesSite) =>
  mesh.running[0]?.platform.problems.find().filter(({ kind }) => kind.startsWith('backup.'));

async function removeEverywhere({ mesh }: SharedFilesSite, digest: Digest): Promise<void> {
  for (const { layers } of mesh.hosts) await layers.remove([digest]);
  await mesh.advance(1_000);
}

it('a host finds a damaged pack within a week without a read, and fetches it again', () =>
  withFirstBackup(async (site, first) => {
    const { host, other, packOf } = site;
    const verify = vi.spyOn(other.layers, 'verify');
    host.layers.damage(packOf(first), 10);
    await site.pass(3 * DAY_MS);
    await site.pass(3 * DAY_MS);
    await site.pass(DAY_MS);
    expect(await host.layers.verify(packOf(first), signal)).toBe('intact');
    expect(new Set(verify.mock.calls.map(([digest]) => digest))).toEqual(site.stored());
    expect(verify.mock.calls.length).toBeLessThan(2 * site.stored().size);
    expect(stateOf(site, first)).toBe('complete');
    expect(problemsOf(site)).toEqual([]);
  }, 2));

it('a pack that is damaged on every host marks the backups that need it, and a new backup stores its data again', () =>
  withFirstBackup(async (site, first) => {
    const { mesh, files, packOf } = site;
    const second = await backUp(mesh, ofTeam);
    for (const { layers } of mesh.hosts) layers.damage(packOf(first), 10);
    await site.pass(7 * DAY_MS);
    await site.pass(RESYNC_MS);
    await mesh.until('a new backup', () => site.list().length === 3);
    expect(site.list()).toMatchObject([
      { cause: 'schedule', state: 'complete' },
      { id: second, state: 'damaged', failed: [{ name: 'data', codedDetail: { code: 'backing-up.data-lost' } }] },
      { id: first, state: 'damaged' },
    ]);
    expect(await site.read(site.list()[0]?.id ?? '')).toEqual(files);
    expect(problemsOf(site)).toMatchObject([{ kind: 'backup.data-lost', stack: 'team' }]);
    for (const backup of [first, second]) await mesh.run(1, { kind: 'backup.delete', ...ofTeam, backup });
    await site.pass(RESYNC_MS);
    expect(site.list()).toHaveLength(1);
    expect(problemsOf(site)).toEqual([]);
  }, 2));

it('a restore passes over a damaged backup and says so, until its pack is back', () =>
  withFirstBackup(async (site, first) => {
    const { mesh, host, files, packOf } = site;
    await mesh.run(1, { kind: 'backup.schedule', ...ofTeam, isEnabled: false });
    files.set('large', textOfPacks(1)).set('row', 'second');
    const second = await backUp(mesh, ofTeam);
    const plan = (request = {}) => mesh.settle(host.platform.restores.plan('team', request, context));
    const codesOf = async (request = {}) => (await plan(request)).notices.map(({ codedDetail }) => codedDetail?.code);
    const pack = packOf(second);
    const bytes = await mesh.settle(host.layers.readPiece(pack, 0));
    await removeEverywhere(site, pack);
    await site.pass(RESYNC_MS);
    expect((await plan()).backup).toBe(first);
    expect(await codesOf()).toContain('restores.passed-over');
    expect(await codesOf({ backup: second })).toContain('restores.data-lost');
    await mesh.settle(host.layers.write(bytes ?? expect.unreachable()));
    await site.pass(RESYNC_MS);
    expect((await plan()).backup).toBe(second);
    expect(problemsOf(site)).toEqual([]);
  }, 2));

it('a host that is down proves nothing, but one that was removed does', () =>
  withFirstBackup(async (site, first) => {
    const { mesh, host, other, packOf } = site;
    const away = otherThan(mesh, host, other);
    mesh.kill(away.number);
    for (const { layers } of mesh.running) await layers.remove([packOf(first)]);
    await mesh.advance(20_000);
    await site.pass(RESYNC_MS);
    expect(stateOf(site, first)).toBe('complete');
    await mesh.run(host.number, { kind: 'host.remove', hostId: away.id, force: true });
    await mesh.until('the mark', () => stateOf(site, first) === 'damaged');
  }));

it('a backup whose file list is gone is marked, and its copy in a target stays usable', () =>
  withFirstBackup(async (site) => {
    const { mesh, host, files } = site;
    await mesh.run(1, { kind: 'backup.schedule', ...ofTeam, isEnabled: false });
    await putTarget(mesh, host);
    const both = await backUp(mesh, { ...ofTeam, places: ['mesh', 'main'] });
    const key = fileListRecords.key(site.lists().at(-1)?.id ?? '', 0);
    const { catalog } = host.services;
    await mesh.settle(catalog.commit(catalog.draft([{ key, value: undefined }])));
    await site.pass(RESYNC_MS);
    expect(site.list()[0]).toMatchObject({ id: both, state: 'partial', failed: [{ kind: 'place', name: 'mesh' }] });
    expect(problemsOf(site)).toMatchObject([{ kind: 'backup.data-lost' }]);
    expect((await mesh.settle(host.platform.restores.plan('team', {}, context))).backup).toBe(both);
    expect(await site.read(both)).toEqual(files);
  }, 2));

it('retention does not let a damaged backup push out a good one', () =>
  withFirstBackup(async (site, first) => {
    const { mesh, files } = site;
    await mesh.run(1, { kind: 'backup.delete', ...ofTeam, backup: first });
    const good = await backUp(mesh, { ...ofTeam, cause: 'schedule' });
    const shared = site.stored();
    files.set('row', 'second');
    const damaged = await backUp(mesh, { ...ofTeam, cause: 'schedule' });
    await mesh.run(1, { kind: 'backup.schedule', ...ofTeam, isEnabled: false });
    for (const digest of site.stored().difference(shared)) await removeEverywhere(site, digest);
    await site.pass(RESYNC_MS);
    expect(stateOf(site, damaged)).toBe('damaged');
    await mesh.run(1, { kind: 'backup.schedule', ...ofTeam, keep: { last: 1, daily: 0, weekly: 0, monthly: 0 } });
    await mesh.advance(5_000);
    expect(stateOf(site, good)).toBe('complete');
  }, 2));
