import { actions } from './actions/index.ts';
import { Dice } from './dice.ts';
import { faults } from './faults.ts';
import { allFeatures, type Layout, type Limits, layoutOf } from './layout.ts';
import type { UserName } from './users.ts';

/** An action of a user, or a fault. Its details follow from its dice, and from what the user sees at that moment. */
export interface Step {
  /** Salts its dice. It stays the same when other steps are removed. */
  readonly id: number;
  /** The time from the start of the fault phase. No step waits for an earlier one. */
  readonly atMs: number;
  /** The name of an action or a fault. */
  readonly what: string;
  /** Absent for a fault. */
  readonly user?: UserName;
}

/** Everything that determines a run. A shrunk scenario is stored as JSON. */
export interface Scenario {
  readonly layout: Layout;
  readonly steps: readonly Step[];
}

export const simulatedLimits: Limits = { hostsMax: 7, features: allFeatures, faults: Object.keys(faults) };

/** Gives what a run begins with the time to come up. */
const OPENING_GAP_MS = 5_000;

export function scenarioOf(seed: number, limits: Limits): Scenario {
  const dice = new Dice(`scenario ${seed}`);
  const layout = layoutOf(seed, dice, limits);
  const usable = Object.entries(actions).filter(([, { features }]) =>
    features.every((feature) => layout.features.includes(feature)),
  );
  // These runs kill the steward of most operations, and choose rare operations as often as common ones.
  const killsStewards = dice.chance('kills stewards', 0.15);
  const vary = (name: string, weight: number) => [name, weight * 2 ** dice.int(`weight of ${name}`, -2, 2)] as const;
  const actionWeights = new Map(usable.map(([name, { weight }]) => vary(name, killsStewards ? 1 : weight)));
  const faultWeights = new Map(
    Object.entries(faults)
      .filter(([name, { hostsMin = 1 }]) => limits.faults.includes(name) && layout.hosts >= hostsMin)
      .filter(([name, { weight }]) => dice.chance(name, 0.15 * weight))
      .map(([name, { weight }]) => vary(name, weight)),
  );
  const faultShare = dice.pick('share of faults', [0, 0.05, 0.1, 0.1, 0.2, 0.3]);
  const pace = dice.pick('pace', [0.3, 1, 1, 2]);
  const teamShare = layout.features.includes('teams') ? dice.pick('share of teams', [0.3, 0.8]) : 0;

  const steps: Step[] = [];
  let atMs = 0;
  const add = (what: string, gapMs: number) => {
    const id = steps.length + 1;
    const action = actions[what];
    const isTeam = dice.of(id).chance('team', action?.isForAdmins ? teamShare / 8 : teamShare);
    const user = isTeam ? dice.of(id).pick('user', ['ann', 'ann', 'ann', 'bob', 'bob', 'cat', 'gus']) : 'admin';
    steps.push({ id, atMs, what, ...(action && { user }) });
    atMs += Math.round(gapMs);
  };
  for (const [name, { isOpening }] of usable) if (isOpening) add(name, OPENING_GAP_MS);
  for (let left = dice.int('steps', 15, 70); left > 0; left--) {
    const own = dice.of(steps.length + 1);
    const fault = own.chance('is a fault', faultShare) ? own.weighted('fault', faultWeights) : undefined;
    const what = fault ?? own.weighted('action', actionWeights) ?? '';
    // A fault that follows an action at once hits it while it is under way.
    const [hitShare, hits] = killsStewards ? [0.8, new Map([['kill-steward', 1]])] : [faultShare, faultWeights];
    const follower = fault === undefined && own.chance('is hit', hitShare) ? own.weighted('fault', hits) : undefined;
    if (follower === undefined) add(what, gapOf(own) * pace);
    else {
      add(what, own.pick('hit after', [5, 10, 20, 60, 150, 400, 1_000]));
      add(follower, gapOf(own) * pace);
    }
  }
  return { layout, steps };
}

/** Mixes bursts, in which users overlap, with pauses in which the mesh settles. */
function gapOf(dice: Dice): number {
  const [min, max] = dice.pick('kind of gap', [
    [0, 300],
    [0, 300],
    [500, 4_000],
    [500, 4_000],
    [5_000, 20_000],
  ]);
  return dice.int('gap', min, max);
}
