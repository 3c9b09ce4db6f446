import { expect, it } from 'vitest';
import { FakeClock } from '../../../agent/lib/clock-fake.ts';
import { silentLog } from '../../../agent/lib/log.ts';
import { ReconcileLoop } from '../../../agent/lib/reconcile-loop.ts';
import { ShoalError } from '../../../protocol/errors.ts';
import { verbatim } from '../../../protocol/messages/message.ts';

it('doubles the delay after each failure up to the limit, and starts over after a success', async () => {
  const clock = new FakeClock();
  const startMs = clock.monotonicMs();
  const roundsAtMs: number[] = [];
  const round = async () => {
    if (roundsAtMs.push(clock.monotonicMs() - startMs) !== 5) throw new ShoalError('not-ready', verbatim('failed'));
  };
  new ReconcileLoop({
    clock,
    log: silentLog,
    what: 'test',
    soonMs: 0,
    everyMs: 100,
    retryMs: 10,
    retryMaxMs: 30,
    round,
  }).start();
  await clock.advance(210);
  expect(roundsAtMs).toEqual([0, 10, 30, 60, 90, 190, 200]);
});
