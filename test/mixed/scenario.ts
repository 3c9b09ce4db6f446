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
  /** How long a fault lasts, unless its dice choose that. */
  readonly forMs?: number;
}

/** Everything that determines a run. A shrunk scenario is stored as JSON. */
export interface Scenario {
  readonly layout: Layout;
  readonly steps: readonly Step[];
}

export const simulatedLimits: Limits = { hostsMax: 7, features: allFeatures, faults: Object.keys(faults) };

/** Gives what a run begins with the time to come up. */
const OPENING_GAP_MS = 5_000;
/** Long enough for an automatic failover. */
const OUTAGE_MS = 45_000;

type Weights = ReadonlyMap<string, number>;

/** Collects the steps of a scenario. */
class Schedule {
  readonly steps: Step[] = [];
  readonly #dice: Dice;
  readonly #teamShare: number;
  #atMs = 0;

  constructor(dice: Dice, { features }: Layout) {
    this.#dice = dice;
    this.#teamShare = features.includes('teams') ? dice.pick('share of teams', [0.3, 0.8]) : 0;
  }

  /** The dice that choose the next step. */
  get dice(): Dice {
    return this.#dice.of(this.steps.length + 1);
  }

  /** Adds an action or a fault, if there is one, and the pause after it. */
  add(what: string | undefined, gapMs: number, forMs?: number): void {
    if (what !== undefined) {
      const action = actions[what];
      const isTeam = this.dice.chance('team', this.#teamShare / (action?.isForAdmins ? 8 : 1));
      const user = isTeam ? this.dice.pick('user', ['ann', 'ann', 'ann', 'bob', 'bob', 'cat', 'gus']) : 'admin';
      this.steps.push({
        id: this.steps.length + 1,
        atMs: this.#atMs,
        what,
        ...(action && { user }),
        ...(forMs && { forMs }),
      });
    }
    this.#atMs += Math.round(gapMs);
  }
}

export function scenarioOf(seed: number, limits: Limits): Scenario {
  const dice = new Dice(`scenario ${seed}`);
  const layout = layoutOf(seed, dice, limits);
  const usable = Object.entries(actions).filter(([, { features }]) =>
    features.every((feature) => layout.features.includes(feature)),
  );
  const possible = Object.entries(faults).filter(
    ([name, { hostsMin = 1 }]) => limits.faults.includes(name) && layout.hosts >= hostsMin,
  );
  const weigh = (kinds: readonly [string, { readonly weight: number }][]): Weights =>
    new Map(kinds.map(([name, { weight }]) => [name, weight * 2 ** dice.int(`weight of ${name}`, -2, 2)]));
  const someFaults = weigh(possible.filter(([name, { weight }]) => dice.chance(name, 0.15 * weight)));

  const schedule = new Schedule(dice, layout);
  for (const [name, { isOpening }] of usable) if (isOpening) schedule.add(name, OPENING_GAP_MS);
  const style = dice.pick('style', ['busy', 'busy', 'busy', 'busy', 'stewards', 'outages', 'outages']);
  if (style === 'outages') {
    const reactions = usable.filter(([, { isReaction }]) => isReaction);
    addOutages(schedule, weigh(usable), weigh(reactions), weigh(possible));
  } else if (style === 'stewards') {
    // Rare operations are as likely as common ones, and most lose their steward.
    const evenly = new Map(usable.map(([name]) => [name, 1]));
    addBusySteps(schedule, dice, evenly, new Map([['kill-steward', 1]]), { alone: 0, after: 0.8 });
  } else {
    const share = dice.pick('share of faults', [0, 0.05, 0.1, 0.1, 0.2, 0.3]);
    addBusySteps(schedule, dice, weigh(usable), someFaults, { alone: share, after: share });
  }
  return { layout, steps: schedule.steps };
}

/** Lets users and faults overlap freely. `shares` are those of the steps that are a fault, and of the actions that one follows at once. */
function addBusySteps(
  schedule: Schedule,
  dice: Dice,
  actionWeights: Weights,
  faultWeights: Weights,
  shares: { readonly alone: number; readonly after: number },
): void {
  const pace = dice.pick('pace', [0.3, 1, 1, 2]);
  for (let left = dice.int('steps', 15, 70); left > 0; left--) {
    const own = schedule.dice;
    const fault = own.weighted('fault', faultWeights);
    const isFault = fault !== undefined && own.chance('is a fault', shares.alone);
    const isHit = fault !== undefined && !isFault && own.chance('is hit', shares.after);
    const action = own.weighted('action', actionWeights);
    if (isHit) schedule.add(action, own.pick('hit after', [5, 10, 20, 60, 150, 400, 1_000]));
    schedule.add(isFault || isHit ? fault : action, gapOf(own) * pace);
  }
}

/**
 * Alternates work with one long fault, to which users only react. A request excuses what happens to its stack until the mesh has
 * recovered, so only these runs show clearly what the fault and the recovery do.
 */
function addOutages(schedule: Schedule, actionWeights: Weights, reactions: Weights, faultWeights: Weights): void {
  for (let round = 0; round < 3; round++) {
    for (let left = schedule.dice.int('actions', 2, 6); left > 0; left--)
      schedule.add(schedule.dice.weighted('action', actionWeights), gapOf(schedule.dice));
    schedule.add(undefined, 25_000);
    schedule.add(schedule.dice.weighted('fault', faultWeights), 12_000, OUTAGE_MS);
    for (let left = 2; left > 0; left--) schedule.add(schedule.dice.weighted('reaction', reactions), 6_000);
    schedule.add(undefined, OUTAGE_MS);
  }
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
