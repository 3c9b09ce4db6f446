import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { dataFiles } from '../../agent/daemon/data-dir.ts';
import { RealCluster } from '../../test/framework/real-cluster.ts';
import type { RealHost } from '../../test/framework/real-host.ts';
import { Upstream } from '../../test/framework/upstream.ts';
import { waitFor } from '../../test/framework/wait.ts';
import { age, isAged } from './lib/aged-mesh.ts';
import { agentPid, contentsOf, memoryOf, waitUntilAllAlive } from './lib/agent-process.ts';
import { heapGrowth, snapshotHeaps } from './lib/heap/growth.ts';
import { Churn } from './lib/images/churn.ts';
import { bytesIn, wrongBlobs } from './lib/images/stored-blobs.ts';
import { isQuick, median, round, spread, table, writeResults } from './lib/results.ts';

/**
 * Runs pushes, pulls, deletes and garbage collection for a long time. Memory and disk use should be level after the first quarter,
 * and every stored blob should match its digest. `grown` compares heap snapshots of the last host at half time and at the end:
 * growth outside the catalog and compiled code suggests a leak. A snapshot inflates memory use, so that host's memory is not sampled.
 */
const HOSTS = 3;
const MINUTES = Number(process.env.BENCH_MINUTES ?? (isQuick ? 2 : 30));
const SAMPLE_EVERY_MS = isQuick ? 5_000 : 20_000;
const COLLECT_EVERY_MS = 20_000;
const GRACE_MS = 10_000;
const FAILED_MAX = 100;
/** Deleted blobs stay for up to 90 seconds. At this pace they take half of the quota, and the cache fills the rest. */
const TURN_MS = 2_000;
const QUOTA = '512m';
const MiB = 1024 ** 2;

interface Sample {
  readonly atS: number;
  readonly rssMiB: readonly number[];
  /** The part of RSS that is anonymous memory. */
  readonly ownMiB: readonly number[];
  readonly heapMiB: readonly number[];
  /** Number of catalog records. */
  readonly records: readonly number[];
  readonly diskMiB: readonly number[];
}

/** A round that failed. */
interface Failed {
  readonly atS: number;
  readonly message: string;
}

/** Starts a mesh-wide image operation and waits for it to succeed. */
async function operate(host: RealHost, path: string, body: object): Promise<Record<string, unknown>> {
  const begun = await host.api<{ id: string }>('POST', path, { body });
  if (begun.status !== 202) throw new Error(`${path} returned ${begun.status} ${JSON.stringify(begun.body)}`);
  const ended = await waitFor(
    `${path} to end`,
    async () => {
      const { body: operation } = await host.api('GET', `/v1/operations/${begun.body.id}`);
      return operation.state !== 'running' && operation;
    },
    120_000,
  );
  if (ended.state !== 'succeeded') throw new Error(`${path} ${ended.state}: ${JSON.stringify(ended.problem)}`);
  return ended;
}

const collect = (host: RealHost, graceMs: number) => operate(host, '/v1/images/collect', { graceMs });

const storeOf = (cluster: RealCluster, host: RealHost): string => dataFiles.images(cluster.dataDirOf(host));

/** Takes heap snapshots of the last host and returns their folder. */
async function takeHeaps(cluster: RealCluster, when: 'half' | 'end'): Promise<string> {
  const host = cluster.host(HOSTS);
  const folder = join(cluster.diskOf(host), `heaps-${when}`);
  await snapshotHeaps(host, folder);
  return folder;
}

async function takeSample(cluster: RealCluster, atS: number): Promise<Sample> {
  const undisturbed = cluster.hosts.slice(0, -1);
  const disks = await Promise.all(cluster.hosts.map((host) => bytesIn(storeOf(cluster, host))));
  const contents = await Promise.all(undisturbed.map(contentsOf));
  const memories = undisturbed.map((host) => memoryOf(agentPid(host)));
  return {
    atS,
    rssMiB: memories.map(({ rssBytes }) => round(rssBytes / MiB, 1)),
    ownMiB: memories.map(({ ownBytes }) => round(ownBytes / MiB, 1)),
    heapMiB: contents.map(({ heapBytes }) => round(heapBytes / MiB, 1)),
    records: contents.map(({ records }) => records),
    diskMiB: disks.map((bytes) => round(bytes / MiB, 1)),
  };
}

/** Returns the median of each quarter of the samples. The first sample is skipped, because it was taken before the load. */
function drift(samples: readonly Sample[], valuesOf: (sample: Sample) => readonly number[]) {
  const values = samples.slice(1).map((sample) => Math.max(...valuesOf(sample)));
  const count = values.length / 4;
  const quarter = (index: number) => round(median(values.slice(index * count, (index + 1) * count)), 1);
  return {
    firstQuarter: quarter(0),
    second: quarter(1),
    third: quarter(2),
    lastQuarter: quarter(3),
    max: round(Math.max(...values), 1),
  };
}

async function soak(cluster: RealCluster, churn: Churn) {
  const startMs = performance.now();
  const samples: Sample[] = [];
  const failed: Failed[] = [];
  let sampledMs = Number.NEGATIVE_INFINITY;
  let collectedMs = startMs;
  let half: string | undefined;
  for (let nowMs = startMs; nowMs - startMs < MINUTES * 60_000; nowMs = performance.now()) {
    if (nowMs - sampledMs >= SAMPLE_EVERY_MS) {
      sampledMs = nowMs;
      samples.push(await takeSample(cluster, round((nowMs - startMs) / 1_000)));
      console.error('soak', JSON.stringify(samples.at(-1)), JSON.stringify(churn.done));
    }
    if (nowMs - collectedMs >= COLLECT_EVERY_MS) {
      collectedMs = nowMs;
      await collect(cluster.host(1), GRACE_MS);
    }
    if (nowMs - startMs >= (MINUTES * 60_000) / 2) half ??= await takeHeaps(cluster, 'half');
    const turn = churn.turn().catch((error: unknown) => {
      failed.push({ atS: round((nowMs - startMs) / 1_000), message: String(error) });
      console.error(failed.at(-1));
      if (failed.length >= FAILED_MAX) throw error;
    });
    await Promise.all([turn, delay(TURN_MS)]);
  }
  const end = await takeHeaps(cluster, 'end');
  return { samples, failed, grown: heapGrowth(half ?? end, end) };
}

process.env.SHOAL_IMAGES_QUOTA = QUOTA;
const cluster = await RealCluster.up({ purpose: 's', hosts: HOSTS });
try {
  await using upstream = await Upstream.start(cluster);
  if (isAged) await age(cluster);
  await waitUntilAllAlive(cluster.hosts);
  await upstream.introduceTo(cluster.host(1));
  const nodes = await Promise.all(cluster.hosts.map((host) => host.registry()));
  const churn = new Churn(nodes, upstream);
  const { samples, failed, grown } = await soak(cluster, churn);
  await collect(cluster.host(1), 0);
  const verified = await operate(cluster.host(1), '/v1/images/verify', {});
  const stores = await Promise.all(cluster.hosts.map((host) => wrongBlobs(storeOf(cluster, host))));
  const wrong = stores.flatMap((store) => store.wrong);
  const results = {
    rssMiB: drift(samples, ({ rssMiB }) => rssMiB),
    ownMiB: drift(samples, ({ ownMiB }) => ownMiB),
    heapMiB: drift(samples, ({ heapMiB }) => heapMiB),
    diskMiB: drift(samples, ({ diskMiB }) => diskMiB),
  };
  const records = drift(samples, ({ records }) => records);
  const { push, pull, fromUpstream } = churn.times;
  const times = { push: spread(push), pull: spread(pull), fromUpstream: spread(fromUpstream) };
  const blobs = stores.map((store) => store.blobs);
  writeResults(isAged ? 'images-soak-aged' : 'images-soak', {
    hosts: HOSTS,
    minutes: MINUTES,
    quota: QUOTA,
    done: churn.done,
    failed,
    times,
    ...results,
    records,
    grown,
    atEnd: { blobs, wrong, verified },
    samples,
  });
  table('the worst host, MiB', results);
  table('the worst host', { records });
  for (const [thread, holders] of Object.entries(grown)) table(`${thread} thread, KiB`, holders);
  table('ms', times);
  table('at the end', {
    failed: { count: failed.length },
    blobs: { count: blobs.reduce((sum, count) => sum + count, 0), wrong: wrong.length },
  });
} finally {
  await cluster.down();
}
