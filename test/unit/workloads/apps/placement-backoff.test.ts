import { describe, expect, it } from 'vitest';
import { FakeClock } from '../../../../agent/foundation/lib/clock-fake.ts';
import { PlacementBackoff } from '../../../../agent/workloads/apps/controller/placement-backoff.ts';
import { RESERVATION_MS } from '../../../../agent/workloads/placement/core/ledger.ts';
import type { Deployment } from '../../../../protocol/schemas/workloads/app.ts';

const deployment = (operationId: string): Deployment => ({ cluster: 'default', version: 1, replicas: 1, operationId });

describe('PlacementBackoff', () => {
  it('doubles the delay after each failed attempt, up to about a minute', async () => {
    const clock = new FakeClock();
    const backoff = new PlacementBackoff(clock);
    for (const about of [1_000, 2_000, 4_000, 8_000, 16_000, 32_000, 60_000, 60_000]) {
      const waitMs = backoff.failed();
      expect(waitMs / about).toBeGreaterThanOrEqual(0.75);
      expect(waitMs / about).toBeLessThanOrEqual(1.25);
      expect(backoff.waitMs()).toBe(waitMs);
      await clock.advance(waitMs);
      expect(backoff.waitMs()).toBe(0);
    }
  });

  it('is not affected when the wall clock is set back', () => {
    const clock = new FakeClock();
    const backoff = new PlacementBackoff(clock);
    backoff.failed();
    clock.nowMs = () => 0;
    expect(backoff.waitMs()).toBeLessThanOrEqual(1_250);
  });

  it('resets once the desired state is reached', () => {
    const backoff = new PlacementBackoff(new FakeClock());
    backoff.failed();
    expect(backoff.waitMs()).toBeGreaterThan(0);
    backoff.reset();
    expect(backoff.waitMs()).toBe(0);
  });

  it('detects a repeat of the last reported failure', () => {
    const backoff = new PlacementBackoff(new FakeClock());
    const heard = ['no memory', 'no memory', 'no port', 'no memory'].map((text) => backoff.isNewFailure(text));
    expect(heard).toEqual([true, false, true, true]);
  });

  it('lets each operation retry with growing delays until competing reservations have expired', async () => {
    const clock = new FakeClock();
    const backoff = new PlacementBackoff(clock);
    for (const operation of [deployment('op_1'), deployment('op_2')]) {
      const startMs = clock.monotonicMs();
      let tries = 0;
      for (; backoff.retryContention(operation); tries++) await clock.advance(backoff.contentionDelayMs(operation) + 1);
      expect(clock.monotonicMs() - startMs).toBeGreaterThan(RESERVATION_MS);
      expect(tries).toBeLessThan(100);
    }
    expect(backoff.contentionDelayMs(deployment('op_1'))).toBe(0);
  });
});
