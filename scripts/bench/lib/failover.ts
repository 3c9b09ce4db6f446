import type { Volume } from '../../../protocol/schemas/storage/volume.ts';
import { deployed } from '../../../test/framework/deploys.ts';
import { RealCluster } from '../../../test/framework/real-cluster.ts';
import type { RealHost } from '../../../test/framework/real-host.ts';
import { waitFor } from '../../../test/framework/wait.ts';
import { waitUntilAllAlive } from './agent-process.ts';
import { runs, spread, table } from './results.ts';

const WAIT_MS = 180_000;
const APP = 'date > /data/index.html; exec httpd -f -p 80 -h /data';

/** Returns the volume's host and the one without a copy, after an update that began now. */
async function nextUpdate(cluster: RealCluster): Promise<{ source: RealHost; client: RealHost }> {
  const sinceMs = Date.now();
  const hasUpdate = async () => {
    const { hostName, standby } = (await cluster.host(1).api<Volume>('GET', '/v1/stacks/bench/volumes/data')).body;
    const source = cluster.hosts.find(({ name }) => name === hostName);
    const client = cluster.hosts.find(({ name }) => name !== hostName && name !== standby?.hostName);
    return Date.parse(standby?.takenAt ?? '') > sinceMs && source && client && { source, client };
  };
  return waitFor('an update of the standby', hasUpdate, WAIT_MS);
}

/** Measures the time from a power cut until a client on a third host gets a response from the app's address. */
export async function measureFailover() {
  await using cleanup = new AsyncDisposableStack();
  const cluster = await RealCluster.up({ purpose: 'b', hosts: 3 });
  cleanup.defer(() => cluster.down());
  await waitUntilAllAlive(cluster.hosts);
  const spec = { command: ['sh', '-c', APP], volumes: [{ name: 'data', target: '/data' }] };
  await deployed(cluster.host(1), 'bench/app', { spec });
  await cluster
    .host(1)
    .exec('shoal', 'volume', 'set', 'bench/data', '--standby', '10s', '--auto-failover', '--failover-delay=30s');
  const addresses = await cluster.host(1).api<{ items: { address?: string }[] }>('GET', '/v1/app-addresses');
  const url = `http://${addresses.body.items[0]?.address}/`;
  const times = [];
  for (let run = 0; run < runs(3); run++) {
    const { source, client } = await nextUpdate(cluster);
    const serves = () => waitFor('a response', () => client.exec('curl', '-fsS', '--max-time', '1', url), WAIT_MS);
    await serves();
    const startMs = performance.now();
    await cluster.script('off', source.name);
    await serves();
    times.push(performance.now() - startMs);
    await cluster.script('on', source.name);
    await waitUntilAllAlive(cluster.hosts);
  }
  const results = { powerCutMs: spread(times) };
  table('from a power cut until the app serves again', results);
  return results;
}
