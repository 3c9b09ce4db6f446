import { describe, expect, it } from 'vitest';
import { ShoalError } from '../../../../protocol/errors.ts';
import { verbatim } from '../../../../protocol/messages/message.ts';
import type { AppOperation, Move } from '../../../../protocol/schemas/foundation/operation.ts';
import type { VersionSpec } from '../../../../protocol/schemas/workloads/version.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import {
  begin,
  deployed,
  deployOf,
  MiB,
  onEngines,
  onMesh,
  replicasOn,
  scaleOf,
  settledAt,
} from '../../framework/agent-scenario.ts';
import { watching } from '../../framework/watch-app.ts';

// Obstacles for deploys, rollouts and drains: cordoned hosts, lost hosts and overlapping requests.

const hosts = (count: number) => ({ hosts: count, latencyMs: 2, registry: ['slow:1'] });
const ports = [{ container: 80, host: 8_080 }];
const volumes = [{ name: 'data', target: '/data', sharing: 'per-replica' as const }];
const inDefault = { stack: 'team', app: 'web', cluster: 'default' } as const;

const upgradeOf = (replicas: number, change: Partial<VersionSpec> = {}) =>
  deployOf('web', replicas, { image: 'test:2', ...change });

const operation = (mesh: MemoryMesh, via: number, id: string) => mesh.host(via).platform.operation(id) as AppOperation;
const isOver = (mesh: MemoryMesh, via: number, id: string) => () =>
  (mesh.host(via).platform.operation(id)?.state ?? 'running') !== 'running';
const versions = (mesh: MemoryMesh) => onEngines(mesh, 'web').map((line) => line.split(' ')[1]);

const cordon = (mesh: MemoryMesh, number: number) =>
  mesh.run(1, { kind: 'host.set', hostId: mesh.host(number).id, cordoned: true });

function drain(mesh: MemoryMesh, via: number, number: number): Promise<string> {
  const { id: hostId } = mesh.host(number);
  const { platform } = mesh.host(via);
  const moves = platform
    .containers({ host: hostId })
    .map(
      (c): Move => ({ containerId: c.id, stack: c.stack, app: c.app, cluster: c.cluster, replica: c.replica, hostId }),
    );
  return begin(mesh, via, { kind: 'host.drain', hostId, moves });
}

/** The number of the host that runs this replica. */
const hostOf = (mesh: MemoryMesh, replica: number): number =>
  mesh.hosts.find(({ name }) => onEngines(mesh, 'web').some((line) => line.startsWith(`${replica}@${name} `)))
    ?.number ?? 0;

function lose(mesh: MemoryMesh, number: number): void {
  mesh.kill(number);
  mesh.host(number).engine.crash();
}

describe('a cordoned host', () => {
  it('upgrades a replica whose volume it holds', async () => {
    await onMesh(hosts(3), async (mesh) => {
      await deployed(mesh, 1, deployOf('web', 3, { volumes }));
      const before = onEngines(mesh, 'web');
      await cordon(mesh, 2);
      await deployed(mesh, 1, upgradeOf(3, { volumes }));
      expect(onEngines(mesh, 'web')).toEqual(before.map((line) => line.replace('v1', 'v2')));
    });
  });

  it('keeps its replica if a new version with a fixed port cannot start there', async () => {
    const change = { ports };
    await onMesh(hosts(3), async (mesh) => {
      await deployed(mesh, 1, deployOf('web', 3, change));
      const before = onEngines(mesh, 'web');
      await cordon(mesh, 2);
      const id = await begin(mesh, 1, upgradeOf(3, change));
      const seen = await watching(mesh, 'web', 'the end', isOver(mesh, 1, id));
      expect(operation(mesh, 1, id)).toMatchObject({ state: 'failed', problem: { code: 'unplaceable' } });
      expect(operation(mesh, 1, id).problem?.detail).toMatch(/cordoned/);
      expect(seen.minReady).toBeGreaterThanOrEqual(2);
      await mesh.advance(10_000);
      expect(onEngines(mesh, 'web')).toEqual(before);
    });
  });
});

describe('a deploy during an unfinished deploy', () => {
  it.each([
    ['one fixed port', { ports }],
    ['memory for one of them', { memoryBytes: 600 * MiB }],
  ])('replaces it if there is only %s', async (_, change) => {
    await onMesh(hosts(1), async (mesh) => {
      await begin(mesh, 1, deployOf('web', 1, { ...change, image: 'slow:1' }));
      await mesh.advance(200);
      const id = await begin(mesh, 1, deployOf('web', 1, change));
      expect(await mesh.finished(1, id)).toMatchObject({ state: 'succeeded' });
      expect(versions(mesh)).toEqual(['v2']);
    });
  });
});

it('a deploy during an unfinished deploy fails at once if no host can take it', async () => {
  await onMesh(hosts(2), async (mesh) => {
    await begin(mesh, 1, deployOf('web', 2, { ports, image: 'slow:1' }));
    await mesh.advance(200);
    await cordon(mesh, 2);
    const id = await begin(mesh, 1, deployOf('web', 2, { ports }));
    expect(await mesh.finished(1, id, 60_000)).toMatchObject({ state: 'failed', problem: { code: 'unplaceable' } });
  });
});

it('an upgrade that also adds replicas succeeds when old containers must stop first', async () => {
  await onMesh(hosts(3), async (mesh) => {
    await deployed(mesh, 1, deployOf('web', 2, { volumes }));
    const id = await begin(mesh, 1, upgradeOf(3, { volumes }));
    expect(await mesh.finished(1, id)).toMatchObject({ state: 'succeeded' });
  });
});

it('an upgrade proceeds when the old containers are younger than minHealthyMs', async () => {
  await onMesh(hosts(6), async (mesh) => {
    const rollout = { batch: 2, minHealthyMs: 60_000 };
    await mesh.run(1, { kind: 'app.put', stack: 'team', app: 'web', rollout });
    await deployed(mesh, 1, deployOf('web', 6));
    const id = await begin(mesh, 1, upgradeOf(6));
    expect(await mesh.finished(1, id, 210_000)).toMatchObject({ state: 'succeeded' });
  });
});

describe('a replica that waits for its lost host', () => {
  const never = { kind: 'app.put', stack: 'team', app: 'web', onHostLoss: { replace: 'never', afterMs: 0 } } as const;

  it('does not block the drain of other replicas', async () => {
    await onMesh(hosts(4), async (mesh) => {
      await mesh.run(1, never);
      await deployed(mesh, 1, deployOf('web', 4));
      lose(mesh, 4);
      await mesh.advance(15_000);
      const id = await drain(mesh, 1, 3);
      await mesh.until('the end of the drain', isOver(mesh, 1, id));
      expect(mesh.host(1).platform.operation(id)).toMatchObject({ state: 'succeeded', unmoved: [] });
      expect(replicasOn(mesh, 'web', mesh.running)).toHaveLength(3);
    });
  });

  it('is skipped by an upgrade, and gets the new version when its host is back', async () => {
    await onMesh(hosts(4), async (mesh) => {
      await mesh.run(1, never);
      await deployed(mesh, 1, deployOf('web', 4));
      lose(mesh, 4);
      await mesh.advance(15_000);
      const id = await begin(mesh, 1, upgradeOf(4));
      expect(await mesh.finished(1, id)).toMatchObject({ state: 'succeeded' });
      mesh.host(4).engine.recover();
      await mesh.restart(4);
      await mesh.until('the new version everywhere', () => versions(mesh).join() === 'v2,v2,v2,v2');
    });
  });

  it('counts as unavailable when old containers must stop first, and the problem reports it', async () => {
    await onMesh(hosts(3), async (mesh) => {
      await deployed(mesh, 1, deployOf('web', 3, { volumes }));
      lose(mesh, 3);
      await mesh.advance(15_000);
      const id = await begin(mesh, 1, upgradeOf(3, { volumes }));
      const seen = await watching(mesh, 'web', 'the end', isOver(mesh, 1, id), 900_000);
      expect(operation(mesh, 1, id)).toMatchObject({ state: 'failed', problem: { code: 'timeout' } });
      expect(operation(mesh, 1, id).problem?.detail).toMatch(
        /1 replica is waiting for a lost host\.\nRolled back to the previous version/,
      );
      expect(seen.minReady).toBe(2);
    });
  });

  it('does not keep a revert from finishing', async () => {
    await onMesh(hosts(3), async (mesh) => {
      await deployed(mesh, 1, deployOf('web', 3, { volumes }));
      const id = await begin(mesh, 1, upgradeOf(3, { volumes }));
      await mesh.until('a new one', () => versions(mesh).includes('v2'));
      const old = mesh.hosts.find(({ name }) => onEngines(mesh, 'web').some((line) => line.endsWith(`@${name} v1`)));
      const lost = old?.number ?? 0;
      lose(mesh, lost);
      const via = lost === 1 ? 2 : 1;
      await mesh.until('the end', isOver(mesh, via, id), 900_000);
      expect(operation(mesh, via, id).state).toBe('failed');
      expect(onEngines(mesh, 'web', mesh.running).map((line) => line.split(' ')[1])).toEqual(['v1', 'v1']);
    });
  });

  it('does not prove a new version if it is the only replica', async () => {
    await onMesh(hosts(3), async (mesh) => {
      await deployed(mesh, 1, deployOf('web', 1, { volumes }));
      const lost = hostOf(mesh, 0);
      const via = lost === 1 ? 2 : 1;
      lose(mesh, lost);
      await mesh.advance(15_000);
      const id = await begin(mesh, via, deployOf('web', 1, { volumes, command: ['sh', '-c', 'exit 3'] }));
      await mesh.until('the end', isOver(mesh, via, id), 900_000);
      expect(operation(mesh, via, id).state).toBe('failed');
      mesh.host(lost).engine.recover();
      await mesh.restart(lost);
      await mesh.until('what ran before', () => versions(mesh).join() === 'v1');
    });
  });

  it('is recreated on another host if its new container is lost during a replacement', async () => {
    await onMesh(hosts(5), async (mesh) => {
      await mesh.run(1, never);
      await deployed(mesh, 1, deployOf('web', 4));
      const id = await begin(mesh, 1, upgradeOf(4));
      await mesh.until('a new one', () => onEngines(mesh, 'web').some((line) => line.endsWith('v2')));
      const name = onEngines(mesh, 'web')
        .find((line) => line.endsWith('v2'))
        ?.replace(/^.*@| .*$/g, '');
      const lost = mesh.hosts.find((host) => host.name === name)?.number ?? 0;
      const via = lost === 1 ? 2 : 1;
      lose(mesh, lost);
      expect(await mesh.finished(via, id, 200_000)).toMatchObject({ state: 'succeeded' });
    });
  });
});

describe('a rollback', () => {
  const crashing = deployOf('web', 4, { command: ['sh', '-c', 'exit 3'] });
  const isGoingBack = (mesh: MemoryMesh, id: string) => () => operation(mesh, 1, id).rollout?.phase === 'reverting';

  it('during an automatic revert keeps the same target, and succeeds', async () => {
    await onMesh(hosts(5), async (mesh) => {
      await deployed(mesh, 1, deployOf('web', 4));
      await deployed(mesh, 1, upgradeOf(4));
      const id = await begin(mesh, 1, crashing);
      await mesh.until('the way back', isGoingBack(mesh, id));
      await deployed(mesh, 2, { kind: 'app.rollback', ...inDefault });
      expect(operation(mesh, 1, id)).toMatchObject({ state: 'superseded', problem: { code: 'superseded' } });
      await settledAt(mesh, 'web', 4);
      expect(versions(mesh)).toEqual(Array(4).fill('v2'));
    });
  });

  it('is one operation if requested twice', async () => {
    await onMesh(hosts(5), async (mesh) => {
      await deployed(mesh, 1, deployOf('web', 4));
      await deployed(mesh, 1, upgradeOf(4));
      const id = await begin(mesh, 1, { kind: 'app.rollback', ...inDefault });
      expect(await begin(mesh, 2, { kind: 'app.rollback', ...inDefault })).toBe(id);
      await mesh.finished(1, id);
      expect(versions(mesh)).toEqual(Array(4).fill('v1'));
    });
  });

  it('is not joined by a new deploy of the failed version', async () => {
    await onMesh(hosts(5), async (mesh) => {
      await deployed(mesh, 1, deployOf('web', 4));
      const id = await begin(mesh, 1, crashing);
      await mesh.until('the way back', isGoingBack(mesh, id));
      expect(await begin(mesh, 1, crashing)).not.toBe(id);
    });
  });

  it('that is automatic is not ended by one failure, however often the new version failed', async () => {
    await onMesh(hosts(5), async (mesh) => {
      let failures = 0;
      for (const { engine } of mesh.hosts) {
        const create = engine.create.bind(engine);
        engine.create = async (container, signal) => {
          if (failures === 0) return create(container, signal);
          failures -= 1;
          throw new ShoalError('create-failed', verbatim('no space left on device'));
        };
      }
      await deployed(mesh, 1, deployOf('web', 4));
      const id = await begin(mesh, 1, upgradeOf(4));
      await mesh.until('the second batch', () => (operation(mesh, 1, id).rollout?.open ?? 0) > 1);
      failures = Number.POSITIVE_INFINITY;
      await mesh.until('the way back', isGoingBack(mesh, id));
      failures = 1;
      await mesh.until('the end', isOver(mesh, 1, id));
      expect(failures).toBe(0);
      await settledAt(mesh, 'web', 4);
      expect(versions(mesh)).toEqual(Array(4).fill('v1'));
    });
  });

  it('that is automatic fails the operation if the previous version cannot start either, and keeps that version', async () => {
    await onMesh(hosts(2), async (mesh) => {
      let isBroken = false;
      for (const { engine } of mesh.hosts) {
        const create = engine.create.bind(engine);
        engine.create = async (container, signal) => {
          if (isBroken) throw new ShoalError('create-failed', verbatim('the database is gone'));
          return create(container, signal);
        };
      }
      await deployed(mesh, 1, deployOf('web', 1, { volumes }));
      isBroken = true;
      const { state, problem } = await mesh.finished(1, await begin(mesh, 1, upgradeOf(1, { volumes })), 300_000);
      expect(state).toBe('failed');
      expect(problem?.detail).toMatch(/Rolling back did not help: .*the database is gone/);
      isBroken = false;
      await mesh.until('the previous version', () => versions(mesh).join() === 'v1', 300_000);
    });
  });

  it('that has failed halfway keeps the other replicas running, and replaces the new version once it can', async () => {
    await onMesh(hosts(3), async (mesh) => {
      await deployed(mesh, 1, deployOf('web', 3, { volumes }));
      let isBroken = true;
      const { engine } = mesh.host(hostOf(mesh, 1));
      const create = engine.create.bind(engine);
      engine.create = async (container, signal) => {
        if (isBroken) throw new ShoalError('create-failed', verbatim('the database is gone'));
        return create(container, signal);
      };
      const { problem } = await mesh.finished(1, await begin(mesh, 1, upgradeOf(3, { volumes })), 300_000);
      expect(problem?.detail).toMatch(/Rolling back did not help/);
      // The missing replica uses up `maxUnavailable`, so the one that was upgraded must not stop yet.
      await mesh.advance(120_000);
      expect(versions(mesh)).toEqual(['v2', 'v1']);
      isBroken = false;
      await mesh.until('the previous version', () => versions(mesh).join() === 'v1,v1,v1', 120_000);
    });
  });

  it('that a user has paused goes on after an abort', async () => {
    await onMesh(hosts(2), async (mesh) => {
      await deployed(mesh, 1, deployOf('web', 2));
      const id = await begin(mesh, 1, { ...upgradeOf(2), rollout: { minHealthyMs: 20_000 } });
      for (const action of ['abort', 'pause', 'abort'] as const)
        await mesh.run(1, { kind: 'app.rollout', ...inDefault, action });
      expect(await mesh.finished(1, id)).toMatchObject({ state: 'cancelled' });
    });
  });

  it('that is aborted does not succeed, and the earlier state is restored', async () => {
    await onMesh(hosts(5), async (mesh) => {
      await deployed(mesh, 1, deployOf('web', 4));
      await deployed(mesh, 1, upgradeOf(4));
      const back = await begin(mesh, 1, { kind: 'app.rollback', ...inDefault });
      await mesh.run(1, { kind: 'app.rollout', ...inDefault, action: 'abort' });
      expect((await mesh.finished(1, back)).state).not.toBe('succeeded');
      const id = await begin(mesh, 1, crashing);
      await mesh.until('the way back', isGoingBack(mesh, id));
      await begin(mesh, 2, { kind: 'app.rollback', ...inDefault });
      const tooMuch = await begin(mesh, 1, { ...upgradeOf(500), ifRunning: 'supersede' });
      expect((await mesh.finished(1, tooMuch)).state).toBe('failed');
      await settledAt(mesh, 'web', 4);
      expect(versions(mesh)).toEqual(Array(4).fill('v2'));
    });
  });
});

describe('a drain during a rollout', () => {
  it('does not fail the rollout if an updated replica finds no other host', async () => {
    await onMesh(hosts(4), async (mesh) => {
      await deployed(mesh, 1, deployOf('web', 4, { ports }));
      const id = await begin(mesh, 1, upgradeOf(4, { ports }));
      await mesh.until('a new one', () => onEngines(mesh, 'web').some((line) => line.endsWith('v2')));
      const first = Number(
        onEngines(mesh, 'web')
          .find((line) => line.endsWith('v2'))
          ?.split('@')[0],
      );
      await drain(mesh, 1, hostOf(mesh, first));
      const seen = await watching(mesh, 'web', 'the end of the rollout', isOver(mesh, 1, id), 300_000);
      expect(operation(mesh, 1, id).state).toBe('succeeded');
      expect(seen.minReady).toBeGreaterThanOrEqual(3);
      expect(versions(mesh)).toEqual(Array(4).fill('v2'));
    });
  });

  it('continues while the rollout is paused', async () => {
    await onMesh(hosts(5), async (mesh) => {
      await deployed(mesh, 1, deployOf('web', 4));
      await begin(mesh, 1, upgradeOf(4));
      await mesh.until('a new one', () => onEngines(mesh, 'web').some((line) => line.endsWith('v2')));
      await mesh.run(1, { kind: 'app.rollout', ...inDefault, action: 'pause' });
      const id = await drain(mesh, 1, hostOf(mesh, 2));
      await mesh.until('the end of the drain', isOver(mesh, 1, id));
      expect(mesh.host(1).platform.operation(id)).toMatchObject({ state: 'succeeded', unmoved: [] });
    });
  });

  it('does not wait for a slow rollout', async () => {
    await onMesh(hosts(6), async (mesh) => {
      const rollout = { batch: 1, minHealthyMs: 120_000 };
      await mesh.run(1, { kind: 'app.put', stack: 'team', app: 'web', rollout });
      await deployed(mesh, 1, deployOf('web', 6));
      await mesh.advance(120_000);
      await begin(mesh, 1, upgradeOf(6));
      await mesh.until('a new one', () => onEngines(mesh, 'web').some((line) => line.endsWith('v2')));
      const id = await drain(mesh, 1, hostOf(mesh, 5));
      await mesh.until('the end of the drain', isOver(mesh, 1, id), 600_000);
      expect(mesh.host(1).platform.operation(id)).toMatchObject({ state: 'succeeded', unmoved: [] });
    });
  });

  it('records one event if it finds no host, and retries with backoff', async () => {
    await onMesh(hosts(2), async (mesh) => {
      await deployed(mesh, 1, deployOf('web', 2, { ports }));
      await drain(mesh, 1, 2);
      await mesh.advance(300_000);
      const events = mesh.host(1).platform.events({ app: 'web', kind: 'app.unplaced' });
      expect(events).toHaveLength(1);
    });
  });
});

describe('a container that a user stopped', () => {
  it('is not replaced when its host is lost, until the app is restarted', async () => {
    await onMesh(hosts(3), async (mesh) => {
      await deployed(mesh, 1, deployOf('web', 3));
      const power = { kind: 'container.power', stack: 'team', app: 'web', action: 'stop' } as const;
      for (const { id } of mesh.host(1).platform.containers({ app: 'web' }))
        await mesh.run(1, { ...power, containerId: id });
      await mesh.until('their end', () => onEngines(mesh, 'web').length === 0);
      await mesh.advance(2_000);
      mesh.kill(3);
      await mesh.advance(120_000);
      expect(onEngines(mesh, 'web')).toEqual([]);
      await mesh.stopAgent(1);
      await mesh.restart(1);
      await mesh.advance(120_000);
      expect(onEngines(mesh, 'web')).toEqual([]);
      await deployed(mesh, 1, { kind: 'app.restart', ...inDefault });
      expect(onEngines(mesh, 'web')).toHaveLength(3);
    });
  });

  it('is stopped on its new host too when its host is drained', async () => {
    await onMesh(hosts(3), async (mesh) => {
      await deployed(mesh, 1, deployOf('web', 3));
      const stopped = mesh.host(1).platform.containers({ app: 'web', host: mesh.host(3).id })[0];
      const power = { kind: 'container.power', stack: 'team', app: 'web', action: 'stop' } as const;
      await mesh.run(1, { ...power, containerId: stopped?.id as never });
      await mesh.until('its end', () => onEngines(mesh, 'web').length === 2);
      const id = await drain(mesh, 1, 3);
      await mesh.until('the end of the drain', isOver(mesh, 1, id));
      expect(mesh.host(1).platform.operation(id)).toMatchObject({ state: 'succeeded', unmoved: [] });
      await mesh.advance(20_000);
      const moved = mesh
        .host(1)
        .platform.containers({ app: 'web' })
        .filter(({ wanted }) => wanted === 'stopped');
      expect(moved.map(({ replica, phase }) => [replica, phase])).toEqual([[stopped?.replica, 'stopped']]);
      expect(onEngines(mesh, 'web')).toHaveLength(2);
    });
  });
});

describe('a scale that is reversed at once', () => {
  it('keeps the running containers', async () => {
    await onMesh(hosts(5), async (mesh) => {
      await deployed(mesh, 1, deployOf('web', 3));
      const before = onEngines(mesh, 'web');
      await begin(mesh, 1, scaleOf('web', 5));
      const id = await begin(mesh, 1, scaleOf('web', 3));
      await mesh.until('the end', isOver(mesh, 1, id));
      await settledAt(mesh, 'web', 3);
      expect(onEngines(mesh, 'web')).toEqual(before);
    });
  });
});
