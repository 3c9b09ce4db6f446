import type { RealCluster } from './real-cluster.ts';
import type { RealHost } from './real-host.ts';

const SHRINK = `cd "$0"; truncate -s "$1"M small.img; mkfs.ext4 -q -N $(($1 * 25)) small.img
  mkdir small; mount -o loop small.img small
  for name in docker agent; do cp -a $name small/; mount --bind small/$name $name; done`;

/** Moves the data of a host's Docker and agent to one file system of this size, which is mounted at `small` in the host's folder. */
export async function shrinkDisk(cluster: RealCluster, host: RealHost, sizeMiB = 1_200): Promise<void> {
  for (const unit of ['agent', 'engine'] as const) await host.stop(unit);
  await host.exec('sh', '-ec', SHRINK, cluster.diskOf(host), String(sizeMiB));
  for (const unit of ['engine', 'agent'] as const) await host.start(unit);
}
