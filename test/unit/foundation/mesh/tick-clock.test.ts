import { expect, it } from 'vitest';
import { advance, createTickClock } from '../../../../agent/foundation/mesh/core/tick-clock.ts';

it('tick time follows the wall clock, but a stall or a clock change advances it by at most one tick', () => {
  const time = createTickClock();
  const steps = [
    { wallMs: 1_000_000, ms: 200, isLate: false },
    { wallMs: 1_000_210, ms: 410, isLate: false },
    { wallMs: 1_000_600, ms: 800, isLate: false },
    { wallMs: 1_009_000, ms: 1_000, isLate: true },
    { wallMs: 1_009_100, ms: 1_100, isLate: false },
    { wallMs: 400_000, ms: 1_300, isLate: false },
    { wallMs: 400_100, ms: 1_400, isLate: false },
  ];
  for (const { wallMs, ms, isLate } of steps) {
    expect(advance(time, wallMs)).toBe(isLate);
    expect(time.ms).toBe(ms);
  }
});
