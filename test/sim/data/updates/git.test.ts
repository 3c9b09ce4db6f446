import { expect, it } from 'vitest';
import { composeWith, onShop } from '../../stacks/deploys/git-scenario.ts';
import { finishUpdates, Publisher, passDaysWithUpdates } from './update-scenario.ts';

it('updates a stack that follows git, keeps its commit, and neither undoes the other', () =>
  onShop(async (shop) => {
    const { mesh, platform } = shop;
    const hub = new Publisher(mesh);
    const cache = { build: undefined, image: 'acme/cache:1', pull_policy: 'daily' };
    const files = composeWith({ cache }, { 'x-shoal': { updates: { minAge: '0', healthyFor: '5s' } } });
    hub.publish('acme/cache:1', 'c1');
    const good = shop.repository.commit(files);
    await shop.connect();
    const web = shop.containers('web');
    expect(await shop.push({ 'compose.yaml': 'services: [' })).toMatchObject({ state: 'failed' });
    await mesh.advance(5_000);

    hub.publish('acme/cache:1', 'c2');
    await passDaysWithUpdates(mesh, 1.1, 2, 5_000);
    await finishUpdates(mesh);
    expect([hub.running('shop/cache'), shop.containers('web')]).toEqual([['c2'], web]);
    expect(shop.deploys()[0]).toMatchObject({ cause: 'update', commit: good, createdBy: 'shoal:update' });
    // The repository's head is still not deployed.
    expect(platform.problems.find().map(({ kind }) => kind)).toEqual(['deploy.failed']);

    hub.publish('acme/cache:1', 'c3', 'crashes');
    await mesh.advance(5_000);
    expect(await shop.push({ ...files, 'api/code': 'new' })).toMatchObject({ state: 'succeeded' });
    expect([hub.everRan('shop/cache'), hub.running('shop/cache')]).toEqual([['c1', 'c2'], ['c2']]);
  }));
