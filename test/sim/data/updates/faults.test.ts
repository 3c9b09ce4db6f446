import { expect, it } from 'vitest';
import { DRILLS_STEWARD_KEY } from '../../../../agent/data/backups/drills/records.ts';
import { atEveryStep } from '../../framework/every-step.ts';
import { passDays } from '../../framework/passing-time.ts';
import { IMAGE, type Shop, TAG_CACHE_MS, withShop } from './shop-scenario.ts';
import { finishUpdates, passDaysWithUpdates } from './update-scenario.ts';

const STATELESS = { web: `image: "${IMAGE}"` };
const updatesOf = (shop: Shop) => shop.causes()?.filter((cause) => cause === 'update').length;

/** Keeps trials off the steward of the updates, so that they are not lost with it. */
async function prepareSteward({ mesh }: Shop): Promise<number> {
  const steward = mesh.stewardOf(DRILLS_STEWARD_KEY);
  await mesh.run(1, { kind: 'host.set', hostId: mesh.host(steward).id, cordoned: true });
  return steward;
}

async function scheduled(shop: Shop): Promise<string> {
  await shop.set({ isEnabled: true, minAgeMs: 0 });
  await shop.mesh.until('an update', () => shop.status().operationId !== undefined);
  return shop.status().operationId ?? '';
}

atEveryStep('update', {
  run: (play) =>
    withShop({ hosts: 3, services: STATELESS }, async (shop) => {
      await prepareSteward(shop);
      let count = 1;
      await play(shop.mesh, async () => {
        const before = {
          deploy: shop.platform().stacks.get('shop')?.item.deploy?.number ?? 0,
          running: shop.hub.running('shop/web'),
        };
        const name = `v${++count}`;
        shop.publish(name);
        await shop.mesh.advance(TAG_CACHE_MS);
        return {
          start: () => shop.start(),
          async check({ state }) {
            await shop.mesh.until('the trial to go', () => shop.leftovers().length === 0, 120_000);
            const deploys = (shop.platform().stacks.get('shop')?.item.deploy?.number ?? 0) - before.deploy;
            expect([state, shop.hub.running('shop/web'), deploys]).toEqual(
              state === 'succeeded' ? [state, [name], 1] : ['cancelled', before.running, 0],
            );
          },
        };
      });
    }),
});

it('has one trial and one deploy when its steward is cut off', () =>
  withShop({ hosts: 3, services: STATELESS }, async (shop) => {
    const { mesh, hub } = shop;
    const steward = await prepareSteward(shop);
    const others = [1, 2, 3].filter((number) => number !== steward);
    shop.via = others[0] ?? 1;
    shop.publish('v2');
    const id = await scheduled(shop);
    await shop.reaches(id, 'try-current-images');
    mesh.partition([steward], others);
    expect(await shop.ended(id)).toBeUndefined();
    mesh.heal();
    await mesh.advance(30_000);
    const updates = shop
      .platform()
      .operations({ stack: 'shop' })
      .filter(({ kind }) => kind === 'update');
    expect([updates.length, updatesOf(shop), hub.running('shop/web'), shop.leftovers()]).toEqual([1, 1, ['v2'], []]);
  }));

it('blames no digest, and passes none, when days go by in the middle of its trial', () =>
  withShop({}, async (shop) => {
    const { mesh, hub } = shop;
    shop.publish('v2');
    await shop.reaches(await scheduled(shop), 'try-new-images');
    await passDays(mesh, 1, 1, 2_000);
    await finishUpdates(mesh);
    expect([shop.problemKinds(), shop.states().web === 'skipped']).toEqual([[], false]);
    await passDaysWithUpdates(mesh, 1, 1, 5_000);
    expect([hub.running('shop/web'), updatesOf(shop), shop.leftovers()]).toEqual([['v2'], 1, []]);
  }));

it('blames no digest when the host of its trial is lost', () =>
  withShop({ hosts: 3 }, async (shop) => {
    const { mesh, hub } = shop;
    shop.publish('v2');
    await shop.set({ healthyForMs: 20_000 });
    const id = await scheduled(shop);
    await shop.reaches(id, 'try-new-images');
    await mesh.advance(6_000);
    const lost =
      mesh.hosts.find(({ engine }) => engine.containers.some(({ name }) => name.includes('-trial-')))?.number ?? 0;
    shop.via = (lost % 3) + 1;
    mesh.kill(lost);
    await mesh.advance(45_000);
    await mesh.restart(lost);
    expect(await shop.ended(id)).toBeDefined();
    expect([shop.states(), shop.problemKinds().filter((kind) => kind.startsWith('update.'))]).toEqual([
      { web: 'waiting' },
      [],
    ]);
    await passDaysWithUpdates(mesh, 0.1, 1, 5_000);
    expect([hub.running('shop/web'), shop.leftovers()]).toEqual([['v2'], []]);
  }));

it.each(['crashes', 'crashes-later'] as const)(
  'has one problem, and does not try again, if an image %s only in production',
  (flaw) =>
    withShop({ services: STATELESS, team: 'red' }, async (shop) => {
      const { mesh, hub } = shop;
      shop.publish('v2');
      const id = await scheduled(shop);
      await shop.reaches(id, 'end-trial');
      shop.publish('v2', flaw);
      await shop.ended(id);
      await mesh.advance(20_000);
      await passDaysWithUpdates(mesh, 2, 1, 5_000);
      expect([hub.running('shop/web'), shop.problemKinds(), updatesOf(shop)]).toEqual([['v1'], ['deploy.failed'], 1]);
      shop.publish('v3');
      await passDaysWithUpdates(mesh, 2, 1, 5_000);
      expect([hub.running('shop/web'), shop.problemKinds()]).toEqual([['v3'], []]);
    }),
);
