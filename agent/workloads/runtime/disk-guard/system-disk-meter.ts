import { stat, statfs } from 'node:fs/promises';
import { basename, dirname, resolve } from 'node:path';
import { ShoalError } from '../../../../protocol/errors.ts';
import type { DockerEngine } from '../../../foundation/docker/dockerode/docker-engine.ts';
import type { Disk, DiskArea, DiskMeter, DiskUse } from './disk-meter.ts';
import {
  CONTAINERD_ROOT,
  deletedFilesOf,
  layersDirectoryOf,
  nfsMountPoints,
  pidsBeside,
  sizesOf,
  upperDirectoryOf,
} from './measure-files.ts';

/** Where one container's data is. */
interface Located {
  /** `bytes` is set if Docker has measured the part. `path` then only gives its file system. */
  readonly parts: readonly (Pick<DiskUse, 'kind' | 'copy'> & { readonly path: string; readonly bytes?: number })[];
  readonly pid: number;
  readonly pids: readonly string[];
}

/** Measures with `du`, because Docker's own sizes count the holes of sparse files, and leave out inodes and preallocated blocks. */
export class SystemDiskMeter implements DiskMeter {
  readonly #engine: Pick<DockerEngine, 'storageOf'>;
  readonly #dataDirectory: string;
  readonly #copiesDirectory: string;
  /** One path on each file system, by device. */
  #watched = new Map<number, Pick<Disk, 'path' | 'areas'>>();
  #dataRoot = '';

  constructor(engine: Pick<DockerEngine, 'storageOf'>, dataDirectory: string, copiesDirectory: string) {
    this.#engine = engine;
    this.#dataDirectory = dataDirectory;
    this.#copiesDirectory = resolve(copiesDirectory);
  }

  async disks(dataRoot: string): Promise<readonly Disk[]> {
    if (dataRoot !== this.#dataRoot) {
      this.#dataRoot = dataRoot;
      this.#watched = new Map();
      const places: (readonly [string, DiskArea])[] = [
        [await layersDirectoryOf(dataRoot), 'engine'],
        [this.#dataDirectory, 'agent'],
        [`${dataRoot}/volumes`, 'volumes'],
      ];
      for (const path of [CONTAINERD_ROOT, ...places.map(([path]) => path), dataRoot]) {
        const device = await deviceOf(path);
        if (device === undefined) continue;
        const areas = places.flatMap(([place, area]) => (place === path ? area : []));
        this.#watched.set(device, {
          path,
          areas: [...new Set([...(this.#watched.get(device)?.areas ?? []), ...areas])],
        });
      }
    }
    const disks: Disk[] = [];
    for (const [device, { path, areas }] of this.#watched) {
      const { blocks, bavail, bsize, files, ffree } = await statfs(path);
      const total = { bytes: blocks * bsize, inodes: files };
      disks.push({ device, path, areas, total, free: { bytes: bavail * bsize, inodes: ffree } });
    }
    return disks;
  }

  async measure(names: readonly string[], signal: AbortSignal): Promise<ReadonlyMap<string, readonly DiskUse[]>> {
    const located = new Map<string, Located>();
    for (const name of names) {
      try {
        located.set(name, await this.#locate(name, signal));
      } catch (error) {
        // One damaged container must not hide the others.
        if (!(error instanceof ShoalError)) throw error;
      }
    }
    const all = [...located.values()];
    const paths = all.flatMap(({ parts }) => parts.flatMap(({ path, bytes }) => (bytes === undefined ? path : [])));
    const allPids = all.flatMap(({ pids }) => pids);
    const [sizes, counts, deleted] = await Promise.all([
      sizesOf(paths, 'bytes', signal),
      sizesOf(paths, 'inodes', signal),
      deletedFilesOf(allPids, signal),
    ]);
    const measured = new Map<string, DiskUse[]>();
    for (const [name, { parts, pid, pids }] of located) {
      const uses: DiskUse[] = [];
      for (const { path, bytes = sizes.get(path) ?? 0, ...part } of parts) {
        const device = await deviceOf(path);
        if (device !== undefined) uses.push({ ...part, device, bytes, inodes: counts.get(path) ?? 0 });
      }
      // The root file system has a device number of its own, but takes its space where the layer is.
      const root = await deviceOf(`/proc/${pid}/root`);
      const layer = uses.find(({ kind }) => kind === 'layer')?.device;
      for (const { device, ...amounts } of pids.flatMap((each) => deleted.get(each) ?? []))
        uses.push({ kind: 'deleted', device: device === root ? (layer ?? device) : device, ...amounts });
      measured.set(name, uses);
    }
    return measured;
  }

  async measureVolumes(
    names: readonly string[],
    device: number,
    signal: AbortSignal,
  ): Promise<ReadonlyMap<string, number>> {
    const remote = await nfsMountPoints();
    const paths = new Set<string>();
    for (const name of names) {
      for (const path of (await this.#engine.storageOf(name, false, signal))?.namedVolumes ?? []) {
        // Even `stat` hangs while an NFS server is down.
        if (!remote.some((point) => `${path}/`.startsWith(`${point}/`)) && (await deviceOf(path)) === device)
          paths.add(path);
      }
    }
    return sizesOf([...paths], 'bytes', signal);
  }

  async #locate(name: string, signal: AbortSignal): Promise<Located> {
    const storage = await this.#engine.storageOf(name, false, signal);
    if (storage === undefined) return { parts: [], pid: 0, pids: [] };
    const { pid, engineId, anonymousVolumes, writableBinds } = storage;
    const upper = storage.upperDirectory ?? (await upperDirectoryOf(pid));
    const layer =
      upper === undefined
        ? { path: this.#dataRoot, bytes: (await this.#engine.storageOf(name, true, signal))?.layerBytes ?? 0 }
        : { path: upper };
    const copies = writableBinds.filter((path) => dirname(path) === this.#copiesDirectory);
    const parts: Located['parts'] = [
      { kind: 'layer', ...layer },
      // It also has /etc/hosts and /etc/hostname, to which the container can write.
      { kind: 'logs', path: `${this.#dataRoot}/containers/${engineId}` },
      ...anonymousVolumes.map((path) => ({ kind: 'scratch' as const, path })),
      ...copies.map((path) => ({ kind: 'copy' as const, path, copy: basename(path) })),
    ];
    return { parts, pid, pids: await pidsBeside(pid) };
  }
}

const deviceOf = async (path: string): Promise<number | undefined> => (await stat(path).catch(() => undefined))?.dev;
