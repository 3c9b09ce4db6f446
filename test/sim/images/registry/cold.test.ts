import { describe, expect, it } from 'vitest';
import { isIdle } from '../../../../agent/images/blobs/core/swarm/peer.ts';
import { seedsFor } from '../../framework/seeds.ts';
import { boundMs } from './bound.ts';
import { equalHosts, expectWhole, MiB, mbit, run, trackerOf, wantAll, worldOf } from './scenario.ts';

const file = 'cold.test.ts';

/** Each case has the host count, blob size, seeds, and the maximum time as a multiple of the lower bound. */
const cases = [
  { hosts: 1, mebibytes: 64, seeds: 2, atMost: 1.05 },
  { hosts: 2, mebibytes: 64, seeds: 5, atMost: 1.1 },
  { hosts: 2, mebibytes: 16, seeds: 5, atMost: 1.1 },
  { hosts: 8, mebibytes: 16, seeds: 5, atMost: 1.25 },
  { hosts: 4, mebibytes: 64, seeds: 5, atMost: 1.25 },
  { hosts: 4, mebibytes: 200, seeds: 5, atMost: 1.25 },
  { hosts: 8, mebibytes: 64, seeds: 5, atMost: 1.25 },
  { hosts: 8, mebibytes: 200, seeds: 5, atMost: 1.25 },
  { hosts: 50, mebibytes: 64, seeds: 2, atMost: 1.45 },
  { hosts: 50, mebibytes: 200, seeds: 2, atMost: 1.45 },
  { hosts: 200, mebibytes: 200, seeds: 1, atMost: 1.6 }, // scripts/bench/swarm-sim.ts runs 500 hosts.
];

describe('hosts that want the same blob at the same time', () => {
  for (const { hosts, mebibytes, seeds, atMost } of cases)
    it(`${hosts} hosts get ${mebibytes} MiB in ${atMost} x the fluid bound, and one copy leaves the upstream`, {
      tags: hosts * mebibytes > 5_000 ? ['long'] : [],
    }, () => {
      for (const seed of seedsFor(41, seeds)) {
        const plans = equalHosts(hosts);
        const world = worldOf(seed, plans, { sizeBytes: mebibytes * MiB });
        run(file, seed, world, () => {
          wantAll(world);
          const tookMs = expectWhole(world, world.hosts);
          expect(world.originBytes).toBe(mebibytes * MiB);
          expect(tookMs / boundMs(mebibytes * MiB, mbit(100), plans)).toBeLessThanOrEqual(atMost);
        });
      }
    });

  it.each([
    { hosts: 4, mebibytes: 200, rate: mbit(100), latencyMs: 50, seeds: 5, atMost: 1.25 },
    { hosts: 8, mebibytes: 200, rate: mbit(50), latencyMs: 50, seeds: 5, atMost: 1.17 },
    // Small pieces: more of them are needed to fill a link.
    { hosts: 8, mebibytes: 40, rate: mbit(50), latencyMs: 30, seeds: 5, atMost: 1.18 },
    { hosts: 30, mebibytes: 24, rate: mbit(2), latencyMs: 100, seeds: 5, atMost: 1.27 },
    // Large pieces: each concurrent transfer takes most of a minute.
    { hosts: 8, mebibytes: 200, rate: mbit(1), latencyMs: 50, seeds: 2, atMost: 1.2 },
  ])(
    '$hosts hosts whose messages wait for $latencyMs ms on busy links still get $mebibytes MiB in $atMost x the bound',
    ({ hosts, mebibytes, rate, latencyMs, seeds, atMost }) => {
      for (const seed of seedsFor(45, seeds)) {
        const sizeBytes = mebibytes * MiB;
        const plans = equalHosts(hosts, { upRate: rate, downRate: rate });
        const world = worldOf(seed, plans, { sizeBytes, originRate: rate, latencyMs });
        run(file, seed, world, () => {
          wantAll(world);
          const fluidMs = boundMs(sizeBytes, rate, plans);
          expect(expectWhole(world, world.hosts, 3 * fluidMs) / fluidMs).toBeLessThanOrEqual(atMost);
          expect(world.originBytes).toBe(sizeBytes);
        });
      }
    },
  );

  it.each(seedsFor(50, 5))(
    'get few duplicate offers, even when announcements queue on busy links (seed %i)',
    (seed) => {
      const rate = mbit(50);
      const plans = equalHosts(8, { upRate: rate, downRate: rate });
      const world = worldOf(seed, plans, { sizeBytes: 40 * MiB, originRate: rate, latencyMs: 30 });
      run(file, seed, world, () => {
        wantAll(world);
        expectWhole(world, world.hosts);
        const movedPieces = (plans.length - 1) * world.content.sha256.length;
        expect(world.declines / movedPieces).toBeLessThanOrEqual(0.13);
      });
    },
  );

  it.each([0, 1, 300 * 1024, 3 * MiB + 1])('get a blob of %i bytes that has only one or a few pieces', (sizeBytes) => {
    for (const seed of seedsFor(42, 5)) {
      const world = worldOf(seed, equalHosts(8), { sizeBytes });
      run(file, seed, world, () => {
        wantAll(world);
        expectWhole(world, world.hosts, 10_000);
        expect(world.originBytes).toBe(sizeBytes);
      });
    }
  });

  it.each(seedsFor(49, 5))('become idle once all have the blob (seed %i)', (seed) => {
    const world = worldOf(seed, equalHosts(8, { upRate: mbit(10), downRate: mbit(10) }), { sizeBytes: 4 * MiB });
    run(file, seed, world, () => {
      wantAll(world);
      expectWhole(world, world.hosts);
      world.run(60_000);
      expect(world.hosts.filter(({ peerState }) => !isIdle(peerState)).map(({ id }) => id)).toEqual([]);
    });
  });

  it.each(seedsFor(43, 5))('are not delayed by one slow host (seed %i)', (seed) => {
    const slow = { upRate: mbit(10), downRate: mbit(10) };
    const plans = [...equalHosts(7), slow];
    const world = worldOf(seed, plans);
    run(file, seed, world, () => {
      wantAll(world);
      const fast = world.hosts.slice(0, 7);
      const fastMs = expectWhole(world, fast);
      const allMs = expectWhole(world, world.hosts);
      expect(world.originBytes).toBe(64 * MiB);
      expect(allMs / boundMs(64 * MiB, mbit(100), plans)).toBeLessThanOrEqual(1.25);
      // All data passes through the seed, so a slow seed sets the pace.
      const isFedFast = fast.includes(trackerOf(world));
      if (isFedFast) expect(fastMs / boundMs(64 * MiB, mbit(100), plans.slice(0, 7))).toBeLessThanOrEqual(1.7);
    });
  });

  it.each(seedsFor(44, 5))('download one upstream copy across two zones (seed %i)', (seed) => {
    const world = worldOf(seed, [...equalHosts(10, { zone: 'a' }), ...equalHosts(10, { zone: 'b' })]);
    run(file, seed, world, () => {
      wantAll(world);
      expectWhole(world, world.hosts, 12_000);
      expect(world.originBytes).toBe(64 * MiB);
    });
  });
});

describe('hosts that want the same blob one after the other', () => {
  it.each(seedsFor(45, 5))('get it from the earlier hosts (seed %i)', (seed) => {
    const plans = equalHosts(12);
    const world = worldOf(seed, plans);
    run(file, seed, world, () => {
      for (const [index, host] of world.hosts.entries()) world.after(1_000 * index, () => host.want());
      const tookMs = expectWhole(world, world.hosts);
      expect(world.originBytes).toBe(64 * MiB);
      expect((tookMs - 11_000) / boundMs(64 * MiB, mbit(100), plans)).toBeLessThanOrEqual(1.25);
    });
  });

  it.each(seedsFor(46, 5))('get it from holders without any upstream (seed %i)', (seed) => {
    const world = worldOf(seed, equalHosts(8), { origin: undefined });
    run(file, seed, world, () => {
      for (const host of world.hosts.slice(0, 3)) host.hold();
      for (const host of world.hosts.slice(3)) host.want();
      expectWhole(world, world.hosts, 12_000);
      expect(world.originBytes).toBe(0);
    });
  });

  it.each(seedsFor(47, 5))('can read most of the data received from holders in order (seed %i)', (seed) => {
    const world = worldOf(seed, equalHosts(4), { origin: undefined });
    run(file, seed, world, () => {
      const [reader, ...holders] = world.hosts;
      for (const holder of holders) holder.hold();
      reader?.want();
      const disk = reader?.disk ?? new Map();
      world.runUntil(() => disk.size >= world.content.sha256.length / 2, 60_000);
      const missing = world.content.sha256.findIndex((_, piece) => !disk.has(piece));
      expect(missing / disk.size).toBeGreaterThan(0.9);
    });
  });

  it('get an error if no host has it and there is no upstream', () => {
    const world = worldOf(1, equalHosts(4), { origin: undefined });
    wantAll(world);
    world.run(4_000);
    expect(world.hosts.map(({ failure }) => failure)).toEqual([undefined, undefined, undefined, undefined]);
    world.run(6_000);
    expect(world.hosts.map(({ failure }) => failure)).toEqual(Array.from({ length: 4 }, () => 'not-found'));
  });

  it.each(seedsFor(48, 5))('finish if the upstream goes down after sending the last piece (seed %i)', (seed) => {
    const world = worldOf(seed, equalHosts(8));
    run(file, seed, world, () => {
      wantAll(world);
      world.runUntil(() => world.originBytes === 64 * MiB, 60_000);
      world.isOriginUp = false;
      expect(world.hosts.some((host) => host.disk.size < world.content.sha256.length)).toBe(true);
      expectWhole(world, world.hosts, 12_000);
      expect(world.originBytes).toBe(64 * MiB);
    });
  });

  it('get an error while the upstream fails, and get the blob after it recovers', () => {
    const world = worldOf(1, equalHosts(4));
    world.isOriginUp = false;
    wantAll(world);
    world.run(5_000);
    expect(world.hosts.map(({ failure }) => failure)).toEqual(Array.from({ length: 4 }, () => 'upstream-unavailable'));
    world.isOriginUp = true;
    expectWhole(world, world.hosts, 30_000);
    expect(world.originBytes).toBe(64 * MiB);
  });
});
