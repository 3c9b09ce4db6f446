import { GOODPUT } from './lib/images/bounds.ts';
import { contestants } from './lib/images/contestant.ts';
import { newBytesOf, playRound, type Round } from './lib/images/round.ts';
import { type Scenario, scenarios } from './lib/images/scenarios.ts';
import { Testbed } from './lib/images/testbed.ts';
import type { RowId } from './lib/page/rows.ts';
import { isQuick, median, recordFigure, round, runs, table, writeResults } from './lib/results.ts';

/**
 * Pulls one image on all hosts at once, through Shoal and directly from a registry, over the same bandwidth-limited links.
 * A third contestant pulls without limits, to show how much time Docker itself needs. `overBound` is the time until the last
 * engine has all bytes, divided by the theoretical minimum (see `lib/images/bounds.ts`).
 */
const RUNS = runs(3);
const { BENCH_MBIT } = process.env;
const FLEETS = [
  { hosts: 4, mbit: Number(BENCH_MBIT ?? 100) },
  { hosts: 8, mbit: Number(BENCH_MBIT ?? 50) },
].filter(({ hosts }) => (process.env.BENCH_HOSTS ?? (isQuick ? '4' : '4,8')).split(',').includes(String(hosts)));
const WANTED = process.env.BENCH_SCENARIOS?.split(',');
const TARGETS = { overBound: 1.25, originCopies: 1.02, originGetsOfOne: 1 };
const ROWS = new Map([
  ['one layer', 'largeLayer'],
  ['many small layers', 'smallLayers'],
] as [string, RowId][]);

let repositoryCount = 0;

/** Runs each contestant once on a new image. The order is reversed on every other run. */
async function turn(testbed: Testbed, scenario: Scenario, mbit: number, run: number): Promise<Map<string, Round>> {
  const repository = `bench/r${repositoryCount++}`;
  const links = scenario.links(testbed.cluster.hosts.length, mbit);
  const { known, image } = scenario.images(repository);
  if (known !== undefined) await testbed.publish(`${repository}-known`, known);
  await testbed.publish(repository, image);
  const newBytes = newBytesOf(image, known);
  const rounds = new Map<string, Round>();
  for (const contestant of run % 2 === 0 ? contestants : contestants.toReversed()) {
    const references = [...(known === undefined ? [] : [`${repository}-known`]), repository].map((name) =>
      contestant.reference(testbed.upstream, name),
    );
    await testbed.limit(links);
    if (known !== undefined) await testbed.pullEverywhere(`${references[0]}:1`);
    if (contestant.isUnlimited === true) await testbed.unlimit();
    const played = await playRound(testbed, contestant, {
      links,
      repository,
      image,
      newBytes,
      apartMs: scenario.apartMs,
    });
    rounds.set(contestant.name, played);
    for (const reference of references) await testbed.forget(reference);
    console.error(
      `${testbed.cluster.hosts.length} hosts, ${scenario.name}, run ${run + 1} of ${RUNS}: ${contestant.name}`,
      `${played.lastBytesMs} ms, ${played.overBound} x the bound, ${played.originCopies} copies,`,
      `agent CPU ${played.agentsCpuMs} ms, ${played.stolenPercent} % of the CPU stolen`,
    );
  }
  return rounds;
}

/** Returns the median of each numeric field. */
function medians(rounds: readonly Round[]): Record<string, number> {
  const [first] = rounds;
  const names = Object.entries(first ?? {}).flatMap(([name, value]) => (typeof value === 'number' ? [name] : []));
  const valuesOf = (name: string) =>
    rounds.map((played) => Number(Object.entries(played).find(([own]) => own === name)?.[1]));
  return Object.fromEntries(names.map((name) => [name, round(median(valuesOf(name)), 3)]));
}

/** The columns that are printed. The result file has all of them. */
const SHOWN = ['lastBytesMs', 'lastPulledMs', 'extractPercent', 'overBound', 'originCopies', 'originGetsOfOne'];
const SHOWN_TOO = ['receivedCopies', 'uploadMaxOverMean', 'agentsOverBound', 'stolenPercent'];
const shown = (rows: Readonly<Record<string, Readonly<Record<string, number>>>>) =>
  Object.fromEntries(
    Object.entries(rows).map(([name, row]) => [
      name,
      Object.fromEntries([...SHOWN, ...SHOWN_TOO].map((column) => [column, row[column] ?? '-'])),
    ]),
  );

async function measure({ hosts, mbit }: { hosts: number; mbit: number }) {
  const testbed = await Testbed.up(hosts);
  try {
    const measured = [];
    for (const scenario of scenarios.filter(({ name }) => WANTED?.includes(name) ?? true)) {
      const turns: Map<string, Round>[] = [];
      for (let run = 0; run < RUNS; run++) turns.push(await turn(testbed, scenario, mbit, run));
      const all = Object.fromEntries(
        contestants.map(({ name }) => [name, turns.flatMap((rounds) => rounds.get(name) ?? [])]),
      );
      const middle = Object.fromEntries(Object.entries(all).map(([name, rounds]) => [name, medians(rounds)]));
      const shoalMs = middle.shoal?.lastBytesMs ?? Number.NaN;
      // The links and the engines each set a lower bound.
      const floorMs = Math.max(middle.engines?.lastBytesMs ?? Number.NaN, middle.shoal?.boundMs ?? Number.NaN);
      const title = `${hosts} hosts, ${mbit} Mbit/s, ${scenario.name}`;
      table(title, shown(middle));
      const pulledMs = (name: string) => all[name]?.map(({ lastPulledMs }) => lastPulledMs) ?? [];
      const row = ROWS.get(scenario.name);
      if (row !== undefined && hosts === 4) recordFigure(row, pulledMs('shoal'), pulledMs('direct'));
      measured.push({
        scenario: scenario.name,
        hosts,
        mbit,
        directOverShoal: round((middle.direct?.lastBytesMs ?? Number.NaN) / shoalMs, 2),
        shoalOverFloor: round(shoalMs / floorMs, 2),
        medians: middle,
        all,
      });
    }
    return measured;
  } finally {
    await testbed.down();
  }
}

const measured = [];
for (const fleet of FLEETS) measured.push(...(await measure(fleet)));
writeResults(BENCH_MBIT === undefined ? 'images' : `images-${BENCH_MBIT}mbit`, {
  runs: RUNS,
  goodput: round(GOODPUT, 3),
  targets: TARGETS,
  measured,
});
