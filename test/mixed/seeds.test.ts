import { globSync, readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { commandLines } from '../framework/command-lines.ts';
import type { Outcome } from './journal.ts';
import { storyOf } from './report.ts';
import { type Scenario, scenarioOf, simulatedLimits } from './scenario.ts';
import { SimulatorPool } from './simulated/simulator-pool.ts';

/** These are the same in every run, so that a test never fails by chance. `scripts/simulate` tries new ones. */
const SEEDS = Array.from({ length: 20 }, (_, index) => index + 1);

const pool = new SimulatorPool(availableParallelism());
afterAll(() => pool[Symbol.dispose]());
const cli = commandLines().split('\n');

/** Returns the printed commands that the CLI does not have, or that have a flag which it lacks. */
function unknownCommands({ lines }: Outcome): string[] {
  const commands = lines.flatMap((line) => / s {2}(shoal .*?)(?: -- .*)? {2}#/.exec(line)?.[1] ?? []);
  return commands.filter((command) => {
    const isOf = (line: string) => `${command} `.startsWith(`${/^shoal( [a-z][\w-]*)+/.exec(line)?.[0]} `);
    const accepted = cli.filter(isOf).flatMap((line) => line.replaceAll('=', '').split(' '));
    return accepted.length === 0 || command.split(' ').some((word) => word.startsWith('-') && !accepted.includes(word));
  });
}

async function expectToPass(scenario: Scenario): Promise<Outcome> {
  const outcome = await pool.play(scenario);
  if (outcome.failure !== undefined) expect.fail(storyOf(scenario, outcome));
  expect(unknownCommands(outcome)).toEqual([]);
  return outcome;
}

describe.concurrent('the mixed simulation', () => {
  it.for(SEEDS)('finds nothing new in seed %i', async (seed) => {
    await expectToPass(scenarioOf(seed, simulatedLimits));
  });

  it.for(globSync('regressions/*.json', { cwd: import.meta.dirname }).sort())('passes %s', async (file) => {
    await expectToPass(JSON.parse(readFileSync(join(import.meta.dirname, file), 'utf8')));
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

  it('repeats a seed byte for byte, in a new process and after other seeds', async () => {
    const scenario = scenarioOf(1, simulatedLimits);
    using fresh = new SimulatorPool(1);
    const [first, second] = await Promise.all([fresh.play(scenario), pool.play(scenario)]);
    expect(first.counts['rows acknowledged']).toBeGreaterThan(0);
    expect(second).toEqual(first);
  });
});
