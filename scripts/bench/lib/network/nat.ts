import type { Host } from '../../../../protocol/schemas/foundation/host.ts';
import { RealCluster } from '../../../../test/framework/real-cluster.ts';
import { waitFor } from '../../../../test/framework/wait.ts';
import { waitUntilAllAlive } from '../agent-process.ts';
import { median, round, runs, table, waitForIdle } from '../results.ts';
import { Apps } from './apps.ts';
import { APP, containersOn, megabitsPerSecond, run, SECONDS } from './tunnel.ts';

// One TCP stream of iperf3 between containers on two hosts, in a cluster of its own. h1 and h2 are reachable. The routers of h3 and h4
// preserve ports, and that of h5 chooses random ones. The three paths take turns. All hosts and routers share this machine's cores, so
// the relay's work slows the two ends as well.

const PATH_DEADLINE_MS = 180_000;

export async function measureNat() {
  const nat = { h3: 'preserve', h4: 'preserve', h5: 'random' } as const;
  const cluster = await RealCluster.up({ purpose: 'n', hosts: 5, memory: '4g', cpu: '8', nat });
  try {
    await waitUntilAllAlive(cluster.hosts);
    const hasPaths = async () => {
      const { natPaths = [] } = (await cluster.host(1).api<Host>('GET', '/v1/hosts/h3')).body;
      return natPaths.map(({ kind }) => kind).join() === 'direct,relayed';
    };
    await waitFor('a direct and a relayed path', hasPaths, PATH_DEADLINE_MS);
    await (await Apps.create(cluster)).deploy(APP, cluster.hosts.length);
    const [on1, on2, on3, on4, on5] = (await Promise.all(cluster.hosts.map(containersOn))).flat();
    if (!on1 || !on2 || !on3 || !on4 || !on5) throw new Error('a host has no replica');
    const pairs = [
      { name: 'withoutNat', from: on1, to: on2 },
      { name: 'direct', from: on3, to: on4 },
      { name: 'relayed', from: on3, to: on5 },
    ] as const;
    for (const { name, from, to } of pairs) {
      await run(to, 'iperf3', '--server', '--daemon');
      await waitFor(`the path ${name} to connect`, () => megabitsPerSecond(from, to, 1));
    }

    await waitForIdle();
    const all = { withoutNat: [] as number[], direct: [] as number[], relayed: [] as number[] };
    for (let turn = 0; turn < runs(3); turn++)
      for (const { name, from, to } of pairs) all[name].push(await megabitsPerSecond(from, to, SECONDS));
    if (!(await hasPaths())) throw new Error('a path changed under load');
    const resultOf = (values: readonly number[]) => ({
      mbitPerSecond: median(values),
      overWithoutNat: round(median(values) / median(all.withoutNat), 2),
    });
    const results = Object.fromEntries(pairs.map(({ name }) => [name, resultOf(all[name])]));
    table('nat', results);
    return { ...results, all };
  } finally {
    await cluster.down();
  }
}
