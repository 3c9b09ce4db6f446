import { posix } from 'node:path';
import type Docker from 'dockerode';

/** Where on the host a container can write. */
export interface ContainerStorage {
  readonly engineId: string;
  /** 0 unless it is running. */
  readonly pid: number;
  /** Its writable layer. Only Docker's own overlay drivers report it. */
  readonly upperDirectory: string | undefined;
  /** The size of that layer, if it was requested. */
  readonly layerBytes: number | undefined;
  /** The directories of the volumes that Docker deletes with the container. */
  readonly anonymousVolumes: readonly string[];
  /** The directories of the named volumes, or of their subpaths, to which it can write. */
  readonly namedVolumes: readonly string[];
  readonly writableBinds: readonly string[];
}

/** Reads the storage of a container from the response of an inspect call. */
export function storageOf(info: Docker.ContainerInspectInfo & { SizeRw?: number }): ContainerStorage {
  const driver = info.GraphDriver as { Data?: { UpperDir?: string } | null } | undefined;
  // A subpath is an anonymous volume too, but its data belongs to a named one.
  const named = (info.HostConfig.Mounts ?? []).flatMap(({ Source, Target, VolumeOptions }) =>
    Source || VolumeOptions?.DriverConfig?.Options?.device ? posix.resolve(Target) : [],
  );
  const mounts = info.Mounts ?? [];
  return {
    engineId: info.Id,
    pid: info.State.Pid,
    upperDirectory: driver?.Data?.UpperDir,
    layerBytes: info.SizeRw,
    anonymousVolumes: mounts.flatMap(({ Name, Source, Destination }) =>
      Name && Source && !named.includes(posix.resolve(Destination)) ? Source : [],
    ),
    namedVolumes: (info.HostConfig.Mounts ?? []).flatMap(({ Type, Source, ReadOnly, VolumeOptions }) => {
      // Even `stat` hangs while a plugin does.
      if (Type !== 'volume' || ReadOnly || (VolumeOptions?.DriverConfig?.Name || 'local') !== 'local') return [];
      const path = Source
        ? mounts.find(({ Name }) => Name === Source)?.Source
        : VolumeOptions?.DriverConfig?.Options?.device;
      return path?.startsWith('/') ? path : [];
    }),
    writableBinds: mounts.flatMap(({ Name, Source, RW }) => (!Name && RW ? Source : [])),
  };
}
