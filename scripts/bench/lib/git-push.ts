import { execFile } from 'node:child_process';
import { mkdtempDisposable, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { BuildWebhook } from '../../../protocol/schemas/stacks/build-trigger.ts';
import { Forge } from '../../../test/framework/forge.ts';
import { exposeOnHost } from '../../../test/framework/port-forward.ts';
import { deliverPush, pushBaseImage } from '../../../test/framework/real-builds.ts';
import { RealCluster } from '../../../test/framework/real-cluster.ts';
import { buildLimits, pushEnded, put } from './git-stacks.ts';
import { recordFigure, runs, table, waitForIdle } from './results.ts';
import { Samples } from './samples.ts';
import { pageOf, timeUntil } from './time-until.ts';

const PLAIN_PORT = 8_080;
const FILES = {
  Dockerfile: 'FROM 127.0.0.1:5000/bench/base:1\nCOPY page /www/\n',
  'compose.yaml': JSON.stringify({
    services: { web: { build: '.', mem_limit: '16m', 'x-shoal': { routes: ['web.test:80'] } } },
  }),
  page: 'first',
};
/** What a hook on a single Docker host would run. It fails the requests between the two containers, and checks nothing. */
const SCRIPT = `export DOCKER_BUILDKIT=1; cd "$1"; git pull -q; docker build -q -t plain .
docker rm -f plain; docker run -d --name plain -p ${PLAIN_PORT}:80 plain`;

/**
 * Measures the time from `git push` to the first response of the new version, for one replica on one host. The end of the push calls
 * the webhook of a stack, or starts a shell script on the same engine. The first pair warms the caches.
 */
export async function measureGitPush() {
  await using cleanup = new AsyncDisposableStack();
  const forge = cleanup.use(await Forge.start());
  const work = cleanup.use(await mkdtempDisposable(join(tmpdir(), 'shoal-bench-'))).path;
  const git = (...args: string[]) =>
    promisify(execFile)('git', ['-c', 'user.name=Bench', '-c', 'user.email=bench@example.com', '-C', work, ...args]);
  const cluster = cleanup.adopt(await RealCluster.up({ purpose: 'b', hosts: 1 }), (started) => started.down());
  const host = cluster.host(1);
  const { baseUrl } = cleanup.adopt(await exposeOnHost(cluster, host, 3_000, forge.port), (open) => open.close());
  await pushBaseImage(host, 'bench/base');
  await host.exec('docker', 'pull', '127.0.0.1:5000/bench/base:1');

  const first = forge.repository('web').commit(FILES);
  await git('clone', `http://127.0.0.1:${forge.port}/web.git`, '.');
  const checkout = join(cluster.diskOf(host), 'checkout');
  await host.exec('git', 'clone', '-q', `${baseUrl}/web.git`, checkout);
  await put(host, '/v1/stacks/web/git', { url: `${baseUrl}/web.git`, pollIntervalMs: 0, buildLimits });
  const webhook = await put<BuildWebhook>(host, '/v1/stacks/web/git/webhook', { isEnabled: true });
  await pushEnded(host, 'web', first);

  const systems = {
    shoal: {
      port: 80,
      deploy: (commit: string) => deliverPush(host, webhook).then(() => pushEnded(host, 'web', commit)),
    },
    script: { port: PLAIN_PORT, deploy: () => host.exec('sh', '-ec', SCRIPT, 'sh', checkout) },
  };
  const samples = new Samples();
  for (let run = 0; run <= runs(7); run++)
    for (const [name, { port, deploy }] of Object.entries(systems)) {
      const page = `${name} ${run}`;
      await writeFile(join(work, 'page'), page);
      await git('commit', '--all', '--message', page);
      const commit = (await git('rev-parse', 'HEAD')).stdout.trim();
      await waitForIdle();
      const startMs = performance.now();
      await git('push');
      const isServed = async () => (await pageOf(host, 'web.test', '/page', port)) === page;
      const [servedMs] = await Promise.all([timeUntil(startMs, isServed), deploy(commit)]);
      if (run > 0) samples.add(name, 'servedMs', servedMs);
    }
  table('from git push, median of runs', samples.medians());
  recordFigure('gitPush', samples.of('shoal', 'servedMs'), samples.of('script', 'servedMs'));
  return samples.all;
}
