import type { Disk, DiskMeter, DiskUse } from './disk-meter.ts';

/** One disk, whose contents are set by the test. */
export class FakeDiskMeter implements DiskMeter {
  readonly total = { bytes: 10_000 * 1024 ** 2, inodes: 100_000 };
  /** By Docker name. A name that no container has stands for other data, such as a named volume. */
  readonly uses = new Map<string, Partial<DiskUse>>();
  /** The entry of `uses` that each container has as a named volume, by Docker name. */
  readonly volumes = new Map<string, string>();
  scans = 0;

  async disks(path: string): Promise<readonly Disk[]> {
    const free = { ...this.total };
    for (const { bytes = 0, inodes = 0 } of this.uses.values()) {
      free.bytes -= bytes;
      free.inodes -= inodes;
    }
    return [{ device: 1, path, areas: ['engine', 'volumes', 'agent'], total: this.total, free }];
  }

  async measureVolumes(names: readonly string[]): Promise<ReadonlyMap<string, number>> {
    return new Map(
      names.flatMap((name) => this.volumes.get(name) ?? []).map((path) => [path, this.uses.get(path)?.bytes ?? 0]),
    );
  }

  async measure(names: readonly string[]): Promise<ReadonlyMap<string, readonly DiskUse[]>> {
    this.scans += 1;
    const nothing: DiskUse = { device: 1, kind: 'layer', bytes: 0, inodes: 0 };
    return new Map(names.map((name) => [name, [{ ...nothing, ...this.uses.get(name) }]]));
  }
}
