import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { UsageCounters, UsageMeter } from '../usage-meter.ts';
import {
  blkioBytes,
  busyTicks,
  cgroupDirectories,
  diskBytes,
  ioStatBytes,
  keyed,
  networkBytes,
  numberOf,
} from './usage-files.ts';

const CGROUPS = '/sys/fs/cgroup';
const INTERFACES = '/sys/class/net';
const MICROS_PER_TICK = 10_000;
const NANOS_PER_MICRO = 1_000;
const KiB = 1024;

/** Creates a meter that reads /proc and cgroup files directly. Querying Docker would cost it a millisecond per container. */
export const createUsageMeter = (): UsageMeter => ({ host, container });

async function host(): Promise<UsageCounters> {
  const memory = read('/proc/meminfo');
  return {
    cpuMicros: busyTicks(read('/proc/stat')) * MICROS_PER_TICK,
    memoryUsedBytes: Math.max(0, keyed(memory, 'MemTotal') - keyed(memory, 'MemAvailable')) * KiB,
    ...networkBytes(read('/proc/net/dev'), externalInterfaces()),
    ...diskBytes(read('/proc/diskstats')),
  };
}

/** Returns a filter for external interfaces. Bridges and veth pairs are excluded, because they would count the same traffic again. */
function externalInterfaces(): (name: string) => boolean {
  const devices = new Set(readdirSync(INTERFACES).filter((name) => existsSync(`${INTERFACES}/${name}/device`)));
  return (name) => (devices.size === 0 ? !/^(lo$|docker|br-|veth)/.test(name) : devices.has(name));
}

async function container(pid: number): Promise<UsageCounters | undefined> {
  await nextTurn(); // Yield, so that reading many containers does not block the event loop.
  const cgroups = read(`/proc/${pid}/cgroup`);
  if (cgroups === '') return undefined;
  const directories = cgroupDirectories(cgroups);
  const unified = directories.get('');
  const isUnified = !directories.has('memory') && unified !== undefined;
  const usage = isUnified ? fromUnified(`${CGROUPS}${unified}`) : fromControllers(directories);
  const pids = `${CGROUPS}/${directories.get('pids') ?? unified}/pids`;
  const reachedPidsLimit = keyed(read(`${pids}.events`), 'max') > 0 ? numberOf(read(`${pids}.max`)) : undefined;
  return { ...usage, ...networkBytes(read(`/proc/${pid}/net/dev`)), reachedPidsLimit };
}

type CgroupUsage = Omit<UsageCounters, 'receivedBytes' | 'sentBytes'>;

/** Reads cgroup v1, which has one hierarchy per controller. */
function fromControllers(directories: ReadonlyMap<string, string>): CgroupUsage {
  const file = (controller: string, name: string) => read(`${CGROUPS}/${directories.get(controller)}/${name}`);
  const inactive = keyed(file('memory', 'memory.stat'), 'total_inactive_file');
  return {
    cpuMicros: numberOf(file('cpuacct', 'cpuacct.usage')) / NANOS_PER_MICRO,
    memoryUsedBytes: Math.max(0, numberOf(file('memory', 'memory.usage_in_bytes')) - inactive),
    ...blkioBytes(file('blkio', 'blkio.throttle.io_service_bytes')),
  };
}

/** Reads cgroup v2, which has one unified hierarchy. */
function fromUnified(directory: string): CgroupUsage {
  const file = (name: string) => read(`${directory}/${name}`);
  return {
    cpuMicros: keyed(file('cpu.stat'), 'usage_usec'),
    memoryUsedBytes: Math.max(0, numberOf(file('memory.current')) - keyed(file('memory.stat'), 'inactive_file')),
    ...ioStatBytes(file('io.stat')),
  };
}

/** Returns a file's content, or '' if it cannot be read. These files are in memory, so a synchronous read is cheaper than the thread pool. */
function read(path: string): string {
  try {
    return readFileSync(path, 'latin1');
  } catch {
    return '';
  }
}
