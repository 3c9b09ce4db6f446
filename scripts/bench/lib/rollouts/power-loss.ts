import type { RealCluster } from '../../../../test/framework/real-cluster.ts';
import { waitFor } from '../../../../test/framework/wait.ts';
import { waitUntilAllAlive } from '../agent-process.ts';
import { Apps, responseOf, waitForStatus } from '../network/apps.ts';
import { round, waitForIdle } from '../results.ts';

const REPLICAS = 10;
const EVERY_MS = 20;

/**
 * Cuts the power of the last host while GET requests go through the ingress of the others. Measures the time until each
 * replacement has served a request. Requests start at a fixed rate, so those that wait for the lost host delay no others.
 */
export async function measurePowerLoss(cluster: RealCluster, app: string) {
  const victim = cluster.host(cluster.hosts.length);
  const apps = await Apps.create(cluster);
  // By default, a replacement has the hostname of the lost replica.
  await apps.deploy(app, REPLICAS, { image: 'test/nginx:1', hostname: '{{.Node.Hostname}}-{{.Task.Slot}}' });
  await apps.route(app);
  await waitForStatus(cluster, app, 200);
  const lost = (await victim.docker.listContainers()).length;
  await waitForIdle();

  const firstServedAtMs = new Map<string, number>();
  const totals = { requests: 0, failed: 0, slowestMs: 0 };
  const request = async (): Promise<void> => {
    const host = cluster.host(1 + (totals.requests++ % (cluster.hosts.length - 1)));
    const sentAtMs = performance.now();
    const response = await responseOf(host, app, '/whoami').catch(() => undefined);
    const [replica = ''] = response?.body.split(' ') ?? [];
    totals.slowestMs = Math.max(totals.slowestMs, round(performance.now() - sentAtMs));
    if (response?.status !== 200) totals.failed += 1;
    else if (!firstServedAtMs.has(replica)) firstServedAtMs.set(replica, performance.now());
  };
  const requests: Promise<void>[] = [];
  const timer = setInterval(() => requests.push(request()), EVERY_MS).unref();
  await waitFor('all replicas to serve', () => firstServedAtMs.size === REPLICAS);
  const startMs = performance.now();
  await cluster.script('off', victim.name);
  await waitFor('the replacements to serve', () => firstServedAtMs.size >= REPLICAS + lost, 60_000);
  clearInterval(timer);
  await Promise.all(requests);

  await cluster.script('on', victim.name);
  await waitUntilAllAlive(cluster.hosts);
  await apps.remove(app);
  return { servedMs: round(Math.max(...firstServedAtMs.values()) - startMs), lost, ...totals };
}
