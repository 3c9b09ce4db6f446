import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { AppOperation } from '../../../protocol/schemas/foundation/operation.ts';
import { accepted, containersOf, deleteApp, deployed, ended, pathOf, succeeded } from '../../framework/deploys.ts';
import { inExample } from '../../framework/examples.ts';
import { RealCluster, runInCluster } from '../../framework/real-cluster.ts';
import type { RealHost } from '../../framework/real-host.ts';
import { waitFor } from '../../framework/wait.ts';
import { addRoute, curl, echoServer, fetchFrom, firstContainer, onHost, runIn, startLoad } from './fixtures.ts';

let cluster: RealCluster;
let h1: RealHost;
let h2: RealHost;
let h3: RealHost;

beforeAll(async () => {
  cluster = await RealCluster.up({ purpose: 'n', hosts: 3 });
  [h1, h2, h3] = [cluster.host(1), cluster.host(2), cluster.host(3)];
  await cluster.pushImages('python', 'redis', 'postgres', 'nginx', 'musl');
  for (const stack of ['shop', 'other']) await h1.api('PATCH', `/v1/stacks/${stack}`, { body: {} });
}, 600_000);
afterAll(() => cluster?.down());

/** Deploys an example from h2, and returns the last HTTP or TCP URL with an IP address that it prints. */
async function up(example: string, ...args: string[]): Promise<string> {
  const { exitCode, out, err } = await runInCluster(cluster, 'h2', [
    ...inExample(example),
    'shoal',
    'up',
    '--verbose',
    ...args,
  ]);
  expect(exitCode, out + err).toBe(0);
  return out.match(/(http|tcp):\/\/\d\S+/g)?.at(-1) ?? expect.fail(`no URL in: ${out}`);
}

describe('examples/test-environment', { tags: 'long' }, () => {
  it('compiles, starts Redis and then the services, and serves the seeded directory', async () => {
    const url = (await up('test-environment')).replace('tcp:', 'http:');
    const body = await waitFor('the URL', () => curl(h3, url));
    expect(JSON.parse(body)).toEqual({ greeting: 'Hello from the test data', visits: expect.any(Number) });
  });

  it('leaves nothing behind when it is removed with its volumes', async () => {
    await h1.exec('shoal', 'stack', 'rm', 'test-environment', '--purge', '--volumes', '--yes');
    await waitFor('no stack', async () => (await h1.api('GET', '/v1/stacks/test-environment')).status === 404);
    for (const kind of ['containers', 'volumes'])
      await waitFor(
        `no ${kind}`,
        async () => (await h1.api<{ items: unknown[] }>('GET', `/v1/${kind}`)).body.items.length === 0,
      );
  });
});

describe('the services of examples/voting', () => {
  const deploy = (...args: string[]) => up('voting', 'shop', '--route', 'web=shop.example.test:8000', ...args);

  it('are built, and count a vote that is sent to the URL that the deploy prints', async () => {
    const url = await deploy();
    expect(await waitFor('the URL', () => curl(h3, url))).toContain('cats: 0');
    await curl(h3, '--data', '', new URL('/cats', url).href);
    await waitFor('the vote to be counted', async () => (await curl(h3, url)).includes('cats: 1'));
    expect(await h3.exec('shoal', 'stack', 'logs', 'shop')).toContain('counted a vote for cats');
  });

  it('serve the default route and a named one on every host, over HTTP and HTTPS', async () => {
    const ca = join(cluster.diskOf(h1), 'ca.pem');
    await writeFile(ca, await h2.exec('shoal', 'cert', 'ca'));
    for (const { ip } of cluster.hosts) {
      const named = ['--cacert', ca, '--resolve', `shop.example.test:443:${ip}`, 'https://shop.example.test/'];
      // A request without a known name gets a self-signed certificate.
      for (const args of [[`http://${ip}/`], ['--insecure', `https://${ip}/`], named]) {
        const request = () => curl(h3, ...args);
        expect(await waitFor(`${args.at(-1)} on ${ip}`, request)).toContain('cats: 1');
      }
    }
  });

  it('keep their containers when the same files are built and deployed again', async () => {
    const containerIds = async () => (await h2.exec('shoal', 'stack', 'ps', 'shop', '-q')).trim().split('\n');
    const before = await containerIds();
    expect(before).toHaveLength(4);
    await deploy();
    expect(await containerIds()).toEqual(before);
  });

  it('are rolled back if an update keeps exiting, and the error has its last output', async () => {
    const broken = join(cluster.diskOf(h2), 'broken.yaml');
    await writeFile(broken, 'services: { worker: { command: [ls, /missing-file] } }');
    await expect(deploy('-f', 'compose.yaml', '-f', broken)).rejects.toThrow(/last output: .*missing-file/);
    expect(await h2.exec('shoal', 'stack', 'ps', 'shop')).toMatch(/shop-worker-\S+ .* deploy 1 /);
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
    await waitFor('the page through nginx', async () =>
      (await fetchFrom(cluster, musl, 'http://Front_end.v2/'))?.includes('cats: 1'),
    );
  });
});

describe('isolation', () => {
  it('keeps other stacks out, by name, by address and by spoofing, until they share a network', async () => {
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
    await Promise.all(['musl', 'Front_end.v2', 'api'].map((app) => deleteApp(h1, `shop/${app}`)));
    await h1.exec('shoal', 'stack', 'rm', 'shop', '--purge', '--volumes', '--yes');
    await deleteApp(h1, 'other/locked');
    await h1.api('PATCH', '/v1/stacks/shop', { body: {} });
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
