import { expect, it } from 'vitest';
import { copyRecords } from '../../../../agent/storage/volumes/records.ts';
import { appRecords } from '../../../../agent/workloads/apps/records.ts';
import type { MemoryHost } from '../../../framework/memory-host.ts';
import { deployed, onMesh, settledAt } from '../../framework/agent-scenario.ts';
import { onData, three } from '../volumes/scenario.ts';
import { boot, cutPower, eventsOn, failover, isolate, rowsIn, standbyRows, volumeOn, withStandby } from './scenario.ts';

const runningOn = ({ engine }: MemoryHost) => engine.containers.flatMap((c) => (c.state === 'running' ? c.name : []));

it('waits 120 s by default, says so, and loses nothing in a reboot', () =>
  onMesh(three, async (mesh) => {
    const { source, standby, third } = await withStandby(mesh, true, {});
    cutPower(mesh, source);
    await mesh.advance(110_000);
    expect(volumeOn(third).standby).toMatchObject({ state: 'current', detail: expect.stringContaining('for 2m') });
    await boot(mesh, source);
    await settledAt(mesh, 'db', 1, [source]);
    await mesh.advance(20_000);
    expect([volumeOn(third).hostId, volumeOn(third).standby?.detail]).toEqual([source.id, undefined]);
    cutPower(mesh, source);
    const waitedMs = await mesh.until('the failover', () => volumeOn(third).hostId === standby.id, 135_000);
    expect(waitedMs).toBeGreaterThan(118_000);
  }));

it('counts what a cut-off host writes until its lease ends', () =>
  onMesh(three, async (mesh) => {
    const { source, standby } = await withStandby(mesh, true);
    isolate(mesh, source);
    const [kept = 0] = standbyRows(standby);
    await mesh.until('the failover', () => volumeOn(standby).hostId === standby.id);
    const lostS = (rowsIn(source, volumeOn(source).dockerName) - kept) / 10;
    const reportedS = Number(/Up to (\d+)s/.exec(eventsOn(standby, 'volume.failed-over').join())?.[1]);
    expect(reportedS).toBeGreaterThanOrEqual(lostS);
    expect(reportedS).toBeLessThan(lostS + 20);
  }));

it.each([true, false])('changes no record and stops no writer after a partition (automatic: %s)', (isAutomatic) =>
  onMesh(three, async (mesh) => {
    const { source, standby } = await withStandby(mesh, isAutomatic);
    const { catalog } = standby.services;
    const stateOf = () => ({
      writers: runningOn(standby),
      apps: catalog.list(appRecords.prefix()).map(({ value }) => value),
      copies: catalog
        .list(copyRecords.prefix())
        .flatMap(({ value: c }) => (c.state === 'active' ? [[c.id, c.generation, c.failedOverAt]] : [])),
      unplaced: eventsOn(standby, 'app.unplaced'),
    });
    isolate(mesh, source);
    await mesh.advance(15_000);
    if (!isAutomatic) await deployed(mesh, standby.number, failover);
    await mesh.advance(150_000);
    const before = stateOf();
    expect(before.writers).toHaveLength(1);
    mesh.heal();
    await mesh.advance(20_000);
    expect(stateOf()).toEqual(before);
    expect(runningOn(source)).toEqual([]);
  }),
);

it('does not count the time in which all hosts were off', () =>
  onMesh(three, async (mesh) => {
    const { source, standby, third } = await withStandby(mesh, true);
    for (const host of [standby, source, third]) {
      cutPower(mesh, host);
      await mesh.advance(12_000);
    }
    await mesh.advance(600_000);
    await boot(mesh, standby);
    await mesh.advance(45_000);
    await boot(mesh, third);
    expect(volumeOn(standby).standby?.state).toBe('current');
    await mesh.until('the failover', () => volumeOn(third).hostId === standby.id, 60_000);
  }));

it.each([true, false])('counts the time in which only the standby was off (all restart: %s)', (doAllRestart) =>
  onMesh(three, async (mesh) => {
    const { source, standby, third } = await withStandby(mesh, true);
    await mesh.run(1, { kind: 'host.set', hostId: third.id, cordoned: true });
    cutPower(mesh, standby);
    await mesh.advance(doAllRestart ? 90_000 : 35_000);
    cutPower(mesh, source);
    if (doAllRestart) {
      cutPower(mesh, third);
      await boot(mesh, third);
    }
    await boot(mesh, standby);
    await mesh.until('an alert', () => /three intervals/.test(eventsOn(third, 'volume.failover-blocked').join()));
    expect(volumeOn(third).hostId).toBe(source.id);
  }),
);

it.each(['reset', 'move'] as const)('uses a standby from before a %s only if it has the same data', (kind) =>
  onMesh(three, async (mesh) => {
    const { source, standby, third } = await withStandby(mesh);
    const holder = kind === 'move' ? third : source;
    cutPower(mesh, standby);
    await mesh.advance(12_000);
    await deployed(mesh, third.number, { kind: `volume.${kind}`, ...onData, toHostId: holder.id });
    await mesh.advance(1_000);
    cutPower(mesh, holder);
    await boot(mesh, standby);
    await mesh.advance(25_000);
    if (kind === 'move') return void (await deployed(mesh, standby.number, failover));
    await expect(mesh.run(standby.number, failover)).rejects.toThrow('from before a restore');
    expect(JSON.stringify(volumeOn(third))).not.toMatch(/takenAt|shoal volume failover/);
  }),
);
