import type { AppOperation } from '../../protocol/schemas/foundation/operation.ts';
import { RealCluster } from '../../test/framework/real-cluster.ts';
import type { RealHost } from '../../test/framework/real-host.ts';
import { waitFor } from '../../test/framework/wait.ts';
import { run as simulate } from './auction-sim.ts';
import { COMMAND, IMAGE } from './lib/contender.ts';
import { isQuick, round, spread, table, waitForIdle, writeResults } from './lib/results.ts';

/**
 * Measures placement on 5 real agents, first one deploy at a time and then many at once, and on 100 simulated hosts.
 * A decision is complete when its last award has been acknowledged.
 */
const HOSTS = 5;
const DEPLOYS = isQuick ? 10 : 60;
const MEMORY_BYTES = 16 * 1024 * 1024;

async function deploy(host: RealHost, app: string): Promise<string> {
  const spec = { image: IMAGE, command: COMMAND, memoryBytes: MEMORY_BYTES };
  const path = `/v1/stacks/bench/apps/${app}/deployments`;
  const response = await host.api<AppOperation>('POST', path, { body: { spec, replicas: 1 } });
  if (response.status !== 202) throw new Error(`${path} returned ${response.status} ${JSON.stringify(response.body)}`);
  return response.body.id;
}

const ended = (host: RealHost, id: string): Promise<AppOperation> =>
  waitFor(`operation ${id} to end`, async () => {
    const { body } = await host.api<AppOperation>('GET', `/v1/operations/${id}`);
    return body.state !== 'running' && body;
  });

const decidedAtMs = (operation: AppOperation): number => {
  if (operation.state !== 'succeeded') throw new Error(`${operation.app} ${operation.state}`);
  return Date.parse(operation.decisions.at(-1)?.at ?? '');
};

/** Returns the time from the operation's creation to its placement decision. */
const decisionMs = (operation: AppOperation): number => decidedAtMs(operation) - Date.parse(operation.createdAt);

const nodeOf = (cluster: RealCluster, index: number): RealHost => cluster.host((index % HOSTS) + 1);

/** Deploys one app at a time, which gives the latency of a decision without contention. */
async function oneByOne(cluster: RealCluster): Promise<AppOperation[]> {
  const operations: AppOperation[] = [];
  for (let index = 0; index < DEPLOYS; index++) {
    const host = nodeOf(cluster, index);
    operations.push(await ended(host, await deploy(host, `single${index}`)));
  }
  return operations;
}

/** Deploys all apps at once through all hosts. The engines start containers on the same cores during the later auctions. */
async function together(cluster: RealCluster): Promise<AppOperation[]> {
  await waitForIdle();
  const ids = await Promise.all(
    Array.from({ length: DEPLOYS }, (_, index) => deploy(nodeOf(cluster, index), `burst${index}`)),
  );
  return Promise.all(ids.map((id, index) => ended(nodeOf(cluster, index), id)));
}

async function measureReal() {
  const cluster = await RealCluster.up({ purpose: 'q', hosts: HOSTS, memory: '8g', cpu: '8' });
  try {
    const made = await cluster.host(1).api('PATCH', '/v1/stacks/bench', { body: {} });
    if (made.status !== 201) throw new Error(`the stack returned ${made.status}`);
    await waitForIdle();
    const single = await oneByOne(cluster);
    const burst = await together(cluster);
    const firstMs = Math.min(...burst.map(({ createdAt }) => Date.parse(createdAt)));
    const lastMs = Math.max(...burst.map(decidedAtMs));
    return {
      hosts: HOSTS,
      deploys: DEPLOYS,
      singleDecisionMs: spread(single.map(decisionMs)),
      burstDecisionMs: spread(burst.map(decisionMs)),
      burstAuctionsPerSecond: round((DEPLOYS / (lastMs - firstMs)) * 1_000, 1),
    };
  } finally {
    await cluster.down();
  }
}

const real = await measureReal();
const simulated = simulate();
writeResults('auction', { real, simulated });
table('decision, ms', {
  '5 hosts, one by one': real.singleDecisionMs,
  [`5 hosts, ${DEPLOYS} at once`]: real.burstDecisionMs,
  '100 simulated hosts': simulated.decisionMs,
});
table('auctions per second', {
  '5 hosts, all on this machine': { rate: real.burstAuctionsPerSecond },
  '100 simulated hosts, one core': { rate: simulated.auctionsPerSecond },
});
