import { RealCluster } from '../../test/framework/real-cluster.ts';
import { waitFor } from '../../test/framework/wait.ts';
import { median, round, runs, table, waitForIdle, writeResults } from './lib/results.ts';
import { Clients, failedOf } from './lib/rollouts/clients.ts';
import { IMAGES, type Orchestrator } from './lib/rollouts/orchestrator.ts';
import { measurePowerLoss } from './lib/rollouts/power-loss.ts';
import { ShoalOrchestrator } from './lib/rollouts/shoal-orchestrator.ts';
import { SwarmOrchestrator } from './lib/rollouts/swarm-orchestrator.ts';

/**
 * Measures how updates, drains and host failures affect running apps. Shoal and Docker Swarm take turns on the same 5 engines with
 * their default settings. The `...Failed` values count failed client requests (see `lib/rollouts/poller.ts`).
 * BENCH_PARTS=power measures only a power loss, as clients of Shoal's ingress see it.
 */
const RUNS = runs(3);
const HOSTS = 5;
const REPLICAS = 10;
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

async function turn(orchestrator: Orchestrator, app: string, note: Note): Promise<void> {
  const [many, single] = [`${app}many`, `${app}single`];
  /** Measures the duration of `act` and the number of client requests that fail during it. */
  const step = async (what: string, act: () => Promise<void>) => {
    await waitForIdle();
    const clients = await Clients.start(cluster, [many, single]);
    const startMs = performance.now();
    await act();
    note(`${what}Ms`, performance.now() - startMs);
    note(`${what}Failed`, failedOf(await clients.stop()));
  };
  await orchestrator.deploy(many, REPLICAS);
  await orchestrator.deploy(single, 1);
  await step('update', () => orchestrator.upgrade(many, IMAGES[1], false));
  await step('updateAtOnce', () => orchestrator.upgrade(many, IMAGES[2], true));
  await step('updateSingle', () => orchestrator.upgrade(single, IMAGES[1], false));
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
  for (const fault of FAULTS) await measureRecovery(orchestrator, `${app}${fault.what.toLowerCase()}`, fault, note);
}

async function compareWithSwarm() {
  const orchestrators: readonly Orchestrator[] = [new ShoalOrchestrator(cluster), new SwarmOrchestrator(cluster)];
  for (const orchestrator of orchestrators) {
    await orchestrator.prepare();
    await orchestrator.pause();
  }
  const all = new Map(orchestrators.map(({ name }) => [name, new Map<string, number[]>()]));
  for (let run = 1; run <= RUNS; run++) {
    for (const orchestrator of orchestrators) {
      await orchestrator.resume();
      const values = all.get(orchestrator.name);
      await turn(orchestrator, `l${orchestrator.name.slice(0, 2)}${run}x`, (what, value) => {
        values?.set(what, [...(values.get(what) ?? []), round(value)]);
      });
      // A host that was powered off has a new agent process, which must be paused too.
      for (const other of orchestrators) await other.pause();
      console.error(`run ${run} of ${RUNS}: ${orchestrator.name}`, Object.fromEntries(values ?? []));
    }
  }
  const medians = Object.fromEntries(
    [...all].map(([name, values]) => [
      name,
      Object.fromEntries([...values].map(([what, list]) => [what, round(median(list))])),
    ]),
  );
  const raw = Object.fromEntries([...all].map(([name, values]) => [name, Object.fromEntries(values)]));
  table('median of runs', medians);
  return { medians, all: raw };
}

const cluster = await RealCluster.up({ purpose: 'l', hosts: HOSTS, memory: '4g', cpu: '8' });
try {
  await cluster.script('images', 'nginx');
  const powerLoss: Record<string, Record<string, number>> = {};
  for (let run = 1; run <= RUNS; run++) powerLoss[`run ${run}`] = await measurePowerLoss(cluster, `power${run}`);
  table('power loss, seen through the ingress', { target: { servedMs: 7_000, failed: 0 }, ...powerLoss });
  const compared = process.env.BENCH_PARTS === 'power' ? {} : await compareWithSwarm();
  writeResults('rollouts', { hosts: HOSTS, replicas: REPLICAS, runs: RUNS, powerLoss, ...compared });
} finally {
  await cluster.down();
}
