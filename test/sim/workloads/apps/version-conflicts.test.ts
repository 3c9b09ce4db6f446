import { describe, expect, it } from 'vitest';
import { appRecords } from '../../../../agent/workloads/apps/records.ts';
import { labelKeys } from '../../../../agent/workloads/runtime/labels.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { services, withBackup } from '../../data/backups/restore/scenario.ts';
import { begin, deployed, deployOf, onEngines, onMesh, scaleOf } from '../../framework/agent-scenario.ts';
import { stackOn } from '../../stacks/deploys/stack-scenario.ts';

const two = { hosts: 2, latencyMs: 2, localImages: ['other:1'] };
const web = { stack: 'team', app: 'web' };
const restart = { kind: 'app.restart', ...web, cluster: 'default' } as const;

const containersOf = (mesh: MemoryMesh, app = 'web') =>
  mesh.hosts.flatMap(({ engine }) => engine.containers.filter(({ labels }) => labels[labelKeys.app] === app));
const imagesOf = (mesh: MemoryMesh, app = 'web') => containersOf(mesh, app).map(({ image }) => image);

/** Cuts the link between two hosts. Returns the steward of the app, and the other host. */
async function cut(mesh: MemoryMesh): Promise<{ steward: number; other: number }> {
  const steward = mesh.stewardOf(appRecords.key('team', 'web'));
  await mesh.advance(1_000);
  mesh.partition([1], [2]);
  await mesh.advance(45_000);
  return { steward, other: 3 - steward };
}

/** Heals the partition, and returns the images of the containers that are created afterwards. */
async function heal(mesh: MemoryMesh, app = 'web'): Promise<string[]> {
  const before = new Set(containersOf(mesh, app).map(({ labels }) => JSON.stringify(labels)));
  const created = new Set<string>();
  mesh.heal();
  for (let step = 0; step < 300; step++) {
    await mesh.advance(100);
    for (const { image, labels } of containersOf(mesh, app))
      if (!before.has(JSON.stringify(labels))) created.add(image);
  }
  const { platform } = mesh.host(1);
  expect(platform.operations().filter(({ state }) => state === 'running')).toEqual([]);
  expect(platform.danglingReferences()).toEqual([]);
  return [...created];
}

describe('after a partition heals', () => {
  it.each(['steward', 'other'] as const)('later settings through the %s host apply to the new version', (side) =>
    onMesh(two, async (mesh) => {
      await deployed(mesh, 1, deployOf('web', 2));
      const stale = (await cut(mesh))[side];
      await deployed(mesh, 3 - stale, { ...deployOf('web', 2, { image: 'test:2' }), sleepAfterMs: 3_600_000 });
      // These are more writes than a record has ancestors, and the restarts use the number of the new version.
      for (const command of [restart, restart, scaleOf('web', 3)]) await deployed(mesh, stale, command);
      await mesh.run(stale, { kind: 'app.put', ...web, description: 'edited' });
      await begin(mesh, stale, { ...restart, rollout: { minHealthyMs: 200_000 } });
      await mesh.advance(2_000);
      expect(await heal(mesh)).toEqual(['test:2']);
      expect(imagesOf(mesh)).toEqual(['test:2', 'test:2', 'test:2']);
      const app = mesh.host(stale).platform.app('team', 'web')?.item;
      expect(app).toMatchObject({ description: 'edited', sleepAfterMs: 3_600_000 });
      await deployed(mesh, stale, { kind: 'app.rollback', ...web, cluster: 'default' });
      expect(imagesOf(mesh)).toEqual(['test:1', 'test:1', 'test:1']);
    }),
  );

  it('a restart does not undo a rollback', () =>
    onMesh(two, async (mesh) => {
      for (const image of ['test:1', 'test:2']) await deployed(mesh, 1, deployOf('web', 2, { image }));
      const { steward, other } = await cut(mesh);
      await deployed(mesh, other, { kind: 'app.rollback', ...web, cluster: 'default' });
      await deployed(mesh, steward, restart);
      expect(await heal(mesh)).not.toContain('test:2');
      expect(imagesOf(mesh)).toEqual(['test:1', 'test:1']);
    }));

  it('an app that survives its deletion has the version that it had last', () =>
    onMesh(two, async (mesh) => {
      await deployed(mesh, 1, deployOf('web', 2));
      const { steward, other } = await cut(mesh);
      await deployed(mesh, other, deployOf('web', 2, { image: 'test:2' }));
      await deployed(mesh, other, { kind: 'app.delete', ...web });
      await deployed(mesh, steward, restart);
      await heal(mesh);
      expect(imagesOf(mesh)).toEqual(['test:2', 'test:2']);
    }));

  it('a scale does not add writers to a volume that only the new version mounts', () =>
    onMesh(two, async (mesh) => {
      await deployed(mesh, 1, deployOf('web', 1));
      const { steward, other } = await cut(mesh);
      const volumes = [{ name: 'data', target: '/data' }];
      await deployed(mesh, other, deployOf('web', 1, { image: 'test:2', volumes }));
      await deployed(mesh, steward, scaleOf('web', 3));
      await heal(mesh);
      expect(imagesOf(mesh)).toEqual(['test:2']);
    }));

  it('a restart does not start newer code on restored data', () =>
    withBackup(async (shop) => {
      const { mesh, stack, first, second, steward } = shop;
      await stack.up({ ...services, db: `image: "other:1", ${services.db}` });
      await mesh.advance(1_000);
      mesh.partition([steward.number], [first.number, second.number]);
      await mesh.advance(45_000);
      await shop.restore();
      await begin(mesh, steward.number, { ...restart, stack: 'shop', app: 'db' });
      expect(await heal(mesh, 'db')).toEqual([]);
      expect([imagesOf(mesh, 'db'), shop.read()]).toEqual([['test:1'], ['saved', 'saved']]);
    }));

  it('a data path stays pinned to its host, although later deploys did not know of it', () =>
    onMesh(two, async (mesh) => {
      const [one, other] = [stackOn(mesh), stackOn(mesh, 'shop', 2)];
      const db = 'restart: always, volumes: ["/srv/db:/data"]';
      await one.up({ web: '' });
      await cut(mesh);
      await other.up({ db, web: '' });
      await other.up({ web: '' });
      await deployed(mesh, 2, deployOf('load', 3));
      for (let count = 0; count < 5; count++) await one.up({ web: `environment: { COUNT: ${count} }` });
      await heal(mesh);
      await one.up({ db, web: '' });
      expect(onEngines(mesh, 'db')).toEqual(['0@h2 v1']);
    }));

  it('the later deploy of a stack applies to all its apps, and the next one does what its files say', () =>
    onMesh(two, async (mesh) => {
      const shop = stackOn(mesh);
      const release = (webImage: string, workerImage: string) => ({
        web: `image: "${webImage}", restart: always`,
        worker: `image: "${workerImage}", restart: always`,
      });
      const images = () => [...imagesOf(mesh), ...imagesOf(mesh, 'worker')];
      await shop.up(release('test:1', 'test:1'));
      await cut(mesh);
      await shop.up(release('test:2', 'test:2'));
      await stackOn(mesh, 'shop', 2).up(release('other:1', 'test:1'));
      await deployed(mesh, 1, { ...restart, stack: 'shop' });
      for (let count = 0; count < 9; count++)
        await mesh.run(1, { kind: 'stack.put', stack: 'shop', description: `${count}` });
      await heal(mesh);
      expect(images()).toEqual(['other:1', 'test:1']);
      const deploys = mesh.host(1).platform.stacks.get('shop')?.item.deploys ?? [];
      expect(deploys.map(({ number, state }) => `${number} ${state}`)).toEqual([
        '3 superseded',
        '2 succeeded',
        '1 succeeded',
      ]);
      expect(shop.overrides()).toEqual([]);
      await shop.up(release('test:2', 'test:2'));
      expect(images()).toEqual(['test:2', 'test:2']);
    }));
});
