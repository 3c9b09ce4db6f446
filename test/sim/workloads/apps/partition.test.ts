import { describe, expect, it } from 'vitest';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import {
  begin,
  deployed,
  deployOf,
  onEngines,
  onMesh,
  replicasOn,
  scaleOf,
  seeds,
  settledAt,
} from '../../framework/agent-scenario.ts';

const minority = [1, 2];
const majority = [3, 4, 5];
const hosts = { hosts: 5, latencyMs: 2 };

const sideOf = (mesh: MemoryMesh, numbers: readonly number[]) => numbers.map((number) => mesh.host(number));

async function healed(mesh: MemoryMesh): Promise<void> {
  mesh.heal();
  const views = () => new Set(mesh.running.map(({ meshView }) => meshView));
  await mesh.until('one view of all members', () => views().size === 1, 10_000);
}

/** Checks that no member writes any more. */
async function calm(mesh: MemoryMesh): Promise<void> {
  await mesh.advance(8_000);
  const before = mesh.hosts.map(({ disk }) => disk.writes);
  await mesh.advance(10_000);
  expect(mesh.hosts.map(({ disk }) => disk.writes)).toEqual(before);
}

describe('a partition', () => {
  it('makes only the larger side replace lost replicas, and every replica runs once after it heals', async () => {
    for (const seed of seeds(4)) {
      await onMesh({ ...hosts, seed }, async (mesh) => {
        await deployed(mesh, 1, deployOf('web', 5));
        mesh.partition(minority, majority);
        await settledAt(mesh, 'web', 5, sideOf(mesh, majority));
        expect(replicasOn(mesh, 'web', sideOf(mesh, minority)), `seed ${seed}`).toHaveLength(2);
        await healed(mesh);
        await settledAt(mesh, 'web', 5, mesh.hosts, 15_000);
        await calm(mesh);
      });
    }
  });

  it('lets both sides deploy, and each app runs once after it heals', async () => {
    for (const seed of seeds(4)) {
      await onMesh({ ...hosts, seed }, async (mesh) => {
        mesh.partition(minority, majority);
        await mesh.advance(12_000);
        await deployed(mesh, 1, deployOf('left', 2));
        await deployed(mesh, 4, deployOf('right', 3));
        await healed(mesh);
        await settledAt(mesh, 'left', 2);
        await settledAt(mesh, 'right', 3);
        for (const { platform } of mesh.hosts) expect(platform.apps('team')).toHaveLength(2);
        await calm(mesh);
      });
    }
  });

  it('with the same app name created on both sides keeps the containers of the later app', async () => {
    for (const seed of seeds(12)) {
      await onMesh({ hosts: 3, latencyMs: 2, seed }, async (mesh) => {
        mesh.partition([3], [1, 2]);
        await mesh.advance(7_000);
        await deployed(mesh, 1, deployOf('web', 2));
        await mesh.advance(3_000);
        await deployed(mesh, 3, deployOf('web', 3));
        const idsSeenBy = (number: number) =>
          mesh
            .host(number)
            .platform.containers({ stack: 'team', app: 'web' })
            .map(({ id }) => id)
            .sort();
        const later = idsSeenBy(3);
        await healed(mesh);
        await settledAt(mesh, 'web', 3, mesh.hosts, 40_000);
        await calm(mesh);
        for (const host of mesh.hosts) expect(idsSeenBy(host.number), `seed ${seed}`).toEqual(later);
      });
    }
  });

  it('with a scale on both sides keeps the later one, and reports the conflict', async () => {
    for (const seed of seeds(4)) {
      await onMesh({ ...hosts, seed }, async (mesh) => {
        await deployed(mesh, 1, deployOf('web', 3));
        mesh.partition(minority, majority);
        await mesh.advance(12_000);
        await begin(mesh, 1, scaleOf('web', 5));
        await mesh.advance(5_000);
        await begin(mesh, 3, scaleOf('web', 4));
        await mesh.advance(5_000);
        await healed(mesh);
        await settledAt(mesh, 'web', 4);
        await calm(mesh);
        const { platform } = mesh.host(2);
        const events = platform.events().filter(({ kind }) => kind === 'catalog.conflict');
        expect(events.some(({ message }) => message.includes('apps/team/web'))).toBe(true);
        expect(platform.operations().filter(({ state }) => state === 'running')).toEqual([]);
      });
    }
  });

  it('ends a rollout that one side finished and the other then paused', async () => {
    for (const seed of seeds(4)) {
      await onMesh({ ...hosts, seed }, async (mesh) => {
        await deployed(mesh, 1, deployOf('web', 5));
        const upgrade = { ...deployOf('web', 5, { image: 'test:2' }), canary: { count: 1 } };
        const operationId = await begin(mesh, 1, upgrade);
        const deployment = (via: number) => mesh.host(via).platform.app('team', 'web')?.item.deployments[0];
        const proven = () => (deployment(1)?.rollout?.proven ?? 0) > 0 && (deployment(4)?.rollout?.proven ?? 0) > 0;
        await mesh.until('the canary', proven);
        mesh.partition(minority, majority);
        await mesh.advance(12_000);
        const act = { kind: 'app.rollout', stack: 'team', app: 'web', cluster: 'default' } as const;
        await mesh.run(4, { ...act, action: 'continue' });
        expect(await mesh.finished(4, operationId), `seed ${seed}`).toMatchObject({ state: 'succeeded' });
        await mesh.run(1, { ...act, action: 'pause' });
        await mesh.advance(2_000);
        await healed(mesh);
        await mesh.until('the end of the rollout', () =>
          mesh.hosts.every(({ number }) => !deployment(number)?.rollout),
        );
        const isNew = () => onEngines(mesh, 'web').every((line) => line.endsWith(' v2'));
        await mesh.until('version 2 everywhere', () => isNew() && replicasOn(mesh, 'web').length === 5);
        await calm(mesh);
      });
    }
  });

  it('with the same app deployed on both sides leaves one app and no running operations', async () => {
    for (const seed of seeds(4)) {
      await onMesh({ ...hosts, seed }, async (mesh) => {
        mesh.partition(minority, majority);
        await mesh.advance(12_000);
        await begin(mesh, 1, deployOf('web', 2));
        await mesh.advance(3_000);
        const other = await begin(mesh, 3, deployOf('web', 3, { image: 'test:2' }));
        await mesh.advance(5_000);
        await healed(mesh);
        await settledAt(mesh, 'web', 3);
        for (const { engine } of mesh.hosts) for (const { image } of engine.containers) expect(image).toBe('test:2');
        await calm(mesh);
        const { platform } = mesh.host(1);
        expect(platform.operation(other)?.state).toBe('succeeded');
        expect(platform.operations().filter(({ state }) => state === 'running')).toEqual([]);
      });
    }
  });

  it('with the same version number for two specs ends with all replicas on the winning spec', async () => {
    for (const seed of seeds(4)) {
      await onMesh({ ...hosts, seed }, async (mesh) => {
        await deployed(mesh, 1, deployOf('web', 2));
        mesh.partition(minority, majority);
        await mesh.advance(12_000);
        await deployed(mesh, 1, deployOf('web', 2, { image: 'test:2', env: { SIDE: 'left' } }));
        await deployed(mesh, 3, deployOf('web', 2, { image: 'test:2', env: { SIDE: 'right' } }));
        // A later write of the app on the other side, so that the app and the version win on different sides.
        await deployed(mesh, 1, scaleOf('web', 3));
        await healed(mesh);
        await settledAt(mesh, 'web', 3);
        const hashes = () =>
          new Set(mesh.hosts.flatMap(({ engine }) => engine.containers.map((c) => c.labels['shoal.spec-hash'])));
        // The losing containers are replaced one at a time, each after its replacement is ready.
        await mesh.until('one spec', () => hashes().size === 1);
        await calm(mesh);
        const [, second] = mesh.host(1).platform.versions('team', 'web');
        expect([...hashes()], `seed ${seed}`).toEqual([second?.specHash]);
        expect(replicasOn(mesh, 'web'), `seed ${seed}`).toHaveLength(3);
      });
    }
  });

  it('with a delete on one side and a deploy on the other applies the later change in full', async () => {
    for (const seed of seeds(3)) {
      for (const isDeletedLast of [true, false]) {
        await onMesh({ ...hosts, seed }, async (mesh) => {
          await deployed(mesh, 1, deployOf('web', 3));
          mesh.partition(minority, majority);
          await mesh.advance(12_000);
          const changes = [
            () => begin(mesh, 1, deployOf('web', 4, { image: 'test:2' })),
            () => begin(mesh, 3, { kind: 'app.delete', stack: 'team', app: 'web' }),
          ];
          for (const change of isDeletedLast ? changes : changes.reverse()) {
            await change();
            await mesh.advance(6_000);
          }
          await healed(mesh);
          await settledAt(mesh, 'web', isDeletedLast ? 0 : 4);
          await calm(mesh);
          const { platform } = mesh.host(4);
          expect(platform.app('team', 'web') !== undefined, `seed ${seed}`).toBe(!isDeletedLast);
          expect(platform.operations().filter(({ state }) => state === 'running')).toEqual([]);
          expect(onEngines(mesh, 'web').every((line) => line.endsWith('v2'))).toBe(true);
        });
      }
    }
  });

  it('that flaps while apps are scaled leaves every app at its last size', async () => {
    for (const seed of seeds(3)) {
      await onMesh({ ...hosts, seed }, async (mesh) => {
        for (const app of ['a', 'b', 'c']) await deployed(mesh, 1, deployOf(app, 2));
        for (let turn = 0; turn < 3; turn++) {
          mesh.partition(minority, majority);
          await mesh.advance(3_000 + turn * 5_000);
          for (const app of ['a', 'b', 'c']) await mesh.run(4, scaleOf(app, turn + 1)).catch(() => undefined);
          await mesh.advance(2_000);
          mesh.heal();
          await mesh.advance(4_000);
        }
        await healed(mesh);
        for (const app of ['a', 'b', 'c']) {
          const wanted = mesh.host(1).platform.app('team', app)?.item.deployments[0]?.replicas ?? 0;
          await settledAt(mesh, app, wanted);
        }
        await calm(mesh);
      });
    }
  });
});

describe('two hosts that cannot reach each other, while the others reach both', () => {
  it('are alive for every member, and each accepts commands for apps whose steward is the other', async () => {
    for (const seed of seeds(4)) {
      await onMesh({ ...hosts, seed }, async (mesh) => {
        mesh.partition([1], [2]);
        await mesh.advance(5_000);
        for (const app of ['a', 'b', 'c', 'd', 'e', 'f']) await deployed(mesh, 1, deployOf(app, 1));
        const stewards = new Set(
          mesh
            .host(1)
            .platform.operations()
            .map(({ steward }) => steward),
        );
        expect(stewards, `seed ${seed}`).toContain(mesh.host(2).id);
        for (const { platform } of mesh.hosts)
          expect(platform.hosts().map(({ status }) => status)).not.toContain('dead');
      });
    }
  });
});
