import { describe, expect, it } from 'vitest';
import { seedsFor } from '../../framework/seeds.ts';
import { boundMs } from './bound.ts';
import {
  equalHosts,
  expectWhole,
  lostWith,
  MiB,
  mbit,
  run,
  runUntilProgress,
  trackerOf,
  wantAll,
  worldOf,
} from './scenario.ts';

const file = 'faults.test.ts';
const SIZE = 64 * MiB;

it.each(seedsFor(50, 5))('a seed that is wrongly declared dead delays no other host (seed %i)', (seed) => {
  const world = worldOf(seed, equalHosts(10));
  run(file, seed, world, () => {
    wantAll(world);
    for (const share of [0.3, 0.6]) {
      runUntilProgress(world, share);
      world.mistakeForDead(trackerOf(world).id, 500);
    }
    const fluidMs = boundMs(SIZE, mbit(100), equalHosts(10));
    expect(expectWhole(world, world.hosts) / fluidMs).toBeLessThanOrEqual(1.6);
    expect(world.originBytes).toBeLessThanOrEqual(1.02 * SIZE);
  });
});

describe.each([0.3, 0.9])('a host that dies after %d of the pieces have arrived', (share) => {
  it.each(seedsFor(51, 5))('causes no second upstream download if it is an ordinary peer (seed %i)', (seed) => {
    const world = worldOf(seed, equalHosts(10));
    run(file, seed, world, () => {
      wantAll(world);
      runUntilProgress(world, share);
      const tracker = trackerOf(world);
      const victim = world.hosts.find((host) => host !== tracker && !host.isWhole);
      if (victim !== undefined) world.kill(victim.id);
      expectWhole(
        world,
        world.hosts.filter((host) => host !== victim),
        30_000,
      );
      expect(world.originBytes).toBe(SIZE);
    });
  });

  it.each(seedsFor(52, 5))('causes only its unique pieces to be fetched again if it is the seed (seed %i)', (seed) => {
    const world = worldOf(seed, equalHosts(10));
    run(file, seed, world, () => {
      wantAll(world);
      runUntilProgress(world, share);
      const victim = trackerOf(world);
      const lost = lostWith(world, victim);
      world.kill(victim.id);
      expectWhole(
        world,
        world.hosts.filter((host) => host !== victim),
        60_000,
      );
      expect(world.originBytes).toBeLessThanOrEqual(SIZE + lost);
    });
  });

  it.each(seedsFor(53, 5))('resumes with its stored pieces after a restart (seed %i)', (seed) => {
    const world = worldOf(seed, equalHosts(6));
    run(file, seed, world, () => {
      wantAll(world);
      runUntilProgress(world, share);
      const tracker = trackerOf(world);
      const victim = world.hosts.find((host) => host !== tracker && !host.isWhole);
      if (victim === undefined) return;
      world.kill(victim.id);
      world.run(4_000);
      const kept = victim.disk.size;
      world.restart(victim.id);
      victim.want();
      expect(victim.disk.size).toBe(kept);
      expectWhole(world, world.hosts, 30_000);
      expect(world.originBytes).toBe(SIZE);
    });
  });
});

describe('a partitioned mesh', () => {
  it.each(seedsFor(54, 5))(
    'downloads at most one copy per side, and merges the swarms when it heals (seed %i)',
    (seed) => {
      const world = worldOf(seed, equalHosts(10));
      run(file, seed, world, () => {
        wantAll(world);
        runUntilProgress(world, 0.3);
        const ids = world.hosts.map(({ id }) => id);
        world.partition([ids.slice(0, 5), ids.slice(5)]);
        world.run(4_000);
        world.heal();
        expectWhole(world, world.hosts, 60_000);
        expect(world.originBytes).toBeLessThanOrEqual(2 * SIZE);
      });
    },
  );

  it.each(seedsFor(55, 5))('gets the blob on both sides if it does not heal (seed %i)', (seed) => {
    const world = worldOf(seed, equalHosts(10));
    run(file, seed, world, () => {
      wantAll(world);
      runUntilProgress(world, 0.3);
      const ids = world.hosts.map(({ id }) => id);
      world.partition([ids.slice(0, 5), ids.slice(5)]);
      expectWhole(world, world.hosts, 60_000);
      expect(world.originBytes).toBeLessThanOrEqual(2 * SIZE);
    });
  });
});

describe('the last holder', () => {
  it.each(seedsFor(56, 5))('may die once other hosts have its pieces (seed %i)', (seed) => {
    const world = worldOf(seed, equalHosts(6), { origin: undefined });
    run(file, seed, world, () => {
      const [holder, ...others] = world.hosts;
      holder?.hold();
      for (const host of others) host.want();
      world.runUntil(
        () => world.content.sha256.every((_, piece) => others.some(({ disk }) => disk.has(piece))),
        60_000,
      );
      if (holder !== undefined) world.kill(holder.id);
      expectWhole(world, others, 30_000);
    });
  });
});

describe('lost messages', () => {
  it.each(seedsFor(57, 5))('cause delay, but no extra download and no lost piece (seed %i)', (seed) => {
    const world = worldOf(seed, equalHosts(8), { lossProbability: 0.05 });
    run(file, seed, world, () => {
      wantAll(world);
      expectWhole(world, world.hosts, 60_000);
      expect(world.originBytes).toBe(SIZE);
    });
  });
});
