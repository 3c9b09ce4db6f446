/** @module-tag long */

import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { text } from 'node:stream/consumers';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Container } from '../../../protocol/schemas/foundation/host.ts';
import type { IngressStatus } from '../../../protocol/schemas/traffic/ingress.ts';
import { containersOf, deployed, pathOf } from '../../framework/deploys.ts';
import { RealCluster, runInCluster, spawnInCluster } from '../../framework/real-cluster.ts';
import type { RealHost } from '../../framework/real-host.ts';
import { waitFor } from '../../framework/wait.ts';
import { addRoute, curl, echoServer, fetchFrom, firstContainer, onHost, python, runIn, startLoad } from './fixtures.ts';

let cluster: RealCluster;
let h1: RealHost;
let h2: RealHost;
let h3: RealHost;
/** A container on h1. `team/far` runs only on h2, and `team/echo` on h1 and h2. */
let client: Container;
let farPort: number | undefined;

// The underlay's MTU is smaller than usual, and larger packets are dropped silently.
beforeAll(async () => {
  cluster = await RealCluster.up({ purpose: 'w', hosts: 3, mtu: 1_400 });
  [h1, h2, h3] = [cluster.host(1), cluster.host(2), cluster.host(3)];
  await cluster.pushImages('python');
  await h1.api('PATCH', '/v1/stacks/team', { body: {} });
  for (const app of ['far', 'echo'])
    await h1.api('PUT', pathOf(`team/${app}`), { body: { onHostLoss: { replace: 'never', afterMs: 0 } } });
  await Promise.all([
    deployed(h1, 'team/client', { spec: { ...python('import time; time.sleep(1e6)'), ...onHost('h1') } }),
    deployed(h1, 'team/far', { spec: { ...echoServer('far'), ...onHost('h2') } }),
    deployed(h1, 'team/echo', {
      replicas: 2,
      spec: { ...echoServer('echo'), constraints: [{ label: 'host', op: '!=', values: ['h3'] }] },
    }),
  ]);
  client = await firstContainer(h1, 'team/client');
  farPort = (await addRoute(h1, 'team/far', { targetPort: 8_000 })).assignedPort;
}, 600_000);
afterAll(() => cluster?.down());

const reachesFar = async () => (await fetchFrom(cluster, client, 'http://far:8000/'))?.startsWith('far ') === true;
const farUrl = (host: RealHost) => `http://${host.ip}:${farPort}/`;
const isRepaired = async () => {
  await waitFor('the container network', reachesFar, 90_000);
  await waitFor('the ingress of h2', () => curl(h3, farUrl(h2)));
};
const statusOf = async (name: string) => (await h1.api<{ status: string }>('GET', `/v1/hosts/${name}`)).body.status;

describe('an underlay with an MTU of 1400', () => {
  it('carries large transfers, and passes the checks of shoal doctor', async () => {
    await isRepaired();
    const upload = "import urllib.request as r; print(r.urlopen('http://far:8000/', b'x' * 2**20, timeout=20).status)";
    expect((await runIn(cluster, client, 'python3', '-c', upload)).out.trim()).toBe('200');
    const { out } = await runInCluster(cluster, 'h1', ['shoal', 'doctor']);
    expect(out).toContain('1320');
    expect(out).not.toContain('FAIL');
  });
});

describe('a killed agent', () => {
  it('interrupts neither traffic, DNS nor the ingress, and its restart loses no request', async () => {
    const loads = await Promise.all([h1, h2].map((host) => startLoad(cluster, h3, farUrl(host))));
    const far = await firstContainer(h1, 'team/far');
    try {
      await h2.kill('agent');
      await waitFor('h2 to be declared dead', async () => (await statusOf('h2')) === 'dead');
      expect(await reachesFar()).toBe(true);
      expect(await fetchFrom(cluster, far, 'http://echo:8000/')).toMatch(/^echo /);
      await Promise.all(loads.map((load) => load.more(20)));
      await h2.start('agent');
      await waitFor('h2 to be alive', async () => (await statusOf('h2')) === 'alive');
      await Promise.all(loads.map((load) => load.more(20)));
    } finally {
      await Promise.all(loads.map((load) => load.stop()));
    }
    expect(loads.flatMap(({ failures }) => failures)).toEqual([]);
  });
});

describe('killed services and a reboot', () => {
  it('are repaired, and nothing crosses hosts in clear text meanwhile', async () => {
    // A default route gives packets a way to leak. Test hosts have none otherwise.
    await h1.exec('ip', 'route', 'replace', 'default', 'via', h3.ip);
    const filter = 'net 10.208.0.0/12 or icmp[icmptype] == icmp-echo';
    const capture = spawnInCluster(
      cluster,
      'exec',
      'h1',
      '--',
      'tcpdump',
      '-Z',
      'root',
      '-c',
      '1',
      '-lni',
      'eth0',
      filter,
    );
    const captured = text(capture.stdout);
    await once(capture.stderr, 'data');
    for (const [host, unit] of [
      [h1, 'wireguard'],
      [h2, 'ingress'],
      [h2, 'network'],
    ] as const) {
      await host.stop(unit, 'KILL');
      await reachesFar();
      await host.start(unit);
      await isRepaired();
    }
    await h2.kill('engine');
    await h2.start('engine');
    await isRepaired();
    await cluster.script('off', 'h2');
    await cluster.script('on', 'h2');
    await isRepaired();
    // The capture ends with its first packet, which must be this one.
    await h1.exec('ping', '-c', '1', h3.ip);
    expect(await captured).toMatch(new RegExp(`${h1.ip} > ${h3.ip}: ICMP echo request`));
  });
});

describe('the firewall', () => {
  it("passes nothing between containers without Shoal's table", async () => {
    const local = (await containersOf(h1, 'team/echo')).find(({ hostName }) => hostName === 'h1');
    const far = await firstContainer(h1, 'team/far');
    const reached = () =>
      Promise.all(
        [local, far].map(async (to) => (await fetchFrom(cluster, client, `http://${to?.address}:8000/`)) !== undefined),
      );
    expect(await reached()).toEqual([true, true]);
    await h1.stop('network');
    await h1.exec('nft', 'delete', 'table', 'ip', 'shoal');
    expect(await reached()).toEqual([false, false]);
    await h1.start('network');
    await waitFor('the table to return', async () => !(await reached()).includes(false));
  });

  it('returns after all rules of the host are flushed', async () => {
    await h1.exec('nft', 'flush', 'ruleset');
    await waitFor('the table to return', () => h1.exec('nft', 'list', 'table', 'ip', 'shoal'));
    await isRepaired();
  });
});

describe('port 80 in use by another program', () => {
  it('is reported for that host, and affects neither other hosts nor other routes', async () => {
    // It listens until it gets its first connection.
    const squatter = spawnInCluster(
      cluster,
      'exec',
      'h3',
      '--',
      'socat',
      '-d',
      '-d',
      'TCP-LISTEN:80,reuseaddr',
      'EXEC:true',
    );
    await once(squatter.stderr, 'data');
    await addRoute(h1, 'team/far', { host: 'far.test', targetPort: 8_000 });
    const failed = await waitFor('the failure', async () =>
      (await h1.api<IngressStatus>('GET', '/v1/ingress')).body.hosts.find(({ state }) => state === 'failed'),
    );
    expect(failed).toMatchObject({ hostName: 'h3', detail: expect.stringMatching(/port 80/i) });
    expect(await waitFor('h1', () => curl(h2, '--header', 'Host: far.test', `http://${h1.ip}/`))).toMatch(/^far /);
    expect(await curl(h2, farUrl(h3))).toMatch(/^far /);
    await waitFor('h3 to take the port', () => curl(h2, '--header', 'Host: far.test', `http://${h3.ip}/`));
  });
});

/** Sends on one UDP flow and one TCP connection, both of which start out on the given replica. Prints who responds on each. */
const POOLED_CLIENT = `
import http.client, socket, sys, threading, time
target, address = sys.argv[1], socket.gethostbyname('echo')
def connect_udp():
    flow = socket.socket(type=socket.SOCK_DGRAM); flow.settimeout(1); flow.connect((address, 8000))
    def ask():
        flow.send(b'?'); return flow.recv(100)
    return ask
def connect_tcp():
    pooled = http.client.HTTPConnection(address, 8000)
    def ask():
        try: pooled.request('GET', '/'); return pooled.getresponse().read()
        except OSError: pooled.close(); raise
    return ask
def follow(name, connect):
    ask = connect()
    while ask().split()[1].decode() != target: ask = connect()
    print(name, 'pinned', flush=True)
    while True:
        time.sleep(0.2)
        try:
            if ask().split()[1].decode() != target: return print(name, 'moved', flush=True)
        except OSError: pass
for pair in [('udp', connect_udp), ('tcp', connect_tcp)]: threading.Thread(target=follow, args=pair).start()`;

describe('a host that loses power', () => {
  it('gets no more requests, and pooled connections and UDP flows move', async () => {
    const victim = await waitFor('the replica on h2', async () =>
      (await containersOf(h1, 'team/echo')).find(({ hostName, ready }) => hostName === 'h2' && ready),
    );
    const { assignedPort } = await addRoute(h1, 'team/echo', { targetPort: 8_000 });
    const load = await startLoad(cluster, h3, `http://${h1.ip}:${assignedPort}/`);
    const pooled = spawnInCluster(
      cluster,
      'exec',
      'h1',
      '--',
      'docker',
      'exec',
      client.name,
      'python3',
      '-c',
      POOLED_CLIENT,
      victim.address ?? '',
    );
    const said: string[] = [];
    createInterface({ input: pooled.stdout }).on('line', (line) => said.push(line));
    const bothSaid = (word: string) =>
      waitFor(`both flows to be ${word}`, () => said.join().split(word).length === 3, 60_000);
    try {
      await bothSaid('pinned');
      await cluster.script('off', 'h2');
      await bothSaid('moved');
      await load.more(20);
      const failures = load.failures.length;
      await load.more(20);
      expect(load.failures).toHaveLength(failures);
      // Only the requests that were in flight to the host can be lost.
      expect(failures).toBeLessThanOrEqual(4);
    } finally {
      await load.stop();
    }
  });
});
