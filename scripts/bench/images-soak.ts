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
import { dockerFigures, type Figures, folderFigures, overTime, processFigures, secondHalf } from './lib/soak/usage.ts';
import { Workload } from './lib/soak/workload.ts';

/**
 * Runs pushes, pulls, deletes, garbage collection, deploys, jobs, backups and visitors for a long time. `secondHalf` has the growth of
 * all Shoal processes and of Docker's objects, and `foldersKiB` the size of each folder of the data directory over time. Samples are
 * taken between rounds of work, so that they are comparable. Every stored blob should match its digest.
 *
 * `grown` compares heap snapshots of the last host at half time and at the end:
 * growth outside the catalog and compiled code suggests a leak. A snapshot inflates memory use, so that host's processes are not sampled.
 */
const HOSTS = 3;
const MINUTES = Number(process.env.BENCH_MINUTES ?? (isQuick ? 2 : 30));
/** A round takes longer if its deploy, job and backup do. */
const ROUND_MS = isQuick ? 5_000 : 20_000;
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
  readonly processes: Figures;
  readonly docker: Figures;
  readonly foldersKiB: Figures;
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
    processes: processFigures(cluster, undisturbed),
    docker: await dockerFigures(cluster),
    foldersKiB: await folderFigures(cluster),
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

/** Runs a round of the workload, and turns of the churn until that has ended. */
async function runRound(churn: Churn, workload: Workload, onError: (error: unknown) => void): Promise<void> {
  let isOver = false;
  const working = Promise.all([workload.round().catch(onError), delay(ROUND_MS)]).then(() => {
    isOver = true;
  });
  while (!isOver) await Promise.all([churn.turn().catch(onError), Promise.race([delay(TURN_MS), working])]);
}

async function soak(cluster: RealCluster, churn: Churn, workload: Workload) {
  const startMs = performance.now();
  const elapsedS = () => round((performance.now() - startMs) / 1_000);
  const samples = [await takeSample(cluster, 0)];
  const failed: Failed[] = [];
  const onError = (error: unknown) => {
    failed.push({ atS: elapsedS(), message: String(error) });
    console.error(failed.at(-1));
  };
  let half: string | undefined;
  using _visitors = workload.startVisitors();
  while (elapsedS() < MINUTES * 60 && failed.length < FAILED_MAX) {
    if (elapsedS() >= (MINUTES * 60) / 2) half ??= await takeHeaps(cluster, 'half');
    await runRound(churn, workload, onError);
    await collect(cluster.host(1), GRACE_MS).catch(onError);
    await takeSample(cluster, elapsedS()).then((sample) => samples.push(sample), onError);
    console.error('soak', JSON.stringify(samples.at(-1)), JSON.stringify({ ...churn.done, ...workload.done }));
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
  const workload = new Workload(cluster);
  await workload.setUp();
  const { samples, failed, grown } = await soak(cluster, churn, workload);
  const done = { ...churn.done, ...workload.done };
  const growth = {
    processes: secondHalf(samples.map(({ processes }) => processes)),
    docker: secondHalf(samples.map(({ docker }) => docker)),
  };
  const foldersKiB = overTime(
    samples.map((sample) => sample.foldersKiB),
    (samples.at(-1)?.atS ?? 0) / 60,
  );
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
    done,
    failed,
    secondHalf: growth,
    foldersKiB,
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
  table('done', { count: done });
  table(`second half, Shoal on ${HOSTS - 1} hosts`, growth.processes);
  table('second half, Docker on all hosts', growth.docker);
  table('data directory, KiB', foldersKiB);
  table('at the end', {
    failed: { count: failed.length },
    blobs: { count: blobs.reduce((sum, count) => sum + count, 0), wrong: wrong.length },
  });
} finally {
  await cluster.down();
}
