import { describe, expect, it } from 'vitest';
import { replicaNotes } from '../../../../agent/cli/view/replica-notes.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import {
  begin,
  deployed,
  deployOf,
  drain,
  movesOff,
  onEngines,
  onMesh,
  scaleOf,
} from '../../framework/agent-scenario.ts';

const three = { hosts: 3, latencyMs: 2 };
const volumes = [{ name: 'data', target: '/data', sharing: 'per-replica' as const }];

function itemOf(mesh: MemoryMesh) {
  const { platform } = mesh.host(1);
  const app = platform.app('team', 'web')?.item;
  if (app === undefined) throw new Error('the app is gone');
  return { ...app, ...platform.appHealth(app), replicaStates: platform.replicaStates(app) };
}

const states = (mesh: MemoryMesh) =>
  itemOf(mesh)
    .replicaStates.map(({ is }) => is)
    .sort()
    .join(' ');
const containers = (mesh: MemoryMesh) => mesh.host(1).platform.containers({ app: 'web' });

async function power(mesh: MemoryMesh, hostNumber: number, action: 'stop' | 'start' | 'remove') {
  const container = containers(mesh).find(({ hostId }) => hostId === mesh.host(hostNumber).id);
  if (container === undefined) throw new Error('the host has no container');
  await mesh.run(1, { kind: 'container.power', stack: 'team', app: 'web', containerId: container.id, action });
  return container;
}

function lose(mesh: MemoryMesh, hostNumber: number): void {
  mesh.kill(hostNumber);
  mesh.host(hostNumber).engine.crash();
}

const evict = (mesh: MemoryMesh) => mesh.run(1, { kind: 'member.evict', hostId: mesh.host(3).id, reason: 'lost' });

describe('a replica that a user has stopped', () => {
  it.each<[string, (mesh: MemoryMesh) => Promise<unknown>]>([
    ['its host is drained', (mesh) => drain(mesh, 1, 3)],
    ['its container is removed', (mesh) => power(mesh, 3, 'remove')],
    [
      'its host is lost at once, and removed',
      async (mesh) => {
        lose(mesh, 3);
        await mesh.advance(30_000);
        await evict(mesh);
      },
    ],
    [
      'its host is lost, and all others restart',
      async (mesh) => {
        lose(mesh, 3);
        await mesh.advance(30_000);
        for (const number of [1, 2]) await mesh.stopAgent(number);
        for (const number of [1, 2]) await mesh.restart(number);
      },
    ],
  ])('gets a container that does not start if %s, until the user starts it', (_, happen) =>
    onMesh(three, async (mesh) => {
      await deployed(mesh, 1, deployOf('web', 3));
      const { id, replica } = await power(mesh, 3, 'stop');
      await happen(mesh);
      const successor = () => containers(mesh).find((each) => each.replica === replica && each.id !== id);
      await mesh.until('its next container', () => {
        expect(successor()?.startedAt).toBeUndefined();
        return successor()?.phase === 'stopped';
      });
      await mesh.advance(20_000);
      expect(states(mesh)).toBe('running running stopped');
      const containerId = successor()?.id ?? id;
      await mesh.run(1, { kind: 'container.power', stack: 'team', app: 'web', containerId, action: 'start' });
      await mesh.until('its start', () => states(mesh) === 'running running running');
      expect(itemOf(mesh).deployments[0]?.stopped).toBeUndefined();
    }),
  );

  it('runs again after it was scaled away and back', () =>
    onMesh(three, async (mesh) => {
      await deployed(mesh, 1, deployOf('web', 3));
      await power(mesh, 3, 'stop');
      for (const replicas of [0, 3]) await deployed(mesh, 1, scaleOf('web', replicas));
      expect(onEngines(mesh, 'web')).toHaveLength(3);
    }));
});

it('a replica whose volume is on a lost host waits for it, also once it has no container', () =>
  onMesh(three, async (mesh) => {
    await deployed(mesh, 1, deployOf('web', 3, { volumes }));
    lose(mesh, 3);
    await mesh.advance(150_000);
    const notes = () => replicaNotes([itemOf(mesh)], Date.parse(itemOf(mesh).createdAt) + 150_000).join();
    expect(states(mesh)).toBe('running running waiting');
    expect(notes()).toMatch(/^team\/web\/\d has been waiting for 2m.*: .*data/);
    await evict(mesh);
    await mesh.until('the end of its container', () => containers(mesh).length === 2);
    expect(itemOf(mesh).replicaStates.filter(({ is }) => is !== 'running')).toMatchObject([
      { is: 'waiting', for: 'volume' },
    ]);
  }));

it.each([
  ['a stopped replica stays stopped', true, 'running running stopped'],
  ['a replica that Shoal has suspended runs again', false, 'running running running'],
])('%s when a drain moves its volume', (_, isStopped, expected) =>
  onMesh(three, async (mesh) => {
    await deployed(mesh, 1, deployOf('web', 3, { volumes }));
    const hostId = mesh.host(3).id;
    if (isStopped) await power(mesh, 3, 'stop');
    const id = await begin(mesh, 1, { kind: 'host.drain', hostId, moves: movesOff(mesh, hostId), moveVolumes: true });
    expect(await mesh.finished(1, id)).toMatchObject({ state: 'succeeded' });
    await mesh.advance(20_000);
    expect(containers(mesh).filter((each) => each.hostId !== hostId)).toHaveLength(3);
    expect(states(mesh)).toBe(expected);
  }),
);

it('counts the wait for a Docker engine from when it stopped, and gives no duration that it does not know', () =>
  onMesh(three, async (mesh) => {
    const notes = () => replicaNotes([itemOf(mesh)], mesh.clock.nowMs() + mesh.host(1).skewMs).join();
    await deployed(mesh, 1, deployOf('web', 3));
    await mesh.advance(120_000);
    mesh.host(3).engine.crash();
    await mesh.until('the wait', () => states(mesh) === 'running running waiting');
    await mesh.advance(37_000);
    expect(notes()).toMatch(/has been waiting for 3\ds: the Docker engine on h3/);

    // Nothing records since when a replica has lacked a container before its first auction.
    const app = mesh.host(1).platform.app('team', 'web')?.item ?? expect.unreachable();
    const deployments = app.deployments.map((each) => ({ ...each, replicas: 4 }));
    const replicaStates = mesh
      .host(1)
      .platform.replicaStates({ ...app, deployments })
      .slice(3);
    expect(replicaNotes([{ ...itemOf(mesh), replicaStates }], 0)).toEqual([
      expect.stringMatching(/^team\/web\/3 is waiting: /),
    ]);
  }));
