import type { DelegatedDnsZone } from '../../../../test/framework/delegated-dns-zone.ts';
import type { RealCluster } from '../../../../test/framework/real-cluster.ts';
import { runs, spread, table } from '../results.ts';

// h3 loses power. The time runs from just before that until both other name servers answer without it, so it includes the power cut
// itself and up to 0.2 s of polling. Resolvers may keep the address for another 30 s.

export async function measureDnsPowerLoss(cluster: RealCluster, zone: DelegatedDnsZone) {
  const all = cluster.hosts.map(({ ip }) => ip);
  const others = all.slice(0, 2);
  const timesS: number[] = [];
  for (let run = 0; run < runs(5); run++) {
    const startMs = performance.now();
    const off = cluster.script('off', 'h3');
    await Promise.all(others.map((server) => zone.waitForAnswer(server, others)));
    timesS.push((performance.now() - startMs) / 1_000);
    await off;
    await cluster.script('on', 'h3');
    for (const server of all) await zone.waitForAnswer(server, all);
  }
  const seconds = spread(timesS, 1);
  table('power loss until out of the answers', { seconds });
  return { seconds };
}
