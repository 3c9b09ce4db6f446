import { expect, it } from 'vitest';
import type { TakeOptions } from '../../../../agent/storage/volumes/point-in-time.ts';
import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { MemoryHost } from '../../../framework/memory-host.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { deployed, deployOf, onMesh, settledAt } from '../../framework/agent-scenario.ts';
import { data, dockerVolumes, powerOff, three } from './scenario.ts';

const { signal } = new AbortController();
const log = { name: 'log', target: '/log' };
const take = (host: MemoryHost, names = ['data'], options: TakeOptions = {}) =>
  host.services.pointInTime.take(
    names.map((name) => ({ stack: 'team', name })),
    options,
    signal,
  );
const failureOf = (mesh: MemoryMesh, work: Promise<unknown>) => mesh.settle(work.catch((error: unknown) => error));
const isPaused = ({ engine }: MemoryHost) => engine.containers.some(({ state }) => state === 'paused');
const reported = (mesh: MemoryMesh) => mesh.running[0]?.platform.containers({ stack: 'team' }) ?? [];

/** Records the length of each pause on a host. */
function watchPauses(mesh: MemoryMesh, host: MemoryHost): number[] {
  const pausesMs: number[] = [];
  let wasPaused = false;
  mesh.clock.every(20, () => {
    if (isPaused(host)) pausesMs.push((wasPaused ? (pausesMs.pop() ?? 0) : 0) + 20);
    wasPaused = isPaused(host);
  });
  return pausesMs;
}

const withApp = (play: (mesh: MemoryMesh, host: MemoryHost) => Promise<void>) =>
  onMesh(three, async (mesh) => {
    const image = deployOf('db', 1).spec?.image ?? '';
    const sidecars = [{ name: 'shipper', image, volumes: [log] }];
    const roles = [{ name: 'primary', command: ['true'] }];
    await deployed(mesh, 1, deployOf('db', 1, { volumes: [data], sidecars, roles }));
    await mesh.advance(3_000);
    const host = mesh.hosts.find(({ engine }) => engine.containers.length > 0) ?? expect.unreachable();
    host.volumeFiles.cloneMs = { live: 2_000, final: 6_000 };
    await play(mesh, host);
  });

it('copies the volumes of a main container and a sidecar at one instant, and the replica stays ready', () =>
  withApp(async (mesh, host) => {
    const filesOf = (name = '') => host.engine.volumes.get(name)?.files;
    const before = reported(mesh);
    expect(before).toMatchObject([{ ready: true, roles: [{ name: 'primary' }] }]);
    const states = new Set<string>();
    const writesMs: number[] = [];
    mesh.clock.every(20, () => {
      states.add(JSON.stringify(reported(mesh)));
      for (const { state, volumes = {} } of host.engine.containers)
        if (state === 'running')
          for (const name of Object.values(volumes)) {
            filesOf(name)?.set('at', `${mesh.clock.nowMs()}`);
            writesMs.push(mesh.clock.nowMs());
          }
    });
    const copy = await mesh.settle(take(host, ['data', 'log']));
    // The fake reads a volume at once. A real pass takes the whole pause, so nothing may write meanwhile.
    const takenMs = Date.parse(copy.takenAt);
    expect(writesMs.filter((atMs) => atMs > takenMs && atMs < takenMs + copy.pausedMs)).toEqual([]);
    const [first, second] = copy.volumes.map(({ dockerName }) => Number(filesOf(dockerName)?.get('at')));
    expect(first).toBe(second);
    expect(Date.parse(copy.takenAt) - (first ?? 0)).toBeLessThanOrEqual(20);
    expect(copy.pausedMs).toBe(6_000);
    await mesh.settle(Promise.resolve(copy[Symbol.asyncDispose]()));
    await mesh.advance(5_000);
    expect([...states]).toEqual([JSON.stringify(before)]);
    expect(dockerVolumes(mesh).sort()).toEqual(['team.data', 'team.log']);
  }));

it('ends a pause within 10 s if the last pass is slow, and leaves nothing behind', () =>
  withApp(async (mesh, host) => {
    const pausesMs = watchPauses(mesh, host);
    host.volumeFiles.cloneMs.final = 60_000;
    expect(await failureOf(mesh, take(host))).toMatchObject({ code: 'timeout' });
    expect([pausesMs.length, Math.max(...pausesMs) <= 10_000, isPaused(host)]).toEqual([1, true, false]);
    expect(dockerVolumes(mesh)).toHaveLength(2);
  }));

it('does not say that the app runs if Docker does not resume it', () =>
  withApp(async (mesh, host) => {
    host.volumeFiles.cloneMs.final = 60_000;
    host.engine.unpause = () => Promise.reject(new ShoalError('timeout', msg('docker.timeout', { seconds: 10 })));
    expect(await failureOf(mesh, take(host))).toMatchObject({ codedMessage: { code: 'volumes.not-resumed' } });
  }));

it('lets the app run between the pauses of concurrent copies', () =>
  withApp(async (mesh, host) => {
    const pausesMs = watchPauses(mesh, host);
    await mesh.settle(Promise.all([take(host), take(host), take(host, ['log'])]));
    expect([pausesMs.length, Math.max(...pausesMs) < 6_100]).toEqual([3, true]);
  }));

it('delays a restart until the pause has ended, and discards the copy if a user ends the pause', () =>
  withApp(async (mesh, host) => {
    const taking = take(host);
    await mesh.until('the pause', () => isPaused(host));
    const containerId = reported(mesh)[0]?.id ?? expect.unreachable();
    await mesh.run(1, { kind: 'container.power', stack: 'team', app: 'db', containerId, action: 'restart' });
    await mesh.settle(taking);
    await mesh.advance(10_000);
    await settledAt(mesh, 'db', 1);

    const disturbed = failureOf(
      mesh,
      take(host).finally(() => cancel()),
    );
    const cancel = mesh.clock.every(1_000, () => {
      for (const { engineId, state } of host.engine.containers)
        if (state === 'paused') host.engine.change(engineId, 'unpause', { state: 'running' });
    });
    expect(await disturbed).toMatchObject({ codedMessage: { code: 'volumes.pause-disturbed' } });
  }));

it("does not resume a container that a user has paused, and starts none during another's pause", () =>
  withApp(async (mesh, host) => {
    const [sidecar, main] = ['/log', '/data'].map((path) =>
      host.engine.containers.find(({ volumes }) => volumes?.[path]),
    );
    const stateOf = (id = '') => host.engine.containers.find(({ engineId }) => engineId === id)?.state;
    host.engine.change(main?.engineId ?? '', 'pause', { state: 'paused' });
    await mesh.settle(take(host));
    expect(stateOf(main?.engineId)).toBe('paused');
    host.engine.change(main?.engineId ?? '', 'unpause', { state: 'running' });

    host.volumeFiles.cloneMs.live = 0;
    host.engine.exit(sidecar?.engineId ?? '', 1);
    const taking = take(host, ['data', 'log']);
    await mesh.advance(5_000);
    expect([stateOf(main?.engineId), stateOf(sidecar?.engineId)]).toEqual(['paused', 'exited']);
    await mesh.settle(taking);
    await mesh.until('the sidecar', () => stateOf(sidecar?.engineId) === 'running');
  }));

/** Runs a scenario with the volume `data` on h1 and `log` on h2. */
const onTwoHosts = (play: (mesh: MemoryMesh, both: (id: string) => TakeOptions) => Promise<void>) =>
  onMesh(three, async (mesh) => {
    for (const [index, volume] of [data, log].entries()) {
      const hostId = mesh.host(index + 1).id;
      await deployed(mesh, 1, { kind: 'volume.create', stack: 'team', volume: volume.name, hostId });
      await deployed(mesh, 1, deployOf(volume.name, 1, { volumes: [volume] }));
    }
    await play(mesh, (id) => ({ together: { id, hostIds: [mesh.host(1).id, mesh.host(2).id] } }));
  });

it('pauses two hosts at the same time, also for two copies that reach them in opposite order', () =>
  onTwoHosts(async (mesh, both) => {
    const [h1, h2] = [mesh.host(1), mesh.host(2)];
    h1.volumeFiles.cloneMs = { live: 20_000, final: 500 };
    h2.volumeFiles.cloneMs = { live: 0, final: 100 };
    const early = [take(h1, ['data'], both('a')), take(h2, ['log'], both('b'))] as const;
    await mesh.advance(1_000);
    h1.volumeFiles.cloneMs.live = 0;
    const all = Promise.all([early[0], take(h2, ['log'], both('a')), take(h1, ['data'], both('b')), early[1]]);
    const spans = (await mesh.settle(all)).map(({ takenAt, pausedMs }) => ({ fromMs: Date.parse(takenAt), pausedMs }));
    for (const pair of [spans.slice(0, 2), spans.slice(2)]) {
      const lastPauseMs = Math.max(...pair.map(({ fromMs }) => fromMs));
      expect(pair.map(({ fromMs, pausedMs }) => fromMs + pausedMs >= lastPauseMs && pausedMs < 1_000)).toEqual([
        true,
        true,
      ]);
    }
  }));

it('pauses no host if another fails or is lost before it is ready', () =>
  onTwoHosts(async (mesh, both) => {
    const [h1, h2] = [mesh.host(1), mesh.host(2)];
    h2.volumeFiles.freeBytes = -1;
    expect(await failureOf(mesh, take(h2, ['log'], both('a')))).toMatchObject({ code: 'disk-full' });
    expect(await failureOf(mesh, take(h1, ['data'], both('a')))).toMatchObject({ code: 'conflict' });
    powerOff(mesh, h2);
    expect(await failureOf(mesh, take(h1, ['data'], both('b')))).toMatchObject({ code: 'host-unreachable' });
    expect(h1.engine.calls.get('pause')).toBeUndefined();
  }));
