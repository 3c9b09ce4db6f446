import { expect, it } from 'vitest';
import { formatMessage } from '../../../../protocol/messages/message.ts';
import { begin, deployed, onMesh } from '../../framework/agent-scenario.ts';
import { stackOn } from '../../stacks/deploys/stack-scenario.ts';
import { filesOf, withShop } from '../forks/fork-scenario.ts';
import { putTarget } from './scenario.ts';
import { HOUR_MS, scheduleOn } from './schedule-scenario.ts';

const services = { db: 'volumes: ["one:/data"]' };
const everyMinute = { schedule: { expression: '* * * * *' }, keep: { last: 2, daily: 0, weekly: 0, monthly: 0 } };
const DAY_MS = 24 * HOUR_MS;

it('backs up a new stack daily, says so once, and deletes those backups a week after the stack', () =>
  onMesh({ hosts: 1 }, async (mesh) => {
    const [stack, schedule] = [stackOn(mesh), scheduleOn(mesh)];
    const notes = async () => JSON.stringify((await stack.plan(services)).notices);
    expect(await notes()).toMatch(/backed up daily.*10 s.*shoal backup schedule shop --off.*With one host/);
    await stack.up(services);
    expect(await notes()).not.toContain('daily');
    await stackOn(mesh, 'static').up({ web: 'volumes: ["one:/data:ro"]' });
    filesOf(mesh, 'shop/db').set('row', 'a');
    const { nextAt = '', ...rest } = schedule.get();
    expect(rest).toMatchObject({ isEnabled: true, isDefault: true, places: ['mesh'], notices: [{}] });
    expect(nextAt).toMatch(/T0[234]:/);
    expect(Date.parse(nextAt)).toBeGreaterThan(mesh.clock.nowMs() + 5 * HOUR_MS);

    await schedule.sleep(3 * DAY_MS);
    expect([schedule.backups(), schedule.backups('static')]).toMatchObject([
      [{ cause: 'schedule', isDefault: true }],
      [],
    ]);
    expect(mesh.host(1).platform.volumes.list('shop')[0]?.lastBackupAt).toBe(schedule.backups()[0]?.takenAt);
    await mesh.run(1, { kind: 'default-backups.put', isEnabled: false, budgetPercent: 20 });
    expect(schedule.get().nextAt).toBeUndefined();
    await schedule.set({ isEnabled: true });
    await deployed(mesh, 1, { kind: 'backup.create', stack: 'shop' });
    await deployed(mesh, 1, { kind: 'stack.delete', stack: 'shop', volumes: true, toBin: true });
    await schedule.sleep(2 * DAY_MS);
    const removal = await mesh.finished(
      1,
      await begin(mesh, 1, { kind: 'stack.delete', stack: 'shop', volumes: true }),
    );
    expect(removal.warnings?.[0]?.detail).toContain('deleted in 7 days');
    await mesh.advance(2_000);
    await schedule.sleep(6 * DAY_MS);
    expect([schedule.backups().length, schedule.get().isEnabled]).toEqual([2, false]);
    await schedule.sleep(DAY_MS);
    expect(schedule.backups()).toMatchObject([{ cause: 'manual' }]);
  }));

it('takes one backup per tick across a restart of its steward, and keeps manual ones and the last with data', () =>
  onMesh({ hosts: 3 }, async (mesh) => {
    const schedule = scheduleOn(mesh);
    await stackOn(mesh).up(services);
    filesOf(mesh, 'shop/db').set('row', 'a');
    await deployed(mesh, 1, { kind: 'backup.create', stack: 'shop' });
    await schedule.set(everyMinute);
    const started = () =>
      mesh
        .host(1)
        .platform.operations()
        .filter(({ kind }) => kind === 'backup').length;
    await mesh.until('the first tick', () => started() === 2, 70_000);
    const steward = mesh.stewardOf('stacks/shop');
    mesh.kill(steward);
    await mesh.restart(steward);
    await mesh.advance(30_000);
    filesOf(mesh, 'shop/db').clear();
    await mesh.advance(180_000);
    expect([started(), schedule.problems(), schedule.get().notices]).toEqual([5, [], []]);
    expect(schedule.backups().map(({ volumes }) => volumes[0]?.isEmpty)).toEqual([false, false, true, true]);
  }));

it('backs up the mesh off-site, and reports a target that is down and a backup that hangs', () =>
  onMesh({ hosts: 1 }, async (mesh) => {
    const schedule = scheduleOn(mesh);
    const reports = (reason: string) =>
      mesh.until(
        reason,
        () =>
          schedule
            .problems()
            .some(
              ({ kind, evidence }) => kind === 'backup.overdue' && evidence && formatMessage(evidence).includes(reason),
            ),
        HOUR_MS,
      );
    await stackOn(mesh).up(services);
    await putTarget(mesh, mesh.host(1));
    await mesh.run(1, { kind: 'backup.schedule', ...everyMinute, places: ['main'] });
    await mesh.advance(210_000);
    expect(schedule.backups()).toMatchObject(Array(2).fill({ isOfMeshBackup: true, places: ['main'] }));
    expect(schedule.get().notices).toEqual([]);
    mesh.backupServer.fault = 'down';
    await reports('cannot be reached');
    mesh.backupServer.fault = undefined;
    await mesh.until('the next backup', () => schedule.problems().length === 0, 90_000);
    mesh.host(1).restic.transferMs = 3 * HOUR_MS;
    await mesh.advance(70_000);
    mesh.host(1).skewMs += HOUR_MS;
    await reports('still running');
  }));

it('refuses what it could not do, lets only admins add a target, and gives forks no default', () =>
  withShop({ hosts: 1, team: 'red' }, async ({ mesh, fork }) => {
    const schedule = scheduleOn(mesh);
    await putTarget(mesh, mesh.host(1));
    await expect(schedule.set({ places: ['other'] })).rejects.toThrow('other');
    await expect(schedule.set({ only: ['typo'] })).rejects.toThrow('typo');
    await expect(schedule.set({ schedule: { expression: '61 * * * *' } })).rejects.toThrow('61');
    await expect(schedule.set({ hostPaths: [{ hostName: 'h1', path: '/etc' }] })).rejects.toThrow('whole mesh');
    const actor = { id: 'dev', role: 'member', teams: [{ team: 'red', role: 'developer' }] } as const;
    const asDeveloper = () =>
      mesh.run(1, { kind: 'backup.schedule', stack: 'shop', places: ['mesh', 'main'] }, { actor });
    await expect(asDeveloper()).rejects.toThrow('Only a mesh admin');
    await schedule.set({ places: ['main'], only: ['team/db'] });
    await asDeveloper();
    expect(schedule.get()).toMatchObject({ isDefault: false, only: ['team/db'], keep: { monthly: 7 } });
    await deployed(mesh, 1, { kind: 'backup.create', stack: 'shop' });
    const reset = mesh.run(1, { kind: 'backup.schedule', stack: 'shop', reset: true }, { actor });
    await expect(reset).rejects.toThrow('lower the retention');
    await schedule.set({ reset: true });
    await fork();
    expect([schedule.get().isDefault, schedule.get('copy').isEnabled]).toEqual([true, false]);
  }));

it('deletes no backup by retention numbers that an absent member may have changed', () =>
  onMesh({ hosts: 2, latencyMs: 2 }, async (mesh) => {
    const schedule = scheduleOn(mesh);
    await deployed(mesh, 1, { kind: 'volume.create', stack: 'shop', volume: 'one', hostId: mesh.host(1).id });
    await stackOn(mesh).up(services);
    filesOf(mesh, 'shop/db').set('row', 'a');
    await schedule.set(everyMinute);
    await mesh.until('two backups', () => schedule.backups().length === 2, 200_000);
    await mesh.advance(5_000);
    const [first] = schedule.backups();
    mesh.partition([1], [2]);
    await mesh.advance(30_000);
    await mesh.run(2, { kind: 'backup.schedule', stack: 'shop', keep: { ...everyMinute.keep, last: 9 } });
    await mesh.advance(60_000);
    mesh.heal();
    await mesh.advance(20_000);
    expect(schedule.backups().length).toBeGreaterThan(2);
    expect(schedule.backups()[0]?.id).toBe(first?.id);
  }));
