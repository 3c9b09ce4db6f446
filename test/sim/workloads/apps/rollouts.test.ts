import { describe, expect, it } from 'vitest';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import type { AppOperation } from '../../../../protocol/schemas/foundation/operation.ts';
import type { RolloutAction } from '../../../../protocol/schemas/workloads/app.ts';
import type { VersionSpec } from '../../../../protocol/schemas/workloads/version.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { begin, deployed, deployOf, MiB, onEngines, onMesh, seeds, settledAt } from '../../framework/agent-scenario.ts';
import { watching } from '../../framework/watch-app.ts';

const five = { hosts: 5, latencyMs: 2 };
const key = 'apps/team/web';

const upgradeOf = (
  replicas: number,
  options: Partial<CommandOf<'app.deploy'>> = {},
  change: Partial<VersionSpec> = {},
) => ({ ...deployOf('web', replicas, { image: 'test:2', ...change }), ...options });

const act = (mesh: MemoryMesh, via: number, action: RolloutAction) =>
  mesh.run(via, { kind: 'app.rollout', stack: 'team', app: 'web', cluster: 'default', action });

const operation = (mesh: MemoryMesh, via: number, id: string) => mesh.host(via).platform.operation(id) as AppOperation;
const known = (mesh: MemoryMesh, via: number, id: string) =>
  mesh.host(via).platform.operation(id) as AppOperation | undefined;
const phase = (mesh: MemoryMesh, via: number, id: string) => known(mesh, via, id)?.rollout?.phase;
/** Returns false while the member has not received the operation yet. */
const isOver = (mesh: MemoryMesh, via: number, id: string) => () =>
  (known(mesh, via, id)?.state ?? 'running') !== 'running';
const versions = (mesh: MemoryMesh) => onEngines(mesh, 'web').map((line) => line.split(' ')[1]);
const all = (count: number, version: string) => Array(count).fill(version);
/** Returns a host that runs `count` old containers and no new ones. */
const withOld = (mesh: MemoryMesh, count: number): number =>
  mesh.hosts.find(
    ({ name }) =>
      onEngines(mesh, 'web').filter((line) => line.includes(`@${name} v1`)).length === count &&
      !onEngines(mesh, 'web').some((line) => line.includes(`@${name} v2`)),
  )?.number ?? 0;

describe('a rollout', () => {
  it('runs in batches, keeps all replicas ready, and surges by at most one batch', async () => {
    for (const seed of seeds(3)) {
      await onMesh({ ...five, seed }, async (mesh) => {
        await deployed(mesh, 1, deployOf('web', 10));
        const id = await begin(mesh, 2, upgradeOf(10, { rollout: { batch: 2 } }));
        const seen = await watching(mesh, 'web', 'the end of the rollout', isOver(mesh, 3, id));
        expect(operation(mesh, 3, id), `seed ${seed}`).toMatchObject({ kind: 'upgrade', state: 'succeeded' });
        expect(seen).toEqual({ minReady: 10, maxContainers: 12 });
        await settledAt(mesh, 'web', 10);
        expect(versions(mesh)).toEqual(all(10, 'v2'));
        expect(mesh.host(4).platform.app('team', 'web')?.item.deployments[0]).toMatchObject({
          version: 2,
          reached: [1, 2],
        });
      });
    }
  });

  it('keeps the replicas spread across hosts', async () => {
    for (const seed of seeds(10)) {
      await onMesh({ ...five, seed }, async (mesh) => {
        await deployed(mesh, 1, deployOf('web', 5));
        const id = await begin(mesh, 2, upgradeOf(5));
        await mesh.until('the end of the rollout', isOver(mesh, 3, id));
        await settledAt(mesh, 'web', 5);
        const hosts = onEngines(mesh, 'web').map((line) => line.replace(/^.*@/, '').split(' ')[0]);
        expect(new Set(hosts).size, `seed ${seed}`).toBe(5);
      });
    }
  });

  it('stops old containers first with maxSurge 0, and respects maxUnavailable', async () => {
    await onMesh(five, async (mesh) => {
      await deployed(mesh, 1, deployOf('web', 6));
      const id = await begin(mesh, 1, upgradeOf(6, { rollout: { maxSurge: 0, maxUnavailable: 2, batch: 2 } }));
      const seen = await watching(mesh, 'web', 'the end', isOver(mesh, 1, id));
      expect(operation(mesh, 1, id).state).toBe('succeeded');
      expect(seen.minReady).toBe(4);
      expect(seen.maxContainers).toBeLessThanOrEqual(6);
    });
  });

  it('stops old containers first if a fixed port requires it, and reports why', async () => {
    await onMesh({ ...five, hosts: 3 }, async (mesh) => {
      const ports = [{ container: 80, host: 8_080 }];
      await deployed(mesh, 1, deployOf('web', 3, { ports }));
      const id = await begin(mesh, 1, upgradeOf(3, {}, { ports }));
      await mesh.until('stop first', () => operation(mesh, 1, id).rollout?.stopFirst !== undefined);
      expect(operation(mesh, 1, id).rollout?.stopFirst).toMatch(/8080/);
      expect(operation(mesh, 1, id).rollout?.codedStopFirst).toMatchObject({ code: 'common.labelled' });
      const seen = await watching(mesh, 'web', 'the end', isOver(mesh, 1, id));
      expect(operation(mesh, 1, id).state).toBe('succeeded');
      expect(seen.minReady).toBe(2);
    });
  });

  it('reverts if it would have to stop containers first with maxUnavailable 0', async () => {
    await onMesh({ ...five, hosts: 3 }, async (mesh) => {
      const ports = [{ container: 80, host: 8_080 }];
      await deployed(mesh, 1, deployOf('web', 3, { ports }));
      const before = onEngines(mesh, 'web');
      const id = await begin(mesh, 1, upgradeOf(3, { rollout: { maxUnavailable: 0 } }, { ports }));
      const seen = await watching(mesh, 'web', 'the end', isOver(mesh, 1, id));
      expect(operation(mesh, 1, id)).toMatchObject({ state: 'failed', problem: { code: 'unplaceable' } });
      expect(seen.minReady).toBe(3);
      expect(onEngines(mesh, 'web')).toEqual(before);
    });
  });

  it('adds new replicas batch by batch', async () => {
    await onMesh(five, async (mesh) => {
      await deployed(mesh, 1, deployOf('web', 3));
      const id = await begin(mesh, 1, upgradeOf(6, { rollout: { batch: 1 } }));
      const seen = await watching(mesh, 'web', 'the end', isOver(mesh, 1, id));
      expect(seen.minReady).toBe(3);
      await settledAt(mesh, 'web', 6);
      expect(versions(mesh)).toEqual(all(6, 'v2'));
    });
  });
});

describe('canaries', () => {
  it('wait for continue, while lost old replicas are recreated with the old version', async () => {
    await onMesh(five, async (mesh) => {
      await deployed(mesh, 1, deployOf('web', 4));
      const id = await begin(mesh, 1, upgradeOf(4, { canary: { replicas: [2] } }));
      await mesh.until('canaries', () => phase(mesh, 2, id) === 'holding');
      await mesh.advance(60_000);
      expect(versions(mesh).sort()).toEqual(['v1', 'v1', 'v1', 'v2']);
      expect(onEngines(mesh, 'web').find((line) => line.endsWith('v2'))).toMatch(/^2@/);

      const [gone] = mesh
        .host(1)
        .platform.containers({ app: 'web' })
        .filter(({ version }) => version === 1);
      await mesh.run(1, {
        kind: 'container.power',
        stack: 'team',
        app: 'web',
        containerId: gone?.id as never,
        action: 'remove',
      });
      await mesh.advance(10_000);
      expect(versions(mesh).sort()).toEqual(['v1', 'v1', 'v1', 'v2']);

      await act(mesh, 3, 'continue');
      expect(await mesh.finished(1, id)).toMatchObject({ state: 'succeeded' });
      expect(versions(mesh)).toEqual(all(4, 'v2'));
    });
  });

  it('are refused if no other version is running', async () => {
    await onMesh(five, async (mesh) => {
      await expect(mesh.run(1, { ...deployOf('web', 2), canary: { count: 1 } })).rejects.toMatchObject({
        code: 'conflict',
      });
      expect(mesh.host(1).platform.app('team', 'web')).toBeUndefined();
    });
  });

  it('are refused if the replica number does not exist', async () => {
    await onMesh(five, async (mesh) => {
      await deployed(mesh, 1, deployOf('web', 3));
      await expect(mesh.run(2, upgradeOf(3, { canary: { replicas: [1, 9] } }))).rejects.toMatchObject({
        code: 'invalid-request',
        message: expect.stringMatching(/no replica 9 .*Choose from: 0, 1, 2\./),
      });
      expect(versions(mesh)).toEqual(all(3, 'v1'));
    });
  });
});

describe('a broken version', () => {
  const brokenVersions: Record<string, { readonly change: Partial<VersionSpec>; readonly code: string }> = {
    'exits at once': { change: { command: ['sh', '-c', 'exit 3'] }, code: 'container-exited' },
    'never becomes healthy': {
      change: { health: { command: ['false'], intervalMs: 500, retries: 2 } },
      code: 'container-unhealthy',
    },
    'runs only briefly': { change: { command: ['sh', '-c', 'sleep 2; exit 1'] }, code: 'container-exited' },
    'has a missing image': { change: { image: 'missing/image:1' }, code: 'image-not-found' },
    'needs more memory than any host has': { change: { memoryBytes: 2_000 * MiB }, code: 'unplaceable' },
  };
  for (const [what, { change, code }] of Object.entries(brokenVersions)) {
    it(`${what}: reverts with all replicas ready, and reports why`, async () => {
      for (const seed of seeds(2)) {
        await onMesh({ ...five, seed }, async (mesh) => {
          await deployed(mesh, 1, deployOf('web', 6));
          const before = onEngines(mesh, 'web');
          const id = await begin(
            mesh,
            1,
            upgradeOf(6, { rollout: { minHealthyMs: 20_000, healthyDeadlineMs: 30_000 } }, change),
          );
          const seen = await watching(mesh, 'web', 'the end', isOver(mesh, 1, id), 400_000);
          expect(operation(mesh, 1, id), `seed ${seed}`).toMatchObject({ state: 'failed', problem: { code } });
          expect(operation(mesh, 1, id).problem?.detail).toMatch(/Rolled back to the previous version/);
          expect(seen.minReady).toBe(6);
          await mesh.advance(15_000);
          expect(onEngines(mesh, 'web')).toEqual(before);
          expect(mesh.host(2).platform.versions('team', 'web')).toHaveLength(2);
        });
      }
    });
  }

  it('crashes every few seconds: reverts before it reaches all replicas', async () => {
    await onMesh(five, async (mesh) => {
      await deployed(mesh, 1, deployOf('web', 8));
      const before = onEngines(mesh, 'web');
      const id = await begin(mesh, 1, upgradeOf(8, {}, { command: ['sh', '-c', 'sleep 5; exit 1'] }));
      const seen = await watching(mesh, 'web', 'the end', isOver(mesh, 1, id), 400_000);
      expect(operation(mesh, 1, id)).toMatchObject({ state: 'failed', problem: { code: 'container-exited' } });
      expect(seen.minReady).toBeGreaterThanOrEqual(6);
      await mesh.advance(15_000);
      expect(onEngines(mesh, 'web')).toHaveLength(before.length);
      expect(versions(mesh)).toEqual(all(8, 'v1'));
    });
  });

  it('pauses with onFailure pause, and reverts on abort', async () => {
    await onMesh(five, async (mesh) => {
      await deployed(mesh, 1, deployOf('web', 4));
      const change = { command: ['sh', '-c', 'exit 3'] };
      const id = await begin(mesh, 1, upgradeOf(4, { rollout: { onFailure: 'pause' } }, change));
      await mesh.until('pause', () => phase(mesh, 2, id) === 'paused');
      expect(operation(mesh, 2, id).rollout?.paused).toMatchObject({ by: 'failure' });
      await mesh.advance(120_000);
      expect(versions(mesh)).toEqual(all(4, 'v1'));
      await act(mesh, 2, 'abort');
      expect(await mesh.finished(1, id)).toMatchObject({ state: 'cancelled' });
      expect(versions(mesh)).toEqual(all(4, 'v1'));
    });
  });

  it('does not become ready in time: reverts', async () => {
    await onMesh(five, async (mesh) => {
      await deployed(mesh, 1, deployOf('web', 4));
      const change = { health: { command: ['false'], intervalMs: 60_000, retries: 50 } };
      const id = await begin(mesh, 1, upgradeOf(4, { rollout: { healthyDeadlineMs: 20_000 } }, change));
      expect(await mesh.finished(1, id)).toMatchObject({ state: 'failed', problem: { code: 'container-unhealthy' } });
      await settledAt(mesh, 'web', 4);
      expect(versions(mesh)).toEqual(all(4, 'v1'));
    });
  });
});

describe('users during a rollout', () => {
  it('can pause and resume it', async () => {
    await onMesh(five, async (mesh) => {
      await deployed(mesh, 1, deployOf('web', 6));
      const id = await begin(mesh, 1, upgradeOf(6, { rollout: { batch: 1 } }));
      await mesh.until('the first', () => versions(mesh).includes('v2'));
      await act(mesh, 2, 'pause');
      await mesh.advance(20_000);
      const meanwhile = versions(mesh).filter((version) => version === 'v2').length;
      expect(meanwhile).toBeLessThan(3);
      await mesh.advance(60_000);
      expect(versions(mesh).filter((version) => version === 'v2')).toHaveLength(meanwhile);
      await act(mesh, 3, 'resume');
      expect(await mesh.finished(1, id)).toMatchObject({ state: 'succeeded' });
    });
  });

  it('can roll back to the previous version, or to any version', async () => {
    await onMesh(five, async (mesh) => {
      await deployed(mesh, 1, deployOf('web', 4));
      for (const memoryBytes of [65 * MiB, 66 * MiB]) await deployed(mesh, 1, upgradeOf(4, {}, { memoryBytes }));
      const back = { kind: 'app.rollback', stack: 'team', app: 'web', cluster: 'default' } as const;
      await deployed(mesh, 2, back);
      expect(versions(mesh)).toEqual(all(4, 'v2'));
      await deployed(mesh, 2, { ...back, to: 1 });
      expect(versions(mesh)).toEqual(all(4, 'v1'));
      await expect(mesh.run(1, { ...back, to: 9 })).rejects.toMatchObject({ code: 'not-found' });
    });
  });

  it('can choose whether a new deploy is refused or supersedes it', async () => {
    await onMesh(five, async (mesh) => {
      await deployed(mesh, 1, deployOf('web', 4));
      const first = await begin(mesh, 1, upgradeOf(4, { canary: { count: 1 } }));
      const other = upgradeOf(4, { ifRunning: 'refuse' }, { memoryBytes: 65 * MiB });
      await expect(mesh.run(2, other)).rejects.toMatchObject({ code: 'in-progress' });
      const second = await begin(mesh, 2, { ...other, ifRunning: 'supersede' });
      await mesh.until('superseded', isOver(mesh, 2, first));
      expect(operation(mesh, 2, first)).toMatchObject({ state: 'superseded', problem: { code: 'superseded' } });
      const seen = await watching(mesh, 'web', 'the end', isOver(mesh, 1, second));
      expect(seen.minReady).toBe(4);
      expect(versions(mesh)).toEqual(all(4, 'v3'));
    });
  });

  it.each([2, 7])('keep a scale to %i if they then abort it', async (replicas) => {
    await onMesh(five, async (mesh) => {
      await deployed(mesh, 1, deployOf('web', 4));
      const id = await begin(mesh, 1, upgradeOf(4, { rollout: { batch: 1 } }));
      await mesh.advance(3_000);
      await mesh.run(2, { kind: 'app.scale', stack: 'team', app: 'web', cluster: 'default', replicas });
      await act(mesh, 3, 'abort');
      await mesh.finished(1, id);
      await settledAt(mesh, 'web', replicas);
      expect(versions(mesh)).toEqual(all(replicas, 'v1'));
    });
  });

  it('can scale the app', async () => {
    await onMesh(five, async (mesh) => {
      await deployed(mesh, 1, deployOf('web', 4));
      const id = await begin(mesh, 1, upgradeOf(4, { rollout: { batch: 1 } }));
      await mesh.advance(3_000);
      await mesh.run(2, { kind: 'app.scale', stack: 'team', app: 'web', cluster: 'default', replicas: 7 });
      expect(await mesh.finished(1, id)).toMatchObject({ state: 'succeeded' });
      await settledAt(mesh, 'web', 7);
      expect(versions(mesh)).toEqual(all(7, 'v2'));
    });
  });
});

describe('when hosts die during a rollout', () => {
  it('the next steward finishes it', async () => {
    for (const seed of seeds(10)) {
      await onMesh({ ...five, seed }, async (mesh) => {
        await deployed(mesh, 1, deployOf('web', 5));
        const steward = mesh.stewardOf(key);
        const via = (steward % 5) + 1;
        const id = await begin(mesh, via, upgradeOf(5, { rollout: { batch: 2 } }));
        await mesh.advance(700 * seed);
        mesh.kill(steward);
        const isLost = seed % 2 === 0;
        if (isLost) mesh.host(steward).engine.crash();
        expect(await mesh.finished(via, id, 120_000), `seed ${seed}`).toMatchObject({ state: 'succeeded' });
        await mesh.restart(steward);
        if (isLost) mesh.host(steward).engine.recover();
        await settledAt(mesh, 'web', 5);
        await mesh.advance(15_000);
        expect(versions(mesh), `seed ${seed}`).toEqual(all(5, 'v2'));
      });
    }
  });

  it('the next steward reverts a broken version', async () => {
    for (const seed of seeds(8)) {
      await onMesh({ ...five, seed }, async (mesh) => {
        await deployed(mesh, 1, deployOf('web', 5));
        const steward = mesh.stewardOf(key);
        const via = (steward % 5) + 1;
        const id = await begin(mesh, via, upgradeOf(5, {}, { command: ['sh', '-c', 'sleep 6; exit 1'] }));
        await mesh.advance(1_500 * seed);
        mesh.kill(steward);
        expect(await mesh.finished(via, id, 120_000), `seed ${seed}`).toMatchObject({ state: 'failed' });
        await mesh.restart(steward);
        await settledAt(mesh, 'web', 5);
        await mesh.advance(15_000);
        expect(versions(mesh), `seed ${seed}`).toEqual(all(5, 'v1'));
      });
    }
  });

  it('the rollout makes no further replicas unavailable', async () => {
    for (const seed of seeds(4)) {
      await onMesh({ ...five, seed }, async (mesh) => {
        await deployed(mesh, 1, deployOf('web', 10));
        const id = await begin(mesh, 1, upgradeOf(10));
        await mesh.advance(1_000 * seed);
        const victim = (mesh.stewardOf(key) % 5) + 1;
        const onVictim = mesh.host(victim).engine.containers.length;
        mesh.kill(victim);
        mesh.host(victim).engine.crash();
        const via = mesh.running[0]?.number ?? 1;
        const seen = await watching(mesh, 'web', 'the end', isOver(mesh, via, id));
        expect(seen.minReady, `seed ${seed}`).toBeGreaterThanOrEqual(10 - onVictim);
        await settledAt(mesh, 'web', 10, mesh.running);
      });
    }
  });

  it('it keeps holding after the canaries, even if the lost replicas fit on no other host', async () => {
    for (const seed of seeds(3)) {
      await onMesh({ ...five, hosts: 3, seed }, async (mesh) => {
        const big = { memoryBytes: 500 * MiB };
        await deployed(mesh, 1, deployOf('web', 5, big));
        const id = await begin(mesh, 1, upgradeOf(5, { canary: { count: 1 } }, big));
        await mesh.until('canary', () => phase(mesh, 1, id) === 'holding');
        const victim = withOld(mesh, 2);
        mesh.kill(victim);
        mesh.host(victim).engine.crash();
        const via = (victim % 3) + 1;
        await mesh.advance(120_000);
        expect(phase(mesh, via, id), `seed ${seed}`).toBe('holding');
        expect(
          onEngines(mesh, 'web', mesh.running)
            .map((line) => line.split(' ')[1])
            .sort(),
        ).toEqual([...all(3, 'v1'), 'v2']);

        await act(mesh, via, 'abort');
        await mesh.advance(540_000);
        expect(phase(mesh, via, id), `seed ${seed}`).toBe('reverting');
        // The revert gives up at the progress deadline, and the app still gets its replicas when there is room.
        expect(await mesh.finished(via, id, 180_000)).toMatchObject({ state: 'failed', problem: { code: 'timeout' } });
        mesh.host(victim).engine.recover();
        await mesh.restart(victim);
        await mesh.until('the old version', () => versions(mesh).join() === all(5, 'v1').join(), 120_000);
        await settledAt(mesh, 'web', 5);
        expect(versions(mesh), `seed ${seed}`).toEqual(all(5, 'v1'));
      });
    }
  });

  it('a lost canary is recreated on another host, and the rollout keeps holding', async () => {
    await onMesh(five, async (mesh) => {
      await deployed(mesh, 1, deployOf('web', 4));
      const id = await begin(mesh, 1, upgradeOf(4, { canary: { count: 1 } }));
      await mesh.until('canary', () => phase(mesh, 1, id) === 'holding');
      await mesh.advance(10 * 60_000);
      const victim = Number(/@h(\d+) v2/.exec(onEngines(mesh, 'web').join())?.[1]);
      mesh.kill(victim);
      mesh.host(victim).engine.crash();
      await mesh.advance(60_000);
      expect(phase(mesh, (victim % 5) + 1, id)).toBe('holding');
      expect(
        onEngines(mesh, 'web', mesh.running)
          .map((line) => line.split(' ')[1])
          .sort(),
      ).toEqual([...all(3, 'v1'), 'v2']);
    });
  });

  it.each(seeds(8))(
    'no new replica is lost after a partition in which one side finished it (seed %i)',
    async (seed) => {
      await onMesh({ ...five, seed }, async (mesh) => {
        await deployed(mesh, 1, deployOf('web', 5));
        await begin(mesh, 1, upgradeOf(5));
        await mesh.advance(2_000);
        mesh.partition([1], [2, 3, 4, 5]);
        mesh.partition([2], [3, 4, 5]);
        const rest = [3, 4, 5].map((number) => mesh.host(number));
        const isNew = (line: string) => line.endsWith(' v2');
        const finished = () => onEngines(mesh, 'web', rest).filter(isNew).length === 5;
        await mesh.until('the upgrade on one side', finished, 90_000);
        await mesh.advance(10_000);
        mesh.heal();
        for (let step = 0; step < 150; step++) {
          const replicas = new Set(
            onEngines(mesh, 'web')
              .filter(isNew)
              .map((line) => line.split('@')[0]),
          );
          expect([...replicas].sort(), `after ${step / 10} s`).toEqual(['0', '1', '2', '3', '4']);
          await mesh.advance(100);
        }
        await settledAt(mesh, 'web', 5);
      });
    },
  );

  it('a partition ends in one version without duplicates', async () => {
    for (const seed of seeds(4)) {
      await onMesh({ ...five, seed }, async (mesh) => {
        await deployed(mesh, 1, deployOf('web', 6));
        const id = await begin(mesh, 1, upgradeOf(6, { rollout: { batch: 1 } }));
        await mesh.advance(2_000 * seed);
        mesh.partition([1, 2], [3, 4, 5]);
        await mesh.advance(40_000);
        mesh.heal();
        await mesh.until('the end', isOver(mesh, 1, id), 180_000);
        await settledAt(mesh, 'web', 6);
        await mesh.advance(20_000);
        expect(versions(mesh), `seed ${seed}`).toEqual(all(6, 'v2'));
      });
    }
  });
});
