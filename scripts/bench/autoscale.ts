import { setTimeout as delay } from 'node:timers/promises';
import type { Event } from '../../protocol/schemas/foundation/event.ts';
import type { AutoscalePolicy, Autoscaler } from '../../protocol/schemas/stacks/autoscale.ts';
import { containersOf, itemsOf } from '../../test/framework/deploys.ts';
import { RealCluster } from '../../test/framework/real-cluster.ts';
import { waitFor } from '../../test/framework/wait.ts';
import { waitUntilAllAlive } from './lib/agent-process.ts';
import { Apps, statusOf, waitForStatus } from './lib/network/apps.ts';
import { median, round, runs, table, waitForIdle, writeResults } from './lib/results.ts';

/**
 * Measures the time from a step in load to the autoscaler's decision (the time of its event), and to the first new ready replica.
 * Each run deploys one idle replica, and then loads it with about twice its target. The step comes at a random point of the
 * sampling interval.
 */
const RUNS = runs(5);
const HOSTS = 3;
const SAMPLE_MS = 5_000;
const DEADLINE_MS = 120_000;
const REQUESTS_PER_S = 20;

interface Scenario {
  readonly target: Partial<AutoscalePolicy>;
  prepare(app: string): Promise<void>;
  /** Starts the load, and returns the function that ends it. */
  step(app: string): Promise<() => void>;
}

const scenarios: Readonly<Record<string, Scenario>> = {
  cpu: {
    target: { cpuPercent: 50 },
    prepare: (app) =>
      apps.deploy(app, 1, {
        cpuMilli: 200,
        command: ['sh', '-c', 'until [ -e /busy ]; do sleep 0.1; done; while :; do :; done'],
      }),
    async step(app) {
      for (const { hostName, name } of await containersOf(cluster.host(1), `bench/${app}`))
        await cluster.host(Number(hostName.slice(1))).exec('docker', 'exec', name, 'touch', '/busy');
      return () => {};
    },
  },
  requests: {
    target: { requestsPerSecond: REQUESTS_PER_S / 2 },
    async prepare(app) {
      await apps.deploy(app, 1, { image: 'test/nginx:1' });
      await apps.route(app);
      await waitForStatus(cluster, app, 200);
    },
    async step(app) {
      const timer = setInterval(() => statusOf(cluster.host(2), app).catch(() => {}), 1_000 / REQUESTS_PER_S);
      return () => clearInterval(timer);
    },
  },
};

async function measure(app: string, scenario: Scenario) {
  const host = cluster.host(1);
  const path = `/v1/stacks/bench/apps/${app}/deployments/default/autoscaler`;
  await scenario.prepare(app);
  await host.api('PUT', path, { body: { max: 4, ...scenario.target } });
  const isActive = async () => (await host.api<Autoscaler>('GET', path)).body.status?.state === 'active';
  await waitFor(`the metrics of ${app}`, isActive, DEADLINE_MS);
  await waitForIdle();
  await delay(Math.random() * SAMPLE_MS);

  const startMs = Date.now();
  const stop = await scenario.step(app);
  const hasGrown = async () => (await containersOf(host, `bench/${app}`)).filter(({ ready }) => ready).length > 1;
  await waitFor(`a second replica of ${app}`, hasGrown, DEADLINE_MS).finally(stop);
  const readyMs = Date.now() - startMs;
  const events = `/v1/events?stack=bench&app=${app}&kind=autoscale.scaled`;
  const { at } = await waitFor('the decision', async () => (await itemsOf<Event>(host, events))[0]);
  await apps.remove(app);
  return { decisionMs: Date.parse(at) - startMs, readyMs };
}

const cluster = await RealCluster.up({ purpose: 'a', hosts: HOSTS });
let apps: Apps;
try {
  await waitUntilAllAlive(cluster.hosts);
  await cluster.script('images', 'nginx');
  apps = await Apps.create(cluster);
  const all: Record<string, Awaited<ReturnType<typeof measure>>[]> = {};
  const summary: Record<string, Record<string, number>> = {};
  for (const [name, scenario] of Object.entries(scenarios)) {
    const results = [];
    for (let run = 1; run <= RUNS; run++) results.push(await measure(`${name}${run}`, scenario));
    const decisions = results.map(({ decisionMs }) => decisionMs);
    all[name] = results;
    summary[name] = {
      decisionMs: round(median(decisions)),
      decisionMaxMs: Math.max(...decisions),
      readyMs: round(median(results.map(({ readyMs }) => readyMs))),
    };
  }
  writeResults('autoscale', { hosts: HOSTS, runs: RUNS, summary, all });
  table('after a step in load', summary);
} finally {
  await cluster.down();
}
