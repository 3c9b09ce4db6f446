import { cpus } from 'node:os';
import { setTimeout as delay } from 'node:timers/promises';
import type { Event } from '../../protocol/schemas/foundation/event.ts';
import type { AppOperation } from '../../protocol/schemas/foundation/operation.ts';
import { accepted, deployed, ended, itemsOf, requestDeploy, succeeded } from '../../test/framework/deploys.ts';
import { RealCluster } from '../../test/framework/real-cluster.ts';
import { waitFor } from '../../test/framework/wait.ts';
import { waitUntilAllAlive } from './lib/agent-process.ts';
import { lagOf } from './lib/event-loop.ts';
import { isQuick, spread, table, writeResults } from './lib/results.ts';

/**
 * Counts false failure detections during an hour at full CPU load, while apps are deployed and deleted. No fault is injected,
 * so every host that is declared dead and every container that is replaced is a false alarm.
 */
const HOSTS = 5;
const MINUTES = Number(process.env.BENCH_MINUTES ?? (isQuick ? 2 : 60));
/** Share of this machine's CPU that busy-looping containers use. The agents compete with them for it. */
const LOAD = Number(process.env.BENCH_LOAD ?? 1);
const WAVE_REPLICAS = 10;
const BETWEEN_WAVES_MS = 30_000;

const cluster = await RealCluster.up({ purpose: 'f', hosts: HOSTS, memory: '4g', cpu: '8' });
try {
  const [one] = cluster.hosts;
  if (one === undefined) throw new Error('there is no host');
  await waitUntilAllAlive(cluster.hosts);
  await one.api('PATCH', '/v1/stacks/bench', { body: {} });
  const command = ['sh', '-c', 'while :; do :; done'];
  const cpuMilli = Math.round((LOAD * cpus().length * 1_000) / HOSTS);
  await deployed(one, 'bench/busy', { replicas: HOSTS, spec: { command, cpuMilli } });
  for (const host of cluster.hosts) await lagOf(host);
  const changesOfBusy = () => itemsOf<Event>(one, '/v1/events?kind=container.*&app=busy&stack=bench');
  const before = await waitFor('the start events', async () => {
    const { length } = await changesOfBusy();
    return length >= HOSTS && length;
  });
  const endMs = performance.now() + MINUTES * 60_000;
  const lags: number[] = [];
  let waves = 0;
  while (performance.now() < endMs) {
    const via = cluster.hosts[waves % HOSTS] ?? one;
    succeeded(await ended(via, accepted(await requestDeploy(via, 'bench/wave', { replicas: WAVE_REPLICAS })), 300_000));
    const removed = await via.api<AppOperation>('DELETE', '/v1/stacks/bench/apps/wave');
    await ended(via, removed.body, 300_000);
    waves += 1;
    lags.push(...(await Promise.all(cluster.hosts.map(async (host) => (await lagOf(host)).p99))));
    await delay(BETWEEN_WAVES_MS);
  }
  const changes = (await changesOfBusy()).slice(before);
  const hostEvents = await itemsOf<Event>(one, '/v1/events?kind=host.*');
  const result = {
    hosts: HOSTS,
    minutes: MINUTES,
    load: LOAD,
    waves,
    takenForDead: hostEvents.filter(({ kind }) => kind === 'host.dead').length,
    busyContainersChanged: changes.length,
    eventLoopLagP99Ms: spread(lags, 1),
  };
  writeResults('alarms', { ...result, changes: changes.map(({ at, message }) => `${at} ${message}`) });
  const { eventLoopLagP99Ms: lag, ...counts } = result;
  table('false alarms', { 'busy hosts': { ...counts, lagP99Ms: lag.p50, lagMaxMs: lag.max } });
} finally {
  await cluster.down();
}
