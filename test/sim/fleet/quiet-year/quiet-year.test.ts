/** @module-tag long */
import { expect, it } from 'vitest';
import { recordKinds } from '../../../../agent/daemon/modules.ts';
import type { MemoryHost } from '../../../framework/memory-host.ts';
import { createMeshRobot } from '../../../framework/mesh-robot.ts';
import { restoresOf } from '../../data/backups/restore/scenario.ts';
import { backupsAt } from '../../data/backups/scenario.ts';
import { pullable } from '../../data/databases/scenario.ts';
import type { Flaw } from '../../data/updates/update-scenario.ts';
import { deployed, MiB, onEngines, onMesh } from '../../framework/agent-scenario.ts';
import { DAY_MS } from '../../framework/passing-time.ts';
import { replaceHosts } from '../../framework/replace-hosts.ts';
import { boot, cutPower, isolate } from '../../storage/standbys/scenario.ts';
import { addOrders, IMAGE, ordersIn, Year } from './year.ts';

const OLD = [1, 2, 3];
const FRESH = [4, 5, 6];
const twoProviders = {
  hosts: 6,
  newcomers: FRESH,
  latencyMs: 2,
  memoryBytes: 2 ** 33,
  zones: ['a', 'a', 'a', 'b', 'b', 'b'],
  zoneLatencyMs: 40,
  linkBytesPerS: MiB,
  localImages: ['postgres:17'],
  registry: pullable,
};
const flaws: Readonly<Record<string, Flaw>> = { v4: 'crashes', v8: 'breaks-on-data' };

/** Upstream publishes a version in the middle of each month. */
function publishOn({ hub }: Year, day: number): void {
  const name = `v${(day + 15) / 30}`;
  if (day % 30 === 15) hub.publish(IMAGE, name, flaws[name]);
}

const liveUntil = (year: Year, day: number) => year.until(day, (each) => publishOn(year, each));
const hostOf = (year: Year, app: string): MemoryHost =>
  year.replicasOf(app)[0]?.host ?? expect.unreachable(`${app} does not run`);

/** Counts what could fill the disks. */
const censusOf = ({ mesh, via }: Year) => ({
  blobs: Math.max(...mesh.running.map(({ layers }) => layers.list().length)),
  volumes: mesh.running.flatMap(({ engine }) => [...engine.volumes.keys()]).length,
  containers: mesh.running.flatMap(({ engine }) => engine.containers).length,
  records: recordKinds.flatMap((kind) => mesh.host(via).services.catalog.keys(kind.name as never)).length,
});

async function hostIsOffFor40Days(year: Year): Promise<void> {
  const { mesh } = year;
  await createMeshRobot(mesh, 'keeper', 'admin');
  const token = await createMeshRobot(mesh, 'leaked', 'admin');
  await liveUntil(year, 70);
  const busy = ['web', 'db'].map((app) => hostOf(year, app));
  const away = mesh.running.find((host) => !busy.includes(host)) ?? expect.unreachable();
  year.via = hostOf(year, 'web').number;
  cutPower(mesh, away);
  await liveUntil(year, 72);
  const accessToken = (await year.platform.authenticate(token))?.revision?.slice('token:'.length) ?? '';
  await year.run({ kind: 'access-token.revoke', accessToken });
  await deployed(mesh, year.via, { kind: 'stack.delete', stack: 'blog', volumes: true });
  await liveUntil(year, 110);
  await boot(mesh, away);
  await liveUntil(year, 111);
  for (const { platform } of mesh.running) {
    expect(await platform.authenticate(token)).toBeUndefined();
    expect(platform.stacks.get('blog')).toBeUndefined();
  }
  expect(onEngines(mesh, 'blog')).toEqual([]);
}

/** The owner takes the host of the shop for lost, and restores its volume on the other side. A colleague edits the app on that host. */
async function hostsLoseContactForADay(year: Year): Promise<void> {
  const { mesh } = year;
  await liveUntil(year, 160);
  const cutOff = hostOf(year, 'web');
  const other = mesh.running.find((host) => host !== cutOff) ?? expect.unreachable();
  year.via = other.number;
  isolate(mesh, cutOff);
  await mesh.advance(300_000);
  await restoresOf(mesh, 'shop', () => year.via).restore({ only: ['one'], isDataOnly: true, host: other.name });
  await mesh.run(cutOff.number, { kind: 'app.put', stack: 'shop', app: 'web', description: 'edited during the cut' });
  await liveUntil(year, 161);
  mesh.heal();
  await mesh.advance(400_000);
  const [copy] = year.platform.volumes.list('shop').find(({ name }) => name === 'one')?.oldCopies ?? [];
  const kept = ordersIn(cutOff.engine.volumes.get(copy?.dockerName ?? '')?.files);
  const missing = year.missingOrders('web');
  expect(missing).not.toEqual([]);
  expect(kept).toEqual(expect.arrayContaining(missing));
  expect(
    year.mails.filter(({ text, subject }) => text.includes(copy?.id ?? '?') && !subject.includes('Resolved')),
  ).toHaveLength(1);
  // The e-mail has asked the owner to look. They copy the orders over, and delete the copy.
  addOrders(year.replicasOf('web')[0]?.files, missing);
  await year.run({ kind: 'volume-copy.delete', stack: 'shop', volume: 'one', copy: copy?.id ?? '' });
}

async function oldBackupRestores(year: Year): Promise<void> {
  const { mesh, via } = year;
  const latestMs = mesh.clock.nowMs() - 150 * DAY_MS;
  const backup =
    backupsAt(mesh.host(via), { stack: 'shop' }).find(({ takenAt }) => Date.parse(takenAt) <= latestMs) ??
    expect.unreachable('no backup is five months old');
  expect(backup.places).toContain('main');
  await restoresOf(mesh, 'shop', () => via).restore({ backup: backup.id, place: 'main' });
  const takenOnDay = year.day - Math.round((mesh.clock.nowMs() - Date.parse(backup.takenAt)) / DAY_MS);
  expect(takenOnDay).toBeLessThan(250);
  for (const app of ['web', 'db'] as const) {
    const missingDays = year.missingOrders(app).map((order) => Number.parseInt(order, 10));
    expect(Math.min(...missingDays), app).toBe(takenOnDay);
  }
}

it('a mesh that is left alone for a year looks after itself', () =>
  onMesh(twoProviders, async (mesh) => {
    const year = new Year(mesh);
    await year.setUp();
    await hostIsOffFor40Days(year);
    await hostsLoseContactForADay(year);
    await liveUntil(year, 250);
    const beforeTheMove = censusOf(year);
    await replaceHosts(mesh, OLD, FRESH);
    year.via = 4;
    await liveUntil(year, 365);

    const good = Array.from({ length: 13 }, (_, index) => `v${index}`).filter((name) => !(name in flaws));
    expect(year.hub.everRan('shop/web')).toEqual(good);
    expect([year.missingOrders('web'), year.missingOrders('db'), year.problems()]).toEqual([[], [], []]);
    expect([...year.paused].filter((each) => each.startsWith('shop/db '))).toEqual([]);
    const drills = year.platform.backupSchedules.of('shop').drills;
    expect(drills.length).toBeGreaterThan(1);
    expect(drills.filter(({ problem }) => problem)).toEqual([]);
    for (const [what, count] of Object.entries(censusOf(year)))
      expect(count, what).toBeLessThanOrEqual(1.25 * Reflect.get(beforeTheMove, what));
    await oldBackupRestores(year);
    expect(year.mails.length, year.mails.map(({ subject }) => subject).join('\n')).toBeLessThanOrEqual(10);
  }));
