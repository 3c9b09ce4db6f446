import { RealCluster } from '../../test/framework/real-cluster.ts';
import { waitFor } from '../../test/framework/wait.ts';
import { EngineWatch } from './lib/engine-watch.ts';
import { chosenParts, recordFigure, runs, table, waitForIdle, writeResults } from './lib/results.ts';
import { Clients, failedOf } from './lib/rollouts/clients.ts';
import { IMAGES, type Orchestrator } from './lib/rollouts/orchestrator.ts';
import { measurePowerLoss } from './lib/rollouts/power-loss.ts';
import { ShoalOrchestrator } from './lib/rollouts/shoal-orchestrator.ts';
import { SwarmOrchestrator } from './lib/rollouts/swarm-orchestrator.ts';
import { Samples } from './lib/samples.ts';

/**
 * Measures how updates and drains (part `changes`) and host failures (part `faults`) affect running apps. Shoal and Docker Swarm take
 * turns on the same 5 engines. Swarm's services have an overlay network, except as `swarm-plain`. The `...Failed` values count failed
 * client requests (see `lib/rollouts/poller.ts`). The part `power` measures a power loss as clients of Shoal's ingress see it.
 */
const RUNS = runs(3);
const HOSTS = 5;
const REPLICAS = 10;
/** Shoal's default for 10 replicas. Swarm's is 1. */
const BATCH = 3;
/** A host that is not a Swarm manager. */
const VICTIM = 'h5';

interface Fault {
  readonly what: string;
  readonly fault: string;
  readonly recovery: string;
  /** Default: the host that currently manages the app, which is Shoal's steward or Swarm's leader. */
  readonly victim?: string;
}

const FAULTS: readonly Fault[] = [
  { what: 'hostLost', fault: 'off', recovery: 'on', victim: VICTIM },
  { what: 'hostCut', fault: 'cut', recovery: 'heal', victim: VICTIM },
  { what: 'deciderLost', fault: 'off', recovery: 'on' },
];

type Note = (what: string, value: number) => void;

/** Returns the host name of each running container of an app. */
async function hostsOf(app: string): Promise<string[]> {
  const found = await Promise.all(
    cluster.hosts.map(async (host) => {
      const containers = await host.docker.listContainers().catch(() => []);
      return containers.filter(({ Names }) => Names.some((name) => name.includes(app))).map(() => host.name);
    }),
  );
  return found.flat();
}

/** Measures the time from a fault until all replicas run on the other hosts. Uses a new app, so that replicas are spread evenly. */
async function measureRecovery(
  orchestrator: Orchestrator,
  app: string,
  { what, fault, recovery, victim }: Fault,
  note: Note,
): Promise<void> {
  await orchestrator.deploy(app, REPLICAS);
  const host = victim ?? (await orchestrator.deciderOf(app));
  await waitForIdle();
  note(`${what}Containers`, (await hostsOf(app)).filter((name) => name === host).length);
  const startMs = performance.now();
  await cluster.script(fault, host);
  await waitFor(
    'replacements',
    async () => (await hostsOf(app)).filter((name) => name !== host).length >= REPLICAS,
    180_000,
  );
  note(`${what}Ms`, performance.now() - startMs);
  await cluster.script(recovery, host);
  await orchestrator.waitForReplicas(app, REPLICAS);
  await orchestrator.remove(app);
  await waitFor(`${app} to be gone`, async () => (await hostsOf(app)).length === 0, 60_000);
}

/** Measures two updates of an app with 10 replicas, an update of an app with one, and the drain of that one's host. */
async function measureChanges(orchestrator: Orchestrator, app: string, note: Note): Promise<void> {
  const [many, single] = [`${app}many`, `${app}single`];
  using watch = await EngineWatch.open(cluster);
  /** Measures the duration of `act` and the number of client requests that fail during it. */
  const step = async (what: string, act: () => Promise<void>) => {
    await waitForIdle();
    const clients = await Clients.start(cluster, [many, single]);
    const startMs = performance.now();
    await act();
    note(`${what}Ms`, performance.now() - startMs);
    timelines[`${orchestrator.name}: ${what}`] = watch.timeline(startMs);
    note(`${what}Failed`, failedOf(await clients.stop()));
  };
  await orchestrator.deploy(many, REPLICAS);
  await orchestrator.deploy(single, 1);
  await step('update', () => orchestrator.upgrade(many, IMAGES[1]));
  await step('updateBatch', () => orchestrator.upgrade(many, IMAGES[2], BATCH));
  await step('updateOne', () => orchestrator.upgrade(single, IMAGES[1]));
  const [host = 'h1'] = await hostsOf(single);
  await step('drain', async () => {
    await orchestrator.drain(host);
    // Check the engines directly: the drained host is empty and all replicas run elsewhere.
    await waitFor(
      'the drained host to be empty',
      async () => {
        const places = await hostsOf(app);
        return places.length === REPLICAS + 1 && !places.includes(host);
      },
      180_000,
    );
  });
  await orchestrator.undrain(host);
  for (const name of [many, single]) await orchestrator.remove(name);
  await waitFor(`${app} to be gone`, async () => (await hostsOf(app)).length === 0, 60_000);
}

async function measureFaults(orchestrator: Orchestrator, app: string, note: Note): Promise<void> {
  for (const fault of FAULTS) await measureRecovery(orchestrator, `${app}${fault.what.toLowerCase()}`, fault, note);
}

async function takeTurns(orchestrators: readonly Orchestrator[], measure: typeof measureChanges): Promise<void> {
  for (const orchestrator of orchestrators) await orchestrator.prepare();
  for (let run = 1; run <= RUNS; run++)
    for (const [index, orchestrator] of orchestrators.entries()) {
      // A host that was powered off has a new agent process, which must be paused too.
      for (const each of orchestrators) await each.pause();
      await orchestrator.resume();
      await measure(orchestrator, `l${index}r${run}x`, (what, value) => samples.add(orchestrator.name, what, value));
      console.error(`run ${run} of ${RUNS}: ${orchestrator.name}`);
    }
  for (const orchestrator of orchestrators) await orchestrator.resume();
}

const parts = chosenParts(['power', 'changes', 'faults']);
const samples = new Samples();
/** From the last run, by system and step. */
const timelines: Record<string, ReturnType<EngineWatch['timeline']>> = {};
const powerLoss: Record<string, Record<string, number>> = {};
const cluster = await RealCluster.up({ purpose: 'l', hosts: HOSTS, memory: '4g', cpu: '8' });
try {
  if (parts.includes('power')) {
    await cluster.script('images', 'nginx');
    for (let run = 1; run <= RUNS; run++) powerLoss[`run ${run}`] = await measurePowerLoss(cluster, `power${run}`);
    table('power loss, seen through the ingress', { target: { servedMs: 7_000, failed: 0 }, ...powerLoss });
  }
  const both = [new ShoalOrchestrator(cluster), new SwarmOrchestrator(cluster, 'overlay')];
  if (parts.includes('changes')) await takeTurns([...both, new SwarmOrchestrator(cluster, 'none')], measureChanges);
  if (parts.includes('faults')) await takeTurns(both, measureFaults);
} finally {
  await cluster.down();
}

for (const [title, timeline] of Object.entries(timelines))
  if (/(Batch|drain)$/.test(title)) table(`${title}, s`, timeline);
table('median of runs', samples.medians());
for (const [id, what, other] of [
  ['update', 'updateMs', 'swarm'],
  ['updatePlain', 'updateMs', 'swarm-plain'],
  ['updateBatch', 'updateBatchMs', 'swarm'],
  ['updateOne', 'updateOneMs', 'swarm'],
  ['updateOneFailed', 'updateOneFailed', 'swarm'],
  ['drain', 'drainMs', 'swarm'],
  ['drainPlain', 'drainMs', 'swarm-plain'],
  ['drainFailed', 'drainFailed', 'swarm'],
  ['hostLost', 'hostLostMs', 'swarm'],
  ['leaderLost', 'deciderLostMs', 'swarm'],
] as const)
  recordFigure(id, samples.of('shoal', what), samples.of(other, what));
writeResults('rollouts', { hosts: HOSTS, replicas: REPLICAS, runs: RUNS, powerLoss, all: samples.all, timelines });
