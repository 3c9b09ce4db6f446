import type { Backup } from '../../../protocol/schemas/data/backups/backup.ts';
import { RealCluster } from '../../../test/framework/real-cluster.ts';
import type { RealHost } from '../../../test/framework/real-host.ts';
import { waitFor } from '../../../test/framework/wait.ts';
import { putVolumesOnXfs } from '../../../test/framework/xfs-volumes.ts';
import { isQuick, median, round, runs, waitForIdle } from './results.ts';

/** One unit of pgbench's scale is about 15 MB. */
const SCALE = isQuick ? 2 : 67;
const TRANSACTIONS_PER_S = 20;
const XFS_BYTES = 6 * 1024 ** 3;

/**
 * Backs up PostgreSQL while pgbench updates random rows, on the machine's file system and on XFS with reflinks. The updates
 * keep changing the file that holds most of the data, so without reflinks the pause must copy all of it.
 */
export async function measurePauses() {
  const cluster = await RealCluster.up({ purpose: 'b', hosts: 1, network: false });
  try {
    const host = cluster.host(1);
    await cluster.pushImages('postgres');
    const plain = await measure(host, 'plain');
    await putVolumesOnXfs(cluster, host, XFS_BYTES);
    return { 'without reflinks': plain, 'XFS with reflinks': await measure(host, 'xfs') };
  } finally {
    await cluster.down();
  }
}

async function measure(host: RealHost, stack: string) {
  const shoal = (line: string, ...more: string[]) => host.exec('shoal', ...line.split(' '), ...more);
  const flags = '-v data:/var/lib/postgresql/data --health-tcp 5432 --health-start-period 2m';
  await shoal(`deploy ${stack}/db --image test/postgres:1 ${flags} -- serve -c max_wal_size=128MB`);
  await shoal(`exec ${stack}/db -- pgbench -iq -s ${SCALE}`);
  await shoal(`exec ${stack}/db -- sh -c`, `setsid pgbench -R ${TRANSACTIONS_PER_S} -T 86400 >/dev/null 2>&1 &`);
  const hasWrites = async () =>
    (await shoal(`exec ${stack}/db -- psql -Atc`, 'SELECT count(*) > 20 FROM pgbench_history')).trim() === 't';
  await waitFor('the first writes', hasWrites);
  const samples: Backup[] = [];
  for (let run = 0; run < runs(3); run++) {
    await waitForIdle();
    await shoal(`backup create ${stack}`);
    const { items } = (await host.api<{ items: Backup[] }>('GET', `/v1/backups?stack=${stack}`)).body;
    samples.push(...items);
    for (const { id } of items) await shoal(`backup rm ${id} --yes`);
  }
  await shoal(`app rm ${stack}/db --yes`);
  await shoal(`volume rm ${stack}/data --yes`);
  await waitFor('the volume to be deleted', async () => (await host.docker.listVolumes()).Volumes.length === 0);
  const pausesMs = samples.map(({ pausedMs = Number.NaN }) => pausedMs);
  return {
    sizeMb: round(median(samples.map(({ sizeBytes }) => sizeBytes / 1e6))),
    pauseMs: round(median(pausesMs)),
    maxPauseMs: Math.max(...pausesMs),
  };
}
