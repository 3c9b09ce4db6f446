/** @module-tag long */
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { FloatingAddresses } from '../../../protocol/schemas/traffic/floating.ts';
import { deployed } from '../../framework/deploys.ts';
import { RealCluster } from '../../framework/real-cluster.ts';
import type { RealHost } from '../../framework/real-host.ts';
import { waitFor } from '../../framework/wait.ts';
import { addRoute, curl } from './fixtures.ts';

let cluster: RealCluster;
/** The addresses of the ingress and of `team/web`. */
let ingress: string;
let service: string;

const others = (host: RealHost) => cluster.hosts.filter((other) => other !== host);
const holds = async (host: RealHost, address: string) =>
  (await host.exec('ip', '-o', '-4', 'address', 'show', 'to', address)) !== '';

/** Waits until exactly one of these hosts has the address, and a client on another of them gets a response there. */
async function servedBy(address: string, among: readonly RealHost[] = cluster.hosts): Promise<RealHost> {
  const holder = await waitFor(`one holder of ${address}`, async () => {
    const flags = await Promise.all(among.map((host) => holds(host, address)));
    return flags.filter(Boolean).length === 1 && among[flags.indexOf(true)];
  });
  const client = among.find((host) => host !== holder) ?? holder;
  const url = address === ingress ? `http://${address}/` : `http://${address}:53/`;
  await waitFor(`a response from ${url}`, () => curl(client, '--max-time', '1', '-H', 'Host: web.test', url));
  return holder;
}

const listedWithStandbys = (address: string, holder: RealHost) =>
  waitFor(`${address} to be listed with two standbys`, async () => {
    const { items } = (await holder.api<FloatingAddresses>('GET', '/v1/floating-addresses')).body;
    const item = items.find((each) => each.address === address);
    return item?.holders.join() === holder.name && item.standbys.length === 2;
  });

beforeAll(async () => {
  cluster = await RealCluster.up({ purpose: 'fl', hosts: 3 });
  const h1 = cluster.host(1);
  [ingress, service] = [h1.ip.replace(/\d+$/, '230'), h1.ip.replace(/\d+$/, '231')];
  await h1.api('PATCH', '/v1/stacks/team', { body: {} });
  await deployed(h1, 'team/web', { replicas: 3 });
  await addRoute(h1, 'team/web', { host: 'web.test', targetPort: 80 });
  await h1.exec('shoal', 'setting', 'set', 'floating-range', '--range', `${ingress}-${service}`);
  await h1.exec('shoal', 'network', 'floating', 'set', 'ingress', '--address', ingress);
  await h1.exec('shoal', 'network', 'floating', 'set', 'team/web', '--port', '53:80');
}, 600_000);
afterAll(() => cluster?.down());

it("serves both addresses, lists their holders, and hides the holder's own ports", async () => {
  for (const address of [ingress, service]) {
    const holder = await servedBy(address);
    const [client = holder] = others(holder);
    await listedWithStandbys(address, holder);
    await curl(client, '--insecure', `https://${holder.ip}:7443/livez`);
    await expect(curl(client, '--insecure', `https://${address}:7443/livez`)).rejects.toThrow('Failed to connect');
    expect(JSON.stringify((await client.api('GET', '/v1/members')).body)).not.toContain(address);
  }
});

it('leaves a host whose proxy is dead, also while all agents are down, and does not move back', async () => {
  const first = await servedBy(ingress);
  await Promise.all(cluster.hosts.map((host) => host.stop('agent')));
  await first.stop('ingress', 'KILL');
  const second = await servedBy(ingress, others(first));
  expect(await holds(first, ingress)).toBe(false);
  await first.start('ingress');
  await Promise.all(cluster.hosts.map((host) => host.start('agent')));
  await second.kill('network');
  await second.start('network');
  await listedWithStandbys(ingress, second);
  expect(await servedBy(ingress)).toBe(second);
});

it('has one holder again after a partition', async () => {
  const holder = await servedBy(service);
  for (const other of others(holder)) await cluster.script('cut', holder.name, other.name);
  await servedBy(service, others(holder));
  expect(await holds(holder, service)).toBe(true);
  await cluster.script('heal');
  await servedBy(service);
});

it('moves when the holder loses power', async () => {
  const holder = await servedBy(ingress);
  await cluster.script('off', holder.name);
  for (const address of [ingress, service]) await servedBy(address, others(holder));
  await cluster.script('on', holder.name);
});

it('leaves a host that is drained, and is removed when it is released', async () => {
  const holder = await servedBy(service);
  await holder.exec('shoal', 'host', 'drain', holder.name);
  for (const address of [ingress, service]) {
    await servedBy(address, others(holder));
    expect(await holds(holder, address)).toBe(false);
  }
  for (const target of ['ingress', 'team/web']) await holder.exec('shoal', 'network', 'floating', 'rm', target);
  for (const host of cluster.hosts)
    await waitFor('keepalived to end', async () => !(await host.exec('ps', '-eo', 'comm')).includes('keepalived'));
});
