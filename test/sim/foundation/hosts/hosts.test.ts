import { describe, expect, it } from 'vitest';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import {
  deployed,
  deployOf,
  MiB,
  onEngines,
  onMesh,
  replicasOn,
  seeds,
  settledAt,
} from '../../framework/agent-scenario.ts';

const three = { hosts: 3, latencyMs: 2 };
const others = (mesh: MemoryMesh, number: number) => mesh.hosts.filter((host) => host.number !== number);
const startedAt = (mesh: MemoryMesh): string[] =>
  mesh.hosts.flatMap(({ engine }) => engine.containers.map((c) => `${c.engineId} ${c.state} ${c.startedAt}`)).sort();

describe('an agent that restarts', () => {
  it('recovers its containers, and no other host replaces them in the meantime', async () => {
    for (const seed of seeds(3)) {
      await onMesh({ ...three, seed }, async (mesh) => {
        await deployed(mesh, 1, deployOf('web', 6));
        const before = startedAt(mesh);
        mesh.kill(2);
        await mesh.restart(2);
        await mesh.advance(5_000);
        expect(startedAt(mesh), `seed ${seed}`).toEqual(before);
      });
    }
  });
});

describe('a replica that is pinned to one host', () => {
  it('does not block other replicas while that host is drained', async () => {
    await onMesh({ ...three, hosts: 2 }, async (mesh) => {
      await deployed(
        mesh,
        1,
        deployOf('db', 2, { volumes: [{ name: 'data', target: '/data', sharing: 'per-replica' as const }] }),
      );
      await mesh.advance(5_000);
      const [first, second] = mesh
        .host(1)
        .platform.containers({ app: 'db' })
        .toSorted((a, b) => a.replica - b.replica);
      if (first === undefined || second === undefined) throw new Error('two replicas were deployed');
      const remove = ({ id: containerId }: typeof first) =>
        mesh.run(1, { kind: 'container.power', stack: 'team', app: 'db', containerId, action: 'remove' });
      await mesh.run(1, { kind: 'host.drain', hostId: first.hostId, moves: [], deadlineMs: 0 });
      await mesh.advance(10_000);
      await remove(second);
      await mesh.advance(90_000);
      expect(replicasOn(mesh, 'db')).toEqual([1]);
    });
  });
});

describe('a zone label', () => {
  it('that an operator has set is used to spread replicas', async () => {
    for (const seed of seeds(3)) {
      await onMesh({ ...three, seed }, async (mesh) => {
        for (const [number, zone] of [
          [1, 'a'],
          [2, 'a'],
          [3, 'b'],
        ] as const) {
          await mesh.run(1, { kind: 'host.set', hostId: mesh.host(number).id, labels: { zone } });
        }
        await mesh.advance(2_000);
        await deployed(mesh, 1, deployOf('web', 2));
        expect(replicasOn(mesh, 'web', [mesh.host(3)]), `seed ${seed}`).toHaveLength(1);
      });
    }
  });
});

describe('a lost host', () => {
  it('does not displace the healthy replacements of its containers when it returns from a power cut', async () => {
    for (const seed of seeds(6)) {
      await onMesh({ ...three, seed }, async (mesh) => {
        await deployed(mesh, 1, deployOf('web', 3));
        const target = 1 + (seed % 3);
        const isEngineSlow = seed > 3;
        mesh.kill(target);
        mesh.host(target).engine.crash();
        await settledAt(mesh, 'web', 3, others(mesh, target));
        await mesh.advance(3_000);
        const replacements = onEngines(mesh, 'web', others(mesh, target));
        if (!isEngineSlow) mesh.host(target).engine.recover();
        await mesh.restart(target);
        await mesh.advance(5_000);
        mesh.host(target).engine.recover();
        await settledAt(mesh, 'web', 3);
        await mesh.advance(10_000);
        expect(onEngines(mesh, 'web'), `seed ${seed}`).toEqual(replacements);
      });
    }
  });

  it('does not have its containers replaced if the policy is "never", even after the other agents restart', async () => {
    for (const seed of seeds(3)) {
      await onMesh({ ...three, seed }, async (mesh) => {
        await mesh.run(1, {
          kind: 'app.put',
          stack: 'team',
          app: 'db',
          onHostLoss: { replace: 'never', afterMs: 0 },
        });
        await deployed(mesh, 1, deployOf('db', 3));
        mesh.kill(2);
        await mesh.advance(45_000);
        expect(onEngines(mesh, 'db', others(mesh, 2)), `seed ${seed}`).toHaveLength(2);
        for (const number of [1, 3]) mesh.kill(number);
        for (const number of [1, 3]) await mesh.restart(number);
        await mesh.advance(60_000);
        expect(onEngines(mesh, 'db', others(mesh, 2)), `seed ${seed}`).toHaveLength(2);
        await mesh.restart(2);
        await mesh.advance(10_000);
        expect(replicasOn(mesh, 'db')).toEqual([0, 1, 2]);
      });
    }
  });

  it('includes a host whose engine is down for a minute; each app follows its policy, and surplus replicas are removed later', async () => {
    for (const seed of seeds(3)) {
      await onMesh({ ...three, seed }, async (mesh) => {
        const onHostLoss = { replace: 'never', afterMs: 0 } as const;
        await mesh.run(1, { kind: 'app.put', stack: 'team', app: 'db', onHostLoss });
        await deployed(mesh, 1, deployOf('web', 3));
        await deployed(mesh, 1, deployOf('db', 3));
        const away = mesh.stewardOf('apps/team/web');
        mesh.host(away).engine.crash();
        await mesh.advance(50_000);
        expect(replicasOn(mesh, 'web', others(mesh, away)), `seed ${seed}`).toHaveLength(2);
        await settledAt(mesh, 'web', 3, others(mesh, away), 20_000);
        expect(replicasOn(mesh, 'db', others(mesh, away))).toHaveLength(2);
        mesh.host(away).engine.recover();
        await mesh.advance(20_000);
        for (const app of ['web', 'db']) expect(replicasOn(mesh, app), `${app}, seed ${seed}`).toEqual([0, 1, 2]);
      });
    }
  });

  it('includes a host that restarts without its engine; after a minute, each app follows its policy', async () => {
    for (const seed of seeds(3)) {
      await onMesh({ ...three, seed }, async (mesh) => {
        const onHostLoss = { replace: 'never', afterMs: 0 } as const;
        await mesh.run(1, { kind: 'app.put', stack: 'team', app: 'db', onHostLoss });
        await deployed(mesh, 1, deployOf('web', 3));
        await deployed(mesh, 1, deployOf('db', 3));
        await mesh.advance(10_000);
        mesh.kill(3);
        mesh.host(3).engine.crash();
        await mesh.restart(3);
        await mesh.advance(40_000);
        for (const app of ['web', 'db'])
          expect(replicasOn(mesh, app, others(mesh, 3)), `${app}, seed ${seed}`).toHaveLength(2);
        await settledAt(mesh, 'web', 3, others(mesh, 3), 30_000);
        expect(replicasOn(mesh, 'db', others(mesh, 3))).toHaveLength(2);
        mesh.host(3).engine.recover();
        await mesh.advance(20_000);
        for (const app of ['web', 'db']) expect(replicasOn(mesh, app), `${app}, seed ${seed}`).toEqual([0, 1, 2]);
      });
    }
  });

  it('leaves its replicas unplaced until there is free capacity again', async () => {
    for (const seed of seeds(2)) {
      await onMesh({ ...three, memoryBytes: 128 * MiB, seed }, async (mesh) => {
        await deployed(mesh, 1, deployOf('web', 6));
        mesh.kill(3);
        mesh.host(3).engine.crash();
        await mesh.advance(60_000);
        expect(replicasOn(mesh, 'web', others(mesh, 3))).toHaveLength(4);
        const unplaced = mesh
          .host(1)
          .platform.events()
          .filter(({ kind }) => kind === 'app.unplaced');
        expect(unplaced.length).toBeGreaterThan(0);
        // The event is recorded once per reason, not on every attempt.
        expect(unplaced.length).toBeLessThanOrEqual(4);
        mesh.host(3).engine.recover();
        await mesh.restart(3);
        await settledAt(mesh, 'web', 6);
      });
    }
  });
});

describe('restarting agents', () => {
  it('one after another restarts no container', async () => {
    for (const seed of seeds(3)) {
      await onMesh({ ...three, seed }, async (mesh) => {
        await deployed(mesh, 1, deployOf('web', 6, { ports: [{ container: 80 }] }));
        const before = startedAt(mesh);
        for (const number of [1, 2, 3]) {
          mesh.kill(number);
          await mesh.advance(1_000);
          await mesh.restart(number);
          await mesh.advance(4_000);
        }
        await mesh.advance(20_000);
        expect(startedAt(mesh), `seed ${seed}`).toEqual(before);
      });
    }
  });

  it('all at once restarts no container', async () => {
    for (const seed of seeds(3)) {
      await onMesh({ ...three, seed }, async (mesh) => {
        await deployed(mesh, 1, deployOf('web', 6));
        const before = startedAt(mesh);
        for (const number of [1, 2, 3]) mesh.kill(number);
        await mesh.advance(5_000);
        for (const number of [1, 2, 3]) await mesh.restart(number);
        await mesh.advance(60_000);
        expect(startedAt(mesh), `seed ${seed}`).toEqual(before);
      });
    }
  });

  it('during a partition does not duplicate the containers of unreachable hosts', async () => {
    for (const seed of seeds(3)) {
      await onMesh({ hosts: 5, latencyMs: 2, seed }, async (mesh) => {
        for (const app of ['a', 'b', 'c']) await deployed(mesh, 1, deployOf(app, 5));
        mesh.kill(2);
        mesh.partition([2], [1, 3, 4, 5]);
        await mesh.restart(2);
        await mesh.advance(25_000);
        expect(mesh.host(2).engine.containers, `seed ${seed}`).toHaveLength(3);
        mesh.heal();
        for (const app of ['a', 'b', 'c']) await settledAt(mesh, app, 5);
      });
    }
  });
});

describe('a Docker engine', () => {
  it('that crashes and recovers restarts its containers, and no other host replaces them', async () => {
    for (const seed of seeds(3)) {
      await onMesh({ ...three, seed }, async (mesh) => {
        await deployed(mesh, 1, deployOf('web', 3));
        mesh.host(2).engine.crash();
        await mesh.advance(4_000);
        mesh.host(2).engine.recover();
        await settledAt(mesh, 'web', 3);
        await mesh.advance(5_000);
        expect(onEngines(mesh, 'web', [mesh.host(2)]), `seed ${seed}`).toHaveLength(1);
      });
    }
  });

  it('from which a user removes a container causes an event and a replacement', async () => {
    for (const seed of seeds(3)) {
      await onMesh({ ...three, seed }, async (mesh) => {
        await deployed(mesh, 1, deployOf('web', 3));
        const { engine } = mesh.host(2);
        const [container] = engine.containers;
        await mesh.settle(engine.remove(container?.engineId ?? '', new AbortController().signal));
        expect(replicasOn(mesh, 'web')).toHaveLength(2);
        const isKnown = () =>
          mesh.hosts.every(({ platform }) => platform.events({ kind: 'container.removed-externally' }).length === 1);
        await mesh.until('all hosts to have the event', isKnown, 1_000);
        await settledAt(mesh, 'web', 3, mesh.hosts, 10_000);
      });
    }
  });
});

describe('a skewed clock', () => {
  for (const skewMs of [5 * 60_000, -5 * 60_000]) {
    it(`that is off by ${skewMs / 60_000} minutes does not affect deploys or failover`, async () => {
      for (const seed of seeds(3)) {
        await onMesh({ ...three, seed }, async (mesh) => {
          mesh.host(2).skewMs = skewMs;
          await mesh.advance(2_000);
          for (const via of [1, 2, 3]) {
            await deployed(mesh, via, deployOf(`app-${via}`, 3));
            await deployed(mesh, via, deployOf(`app-${via}`, 3, { image: 'test:2' }));
          }
          mesh.kill(1);
          mesh.host(1).engine.crash();
          for (const app of ['app-1', 'app-2', 'app-3']) await settledAt(mesh, app, 3, others(mesh, 1));
          mesh.host(2).skewMs = 0;
          await deployed(mesh, 2, deployOf('app-2', 2, { image: 'test:1' }));
          await settledAt(mesh, 'app-2', 2, others(mesh, 1));
        });
      }
    });
  }

  it('that is set back by hours does not delay container restarts', async () => {
    await onMesh(three, async (mesh) => {
      await deployed(mesh, 1, deployOf('web', 3));
      const host = mesh.host(2);
      for (const { engineId } of host.engine.containers) host.engine.exit(engineId, 1);
      await mesh.advance(50);
      host.skewMs = -8 * 3_600_000;
      await settledAt(mesh, 'web', 3, mesh.hosts, 2_000);
      await mesh.until(
        'all containers to be ready',
        () =>
          mesh
            .host(1)
            .platform.containers()
            .every((c) => c.ready),
        5_000,
      );
    });
  });

  it('that is too far ahead fails writes with a clear error, for the records that its host wrote before it reached a member', async () => {
    await onMesh(three, async (mesh) => {
      const names = ['a', 'b', 'c', 'd', 'e', 'f', 'g', 'h'];
      const stack = names.find((name) => mesh.stewardOf(`stacks/${name}`) === 2) ?? '';
      mesh.kill(2);
      mesh.partition([2], [1, 3]);
      mesh.host(2).skewMs = 20 * 60_000;
      await mesh.restart(2);
      await mesh.run(2, { kind: 'stack.put', stack });
      mesh.heal();
      await mesh.advance(5_000);
      const refusal = { code: 'not-replicated', message: expect.stringMatching(/clock/) };
      await expect(mesh.run(1, { kind: 'stack.put', stack })).rejects.toMatchObject(refusal);
    });
  });
});

it("the images on a host's engine appear in its details, but not in the host list", async () => {
  await onMesh(three, async (mesh) => {
    const { platform } = mesh.host(1);
    await mesh.until(
      'the image list to arrive',
      () => platform.host(mesh.host(2).id)?.images?.includes('test:1') === true,
    );
    expect(platform.hosts().some((host) => 'images' in host)).toBe(false);
  });
});
