/** @module-tag long */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { Floating } from '../../../../agent/traffic/network/core/network-state.ts';
import { type Container, type Host, networkAppOf, OUTSIDE, PATIENTLY, signal, Testbed } from './testbed.ts';

const [DB, CACHE, INGRESS] = ['192.0.2.200', '192.0.2.201', '192.0.2.202'];
const LAUNCHER = join(import.meta.dirname, '../../../../bin/shoal-floating');

let bed: Testbed;
let hosts: [Host, Host];
let db: Container;
let cache: Container;

/** Gives the first host the higher priority. Both apps use port 53, and a route has port 5432 on every host. */
async function apply(floating: readonly Floating[]): Promise<void> {
  const forward = { protocol: 'tcp', port: 53, targetPort: 80 } as const;
  for (const [index, host] of hosts.entries()) {
    const state = bed.stateOf(host, {
      apps: [networkAppOf('cache', '10.216.0.2', [cache]), networkAppOf('db', '10.216.0.1', [db])],
      portForwards: [
        { ...forward, address: DB, appKey: 'shop/db' },
        { ...forward, address: DB, appKey: 'shop/db', protocol: 'udp', targetPort: 81 },
        { ...forward, address: CACHE, appKey: 'shop/cache' },
        { ...forward, port: 5432, appKey: 'shop/cache' },
      ],
      floating: floating.map((each) => ({ ...each, priority: 200 - 100 * index })),
    });
    await host.dataplane.apply(state, signal);
  }
}

const heldBy = async (host: Host) =>
  (await host.namespace.sh('ip -o -4 address show label shoalvip')).match(/192[\d.]+/g) ?? [];
async function holdersOf(address: string): Promise<Host[]> {
  const held = await Promise.all(hosts.map(heldBy));
  return hosts.filter((_, index) => held[index]?.some((each) => each === address));
}
async function holderOf(address: string): Promise<Host> {
  await expect.poll(async () => (await holdersOf(address)).length, PATIENTLY).toBe(1);
  return (await holdersOf(address))[0] ?? expect.unreachable();
}
const pidOf = (host: Host, name: string) => Number(readFileSync(join(host.directory, 'floating', name), 'utf8'));
const otherThan = (host: Host) => (host === hosts[0] ? hosts[1] : hosts[0]);

beforeAll(async () => {
  bed = await Testbed.create();
  hosts = [await bed.addHost(1), await bed.addHost(2)];
  for (const host of hosts) await bed.addBridge(host);
  db = await bed.addContainer(hosts[0], 'db', 2, {});
  cache = await bed.addContainer(hosts[1], 'cache', 2, {});
  for (const { namespace } of hosts) {
    // A firewall like ufw, a port that Docker has published, and a healthy proxy.
    await namespace.sh(`
      iptables -A INPUT -p 112 -j DROP
      iptables -t nat -A PREROUTING -m addrtype --dst-type LOCAL -p tcp --dport 8080 -j DNAT --to ${db.address}:80
      iptables -t raw -F; iptables -A FORWARD -d ${db.address} -j ACCEPT; mkdir /run/shoal-ingress`);
    namespace.start([
      'socat',
      'UNIX-LISTEN:/run/shoal-ingress/control.sock,fork',
      'SYSTEM:read -r _; echo HTTP/1.1 200',
    ]);
  }
  await apply([{ address: DB }, { address: CACHE }, { address: INGRESS, proxyPorts: [80] }]);
});

afterAll(async () => {
  for (const host of hosts) {
    if (host.service.isRunning()) await host.service.kill();
    await host.namespace.sh(`SHOAL_NETWORK_DIR=${host.directory} ${LAUNCHER} stop`);
  }
  bed.destroy();
});

it("leads an app's address only to its ports, and that of the ingress only to the routes", async () => {
  const [holder] = [await holderOf(DB), await holderOf(CACHE), await holderOf(INGRESS)];
  await expect.poll(() => bed.outside.attempt(CACHE, 53), PATIENTLY).toMatch(/^cache /);
  await expect.poll(() => bed.outside.attempt(DB, 53), PATIENTLY).toMatch(/^db /);
  expect(await bed.outside.send(DB, 53)).toMatch(/^db /);
  expect(await bed.outside.get(INGRESS)).toMatch(new RegExp(`^host. ${OUTSIDE}`));
  expect(await bed.outside.get(INGRESS, 5432)).toMatch(/^cache /);
  expect(await bed.outside.get(hosts[0].address, 8080)).toMatch(/^db /);
  for (const port of [7, 80, 5432, 8080]) expect(await bed.outside.get(DB, port), `${port}`).toBe('refused');
  for (const port of [7, 53, 8080]) expect(await bed.outside.get(INGRESS, port), `${port}`).toBe('refused');
  for (const { namespace } of [db, cache, ...hosts]) {
    expect(await namespace.get(DB, 53)).toMatch(/^db /);
    expect(await namespace.get(INGRESS)).toMatch(/^host/);
  }
  expect(await holder.namespace.get(OUTSIDE)).toBe(`outside ${holder.address}`);
  expect(await holder.dataplane.floatingStatus(signal)).toMatchObject({
    addresses: [`${holder.address}/24`],
    routers: [OUTSIDE],
    held: expect.arrayContaining([DB]),
    wanted: [{ address: DB }, { address: CACHE }, { address: INGRESS }],
  });
});

it('drops the VRRP packets of containers', async () => {
  const counted = (host: Host) =>
    host.namespace.sh('iptables -t mangle -vnxL POSTROUTING | awk "/10.208/ { print \\$1 }"');
  await hosts[0].namespace.sh(`iptables -t mangle -A POSTROUTING -s ${db.address} -d ${hosts[1].address}`);
  for (const protocol of [112, 113])
    await db.namespace.sh(`echo x | socat -u - IP4-SENDTO:${hosts[1].address}:${protocol}`);
  expect(await counted(hosts[0])).toBe('1');
});

it('keeps an address while the service restarts and other addresses change', async () => {
  const holder = await holderOf(DB);
  const monitor = holder.namespace.start(['ip', '-4', '-o', 'monitor', 'address']);
  await holder.service.kill();
  holder.startService();
  await holder.status();
  await apply([{ address: DB }]);
  await expect.poll(async () => (await Promise.all(hosts.map(heldBy))).flat(), PATIENTLY).toEqual([DB]);
  await apply([{ address: DB }, { address: INGRESS, proxyPorts: [80] }]);
  await holderOf(INGRESS);
  expect(monitor.output()).toContain(INGRESS);
  expect(monitor.output()).not.toContain(DB);
});

it.each(['vrrp.pid', 'keepalived.pid'])('leaves no duplicate if the process in %s is killed', async (name) => {
  const holder = await holderOf(DB);
  const pid = pidOf(holder, name);
  process.kill(pid, 'SIGKILL');
  await expect.poll(() => pidOf(holder, name), PATIENTLY).not.toBe(pid);
  await holderOf(DB);
  await expect.poll(() => bed.outside.attempt(DB, 53), PATIENTLY).toMatch(/^db /);
});

it('has one holder after a partition, and corrects the ARP caches', async () => {
  const cutOff = otherThan(await holderOf(DB));
  const isolate = (state: string) =>
    bed.outside.sh(`for port in host1 host2; do bridge link set dev $port isolated ${state}; done`);
  const neighbour = () => bed.outside.sh(`ip neighbour show ${DB} | awk '{ print $5 }'`);
  const macOf = (host: Host) => host.namespace.sh(`ip -br link show eth0 | awk '{ print $3 }'`);
  await isolate('on');
  await expect.poll(() => heldBy(cutOff), PATIENTLY).toContain(DB);
  // The host with the lower priority gives way.
  await bed.outside.sh(`ip neighbour replace ${DB} dev lan lladdr ${await macOf(hosts[1])} nud stale`);
  await isolate('off');
  expect(await holderOf(DB)).toBe(hosts[0]);
  await expect.poll(neighbour, PATIENTLY).toBe(await macOf(hosts[0]));
});

it('ignores another keepalived on its host that has the same router id', async () => {
  const holder = await holderOf(DB);
  const theirs = '192.0.2.99';
  const instance = `interface eth0\nvirtual_router_id 200\npriority 250\nadvert_int 0.2\nversion 3\nvirtual_ipaddress {\n${theirs}\n}`;
  await holder.namespace.sh(`printf 'vrrp_instance user {\n${instance}\n}\n' >/run/user.conf`);
  const monitor = holder.namespace.start(['ip', '-4', '-o', 'monitor', 'address']);
  const user = holder.namespace.start(['keepalived', '--dont-fork', '--use-file', '/run/user.conf']);
  await expect.poll(monitor.output, PATIENTLY).toContain(theirs);
  expect(await bed.outside.get(DB, 53)).toMatch(/^db /);
  expect(monitor.output()).not.toContain(DB);
  await user.kill();
});

it('ends keepalived with the last address', async () => {
  const pids = hosts.map((host) => pidOf(host, 'keepalived.pid'));
  await apply([]);
  await expect.poll(() => pids.filter((pid) => existsSync(`/proc/${pid}`)), PATIENTLY).toEqual([]);
  expect((await Promise.all(hosts.map(heldBy))).flat()).toEqual([]);
});
