import { readFileSync, statSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import type { NetworkState } from '../../../../agent/traffic/network/core/network-state.ts';
import {
  type Container,
  containerOf,
  type Host,
  networkAppOf,
  OUTSIDE,
  PATIENTLY,
  signal,
  Testbed,
} from './testbed.ts';

const VIP = '10.216.0.1';

let bed: Testbed;
let h1: Host;
let h2: Host;
// Containers are named after their network and host. `a1b` is a second one on network a and host 1.
let a1: Container;
let a1b: Container;
let a2: Container;
let b1: Container;
let b2: Container;
let internal1: Container;

const eventually = <T>(read: () => T | Promise<T>) => expect.poll(read, PATIENTLY);
const from = (server: string, client: { address: string } | string): string =>
  `${server} ${typeof client === 'string' ? client : client.address}`;
const web = (...endpoints: Parameters<typeof networkAppOf>[2]) => ({ apps: [networkAppOf('web', VIP, endpoints)] });

async function expectSilent(...attempts: Promise<string>[]): Promise<void> {
  expect(await Promise.all(attempts)).toEqual(attempts.map(() => 'silent'));
}

/** Opens a connection to an echo server, and waits until it works. */
async function openConnection({ namespace }: Container | Host, address: string) {
  const client = namespace.start(['socat', '-', `TCP:${address}:7`]);
  client.write('first\n');
  await eventually(client.output).toContain('first');
  return client;
}

beforeAll(async () => {
  bed = await Testbed.create();
  [h1, h2] = await Promise.all([bed.addHost(1), bed.addHost(2)]);
  expect(await h1.status()).toMatchObject({ hasState: false, mtu: 1_420 });
  expect(await h1.dataplane.lastState(signal)).toBeUndefined();
  // As on a real host, the first state comes before the bridge.
  await bed.apply();
  expect(await h1.dataplane.probe(h1.subnet, 'full', signal)).toMatchObject({ servesDns: true });
  await Promise.all([bed.addBridge(h1), bed.addBridge(h2)]);
  [a1, a1b, a2, b1, b2, internal1] = await Promise.all([
    bed.addContainer(h1, 'a1', 2, { networks: ['a'] }),
    bed.addContainer(h1, 'a1b', 3, { networks: ['a', 'c'] }),
    bed.addContainer(h2, 'a2', 2, { networks: ['a', 'c'] }),
    bed.addContainer(h1, 'b1', 4, { networks: ['b'] }),
    bed.addContainer(h2, 'b2', 4, { networks: ['b'] }),
    bed.addContainer(h1, 'internal1', 5, { networks: ['c'], isInternal: true }),
  ]);
  await bed.apply();
  await vi.waitFor(async () => expect(await a1.namespace.attempt(a2.address)).toBe(from('a2', a1)), PATIENTLY);
});

afterAll(() => bed.destroy());

describe('isolation', () => {
  beforeAll(() => bed.apply());

  it('connects containers that share a network, on one host and across hosts', async () => {
    expect(await a1.namespace.get(a1b.address)).toBe(from('a1b', a1));
    expect(await a2.namespace.get(a1.address)).toBe(from('a1', a2));
    expect(await b1.namespace.get(b2.address)).toBe(from('b2', b1));
  });

  it('separates all others, and keeps containers from the gateways of other hosts', () =>
    expectSilent(
      a1.namespace.attempt(b1.address),
      a1.namespace.attempt(b2.address),
      b2.namespace.attempt(a1.address),
      a1.namespace.attempt(h2.gateway),
    ));

  it('lets hosts reach every container and each other', async () => {
    expect(await h1.namespace.get(internal1.address)).toBe(from('internal1', h1.gateway));
    expect(await h1.namespace.get(b2.address)).toBe(from('b2', h1.gateway));
    expect(await h1.namespace.get(h2.gateway)).toBe(from('host2', h1.gateway));
  });

  it('masquerades traffic to the outside, and lets nothing in from there', async () => {
    expect(await a1.namespace.get(OUTSIDE)).toBe(from('outside', h1));
    await bed.outside.sh(`ip route add 10.208.0.0/12 via ${h1.address}`);
    await expectSilent(...[a1.address, a2.address, h1.gateway].map((address) => bed.outside.attempt(address)));
  });

  it('gives an internal container its network and DNS, and nothing else', async () => {
    expect(await internal1.namespace.get(a2.address)).toBe(from('a2', internal1));
    expect(await internal1.namespace.get(OUTSIDE)).toBe('unreachable');
    await internal1.namespace.sh(`socat -u /dev/null TCP:${h1.gateway}:53,connect-timeout=10`);
    await expectSilent(internal1.namespace.attempt(h1.gateway), internal1.namespace.attempt(h1.address));
  });

  it('accepts a sender that only its own host knows, and vetoes one that it knows better', async () => {
    const { containers } = bed.stateOf(h1);
    await h2.dataplane.apply(bed.stateOf(h2, { containers: containers.filter(({ id }) => id !== a1.id) }), signal);
    const moved = containers.map((each) => (each.id === b1.id ? { ...each, networks: ['a'] } : each));
    await h1.dataplane.apply(bed.stateOf(h1, { containers: moved }), signal);
    expect(await a1.namespace.get(a2.address)).toBe(from('a2', a1));
    await expectSilent(b1.namespace.attempt(a2.address));
  });
});

describe('an app address', () => {
  it("balances by weight and keeps the client's address", async () => {
    await bed.apply(web({ ...a1b, weight: 100 }, { ...a2, weight: 300 }, { ...a1, weight: 0 }));
    const output = await a1.namespace.sh(`for i in $(seq 80); do socat -u TCP:${VIP}:80 -; done`);
    const counts = Object.groupBy(output.split('\n'), (line) => line);
    expect(Object.keys(counts).sort()).toEqual([from('a1b', a1), from('a2', a1)]);
    // The mean is 60, and 40 is five standard deviations below it.
    expect(counts[from('a2', a1)]?.length).toBeGreaterThanOrEqual(40);
  });

  it('works for the endpoint itself and for hosts, but not for other networks', async () => {
    await bed.apply(web(a1));
    expect(await a1.namespace.get(VIP)).toBe(from('a1', h1.gateway));
    expect(await h2.namespace.get(VIP)).toBe(from('a1', h2.gateway));
    await expectSilent(b1.namespace.attempt(VIP), b2.namespace.attempt(VIP));
  });

  it('refuses connections while it has no endpoints', async () => {
    await bed.apply(web());
    expect(await a1.namespace.get(VIP)).toBe('refused');
    expect(await h1.namespace.get(VIP)).toBe('refused');
  });

  it('reaches an endpoint in host mode', async () => {
    const onHost = { ...containerOf(h2, 'web', h2.gateway), isHostMode: true };
    await bed.apply({ ...web(onHost), containers: [...bed.stateOf(h1).containers, onHost] });
    expect(await a1.namespace.get(VIP)).toBe(from('host2', a1));
    expect(await a2.namespace.get(VIP)).toBe(from('host2', a2));
    await expectSilent(a1.namespace.attempt(h2.gateway), internal1.namespace.attempt(VIP));
  });

  it('is not needed to reach a replica in host mode from its own stack', async () => {
    const others = bed.stateOf(h1).containers.map((c) => (c.id === a1.id ? { ...c, networks: ['shop/default'] } : c));
    await bed.apply({ containers: [...others, { ...containerOf(h2, 'web', h2.gateway), isHostMode: true }] });
    expect(await a1.namespace.get(h2.gateway)).toBe(from('host2', a1));
    await expectSilent(b1.namespace.attempt(h2.gateway));
  });

  it('leads to unready replicas, which a forwarded port does not', async () => {
    const app = networkAppOf('web', VIP, [a2]);
    await bed.apply({
      apps: [{ ...app, endpoints: [], unreadyEndpoints: app.endpoints }],
      portForwards: [{ protocol: 'tcp', port: 80, appKey: 'shop/web', targetPort: 80 }],
    });
    expect(await a1.namespace.get(VIP)).toBe(from('a2', a1));
    expect(await bed.outside.get(h1.address)).toBe(from('host1', OUTSIDE));
  });

  it('counts the direct connections to an app with DNS round robin, so that they can drain', async () => {
    await bed.apply({ apps: [{ ...networkAppOf('b2', VIP, [b2]), isDnsrr: true }] });
    const connection = await openConnection(b1, b2.address);
    expect(await h1.dataplane.countConnections([b2.address], signal)).toBe(1);
    await connection.kill();
  });

  it('moves UDP flows from a removed endpoint, and lets its TCP connections drain', async () => {
    await bed.apply(web(a2));
    await eventually(() => a1.namespace.send(VIP)).toBe(from('a2', a1));
    const connection = await openConnection(a1, VIP);
    await bed.apply(web(a1b));
    await eventually(() => a1.namespace.send(VIP)).toBe(from('a1b', a1));
    connection.write('second\n');
    await eventually(connection.output).toContain('second');
    expect(await h1.dataplane.countConnections([a2.address], signal)).toBe(1);
    expect(await h1.dataplane.countConnections([a1b.address], signal)).toBe(0);
    await connection.kill();
    await eventually(() => h1.dataplane.countConnections([a2.address], signal)).toBe(0);
  });

  it('resets the connections to a host that is lost', async () => {
    await bed.apply(web(a2));
    const [balanced, pooled] = await Promise.all([openConnection(a1, VIP), openConnection(h1, a2.address)]);
    const peers = bed.stateOf(h1).peers.map((peer) => ({ ...peer, isLost: true }));
    await h1.dataplane.apply(bed.stateOf(h1, { ...web(a1b), peers }), signal);
    await eventually(() => h1.dataplane.countConnections([a2.address], signal)).toBe(0);
    balanced.write('second\n');
    await eventually(() => [balanced.isRunning(), pooled.isRunning()]).toEqual([false, false]);
  });

  it('sends a redirected port to the proxy, which nothing else can reach', async () => {
    h1.namespace.start(['socat', `TCP-LISTEN:9000,fork,bind=${h1.gateway}`, 'SYSTEM:echo proxy $SOCAT_PEERADDR']);
    const apps = [{ ...networkAppOf('web', VIP, [a2]), networks: [{ name: 'c' }] }];
    await bed.apply({ apps, proxyRedirects: [{ appKey: 'shop/web', port: 80, proxyPort: 9_000 }] });
    await eventually(() => internal1.namespace.get(VIP)).toBe(from('proxy', internal1));
    await expectSilent(b1.namespace.attempt(VIP));
    for (const { namespace } of [a1b, b1, h2]) expect(await namespace.get(h1.gateway, 9_000)).toBe('refused');
  });
});

describe('a forwarded port', () => {
  const portForwards: NetworkState['portForwards'] = [
    { protocol: 'tcp', port: 5_432, appKey: 'shop/web', targetPort: 80 },
    { protocol: 'udp', port: 5_353, appKey: 'shop/web', targetPort: 81 },
  ];

  it('works on every host, from the outside, the host and its containers', async () => {
    await bed.apply({ ...web(a1), portForwards });
    expect(await bed.outside.get(h1.address, 5_432)).toBe(from('a1', OUTSIDE));
    for (const { namespace } of [h1, a1, b1]) expect(await namespace.get(h1.address, 5_432)).toMatch(/^a1 /);
    expect(await b2.namespace.get(h2.address, 5_432)).toBe(from('a1', h2.gateway));
    await expectSilent(internal1.namespace.attempt(h1.address, 5_432));
  });

  it("keeps the client's address through another host, also if the client is one of the two hosts", async () => {
    await bed.apply({ ...web(a1), portForwards });
    for (const [{ namespace }, client] of [
      [{ namespace: bed.outside }, OUTSIDE],
      [h2, h2.address],
      [h1, h1.address],
      [b1, h1.address],
    ] as const) {
      expect(await namespace.get(h2.address, 5_432)).toBe(from('a1', client));
      expect(await namespace.send(h2.address, 5_353)).toBe(from('a1', client));
    }
    // The same client port, through both hosts.
    for (const { address } of [h1, h2]) expect(await bed.outside.send(address, 5_353)).toBe(from('a1', OUTSIDE));
  });

  it('carries large packets through another host, while no network service runs', async () => {
    const echo = (['tcp', 'udp'] as const).map((protocol) => ({
      protocol,
      port: 7,
      appKey: 'shop/web',
      targetPort: 7,
    }));
    a1.namespace.start(['socat', 'UDP-RECVFROM:7,fork', 'PIPE']);
    await bed.apply({ ...web(a1), portForwards: echo });
    await Promise.all([h1, h2].map(({ service }) => service.kill()));
    const echoed = (sizeBytes: number, to: string) =>
      bed.outside.sh(`head -c ${sizeBytes} /dev/zero | socat -t 1 - ${to} | wc -c`).then(Number);
    const udp = `UDP:${h2.address}:7,shut-none`;
    expect(await echoed(3_000_000, `TCP:${h2.address}:7`)).toBe(3_000_000);
    // The first fills the tunnel's MTU, and may not be fragmented.
    for (const sizeBytes of [1_392, 8_000]) expect(await echoed(sizeBytes, udp)).toBe(sizeBytes);
    for (const host of [h1, h2]) host.startService();
    await Promise.all([h1, h2].map((host) => host.status()));
  });

  it('fails, and does not hide the client, while its routing rule is missing', async () => {
    await bed.apply({ ...web(a1), portForwards });
    await h2.service.kill();
    await h2.namespace.sh('ip rule delete priority 92');
    await expectSilent(bed.outside.attempt(h2.address, 5_432));
    h2.startService();
    for (const damage of ['true', 'ip rule delete priority 92', 'ip link delete shoalvx']) {
      await h2.namespace.sh(damage);
      await eventually(() => bed.outside.attempt(h2.address, 5_432)).toBe(from('a1', OUTSIDE));
    }
  });

  it('takes over a UDP flow that began before it had an endpoint', async () => {
    await bed.apply({ ...web(), portForwards });
    expect(await bed.outside.get(h1.address, 5_432)).toBe('refused');
    expect(await bed.outside.send(h1.address, 5_353)).toBe('');
    await bed.apply({ ...web(a2), portForwards });
    await eventually(() => bed.outside.send(h1.address, 5_353)).toBe(from('a2', OUTSIDE));
  });
});

describe('the service', () => {
  beforeAll(() => bed.apply(web(a2)));

  const expectWorking = async (): Promise<void> => {
    await eventually(() => a1.namespace.attempt(VIP)).toBe(from('a2', a1));
    await eventually(() => a1.namespace.attempt(OUTSIDE)).toBe(from('outside', h1));
    await expectSilent(a1.namespace.attempt(b1.address));
  };

  it('probes peers', async () => {
    const healthy = { isReachable: true, passesFullPackets: true, servesDns: true, handshakeAgeS: expect.any(Number) };
    await eventually(() => h1.dataplane.probe(h2.subnet, 'full', signal)).toEqual(healthy);
    expect(await h1.dataplane.probe('10.208.9.0/24', 'quick', signal)).toEqual({ isReachable: false });
  });

  it('writes a resolv.conf that every user can read', async () => {
    const { resolvConfPath } = await h1.status();
    expect(readFileSync(resolvConfPath, 'utf8').match(/^nameserver .*/gm)).toEqual([`nameserver ${h1.gateway}`]);
    expect(statSync(resolvConfPath).mode & 0o777).toBe(0o644);
  });

  it('rejects a malformed state and keeps the last one', async () => {
    const state = bed.stateOf(h1, web({ ...a2, address: '10.208.2.2; flush ruleset' }));
    await expect(h1.dataplane.apply(state, signal)).rejects.toThrow('invalid value');
    expect(await h1.dataplane.lastState(signal)).toEqual(bed.stateOf(h1, web(a2)));
  });

  it('reconfigures nothing for an unchanged state, even after its own restart', async () => {
    const snapshot = () =>
      h1.namespace.sh('nft --handle --stateless list ruleset 2>&1; ip route; wg show shoalwg latest-handshakes');
    const before = await snapshot();
    await h1.service.kill();
    await expect(h1.dataplane.status(signal)).rejects.toMatchObject({ code: 'not-ready' });
    expect(await a1.namespace.get(VIP)).toBe(from('a2', a1));
    await eventually(() => h2.dataplane.probe(h1.subnet, 'quick', signal)).toMatchObject({ isReachable: true });
    h1.startService();
    expect(await h1.status()).toMatchObject({ hasState: true, publicKey: h1.publicKey });
    await bed.apply(web(a2));
    expect(await snapshot()).toBe(before);
  });

  it('blocks all container traffic while its table is missing', async () => {
    await h1.service.kill();
    await h1.namespace.sh('nft delete table ip shoal');
    await expectSilent(
      ...[a1b, b1, a2].map(({ address }) => a1.namespace.attempt(address)),
      a2.namespace.attempt(a1.address),
    );
    h1.startService();
    await expectWorking();
  });

  it.each([
    'nft delete table ip shoal',
    'iptables -F; iptables -t raw -F',
    'ip route flush 10.208.0.0/12',
    'ip route flush dev shoal0',
    'nft flush ruleset',
  ])('repairs "%s"', async (damage) => {
    await h1.namespace.sh(damage);
    await eventually(() => h1.namespace.sh('iptables -S DOCKER-USER || true')).toContain('SHOAL-FORWARD');
    await expectWorking();
  });

  it('sends nothing in clear text while the tunnel is down, and restores it', async () => {
    const capture = bed.outside.start([
      'tcpdump',
      '-Z',
      'root',
      '-lni',
      'host1',
      '--immediate-mode',
      'net 10.0.0.0/8 or icmp',
    ]);
    await eventually(capture.output).toContain('listening');
    await h1.wireguard.kill();
    // With WireGuard in the kernel, the interface does not depend on the process.
    await h1.namespace.sh('ip link delete shoalwg || true');
    await Promise.all([a1, h1].flatMap(({ namespace }) => [namespace.attempt(a2.address), namespace.send(VIP)]));
    h1.startWireguard();
    await expectWorking();
    await h1.namespace.sh(`ping -c 1 ${OUTSIDE}`);
    await eventually(capture.output).toContain('echo reply');
    expect(capture.output()).not.toMatch(/ 10\.2\d\d\./);
  });

  it('configures the other peers when one has a name that does not resolve', async () => {
    const unresolvable = {
      publicKey: `${'A'.repeat(42)}E=`,
      endpoint: 'nowhere.invalid:7423',
      subnet: '10.208.8.0/24',
    };
    const named = { publicKey: `${'B'.repeat(42)}E=`, endpoint: 'localhost:7000', subnet: '10.208.9.0/24' };
    const { peers } = bed.stateOf(h1);
    const more = [unresolvable, named].map((peer) => ({ ...peer, hostId: h2.id, isLost: false }));
    await h1.dataplane.apply(bed.stateOf(h1, { ...web(a2), peers: [...more, ...peers] }), signal);
    await eventually(() => h1.namespace.sh('wg show shoalwg endpoints')).toContain('127.0.0.1:7000');
    expect(await a1.namespace.get(VIP)).toBe(from('a2', a1));
  });

  it('follows the MTU of the underlay, and clamps TCP to it', async () => {
    await h2.namespace.sh('ip link set eth0 mtu 1400');
    await eventually(async () => (await h2.status()).mtu).toBe(1_320);
    await bed.apply({ ...web(a2), mtu: 1_320 });
    const connection = await openConnection(a1, VIP);
    // 40 bytes are headers, and the TCP timestamp option takes 12.
    expect(await a1.namespace.sh(`ss -tin state established dst ${VIP}`)).toContain(' mss:1268 ');
    await connection.kill();
  });

  it('moves to another subnet, and reports a DNS port that is taken there', async () => {
    const other = h2.namespace.start(['socat', 'TCP-LISTEN:53,bind=10.208.3.1,ip-freebind=1', 'PIPE']);
    await eventually(() => h2.namespace.sh('ss -ltn')).toContain('10.208.3.1:53');
    await h2.dataplane.apply(bed.stateOf(h2, { subnet: '10.208.3.0/24' }), signal);
    expect((await h2.status()).problem?.code).toBe('dataplane.dns-down');
    await other.kill();
    await eventually(async () => (await h2.status()).problem).toBeUndefined();
    expect((await h2.namespace.sh('ip address show lo')).match(/10\.208[\d.]+/g)).toEqual(['10.208.3.1']);
  });
});
