import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import type { BuildWebhook } from '../../../protocol/schemas/stacks/build-trigger.ts';
import type { GitStack } from '../../../protocol/schemas/stacks/git-stack.ts';
import { startLoad } from '../../../test/cluster/traffic/fixtures.ts';
import { deployed, itemsOf } from '../../../test/framework/deploys.ts';
import { Forge } from '../../../test/framework/forge.ts';
import { startGitea } from '../../../test/framework/gitea.ts';
import { exposeOnHost } from '../../../test/framework/port-forward.ts';
import { buildEnded, defineBuild, deliverPush, pushBaseImage } from '../../../test/framework/real-builds.ts';
import { RealCluster } from '../../../test/framework/real-cluster.ts';
import type { RealHost } from '../../../test/framework/real-host.ts';
import { waitFor } from '../../../test/framework/wait.ts';
import { waitUntilAllAlive } from './agent-process.ts';
import { median, recordFigure, round, runs, spread, table, waitForIdle } from './results.ts';
import { pageOf, timeUntil } from './time-until.ts';

const SERVICES = ['web', 'api', 'admin', 'mail', 'search'];
const Dockerfile = 'FROM 127.0.0.1:5000/bench/base:1\nCOPY page /www/\n';
export const buildLimits = { memoryBytes: 256 * 2 ** 20, diskBytes: 2 ** 30 };

export async function put<T>(host: RealHost, path: string, body?: object): Promise<T> {
  const response = await host.api<T>('PUT', path, body && { body });
  if (response.status >= 400) throw new Error(`PUT ${path}: ${JSON.stringify(response.body)}`);
  return response.body;
}

export async function pushEnded(host: RealHost, stack: string, commit: string) {
  const poll = async () => {
    const { push } = (await host.api<GitStack>('GET', `/v1/stacks/${stack}/git`)).body;
    return push?.commit === commit && push.finishedAt ? push : undefined;
  };
  const push = await waitFor(`the push of ${commit}`, poll, 300_000);
  if (push.state !== 'succeeded') throw new Error(`the push failed: ${push.detail}`);
  return push;
}

/**
 * Measures a push that changes one of a stack's five services, from the webhook until its deploy has ended. The same service alone is an
 * app with a build definition. The first pair warms the caches.
 */
export async function measurePush() {
  await using cleanup = new AsyncDisposableStack();
  const forge = cleanup.use(await Forge.start());
  const cluster = cleanup.adopt(await RealCluster.up({ purpose: 'b', hosts: 3 }), (started) => started.down());
  const host = cluster.host(1);
  const { baseUrl } = cleanup.adopt(await exposeOnHost(cluster, host, 3_000, forge.port), (open) => open.close());
  await waitUntilAllAlive(cluster.hosts);
  await pushBaseImage(host, 'bench/base');

  const service = (name: string) => ({ build: name, mem_limit: '16m', stop_grace_period: '1s' });
  const first = forge.repository('five').commit({
    'compose.yaml': JSON.stringify({ services: Object.fromEntries(SERVICES.map((name) => [name, service(name)])) }),
    ...Object.fromEntries(SERVICES.map((name) => [`${name}/Dockerfile`, Dockerfile])),
    ...Object.fromEntries(SERVICES.map((name) => [`${name}/page`, name])),
  });
  await put(host, '/v1/stacks/five/git', { url: `${baseUrl}/five.git`, pollIntervalMs: 0, buildLimits });
  const stackHook = await put<BuildWebhook>(host, '/v1/stacks/five/git/webhook', { isEnabled: true });
  await pushEnded(host, 'five', first);
  await deployed(host, 'bench/web', { spec: { stopGraceMs: 1_000 } });
  const appHook = await defineBuild(cluster, 'bench/web', {
    git: { url: `${baseUrl}/one.git`, pollIntervalMs: 0, buildLimits },
    recipe: { type: 'dockerfile' },
    repository: 'bench/web',
    deploy: { app: 'web' },
  });
  const containers = () => itemsOf<{ id: string; stack: string; app: string }>(host, '/v1/containers');

  async function measure(page: string) {
    const before = new Set((await containers()).map(({ id }) => id));
    const ofStack = forge.repository('five').commit({ 'web/page': `stack ${page}` });
    await waitForIdle();
    let startMs = performance.now();
    await deliverPush(host, stackHook);
    const { builds } = await pushEnded(host, 'five', ofStack);
    const stackMs = performance.now() - startMs;
    const replaced = (await containers()).filter(({ id, stack }) => stack === 'five' && !before.has(id));

    const alone = forge.repository('one').commit({ Dockerfile, page: `alone ${page}` });
    await waitForIdle();
    startMs = performance.now();
    await deliverPush(host, appHook);
    const { deploy } = await buildEnded(host, alone);
    if (deploy?.state !== 'succeeded') throw new Error(`the deploy failed: ${deploy?.detail}`);
    return { stackMs, aloneMs: performance.now() - startMs, builds: builds.length, rollouts: replaced.length };
  }

  const samples = [];
  for (let run = 0; run <= runs(5); run++) samples.push(await measure(`${run}`));
  samples.shift();
  const [stackMs, aloneMs] = [samples.map((each) => each.stackMs), samples.map((each) => each.aloneMs)];
  const overheadMs = round(median(stackMs) - median(aloneMs));
  table('a push to one of five services', {
    'stack, ms': spread(stackMs),
    'service alone, ms': spread(aloneMs),
    'overhead, ms': { p50: overheadMs },
    builds: spread(samples.map(({ builds }) => builds)),
    rollouts: spread(samples.map(({ rollouts }) => rollouts)),
  });
  return { overheadMs, samples };
}

/** Answers after 100 ms, so that every stop meets requests in flight. */
const SLOW_PAGE = '#!/bin/sh\nsleep 0.1\necho\ncat /www/page\n';
const WITH_VOLUME = {
  services: {
    web: {
      build: '.',
      mem_limit: '32m',
      init: true,
      command: ['httpd', '-f', '-h', '/www'],
      volumes: ['uploads:/uploads'],
      'x-shoal': { routes: ['80'], releaseCommand: 'cat /www/page >>/uploads/releases' },
    },
  },
  volumes: { uploads: {} },
};

/** Counts the requests that fail during pushes of an app with a volume and a release command. Both hosts get POST requests all the time. */
export async function measureFailedRequests(pushes = 20) {
  await using cleanup = new AsyncDisposableStack();
  const forge = cleanup.use(await Forge.start());
  const cluster = cleanup.adopt(await RealCluster.up({ purpose: 'b', hosts: 2 }), (started) => started.down());
  const host = cluster.host(1);
  const { baseUrl } = cleanup.adopt(await exposeOnHost(cluster, host, 3_000, forge.port), (open) => open.close());
  await waitUntilAllAlive(cluster.hosts);
  await pushBaseImage(host, 'bench/base');

  const repository = forge.repository('shop');
  const first = repository.commit({
    'compose.yaml': JSON.stringify(WITH_VOLUME),
    Dockerfile: `FROM 127.0.0.1:5000/bench/base:1\nCOPY slow /www/cgi-bin/\nRUN chmod +x /www/cgi-bin/slow\nCOPY page /www/\n`,
    slow: SLOW_PAGE,
    page: '0',
  });
  await put(host, '/v1/stacks/shop/git', { url: `${baseUrl}/shop.git`, pollIntervalMs: 0, buildLimits });
  const hook = await put<BuildWebhook>(host, '/v1/stacks/shop/git/webhook', { isEnabled: true });
  await pushEnded(host, 'shop', first);
  const [route] = await itemsOf<{ assignedPort: number }>(host, '/v1/routes');
  const url = `http://127.0.0.1:${route?.assignedPort}/cgi-bin/slow`;
  const loads = await Promise.all(cluster.hosts.map((each) => startLoad(cluster, each, url)));
  for (const load of loads) cleanup.defer(() => load.stop());
  // The proxy holds requests while the app has no replica, so an outage shows as a wait.
  let [responses, answeredAtMs, longestWaitMs] = [0, performance.now(), 0];
  using _sampler = setInterval(() => {
    const count = loads.reduce((sum, load) => sum + load.responses.length, 0);
    if (count > responses) [responses, answeredAtMs] = [count, performance.now()];
    longestWaitMs = Math.max(longestWaitMs, round(performance.now() - answeredAtMs));
  }, 20);

  for (let push = 1; push <= pushes; push++) {
    const commit = repository.commit({ page: `${push}` });
    await deliverPush(host, hook);
    await pushEnded(host, 'shop', commit);
    await waitFor(`the page of push ${push}`, () => loads.every(({ responses }) => responses.at(-1) === `${push}`));
  }
  const failures = loads.flatMap((load) => load.failures);
  const served = loads.flatMap((load) => load.responses).length;
  const counts = { pushes, served, failed: failures.length, longestWaitMs };
  recordFigure('pushesFailed', [failures.length]);
  recordFigure('pushesWait', [longestWaitMs]);
  table('requests during pushes of an app with a volume', { counts });
  return { ...counts, reasons: [...new Set(failures)] };
}

/**
 * Measures the time from opening a pull request on Gitea until its preview of `examples/voting` shows the page, which needs the database.
 * Each pull request changes the app's code. The first one warms the caches.
 */
export async function measurePreview() {
  await using cleanup = new AsyncDisposableStack();
  const cluster = cleanup.adopt(await RealCluster.up({ purpose: 'b', hosts: 3 }), (started) => started.down());
  const host = cluster.host(1);
  await waitUntilAllAlive(cluster.hosts);
  await cluster.pushImages('python', 'redis', 'postgres');
  const gitea = cleanup.use(await startGitea(cluster));
  const repository = await gitea.createRepository('voting');
  const read = (path: string) => readFileSync(resolve(import.meta.dirname, '../../../examples/voting', path), 'utf8');
  const paths = ['compose.yaml', 'app/Dockerfile', 'app/web.py', 'app/worker.py'];
  const first = await repository.push('main', {
    ...Object.fromEntries(paths.map((path) => [path, read(path)])),
    '.env': ['python', 'redis', 'postgres']
      .map((name) => `${name.toUpperCase()}_IMAGE=127.0.0.1:5000/test/${name}:1\n`)
      .join(''),
  });
  await host.exec('shoal', 'setting', 'set', 'ingress', '--domain', 'apps.test');
  await host.api('PATCH', '/v1/stacks/voting', { body: {} });
  await put(host, '/v1/stacks/voting/secrets/git', { value: gitea.token });
  const auth = { type: 'token', secret: 'git' };
  await put(host, '/v1/stacks/voting/git', { url: repository.url, auth, pollIntervalMs: 0, buildLimits });
  await put(host, '/v1/stacks/voting/forge/webhook', { origin: 'http://127.0.0.1:7420' });
  await pushEnded(host, 'voting', first);
  await host.exec('shoal', 'stack', 'preview', 'set', 'voting', '--enable');

  const servedMs: number[] = [];
  for (let run = 0; run <= runs(5); run++) {
    await repository.push(`change-${run}`, { 'app/web.py': `${read('app/web.py')}# ${run}\n` });
    await waitForIdle();
    const startMs = performance.now();
    const number = await repository.openPullRequest(`change-${run}`);
    servedMs.push(await timeUntil(startMs, () => pageOf(host, `voting-pr-${number}.apps.test`, '/')));
    await repository.setPullRequest(number, 'closed');
    await timeUntil(
      performance.now(),
      async () => (await host.api('GET', `/v1/stacks/voting-pr-${number}`)).status === 404,
    );
  }
  const [coldMs] = servedMs.splice(0, 1);
  table('a preview of the voting app, ms', { served: spread(servedMs), 'first one': { p50: round(coldMs ?? 0) } });
  return { medianMs: round(median(servedMs)), coldMs, servedMs };
}
