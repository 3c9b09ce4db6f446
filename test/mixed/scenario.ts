import type { Action } from './actions/action.ts';
import { actions } from './actions/index.ts';
import { type Choices, Dice } from './dice.ts';
import { faults } from './faults.ts';
import { allFeatures, type Layout, type Limits, layoutOf, withNeeded } from './layout.ts';
import { type Plot, plots } from './plots.ts';
import { isUsable } from './preparations.ts';
import { WORKS } from './test-app.ts';
import { type Move, type Theme, themes } from './themes.ts';
import type { UserName } from './users.ts';

/** An action of a user, or a fault. Its details follow from its dice, and from what the user sees at that moment. */
export interface Step {
  /** Salts its dice. It stays the same when other steps are removed. */
  readonly id: number;
  /** The time from the start of the fault phase. */
  readonly atMs: number;
  /** The name of an action or a fault. */
  readonly what: string;
  /** Absent for a fault. */
  readonly user?: UserName;
  /** How long a fault lasts, unless its dice choose that. */
  readonly forMs?: number;
  /** The ID of an earlier step, whose choices this one repeats through another member. */
  readonly repeats?: number;
  /** What a plot has decided for this step. */
  readonly choices?: Choices;
  /** Whether the steward of the operation that this step starts is killed. */
  readonly killsSteward?: true;
  /** Whether its user creates what it needs, and tries again after a refusal. See `take-step.ts`. */
  readonly isPatient?: true;
  /** Whether it waits for the earlier steps that are alone, and then until the mesh has settled. */
  readonly isAlone?: true;
  /** It comes this long after the step before it, which is alone or has this field too, has been answered or has begun its fault. */
  readonly afterMs?: number;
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
/** Long enough that a host whose Docker engine is down counts as lost. */
const LONG_OUTAGE_MS = 80_000;
const FOCUS_FACTOR = 3;
const FOLLOWED_SHARE = 0.35;
const PLOT_SHARE = 0.25;
/** The share of the rounds of a theme that have a fault, and the share of those that have no change. */
const ROUND_FAULT_SHARE = 0.45;
const ONLY_FAULT_SHARE = 0.3;
/** The members have noticed a fault after this long. */
const NOTICED_MS = 7_000;

const STYLES = new Map(Object.entries({ calm: 4, busy: 3, stewards: 1.5, outages: 1.5, splits: 2 }));

type Weights = ReadonlyMap<string, number>;

/** Collects the steps of a scenario. */
class Schedule {
  readonly steps: Step[] = [];
  readonly #dice: Dice;
  readonly #teamShare: number;
  readonly #usable: readonly string[];
  #atMs = 0;
  /** The share of the operations that lose their steward. */
  killedShare = 0;
  isAlone = false;

  constructor(dice: Dice, { features }: Layout, usable: readonly string[]) {
    this.#usable = usable;
    this.#dice = dice;
    const shares = features.includes('grants') ? [0.6, 0.8] : [0.3, 0.8];
    this.#teamShare = features.includes('teams') ? dice.pick('share of teams', shares) : 0;
  }

  /** The dice that choose the next step. */
  get dice(): Dice {
    return this.#dice.of(this.steps.length + 1);
  }

  /** The time of the next step. */
  get atMs(): number {
    return this.#atMs;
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
        ...(action && { user, isPatient: true }),
        ...(this.isAlone && { isAlone: true }),
        ...(forMs && { forMs }),
        ...(action && this.dice.chance('kills the steward', this.killedShare) && { killsSteward: true }),
      });
    }
    this.#atMs += Math.round(gapMs);
  }

  addPlot({ steps }: Plot): void {
    for (const { gapMs, ...step } of steps) {
      this.steps.push({
        id: this.steps.length + 1,
        atMs: this.#atMs,
        ...(actions[step.what] && { user: 'admin' }),
        ...step,
      });
      this.#atMs += gapMs;
    }
  }

  /** Adds an action. By chance, a second user asks for the same at almost the same time, or for something that goes with it. */
  addAction(what: string | undefined, gapMs: number, repeatedShare = 0): void {
    const { dice } = this;
    this.add(what, 0);
    const first = this.steps.at(-1);
    if (what !== undefined && first !== undefined && dice.chance('is repeated', repeatedShare)) {
      this.#atMs += dice.pick('repeated after', [0, 20, 300, 2_000]);
      const { isPatient: _, ...repeated } = first;
      this.steps.push({ ...repeated, id: first.id + 1, atMs: this.#atMs, repeats: first.id });
    }
    for (const name of this.#usable)
      if (actions[name]?.follows?.some((each) => each === what) && dice.chance(`${name} follows`, FOLLOWED_SHARE)) {
        this.#atMs += dice.pick(`${name} follows after`, [20, 300, 1_500]);
        this.add(name, 0);
      }
    this.add(undefined, gapMs);
  }
}

/** Returns the scenario of a seed. Even seeds have the themes in turn, so that a short search has them all. */
export function scenarioOf(seed: number, limits: Limits): Scenario {
  const dice = new Dice(`scenario ${seed}`);
  const theme = seed % 2 === 0 ? themes[(seed / 2) % themes.length] : undefined;
  const fits =
    theme?.features.every((feature) => limits.features.includes(feature)) &&
    (theme.faults ?? []).every(({ what }) => limits.faults.includes(what));
  return theme && fits ? scenarioWithTheme(seed, dice, theme) : freeScenario(seed, dice, limits);
}

function scenarioWithTheme(seed: number, dice: Dice, theme: Theme): Scenario {
  const { hosts, stacks = 1, opening, rounds } = theme;
  const features = [...withNeeded(theme.features)];
  const latencyMs = dice.pick('latency', [1, 2, 10]);
  const steps = [
    ...opening.map((move) => stepOf(move, { isAlone: true })),
    ...Array.from({ length: rounds }, (_, round) => roundOf(dice.of(`round ${round}`), theme)).flat(),
  ];
  return {
    layout: { seed, hosts, workers: 0, zones: 1, stacks, latencyMs, features, endsAfterHeal: true },
    steps: steps.map((step, index) => ({ id: index + 1, atMs: index, ...step })),
  };
}

function stepOf({ what, choices }: Move, timing: Pick<Step, 'isAlone' | 'afterMs'>): Omit<Step, 'id' | 'atMs'> {
  if (!(what in actions)) return { what, choices, ...timing };
  return {
    what,
    user: 'admin',
    choices: { ...WORKS, ...choices },
    ...timing,
    ...(timing.isAlone && { isPatient: true }),
  };
}

const withNext = (move: Move): Move[] => [move, ...(move.next ?? [])];

/** Returns a change, a fault in its wake or in its place, and some reactions. */
function roundOf(dice: Dice, theme: Theme): Omit<Step, 'id' | 'atMs'>[] {
  const { changes, faults = [], reactions = [], reactsTo, restMs } = theme;
  const hasFault = faults.length > 0 && dice.chance('has a fault', ROUND_FAULT_SHARE);
  const hasChange = !hasFault || !dice.chance('has only a fault', ONLY_FAULT_SHARE);
  const first = { isAlone: true, ...(restMs && { afterMs: restMs }) } as const;
  const steps = hasChange ? withNext(dice.pick('change', changes)).map((move) => stepOf(move, first)) : [];
  if (hasFault) {
    const timing = hasChange ? { afterMs: dice.int('fault after', 0, 6_000) } : first;
    steps.push({ ...stepOf(dice.pick('fault', faults), timing), forMs: dice.pick('length', [15_000, 30_000]) });
  }
  let count = reactions.length > 0 ? dice.int('reactions', hasFault ? 2 : 0, 3) : 0;
  if (reactsTo !== undefined) count = steps.at(-1)?.what === reactsTo ? 1 : 0;
  for (let index = 0; index < count; index++) {
    const afterMs = hasFault && index === 0 ? NOTICED_MS : dice.pick(`gap ${index}`, [20, 300, 2_000]);
    for (const move of withNext(dice.pick(`reaction ${index}`, reactions))) steps.push(stepOf(move, { afterMs }));
  }
  return steps;
}

function freeScenario(seed: number, dice: Dice, limits: Limits): Scenario {
  const fitting = plots.filter(({ features }) => features.every((feature) => limits.features.includes(feature)));
  const plot = dice.chance('has a plot', PLOT_SHARE) ? dice.pick('plot', fitting) : undefined;
  const layout = layoutOf(seed, dice, limits, plot);
  const usable = actionsOf(layout, dice);
  const possible = Object.entries(faults).filter(
    ([name, { hostsMin = 1, isLong }]) => limits.faults.includes(name) && !isLong && layout.hosts >= hostsMin,
  );
  const weigh = (kinds: readonly [string, { readonly weight: number }][]): Weights =>
    new Map(kinds.map(([name, { weight }]) => [name, weight * 2 ** dice.int(`weight of ${name}`, -2, 2)]));
  const someFaults = weigh(possible.filter(([name, { weight }]) => dice.chance(name, 0.15 * weight)));

  const schedule = new Schedule(
    dice,
    layout,
    usable.map(([name]) => name),
  );
  if (plot !== undefined) schedule.addPlot(plot);
  for (const [name, { isOpening }] of usable) if (isOpening) schedule.add(name, OPENING_GAP_MS);
  const style = dice.weighted('style', STYLES);
  if (style === 'splits' && layout.hosts - layout.workers > 1) {
    addSplits(schedule, weigh(usable));
  } else if (style === 'calm') {
    addCalmSteps(schedule, dice, weigh(usable), someFaults);
  } else if (style === 'outages') {
    const reactions = usable.filter(([, { isReaction }]) => isReaction);
    addOutages(schedule, weigh(usable), weigh(reactions), weigh(possible));
  } else if (style === 'stewards') {
    // Rare operations are as likely as common ones, and most lose their steward.
    const evenly = new Map(usable.map(([name]) => [name, 1]));
    schedule.killedShare = 0.8;
    addBusySteps(schedule, dice, evenly, new Map(), 0);
  } else {
    const share = dice.pick('share of faults', [0, 0.05, 0.1, 0.1, 0.2, 0.3]);
    schedule.killedShare = share / 2;
    addBusySteps(schedule, dice, weigh(usable), someFaults, share);
  }
  return { layout, steps: schedule.steps };
}

/** Chooses the actions of a run. Many runs leave out most of them, and those of one feature get more weight. */
function actionsOf(layout: Layout, dice: Dice): [string, Action][] {
  const { features } = layout;
  const share = dice.pick('share of actions', [1, 1, 0.6, 0.3]);
  const focus = dice.pick('focus', features);
  return Object.entries(actions).flatMap(([name, action]): [string, Action][] => {
    if (!isUsable(name, layout)) return [];
    if (action.features.includes(focus)) return [[name, { ...action, weight: action.weight * FOCUS_FACTOR }]];
    return action.isOpening || dice.chance(`uses ${name}`, share) ? [[name, action]] : [];
  });
}

/** Takes one step at a time. Only then can the result of each be compared with its request and its plan in full. */
function addCalmSteps(schedule: Schedule, dice: Dice, actionWeights: Weights, faultWeights: Weights): void {
  const faultShare = dice.pick('share of faults', [0, 0, 0.05]);
  schedule.isAlone = true;
  schedule.killedShare = faultShare;
  for (let left = dice.int('steps', 25, 50); left > 0; left--) {
    const own = schedule.dice;
    if (own.chance('is a fault', faultShare)) schedule.add(own.weighted('fault', faultWeights), 100);
    else schedule.addAction(own.weighted('action', actionWeights), 100);
  }
}

/** Lets users and faults overlap freely. `faultShare` is that of the steps that are a fault, and of the actions that one follows at once. */
function addBusySteps(
  schedule: Schedule,
  dice: Dice,
  actionWeights: Weights,
  faultWeights: Weights,
  faultShare: number,
): void {
  const pace = dice.pick('pace', [0.3, 1, 1, 2]);
  const repeatedShare = dice.pick('share of repeats', [0, 0, 0.2]);
  for (let left = dice.int('steps', 15, 70); left > 0; left--) {
    const own = schedule.dice;
    const fault = own.weighted('fault', faultWeights);
    const isFault = fault !== undefined && own.chance('is a fault', faultShare);
    const isHit = fault !== undefined && !isFault && own.chance('is hit', faultShare);
    const action = own.weighted('action', actionWeights);
    if (isHit) schedule.add(action, own.pick('hit after', [5, 10, 20, 60, 150, 400, 1_000]));
    if (isFault || isHit) schedule.add(fault, gapOf(own) * pace);
    else schedule.addAction(action, gapOf(own) * pace, repeatedShare);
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
    const forMs = schedule.dice.pick('length', [OUTAGE_MS, OUTAGE_MS, LONG_OUTAGE_MS]);
    schedule.add(schedule.dice.weighted('fault', faultWeights), 12_000, forMs);
    schedule.killedShare = 0.15;
    for (let left = schedule.dice.pick('reactions', [0, 2, 2]); left > 0; left--)
      schedule.addAction(schedule.dice.weighted('reaction', reactions), 6_000);
    schedule.killedShare = 0;
    schedule.add(undefined, forMs + 5_000);
  }
}

/** Cuts the mesh in two while work is under way, and lets users go on with the same names on both sides. */
function addSplits(schedule: Schedule, actionWeights: Weights): void {
  const addActions = (count: number, gapsMs: readonly number[], repeatedShare: number) => {
    for (let left = count; left > 0; left--)
      schedule.addAction(
        schedule.dice.weighted('action', actionWeights),
        schedule.dice.pick('gap', gapsMs),
        repeatedShare,
      );
  };
  for (let round = 0; round < 4; round++) {
    addActions(schedule.dice.int('actions', 1, 3), [20, 300, 1_000], 0);
    const forMs = schedule.dice.pick('length', [15_000, 25_000, OUTAGE_MS]);
    const healsAtMs = schedule.atMs + forMs;
    schedule.add('partition', schedule.dice.pick('first request after', [100, 6_000]), forMs);
    addActions(schedule.dice.int('actions', 3, 8), [100, 1_000, 3_000], 0.4);
    schedule.add(undefined, Math.max(0, healsAtMs - schedule.atMs) + 15_000);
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
