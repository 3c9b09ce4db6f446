import type { DelegatedDnsZone } from '../../../../test/framework/delegated-dns-zone.ts';
import type { RealCluster } from '../../../../test/framework/real-cluster.ts';
import { round, runs, table } from '../results.ts';

// A visitor resolves through Unbound for every request, and never retries. Each host in turn is drained, loses power as soon as the
// drain has ended, boots and is uncordoned. All are name servers too. A run ends when the host serves the visitor again.

export async function measureDnsReboot(cluster: RealCluster, zone: DelegatedDnsZone) {
  using visitor = zone.visit();
  let drainMs = 0;
  const hosts = cluster.hosts.toReversed().slice(0, runs(3));
  for (const host of hosts) {
    await visitor.reaches(host.ip);
    const startMs = performance.now();
    await host.exec('shoal', 'host', 'drain', host.name, '--wait');
    drainMs = Math.max(drainMs, performance.now() - startMs);
    await cluster.script('off', host.name);
    await cluster.script('on', host.name);
    await host.exec('shoal', 'host', 'uncordon', host.name);
    await visitor.reaches(host.ip);
  }
  const failures = visitor.failures();
  for (const line of failures.slice(0, 10)) console.error(line);
  const row = {
    reboots: hosts.length,
    requests: visitor.results.length,
    failed: failures.length,
    drainSeconds: round(drainMs / 1_000, 1),
  };
  table('drain and reboot', { visitor: row });
  return row;
}
