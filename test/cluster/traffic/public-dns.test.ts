/** @module-tag long */
import { afterAll, beforeAll, expect, it } from 'vitest';
import { DelegatedDnsZone, RESOLVER, SITE } from '../../framework/delegated-dns-zone.ts';
import { RealCluster } from '../../framework/real-cluster.ts';
import type { RealHost } from '../../framework/real-host.ts';

let cluster: RealCluster;
let zone: DelegatedDnsZone;
let h1: RealHost;
let h2: RealHost;
let h3: RealHost;

const ips = (...hosts: RealHost[]) => hosts.map(({ ip }) => ip).sort();

async function allAreBack(): Promise<void> {
  for (const { ip } of cluster.hosts) await zone.waitForAnswer(ip, ips(h1, h2, h3));
}

beforeAll(async () => {
  cluster = await RealCluster.up({ purpose: 'dns', hosts: 3 });
  [h1, h2, h3] = [cluster.host(1), cluster.host(2), cluster.host(3)];
  // Only the name server's own rules let queries through.
  await h1.exec('iptables', '-A', 'INPUT', '-p', 'udp', '--dport', '53', '-j', 'DROP');
  zone = await DelegatedDnsZone.create(cluster);
}, 600_000);

afterAll(async () => {
  using _zone = zone;
  await cluster?.down();
});

it('fails no request of a visitor while a host is drained and rebooted', async () => {
  using visitor = zone.visit();
  await visitor.reaches(h3.ip);
  await h1.exec('shoal', 'host', 'drain', 'h3', '--wait');
  expect(await zone.lookUp(RESOLVER)).toEqual(ips(h1, h2));
  await cluster.script('off', 'h3');
  await cluster.script('on', 'h3');
  await h1.exec('shoal', 'host', 'uncordon', 'h3');
  await visitor.reaches(h3.ip);
  expect(visitor.failures()).toEqual([]);
}, 300_000);

it('leaves out a dead proxy while the agent is down, and keeps the answers when the agent returns', async () => {
  await h1.stop('agent');
  await h2.stop('ingress', 'KILL');
  await zone.waitForAnswer(h1.ip, ips(h1, h3));
  await h2.start('ingress');
  await allAreBack();
  let isStarting = true;
  const started = h1.start('agent').finally(() => {
    isStarting = false;
  });
  while (isStarting) expect(await zone.lookUp(h1.ip)).toEqual(ips(h1, h2, h3));
  await started;
  await h1.exec('shoal', 'route', 'add', 'site/web', `new.${SITE}:80`);
  await expect.poll(() => zone.lookUp(h1.ip, 'A', `new.${SITE}`), { timeout: 60_000 }).toEqual(ips(h1, h2, h3));
}, 300_000);

it('answers with the hosts of its own side during a partition', async () => {
  for (const peer of ['h1', 'h2']) await cluster.script('cut', 'h3', peer);
  await zone.waitForAnswer(h1.ip, ips(h1, h2));
  await zone.waitForAnswer(h3.ip, ips(h3));
  await cluster.script('heal');
  await allAreBack();
}, 300_000);

it('serves IPv6 addresses over IPv6', async () => {
  await cluster.script('ipv6');
  const address = (await cluster.script('ip', 'h2', '-6')).trim();
  await expect.poll(() => zone.lookUp(address, 'AAAA'), { timeout: 90_000, interval: 500 }).toContain(address);
  await zone.run('curl', '-fsS', '--noproxy', '*', '--resolve', `${SITE}:80:[${address}]`, `http://${SITE}/`);
}, 300_000);

it('takes a name server and ingress host that has lost power out of the caching resolver', async () => {
  await zone.waitForAnswer(RESOLVER, ips(h1, h2, h3));
  await cluster.script('off', 'h3');
  await zone.waitForAnswer(RESOLVER, ips(h1, h2));
  using visitor = zone.visit();
  for (const { ip } of [h1, h2]) await visitor.reaches(ip);
  expect(visitor.failures()).toEqual([]);
}, 300_000);
