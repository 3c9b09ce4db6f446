import { setTimeout as delay } from 'node:timers/promises';
import { RealCluster } from '../../test/framework/real-cluster.ts';
import { startCpuMeter, waitUntilAllAlive } from './lib/agent-process.ts';
import { COMMAND, type Contender, IMAGE, killOne, MEMORY_BYTES } from './lib/contender.ts';
import { EngineWatch } from './lib/engine-watch.ts';
import { Floor } from './lib/floor.ts';
import { chosenParts, recordFigure, runs, table, waitForIdle, writeResults } from './lib/results.ts';
import { Samples } from './lib/samples.ts';
import { Shoal } from './lib/shoal.ts';
import { Swarm } from './lib/swarm.ts';

/**
 * Runs the same deploy on the same engines with Shoal, Docker Swarm with and without an overlay, and the Docker API alone (`floor`),
 * taking turns: 10 replicas on 5 hosts (part `ten`), and one replica on one host (part `one`). A time ends with the Docker event of the
 * last container. Shoal's `deploySucceededMs` also includes the second that a new container must stay up.
 * The part `first` compares the first `shoal deploy` in a new mesh with the next ones.
 */
const RUNS = runs(5);
/** The network services filter the ports of new containers, and check their own changes, for this long after a deploy. */
const AFTERMATH_MS = 4_000;
const LATER_DEPLOYS = 2;

/** Records a measured value, in milliseconds. */
type Note = (what: string, value: number) => void;

async function onCluster(hosts: number, measure: (cluster: RealCluster) => Promise<void>): Promise<void> {
  const cluster = await RealCluster.up({ purpose: 'b', hosts, memory: '4g', cpu: '8' });
  try {
    await measure(cluster);
  } finally {
    await cluster.down();
  }
}

/** Runs one turn: deploy, kill one container, remove the app. */
async function turn(
  cluster: RealCluster,
  watch: EngineWatch,
  contender: Contender,
  app: string,
  replicas: number,
  note: Note,
) {
  const step = async (what: string, act: () => Promise<void>, count: number) => {
    await waitForIdle();
    const usedCpu = startCpuMeter(cluster.hosts);
    const startMs = performance.now();
    // A container counts as soon as its engine reports it, even if the contender's API has not responded yet.
    const [doneMs] = await Promise.all([watch.until(app, count), act()]);
    note(`${what}Ms`, doneMs - startMs);
    const extras: Record<string, number> = {};
    if (count === 0) await contender.gone(app);
    else Object.assign(extras, await contender.settled(app));
    if (contender instanceof Shoal) Object.assign(extras, await delay(AFTERMATH_MS).then(usedCpu));
    for (const [extra, value] of Object.entries(extras))
      note(what + extra.charAt(0).toUpperCase() + extra.slice(1), value);
  };
  await step('deploy', () => contender.deploy(app, replicas), replicas);
  if (contender.canRestart && replicas > 1) {
    await waitForIdle();
    const [endedMs] = await Promise.all([watch.nextEnd(app), killOne(cluster.hosts, app)]);
    note('killedMs', (await watch.until(app, replicas)) - endedMs);
    await contender.settled(app);
  }
  await step('remove', () => contender.remove(app), 0);
}

async function compare(hosts: number, replicas: number): Promise<Samples> {
  const samples = new Samples();
  await onCluster(hosts, async (cluster) => {
    using watch = await EngineWatch.open(cluster);
    const contenders = [
      new Shoal(cluster),
      new Swarm(cluster, 'overlay'),
      new Swarm(cluster, 'none'),
      new Floor(cluster),
    ];
    for (const contender of contenders) {
      await contender.prepare();
      await contender.pause();
    }
    // The first round warms caches and is not counted.
    for (let run = 0; run <= RUNS; run++)
      for (const [index, contender] of contenders.entries()) {
        await contender.resume();
        await turn(cluster, watch, contender, `b${index}r${run}x`, replicas, (what, value) => {
          if (run > 0) samples.add(contender.name, what, value);
        });
        await contender.pause();
        console.error(
          `round ${run} of ${RUNS}: ${contender.name}`,
          samples.of(contender.name, 'deployMs').at(-1) ?? 'warm-up',
        );
      }
  });
  table(`${replicas} on ${hosts}, median of runs`, samples.medians());
  return samples;
}

/** Each run has a new mesh, on engines that have never run a container. The host's shell takes the time of the command. */
async function compareFirstDeploy(): Promise<Samples> {
  const samples = new Samples();
  const script = 'TIMEFORMAT=%R; { time shoal deploy "$@" >/dev/null 2>&1; } 2>&1';
  const flags = ['--image', IMAGE, '--replicas', '10', '--memory', `${MEMORY_BYTES}`, '--', ...COMMAND];
  for (let run = 0; run < runs(3); run++)
    await onCluster(5, async (cluster) => {
      const host = cluster.host(1);
      await waitUntilAllAlive(cluster.hosts);
      for (let deploy = 0; deploy <= LATER_DEPLOYS; deploy++) {
        await waitForIdle();
        const usedCpu = startCpuMeter(cluster.hosts);
        const commandMs =
          1_000 * Number(await host.exec('bash', '-ec', script, 'bash', `bench/app${deploy}`, ...flags));
        await delay(AFTERMATH_MS);
        for (const [what, value] of Object.entries({ commandMs, ...usedCpu() }))
          samples.add(deploy === 0 ? 'first' : 'later', what, value);
        await host.exec('shoal', 'app', 'rm', `bench/app${deploy}`, '--yes');
      }
    });
  table('shoal deploy, median of runs', samples.medians());
  return samples;
}

const parts = chosenParts(['ten', 'one', 'first']);
const ten = parts.includes('ten') ? await compare(5, 10) : new Samples();
const one = parts.includes('one') ? await compare(1, 1) : new Samples();
const first = parts.includes('first') ? await compareFirstDeploy() : new Samples();
for (const [id, samples, what, other] of [
  ['deploy', ten, 'deployMs', 'swarm'],
  ['deployPlain', ten, 'deployMs', 'swarm-plain'],
  ['deployFloor', ten, 'deployMs', 'floor'],
  ['remove', ten, 'removeMs', 'swarm'],
  ['killed', ten, 'killedMs', 'swarm'],
  ['deployOne', one, 'deployMs', 'swarm'],
  ['deployOneFloor', one, 'deployMs', 'floor'],
] as const)
  recordFigure(id, samples.of('shoal', what), samples.of(other, what));
recordFigure('firstDeploy', first.of('first', 'commandMs'), first.of('later', 'commandMs'));
writeResults('deploy', { runs: RUNS, ten: ten.all, one: one.all, first: first.all });
