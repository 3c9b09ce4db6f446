import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Container } from '../../../protocol/schemas/foundation/host.ts';
import { containersOf, deployed } from '../../framework/deploys.ts';
import { RealCluster } from '../../framework/real-cluster.ts';
import type { RealHost } from '../../framework/real-host.ts';
import { waitFor } from '../../framework/wait.ts';
import { addRoute, curl, echoServer, firstContainer, onHost, runIn } from './fixtures.ts';

describe('two zones', { tags: 'long' }, () => {
  let cluster: RealCluster;
  let h1: RealHost;
  let h2: RealHost;
  let client: Container;

  beforeAll(async () => {
    cluster = await RealCluster.up({ purpose: 'z', hosts: 2 });
    [h1, h2] = [cluster.host(1), cluster.host(2)];
    await cluster.pushImages('python');
    await h1.api('PATCH', '/v1/stacks/shop', { body: {} });
    await h1.exec('shoal', 'host', 'set', 'h1', '--label', 'zone=a');
    await h1.exec('shoal', 'host', 'set', 'h2', '--label', 'zone=b');
    await deployed(h1, 'shop/client', { spec: onHost('h2') });
    client = await firstContainer(h1, 'shop/client');
  }, 600_000);
  afterAll(() => cluster?.down());

  /** Returns the hosts whose replicas served these responses. */
  async function servers(responses: string): Promise<string> {
    const replicas = await containersOf(h1, 'shop/web');
    const serving = replicas.filter(({ address }) => responses.includes(`one ${address} `));
    return serving
      .map(({ hostName }) => hostName)
      .sort()
      .join();
  }
  const viaAddress = async () =>
    servers((await runIn(cluster, client, 'sh', '-c', 'for i in $(seq 24); do wget -qO- http://web:8000/; done')).out);
  const viaPort = async (host: RealHost, port: number) =>
    servers(await curl(host, '-H', 'Host: shop.test', '-H', 'Connection: close', `http://${host.ip}:${port}/[1-24]`));
  const paths = async () => [
    await viaAddress(),
    await viaPort(h1, 80),
    await viaPort(h2, 80),
    await viaPort(h1, 7_000),
  ];
  const until = (...expected: string[]) =>
    waitFor(`the split ${expected.join(' ')}`, async () => (await paths()).join(' ') === expected.join(' '));

  it('keep the traffic of app addresses and routes, also after an agent restart', async () => {
    await deployed(h1, 'shop/web', { replicas: 2, spec: echoServer('one') });
    await addRoute(h1, 'shop/web', { protocol: 'http', host: 'shop.test', targetPort: 8_000 });
    await addRoute(h1, 'shop/web', { protocol: 'tcp', port: 7_000, targetPort: 8_000 });
    await until('h2', 'h1', 'h2', 'h1');
    expect(await h2.exec('shoal', 'app', 'show', 'shop/web')).toContain('(zone b, 100% from this host)');
    await h2.stop('agent');
    await h2.start('agent');
    await until('h2', 'h1', 'h2', 'h1');
  });

  it('place an app near another, and explain that', async () => {
    const deploy = ['shoal', 'deploy', 'shop/worker', '--image', 'shoal-test:1', '--memory', '32m', '--replicas', '2'];
    await h1.exec(...deploy, '--affinity', 'near=client', '--affinity', 'near=typo');
    expect((await containersOf(h1, 'shop/worker')).map(({ hostName }) => hostName)).toEqual(['h2', 'h2']);
    expect(await h1.exec('shoal', 'op', 'why', 'shop/worker')).toMatch(
      /zone of shop\/client: b\nIgnored near=shop\/typo/,
    );
  });

  it('share the traffic of an app that turns the preference off', async () => {
    await h1.exec('shoal', 'upgrade', 'shop/web', '--zone-routing', 'off');
    await until('h1,h2', 'h1,h2', 'h1,h2', 'h1,h2');
  });
});
