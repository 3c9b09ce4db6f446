import { spawn } from 'node:child_process';
import { cpus } from 'node:os';
import { setTimeout as delay } from 'node:timers/promises';
import { rank } from '../../agent/foundation/mesh/core/rendezvous.ts';
import { rendezvousKey } from '../../agent/images/blobs/core/holders.ts';
import type { HostId } from '../../protocol/ids.ts';
import { type Blob, imageOf, randomLayer } from '../../test/framework/random-image.ts';
import { RealCluster } from '../../test/framework/real-cluster.ts';
import type { RealHost } from '../../test/framework/real-host.ts';
import { Upstream } from '../../test/framework/upstream.ts';
import { age, isAged } from './lib/aged-mesh.ts';
import { agentPid, cpuMs, waitUntilAllAlive } from './lib/agent-process.ts';
import { lagOf } from './lib/event-loop.ts';
import { peakRss } from './lib/images/peak.ts';
import { type Reading, readImage } from './lib/images/reader.ts';
import { Observer } from './lib/observer.ts';
import { isQuick, median, round, runs, spread, table, waitForIdle, writeResults } from './lib/results.ts';
import { writeSeenMs } from './lib/visibility.ts';

/**
 * Measures layer transfers without a bandwidth limit: throughput and CPU between two hosts, the effect on gossip latency,
 * and memory during many concurrent pulls.
 */
const RUNS = runs(5);
const MiB = 1024 ** 2;
const GiB = 1024 ** 3;
const LAYER_BYTES = (isQuick ? 128 : 512) * MiB;
const PULLS = 20;
const PULL_BYTES = (isQuick ? 4 : 20) * MiB;
const HOSTS = 3;
const WRITE_EVERY_MS = 50;
const REST_MS = 10_000;
const TARGETS = { rssMiBMax: 300 };

/** Measures how long writes take to reach all hosts while `work` runs. They go through h3, which is not part of the transfer. */
async function seenDuring(
  cluster: RealCluster,
  observers: readonly Observer[],
  name: string,
  work: Promise<unknown>,
): Promise<number[]> {
  const times: number[] = [];
  let isOver = false;
  const over = work.finally(() => {
    isOver = true;
  });
  over.catch(() => undefined); // its failure is thrown below
  for (let write = 0; !isOver; write++) {
    times.push(await writeSeenMs(cluster.host(3), observers, `${name}-${write}`));
    await delay(WRITE_EVERY_MS);
  }
  await over;
  return times;
}

/** Measures the same while unrelated programs keep all cores busy, as a baseline for CPU contention. */
async function seenOnBusyCores(cluster: RealCluster, observers: readonly Observer[]): Promise<number[]> {
  const programs = cpus().map(() => spawn('openssl', ['dgst', '-sha256', '/dev/zero'], { stdio: 'ignore' }));
  try {
    return await seenDuring(cluster, observers, 'busy', delay(REST_MS));
  } finally {
    for (const program of programs) program.kill();
  }
}

/** Finds a layer whose tracker is this host. The tracker downloads from the upstream, so it must not be the receiving host. */
async function layerOf(tracker: RealHost, run: number): Promise<Blob> {
  const { body } = await tracker.api<{ items: { id: HostId; name: string }[] }>('GET', '/v1/hosts');
  const ids = body.items.map(({ id }) => id);
  const own = body.items.find(({ name }) => name === tracker.name)?.id;
  for (let seed = 0; ; seed++) {
    const layer = randomLayer(`cost-${run}-${seed}`, LAYER_BYTES);
    if (rank(rendezvousKey(layer.digest), ids, 1)[0] === own) return layer;
  }
}

/**
 * Measures a transfer from h1, which has the image, to h2. It ends when h2 has verified the image and stored it on disk. The agents
 * also serve the writes and polls of `seenDuring`, so their CPU time is an upper bound.
 */
async function transfer(cluster: RealCluster, upstream: Upstream, observers: readonly Observer[], run: number) {
  const [sender, taker] = [agentPid(cluster.host(1)), agentPid(cluster.host(2))];
  const repository = `cost/r${run}`;
  await upstream.client.push(repository, '1', imageOf([await layerOf(cluster.host(1), run)]));
  const name = `${upstream.host}/${repository}`;
  const fetched = await readImage(sender, name, '1');
  await waitForIdle();
  await lagOf(cluster.host(2));
  const before = [sender, taker].map(cpuMs);
  const reading: Promise<Reading> = readImage(taker, name, '1');
  const gossipMs = await seenDuring(cluster, observers, `cost${run}`, reading);
  const { bytes, ms } = await reading;
  const [sendMs = Number.NaN, takeMs = Number.NaN] = [sender, taker].map((pid, end) => cpuMs(pid) - (before[end] ?? 0));
  return {
    fromOriginMBPerS: round(fetched.bytes / fetched.ms / 1_000, 1),
    betweenHostsMBPerS: round(bytes / ms / 1_000, 1),
    sendCpuSPerGiB: round((sendMs / 1_000 / bytes) * GiB, 2),
    takeCpuSPerGiB: round((takeMs / 1_000 / bytes) * GiB, 2),
    takerLagP99Ms: (await lagOf(cluster.host(2))).p99,
    gossipMs: gossipMs.map((time) => round(time)),
  };
}

/** Measures memory while one host pulls many images at once. */
async function manyPulls(cluster: RealCluster, upstream: Upstream) {
  const names = Array.from({ length: PULLS }, (_, index) => `many/r${index}`);
  for (const name of names) await upstream.client.push(name, '1', imageOf([randomLayer(name, PULL_BYTES)]));
  await waitForIdle();
  const pids = cluster.hosts.map(agentPid);
  const [puller = 0] = pids;
  const pulls = Promise.all(names.map((name) => readImage(puller, `${upstream.host}/${name}`, '1')));
  const { result, bytes } = await peakRss(pids, pulls);
  return {
    pulls: PULLS,
    layerBytes: PULL_BYTES,
    lastMs: round(Math.max(...result.map(({ ms }) => ms))),
    pullerRssMiB: round((bytes[0] ?? Number.NaN) / MiB),
    rssMiBMax: round(Math.max(...bytes) / MiB),
  };
}

const cluster = await RealCluster.up({ purpose: 'z', hosts: HOSTS });
try {
  await using upstream = await Upstream.start(cluster);
  if (isAged) await age(cluster);
  await waitUntilAllAlive(cluster.hosts);
  await upstream.introduceTo(cluster.host(1));
  const observers = await Observer.all(cluster.hosts);
  const many = await manyPulls(cluster, upstream);
  await waitForIdle();
  const restMs = await seenDuring(cluster, observers, 'rest', delay(REST_MS));
  const busyMs = await seenOnBusyCores(cluster, observers);
  const all: Awaited<ReturnType<typeof transfer>>[] = [];
  for (let run = 0; run < RUNS; run++) {
    all.push(await transfer(cluster, upstream, observers, run));
    console.error(`run ${run + 1} of ${RUNS}: ${all.at(-1)?.betweenHostsMBPerS} MB/s`);
  }
  for (const observer of observers) observer.close();
  const middleOf = (of: (each: (typeof all)[number]) => number) => round(median(all.map(of)), 2);
  const middle = {
    fromOriginMBPerS: middleOf((each) => each.fromOriginMBPerS),
    betweenHostsMBPerS: middleOf((each) => each.betweenHostsMBPerS),
    sendCpuSPerGiB: middleOf((each) => each.sendCpuSPerGiB),
    takeCpuSPerGiB: middleOf((each) => each.takeCpuSPerGiB),
    takerLagP99Ms: middleOf((each) => each.takerLagP99Ms),
  };
  const gossipMs = {
    idle: spread(restMs),
    onBusyCores: spread(busyMs),
    duringTransfer: spread(all.flatMap((each) => each.gossipMs)),
  };
  writeResults(isAged ? 'images-cost-aged' : 'images-cost', {
    hosts: HOSTS,
    layerBytes: LAYER_BYTES,
    runs: RUNS,
    targets: TARGETS,
    medians: middle,
    gossipMs,
    manyPulls: many,
    all,
  });
  table('between two hosts', { [`median of ${RUNS}`]: middle });
  table('a write is seen by all, ms', gossipMs);
  table(`${PULLS} pulls at once`, { measured: many, target: TARGETS });
} finally {
  await cluster.down();
}
