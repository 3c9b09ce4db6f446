import { setTimeout as delay } from 'node:timers/promises';
import type { RealHost } from '../../../test/framework/real-host.ts';
import { agentPid, cpuMs, linkBytes, memoryOf } from './agent-process.ts';
import { median, round, waitForIdle } from './results.ts';

const MiB = 1024 ** 2;

/**
 * Measures the idle cost of one process per host, as the median over the hosts. The byte rate covers all traffic on the host's
 * link in both directions, including encryption and TCP overhead.
 */
export async function measureIdle(
  hosts: readonly RealHost[],
  seconds: number,
  pidOf: (host: RealHost) => number = agentPid,
) {
  await waitForIdle();
  const before = hosts.map(pidOf).map((pid) => ({ pid, cpuMs: cpuMs(pid), bytes: linkBytes(pid) }));
  const startMs = performance.now();
  await delay(seconds * 1_000);
  const passedMs = performance.now() - startMs;
  const after = before.map(({ pid, cpuMs: cpuBeforeMs, bytes }) => ({
    cpuPercent: (100 * (cpuMs(pid) - cpuBeforeMs)) / passedMs,
    bytesPerSecond: (1_000 * (linkBytes(pid) - bytes)) / passedMs,
    ...memoryOf(pid),
  }));
  const summary = {
    seconds,
    cpuPercent: round(median(after.map((each) => each.cpuPercent)), 2),
    linkBytesPerSecond: round(median(after.map((each) => each.bytesPerSecond))),
    rssMiB: round(median(after.map((each) => each.rssBytes / MiB)), 1),
    pssMiB: round(median(after.map((each) => each.pssBytes / MiB)), 1),
    rssMiBMax: round(Math.max(...after.map((each) => each.rssBytes / MiB)), 1),
    cpuPercentMax: round(Math.max(...after.map((each) => each.cpuPercent)), 2),
  };
  return { summary, cpuPercents: after.map((each) => each.cpuPercent) };
}
