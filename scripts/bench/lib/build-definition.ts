import { join } from 'node:path';
import { accepted, deployed, ended, pathOf, succeeded } from '../../../test/framework/deploys.ts';
import { Forge } from '../../../test/framework/forge.ts';
import { exposeOnHost } from '../../../test/framework/port-forward.ts';
import {
  buildEnded,
  buildOf,
  defineBuild,
  deliverPush,
  logOf,
  pushBaseImage,
} from '../../../test/framework/real-builds.ts';
import { RealCluster, runInCluster } from '../../../test/framework/real-cluster.ts';
import { waitUntilAllAlive } from './agent-process.ts';
import { median, round, runs, spread, table, waitForIdle } from './results.ts';
import { pageOf, timeUntil } from './time-until.ts';

const RUNS = runs(7);
const Dockerfile =
  'FROM 127.0.0.1:5000/bench/base:1\nRUN head -c 5000000 /dev/urandom >/dependencies\nCOPY page /www/\nRUN sha256sum /www/page >/www/sum\n';
const BY_HAND = `set -e; export DOCKER_BUILDKIT=1 DOCKER_CONFIG=$1; TIMEFORMAT=%R; cd "$1"; rm -rf source
time { git clone -q "$2" source; docker build -q -t "$3" source; docker push -q "$3"; }`;

/**
 * Measures the time from a commit on the forge until an app with 3 replicas first serves it through the ingress, and until its rollout
 * ends. One app gets it through a webhook. For the other, a shell on h1 runs `git clone`, `docker build` and `docker push`, and the
 * same rollout follows. `git push` itself is the same for both and is left out. The first pair warms the caches.
 */
export async function measureBuildDefinition() {
  await using cleanup = new AsyncDisposableStack();
  const closing = <T extends { close(): Promise<void> }>(value: T) => cleanup.adopt(value, () => value.close());
  const forge = cleanup.use(await Forge.start());
  const cluster = cleanup.adopt(await RealCluster.up({ purpose: 'b', hosts: 3 }), (started) => started.down());
  const host = cluster.host(1);
  const workDirectory = join(cluster.diskOf(host), 'by-hand');
  const url = `${closing(await exposeOnHost(cluster, host, 3_000, forge.port)).baseUrl}/web.git`;

  /** Deploys an app with a route, and returns a function that checks which page it serves. */
  async function createApp(name: string) {
    await deployed(host, `bench/${name}`, { replicas: 3 });
    await host.api('POST', `${pathOf(`bench/${name}`)}/routes`, { body: { host: `${name}.test`, targetPort: 80 } });
    return async (page: string) => (await pageOf(host, `${name}.test`, '/page')) === page;
  }

  await waitUntilAllAlive(cluster.hosts);
  await pushBaseImage(host, 'bench/base');
  const login = ['docker', '--config', workDirectory, 'login', '-u', 'root', '--password-stdin', '127.0.0.1:5000'];
  await runInCluster(cluster, 'h1', login, await host.token());
  const serves = { webhook: await createApp('webhook'), manual: await createApp('manual') };
  const webhook = await defineBuild(cluster, 'bench/web', {
    git: { url, pollIntervalMs: 0, buildLimits: { memoryBytes: 256 * 2 ** 20, diskBytes: 2 ** 30 } },
    recipe: { type: 'dockerfile' },
    repository: 'bench/webhook',
    deploy: { app: 'webhook' },
  });

  async function byWebhook(page: string) {
    const commit = forge.repository('web').commit({ Dockerfile, page });
    await waitForIdle();
    const startMs = performance.now();
    await deliverPush(host, webhook);
    const firstLogMs = await timeUntil(startMs, () =>
      buildOf(host, commit).then((build) => build && logOf(host, build)),
    );
    const servedMs = await timeUntil(startMs, () => serves.webhook(page));
    const { deploy } = await buildEnded(host, commit);
    if (deploy?.state !== 'succeeded') throw new Error(`the deploy failed: ${deploy?.detail}`);
    return { firstLogMs, servedMs, rolledOutMs: performance.now() - startMs };
  }

  async function byHand(page: string) {
    forge.repository('web').commit({ Dockerfile, page });
    await waitForIdle();
    const image = `127.0.0.1:5000/bench/manual:${page}`;
    const { exitCode, err } = await runInCluster(cluster, 'h1', [
      'bash',
      '-c',
      BY_HAND,
      'bash',
      workDirectory,
      url,
      image,
    ]);
    if (exitCode !== 0) throw new Error(`the build by hand failed: ${err}`);
    const startMs = performance.now() - Number(err.trim().split('\n').at(-1)) * 1_000;
    const operation = accepted(await host.api('POST', `${pathOf('bench/manual')}/deployments`, { body: { image } }));
    const handServedMs = await timeUntil(startMs, () => serves.manual(page));
    succeeded(await ended(host, operation));
    return { handServedMs, handRolledOutMs: performance.now() - startMs };
  }

  const measure = async (run: number) => ({ ...(await byWebhook(`w${run}`)), ...(await byHand(`m${run}`)) });
  await measure(0);
  const samples: Awaited<ReturnType<typeof measure>>[] = [];
  for (let run = 1; run <= RUNS; run++) samples.push(await measure(run));
  const all = (field: keyof (typeof samples)[number]) => samples.map((sample) => sample[field]);
  const overheadMs = round(median(all('servedMs')) - median(all('handServedMs')));
  table('ms', {
    'webhook: first log line': spread(all('firstLogMs')),
    'webhook: served': spread(all('servedMs')),
    'by hand: served': spread(all('handServedMs')),
    'webhook: rolled out': spread(all('rolledOutMs')),
    'by hand: rolled out': spread(all('handRolledOutMs')),
    overhead: { p50: overheadMs },
  });
  return { overheadMs, firstLogMs: round(median(all('firstLogMs'))), samples };
}
