import { getHeapStatistics } from 'node:v8';
import { expect, it, vi } from 'vitest';
import { FakeClock } from '../../../../agent/foundation/lib/clock-fake.ts';
import { collectWhenQuiet } from '../../../../agent/foundation/lib/collect-when-quiet.ts';

const MiB = 1024 ** 2;

it('collects once after the start and after each burst, and never while the process is busy', async () => {
  const clock = new FakeClock();
  const state = { liveMiB: 60, garbageMiB: 20, cpuMs: 0, collections: 0 };
  collectWhenQuiet(clock, {
    sizeBytes: () => (state.liveMiB + state.garbageMiB) * MiB,
    cpuMs: () => state.cpuMs,
    async collect() {
      state.garbageMiB = 0;
      state.collections += 1;
    },
  });
  const collectionsIn = async (minutes: number, change: Partial<typeof state> = {}) => {
    Object.assign(state, change, { collections: 0 });
    await clock.advance(minutes * 60_000);
    return state.collections;
  };
  expect(await collectionsIn(10)).toBe(1);
  expect(await collectionsIn(10, { garbageMiB: 5 })).toBe(0);

  const endBurst = clock.every(1_000, () => {
    state.cpuMs += 200;
  });
  expect(await collectionsIn(10, { garbageMiB: 100 })).toBe(0);
  endBurst();
  expect(await collectionsIn(10)).toBe(1);

  // Growth that is not garbage costs one collection, and a heap that has shrunk is measured from its new size.
  expect(await collectionsIn(10, { liveMiB: 200 })).toBe(1);
  expect(await collectionsIn(10, { liveMiB: 60 })).toBe(0);
  expect(await collectionsIn(10, { garbageMiB: 20 })).toBe(1);
});

it('frees the garbage of this process', async () => {
  const clock = new FakeClock();
  using _ = vi.spyOn(process, 'cpuUsage').mockReturnValue({ user: 0, system: 0 });
  const held = [Array.from({ length: 1_000_000 }, (_, index) => ({ index }))];
  const usedBytes = getHeapStatistics().used_heap_size;
  held.pop();
  collectWhenQuiet(clock);
  await clock.advance(10_000);
  await expect.poll(() => getHeapStatistics().used_heap_size).toBeLessThan(usedBytes - 20 * MiB);
});
