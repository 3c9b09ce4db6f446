import { RealCluster } from '../../test/framework/real-cluster.ts';
import { type Contender, killOne } from './lib/contender.ts';
import { EngineWatch } from './lib/engine-watch.ts';
import { Floor } from './lib/floor.ts';
import { median, round, runs, table, waitForIdle, writeResults } from './lib/results.ts';
import { Shoal } from './lib/shoal.ts';
import { Swarm } from './lib/swarm.ts';

/**
 * Runs the same 10-replica deploy on the same 5 engines with Shoal, Docker Swarm and the Docker API alone (`floor`), taking turns.
 * Times come from Docker events. Shoal's `deploySucceededMs` also includes the second that a new container must stay up.
 */
const RUNS = runs(5);
const HOSTS = 5;
const REPLICAS = 10;

/** Records a measured value, in milliseconds. */
type Note = (what: string, value: number) => void;

/** Runs one turn: deploy, scale to twice the replicas, kill one container, remove the app. */
async function turn(contender: Contender, watch: EngineWatch, name: string, note: Note): Promise<void> {
  const step = async (what: string, act: () => Promise<void>, count: number) => {
    await waitForIdle();
    const startMs = performance.now();
    // A container counts as soon as its engine reports it, even if the contender's API has not responded yet.
    const [doneMs] = await Promise.all([watch.until(name, count), act()]);
    note(`${what}Ms`, doneMs - startMs);
    if (count === 0) return contender.gone(name);
    for (const [extra, value] of Object.entries(await contender.settled(name)))
      note(`${what}${extra.charAt(0).toUpperCase()}${extra.slice(1)}`, value);
  };
  await step('deploy', () => contender.deploy(name, REPLICAS), REPLICAS);
  await step('scale', () => contender.scale(name, 2 * REPLICAS), 2 * REPLICAS);
  if (contender.canRestart) {
    await waitForIdle();
    const [endedMs] = await Promise.all([watch.nextEnd(name), killOne(cluster.hosts, name)]);
    note('killedMs', (await watch.until(name, 2 * REPLICAS)) - endedMs);
    await contender.settled(name);
  }
  await step('remove', () => contender.remove(name), 0);
}

/** Applies `change` to the values of each contender's measurements, and returns plain objects. */
function mapped<T>(all: ReadonlyMap<string, ReadonlyMap<string, number[]>>, change: (values: number[]) => T) {
  const entries = [...all].map(([name, times]) => {
    return [name, Object.fromEntries([...times].map(([what, values]) => [what, change(values)]))] as const;
  });
  return Object.fromEntries(entries);
}

const cluster = await RealCluster.up({ purpose: 'b', hosts: HOSTS, memory: '4g', cpu: '8' });
try {
  const watch = await EngineWatch.open(cluster);
  const contenders: readonly Contender[] = [new Shoal(cluster), new Swarm(cluster), new Floor(cluster)];
  for (const contender of contenders) {
    await contender.prepare();
    await contender.pause();
  }
  const all = new Map(contenders.map(({ name }) => [name, new Map<string, number[]>()]));
  // The first round warms caches and is not counted.
  for (let run = 0; run <= RUNS; run++) {
    for (const contender of contenders) {
      await contender.resume();
      const times = all.get(contender.name);
      await turn(contender, watch, `b${contender.name.slice(0, 2)}${run}x`, (what, value) => {
        if (run > 0) times?.set(what, [...(times.get(what) ?? []), round(value)]);
      });
      await contender.pause();
      console.error(`round ${run} of ${RUNS}: ${contender.name}`, times?.get('deployMs')?.at(-1) ?? 'warm-up');
    }
  }
  watch.close();
  const medians = mapped(all, (values) => round(median(values)));
  const ratio = (what: string, to: string) =>
    round((medians.shoal?.[what] ?? Number.NaN) / (medians[to]?.[what] ?? Number.NaN), 2);
  const ratios = {
    deployOverFloor: ratio('deployMs', 'floor'),
    deployOverSwarm: ratio('deployMs', 'swarm'),
    scaleOverFloor: ratio('scaleMs', 'floor'),
    scaleOverSwarm: ratio('scaleMs', 'swarm'),
    killedOverSwarm: ratio('killedMs', 'swarm'),
    removeOverSwarm: ratio('removeMs', 'swarm'),
  };
  writeResults('deploy', {
    hosts: HOSTS,
    replicas: REPLICAS,
    runs: RUNS,
    ratios,
    medians,
    all: mapped(all, (values) => values),
  });
  table('median of runs, ms', medians);
} finally {
  await cluster.down();
}
