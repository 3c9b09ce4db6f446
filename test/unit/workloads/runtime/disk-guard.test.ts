import { describe, expect, it } from 'vitest';
import type { DiskUse } from '../../../../agent/workloads/runtime/disk-guard/disk-meter.ts';
import type { ContainerId } from '../../../../protocol/ids.ts';
import { MiB } from './auctioneer-fake.ts';
import { HostWorld } from './host-world.ts';

/** The disk has 10,000 MiB, and is low at 1,000 and critical at 250. */
async function twoContainers() {
  const world = await new HostWorld().started();
  const [calm, filler] = await world.run({}, 2);
  await world.clock.advance(5_000);
  const hold = (id: ContainerId | undefined, mib: number, use: Partial<DiskUse> = {}) => {
    world.diskMeter.uses.set(world.state(id)?.name ?? 'named volume', { bytes: mib * MiB, ...use });
    return world.clock.advance(5_000);
  };
  return { world, calm, filler, hold, phases: () => [calm, filler].map((id) => world.state(id)?.phase) };
}

describe('the disk guard', () => {
  it('removes the container that grows, not the largest, and says why', async () => {
    const { world, calm, filler, hold, phases } = await twoContainers();
    await hold(calm, 6_000);
    await hold(filler, 1_500);
    expect(phases()).toEqual(['running', 'running']);
    await hold(filler, 3_100, { kind: 'scratch' });
    expect(phases()).toEqual(['running', 'failed']);
    expect(world.state(filler)?.reason?.detail).toMatch(/filling the disk of h1.*scratch volume.*900 MiB free/);
    expect(world.kinds()).toContain('container.failed');
    expect(await world.list()).toHaveLength(1);
  });

  it('does not blame the container that takes the last bytes', async () => {
    const { world, calm, filler, hold, phases } = await twoContainers();
    await world.clock.advance(60_000);
    await hold(filler, 9_700);
    expect(phases()).toEqual(['running', 'running']);
    await hold(calm, 100);
    expect(phases()).toEqual(['running', 'failed']);
  });

  it('lets containers work on a disk that is nearly full, and then removes only the one that takes the rest', async () => {
    const { world, calm, filler, hold, phases } = await twoContainers();
    for (const mib of [5_000, 8_000, 9_100]) {
      await hold(calm, mib);
      await world.clock.advance(60_000);
    }
    for (const mib of [400, 0]) await hold(filler, mib);
    expect(phases()).toEqual(['running', 'running']);
    expect(world.kinds()).toContain('host.disk-low');
    // The fake frees nothing, as a file system that is slow to delete.
    await hold(filler, 700);
    await hold(undefined, 100);
    expect(phases()).toEqual(['running', 'failed']);
  });

  it('only warns when a named volume fills the disk, and still guards the rest', async () => {
    const { world, calm, filler, hold, phases } = await twoContainers();
    await hold(calm, 5_000);
    await hold(filler, 20);
    await hold(undefined, 4_100);
    expect(phases()).toEqual(['running', 'running']);
    expect(world.kinds()).toContain('host.disk-low');
    await hold(filler, 700);
    expect(phases()).toEqual(['running', 'failed']);
  });

  it.each([
    [1_000, 'failed'],
    [9_500, 'running'],
  ])('with a quota of %i MiB, leaves the writer of a volume that fills the disk %s', async (mib, phase) => {
    const { world, calm, filler, hold, phases } = await twoContainers();
    world.volumeQuotaBytes = mib * MiB;
    world.diskMeter.volumes
      .set(world.state(calm)?.name ?? '', 'small')
      .set(world.state(filler)?.name ?? '', 'named volume');
    await hold(undefined, 5_000);
    expect(phases()).toEqual(['running', 'running']);
    await hold(undefined, 9_100);
    expect(phases()).toEqual(['running', phase]);
  });

  it('warns again about a disk that had recovered', async () => {
    const { world, hold } = await twoContainers();
    for (const mib of [9_100, 9_500, 0, 0, 0, 9_100]) await hold(undefined, mib);
    expect(world.kinds().filter((kind) => kind === 'host.disk-low')).toHaveLength(2);
  });

  it('counts inodes, also those of a stopped container', async () => {
    const { world, filler, hold } = await twoContainers();
    await world.agent.power(filler as ContainerId, 'stop');
    await hold(filler, 0, { inodes: 99_000 });
    expect(world.state(filler)).toMatchObject({
      phase: 'failed',
      reason: { detail: expect.stringContaining('inodes') },
    });
  });

  it.each([
    [9_900, 'running'],
    [9_990, 'failed'],
  ])('leaves a container that took %i MiB while the agent was down %s', async (mib, phase) => {
    const { world, filler, hold, phases } = await twoContainers();
    await world.replaceAgent();
    await hold(filler, mib);
    expect(phases()).toEqual(['running', phase]);
  });

  it.each([
    [[10_000], []],
    [[9_100], ['db']],
    [[5_000, 10_000], ['db']],
  ])('after a writable file grew to %j MiB, keeps the copies %j', async (steps, copies) => {
    const { world, filler, hold, phases } = await twoContainers();
    await world.mountFiles.putCopy('db', { mode: '0644', uid: 0, gid: 0 }, []);
    for (const mib of steps) await hold(filler, mib, { kind: 'copy', copy: 'db' });
    expect(phases()).toEqual(['running', 'failed']);
    expect(await world.mountFiles.listCopies()).toEqual(copies);
  });

  it('refuses that version for an hour, also after a restart of the agent', async () => {
    const { world, filler, hold } = await twoContainers();
    const ask = (revision: string) => world.ask({ image: 'app:1', memoryBytes: 64 * MiB }, 1, revision);
    await hold(filler, 10_000);
    await hold(filler, 0);
    await world.replaceAgent();
    expect(await ask('1/abc')).toMatchObject({ refusal: { rule: 'low-disk' } });
    expect((await ask('2/abc')).ok).toBe(true);
    await world.clock.advance(3_600_000);
    expect((await ask('1/abc')).ok).toBe(true);
  });

  it.each([100, 9_900])('walks no files while a steady %i MiB are in use', async (mib) => {
    const { world, hold } = await twoContainers();
    await hold(undefined, mib);
    const { scans } = world.diskMeter;
    await world.clock.advance(60_000);
    expect(world.diskMeter.scans).toBe(scans);
  });
});
