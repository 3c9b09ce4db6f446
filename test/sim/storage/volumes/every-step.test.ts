import { expect, it } from 'vitest';
import { tarOfFiles } from '../../../../agent/storage/volumes/volume-files-fake.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { begin, deployed, deployOf, onMesh, settledAt } from '../../framework/agent-scenario.ts';
import { atEveryStep, type EveryStepScenario, type Trial } from '../../framework/every-step.ts';
import { data, dockerVolumes, onData, onlyReplica, otherThan, replicasOf, three, volumesOf } from './scenario.ts';

const deployDb = deployOf('db', 1, { volumes: [data] });
const stewardOf = (mesh: MemoryMesh) => mesh.host(mesh.stewardOf('volumes/team/'));

/** Checks that each Docker volume is a current or an old copy, so that no unfinished one is left. */
async function expectNoLeftovers(mesh: MemoryMesh): Promise<void> {
  const listed = () => volumesOf(mesh).flatMap(({ dockerName, oldCopies }) => [dockerName ?? [], oldCopies].flat());
  await mesh.until('the cleanup', () => dockerVolumes(mesh).length === listed().length, 30_000);
  expect(volumesOf(mesh).filter(({ status }) => status !== 'ready')).toEqual([]);
}

/** Runs trials on a mesh where `db` has a saved row. */
const withDb =
  (prepare: (mesh: MemoryMesh) => Promise<Trial>): EveryStepScenario['run'] =>
  (play) =>
    onMesh(three, async (mesh) => {
      await deployed(mesh, 1, { kind: 'volume.create', ...onData, hostId: otherThan(mesh, stewardOf(mesh)).id });
      await deployed(mesh, 1, deployDb);
      await play(mesh, async () => {
        await settledAt(mesh, 'db', 1);
        onlyReplica(mesh).files.set('row', 'saved');
        return prepare(mesh);
      });
    });

async function expectRow(mesh: MemoryMesh, row: string | undefined): Promise<void> {
  await mesh.until('the row', () => replicasOf(mesh).length === 1 && onlyReplica(mesh).files.get('row') === row);
  await expectNoLeftovers(mesh);
}

atEveryStep('volume-move', {
  run: withDb(async (mesh) => {
    // The steward is neither the source nor the target, so its death must not fail the move.
    const source = onlyReplica(mesh).host;
    const target = otherThan(mesh, source, stewardOf(mesh));
    return {
      start: (via) => begin(mesh, via, { kind: 'volume.move', ...onData, toHostId: target.id }),
      async check({ state, problem }) {
        expect(state).not.toBe('failed');
        const host = state === 'succeeded' || problem?.detail.includes('already on') ? target : source;
        await mesh.until('the replica', () => replicasOf(mesh)[0]?.host === host);
        await expectRow(mesh, 'saved');
      },
    };
  }),
});

atEveryStep('volume-create', {
  run: (play) =>
    onMesh(three, (mesh) =>
      play(mesh, async () => {
        if (volumesOf(mesh).length > 0) await mesh.run(1, { kind: 'volume.delete', ...onData });
        await expectNoLeftovers(mesh);
        return {
          // The steward is the volume's host, so that its death also interrupts the work.
          start: (via) => begin(mesh, via, { kind: 'volume.create', ...onData, hostId: stewardOf(mesh).id }),
          async check({ state }) {
            await expectNoLeftovers(mesh);
            expect(volumesOf(mesh)).toHaveLength(state === 'succeeded' ? 1 : 0);
          },
        };
      }),
    ),
});

atEveryStep('volume-reset', {
  run: withDb(async (mesh) => ({
    start: (via) => begin(mesh, via, { kind: 'volume.reset', ...onData, toHostId: onlyReplica(mesh).host.id }),
    check: ({ state }) => expectRow(mesh, state === 'succeeded' ? undefined : 'saved'),
  })),
});

atEveryStep('volume-switch', {
  run: withDb(async (mesh) => {
    const { host } = onlyReplica(mesh);
    await deployed(mesh, 1, { kind: 'volume.reset', ...onData, toHostId: otherThan(mesh, host, stewardOf(mesh)).id });
    await expectRow(mesh, undefined);
    const copy = volumesOf(mesh)[0]?.oldCopies.findLast(({ hostId }) => hostId === host.id)?.id ?? '';
    return {
      start: (via) => begin(mesh, via, { kind: 'volume.switch', ...onData, copy }),
      async check({ state }) {
        const hasSwitched = volumesOf(mesh)[0]?.hostId === host.id;
        expect(hasSwitched || state !== 'succeeded').toBe(true);
        await expectRow(mesh, hasSwitched ? 'saved' : undefined);
        expect(volumesOf(mesh)[0]?.oldCopies.filter(({ isSecondHistory }) => isSecondHistory)).toEqual([]);
      },
    };
  }),
});

atEveryStep('volume-seed', {
  run: withDb(async (mesh) => {
    const { host, files } = onlyReplica(mesh);
    const [tar, { signal }] = [tarOfFiles(new Map([['row', 'saved']])), new AbortController()];
    const seed = await mesh.settle(
      host.platform.seeds.add('team', 'data', tar, { id: 'admin', role: 'admin' }, signal),
    );
    files.set('row', 'changed');
    return {
      start: (via) => begin(mesh, via, { kind: 'seed.copy', seed, mode: 'create', ...onData, toHostId: host.id }),
      check: ({ state }) => expectRow(mesh, state === 'succeeded' ? 'saved' : 'changed'),
    };
  }),
});

atEveryStep('volume-failover', {
  run: withDb(async (mesh) => {
    const volume = () => volumesOf(mesh)[0];
    const { host, engineId } = onlyReplica(mesh);
    if (volume()?.standby === undefined)
      await mesh.run(1, { kind: 'volume.update', ...onData, standbyIntervalMs: 10_000 });
    if (volume()?.status === 'ready') {
      const savedAt = new Date(mesh.clock.nowMs()).toISOString();
      await mesh.until('the standby', () => (volume()?.standby?.takenAt ?? '') > savedAt, 120_000);
      // The host stays up, so that the mesh keeps its majority when the steward dies.
      host.engine.volumes.delete(volume()?.dockerName ?? engineId);
      await mesh.until('the loss', () => volume()?.status === 'missing', 60_000);
    }
    const command = { kind: 'volume.failover', ...onData } as const;
    return {
      start: (via) => begin(mesh, via, command),
      async check() {
        if (volume()?.status === 'missing') await deployed(mesh, 1, command);
        await mesh.until('the row', () => replicasOf(mesh).some((each) => each.host !== host));
        await mesh.until('one replica', () => replicasOf(mesh).length === 1);
        expect(onlyReplica(mesh).files.get('row')).toBe('saved');
      },
    };
  }),
});

it('removes a Docker volume that its host has created and not recorded before it lost power', () =>
  onMesh(three, async (mesh) => {
    const host = otherThan(mesh, stewardOf(mesh), mesh.host(1));
    const createVolume = host.engine.createVolume.bind(host.engine);
    host.engine.createVolume = (...args) => createVolume(...args).finally(() => mesh.kill(host.number));
    const id = await begin(mesh, 1, { kind: 'volume.create', ...onData, hostId: host.id });
    expect(await mesh.finished(1, id, 120_000)).toMatchObject({ state: 'failed' });
    expect(dockerVolumes(mesh)).toHaveLength(1);
    await mesh.restart(host.number);
    await mesh.until('the cleanup', () => dockerVolumes(mesh).length === 0, 180_000);
  }));
