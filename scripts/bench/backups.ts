import { RealCluster } from '../../test/framework/real-cluster.ts';
import { waitUntilAllAlive } from './lib/agent-process.ts';
import { measureFiles } from './lib/backups/files.ts';
import { measureFreshHost } from './lib/backups/fresh-host.ts';
import { measurePostgres } from './lib/backups/postgres.ts';
import { chosenParts, table, writeResults } from './lib/results.ts';

/** Backs up and restores 5 GB with the default settings, on two hosts. See README.md for the targets. */
const chosen = chosenParts(['files', 'postgres']);
// The default on a disk of 80 GB.
process.env.SHOAL_IMAGES_QUOTA = '20g';
const cluster = await RealCluster.up({ purpose: 'b', hosts: 2 });
try {
  await waitUntilAllAlive(cluster.hosts);
  const files = chosen.includes('files') ? await measureFiles(cluster.host(1)) : {};
  table('files', files);
  const postgres = chosen.includes('postgres') ? await measurePostgres(cluster) : {};
  table('postgres', postgres);
  const freshHost = chosen.includes('postgres') ? await measureFreshHost(cluster) : {};
  table('after the loss of every host', freshHost);
  writeResults('backups', { files, postgres, freshHost });
} finally {
  await cluster.down();
}
