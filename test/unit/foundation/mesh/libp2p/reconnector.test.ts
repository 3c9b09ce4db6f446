import { describe, expect, it } from 'vitest';
import type { Clock } from '../../../../../agent/foundation/lib/clock.ts';
import { Reconnector, redialDelayMs } from '../../../../../agent/foundation/mesh/libp2p/reconnector.ts';
import type { HostId } from '../../../../../protocol/ids.ts';

const [low, high] = ['A' as HostId, 'B' as HostId];

/** A manual clock. Timers fire when `advance` passes them, and `random` always returns 0.5. */
function manualClock() {
  let now = 0;
  let timers: { readonly atMs: number; readonly callback: () => void }[] = [];
  const clock: Clock = {
    nowMs: () => now,
    monotonicMs: () => now,
    random: () => 0.5,
    after(delayMs, callback) {
      const timer = { atMs: now + delayMs, callback };
      timers.push(timer);
      return () => {
        timers = timers.filter((other) => other !== timer);
      };
    },
    every: () => () => {},
  };
  const advance = async (ms: number) => {
    now += ms;
    const due = timers.filter(({ atMs }) => atMs <= now);
    timers = timers.filter(({ atMs }) => atMs > now);
    for (const { callback } of due) callback();
    // Let the dial and its follow-up promises settle.
    for (let turn = 0; turn < 5; turn++) await Promise.resolve();
  };
  return { clock, advance, nextMs: () => (timers[0] === undefined ? undefined : timers[0].atMs - now) };
}

function scene(self: HostId) {
  const time = manualClock();
  const state = { isConnected: false, dials: 0, isReachable: false };
  const reconnector = new Reconnector({
    self,
    clock: time.clock,
    isConnected: () => state.isConnected,
    connect: async () => {
      state.dials++;
      if (!state.isReachable) throw new Error('unreachable');
      state.isConnected = true;
    },
  });
  return { reconnector, state, ...time };
}

describe('the backoff', () => {
  it.each([
    [0, 1, 100],
    [1, 1, 200],
    [3, 0.5, 400],
    [6, 1, 5_000],
    [1_000, 1, 5_000],
    [9, 0, 0],
  ])('after %i failures with random value %d is %i ms', (failures, random, expected) => {
    expect(redialDelayMs(failures, random)).toBe(expected);
  });
});

describe('the reconnector', () => {
  it('dials at once if it has the lower id, and otherwise lets the peer dial first', () => {
    const [lower, higher] = [scene(low), scene(high)];
    lower.reconnector.keep([high]);
    higher.reconnector.keep([low]);
    expect([lower.nextMs(), higher.nextMs()]).toEqual([0, 100]);
  });

  it('redials indefinitely with growing backoff', async () => {
    const { reconnector, state, advance, nextMs } = scene(low);
    reconnector.keep([high]);
    const delays: (number | undefined)[] = [];
    for (let round = 0; round < 9; round++) {
      await advance(nextMs() ?? 0);
      delays.push(nextMs());
    }
    expect(state.dials).toBe(9);
    expect(delays).toEqual([100, 200, 400, 800, 1_600, 2_500, 2_500, 2_500, 2_500]);
  });

  it('cancels the dial when the peer connects, and redials at once when a working link breaks', async () => {
    const { reconnector, state, advance, nextMs } = scene(low);
    reconnector.keep([high]);
    await advance(0);
    await advance(100);
    state.isConnected = true;
    reconnector.connected(high);
    expect(nextMs()).toBeUndefined();
    reconnector.proven(high);
    state.isConnected = false;
    reconnector.disconnected(high, true);
    expect(nextMs()).toBe(0);
  });

  it('backs off from a peer that accepts connections and then closes them', async () => {
    const { reconnector, state, advance, nextMs } = scene(low);
    state.isReachable = true;
    reconnector.keep([high]);
    const delays: (number | undefined)[] = [];
    for (let round = 0; round < 4; round++) {
      await advance(nextMs() ?? 0);
      state.isConnected = false;
      reconnector.disconnected(high, false);
      delays.push(nextMs());
    }
    expect(delays).toEqual([100, 200, 400, 800]);
  });

  it('stops dialling a peer that is removed from the set', async () => {
    const { reconnector, state, advance, nextMs } = scene(low);
    reconnector.keep([high]);
    reconnector.keep([]);
    expect(nextMs()).toBeUndefined();
    reconnector.disconnected(high, true);
    await advance(10_000);
    expect(state.dials).toBe(0);
  });
});
