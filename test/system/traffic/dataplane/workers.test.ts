import { afterAll, beforeAll, describe, expect, it } from 'vitest';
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

let bed: Testbed;
let member: Host;
/** A worker that runs the real rules. */
let honest: Host;
/** A worker whose root has removed its rules. It has one replica, on the network `a`. */
let hostile: Host;
// Containers are named after their network and host.
let a1: Container;
let b1: Container;
let a2: Container;
let b2: Container;

const ASSIGNED = '10.208.3.2';
const UNASSIGNED = '10.208.3.9';
const APP = '10.216.0.1';

const eventually = <T>(read: () => T | Promise<T>) => expect.poll(read, PATIENTLY);

function configure(host: Host, isAssigned = true) {
  const base = bed.stateOf(host);
  const workers = [honest.id, hostile.id].filter((id) => id !== host.id);
  const paths = Object.fromEntries(workers.map((id) => [id, { relay: member.id }]));
  const state: NetworkState = {
    ...base,
    peers: base.peers.map(({ endpoint, ...peer }) =>
      workers.includes(peer.hostId) ? { ...peer, isWorker: true } : { ...peer, ...(endpoint && { endpoint }) },
    ),
    nat: { hostIds: workers, agentPorts: [80], ...(host !== member && { report: { relays: [], direct: [] }, paths }) },
    containers: [
      ...base.containers,
      // It opens the member's ports to the containers of other members.
      { ...containerOf(member, 'in-host-mode', member.gateway), isHostMode: true },
      ...(isAssigned ? [{ ...containerOf(hostile, 'a3', ASSIGNED), networks: ['a'] }] : []),
    ],
    apps: [networkAppOf('b1', APP, [b1])],
    portForwards: [{ protocol: 'tcp', port: 8080, appKey: 'shop/b1', targetPort: 80 }],
    openPorts: [80],
  };
  return host.dataplane.apply(state, signal);
}

/** Returns the response to root on the hostile worker, or an empty string. */
const get = (source: string, address: string, port = 80) =>
  hostile.namespace.sh(`socat -u TCP:${address}:${port},bind=${source},connect-timeout=0.5 - 2>/dev/null || true`);

/** Counts the packets from the tunnel that a namespace has accepted or forwarded, even if no response could return. */
const countingRules = (hook: string) =>
  `nft add table ip seen '{ chain in { type filter hook ${hook} priority 100; tcp dport { 53, 80 } counter; }; }'`;

beforeAll(async () => {
  bed = await Testbed.create();
  [member, honest, hostile] = await Promise.all([bed.addHost(1), bed.addHost(2), bed.addHost(3)]);
  await Promise.all([member, honest].map((host) => bed.addBridge(host)));
  [a1, b1, a2, b2] = await Promise.all([
    bed.addContainer(member, 'a1', 2, { networks: ['a'] }),
    bed.addContainer(member, 'b1', 3, { networks: ['b'] }),
    bed.addContainer(honest, 'a2', 2, { networks: ['a'] }),
    bed.addContainer(honest, 'b2', 3, { networks: ['b'] }),
  ]);
  await configure(member);
  await Promise.all([configure(honest), configure(hostile)]);
  await hostile.service.kill();
  await hostile.namespace.sh(`
    nft flush ruleset
    for each in ${ASSIGNED} ${UNASSIGNED} ${b1.address.replace(/3$/, '9')} 10.208.2.9; do ip address add $each/32 dev lo; done
    wg set shoalwg peer '${member.publicKey}' allowed-ips 0.0.0.0/0
    ip route add ${OUTSIDE} dev shoalwg; ip route add 198.51.100.1 dev shoalwg`);
  await member.namespace.sh('ip address add 198.51.100.1/32 dev eth0');
}, 60_000);

afterAll(() => bed.destroy());

describe('root on a worker', () => {
  it('reaches nothing but the networks of its replicas, from any source address, while no network service runs', async () => {
    for (const { address } of [a1, a2]) await eventually(() => get(ASSIGNED, address)).toContain(ASSIGNED);
    await Promise.all([member, honest].map((host) => host.service.kill()));
    const targets = [member.namespace, honest.namespace, b1.namespace, b2.namespace, bed.outside];
    await Promise.all(targets.map((namespace) => namespace.sh(countingRules('input'))));
    const others = [hostile.gateway, UNASSIGNED, '10.208.1.9', '10.208.2.9'];
    const closed: [string, number?][] = [
      ...[b1.address, b2.address, member.gateway, honest.gateway, APP, OUTSIDE, '198.51.100.1'].map((to): [string] => [
        to,
      ]),
      [member.gateway, 53],
      ['198.51.100.1', 8080],
    ];
    const responses = await Promise.all([
      ...[ASSIGNED, ...others].flatMap((source) => closed.map(([to, port]) => get(source, to, port))),
      ...others.flatMap((source) => [a1, a2].map(({ address }) => get(source, address))),
      hostile.namespace.send(member.gateway),
    ]);
    expect(responses.filter((response) => response !== '')).toEqual([]);
    for (const namespace of targets) expect(await namespace.sh('nft list table ip seen')).toContain('packets 0 ');
    for (const { address } of [a1, a2]) await eventually(() => get(ASSIGNED, address)).toContain(ASSIGNED);
    for (const host of [member, honest]) host.startService();
    await Promise.all([member, honest].map((host) => host.status()));
  });

  it('cannot name a client in VXLAN, and neither can a container or a program on a member', async () => {
    const seen = async () => /packets (\d+)/.exec(await b1.namespace.sh('nft list table ip forged'))?.[1];
    await b1.namespace.sh(
      `nft add table ip forged '{ chain in { type filter hook input priority 0; udp dport 9 counter; }; }'`,
    );
    // VXLAN, Ethernet, IPv4 from 203.0.113.7 to b1, and UDP to port 9.
    const frame =
      '0800000000000100 0273686f616c0673686f616c0800 4500001c00000000401132f7cb0071070ad00103 0009000900080000';
    const send = ({ namespace }: Pick<Host, 'namespace'>, to = member.gateway) =>
      namespace.sh(`perl -e 'print pack "H*", "${frame.replaceAll(' ', '')}"' | socat -u - UDP:${to}:7425 || true`);
    await Promise.all([
      send(hostile),
      send(a1),
      send(a2),
      send(member),
      send({ namespace: bed.outside }, member.address),
    ]);
    expect(await get(ASSIGNED, a1.address)).toContain(ASSIGNED);
    expect(await seen()).toBe('0');

    // The same frame passes if its sender counts as a member, but not from a program there.
    const state = (await member.dataplane.lastState(signal)) ?? expect.unreachable();
    await member.dataplane.apply(
      { ...state, peers: state.peers.map((peer) => ({ ...peer, isWorker: false })) },
      signal,
    );
    await send(honest);
    await send(hostile);
    await eventually(seen).toBe('1');
    await configure(member);
  });

  it('loses its open connections with its replica', async () => {
    await a1.namespace.sh(
      `nft add table ip data '{ chain in { type filter hook input priority 0; tcp dport 7 counter; }; }'`,
    );
    const client = hostile.namespace.start(['socat', '-', `TCP:${a1.address}:7,bind=${ASSIGNED}`]);
    client.write('before\n');
    await eventually(client.output).toContain('before');
    await configure(member, false);
    const counted = await a1.namespace.sh('nft list table ip data');
    client.write('after\n');
    expect(await get(ASSIGNED, a1.address)).toBe('');
    expect(await a1.namespace.sh('nft list table ip data')).toBe(counted);
    await configure(member);
  });
});

it('lets an honest worker probe a member, reach its containers, and serve its routes', async () => {
  await eventually(() => honest.dataplane.probe(member.subnet, 'quick', signal)).toEqual({ isReachable: true });
  await eventually(() => member.dataplane.probe(honest.subnet, 'full', signal)).toMatchObject({
    passesFullPackets: true,
    servesDns: true,
  });
  const portForwards = [{ protocol: 'tcp', port: 8080, appKey: 'shop/b2', targetPort: 80 }] as const;
  const state = (await member.dataplane.lastState(signal)) ?? expect.unreachable();
  await member.dataplane.apply({ ...state, apps: [networkAppOf('b2', APP, [b2])], portForwards }, signal);
  expect(await bed.outside.get(member.address, 8080)).toBe(`b2 ${OUTSIDE}`);
  await configure(member);
  expect(await b2.namespace.get(APP)).toBe(`b1 ${b2.address}`);
  expect(await b1.namespace.get(b2.address)).toBe(`b2 ${b1.address}`);
  expect(await member.namespace.get(a2.address)).toBe(`a2 ${member.gateway}`);
});
