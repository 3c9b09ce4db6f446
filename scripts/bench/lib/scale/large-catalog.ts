import assert from 'node:assert/strict';
import { setTimeout as delay } from 'node:timers/promises';
import type { HostId } from '../../../../protocol/ids.ts';
import { RealCluster } from '../../../../test/framework/real-cluster.ts';
import type { RealHost } from '../../../../test/framework/real-host.ts';
import { agentPid, contentsOf, cpuMs, measureStart, rssBytesOf } from '../agent-process.ts';
import { lagOf } from '../event-loop.ts';
import { round } from '../results.ts';
import { Shoal } from '../shoal.ts';
import { storeImages } from './store-images.ts';

const IMAGES = 100_000;
/** The images with blobs of their own, in multiples of 100. By default the host stores its share in a mesh of 100 hosts. */
const DISTINCT = Number(process.env.BENCH_DISTINCT ?? 3_000);
const APPS = 1_000;
const DEPLOYS_AT_ONCE = 10;
const SETTLE_MS = 40_000;
const IDLE_MS = 30_000;
const LAG_MS = 15_000;
const MiB = 1024 ** 2;

/** Measures a real agent that holds 100,000 tagged images and is the steward of 1,000 apps, which have no replicas. */
export async function measureLargeCatalog() {
  const cluster = await RealCluster.up({ purpose: 'z', hosts: 1 });
  try {
    const host = cluster.host(1);
    const shoal = new Shoal(cluster);
    await shoal.prepare();
    for (let first = 0; first < APPS; first += DEPLOYS_AT_ONCE)
      await Promise.all(Array.from({ length: DEPLOYS_AT_ONCE }, (_, index) => shoal.deploy(`app${first + index}`, 0)));
    const { hostId } = (await host.api<{ hostId: HostId }>('GET', '/v1')).body;
    await host.stop('agent');
    await storeImages(cluster.dataDirOf(host), hostId, IMAGES, DISTINCT);
    return { images: IMAGES, distinctImages: DISTINCT, apps: APPS, ...(await startAndMeasure(host)) };
  } finally {
    await cluster.down();
  }
}

async function startAndMeasure(host: RealHost) {
  const { readyzMs } = await measureStart(host);
  const pid = agentPid(host);
  const start = { readyMs: round(readyzMs), readyCpuMs: cpuMs(pid) };
  await delay(SETTLE_MS);
  const settledCpuMs = cpuMs(pid);
  await delay(IDLE_MS);
  const cpuPercent = round((100 * (cpuMs(pid) - settledCpuMs)) / IDLE_MS, 2);
  const rssMiB = round(rssBytesOf(pid) / MiB);
  // Measured after the idle period, because the first request for metrics starts an extra timer.
  const { heapBytes, records } = await contentsOf(host);
  await delay(LAG_MS);
  const stallMs = (await lagOf(host)).max;
  const { body } = await host.api<{ items: { tags: number; manifests: number }[] }>('GET', '/v1/repositories?limit=1', {
    timeoutMs: 120_000,
  });
  assert(body.items[0]?.tags && body.items[0].manifests, 'the agent must accept the stored records');
  return { ...start, settledCpuMs, cpuPercent, rssMiB, heapMiB: round(heapBytes / MiB), stallMs, records };
}
