import { createInterface } from 'node:readline';
import { Readable } from 'node:stream';
import { setTimeout as delay } from 'node:timers/promises';
import type { RealCluster } from '../../../../test/framework/real-cluster.ts';
import type { RealHost } from '../../../../test/framework/real-host.ts';
import { isQuick, spread, table, waitForIdle } from '../results.ts';
import { type Apps, statusOf, waitForStatus } from './apps.ts';

// Scales an app from 0 replicas to 1, again and again. A sample runs from the time at which Docker declares the container healthy
// until the ingress of the last host returns the app's response. With this few samples, p99 is the slowest one.

const SAMPLES = isQuick ? 3 : 20;
const POLL_MS = 10;
const DEADLINE_MS = 60_000;
const APP = 'routed';

/** Returns the time at which the host's ingress first served the app. */
async function routedAtMs(host: RealHost): Promise<number> {
  const signal = AbortSignal.timeout(DEADLINE_MS);
  while ((await statusOf(host, APP)) !== 200) await delay(POLL_MS, undefined, { signal });
  return Date.now();
}

/** Returns the times at which the host's containers became healthy, from Docker's history of events. */
async function healthyAtMs(host: RealHost, sinceMs: number): Promise<number[]> {
  const filters = { event: ['health_status: healthy'] };
  const events = await host.docker.getEvents({ since: sinceMs / 1_000, until: Date.now() / 1_000, filters });
  const lines = await Readable.from(createInterface(events)).toArray();
  return lines.map((line) => JSON.parse(line).timeNano / 1e6);
}

export async function measureRouting(cluster: RealCluster, apps: Apps) {
  await apps.deploy(APP, 1, { health: { command: ['true'], intervalMs: 500 } });
  await apps.route(APP);
  await waitForStatus(cluster, APP, 200);
  const samplesMs: number[] = [];
  while (samplesMs.length < SAMPLES) {
    await apps.scale(APP, 0);
    await waitForStatus(cluster, APP, 503);
    if (samplesMs.length === 0) await waitForIdle();
    const sinceMs = Date.now();
    const [routed] = await Promise.all([Promise.all(cluster.hosts.map(routedAtMs)), apps.scale(APP, 1)]);
    const [healthy] = (await Promise.all(cluster.hosts.map((host) => healthyAtMs(host, sinceMs)))).flat();
    if (healthy === undefined) throw new Error('the replica was routed, but Docker never declared it healthy');
    samplesMs.push(Math.round(Math.max(...routed) - healthy));
  }
  await apps.remove(APP);
  const readyToRoutedMs = spread(samplesMs);
  table('routing', { readyToRoutedMs });
  return { readyToRoutedMs, samplesMs };
}
