import { expect, it } from 'vitest';
import { playRun } from './play-run.ts';
import { nameOf, pairwiseRuns } from './runs.ts';

const SHARDS = 4;

/** Defines a test for every fourth run of the matrix. Vitest gives each file to one core, so four files share the runs. */
export function defineLongRuns(shard: 1 | 2 | 3 | 4): void {
  for (const run of pairwiseRuns().filter((_, index) => index % SHARDS === shard - 1))
    it(nameOf(run), { tags: 'long' }, async ({ annotate }) => {
      const { faults, idleSides, story } = await playRun(run);
      for (const side of idleSides) await annotate(`the step of the ${side} side did not take effect`, 'idle');
      expect(faults, story).toEqual([]);
    });
}
