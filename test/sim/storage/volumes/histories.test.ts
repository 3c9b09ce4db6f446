import { describe, expect, it } from 'vitest';
import type { MemoryHost } from '../../../framework/memory-host.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { restoresOf } from '../../data/backups/restore/scenario.ts';
import { deployed, deployOf, onMesh } from '../../framework/agent-scenario.ts';
import { admin, listFor } from '../../health/problems/list-problems.ts';
import { boot, cutPower, failover, isolate, volumeOn, withStandby } from '../standbys/scenario.ts';
import { data, onData, onlyReplica, otherThan, replicasOf, three } from './scenario.ts';

const DAY_MS = 86_400_000;

const historyProblems = async (mesh: MemoryMesh, via: MemoryHost) =>
  (await listFor(mesh, admin, via.number)).filter(
    ({ kind }) => kind === 'volume.diverged' || kind === 'volume.split-brain',
  );

/** Deploys `db` with a row, and returns its host and the two others. */
async function withRow(mesh: MemoryMesh) {
  await deployed(mesh, 1, deployOf('db', 1, { volumes: [data] }));
  const { host: first, files } = onlyReplica(mesh);
  files.set('row', 'first');
  await mesh.advance(5_000);
  const second = otherThan(mesh, first);
  return { first, second, third: otherThan(mesh, first, second), files };
}

const serves = (mesh: MemoryMesh, host: MemoryHost, row: string | undefined) =>
  mesh.until(
    `only ${host.name} to serve ${row}`,
    () => {
      const [replica, other] = replicasOf(mesh);
      return replica?.host === host && replica.files.get('row') === row && other === undefined;
    },
    120_000,
  );

async function passDays(mesh: MemoryMesh, days: number): Promise<void> {
  mesh.clock.sleep(days * DAY_MS);
  await mesh.advance(130_000);
}

describe('a copy that was replaced without its host', () => {
  it('never expires, is one problem once that host is back, and can be made current', () =>
    onMesh(three, async (mesh) => {
      const { first, second, files } = await withRow(mesh);
      const team = restoresOf(mesh, 'team', () => second.number);
      await team.backUp();
      await mesh.advance(15_000);
      files.set('row', 'newer');
      const writtenAt = new Date(mesh.clock.nowMs()).toISOString();
      cutPower(mesh, first);
      await mesh.until('the loss', () => volumeOn(second).status === 'unreachable');
      await mesh.advance(30_000);
      await team.restore({ isDataOnly: true, host: second.name });
      expect(await historyProblems(mesh, second)).toEqual([]);

      await boot(mesh, first);
      await passDays(mesh, 3);
      const [copy] = volumeOn(second).oldCopies;
      expect(copy).toMatchObject({ hostName: first.name, isSecondHistory: true, writtenAt });
      expect(copy).not.toHaveProperty('expiresAt');
      const [problem, ...others] = await historyProblems(mesh, second);
      expect([problem?.kind, problem?.subject, others]).toEqual(['volume.diverged', 'team/data', []]);
      expect(problem?.detail).toContain(`the copy on ${second.name}, last written at`);
      expect(problem?.detail).toContain(`on ${first.name}, last written at ${writtenAt}`);

      await deployed(mesh, second.number, { kind: 'volume.switch', ...onData, copy: copy?.id ?? '' });
      await serves(mesh, first, 'newer');
      await passDays(mesh, 3);
      expect(await historyProblems(mesh, second)).toEqual([]);
      const [kept] = volumeOn(second).oldCopies;
      await deployed(mesh, second.number, { kind: 'volume.switch', ...onData, copy: kept?.id ?? '' });
      await serves(mesh, second, 'first');
    }));

  it('is critical if a writer still ran on it, and switches back together with the other volumes of its replica', () =>
    onMesh(three, async (mesh) => {
      const { source, standby } = await withStandby(mesh);
      isolate(mesh, source);
      await mesh.advance(15_000);
      await deployed(mesh, standby.number, failover);
      mesh.heal();
      await mesh.advance(60_000);
      expect(await historyProblems(mesh, standby)).toMatchObject([
        { kind: 'volume.split-brain', severity: 'critical' },
        { kind: 'volume.split-brain', severity: 'critical' },
      ]);
      const copy = volumeOn(standby).oldCopies.find(({ isSecondHistory }) => isSecondHistory)?.id ?? '';
      await deployed(mesh, standby.number, { kind: 'volume.switch', ...onData, copy });
      expect([volumeOn(standby).hostName, volumeOn(standby, 'log').hostName]).toEqual([source.name, source.name]);
      expect(await listFor(mesh, admin, standby.number)).not.toContainEqual(
        expect.objectContaining({ kind: expect.stringMatching(/^volume\./) }),
      );
    }));
});

it.each([
  ['keeps', true],
  ['removes', false],
])('%s a second history that a user has deleted behind a partition, if it is written afterwards: %s', (_, isWritten) =>
  onMesh(three, async (mesh) => {
    const { first, second, files } = await withRow(mesh);
    isolate(mesh, first);
    await mesh.advance(30_000);
    await deployed(mesh, second.number, { kind: 'volume.reset', ...onData, toHostId: second.id });
    const copy = volumeOn(second).oldCopies[0]?.id ?? '';
    await mesh.run(second.number, { kind: 'volume-copy.delete', ...onData, copy });
    await mesh.advance(1_000);
    if (isWritten) files.set('row', 'later');
    mesh.heal();
    await mesh.advance(60_000);
    expect(first.engine.volumes.size).toBe(Number(isWritten));
    expect(await historyProblems(mesh, second)).toHaveLength(Number(isWritten));
    if (isWritten) await mesh.run(second.number, { kind: 'volume-copy.delete', ...onData, copy });
    await mesh.until('its removal', () => first.engine.volumes.size === 0);
  }),
);

it('asks no question about a copy whose host has confirmed its reset', () =>
  onMesh(three, async (mesh) => {
    const { first, second } = await withRow(mesh);
    await deployed(mesh, 1, { kind: 'volume.reset', ...onData, toHostId: second.id });
    await serves(mesh, second, undefined);
    await passDays(mesh, 2);
    expect(volumeOn(second).oldCopies).toMatchObject([{ hostName: first.name }]);
    expect(await historyProblems(mesh, second)).toEqual([]);
  }));

describe('an old copy that a user takes back behind a partition', () => {
  /** Moves the data away from its first host, and cuts the third host off. */
  async function withOldCopy(mesh: MemoryMesh) {
    const hosts = await withRow(mesh);
    await deployed(mesh, 1, { kind: 'volume.move', ...onData, toHostId: hosts.second.id });
    await mesh.advance(5_000);
    return { ...hosts, copy: volumeOn(hosts.third).oldCopies[0]?.id ?? '' };
  }

  it.each(['switch', 'convert'] as const)('survives a later delete from the other side: %s', (how) =>
    onMesh(three, async (mesh) => {
      const { first, third, copy, files } = await withOldCopy(mesh);
      isolate(mesh, third);
      await mesh.advance(15_000);
      if (how === 'switch') await deployed(mesh, first.number, { kind: 'volume.switch', ...onData, copy });
      else await mesh.run(first.number, { kind: 'volume-copy.convert', ...onData, copy, name: 'rescued' });
      files.set('row', 'live');
      const engineId = onlyReplica(mesh).engineId;
      await mesh.run(third.number, { kind: 'volume-copy.delete', ...onData, copy });
      mesh.heal();
      await mesh.advance(90_000);
      const volume = volumeOn(third, how === 'switch' ? 'data' : 'rescued');
      expect(first.engine.volumes.get(volume.dockerName ?? '')?.files.get('row')).toBe('live');
      expect([volume.status, onlyReplica(mesh).engineId]).toEqual(['ready', engineId]);
    }),
  );

  it('does not expire while a member is away, and does once all are back', () =>
    onMesh(three, async (mesh) => {
      const { first, third } = await withOldCopy(mesh);
      isolate(mesh, third);
      await passDays(mesh, 2);
      expect(first.engine.volumes.size).toBe(1);
      mesh.heal();
      await mesh.until('its expiry', () => first.engine.volumes.size === 0, 180_000);
    }));
});
