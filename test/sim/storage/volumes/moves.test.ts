import { describe, expect, it } from 'vitest';
import { ShoalError } from '../../../../protocol/errors.ts';
import { verbatim } from '../../../../protocol/messages/message.ts';
import type { MemoryHost } from '../../../framework/memory-host.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { begin, deployed, deployOf, onMesh, seeds, settledAt } from '../../framework/agent-scenario.ts';
import {
  data,
  dockerVolumes,
  insertRows,
  onData,
  onlyReplica,
  otherThan,
  powerOff,
  replicasOf,
  stageOf,
  three,
  volumesOf,
} from './scenario.ts';

/** Deploys a database that takes half a second to stop. */
async function database(mesh: MemoryMesh) {
  await deployed(
    mesh,
    1,
    deployOf('db', 1, { volumes: [data], command: ['sh', '-c', 'trap "" TERM; sleep 999999'], stopGraceMs: 500 }),
  );
  const checkRows = insertRows(mesh);
  await mesh.advance(500);
  const source = onlyReplica(mesh).host;
  const target = otherThan(mesh, source);
  const move = () => begin(mesh, source.number, { kind: 'volume.move', ...onData, toHostId: target.id });
  return { source, target, checkRows, move };
}

async function reach(mesh: MemoryMesh, host: MemoryHost, id: string, phase: string): Promise<void> {
  for (let step = 0; step < 5_000; step++) {
    if (stageOf(host, id) === phase) return;
    await mesh.advance(2);
  }
  throw new Error(`the move never reached the phase ${phase}`);
}

const drainWithVolumes = async (mesh: MemoryMesh, { id: hostId }: MemoryHost) =>
  mesh.finished(
    1,
    await begin(mesh, 1, { kind: 'host.drain', hostId, moves: [], moveVolumes: true, deadlineMs: 3_000 }),
  );

describe('moving a volume', () => {
  it('keeps every row, and deletes the source a day later', async () => {
    await onMesh(three, async (mesh) => {
      const { source, target, checkRows, move } = await database(mesh);
      expect(await mesh.finished(1, await move())).toMatchObject({ state: 'succeeded' });
      expect(onlyReplica(mesh).host.name).toBe(target.name);
      checkRows();
      for (const [hours, copies] of [
        [23, 1],
        [25, 0],
      ] as const) {
        for (const host of mesh.hosts) host.skewMs = hours * 3_600_000;
        await mesh.advance(10_000);
        expect(source.engine.volumes.size, 'a clock step does not count').toBe(1);
        await mesh.stopAgent(source.number);
        await mesh.restart(source.number);
        await mesh.advance(5_000);
        expect(source.engine.volumes.size).toBe(copies);
      }
    });
  });

  /** Makes a method time out, as it does on an overloaded host, for the two minutes after its first use. */
  function timeOut(mesh: MemoryMesh, owner: object, method: string, isSlow = (_args: unknown[]) => true): void {
    const original = Reflect.get(owner, method).bind(owner);
    let untilMs: number | undefined;
    Reflect.set(owner, method, async (...args: unknown[]) => {
      if (isSlow(args)) untilMs ??= mesh.clock.monotonicMs() + 120_000;
      if (!isSlow(args) || mesh.clock.monotonicMs() >= (untilMs ?? 0)) return original(...args);
      await new Promise<void>((resolve) => mesh.clock.after(10_000, resolve));
      throw new ShoalError('timeout', verbatim('no response'));
    });
  }
  const slowCall = (name: string) => (mesh: MemoryMesh, source: MemoryHost) =>
    timeOut(mesh, source.agent?.transport ?? {}, 'call', ([, method]) => method === name);
  const delays: Record<string, (mesh: MemoryMesh, source: MemoryHost, target: MemoryHost) => void> = {
    bid: slowCall('host.quote'),
    'measure the volume': (mesh, source) => timeOut(mesh, source.volumeFiles, 'measure'),
    'create its copy': (mesh, _source, target) => timeOut(mesh, target.engine, 'findVolume'),
    'prepare its copy': (_mesh, _source, target) => Object.assign(target.volumeFiles, { prepareMs: 120_000 }),
    'look up an image': (mesh, _source, target) => timeOut(mesh, target.engine, 'findImage'),
    'accept the data': (mesh, source) => timeOut(mesh, source.volumeFiles, 'send'),
    'list the containers': (mesh, source) => timeOut(mesh, source.engine, 'volumeUsers'),
    'stop the app': (mesh, source) => timeOut(mesh, source.engine, 'stop'),
    'report its images': slowCall('volumes.has-images'),
    'confirm the switch': (mesh, _source, target) => slowCall('volumes.switch')(mesh, target),
  };
  it('deletes the unfinished copy of a move whose source was lost, once the disk of its target is short', async () => {
    await onMesh({ ...three, hasDiskMeters: true }, async (mesh) => {
      const { source, target, checkRows, move } = await database(mesh);
      source.volumeFiles.passMs = 60_000;
      const id = await move();
      await mesh.advance(5_000);
      mesh.kill(source.number);
      expect(await mesh.finished(target.number, id, 120_000)).toMatchObject({ state: 'failed' });
      await mesh.advance(65_000);
      expect(target.engine.volumes.size).toBe(1);
      target.diskMeter.uses.set('filler', { bytes: 8_500 * 1024 ** 2 });
      await mesh.until('the unfinished copy to be deleted', () => target.engine.volumes.size === 0, 90_000);
      await mesh.restart(source.number);
      await settledAt(mesh, 'db', 1);
      checkRows();
    });
  });

  it.each(Object.keys(delays))('waits for a live host that takes two minutes to %s', async (step) => {
    await onMesh(three, async (mesh) => {
      const { source, target, checkRows, move } = await database(mesh);
      delays[step]?.(mesh, source, target);
      const startMs = mesh.clock.monotonicMs();
      expect(await mesh.finished(1, await move(), 180_000)).toMatchObject({ state: 'succeeded' });
      expect(mesh.clock.monotonicMs() - startMs).toBeGreaterThan(120_000);
      expect([onlyReplica(mesh).host.name, target.engine.volumes.size]).toEqual([target.name, 1]);
      checkRows();
    });
  });

  it('stops waiting for a slow target that dies', async () => {
    await onMesh(three, async (mesh) => {
      const { source, target, checkRows, move } = await database(mesh);
      slowCall('volumes.has-images')(mesh, source);
      const id = await move();
      await mesh.advance(15_000);
      powerOff(mesh, target);
      expect(await mesh.finished(source.number, id, 120_000)).toMatchObject({ problem: { code: 'host-unreachable' } });
      checkRows();
    });
  });

  const phases = ['copying', 'stopping', 'stopped', 'starting', 'switched'];
  it.each(
    (['source', 'target'] as const).flatMap((side) => ['requested', ...phases].map((phase) => [side, phase] as const)),
  )('waits for Docker on the %s, which freezes when the move is %s', async (side, phase) => {
    await onMesh(three, async (mesh) => {
      const { checkRows, move, ...hosts } = await database(mesh);
      const { engine } = hosts[side];
      const id = phase === 'requested' ? undefined : await move();
      if (id !== undefined) await reach(mesh, hosts.source, id, phase);
      engine.freeze();
      mesh.clock.after(55_000, () => engine.recover());
      await mesh.advance(45_000);
      expect(await mesh.finished(1, id ?? (await move()), 120_000)).toMatchObject({ state: 'succeeded' });
      expect(onlyReplica(mesh).host.name).toBe(hosts.target.name);
      checkRows();
    });
  });

  it('accepts a target that has not bid only if the operation will wait for it', async () => {
    await onMesh(three, async (mesh) => {
      const { source, target } = await database(mesh);
      slowCall('host.quote')(mesh, source);
      const { signal } = new AbortController();
      const choose = (canBeSlow: boolean) =>
        mesh.settle(source.platform.volumes.chooseHost('team', 'data', target.name, signal, { canBeSlow }));
      expect(await choose(true)).toBe(target.id);
      await expect(choose(false)).rejects.toMatchObject({ code: 'unplaceable' });
    });
  });

  it.each([
    [2, 'succeeded'],
    [1_000, 'failed'],
  ])('after %i refused connections, has soon %s', async (count, state) => {
    await onMesh(three, async (mesh) => {
      const { source, checkRows, move } = await database(mesh);
      const send = source.volumeFiles.send.bind(source.volumeFiles);
      let attempts = 0;
      source.volumeFiles.send = (...args) =>
        ++attempts > count ? send(...args) : Promise.reject(new ShoalError('host-unreachable', verbatim('refused')));
      expect(await mesh.finished(1, await move(), 45_000)).toMatchObject({ state });
      checkRows();
    });
  });

  it('restarts the app on the source if the final pass hangs', async () => {
    await onMesh(three, async (mesh) => {
      const { source, checkRows, move } = await database(mesh);
      const id = await move();
      await reach(mesh, source, id, 'stopping');
      source.volumeFiles.passMs = 24 * 3_600_000;
      expect((await mesh.finished(1, id, 11 * 60_000)).problem?.detail).toContain('timed out');
      await settledAt(mesh, 'db', 1);
      await mesh.advance(100);
      expect(onlyReplica(mesh).host.name).toBe(source.name);
      checkRows();
    });
  });

  const faults = ['source agent', 'target host', 'stewards', 'network of the source'] as const;
  it.each(faults.flatMap((fault) => phases.map((phase) => [fault, phase] as const)))(
    'loses no row if the %s fails while it is %s',
    async (fault, phase) => {
      for (const seed of seeds(1)) {
        await onMesh({ hosts: 4, latencyMs: 5, seed }, async (mesh) => {
          const { source, target, checkRows, move } = await database(mesh);
          const id = await move();
          await reach(mesh, source, id, phase);
          if (fault === 'source agent') mesh.kill(source.number);
          else if (fault === 'target host') powerOff(mesh, target);
          else if (fault === 'stewards')
            for (const key of ['apps/team/db', 'volumes/team/']) mesh.kill(mesh.stewardOf(key, mesh.hosts));
          else
            mesh.partition(
              [source.number],
              [1, 2, 3, 4].filter((number) => number !== source.number),
            );
          await mesh.advance(seed % 2 === 0 ? 2_000 : 45_000);
          if (fault === 'target host' && seed % 2 === 1)
            expect(replicasOf(mesh).map(({ host }) => host.name)).toEqual(phase === 'switched' ? [] : [source.name]);
          mesh.heal();
          if (fault === 'target host') target.engine.recover();
          for (const { number, agent } of mesh.hosts) if (agent === undefined) await mesh.restart(number);
          await mesh.finished(source.number, id, 120_000);
          await settledAt(mesh, 'db', 1);
          await mesh.advance(10_000);
          checkRows();
          expect(volumesOf(mesh), `seed ${seed}`).toMatchObject([
            { status: 'ready', hostId: onlyReplica(mesh).host.id },
          ]);
          if (phase === 'switched') expect(onlyReplica(mesh).host.name).toBe(target.name);
        });
      }
    },
  );

  it.each(['a full disk', 'a refused start', 'a cancellation'] as const)(
    'returns to the source after %s',
    async (fault) => {
      await onMesh(three, async (mesh) => {
        const { source, target, checkRows, move } = await database(mesh);
        const id = await move();
        await reach(mesh, source, id, 'stopped');
        if (fault === 'a full disk') target.volumeFiles.freeBytes = 0;
        else if (fault === 'a refused start')
          target.engine.start = () => Promise.reject(new ShoalError('create-failed', verbatim('no such device')));
        else await mesh.cancel(1, id);
        const code = { 'a full disk': 'disk-full', 'a refused start': 'create-failed', 'a cancellation': 'cancelled' }[
          fault
        ];
        expect(await mesh.finished(1, id)).toMatchObject({ problem: { code } });
        await settledAt(mesh, 'db', 1);
        await mesh.until('the partial copy is deleted', () => dockerVolumes(mesh).length === 1);
        expect(onlyReplica(mesh).host.name).toBe(source.name);
        checkRows();
      });
    },
  );

  it.each(['copying', 'stopping'])('goes on without more downtime if its steward dies while it is %s', (phase) =>
    onMesh({ hosts: 4, latencyMs: 2 }, async (mesh) => {
      const stewards = ['volumes/team/', 'apps/team/db'].map((key) => mesh.host(mesh.stewardOf(key)));
      const [steward = expect.unreachable()] = stewards;
      const source = otherThan(mesh, ...stewards);
      const target = otherThan(mesh, source, steward);
      await deployed(mesh, 1, { kind: 'volume.create', ...onData, hostId: source.id });
      const { checkRows } = await database(mesh);
      const id = await begin(mesh, source.number, { kind: 'volume.move', ...onData, toHostId: target.id });
      await reach(mesh, source, id, phase);
      await mesh.advance(20);
      mesh.kill(steward.number);
      if (phase === 'stopping' && stewards[1] !== steward)
        await mesh.until('the replica on the target', () => replicasOf(mesh)[0]?.host === target, 3_000);
      expect(await mesh.finished(source.number, id, 60_000)).toMatchObject({ state: 'succeeded' });
      checkRows();
    }),
  );

  it('does not let a replaced copy come back with a host that joins again', async () => {
    await onMesh(three, async (mesh) => {
      const { source, target, checkRows, move } = await database(mesh);
      await mesh.finished(1, await move());
      const rejoined = otherThan(mesh, source, target);
      for (const [name, volume] of source.engine.volumes) rejoined.engine.volumes.set(name, volume);
      await mesh.run(target.number, { kind: 'host.remove', hostId: source.id, force: true });
      powerOff(mesh, source);
      await mesh.until('the copy is found', () => volumesOf(mesh)[0]?.oldCopies[0]?.hostId === rejoined.id);
      expect(volumesOf(mesh)).toMatchObject([{ hostId: target.id }]);
      checkRows();
    });
  });
});

describe('a drain that moves volumes', () => {
  it('takes along everything that shares them, and unused volumes, even past its deadline', async () => {
    await onMesh(three, async (mesh) => {
      const { source, checkRows } = await database(mesh);
      await deployed(
        mesh,
        1,
        deployOf('reader', 2, {
          volumes: [
            { ...data, readOnly: true },
            { name: 'index', target: '/index', sharing: 'per-replica' },
          ],
        }),
      );
      await deployed(mesh, 1, { kind: 'volume.create', stack: 'team', volume: 'unused', hostId: source.id });
      expect(await drainWithVolumes(mesh, source)).toMatchObject({ state: 'succeeded' });
      expect(volumesOf(mesh).map(({ hostId }) => hostId === source.id)).toEqual([false, false, false, false]);
      const stuck = mesh
        .host(1)
        .platform.events({ kind: 'container.stuck' })
        .map(({ message }) => message)
        .join();
      expect(stuck).not.toContain('--move-volumes');
      expect(replicasOf(mesh, 'reader').map(({ host }) => host.name)).toEqual(
        Array(2).fill(onlyReplica(mesh).host.name),
      );
      checkRows();
    });
  });

  it('fails with the reason, and never stops the app, if no host has space', async () => {
    await onMesh(three, async (mesh) => {
      const { source, checkRows } = await database(mesh);
      const { engineId } = onlyReplica(mesh);
      for (const host of mesh.hosts) host.volumeFiles.freeBytes = 0;
      expect((await drainWithVolumes(mesh, source)).problem?.detail).toMatch(/team\/data.*No space/);
      await mesh.advance(10_000);
      expect(onlyReplica(mesh).engineId).toBe(engineId);
      checkRows();
    });
  });
});

it('moves the volume of a replica that has finished, and does not start it again', () =>
  onMesh(three, async (mesh) => {
    const finishes = { command: ['sh', '-c', 'sleep 3'], restartRules: { onlyOnFailure: true } };
    await deployed(mesh, 1, deployOf('db', 1, { volumes: [data], ...finishes }));
    const target = otherThan(mesh, onlyReplica(mesh).host);
    await mesh.advance(10_000);
    await deployed(mesh, 1, { kind: 'volume.move', ...onData, toHostId: target.id });
    expect(volumesOf(mesh)).toMatchObject([{ hostName: target.name }]);
    expect(replicasOf(mesh)).toEqual([]);
  }));

it('drains the volume of an app that must run with another one, although it comes first', async () => {
  await onMesh(three, async (mesh) => {
    const { source } = await database(mesh);
    const affinity = [{ app: 'db', rule: 'with', required: true }] as const;
    await deployed(mesh, 1, deployOf('cache', 1, { volumes: [{ ...data, name: 'cache' }], affinity: [...affinity] }));
    expect(await drainWithVolumes(mesh, source)).toMatchObject({ state: 'succeeded' });
    const hostsOf = (app: string) => replicasOf(mesh, app).map(({ host }) => host.name);
    expect(hostsOf('db')).not.toEqual([source.name]);
    expect(hostsOf('cache')).toEqual(hostsOf('db'));
  });
});
