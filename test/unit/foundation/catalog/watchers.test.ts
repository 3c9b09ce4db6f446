import { describe, expect, it } from 'vitest';
import { Watchers } from '../../../../agent/foundation/catalog/watchers.ts';
import { FakeClock } from '../../../../agent/foundation/lib/clock-fake.ts';
import { silentLog } from '../../../../agent/foundation/lib/log.ts';

function world() {
  const clock = new FakeClock();
  const watchers = new Watchers(clock, silentLog);
  const notified: string[] = [];
  const watch = () => watchers.watch((topics) => notified.push(`${clock.monotonicMs()} ${[...topics].sort()}`));
  return { clock, watchers, notified, watch };
}

describe('Watchers', () => {
  it('notifies of the first change immediately and coalesces the following ones', async () => {
    const { clock, watchers, notified, watch } = world();
    watch();
    watchers.touch('apps');
    await clock.advance(10);
    watchers.touch('hosts');
    watchers.touch('events');
    watchers.touch('hosts');
    await clock.advance(200);
    expect(notified).toEqual(['0 apps', '50 events,hosts']);
  });

  it('notifies at most 20 times per second, whatever the rate of changes', async () => {
    const { clock, watchers, notified, watch } = world();
    watch();
    const stop = clock.every(1, () => watchers.touch('containers'));
    await clock.advance(1_000);
    stop();
    expect(notified.length).toBeGreaterThan(15);
    expect(notified.length).toBeLessThanOrEqual(20);
  });

  it('still notifies the other watchers when one throws', async () => {
    const { clock, watchers, notified, watch } = world();
    watchers.watch(() => {
      throw new Error('mine');
    });
    watch();
    watchers.touch('apps');
    await clock.advance(100);
    expect(notified).toEqual(['0 apps']);
  });

  it('keeps no timer when there are no watchers', async () => {
    const { clock, watchers, notified, watch } = world();
    watchers.touch('apps');
    expect(clock.pending).toBe(0);
    const unwatch = watch();
    unwatch();
    watchers.touch('apps');
    expect(clock.pending).toBe(0);
    watch();
    watchers.touch('apps');
    watchers.stop();
    watchers.touch('apps');
    expect(clock.pending).toBe(0);
    await clock.advance(100);
    expect(notified).toEqual([]);
  });
});
