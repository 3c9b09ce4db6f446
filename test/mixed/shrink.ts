import { actions } from './actions/index.ts';
import type { Failure, JournalOptions, Outcome } from './journal.ts';
import type { Layout } from './layout.ts';
import type { Scenario, Step } from './scenario.ts';

/** A shrunk scenario is good enough after this many runs. */
const RUNS_MAX = 100;
/** Pauses are shortened to this, if the failure stays. */
const GAP_MS = 10_000;

export type Play = (scenario: Scenario, options?: JournalOptions) => Promise<Outcome>;

/** A scenario that fails, and how. */
export interface Finding {
  readonly scenario: Scenario;
  readonly outcome: Outcome;
  readonly failure: Failure;
}

/** Finds a smaller scenario that fails with the same signature, by delta debugging (Zeller and Hildebrandt, 2002). */
export async function shrink(start: Finding, play: Play): Promise<Finding> {
  let best = start;
  let runs = 0;
  async function tryWith(change: Partial<Scenario>): Promise<boolean> {
    const scenario = { ...best.scenario, ...change };
    if (JSON.stringify(scenario) === JSON.stringify(best.scenario) || ++runs > RUNS_MAX) return false;
    const { signature, phase } = best.failure;
    const outcome = await play(scenario, { wanted: signature, lastPhase: phase });
    if (outcome.failure?.signature !== signature) return false;
    best = { scenario, outcome, failure: outcome.failure };
    return true;
  }
  const keeping = (isKept: (step: Step, at: number) => unknown) =>
    tryWith({ steps: best.scenario.steps.filter(isKept) });
  const withLayout = (change: Partial<Layout>) => tryWith({ layout: { ...best.scenario.layout, ...change } });
  const dropUseless = async () => {
    await keeping(({ atMs }) => atMs <= best.failure.atMs);
    await keeping(({ id }) => !best.outcome.idleSteps.includes(id));
  };

  await dropUseless();
  await keeping(({ user }) => user !== undefined);
  for (let size = Math.ceil(best.scenario.steps.length / 3); size > 0; size = Math.floor(size / 2)) {
    // From the end, because later steps depend on earlier ones.
    for (let end = best.scenario.steps.length; end > 0; end -= size)
      await keeping((_, at) => at < end - size || at >= end);
    await dropUseless();
  }
  await tryWith({ steps: best.scenario.steps.map((step) => (step.user ? { ...step, user: 'admin' } : step)) });
  await tryWith({ steps: best.scenario.steps.map(({ killsSteward: _, ...step }) => step) });
  await tryWith({ steps: withShortGaps(best.scenario.steps) });
  await withLayout({ workers: 0, zones: 1 });
  for (const hosts of [1, 2, 3])
    if (hosts < best.scenario.layout.hosts) await withLayout({ hosts, workers: 0, zones: 1 });
  const needed = best.scenario.steps.flatMap(({ what, user = 'admin' }) => [
    ...(actions[what]?.features ?? []),
    ...(user === 'admin' ? [] : ['teams']),
  ]);
  const isNeeded = (feature: string) => needed.includes(feature);
  if (!(await withLayout({ features: best.scenario.layout.features.filter(isNeeded) })))
    for (const feature of best.scenario.layout.features.filter((each) => !isNeeded(each)))
      await withLayout({ features: best.scenario.layout.features.filter((each) => each !== feature) });
  return best;
}

function withShortGaps(steps: readonly Step[]): Step[] {
  let atMs = 0;
  return steps.map((step, at) => {
    atMs += Math.min(GAP_MS, step.atMs - (steps[at - 1]?.atMs ?? step.atMs));
    return { ...step, atMs };
  });
}
