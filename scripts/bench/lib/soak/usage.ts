import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import type { RealCluster } from '../../../../test/framework/real-cluster.ts';
import type { RealHost } from '../../../../test/framework/real-host.ts';
import { bytesIn } from '../images/stored-blobs.ts';
import { median, round } from '../results.ts';

/** The cgroups that hold Shoal's own processes on a host of `scripts/cluster`. */
const UNITS = ['agent', 'network', 'wireguard', 'ingress'];
const CGROUPS = existsSync('/sys/fs/cgroup/cgroup.controllers') ? '/sys/fs/cgroup' : '/sys/fs/cgroup/freezer';
/** The middle and the end of a run are each the median of this share of the samples. */
const WINDOW_SHARE = 0.1;

/** Named measurements at one time. */
export type Figures = Readonly<Record<string, number>>;

function sum(all: readonly Figures[]): Figures {
  const total: Record<string, number> = {};
  for (const [name, value] of all.flatMap(Object.entries)) total[name] = round((total[name] ?? 0) + value, 1);
  return total;
}

/** `memoryMiB` leaves out mapped files, whose share depends on what else runs on this machine. */
function figuresOfProcess(unit: string, pid: string): Figures {
  try {
    const rollup = readFileSync(`/proc/${pid}/smaps_rollup`, 'utf8');
    const mibOf = (field: string) => Number(new RegExp(`^${field}: +(\\d+) kB`, 'm').exec(rollup)?.[1] ?? 0) / 1024;
    const memoryMiB = mibOf('Pss_Anon') + mibOf('Pss_Shmem') + mibOf('SwapPss');
    const descriptors = readdirSync(`/proc/${pid}/fd`).length;
    const threads = readdirSync(`/proc/${pid}/task`).length;
    const ofUnit = {
      [`${unit} memoryMiB`]: memoryMiB,
      [`${unit} descriptors`]: descriptors,
      [`${unit} threads`]: threads,
    };
    return { memoryMiB, descriptors, threads, processes: 1, ...ofUnit };
  } catch {
    // The process has ended since it was listed.
    return {};
  }
}

/** Adds up the memory, descriptors and threads of all Shoal processes on some hosts, and of each service. */
export function processFigures(cluster: RealCluster, hosts: readonly RealHost[]): Figures {
  const ofUnit = (host: RealHost, unit: string) => {
    const pids = readFileSync(join(CGROUPS, 'shoal-cluster', cluster.name, host.name, unit, 'cgroup.procs'), 'utf8');
    return (pids.match(/\d+/g) ?? []).map((pid) => figuresOfProcess(unit, pid));
  };
  return sum(hosts.flatMap((host) => UNITS.flatMap((unit) => ofUnit(host, unit))));
}

/** Counts the objects of all Docker engines together, because replicas and jobs move between them. */
export async function dockerFigures({ hosts }: RealCluster): Promise<Figures> {
  const ofHost = async ({ docker }: RealHost) => ({
    containers: (await docker.listContainers({ all: true })).length,
    volumes: (await docker.listVolumes()).Volumes?.length ?? 0,
    networks: (await docker.listNetworks()).length,
    images: (await docker.listImages({ all: true })).length,
  });
  return sum(await Promise.all(hosts.map(ofHost)));
}

/** Returns the KiB in each folder of the data directory, on the host that has the most in it. */
export async function folderFigures(cluster: RealCluster): Promise<Figures> {
  const largest: Record<string, number> = {};
  for (const dataDir of cluster.hosts.map((host) => cluster.dataDirOf(host)))
    for (const { name } of (await readdir(dataDir, { withFileTypes: true })).filter((each) => each.isDirectory()))
      largest[name] = Math.max(largest[name] ?? 0, round((await bytesIn(join(dataDir, name))) / 1024));
  return largest;
}

const namesIn = (samples: readonly Figures[]): string[] => [...new Set(samples.flatMap(Object.keys))];

/** Returns the values of one figure in the window that ends at a share of the run. */
function windowOf(samples: readonly Figures[], name: string, endShare: number): number[] {
  const end = Math.max(1, Math.round(samples.length * endShare));
  const count = Math.max(1, Math.round(samples.length * WINDOW_SHARE));
  return samples.slice(Math.max(0, end - count), end).map((sample) => sample[name] ?? 0);
}

/** Compares the end of a run with its middle. `leastGrowth` compares the lowest values, which work in progress does not raise. */
export function secondHalf(samples: readonly Figures[]) {
  const rowOf = (name: string) => {
    const [before, after] = [windowOf(samples, name, 0.5), windowOf(samples, name, 1)];
    const [middle, end] = [round(median(before), 1), round(median(after), 1)];
    const percent = middle === 0 ? '-' : round((100 * (end - middle)) / middle, 1);
    const leastGrowth = round(Math.min(...after) - Math.min(...before), 1);
    return { middle, end, growth: round(end - middle, 1), percent, leastGrowth };
  };
  return Object.fromEntries(namesIn(samples).map((name) => [name, rowOf(name)]));
}

/** Returns each figure at the end of each sixth of a run. */
export function overTime(samples: readonly Figures[], minutes: number) {
  const shares = [1, 2, 3, 4, 5, 6].map((sixths) => sixths / 6);
  const rowOf = (name: string) =>
    Object.fromEntries(
      shares.map((share) => [`${round(share * minutes, 1)} min`, round(median(windowOf(samples, name, share)))]),
    );
  return Object.fromEntries(namesIn(samples).map((name) => [name, rowOf(name)]));
}
