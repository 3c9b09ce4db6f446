import { describe, expect, it } from 'vitest';
import type { PlacedContainer } from '../../../../agent/foundation/hosts/core/placed-container.ts';
import { FakeClock } from '../../../../agent/foundation/lib/clock-fake.ts';
import { silentLog } from '../../../../agent/foundation/lib/log.ts';
import { Removals } from '../../../../agent/workloads/apps/controller/removals.ts';

const containers = ['ct_a', 'ct_b'].map((id) => ({ id, hostId: 'h1', phase: 'running' }) as PlacedContainer);
const removal = { type: 'remove', hostId: 'h1' as never, containerId: 'ct_a' as never, why: 'moved' } as const;

function world(remove: () => Promise<void>) {
  const clock = new FakeClock();
  const requeueAfter: (number | undefined)[] = [];
  const { signal } = new AbortController();
  const removals = new Removals({
    clock,
    log: silentLog,
    signal: () => signal,
    hosts: { remove },
    requeueAfter: (ms) => void requeueAfter.push(ms),
  });
  const phases = () => removals.applied(containers).map(({ phase }) => phase);
  return { clock, requeueAfter, removals, phases };
}

describe('Removals', () => {
  it('shows a container as removing before its host reports it', async () => {
    const { removals, phases, clock } = world(async () => {});
    expect(phases()).toEqual(['running', 'running']);
    await removals.execute([removal]);
    expect(phases()).toEqual(['removing', 'running']);
    // The request expires, because the host may have lost it when its agent was killed.
    await clock.advance(12_000);
    expect(phases()).toEqual(['running', 'running']);
  });

  it('does not assume a removal whose request failed, and schedules a retry', async () => {
    const { removals, phases, requeueAfter } = world(() => Promise.reject(new Error('away')));
    await removals.execute([removal]);
    expect(phases()).toEqual(['running', 'running']);
    expect(requeueAfter).toEqual([1_000]);
  });
});
