import { execFile } from 'node:child_process';
import { availableParallelism } from 'node:os';
import { setTimeout as delay } from 'node:timers/promises';
import { promisify } from 'node:util';
import { type Image, imageBytes } from '../../../../test/framework/random-image.ts';
import { blobTraffic } from '../../../../test/framework/upstream.ts';
import { cpuMs, linkCounters } from '../agent-process.ts';
import { idleShare, median, round, stolenShare, waitForIdle } from '../results.ts';
import { boundsOf, type Links } from './bounds.ts';
import type { Contestant } from './contestant.ts';
import { type PullTimes, pullWithEngine } from './engine-pull.ts';
import type { Testbed } from './testbed.ts';

/** The parameters of a round. They are the same for every contestant. */
export interface Plan {
  readonly links: Links;
  readonly repository: string;
  readonly image: Image;
  /** Bytes of the image that the hosts do not have yet. */
  readonly newBytes: number;
  /** Delay between the pulls of consecutive hosts. 0 starts them all at once. */
  readonly apartMs: number;
}

/** Pulls the plan's image on all hosts. Times are in milliseconds since the first pull started. */
export async function playRound(testbed: Testbed, contestant: Contestant, plan: Plan) {
  const { hosts } = testbed.cluster;
  const reference = `${contestant.reference(testbed.upstream, plan.repository)}:1`;
  // All hosts share one disk, so unwritten data from the previous round would slow this one down.
  await promisify(execFile)('sync');
  await waitForIdle();
  const known = (await testbed.upstream.requests()).length;
  const before = testbed.pids.map(linkCounters);
  const originBefore = linkCounters(testbed.originPid);
  const agentsBeforeMs = agentsCpuMs(testbed);
  const idle = idleShare();
  const stolen = stolenShare();
  const pulls = await Promise.all(
    hosts.map(async (host, index) => {
      await delay(index * plan.apartMs);
      return pullWithEngine(host, reference);
    }),
  );
  const agentsMs = agentsCpuMs(testbed) - agentsBeforeMs;
  const idlePercent = round(idle() * 100);
  const stolenPercent = round(stolen() * 100);
  const hostTraffic = testbed.pids.map(linkCounters).map((after, index) => ({
    sentBytes: after.sentBytes - (before[index]?.sentBytes ?? 0),
    receivedBytes: after.receivedBytes - (before[index]?.receivedBytes ?? 0),
  }));
  const traffic = [...blobTraffic((await testbed.upstream.requests()).slice(known)).values()];
  const times = timesOf(pulls, plan);
  return {
    ...times,
    ...originOf(traffic, plan),
    originWireBytes: linkCounters(testbed.originPid).sentBytes - originBefore.sentBytes,
    ...spentOf(hostTraffic, plan.newBytes),
    agentsCpuMs: agentsMs,
    agentsOverBound: round(agentsMs / availableParallelism() / times.boundMs, 2),
    idlePercent,
    stolenPercent,
    hostTraffic,
    pulls: pulls.map(({ startedMs, downloadedMs, pulledMs }) => ({
      waitedMs: round(startedMs - startOf(pulls)),
      downloadMs: round(downloadedMs - startedMs),
      pullMs: round(pulledMs - startedMs),
    })),
  };
}

export type Round = Awaited<ReturnType<typeof playRound>>;

const agentsCpuMs = ({ agentPids }: Testbed): number => agentPids.reduce((sum, pid) => sum + cpuMs(pid), 0);

const startOf = (pulls: readonly PullTimes[]): number => Math.min(...pulls.map(({ startedMs }) => startedMs));

function timesOf(pulls: readonly PullTimes[], { newBytes, links, apartMs }: Plan) {
  const sinceStart = pulls.map(({ downloadedMs }) => downloadedMs - startOf(pulls));
  const lastBytesMs = Math.max(...sinceStart);
  const bounds = boundsOf(newBytes, links);
  // With staggered pulls, the bound assumes that the last host downloads everything after it starts. A tracker can beat that.
  const lastMbit = links.hostMbit.at(-1) ?? Number.NaN;
  const lateMs = (pulls.length - 1) * apartMs;
  const arrivedMs = lateMs + boundsOf(newBytes, { originMbit: links.originMbit, hostMbit: [lastMbit] }).fluidMs;
  const boundMs = apartMs > 0 ? Math.max(bounds.fluidMs, arrivedMs) : bounds.fluidMs;
  const shares = pulls.map((pull) => (pull.pulledMs - pull.downloadedMs) / (pull.pulledMs - pull.startedMs));
  return {
    lastBytesMs: round(lastBytesMs),
    firstBytesMs: round(Math.min(...sinceStart)),
    medianBytesMs: round(median(sinceStart)),
    lastPulledMs: round(Math.max(...pulls.map(({ pulledMs }) => pulledMs - startOf(pulls)))),
    medianPullMs: round(median(pulls.map(({ pulledMs, startedMs }) => pulledMs - startedMs))),
    extractPercent: round(median(shares) * 100),
    boundMs: round(boundMs),
    oneCopyBoundMs: round(bounds.oneCopyMs),
    overBound: round(lastBytesMs / boundMs, 3),
  };
}

function originOf(traffic: readonly { gets: number; bytes: number }[], { newBytes }: Plan) {
  return {
    originCopies: round(traffic.reduce((sum, { bytes }) => sum + bytes, 0) / newBytes, 3),
    /** The highest number of requests for any one blob. */
    originGetsOfOne: Math.max(0, ...traffic.map(({ gets }) => gets)),
    originBlobs: traffic.length,
  };
}

/** Summarizes the traffic on the hosts' links, which includes headers, acknowledgements and gossip. */
function spentOf(hostTraffic: readonly { sentBytes: number; receivedBytes: number }[], newBytes: number) {
  const sent = hostTraffic.map(({ sentBytes }) => sentBytes);
  const mean = sent.reduce((sum, bytes) => sum + bytes, 0) / sent.length;
  const received = hostTraffic.reduce((sum, { receivedBytes }) => sum + receivedBytes, 0);
  return {
    /** The minimum is 1. The excess is headers, control messages and duplicates. */
    receivedCopies: round(received / (hostTraffic.length * newBytes), 3),
    uploadMaxOverMean: round(Math.max(...sent) / mean, 2),
  };
}

/** Returns the bytes of `image` that a host still needs if it already has `known`. */
export function newBytesOf(image: Image, known: Image | undefined): number {
  const old = new Set(known?.layers.map(({ digest }) => digest));
  const shared = image.layers.filter(({ digest }) => old.has(digest)).reduce((sum, layer) => sum + layer.sizeBytes, 0);
  return imageBytes(image) - shared;
}
