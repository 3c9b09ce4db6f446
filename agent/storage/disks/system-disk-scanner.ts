import { readdir, readFile, realpath, statfs } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { ShoalError } from '../../../protocol/errors.ts';
import type { DockerEngine } from '../../foundation/docker/dockerode/docker-engine.ts';
import { deadlineAfter } from '../../foundation/lib/deadline-after.ts';
import { layersDirectoryOf, sizesOf } from '../../workloads/runtime/disk-guard/measure-files.ts';
import type { DiskScan, Measured } from './core/disk-scan.ts';
import type { DiskScanner } from './disk-scanner.ts';

const UNMEASURED_LISTED_MAX = 16;

interface Mount {
  readonly device: string;
  readonly point: string;
}

/** Measures with `du`, and asks Docker only for what its directories do not show: which layer belongs to what. */
export class SystemDiskScanner implements DiskScanner {
  readonly #engine: Pick<DockerEngine, 'dataRoot' | 'diskUsage'>;
  readonly #dataDirectory: string;
  /** The last answer also serves while Docker is down, as it may be on a full disk. */
  #dataRoot: string | undefined;

  constructor(engine: Pick<DockerEngine, 'dataRoot' | 'diskUsage'>, dataDirectory: string) {
    this.#engine = engine;
    this.#dataDirectory = dataDirectory;
  }

  async scan(timeoutMs: number): Promise<DiskScan> {
    const signal = deadlineAfter(timeoutMs);
    const usage = this.#engine.diskUsage(timeoutMs, signal).catch(ifDockerFails);
    this.#dataRoot = (await this.#engine.dataRoot(signal).catch(ifDockerFails)) ?? this.#dataRoot;
    const root = this.#dataRoot && (await realpath(this.#dataRoot).catch(() => undefined));
    const data = await realpath(this.#dataDirectory);
    const mounts = await readMounts();
    const unmeasured: string[] = [];
    /** One directory on each file system, by its mount point. */
    const disks = new Map<string, string>();
    const diskOf = (path: string): string => {
      const disk = mountPointOf(mounts, path);
      if (!disks.has(disk)) disks.set(disk, path);
      return disk;
    };
    const measure = async (parent: string, isWanted = (_path: string) => true): Promise<Measured[]> => {
      const entries = await readdir(parent, { withFileTypes: true }).catch(() => void unmeasured.push(parent));
      if (entries === undefined) return [];
      diskOf(parent);
      const paths = entries.flatMap((entry) => (entry.isDirectory() ? join(parent, entry.name) : [])).filter(isWanted);
      const sizes = new Map<string, number>();
      // What is missing afterwards is reported.
      await sizesOf(paths, 'bytes', signal, sizes).catch(() => undefined);
      const late = paths.filter((path) => !sizes.has(path));
      unmeasured.push(...(late.length > UNMEASURED_LISTED_MAX ? [parent] : late));
      return [...sizes].map(([path, sizeBytes]) => ({ disk: diskOf(path), name: path, sizeBytes }));
    };
    const byName = (all: Measured[]) => all.map((each) => ({ ...each, name: basename(each.name) }));
    // Even `stat` hangs on a volume whose NFS server is down.
    const isLocal = (volume: string) => !mounts.some(({ point }) => point.startsWith(`${volume}/`));
    const [folders, volumes, logs, engine] = await Promise.all([
      measure(data),
      root ? measure(join(root, 'volumes'), isLocal).then(byName) : [],
      root ? measure(join(root, 'containers')).then(byName) : [],
      usage,
    ]);
    const layers = root && engine && { ...engine, disk: diskOf(await realpath(await layersDirectoryOf(root))) };
    if (!layers) unmeasured.push('docker system df');
    const fileSystems = await Promise.all(
      [...disks].sort().map(async ([path, directory]) => {
        const { blocks, bfree, bavail, bsize } = await statfs(directory);
        return { path, totalBytes: blocks * bsize, usedBytes: (blocks - bfree) * bsize, freeBytes: bavail * bsize };
      }),
    );
    return { fileSystems, folders, volumes, logs, unmeasured, ...(layers && { engine: layers }) };
  }
}

function ifDockerFails(error: unknown): undefined {
  if (!(error instanceof ShoalError)) throw error;
}

/** Reads proc_pid_mountinfo(5). Unlike `stat`, it gives all subvolumes of a Btrfs file system the same device. */
async function readMounts(): Promise<Mount[]> {
  const lines = (await readFile('/proc/self/mountinfo', 'utf8')).trim().split('\n');
  return lines.map((line) => {
    const [, , device = '', , point = ''] = line.split(' ');
    return { device, point: point.replace(/\\(\d{3})/g, (_, octal) => String.fromCharCode(Number.parseInt(octal, 8))) };
  });
}

/** Returns the shortest mount point of a path's file system, so that its bind mounts count as one disk. */
function mountPointOf(mounts: readonly Mount[], path: string): string {
  const byLength = mounts.toSorted((a, b) => a.point.length - b.point.length);
  const own = byLength.findLast(({ point }) => point === '/' || `${path}/`.startsWith(`${point}/`));
  return byLength.find(({ device }) => device === own?.device)?.point ?? '/';
}
