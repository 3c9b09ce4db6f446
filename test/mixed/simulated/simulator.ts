import type { JournalOptions, Outcome } from '../journal.ts';
import { play } from '../play.ts';
import type { Scenario } from '../scenario.ts';
import { loadLazyModules } from './runtime.ts';
import { createSharedApi } from './shared-api.ts';
import { SimulatedWorld } from './simulated-world.ts';

/** Plays a scenario. A run replaces the timers of the process, so a process plays one at a time. */
export type Simulate = (scenario: Scenario, options?: JournalOptions) => Promise<Outcome>;

export async function createSimulator(): Promise<Simulate> {
  await loadLazyModules();
  const api = await createSharedApi();
  return (scenario, options) =>
    play(scenario, (layout, witness) => SimulatedWorld.start(layout, witness, api), options, true);
}
