import { expect, it } from 'vitest';
import type { ProxyBackend } from '../../../../agent/traffic/ingress/core/proxy-state.ts';
import { type Backend, backendOf, route, useWorld, type World } from './world.ts';

const REFUSING = { address: '127.0.2.1' };

let world: World;
useWorld((started) => {
  world = started;
});

/** The replica in this zone gets everything. The canary is in it too, but gets almost nothing. */
const zoned = (near: Pick<Backend, 'address'>, far: Backend, canary: Backend): ProxyBackend => ({
  ...backendOf(far),
  endpoints: [
    { address: near.address, weight: 1, localWeight: 1e12, version: 1, isCanary: false },
    { address: far.address, weight: 1e12, localWeight: 0, version: 1, isCanary: false },
    { address: canary.address, weight: 1, localWeight: 1, version: 2, isCanary: true },
  ],
  canaryMatch: { header: { name: 'X-Canary' } },
});

it('prefers its zone, except for sticky sessions and canary matches, and uses another when its own fails', async () => {
  const [near, far, canary] = await Promise.all([world.backend(), world.backend(), world.backend()]);
  await world.apply([route('shop', backendOf(far), { stickyKey: 'key' })]);
  const cookie = (await world.fetch('shop.test')).headers['set-cookie']?.[0]?.replace(/;.*/, '') ?? '';

  await world.apply([route('shop', zoned(near, far, canary), { stickyKey: 'key' })]);
  expect(await world.tally(10, 'shop.test')).toEqual({ [near.address]: 10 });
  expect(await world.tally(5, 'shop.test', { headers: { cookie } })).toEqual({ [far.address]: 5 });
  expect(await world.tally(5, 'shop.test', { headers: { 'x-canary': '1' } })).toEqual({ [canary.address]: 5 });

  // The first requests are retried, and the later ones find the breaker open.
  await world.apply([route('shop', zoned(REFUSING, far, canary), { breaker: { failures: 3, openMs: 3_600_000 } })]);
  expect(await world.tally(10, 'shop.test')).toEqual({ [far.address]: 10 });
});
