import { SLEEP_AFTER_MS } from '../../../../protocol/stacks/sleep.ts';
import { containersOf } from '../../../../test/framework/deploys.ts';
import { RealCluster } from '../../../../test/framework/real-cluster.ts';
import { waitFor } from '../../../../test/framework/wait.ts';
import { waitUntilAllAlive } from '../agent-process.ts';
import { Apps, statusOf, waitForStatus } from '../network/apps.ts';
import { isQuick, runs, spread, waitForIdle } from '../results.ts';

/**
 * Measures the response time of a request to a sleeping nginx, and how much of it is not Docker's time from creating the container
 * to running it. That remainder includes the start of nginx itself.
 */
export async function measureWake() {
  const cluster = await RealCluster.up({ purpose: 'w', hosts: isQuick ? 2 : 3 });
  try {
    await waitUntilAllAlive(cluster.hosts);
    await cluster.script('images', 'nginx');
    const [apps, first] = [await Apps.create(cluster), cluster.host(1)];
    // A pull is not part of the start.
    await apps.deploy('web', cluster.hosts.length, { image: 'test/nginx:1' });
    await apps.scale('web', 1);
    await apps.route('web');
    await waitForStatus(cluster, 'web', 200);
    await first.api('PUT', '/v1/stacks/bench/apps/web', { body: { sleepAfterMs: SLEEP_AFTER_MS.min } });
    const results = [];
    for (let run = 0; run < runs(9); run++) {
      await waitFor('the app to sleep', async () => (await containersOf(first, 'bench/web')).length === 0, 120_000);
      await waitForIdle();
      const startMs = performance.now();
      const status = await statusOf(cluster.host((run % cluster.hosts.length) + 1), 'web');
      const responseMs = performance.now() - startMs;
      if (status !== 200) throw new Error(`the sleeping app returned ${status}`);
      const { hostName, name } = await waitFor(
        'its container',
        async () => (await containersOf(first, 'bench/web'))[0],
      );
      const host = cluster.host(Number(hostName.slice(1)));
      const times = await host.exec('docker', 'inspect', '--format', '{{.Created}} {{.State.StartedAt}}', name);
      const [createdMs = 0, startedMs = 0] = times.trim().split(' ').map(Date.parse);
      results.push({ responseMs, addedMs: responseMs - (startedMs - createdMs) });
    }
    return {
      responseMs: spread(results.map(({ responseMs }) => responseMs)),
      addedMs: spread(results.map(({ addedMs }) => addedMs)),
    };
  } finally {
    await cluster.down();
  }
}
