import { describe, expect, it } from 'vitest';
import { FakeClock } from '../../../../agent/foundation/lib/clock-fake.ts';
import { countClockSteps, elapsedMs } from '../../../../agent/foundation/lib/elapsed.ts';

const [MINUTE_MS, HOUR_MS] = [60_000, 3_600_000];

class SteppedClock extends FakeClock {
  skewMs = 0;

  override nowMs(): number {
    return super.nowMs() + this.skewMs;
  }
}

describe.each([HOUR_MS, -HOUR_MS])('elapsedMs after a step of %i ms', (stepMs) => {
  function stepped() {
    const clock = new SteppedClock();
    const beforeMs = clock.nowMs();
    clock.sleep(MINUTE_MS);
    expect(countClockSteps(clock)).toBe(0);
    clock.skewMs = stepMs;
    expect(countClockSteps(clock)).toBe(1);
    clock.sleep(MINUTE_MS);
    return { clock, beforeMs };
  }

  it('measures from a time before it, also when the clock has shown that time again', () => {
    const { clock, beforeMs } = stepped();
    expect(elapsedMs(clock, beforeMs)).toBe(2 * MINUTE_MS);
    clock.sleep(2 * HOUR_MS);
    expect(elapsedMs(clock, beforeMs)).toBe(2 * MINUTE_MS + 2 * HOUR_MS);
  });

  it.each([MINUTE_MS, 2 * HOUR_MS])('measures %i ms from a time after it', (ms) => {
    const { clock } = stepped();
    const at = new Date(clock.nowMs()).toISOString();
    clock.sleep(ms);
    expect(elapsedMs(clock, at)).toBe(ms);
  });

  it('measures from the time of a member whose clock did not step', () => {
    const { clock } = stepped();
    expect(elapsedMs(clock, clock.nowMs() - stepMs - 5_000)).toBe(5_000);
  });

  it('is negative for a time in the future, and NaN for an invalid one', () => {
    const { clock } = stepped();
    expect(elapsedMs(clock, clock.nowMs() + 3 * HOUR_MS)).toBe(-3 * HOUR_MS);
    expect(elapsedMs(clock, '')).toBeNaN();
  });
});
