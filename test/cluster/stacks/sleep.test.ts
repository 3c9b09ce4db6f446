import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Event } from '../../../protocol/schemas/foundation/event.ts';
import { containersOf, deployed, itemsOf } from '../../framework/deploys.ts';
import { RealCluster } from '../../framework/real-cluster.ts';
import type { RealHost } from '../../framework/real-host.ts';
import { waitFor } from '../../framework/wait.ts';
import { addRoute, curl, firstContainer, runIn } from '../traffic/fixtures.ts';

const CROWD = `
const { get } = require('node:http');
const statusOf = () => new Promise((resolve) =>
  get({ host: '127.0.0.1', headers: { host: 'web.test' }, agent: false }, (response) => resolve(response.resume().statusCode))
    .on('error', ({ code }) => resolve(code)));
Promise.all(Array.from({ length: 500 }, statusOf)).then((all) => console.log([...new Set(all)].join()));`;

const STACK = JSON.stringify({
  services: {
    front: {
      image: 'shoal-test:1',
      restart: 'always',
      stop_grace_period: '1s',
      command: [
        'sh',
        '-c',
        'mkdir /www && until wget -qO /www/index.html http://api; do sleep 0.2; done; exec httpd -f -h /www',
      ],
      'x-shoal': { routes: ['front.test:80'], sleepAfter: '10s' },
    },
    api: { image: 'test/nginx:1', restart: 'always', 'x-shoal': { sleepAfter: '10s' } },
  },
});

describe('apps that sleep', { tags: 'long', timeout: 180_000 }, () => {
  let cluster: RealCluster;
  let h1: RealHost;
  let h2: RealHost;

  const asleep = (app = 'shop/web') =>
    waitFor(`${app} to sleep`, async () => (await containersOf(h1, app)).length === 0, 60_000);
  const request = (host: RealHost, name = 'web.test') =>
    curl(host, '--max-time', '60', '-H', `Host: ${name}`, 'http://127.0.0.1/');

  beforeAll(async () => {
    cluster = await RealCluster.up({ purpose: 's', hosts: 2 });
    [h1, h2] = [cluster.host(1), cluster.host(2)];
    await cluster.pushImages('nginx');
    await h1.exec(...'shoal deploy shop/web --image test/nginx:1 --route web.test:80 --sleep-after 10s'.split(' '));
    await h1.exec('sh', '-c', 'cd "$(mktemp -d)" && echo "$1" > compose.yaml && shoal stack deploy site', '-', STACK);
  }, 600_000);
  afterAll(() => cluster?.down());

  it('are woken once by 1,000 requests, which all succeed', async () => {
    await asleep();
    expect(await h2.exec('shoal', 'ls', 'shop')).toContain('sleeping');
    expect(await h2.exec('shoal', 'status')).toMatch(/\d sleeping/);
    const statuses = await Promise.all([h1, h2].map((host) => host.exec(process.execPath, '-e', CROWD)));
    expect(statuses.map((text) => text.trim())).toEqual(['200', '200']);
    expect(await itemsOf<Event>(h1, '/v1/events?stack=shop&app=web&kind=app.waking')).toHaveLength(1);
    expect(await containersOf(h1, 'shop/web')).toHaveLength(1);
  });

  it('wake with the other apps of their stack', async () => {
    await Promise.all([asleep('site/front'), asleep('site/api')]);
    expect(await h1.exec('shoal', 'stack', 'show', 'site')).toMatch(/sleeping/);
    expect(await request(h2, 'front.test')).not.toBe('');
  });

  it('wake for a request that arrived while the agent was down', async () => {
    await asleep();
    await h2.kill('agent');
    await Promise.all([request(h2), h2.start('agent')]);
  });

  it('wake for a container that uses an internal route, also after a deploy', async () => {
    await asleep();
    await h1.exec(...'shoal deploy shop/web --from latest --env A=1'.split(' '));
    await addRoute(h1, 'shop/web', { internal: true, targetPort: 80 });
    await deployed(h1, 'shop/client', {});
    const client = await firstContainer(h1, 'shop/client');
    await asleep();
    expect(await runIn(cluster, client, 'timeout', '30', 'wget', '-qO-', 'http://web/')).toMatchObject({ exitCode: 0 });
  });
});
