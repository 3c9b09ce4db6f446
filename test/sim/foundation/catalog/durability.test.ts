import { describe, expect, it } from 'vitest';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import {
  begin,
  deployed,
  deployOf,
  onMesh,
  replicasOn,
  scaleOf,
  seeds,
  settledAt,
} from '../../framework/agent-scenario.ts';

/** Picks the agent to kill: the one that took the request, or the steward. */
const victims = {
  'the agent that took the request': (_mesh: MemoryMesh, via: number) => via,
  'the steward': (mesh: MemoryMesh) => mesh.stewardOf('apps/team/web'),
};

/** A file whose content the containers need in order to start. */
const files = [{ path: '/etc/app.conf', content: 'port = 80' }];

it.each([1, 2, 3])('has a change on two disks at the moment that h%i confirms it', (via) =>
  onMesh({ hosts: 3, latencyMs: 2 }, async (mesh) => {
    const countCopies = () => mesh.hosts.filter(({ disk }) => disk.catalog.includes('catalog/clusters/edge ')).length;
    const confirmed = mesh.begin(via, { kind: 'cluster.put', cluster: 'edge', selector: [] }).then(countCopies);
    expect(await mesh.settle(confirmed)).toBeGreaterThanOrEqual(2);
  }),
);

describe('an accepted deploy survives the loss of any one agent right after the response', () => {
  for (const hosts of [2, 3, 5]) {
    for (const [who, victimOf] of Object.entries(victims)) {
      it(`${hosts} hosts, ${who} dies`, async () => {
        for (const seed of seeds(4)) {
          await onMesh({ hosts, seed, latencyMs: 2 }, async (mesh) => {
            const via = (seed % hosts) + 1;
            const operationId = await begin(mesh, via, deployOf('web', hosts, { files }));
            const victim = victimOf(mesh, via);
            mesh.kill(victim);
            // Its engine stops too, so the replicas awarded to it must run elsewhere.
            mesh.host(victim).engine.crash();

            const [survivor] = mesh.running;
            const { platform } = survivor ?? mesh.host(1);
            await mesh.until('the app, its version and the operation', () => {
              const [version] = platform.versions('team', 'web');
              const isThere = platform.app('team', 'web') !== undefined && version !== undefined;
              return isThere && platform.operation(operationId) !== undefined;
            });
            const operation = await mesh.finished(survivor?.number ?? 1, operationId, 90_000);
            expect(operation, `seed ${seed}`).toMatchObject({ state: 'succeeded' });
            await settledAt(mesh, 'web', hosts, mesh.running);
          });
        }
      });
    }
  }

  it('and a retry with the same key gets the same response from any member', async () => {
    for (const seed of seeds(4)) {
      await onMesh({ hosts: 3, seed, latencyMs: 2 }, async (mesh) => {
        const idempotencyKey = 'one-and-the-same';
        const first = await mesh.run(1, deployOf('web', 2), { idempotencyKey });
        mesh.kill(mesh.stewardOf('apps/team/web'));
        for (const { number } of mesh.running) {
          const again = await mesh.run(number, deployOf('web', 2), { idempotencyKey });
          expect(again, `seed ${seed}, h${number}`).toMatchObject({ operationId: first.operationId, replayed: true });
        }
      });
    }
  });

  it('even if looked-up values have changed since, but a different request is refused', async () => {
    await onMesh({ hosts: 2, seed: 1, latencyMs: 2 }, async (mesh) => {
      const resolvedTo = (digit: string) => ({ resolvedImage: `team/web@sha256:${digit.repeat(64)}` });
      const context = { idempotencyKey: 'one-and-the-same', originalRequest: { image: 'team/web' } };
      const first = await mesh.run(1, { ...deployOf('web', 2), ...resolvedTo('1') }, context);
      const again = await mesh.run(2, { ...deployOf('web', 2), ...resolvedTo('2') }, context);
      expect(again).toMatchObject({ operationId: first.operationId, replayed: true });
      const other = mesh.run(
        2,
        { ...deployOf('web', 2), ...resolvedTo('1') },
        { ...context, originalRequest: { image: 'team/api' } },
      );
      await expect(other).rejects.toMatchObject({ code: 'idempotency-mismatch' });
    });
  });
});

describe('a host that went offline during a deploy and returns after nine days', () => {
  const DAYS_MS = 9 * 24 * 3_600_000;

  it.each([
    ['the first one', 0, 2],
    ['a scale', 1, 3],
  ])('does not revert %s', async (_, before, wanted) => {
    await onMesh({ hosts: 3, latencyMs: 2 }, async (mesh) => {
      if (before > 0) await deployed(mesh, 1, deployOf('web', before));
      const id = await begin(mesh, 1, before > 0 ? scaleOf('web', wanted) : deployOf('web', wanted));
      await mesh.until('the operation on its disk', () => mesh.host(3).platform.operation(id) !== undefined);
      mesh.kill(3);
      mesh.host(3).engine.crash();
      await mesh.finished(1, id);
      await settledAt(mesh, 'web', wanted, mesh.running);
      for (const host of mesh.hosts) host.skewMs = DAYS_MS;
      await mesh.advance(8_000);
      await mesh.restart(3);
      await mesh.advance(30_000);
      expect(mesh.host(1).platform.app('team', 'web')?.item.deployments[0]?.replicas).toBe(wanted);
      expect(replicasOn(mesh, 'web', mesh.hosts.slice(0, 2))).toHaveLength(wanted);
      expect(mesh.host(3).platform.operation(id)).toBeUndefined();
    });
  });
});
