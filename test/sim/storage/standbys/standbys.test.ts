import { describe, expect, it } from 'vitest';
import { operationRecords } from '../../../../agent/foundation/catalog/records.ts';
import { eventKinds } from '../../../../agent/foundation/events/records.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { deployed, deployOf, drain, onMesh, settledAt } from '../../framework/agent-scenario.ts';
import { alertsOn } from '../../health/notifications/alert-scenario.ts';
import { data, dockerVolumes, onData, onlyReplica, replicasOf, three } from '../volumes/scenario.ts';
import {
  boot,
  cutPower,
  deployDb,
  eventsOn,
  failover,
  hasStandby,
  INTERVAL_MS,
  isolate,
  routedBy,
  rowsIn,
  standbyRows,
  volumeOn,
  withStandby,
} from './scenario.ts';

const scenario =
  (play: (mesh: MemoryMesh) => Promise<void>, hosts = 3) =>
  () =>
    onMesh({ ...three, hosts }, play);
const update = { kind: 'volume.update', ...onData } as const;

describe('a standby', () => {
  it(
    'holds matching copies of all volumes, writes no history, and is deleted when it is turned off',
    scenario(async (mesh) => {
      const { source, standby } = await withStandby(mesh);
      const history = () =>
        [operationRecords, ...eventKinds].flatMap((kind) => source.services.catalog.keys(kind.prefix()));
      const before = history();
      const seen = new Set<number>();
      await mesh.until('four updates', () => {
        const [rows = 0, log] = standbyRows(standby);
        expect(log).toBe(rows);
        return seen.add(rows).size === 4;
      });
      expect(history()).toEqual(before);
      expect(dockerVolumes(mesh)).toHaveLength(6);
      await mesh.run(1, { ...update, standbyIntervalMs: 0 });
      await mesh.until('only the volumes are left', () => dockerVolumes(mesh).length === 2);
      expect(volumeOn(source)).not.toHaveProperty('standby');
    }),
  );

  it(
    'pauses the app only for staging, however slow the link is, and not at all while nothing changes',
    scenario(async (mesh) => {
      const { source, standby, stopWriting } = await withStandby(mesh);
      const updates = async (count: number) => {
        const seen = new Set<string | undefined>();
        await mesh.until('updates', () => seen.add(volumeOn(standby).standby?.takenAt).size > count, 300_000);
      };
      source.volumeFiles.passMs = 12_000;
      await updates(2);
      expect(volumeOn(standby).standby?.pausedMs).toBe(200);
      stopWriting();
      await updates(1);
      const pauses = source.engine.calls.get('pause');
      await updates(1);
      expect([volumeOn(standby).standby?.pausedMs, source.engine.calls.get('pause')]).toEqual([0, pauses]);
      expect(standbyRows(standby)[0]).toBe(Number(onlyReplica(mesh).files.get('rows')));
    }, 2),
  );

  it(
    'refuses settings that cannot work, and a failover that would lose data needlessly',
    scenario(async (mesh) => {
      await deployed(mesh, 1, deployDb);
      await expect(mesh.run(1, failover)).rejects.toThrow('no finished standby');
      await expect(mesh.run(1, { ...update, standbyIntervalMs: 500 })).rejects.toThrow('at least 10 s');
      await expect(mesh.run(1, { ...update, autoFailover: true })).rejects.toThrow('needs a standby');
      await expect(mesh.run(1, { ...update, standbyIntervalMs: 60_000, autoFailover: true })).rejects.toThrow(
        'three members',
      );
      const nfs = { server: '10.0.0.1', path: '/a' };
      await expect(
        mesh.run(1, { kind: 'volume.create', stack: 'team', volume: 'share', nfs, standbyIntervalMs: 60_000 }),
      ).rejects.toThrow('NFS');
      await withStandby(mesh);
      await expect(mesh.run(1, failover)).rejects.toThrow('shoal volume move team/data --to');
    }, 2),
  );

  it(
    'goes to another zone, avoids a full disk, and reports when it is stale',
    scenario(async (mesh) => {
      await deployed(mesh, 1, deployDb);
      const source = onlyReplica(mesh).host;
      const [near = source, far = source] = mesh.hosts.filter((host) => host !== source);
      await mesh.run(1, { kind: 'host.set', hostId: far.id, labels: { zone: 'b' } });
      far.volumeFiles.freeBytes = 0;
      await withStandby(mesh);
      expect(volumeOn(source).standby?.hostName).toBe(near.name);
      near.volumeFiles.freeBytes = 0;
      await mesh.until('an incident', () => alertsOn(far).some(({ kind }) => kind === 'standby.stale'));
      expect(volumeOn(far).standby).toMatchObject({ state: 'stale', detail: expect.stringContaining('No space left') });
      far.volumeFiles.freeBytes = Infinity;
      await hasStandby(mesh, source, near);
    }),
  );

  it(
    'reports that automatic failover is off once the mesh has too few members',
    scenario(async (mesh) => {
      const { source, third } = await withStandby(mesh, true);
      const problems = () => alertsOn(source).filter(({ kind }) => kind.startsWith('standby.'));
      expect(problems()).toEqual([]);
      await mesh.finished(source.number, await drain(mesh, source.number, third.number));
      await mesh.run(source.number, { kind: 'host.remove', hostId: third.id });
      await mesh.until('an incident', () => problems().length > 0);
      expect(problems()).toMatchObject([{ kind: 'standby.degraded', message: expect.stringContaining('members') }]);
    }),
  );

  it(
    'follows a move, a drain of its host and the loss of its host',
    scenario(async (mesh) => {
      const { standby: source } = await withStandby(mesh);
      await deployed(mesh, 1, { kind: 'volume.move', ...onData, toHostId: source.id });
      await hasStandby(mesh, source, source);
      const standbyHost = () => mesh.hosts.find(({ name }) => name === volumeOn(source).standby?.hostName) ?? source;
      const drained = standbyHost();
      await mesh.finished(1, await drain(mesh, 1, drained.number));
      await hasStandby(mesh, source, drained);
      const lost = standbyHost();
      cutPower(mesh, lost);
      await hasStandby(mesh, source, lost, 180_000);
      await boot(mesh, lost);
      await mesh.until(
        'the former standbys are deleted',
        () => [source, drained, lost].flatMap(standbyRows).length === 0,
      );
      expect(eventsOn(source, 'volume.standby-kept')).toEqual([]);
    }, 4),
  );

  it(
    'covers each replica of a per-replica volume, away from its sibling',
    scenario(async (mesh) => {
      await deployed(mesh, 1, deployOf('db', 2, { volumes: [{ ...data, sharing: 'per-replica' }] }));
      await mesh.run(1, { ...update, standbyIntervalMs: INTERVAL_MS });
      const volumes = () => mesh.host(1).platform.volumes.list('team');
      await mesh.until(
        'two standbys',
        () => volumes().filter(({ standby }) => standby?.state === 'current').length === 2,
      );
      const hosts = volumes().map(({ hostName }) => hostName);
      expect(new Set(hosts).size).toBe(2);
      for (const { standby } of volumes()) expect(hosts).not.toContain(standby?.hostName);
    }),
  );

  it.each(['emptied', 'reset after its host was lost'])('is kept as an old copy when the volume is %s', (how) =>
    onMesh(three, async (mesh) => {
      const { source, standby, third, stopWriting } = await withStandby(mesh);
      stopWriting();
      const [rows] = standbyRows(standby);
      if (how === 'emptied') onlyReplica(mesh).files.clear();
      else {
        cutPower(mesh, source);
        await mesh.until('the loss', () => volumeOn(third).status === 'unreachable');
        for (const volume of ['data', 'log'])
          await deployed(mesh, third.number, { kind: 'volume.reset', stack: 'team', volume, toHostId: third.id });
      }
      const kept = () => volumeOn(standby).oldCopies.find(({ hostId }) => hostId === standby.id);
      await mesh.until('an old copy', () => kept() !== undefined);
      await mesh.advance(3 * INTERVAL_MS);
      expect(rowsIn(standby, kept()?.dockerName)).toBe(rows);
    }),
  );
});

describe('a manual failover', () => {
  it(
    'reports the loss once, even if its host loses power right after the switch',
    scenario(async (mesh) => {
      const { source, standby, third } = await withStandby(mesh);
      cutPower(mesh, source);
      await mesh.until('the loss', () => [standby, third].every((host) => volumeOn(host).status === 'unreachable'));
      const { takenAt = '' } = volumeOn(standby).standby ?? {};
      await mesh.run(third.number, failover);
      await mesh.until('the switch', () => volumeOn(standby).hostId === standby.id);
      cutPower(mesh, standby);
      await boot(mesh, standby);
      await settledAt(mesh, 'db', 1, [standby]);
      expect(eventsOn(third, 'volume.failed-over')).toEqual([expect.stringContaining(`writes after ${takenAt}`)]);
    }),
  );

  it(
    'starts the app on the last finished update, and the rebooted host never serves its old copy',
    scenario(async (mesh) => {
      const { source, standby, third, stopWriting } = await withStandby(mesh);
      await mesh.until('a pause', () => source.engine.containers.some(({ state }) => state === 'paused'));
      const [rows] = standbyRows(standby);
      cutPower(mesh, source);
      stopWriting();
      await mesh.until('the loss', () => [standby, third].every((host) => volumeOn(host).status === 'unreachable'));
      await mesh.until('the advice', () => /shoal volume failover team.data/.test(volumeOn(third).detail ?? ''));
      await deployed(mesh, third.number, failover);
      await settledAt(mesh, 'db', 1, [standby]);
      expect(['data', 'log'].map((name) => rowsIn(standby, volumeOn(standby, name).dockerName))).toEqual([rows, rows]);
      await hasStandby(mesh, standby, source);

      let hasServed = false;
      mesh.clock.every(20, () => {
        hasServed ||= replicasOf(mesh).some(({ host }) => host === source);
      });
      isolate(mesh, source);
      await boot(mesh, source);
      await mesh.advance(90_000);
      expect(volumeOn(source).standby?.detail).toContain('may have failed over');
      mesh.heal();
      await mesh.until('its container is removed', () => source.engine.containers.length === 0);
      expect(hasServed).toBe(false);

      const idOf = (name: string) => volumeOn(third, name).oldCopies[0]?.id ?? '';
      await mesh.advance(2_000);
      await mesh.run(third.number, { kind: 'volume-copy.delete', stack: 'team', volume: 'log', copy: idOf('log') });
      await mesh.run(third.number, { kind: 'volume-copy.convert', ...onData, copy: idOf('data'), name: 'old' });
      await deployed(mesh, third.number, deployOf('reader', 1, { volumes: [{ ...data, name: 'old' }] }));
      expect(Number(onlyReplica(mesh, 'reader').files.get('rows'))).toBeGreaterThan(rows ?? 0);
      expect([...source.engine.volumes.keys()]).toEqual(['team.data']);
    }),
  );

  it(
    'removes a writer that still runs from routing, and lets the volume move back later',
    scenario(async (mesh) => {
      const { source, standby, third } = await withStandby(mesh);
      mesh.kill(source.number);
      await mesh.until('the loss', () => [standby, third].every((host) => volumeOn(host).status === 'unreachable'));
      expect(routedBy(third)).toEqual([source.id]);
      await deployed(mesh, third.number, failover);
      await mesh.advance(1_000);
      expect(replicasOf(mesh)).toHaveLength(2);
      expect([routedBy(third), routedBy(standby)]).toEqual([[standby.id], [standby.id]]);
      await mesh.restart(source.number);
      await settledAt(mesh, 'db', 1);
      await mesh.until('the host is back', () => source.engine.containers.length === 0);
      await mesh.advance(2_000);
      await deployed(mesh, third.number, { kind: 'volume.move', ...onData, toHostId: source.id });
      await mesh.until('traffic follows', () => routedBy(third).join() === source.id);
    }),
  );

  it(
    'works with two hosts, and after Docker has lost the volume',
    scenario(async (mesh) => {
      const { source, standby } = await withStandby(mesh);
      await mesh.settle(source.engine.remove(onlyReplica(mesh).engineId, new AbortController().signal));
      source.engine.volumes.clear();
      await mesh.until('the loss', () => volumeOn(standby).status === 'missing');
      const [rows = 0] = standbyRows(standby);
      await deployed(mesh, 1, failover);
      await settledAt(mesh, 'db', 1, [standby]);
      expect(Number(onlyReplica(mesh).files.get('rows'))).toBeGreaterThanOrEqual(Math.max(1, rows));
    }, 2),
  );
});
