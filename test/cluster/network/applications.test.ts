import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { AppOperation } from '../../../protocol/schemas/operation.ts';
import { accepted, containersOf, deleteApp, deployed, ended, pathOf, succeeded } from '../../framework/deploys.ts';
import { RealCluster, runInCluster } from '../../framework/real-cluster.ts';
import type { RealHost } from '../../framework/real-host.ts';
import { waitFor } from '../../framework/wait.ts';
import { addRoute, curl, echoServer, fetchFrom, firstContainer, onHost, python, runIn, startLoad } from './fixtures.ts';

const MiB = 1024 ** 2;
let cluster: RealCluster;
let h1: RealHost;
let h2: RealHost;
let h3: RealHost;

beforeAll(async () => {
  cluster = await RealCluster.up({ purpose: 'n', hosts: 3 });
  [h1, h2, h3] = [cluster.host(1), cluster.host(2), cluster.host(3)];
  await cluster.pushImages('python', 'redis', 'postgres', 'nginx', 'musl');
  for (const group of ['shop', 'other']) await h1.api('PUT', `/v1/groups/${group}`, { body: {} });
}, 600_000);
afterAll(() => cluster?.down());

const WEB = `
import http.server, psycopg2, redis
class Handler(http.server.BaseHTTPRequestHandler):
    def reply(self, text):
        self.send_response(200); self.end_headers(); self.wfile.write(text.encode())
    def do_POST(self):
        redis.Redis('redis').rpush('votes', self.rfile.read(int(self.headers['Content-Length']))); self.reply('queued')
    def do_GET(self):
        cursor = psycopg2.connect(host='db.shop.internal', user='postgres').cursor()
        cursor.execute('select vote from votes'); self.reply(','.join(row[0] for row in cursor))
http.server.ThreadingHTTPServer(('', 8000), Handler).serve_forever()`;

const WORKER = `
import psycopg2, redis
db = psycopg2.connect(host='db', user='postgres'); db.autocommit = True
db.cursor().execute('create table if not exists votes (vote text)')
queue = redis.Redis('redis.shop')
while True: db.cursor().execute('insert into votes values (%s)', [queue.blpop('votes')[1].decode()])`;

describe('web, Redis, a worker and PostgreSQL on three hosts', () => {
  it('count a vote that is sent to the URL that the deploy prints', async () => {
    await Promise.all([
      deployed(h1, 'shop/redis', {
        spec: { image: 'test/redis:1', health: { tcp: { port: 6_379 } }, ...onHost('h2') },
      }),
      deployed(h1, 'shop/db', {
        spec: {
          image: 'test/postgres:1',
          memoryBytes: 256 * MiB,
          health: { tcp: { port: 5_432 }, startPeriodMs: 120_000 },
          ...onHost('h1'),
        },
      }),
    ]);
    await deployed(h1, 'shop/worker', { spec: { ...python(WORKER), ...onHost('h3') } });
    const flags = [
      '--image',
      'test/python:1',
      '--memory',
      '96m',
      '--constraint',
      'host==h1',
      '--health-tcp',
      '8000',
      '--route',
      '8000',
    ];
    const { exitCode, out, err } = await runInCluster(cluster, 'h2', [
      'shoal',
      'deploy',
      'shop/web',
      ...flags,
      '--',
      'python3',
      '-c',
      WEB,
    ]);
    expect(exitCode, err).toBe(0);
    const [url = ''] = /http:\/\/\S+/.exec(out + err) ?? [];

    expect(await waitFor('the URL', () => curl(h3, '--data', 'cats', url))).toBe('queued');
    await waitFor('the vote to be counted', async () => (await curl(h3, url)) === 'cats');
  });

  it('serve HTTPS on every host, with a certificate from the exported CA', async () => {
    await addRoute(h1, 'shop/web', { host: 'shop.example.test', targetPort: 8_000 });
    const ca = join(cluster.diskOf(h1), 'ca.pem');
    await writeFile(ca, await h2.exec('shoal', 'ca', 'export'));
    for (const { ip } of cluster.hosts) {
      const request = () =>
        curl(h3, '--cacert', ca, '--resolve', `shop.example.test:443:${ip}`, 'https://shop.example.test/');
      expect(await waitFor(`HTTPS on ${ip}`, request)).toBe('cats');
    }
  });

  it('reach Redis through a TCP route on another host', async () => {
    await addRoute(h1, 'shop/redis', { protocol: 'tcp', port: 16_379, targetPort: 6_379 });
    const ping = () =>
      runInCluster(
        cluster,
        'h1',
        ['socat', '-t', '3', '-', `TCP:${h3.ip}:16379,connect-timeout=3`],
        'PING\r\nQUIT\r\n',
      );
    await waitFor('PONG', async () => (await ping()).out.startsWith('+PONG'));
  });

  it("resolve each other from musl and from nginx's resolver", async () => {
    const conf =
      'server { listen 80; resolver 127.0.0.11; set $backend http://web:8000; location / { proxy_pass $backend; } }';
    await Promise.all([
      deployed(h1, 'shop/musl', { spec: { image: 'test/musl:1' } }),
      deployed(h1, 'shop/Front_end.v2', {
        spec: {
          image: 'test/nginx:1',
          volumes: [{ name: 'Page_cache.1', target: '/cache' }],
          files: [{ path: '/etc/nginx/conf.d/default.conf', content: conf }],
        },
      }),
    ]);
    const [musl, db] = await Promise.all([firstContainer(h1, 'shop/musl'), firstContainer(h1, 'shop/db')]);
    const resolve = async (name: string) => (await runIn(cluster, musl, 'resolve', name)).out.trim();
    const [short, ...others] = await Promise.all(
      ['db', 'db.shop', 'db.shop.internal', 'tasks.db', '0.db'].map(resolve),
    );
    expect(short).toMatch(/^10\./);
    expect(others).toEqual([short, short, db.address, db.address]);
    expect(short).not.toBe(db.address);
    await waitFor(
      'the page through nginx',
      async () => (await fetchFrom(cluster, musl, 'http://Front_end.v2/')) === 'cats',
    );
  });
});

describe('isolation', () => {
  it('keeps other groups out, by name, by address and by spoofing, until they share a network', async () => {
    await h1.api('POST', '/v1/networks', { body: { name: 'shared' } });
    const both = [{ name: 'default' }, { name: 'shared', aliases: ['partner'] }];
    await Promise.all([
      deployed(h1, 'other/near', { spec: { ...echoServer('near'), ...onHost('h1') } }),
      deployed(h1, 'other/far', { spec: onHost('h2') }),
      deployed(h1, 'other/friend', { spec: { networks: [{ name: 'shared' }], ...onHost('h2') } }),
      deployed(h1, 'shop/api', { spec: { ...echoServer('api'), networks: both, ...onHost('h1') } }),
    ]);
    const [near, far, friend, api] = await Promise.all(
      ['other/near', 'other/far', 'other/friend', 'shop/api'].map((app) => firstContainer(h1, app)),
    );
    if (!near || !far || !friend || !api) throw new Error('a container is missing');
    const viaAlias = await waitFor('the alias', () => fetchFrom(cluster, friend, 'http://partner:8000/'));
    expect(viaAlias.split(' ')).toEqual(['api', expect.any(String), friend.address]);
    expect(await fetchFrom(cluster, far, 'http://near:8000/')).toMatch(/^near /);

    const attempts = [near, far].flatMap((from) =>
      ['api.shop', api.address].map((to) => fetchFrom(cluster, from, `http://${to}:8000/`)),
    );
    expect(await Promise.all(attempts)).toEqual([undefined, undefined, undefined, undefined]);
    const spoof = await runIn(cluster, near, 'python3', '-c', 'import socket; socket.socket().setsockopt(0, 19, 1)');
    expect(spoof.err).toContain('Operation not permitted');
    await Promise.all(['other/near', 'other/far', 'other/friend'].map((app) => deleteApp(h1, app)));
  });

  it('gives an internal network no route out', async () => {
    await h1.api('POST', '/v1/networks', { body: { name: 'private', internal: true } });
    await deployed(h1, 'other/locked', { spec: { networks: [{ name: 'private' }], ...onHost('h2') } });
    const [locked, api] = await Promise.all([firstContainer(h1, 'other/locked'), firstContainer(h1, 'shop/api')]);
    const connectsOut = async (from: typeof api) =>
      (await runIn(cluster, from, 'timeout', '3', 'nc', h3.ip, '80', '-e', 'true')).exitCode === 0;
    expect(await connectsOut(api)).toBe(true);
    expect(await connectsOut(locked)).toBe(false);
    expect(await fetchFrom(cluster, locked, 'http://locked/')).toContain('shoal test image');
  });
});

describe('traffic during changes', () => {
  it('loses no POST in an upgrade, a rollback, a drain and a scale-down', async () => {
    await Promise.all(
      ['web', 'worker', 'redis', 'db', 'musl', 'Front_end.v2', 'api'].map((app) => deleteApp(h1, `shop/${app}`)),
    );
    await deleteApp(h1, 'other/locked');
    await h1.api('PUT', pathOf('shop/echo'), { body: { rollout: { minHealthyMs: 0, batch: 2 } } });
    await deployed(h1, 'shop/echo', { replicas: 3, spec: echoServer('1') });
    const { assignedPort } = await addRoute(h1, 'shop/echo', { targetPort: 8_000 });
    const load = await startLoad(cluster, h3, `http://${h1.ip}:${assignedPort}/`);
    const change = async (method: string, path: string, body: object) => {
      succeeded(await ended(h1, accepted(await h1.api<AppOperation>(method, path, { body })), 120_000));
      await load.more(4);
    };
    try {
      await change('POST', `${pathOf('shop/echo')}/deployments`, { spec: echoServer('2') });
      expect(load.responses.at(-1)).toMatch(new RegExp(`^2 \\S+ ${h3.ip}$`));
      await change('POST', `${pathOf('shop/echo')}/rollbacks`, {});
      await change('POST', '/v1/hosts/h2/drain', {});
      await change('PATCH', `${pathOf('shop/echo')}/deployments/default`, { replicas: 1 });
    } finally {
      await load.stop();
    }
    expect(load.failures).toEqual([]);
    expect(await containersOf(h1, 'shop/echo')).toHaveLength(1);
  });
});
