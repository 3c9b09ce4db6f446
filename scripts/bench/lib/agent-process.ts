import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import type { RealHost } from '../../../test/framework/real-host.ts';
import { waitFor } from '../../../test/framework/wait.ts';
import { timeUntil } from './time-until.ts';

/** USER_HZ: the kernel counts a process' CPU time in hundredths of a second. */
const MS_PER_TICK = 10;
const ALIVE_MS = 1_000;

/** Returns the state directory of a host in `scripts/cluster`. Its file `agent` contains the agent's "PID STARTTIME". */
const stateOf = (host: RealHost): string =>
  dirname((host.docker.modem as unknown as { readonly socketPath: string }).socketPath);

/** Returns the pid of a host's agent or of one of its services, as seen from this machine. */
export const unitPid = (host: RealHost, unit: string): number =>
  Number.parseInt(readFileSync(join(stateOf(host), unit), 'utf8'), 10);

export const agentPid = (host: RealHost): number => unitPid(host, 'agent');

/** Returns a process and its descendants. */
export function processTree(pid: number): number[] {
  const children = readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').match(/\d+/g) ?? [];
  return [pid, ...children.map(Number).flatMap(processTree)];
}

/** Returns the CPU time that a process and its threads have used, in milliseconds. The resolution is 10 ms. */
export function cpuMs(pid: number): number {
  const fields = statOf(pid);
  return (Number(fields[11]) + Number(fields[12])) * MS_PER_TICK;
}

/** Returns the CPU time of a process and of all programs that it has started, whether they still run or not, in milliseconds. */
function treeCpuMs(pid: number): number {
  try {
    const children = readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').match(/\d+/g) ?? [];
    const ownMs = statOf(pid)
      .slice(11, 15)
      .reduce((sum, ticks) => sum + Number(ticks) * MS_PER_TICK, 0);
    return children.reduce((sum, child) => sum + treeCpuMs(Number(child)), ownMs);
  } catch {
    // It has just ended.
    return 0;
  }
}

/** Returns a function that tells how much CPU time Shoal's processes on all hosts have used since this call, in milliseconds. */
export function startCpuMeter(hosts: readonly RealHost[]) {
  const totalMs = (unit: string) => hosts.reduce((sum, host) => sum + treeCpuMs(unitPid(host, unit)), 0);
  const before = { agents: totalMs('agent'), network: totalMs('network') };
  return () => ({ agentsCpuMs: totalMs('agent') - before.agents, networkCpuMs: totalMs('network') - before.network });
}

/** Returns the fields of proc_pid_stat(5), starting at the third. The second is a name in parentheses and may contain anything. */
const statOf = (pid: number): readonly string[] =>
  readFileSync(`/proc/${pid}/stat`, 'utf8')
    .replace(/^.*\) /s, '')
    .split(' ');

/** The memory use of a process. */
export interface Memory {
  readonly rssBytes: number;
  /** Proportional set size: shared pages are divided among the processes that use them. */
  readonly pssBytes: number;
  /** Anonymous memory. Unlike file-backed pages, the kernel cannot reclaim it. */
  readonly ownBytes: number;
}

export function memoryOf(pid: number): Memory {
  const text = readFileSync(`/proc/${pid}/smaps_rollup`, 'utf8');
  const bytes = (name: string) => Number(new RegExp(`^${name}:\\s+(\\d+) kB`, 'm').exec(text)?.[1]) * 1024;
  return { rssBytes: bytes('Rss'), pssBytes: bytes('Pss'), ownBytes: bytes('Anonymous') };
}

/** Values from the agent's own metrics. */
export interface Contents {
  /** Heap used by the main thread, including uncollected garbage. */
  readonly heapBytes: number;
  /** Number of catalog records. Each uses memory, and many are kept for hours or days. */
  readonly records: number;
}

export async function contentsOf(host: RealHost): Promise<Contents> {
  const { body } = await host.api<string>('GET', '/metrics');
  const read = (name: string) => Number(new RegExp(`^\\S*${name}(?:\\{.*\\})? (\\S+)`, 'm').exec(body)?.[1]);
  return { heapBytes: read('nodejs_heap_size_used_bytes'), records: read('shoal_catalog_records') };
}

const PAGE_BYTES = 4_096;

/** Returns the RSS of a process. It is cheaper than `memoryOf`, which walks all pages, so it is safe to call during a timed step. */
export const rssBytesOf = (pid: number): number =>
  Number(readFileSync(`/proc/${pid}/statm`, 'utf8').split(' ')[1]) * PAGE_BYTES;

/** Returns the byte counters of the network link of the host that a process runs on. */
export function linkCounters(pid: number): { readonly receivedBytes: number; readonly sentBytes: number } {
  const text = readFileSync(`/proc/${pid}/net/dev`, 'utf8');
  const [receivedBytes = 0, , , , , , , , sentBytes = 0] = (/eth0:(.*)/.exec(text)?.[1] ?? '')
    .trim()
    .split(/\s+/)
    .map(Number);
  return { receivedBytes, sentBytes };
}

/** Returns the bytes sent plus the bytes received. */
export function linkBytes(pid: number): number {
  const { receivedBytes, sentBytes } = linkCounters(pid);
  return receivedBytes + sentBytes;
}

/**
 * Starts the stopped agent of a host. Returns the milliseconds from the appearance of its process until it is live, and until it is
 * ready. Each poll starts a process that takes CPU time from the agent, so they are not frequent.
 */
export async function measureStart(host: RealHost): Promise<{ livezMs: number; readyzMs: number }> {
  const pidFile = join(stateOf(host), 'agent');
  const read = () => (existsSync(pidFile) ? readFileSync(pidFile, 'utf8') : '');
  const stopped = read();
  await host.tunnel(7420);
  const started = host.start('agent');
  while (read() === stopped || read() === '') await delay(2);
  const startMs = performance.now();
  const isOk = (path: string) =>
    host.api('GET', path).then(
      ({ status }) => status === 200,
      () => false,
    );
  const livezMs = await timeUntil(startMs, () => isOk('/livez'));
  const readyzMs = await timeUntil(startMs, () => isOk('/readyz'));
  await started;
  return { livezMs, readyzMs };
}

/** Waits until every host has seen all hosts as alive for one continuous second. */
export async function waitUntilAllAlive(hosts: readonly RealHost[]): Promise<void> {
  let sinceMs = Number.POSITIVE_INFINITY;
  await waitFor(
    'all hosts to be alive on every host',
    async () => {
      const views = await Promise.all(
        hosts.map((host) => host.api<{ items: { status: string }[] }>('GET', '/v1/hosts')),
      );
      const isWhole = views.every(
        ({ body: { items } }) => items.length === hosts.length && items.every(({ status }) => status === 'alive'),
      );
      const nowMs = performance.now();
      sinceMs = isWhole ? Math.min(sinceMs, nowMs) : Number.POSITIVE_INFINITY;
      return nowMs - sinceMs >= ALIVE_MS;
    },
    60_000,
  );
}
