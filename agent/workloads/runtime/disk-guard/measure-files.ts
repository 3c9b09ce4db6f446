import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdir, readFile } from 'node:fs/promises';
import { createInterface } from 'node:readline';
import type { DiskUnit } from '../core/disk-pressure.ts';

/** With the containerd image store, layers are here instead of in Docker's directory. */
export const CONTAINERD_ROOT = '/var/lib/containerd';
const TIMEOUT_MS = 5 * 60_000;
const PATHS_PER_RUN = 2_000;
const BLOCK_BYTES = 512;
/** Limit on the deleted files that are remembered, so that each counts once although several processes have it open. */
const SEEN_MAX = 100_000;

/** Returns the allocated bytes or the inodes of each directory tree. It follows no links and enters no mounts. `sizes` keeps the finished ones after an abort. */
export async function sizesOf(
  paths: readonly string[],
  unit: DiskUnit,
  signal: AbortSignal,
  sizes = new Map<string, number>(),
) {
  const options = ['-sx', unit === 'bytes' ? '--block-size=1' : '--inodes'];
  for (const some of batchesOf(paths)) {
    await readLines('du', [...options, ...some], signal, (line) => {
      const [size, path = ''] = line.split('\t');
      sizes.set(path, Number(size));
    });
  }
  return sizes;
}

/** Adds up the deleted files that processes have open, by pid and device. */
export async function deletedFilesOf(pids: readonly string[], signal: AbortSignal) {
  const totals = new Map<string, { device: number; bytes: number; inodes: number }[]>();
  const seen = new Set<string>();
  const search = ['-maxdepth', '1', '-lname', '* (deleted)', '-exec', 'stat', '-Lc', '%h %d %i %b %n', '{}', '+'];
  for (const some of batchesOf(pids.map((pid) => `/proc/${pid}/fd`))) {
    await readLines('find', [...some, ...search], signal, (line) => {
      const [, device, inode, blocks, pid] = /^0 (\d+) (\d+) (\d+) \/proc\/(\d+)/.exec(line) ?? [];
      if (pid === undefined || seen.has(`${device} ${inode}`)) return;
      if (seen.size < SEEN_MAX) seen.add(`${device} ${inode}`);
      const own = totals.get(pid) ?? [];
      const total = own.find((each) => each.device === Number(device)) ?? {
        device: Number(device),
        bytes: 0,
        inodes: 0,
      };
      if (total.inodes === 0) totals.set(pid, [...own, total]);
      total.bytes += Number(blocks) * BLOCK_BYTES;
      total.inodes += 1;
    });
  }
  return totals;
}

/** Lists the processes in the cgroup of a process, under cgroup v1 or v2. */
export async function pidsBeside(pid: number): Promise<string[]> {
  const [, controller, path] = /^\d+:(pids|):(\/.+)$/m.exec(await read(`/proc/${pid}/cgroup`)) ?? [];
  if (path === undefined) return [];
  return (await read(`/sys/fs/cgroup/${controller}${path}/cgroup.procs`)).match(/\d+/g) ?? [];
}

/** Returns the writable layer of a running process whose root is an overlay. */
export const upperDirectoryOf = async (pid: number): Promise<string | undefined> =>
  /^(?:\S+ ){4}\/ .* - overlay .*,upperdir=(\/[^,\s\\]+),/m.exec(await read(`/proc/${pid}/mountinfo`))?.[1];

/** Returns a directory on the file system that has Docker's layers. */
export async function layersDirectoryOf(dataRoot: string): Promise<string> {
  for (const path of [`${dataRoot}/overlay2`, `${CONTAINERD_ROOT}/io.containerd.snapshotter.v1.overlayfs/snapshots/`])
    if ((await readdir(path).catch(() => [])).length > 0) return path;
  return dataRoot;
}

export const nfsMountPoints = async (): Promise<string[]> =>
  (await read('/proc/self/mounts')).match(/\S+(?= nfs4? )/g) ?? [];

const read = (path: string): Promise<string> => readFile(path, 'utf8').catch(() => '');

function* batchesOf(paths: readonly string[]): Iterable<readonly string[]> {
  for (let at = 0; at < paths.length; at += PATHS_PER_RUN) yield paths.slice(at, at + PATHS_PER_RUN);
}

/** Accepts exit status 1, because files and processes vanish during the walk. */
async function readLines(program: string, args: string[], signal: AbortSignal, onLine: (line: string) => void) {
  const child = spawn(program, args, { stdio: ['ignore', 'pipe', 'ignore'], signal, timeout: TIMEOUT_MS });
  createInterface(child.stdout).on('line', onLine);
  const [status, killedBy] = await once(child, 'close');
  if (status !== 0 && status !== 1) throw new Error(`${program} ended with ${status ?? killedBy}`);
}
