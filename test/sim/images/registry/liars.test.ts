import { describe, expect, it } from 'vitest';
import { seedsFor } from '../../framework/seeds.ts';
import { equalHosts, expectWhole, honest, MiB, mbit, run, trackerOf, wantAll, worldOf } from './scenario.ts';
import type { Behaviour } from './swarm-host.ts';
import type { HostPlan, SwarmWorld } from './swarm-world.ts';

const file = 'liars.test.ts';
const SIZE = 64 * MiB;

/** Creates nine honest hosts and one misbehaving host, which is never the tracker. */
function worldWith(seed: number, behaviour: Behaviour, links: Partial<HostPlan> = {}): SwarmWorld {
  const isTracker = (world: SwarmWorld) => trackerOf(world).behaviour !== 'honest';
  const usual = equalHosts(9, links);
  const other = equalHosts(1, { ...links, behaviour });
  const world = worldOf(seed, [...usual, ...other]);
  return isTracker(world) ? worldOf(seed, [...other, ...usual]) : world;
}

const bansOf = (world: SwarmWorld) => honest(world).flatMap(({ banned }) => banned);
const liarsOf = (world: SwarmWorld) =>
  world.hosts.filter(({ behaviour }) => behaviour !== 'honest').map(({ id }) => id);

describe('a peer that lies', () => {
  it.each(seedsFor(61, 5))('is banned for sending corrupt pieces (seed %i)', (seed) => {
    const world = worldWith(seed, 'corrupts');
    run(file, seed, world, () => {
      wantAll(world);
      expectWhole(world, honest(world), 20_000);
      const bans = bansOf(world);
      expect(bans.length).toBeGreaterThan(0);
      expect(new Set(bans.map(({ peer, why }) => `${peer} ${why}`))).toEqual(
        new Set(liarsOf(world).map((id) => `${id} corrupt-piece`)),
      );
      expect(world.originBytes).toBe(SIZE);
    });
  });

  it.each(seedsFor(62, 5))(
    'is detected by the digest check, and other hosts supply the correct data (seed %i)',
    (seed) => {
      const world = worldWith(seed, 'forges');
      run(file, seed, world, () => {
        for (const host of honest(world).slice(0, 3)) host.hold();
        for (const host of world.hosts) if (!host.isWhole) host.want();
        expectWhole(world, honest(world), 90_000);
        const liars = new Set<string>(liarsOf(world));
        expect(bansOf(world).filter(({ peer }) => !liars.has(peer))).toEqual([]);
        expect(world.originBytes).toBe(0);
      });
    },
  );

  it.each(seedsFor(63, 5))('and is the only holder costs time and one upstream copy (seed %i)', (seed) => {
    const world = worldWith(seed, 'forges');
    run(file, seed, world, () => {
      for (const host of world.hosts) if (host.behaviour !== 'honest') host.want();
      world.run(1_000);
      for (const host of honest(world)) host.want();
      expectWhole(world, honest(world), 90_000);
      expect(bansOf(world).some(({ why }) => why === 'false-proof')).toBe(true);
      expect(world.originBytes).toBeLessThanOrEqual(2 * SIZE);
    });
  });

  it.each(seedsFor(64, 5))('about having the blob costs time and one upstream copy (seed %i)', (seed) => {
    const world = worldWith(seed, 'boasts');
    run(file, seed, world, () => {
      for (const host of world.hosts) if (host.behaviour !== 'honest') host.want();
      world.run(1_000);
      for (const host of honest(world)) host.want();
      expectWhole(world, honest(world), 60_000);
      expect(world.originBytes).toBe(SIZE);
    });
  });
});

describe('an unresponsive peer', () => {
  it.each(seedsFor(65, 5))('is avoided if it does not send what it offers (seed %i)', (seed) => {
    const world = worldWith(seed, 'stalls');
    run(file, seed, world, () => {
      wantAll(world);
      expectWhole(world, honest(world), 25_000);
      expect(world.originBytes).toBe(SIZE);
    });
  });

  it.each(seedsFor(67, 5))('is banned if it keeps stalling (seed %i)', (seed) => {
    const world = worldWith(seed, 'stalls', { upRate: mbit(10), downRate: mbit(10) });
    run(file, seed, world, () => {
      wantAll(world);
      expectWhole(world, honest(world), 100_000);
      expect(new Set(bansOf(world).map(({ peer, why }) => `${peer} ${why}`))).toEqual(
        new Set(liarsOf(world).map((id) => `${id} stalled`)),
      );
      expect(world.originBytes).toBe(SIZE);
    });
  });

  it.each(seedsFor(66, 5))('does not hold a slot forever if it never finishes its downloads (seed %i)', (seed) => {
    const world = worldWith(seed, 'hoards');
    run(file, seed, world, () => {
      wantAll(world);
      expectWhole(world, honest(world), 20_000);
      expect(world.originBytes).toBe(SIZE);
    });
  });
});
