import type { DiskUnit } from '../core/disk-pressure.ts';

type Amounts = Readonly<Record<DiskUnit, number>>;

/** What a disk can hold: Docker's images and build cache, its volumes, or the agent's data directory. */
export type DiskArea = 'engine' | 'volumes' | 'agent';

/** A file system to which containers can write. A total is 0 if there is no such limit, as for the inodes of Btrfs. */
export interface Disk {
  readonly device: number;
  readonly path: string;
  readonly areas: readonly DiskArea[];
  readonly total: Amounts;
  readonly free: Amounts;
}

/** The space that one part of a container takes. */
export interface DiskUse extends Amounts {
  readonly device: number;
  readonly kind: 'layer' | 'logs' | 'scratch' | 'deleted' | 'copy';
  /** The name in `MountFiles` of a writable file's copy. */
  readonly copy?: string;
}

/** Measures the host's disks, and what containers hold on them. */
export interface DiskMeter {
  /** Reads the free space, which is cheap. @param dataRoot Docker's data directory */
  disks(dataRoot: string): Promise<readonly Disk[]>;
  /** Walks the files of containers, given by Docker name, outside named volumes and bind mounts. The result omits those that could not be measured. */
  measure(names: readonly string[], signal: AbortSignal): Promise<ReadonlyMap<string, readonly DiskUse[]>>;
  /** Walks the named volumes on one device to which containers can write. Returns their bytes by path. */
  measureVolumes(names: readonly string[], device: number, signal: AbortSignal): Promise<ReadonlyMap<string, number>>;
}
