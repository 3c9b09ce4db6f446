import { pieceBytesOf, pieceCountOf } from '../../agent/images/blobs/core/pieces.ts';
import { boundMs, fluidBoundMs } from '../../test/sim/images/registry/bound.ts';
import { type HostPlan, SwarmWorld } from '../../test/sim/images/registry/swarm-world.ts';
import { isQuick, median, round, runs, writeResults } from './lib/results.ts';

/**
 * Runs the real swarm cores on simulated 100 Mbit/s links, in virtual time. N hosts request a blob at once. Measures the time
 * compared with the fluid bound, the upstream traffic and the message count, for several blob sizes and several piece sizes.
 */
const HOSTS = [1, 2, 4, 8, 16, 32, 64, 128, 256, 500] as const;
const MiB = 1024 * 1024;
const SIZES_MIB = [4, 16, 64, 200, 1_024] as const;
/** Parameters of the comparison between piece sizes. */
const CUTS = { mebibytes: 200, piecesKiB: [256, 512, 1_024, 2_048, 4_096], hosts: [8, 64, 500] } as const;
/** 100 Mbit/s in bytes per millisecond. */
const RATE = 12_500;
const AT_MOST_MS = 3_600_000;

export interface SwarmSimResults {
  readonly hosts: number;
  readonly mebibytes: number;
  readonly pieceKiB: number;
  readonly pieces: number;
  /** Virtual time until the last host has the blob, as the median of the runs. */
  readonly lastMs: number;
  readonly medianHostMs: number;
  /** The time divided by the fluid bound, and by the bound for transfers of whole pieces. */
  readonly ofFluidBound: number;
  readonly ofBound: number;
  readonly originCopies: number;
  /** Share of the bytes received from peers that was not needed. */
  readonly wasted: number;
  readonly messagesPerHost: number;
}

function measureOnce(hosts: readonly HostPlan[], sizeBytes: number, originRate: number, seed: number) {
  const origin = 'docker.io/library/web';
  const world = new SwarmWorld({ seed, hosts, sizeBytes, originRate, origin, latencyMs: 2 });
  for (const host of world.hosts) host.want();
  const lastMs = world.runUntil(() => world.hosts.every(({ isWhole }) => isWhole), AT_MOST_MS);
  return {
    lastMs: lastMs ?? Number.POSITIVE_INFINITY,
    medianHostMs: median(world.hosts.map(({ wholeAtMs }) => wholeAtMs ?? Number.POSITIVE_INFINITY)),
    originCopies: world.originBytes / sizeBytes,
    wasted: world.wastedBytes / Math.max(1, world.peerBytes),
    messages: world.messages / hosts.length,
  };
}

/**
 * Runs all measurements for one host count and one blob size.
 *
 * @param scale factor applied to both the blob size and the link rates
 */
export function measure(count: number, mebibytes: number, scale = 1): SwarmSimResults {
  const rate = RATE * scale;
  const hosts = Array.from({ length: count }, () => ({ upRate: rate, downRate: rate }));
  const sizeBytes = mebibytes * MiB * scale;
  const all = Array.from({ length: runs(count > 100 ? 1 : 5) }, (_, index) =>
    measureOnce(hosts, sizeBytes, rate, 1 + index),
  );
  const lastMs = median(all.map((one) => one.lastMs));
  return {
    hosts: count,
    mebibytes,
    pieceKiB: pieceBytesOf(sizeBytes) / scale / 1_024,
    pieces: pieceCountOf(sizeBytes),
    lastMs: round(lastMs),
    medianHostMs: round(median(all.map((one) => one.medianHostMs))),
    ofFluidBound: round(lastMs / fluidBoundMs(sizeBytes, rate, hosts), 3),
    ofBound: round(lastMs / boundMs(sizeBytes, rate, hosts), 3),
    originCopies: round(Math.max(...all.map((one) => one.originCopies)), 3),
    wasted: round(Math.max(...all.map((one) => one.wasted)), 4),
    messagesPerHost: round(median(all.map((one) => one.messages))),
  };
}

/** Measures each combination of host count and blob size, and prints one JSON line for it. */
export function run(hosts: readonly number[] = HOSTS): readonly SwarmSimResults[] {
  const sizes = isQuick ? SIZES_MIB.slice(1, 3) : SIZES_MIB;
  return sizes.flatMap((mebibytes) =>
    hosts.map((count) => {
      const results = measure(count, mebibytes);
      console.log(JSON.stringify(results));
      return results;
    }),
  );
}

/**
 * Compares piece sizes for one blob. The piece size depends only on the blob size, so this scales the blob and the link rates
 * by the same factor, which changes the relative piece size and leaves the ideal transfer time the same.
 */
function runCuts(): readonly SwarmSimResults[] {
  const { mebibytes, piecesKiB, hosts } = CUTS;
  return (isQuick ? hosts.slice(0, 1) : hosts).flatMap((count) =>
    piecesKiB.map((pieceKiB) => {
      const results = measure(count, mebibytes, scaleFor(mebibytes * MiB, pieceKiB * 1_024));
      console.log(JSON.stringify(results));
      return results;
    }),
  );
}

function scaleFor(sizeBytes: number, pieceBytes: number): number {
  const scales = [1, 2, 4, 8, 16, 32].flatMap((scale) => [scale, 1 / scale]);
  const scale = scales.find((each) => pieceBytesOf(sizeBytes * each) === pieceBytes * each);
  if (scale === undefined) throw new Error(`no blob is cut into pieces like ${sizeBytes} bytes into ${pieceBytes}`);
  return scale;
}

if (import.meta.main) {
  const hosts = process.argv.slice(2).map(Number);
  writeResults('swarm-sim', { swarms: run(hosts.length > 0 ? hosts : undefined), cuts: runCuts() });
}
