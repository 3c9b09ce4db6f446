import type { RealCluster } from '../../../../test/framework/real-cluster.ts';
import { agentPid } from '../agent-process.ts';
import { isQuick, round, table } from '../results.ts';
import { type Apps, waitForStatus } from './apps.ts';
import { startWrk } from './wrk.ts';

// wrk sends requests to the ingress of h1 while an app is updated and while a host is drained. They are POST requests, because the
// proxy would hide a failed GET by repeating it. wrk pauses between requests, so that the hosts keep some CPU time.

const REPLICAS = isQuick ? 5 : 10;
const APP = 'web';
const specOf = (version: number) => ({ image: 'test/nginx:1', env: { VERSION: String(version) } });

export async function measureRollout(cluster: RealCluster, apps: Apps) {
  await cluster.script('images', 'nginx');
  await apps.deploy(APP, REPLICAS, specOf(1));
  await apps.route(APP);
  await waitForStatus(cluster, APP, 200);

  const underLoad = async (action: () => Promise<void>) => {
    const wrk = startWrk(
      ['--net', `--target=${agentPid(cluster.host(1))}`],
      ['--connections=16', '--duration=1h', `--header=Host: ${APP}.test`, 'http://127.0.0.1/whoami', 'post'],
    );
    await action().finally(wrk.stop);
    const { requests, failed, seconds } = await wrk.totals;
    return { requests, failed, seconds: round(seconds, 1) };
  };
  const rows = {
    update: await underLoad(() => apps.deploy(APP, REPLICAS, specOf(2))),
    drain: await underLoad(() => apps.drain(cluster.host(cluster.hosts.length))),
  };
  table(`POST requests, ${REPLICAS} replicas`, rows);
  return rows;
}
