import { describe, expect, it } from 'vitest';
import { expectToPass, pool, QUICK_SEEDS, SEEDS } from './expect-to-pass.ts';
import { scenarioOf, simulatedLimits } from './scenario.ts';
import { SimulatorPool } from './simulated/simulator-pool.ts';
import { themes } from './themes.ts';

describe.concurrent('the mixed simulation', () => {
  it.for(SEEDS.filter((seed) => !QUICK_SEEDS.includes(seed)))('finds nothing new in seed %i', async (seed) => {
    await expectToPass(scenarioOf(seed, simulatedLimits));
  });

  it('takes and restores the default daily backup that became due during a blackout', async () => {
    const { counts } = await expectToPass({
      layout: { seed: 1, hosts: 3, workers: 0, zones: 1, stacks: 3, latencyMs: 1, features: ['compose', 'volumes'] },
      steps: [
        { id: 1, atMs: 0, what: 'deploy-compose', user: 'admin' },
        { id: 2, atMs: 15_000, what: 'blackout', forMs: 30 * 3_600_000 },
      ],
    });
    expect(counts['daily backup restored and checked']).toBeGreaterThan(0);
  });

  it('passes a seed in which the mesh grows old, and a host is off for 40 days', async () => {
    const seed = 2 * themes.findIndex(({ name }) => name === 'an old mesh');
    const { counts } = await expectToPass(scenarioOf(seed, simulatedLimits));
    expect(counts['fault off-for-40-days']).toBeGreaterThan(0);
  });

  it('repeats a seed byte for byte, in a new process and after other seeds', async () => {
    const scenario = scenarioOf(1, simulatedLimits);
    using fresh = new SimulatorPool(1);
    const [first, second] = await Promise.all([fresh.play(scenario), pool.play(scenario)]);
    expect(first.counts['rows acknowledged']).toBeGreaterThan(0);
    expect(second).toEqual(first);
  });
});
