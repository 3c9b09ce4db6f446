import { setTimeout as sleep } from 'node:timers/promises';
import type { RealCluster } from '../../../../test/framework/real-cluster.ts';
import { agentPid } from '../agent-process.ts';
import { isQuick, recordFigure, round, table } from '../results.ts';
import { type Apps, responseOf, waitForStatus } from './apps.ts';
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

  const visits = await measureVisits(cluster, apps);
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
  recordFigure('routesFailed', [rows.update.failed + rows.drain.failed]);
  return { ...rows, visits };
}

const VISITORS = 4;
/** The time between a page and the request for its stylesheet. */
const PARSE_MS = 100;

/** The page of this site is the path of its stylesheet, which differs in each version. */
const siteOf = (version: number) => ({
  init: true,
  command: [
    'sh',
    '-c',
    `mkdir /tmp/site; cd /tmp/site; echo /app-${version}.css >index.html; echo x >app-${version}.css; exec httpd -f -p 80`,
  ],
});

/** Counts the visits that lose their stylesheet during a rolling update. Every second visitor asks another host for it. */
async function measureVisits(cluster: RealCluster, apps: Apps) {
  const rows: Record<string, { visits: number; failed: number }> = {};
  for (const replicas of [1, 3]) {
    const site = `site${replicas}`;
    await apps.deploy(site, replicas, siteOf(1));
    await apps.route(site);
    await waitForStatus(cluster, site, 200);
    const counts = { visits: 0, failed: 0 };
    let isUpdating = true;
    const browse = async (visitor: number) => {
      while (isUpdating) {
        const page = await responseOf(cluster.host(1), site);
        await sleep(PARSE_MS);
        const asset =
          page.status === 200 ? await responseOf(cluster.host(1 + (visitor % 2)), site, page.body.trim()) : page;
        counts.visits += 1;
        if (asset.status !== 200) counts.failed += 1;
      }
    };
    const updating = apps.deploy(site, replicas, siteOf(2)).finally(() => {
      isUpdating = false;
    });
    await Promise.all([updating, ...Array.from({ length: VISITORS }, (_, visitor) => browse(visitor))]);
    await apps.remove(site);
    rows[`replicas: ${replicas}`] = counts;
  }
  table('Visits whose stylesheet failed', rows);
  return rows;
}
