import { describe, expect, it } from 'vitest';
import { seedsFor } from '../../framework/seeds.ts';
import { equalHosts, expectWhole, MiB, run, wantAll, worldOf } from './scenario.ts';
import type { HostPlan } from './swarm-world.ts';

const file = 'distance.test.ts';
const sizeBytes = 32 * MiB;
const home = { zone: 'home', isBehindNat: true };

/** The first host wants the blob, and the others have it. */
function pull(seed: number, plans: readonly Partial<HostPlan>[]) {
  const world = worldOf(
    seed,
    plans.flatMap((plan) => equalHosts(1, plan)),
    { origin: undefined, sizeBytes },
  );
  for (const holder of world.hosts.slice(1)) holder.hold();
  world.run(500);
  world.hosts[0]?.want();
  return { world, finish: (atMostMs: number) => expectWhole(world, world.hosts.slice(0, 1), atMostMs) };
}

describe.each(seedsFor(61, 3))('a download, seed %i', (seed) => {
  it.each([
    ['its own zone', [{}, { zone: 'b' }, {}, { zone: 'c' }], [sizeBytes, 0, 0]],
    ['another zone before a relay', [home, home, home, home, home, { zone: 'b' }], [0, sizeBytes, 0]],
    ['a relay if it must', [home, home], [0, 0, sizeBytes]],
  ])('uses %s', (_, plans, bytes) => {
    const { world, finish } = pull(seed, plans);
    run(file, seed, world, () => {
      finish(4_000);
      expect(world.bytesByDistance).toEqual(bytes);
    });
  });

  it.each(['stalls', 'boasts', 'corrupts'] as const)('finishes through a relay if the direct peer %s', (behaviour) => {
    const { world, finish } = pull(seed, [home, home, { behaviour }]);
    run(file, seed, world, () => finish(45_000));
  });

  it('finishes through a relay if the direct peer dies', () => {
    const { world, finish } = pull(seed, [home, home, {}]);
    run(file, seed, world, () => {
      world.run(1_000);
      for (const { id } of world.hosts.slice(2)) world.kill(id);
      finish(10_000);
    });
  });

  it('by all hosts of two zones crosses between them less often than without zones, with 100 ms of latency', () => {
    const world = worldOf(seed, [...equalHosts(5), ...equalHosts(5, { zone: 'b' })], { sizeBytes, latencyMs: 100 });
    run(file, seed, world, () => {
      wantAll(world);
      expectWhole(world, world.hosts, 20_000);
      expect(world.originBytes).toBe(sizeBytes);
      expect(world.bytesByDistance[1]).toBeLessThan(3 * sizeBytes);
    });
  });
});
