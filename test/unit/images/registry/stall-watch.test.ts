import { expect, it } from 'vitest';
import { FakeClock } from '../../../../agent/foundation/lib/clock-fake.ts';
import { StallWatch } from '../../../../agent/images/registry/upstream/stall-watch.ts';

it('waits longer for the first byte of a download than for later ones', async () => {
  const clock = new FakeClock();
  const stalls: number[] = [];
  const watch = new StallWatch(clock, (timeoutMs) => stalls.push(timeoutMs));
  await clock.advance(50_000);
  watch.hold(1);
  watch.release();
  await clock.advance(10_000);
  expect(stalls).toEqual([]);
  await clock.advance(10_000);
  expect(stalls).toEqual([15_000]);
});
