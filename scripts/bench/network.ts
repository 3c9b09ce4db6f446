import { DelegatedDnsZone } from '../../test/framework/delegated-dns-zone.ts';
import { RealCluster } from '../../test/framework/real-cluster.ts';
import { waitUntilAllAlive } from './lib/agent-process.ts';
import { Apps } from './lib/network/apps.ts';
import { measureDnsPowerLoss } from './lib/network/dns-power-loss.ts';
import { measureDnsReboot } from './lib/network/dns-reboot.ts';
import { measureIngress } from './lib/network/ingress.ts';
import { measureMemory } from './lib/network/memory.ts';
import { measureNat } from './lib/network/nat.ts';
import { measureRollout } from './lib/network/rollout.ts';
import { measureRouting } from './lib/network/routing.ts';
import { measureTcpRoute } from './lib/network/tcp-route.ts';
import { measureTunnel } from './lib/network/tunnel.ts';
import { chosenParts, writeResults } from './lib/results.ts';

/**
 * Measures the container network and the ingress. BENCH_PARTS selects parts; each file in `lib/network` describes its method.
 * The time to deploy replicas with the network turned on is measured by `deploy`.
 */
const HOSTS = 5;
/** Memory comes first, because wireguard-go keeps the buffers that it allocates under load. */
const CLUSTER_PARTS = {
  memory: measureMemory,
  routing: measureRouting,
  tunnel: measureTunnel,
  'tcp-route': measureTcpRoute,
  rollout: measureRollout,
};
/** These have three hosts of their own, because a zone makes every drain wait. */
const DNS_PARTS = { 'dns-reboot': measureDnsReboot, 'dns-power-loss': measureDnsPowerLoss };
const ALL_PARTS = ['ingress', 'nat', ...Object.keys(CLUSTER_PARTS), ...Object.keys(DNS_PARTS)];

const parts = chosenParts(ALL_PARTS);

const results: Record<string, object> = {};
if (parts.includes('ingress')) results.ingress = await measureIngress();
if (parts.includes('nat')) results.nat = await measureNat();

const selected = Object.entries(CLUSTER_PARTS).filter(([name]) => parts.includes(name));
if (selected.length > 0) {
  const cluster = await RealCluster.up({ purpose: 'n', hosts: HOSTS, memory: '4g', cpu: '8' });
  try {
    await waitUntilAllAlive(cluster.hosts);
    const apps = await Apps.create(cluster);
    for (const [name, measure] of selected) results[name] = await measure(cluster, apps);
  } finally {
    await cluster.down();
  }
}

const dnsParts = Object.entries(DNS_PARTS).filter(([name]) => parts.includes(name));
if (dnsParts.length > 0) {
  const cluster = await RealCluster.up({ purpose: 'd', hosts: 3 });
  try {
    using zone = await DelegatedDnsZone.create(cluster);
    for (const [name, measure] of dnsParts) results[name] = await measure(cluster, zone);
  } finally {
    await cluster.down();
  }
}
writeResults('network', { hosts: HOSTS, ...results });
