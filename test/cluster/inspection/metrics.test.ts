import { chmodSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import type { AppUsageHistory } from '../../../protocol/schemas/inspection/usage.ts';
import type { TrafficHistory } from '../../../protocol/schemas/traffic/traffic.ts';
import { containersOf, deployed } from '../../framework/deploys.ts';
import { RealCluster } from '../../framework/real-cluster.ts';
import { RealHost } from '../../framework/real-host.ts';
import { waitFor } from '../../framework/wait.ts';
import { addRoute, curl, firstContainer, onHost, python } from '../traffic/fixtures.ts';

const server = (version: number) => ({
  ...python(`
import http.server, time
class Handler(http.server.BaseHTTPRequestHandler):
    def log_message(self, *_): pass
    def do_GET(self):
        if 'orders' in self.path: time.sleep(0.3)
        self.send_response(500 if 'pay' in self.path else 200); self.send_header('Content-Type', 'text/plain'); self.end_headers()
        self.wfile.write(b'shop_version ${version}\\n' if self.path == '/stats' else b'')
http.server.ThreadingHTTPServer(('', 8000), Handler).serve_forever()`),
  health: { tcp: { port: 8_000 } },
});

describe('metrics', { tags: 'long' }, () => {
  let cluster: RealCluster;
  const shoal = (...args: string[]) => cluster.host(1).exec('shoal', ...args);
  beforeAll(async () => {
    cluster = await RealCluster.up({ purpose: 'm', hosts: 2 });
    await cluster.pushImages('python');
    await cluster.host(1).api('PATCH', '/v1/stacks/shop', { body: {} });
    await deployed(cluster.host(1), 'shop/web', { replicas: 2, spec: server(1) });
  });
  afterAll(() => cluster?.down());

  it('shows the requests to all hosts and their slow and failing paths, also after the agents restart', async () => {
    await addRoute(cluster.host(1), 'shop/web', { protocol: 'http', host: 'shop.test', targetPort: 8_000 });
    for (const host of cluster.hosts) {
      const get = (path: string) => curl(host, '-H', 'Host: shop.test', `http://127.0.0.1${path}`);
      await waitFor('the route', () => get('/').then(() => true));
      for (const path of ['/orders/1?token=secret', '/orders/2', '/pay']) await get(path).catch(() => undefined);
    }
    const read = async () => {
      const history: TrafficHistory = JSON.parse(await shoal('route', 'usage', 'shop.test', '--json'));
      const { slowest, failing } = history.paths;
      const isComplete = slowest.some(({ path, requests }) => path === '/orders/*' && requests === 4);
      return isComplete && failing.some(({ path, errors }) => path === '/pay' && errors === 2) && history;
    };
    const usage = async () =>
      (await cluster.host(1).api<AppUsageHistory>('GET', '/v1/stacks/shop/apps/web/metrics')).body.history;
    const before = await waitFor('the paths', read);
    const [firstAtMs] = await waitFor('usage', async () => (await usage()).atMs.length > 0 && (await usage()).atMs);
    expect(before.total.p99Ms).toBeGreaterThan(250);
    for (const host of cluster.hosts) {
      await host.stop('agent');
      await host.start('agent');
    }
    expect((await waitFor('the same history', read)).total).toEqual(before.total);
    expect((await usage()).atMs[0]).toBe(firstAtMs);
    expect(await shoal('route', 'usage', 'shop/web', '--since', '30d')).toMatch(/Most failing paths.*\n.*\n\/pay /);
  });

  it('lets Prometheus scrape each replica, from an app and from outside the mesh, also after a redeploy', async () => {
    const h1 = cluster.host(1);
    await shoal('app', 'set', 'shop/web', '--metrics', '8000/stats');
    await cluster.script('up', '3', '--no-agent', '--no-engine');
    const folder = join(cluster.diskOf(h1), 'prometheus');
    mkdirSync(folder);
    await shoal('cert', 'ca', '-o', join(folder, 'ca.crt'));
    await shoal('token', 'create', 'prometheus', '--mesh-role', 'guest', '--out', join(folder, 'token'));
    for (const name of ['ca.crt', 'token']) chmodSync(join(folder, name), 0o644);
    const access = {
      authorization: { type: 'Bearer', credentials: readFileSync(join(folder, 'token'), 'utf8').trim() },
      tls_config: { ca_file: join(folder, 'ca.crt') },
    };
    const job = (name: string, query: string) => ({
      job_name: name,
      ...(query === '' && access),
      http_sd_configs: [{ url: `https://${h1.ip}:7443/v1/metrics/targets${query}`, refresh_interval: '2s', ...access }],
    });
    const config = {
      global: { scrape_interval: '2s' },
      scrape_configs: [job('api', ''), job('direct', '?direct=true')],
    };
    writeFileSync(join(folder, 'config.yml'), JSON.stringify(config));
    const prometheus = (data: string) => [
      '/usr/bin/prometheus',
      `--config.file=${folder}/config.yml`,
      `--storage.tsdb.path=${data}`,
    ];
    const spec = {
      ...onHost('h2'),
      image: 'test/python:1',
      memoryBytes: 256 * 1024 ** 2,
      command: prometheus('/tmp/data'),
      binds: ['/usr/bin/prometheus', folder].map((path) => `${path}:${path}:ro`),
    };
    await deployed(h1, 'shop/prometheus', { spec });
    const inMesh = (await firstContainer(h1, 'shop/prometheus')).address;
    const outside = await RealHost.of('h3', (args) => cluster.script(...args));
    onTestFinished(() => outside.close());
    await outside.spawnInNetwork(...prometheus(join(folder, 'data')), '--log.level=error');

    for (const version of [1, 2]) {
      if (version === 2) await deployed(h1, 'shop/web', { replicas: 2, spec: server(2) });
      const names = (await containersOf(h1, 'shop/web'))
        .filter((each) => each.version === version)
        .map(({ name }) => name);
      for (const [address, jobs] of [
        [inMesh, ['api', 'direct']],
        [outside.ip, ['api']],
      ] as const) {
        const scraped = async () => {
          const { data } = JSON.parse(await curl(h1, `http://${address}:9090/api/v1/query?query=shop_version`));
          const series: { metric: Record<string, string>; value: [number, string] }[] = data.result;
          return series.map(({ metric, value }) => `${metric.job} ${metric.instance} ${value[1]}`).sort();
        };
        const expected = jobs.flatMap((name) => names.map((instance) => `${name} ${instance} ${version}`)).sort();
        await expect.poll(scraped, { timeout: 60_000, interval: 1_000 }).toEqual(expected);
      }
    }
  });
});
