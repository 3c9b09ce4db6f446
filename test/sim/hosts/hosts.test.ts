import { describe, expect, it } from 'vitest';
import type { MemoryMesh } from '../../framework/memory-mesh.ts';
import {
  deployed,
  deployOf,
  MiB,
  onEngines,
  onMesh,
  replicasOn,
  seeds,
  settledAt,
} from '../framework/agent-scenario.ts';

const three = { hosts: 3, latencyMs: 2 };
const others = (mesh: MemoryMesh, number: number) => mesh.hosts.filter((host) => host.number !== number);
const startedAt = (mesh: MemoryMesh): string[] =>
  mesh.hosts.flatMap(({ engine }) => engine.containers.map((c) => `${c.engineId} ${c.startedAt}`)).sort();

describe('an agent that starts again', () => {
  it('finds its containers, and nobody takes them for lost meanwhile', async () => {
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

describe('a replica that may run on one host only', () => {
  it('keeps no other waiting while that host takes nothing', async () => {
    await onMesh({ ...three, hosts: 2 }, async (mesh) => {
      await deployed(mesh, 1, deployOf('db', 2, { volumes: [{ name: 'data', target: '/data' }] }));
      await mesh.advance(5_000);
      const [first, second] = mesh
        .host(1)
        .platform.containers({ app: 'db' })
        .toSorted((a, b) => a.replica - b.replica);
      if (first === undefined || second === undefined) throw new Error('two replicas were deployed');
      const remove = ({ id: containerId }: typeof first) =>
        mesh.run(1, { kind: 'container.power', group: 'team', app: 'db', containerId, action: 'remove' });
      await mesh.run(1, { kind: 'host.set', hostId: first.hostId, cordoned: true });
      await remove(first);
      await mesh.advance(10_000);
      await remove(second);
      await mesh.advance(90_000);
      expect(replicasOn(mesh, 'db')).toEqual([1]);
    });
  });
});

describe('a zone', () => {
  it('is what an operator says, also where replicas are spread', async () => {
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
  it('is replaced elsewhere, and gives back what is too much when it returns', async () => {
    for (const seed of seeds(4)) {
      await onMesh({ ...three, seed }, async (mesh) => {
        await deployed(mesh, 1, deployOf('web', 3));
        mesh.kill(2);
        mesh.host(2).engine.crash();
        await settledAt(mesh, 'web', 3, others(mesh, 2));
        mesh.host(2).engine.recover();
        await mesh.restart(2);
        await settledAt(mesh, 'web', 3);
        await mesh.advance(10_000);
        expect(replicasOn(mesh, 'web'), `seed ${seed}`).toHaveLength(3);
      });
    }
  });

  it('that had a power cut gives way to what took its place: that works, and nobody knows yet what runs there', async () => {
    for (const seed of seeds(6)) {
      await onMesh({ ...three, seed }, async (mesh) => {
        await deployed(mesh, 1, deployOf('web', 3));
        const target = 1 + (seed % 3);
        const isEngineSlow = seed > 3;
        mesh.kill(target);
        mesh.host(target).engine.crash();
        await settledAt(mesh, 'web', 3, others(mesh, target));
        await mesh.advance(3_000);
        const works = onEngines(mesh, 'web', others(mesh, target));
        if (!isEngineSlow) mesh.host(target).engine.recover();
        await mesh.restart(target);
        await mesh.advance(5_000);
        mesh.host(target).engine.recover();
        await settledAt(mesh, 'web', 3);
        await mesh.advance(10_000);
        expect(onEngines(mesh, 'web'), `seed ${seed}`).toEqual(works);
      });
    }
  });

  it('is not replaced when the app says so, nor after the other agents have started anew', async () => {
    for (const seed of seeds(3)) {
      await onMesh({ ...three, seed }, async (mesh) => {
        await mesh.run(1, {
          kind: 'app.put',
          group: 'team',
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

  it('is also one whose engine stays away for a minute, as the app wants it; back again, it gives back what is too much', async () => {
    for (const seed of seeds(3)) {
      await onMesh({ ...three, seed }, async (mesh) => {
        const onHostLoss = { replace: 'never', afterMs: 0 } as const;
        await mesh.run(1, { kind: 'app.put', group: 'team', app: 'db', onHostLoss });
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

  it('is one that starts again without its engine: a minute later, and what must stay there is not replaced', async () => {
    for (const seed of seeds(3)) {
      await onMesh({ ...three, seed }, async (mesh) => {
        const onHostLoss = { replace: 'never', afterMs: 0 } as const;
        await mesh.run(1, { kind: 'app.put', group: 'team', app: 'db', onHostLoss });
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

  it('that takes the last room with it leaves replicas waiting until there is room again', async () => {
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
        // Told once for each reason, not with every try.
        expect(unplaced.length).toBeLessThanOrEqual(4);
        mesh.host(3).engine.recover();
        await mesh.restart(3);
        await settledAt(mesh, 'web', 6);
      });
    }
  });
});

describe('an agent that starts again with others', () => {
  it('finds its containers as it left them, and so do the others', async () => {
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

  it('all of them at once, too', async () => {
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

  it('while it sees nobody starts no copies of what the others run', async () => {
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

describe('an engine', () => {
  it('that crashes and comes back starts its containers again; nobody else does', async () => {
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

  it('from which somebody removes a container by hand gets it again, or another host does', async () => {
    for (const seed of seeds(3)) {
      await onMesh({ ...three, seed }, async (mesh) => {
        await deployed(mesh, 1, deployOf('web', 3));
        const { engine } = mesh.host(2);
        const [container] = engine.containers;
        await mesh.settle(engine.remove(container?.engineId ?? '', new AbortController().signal));
        expect(replicasOn(mesh, 'web')).toHaveLength(2);
        const isKnown = () =>
          mesh.hosts.every(({ platform }) => platform.events({ kind: 'container.removed-externally' }).length === 1);
        await mesh.until('everybody to know', isKnown, 1_000);
        await settledAt(mesh, 'web', 3, mesh.hosts, 10_000);
      });
    }
  });
});

describe('a clock that is off', () => {
  for (const skewMs of [5 * 60_000, -5 * 60_000]) {
    it(`by ${skewMs / 60_000} minutes hurts nobody`, async () => {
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

  it('set back by hours keeps nothing down that was about to start again', async () => {
    await onMesh(three, async (mesh) => {
      await deployed(mesh, 1, deployOf('web', 3));
      const host = mesh.host(2);
      for (const { engineId } of host.engine.containers) host.engine.exit(engineId, 1);
      await mesh.advance(50);
      host.skewMs = -8 * 3_600_000;
      await settledAt(mesh, 'web', 3, mesh.hosts, 2_000);
      await mesh.until(
        'it is ready',
        () =>
          mesh
            .host(1)
            .platform.containers()
            .every((c) => c.ready),
        5_000,
      );
    });
  });

  it('too far ahead is refused in words, for nobody else would keep what it writes', async () => {
    await onMesh(three, async (mesh) => {
      mesh.host(2).skewMs = 20 * 60_000;
      const names = ['a', 'b', 'c', 'd', 'e', 'f', 'g', 'h'];
      const group = names.find((name) => mesh.stewardOf(`groups/${name}`) === 2) ?? '';
      const refusal = { code: 'not-replicated', message: expect.stringMatching(/clock/) };
      await expect(mesh.run(1, { kind: 'group.put', group })).rejects.toMatchObject(refusal);
    });
  });
});

it('a host tells which images its engine holds, to who asks for it and not in lists', async () => {
  await onMesh(three, async (mesh) => {
    const { platform } = mesh.host(1);
    await mesh.until('told', () => platform.host(mesh.host(2).id)?.images?.includes('test:1') === true);
    expect(platform.hosts().some((host) => 'images' in host)).toBe(false);
  });
});
