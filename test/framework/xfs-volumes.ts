import type { RealCluster } from './real-cluster.ts';
import type { RealHost } from './real-host.ts';

const MOUNT = `cd "$0"; truncate -s "$1" xfs.img; mkfs.xfs -q -m reflink=1 xfs.img; mount -o loop xfs.img docker/volumes`;

/** Puts the Docker volumes of a host that has none yet on XFS, on a loop device that ends with the host. */
export async function putVolumesOnXfs(cluster: RealCluster, host: RealHost, sizeBytes: number): Promise<void> {
  await host.exec('sh', '-ec', MOUNT, cluster.diskOf(host), String(sizeBytes));
}
