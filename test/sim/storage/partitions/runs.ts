import { factors, type Placement, type Side, sidesOf } from './placement.ts';
import type { Subject } from './stack.ts';
import { type DataStepName, dataSteps, type Step, type StepName, steps } from './steps.ts';

const HOSTS_MAX = 4;

/** The steps of the two sides. */
interface Pair {
  readonly subject: Subject;
  readonly first: DataStepName;
  readonly second: StepName;
}

export type Run = Pair & Placement;

/** Returns a name such as `app: move vs restart, members 2 and 1, data on a worker of first, second at 1 s`. */
export const nameOf = ({ subject, first, second, members, dataHost, dataSide, order }: Run): string =>
  `${subject}: ${first} vs ${second}, members ${members}, data on a ${dataHost} of ${dataSide}, ${order}`;

const placements: Placement[] = factors.members.flatMap((members) =>
  factors.dataSide.flatMap((dataSide) =>
    factors.dataHost.flatMap((dataHost) => factors.order.map((order) => ({ members, dataSide, dataHost, order }))),
  ),
);

/** Lists each step that changes data with each step that can meet it. Two steps that change data are listed in one order. */
function allPairs(): Pair[] {
  const names = Object.keys(steps) as StepName[];
  const firstNames = Object.keys(dataSteps) as DataStepName[];
  const pairs = (['app', 'database'] as const).flatMap((subject) =>
    firstNames.flatMap((first, index) => names.slice(index).map((second) => ({ subject, first, second }))),
  );
  return pairs.filter(
    ({ subject, first, second }) =>
      !(first === second && steps[first].isOneSided) &&
      canMeet(steps[first], steps[second], subject) &&
      canMeet(steps[second], steps[first], subject),
  );
}

function canMeet({ only, needs = [], excludes = [] }: Step, { needs: others = [] }: Step, subject: Subject): boolean {
  if (needs.includes('no stack') && !others.includes('no stack')) return false;
  return (only ?? subject) === subject && !excludes.some((need) => others.includes(need));
}

/** Checks whether both steps can take effect with a placement. */
function fits(pair: Pair, placement: Placement): boolean {
  const { first, second } = sidesOf(placement);
  const fitsSide = (side: Side) => {
    const { fits = () => true, needs = [], isReaction } = steps[pair[side.name]];
    if (isReaction && side.dataHost === undefined && placement.order === `${side.name} at 1 s`) return false;
    if (needs.includes('no stack') && placement.dataHost === 'worker') return false;
    return fits(side) && (!needs.includes('high availability') || first.hosts.length + second.hosts.length >= 3);
  };
  return first.hosts.length + second.hosts.length <= HOSTS_MAX && fitsSide(first) && fitsSide(second);
}

/** Lists what a run covers: each value of a factor with each of its steps, and with the value of each other factor. */
function combinationsOf({ subject, first, second, members, dataSide, dataHost, order }: Run): string[] {
  const values = [members, dataSide, dataHost, order];
  return values.flatMap((value, index) =>
    [`${subject} ${first}`, `${subject} against ${second}`, ...values.slice(0, index)].map(
      (other) => `${other}/${value}`,
    ),
  );
}

/**
 * Selects the runs of the matrix. Each pair of steps gets the placement whose combinations have been run least often. Then runs are
 * added until every possible combination is covered. The result depends only on the tables.
 */
export function pairwiseRuns(): Run[] {
  const counts = new Map<string, number>();
  const selected: Run[] = [];
  const candidatesByPair = allPairs().map((pair) =>
    placements
      .filter((placement) => fits(pair, placement))
      .map((placement) => ({ ...pair, ...placement }))
      .map((run) => ({ run, combinations: combinationsOf(run) })),
  );
  type Candidate = (typeof candidatesByPair)[number][number];
  function selectBest(candidates: readonly Candidate[], worthOf: (count: number) => number): boolean {
    let best: Candidate | undefined;
    let bestWorth = 0;
    for (const candidate of candidates) {
      const worth = candidate.combinations.reduce((sum, each) => sum + worthOf(counts.get(each) ?? 0), 0);
      if (worth > bestWorth) [best, bestWorth] = [candidate, worth];
    }
    if (best === undefined) return false;
    selected.push(best.run);
    for (const each of best.combinations) counts.set(each, (counts.get(each) ?? 0) + 1);
    return true;
  }
  for (const candidates of candidatesByPair) selectBest(candidates, (count) => 1 / (1 + count) ** 2);
  const open = candidatesByPair.flat().filter(({ combinations }) => combinations.some((each) => !counts.has(each)));
  while (selectBest(open, (count) => (count === 0 ? 1 : 0)));
  return selected;
}
