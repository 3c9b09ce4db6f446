import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { openMissOf, surplusRuns } from '../../../../agent/inspection/jobs/core/run-progress.ts';
import type { Run } from '../../../../protocol/schemas/workloads/run.ts';

const states = fc.array(fc.constantFrom('missed', 'skipped', 'succeeded', 'failed', 'cancelled'), { size: 'medium' });

it('neither ends nor revives the problem of a missed run when it prunes the history', async () => {
  await fc.assert(
    fc.property(states, fc.integer({ min: 1, max: 4 }), (all, history) => {
      const runs = all.map((state, index) => ({ id: String(index), state }) as Run);
      let kept: Run[] = [];
      for (const [index, run] of runs.entries()) {
        const surplus = surplusRuns([...kept, run], history);
        kept = [...kept, run].filter((each) => !surplus.includes(each));
        expect(openMissOf(kept)).toBe(openMissOf(runs.slice(0, index + 1)));
        expect(kept.length).toBeLessThanOrEqual(2 * history + 1);
      }
    }),
  );
});
