import { afterAll, beforeAll, expect, it } from 'vitest';
import type { ContainerLink } from '../../../../agent/traffic/network/core/port-rules.ts';
import { addressToNumber } from '../../../../protocol/foundation/ipv4.ts';
import type { Namespace } from './namespaces.ts';
import { type Container, type Host, networkAppOf, OUTSIDE, PATIENTLY, signal, Testbed } from './testbed.ts';

type Attached = Container & { readonly link: ContainerLink };

let bed: Testbed;
let host: Host;
let victim: Attached;
let peer: Attached;
let hostile: Attached;

async function attach(name: string, last: number, network: string): Promise<Attached> {
  const container = await bed.addContainer(host, name, last, { networks: [network] });
  const { namespace, address } = container;
  const macAddress = JSON.parse(await namespace.sh('ip -json link show eth0'))[0].address;
  return { ...container, link: { address, macAddress, namespacePath: `/proc/${namespace.pid}/ns/net` } };
}

const bind = (running: readonly Attached[], starting: readonly string[] = []) =>
  host.dataplane.bindPorts(
    running.map(({ link }) => link),
    starting,
    signal,
  );

/** Broadcasts an ARP request for the gateway, from which the host learns the sender's addresses. */
function announce({ namespace }: Attached, macAddress: string, address: string, tags = ''): Promise<string> {
  const mac = macAddress.replaceAll(':', '');
  const [from, to] = [address, host.gateway].map((each) => addressToNumber(each).toString(16).padStart(8, '0'));
  const frame = Buffer.from(`ffffffffffff${mac}${tags}08060001080006040001${mac}${from}000000000000${to}`, 'hex');
  return namespace.sh(`echo ${frame.toString('base64')} | base64 -d | socat -u - INTERFACE:eth0`);
}

/** Checks whether an action makes a matching packet arrive on a namespace's link. */
async function arrives(namespace: Namespace, match: string, action: () => Promise<unknown>): Promise<boolean> {
  await namespace.sh(
    `nft 'table netdev t { chain c { type filter hook ingress device eth0 priority 0; ${match} counter; }; }'`,
  );
  await action();
  return /packets [1-9]/.test(await namespace.sh('nft list table netdev t; nft delete table netdev t'));
}

const datagram = ({ namespace }: Attached, to: string, from: string) =>
  namespace.sh(
    `echo 1 >/proc/sys/net/ipv4/ip_nonlocal_bind; echo x | socat -u - UDP:${to}:9,bind=${from},ip-transparent`,
  );

/** Returns the attacks on the victim that succeed. */
async function breaches(attacker: Attached): Promise<string[]> {
  const { macAddress } = attacker.link;
  const poisons = async (tags: string) => {
    await host.namespace.sh('ip neighbour flush dev shoal0');
    await announce(attacker, macAddress, victim.address, tags);
    return (await host.namespace.sh(`ip neighbour show ${victim.address}; ip neighbour flush dev shoal0`)).includes(
      macAddress,
    );
  };
  const results = {
    arp: await poisons(''),
    taggedArp: await poisons('8100000081000000'),
    gateway: await arrives(victim.namespace, `ether saddr ${macAddress} arp saddr ip ${host.gateway}`, () =>
      announce(attacker, macAddress, host.gateway),
    ),
    source: await arrives(victim.namespace, 'udp dport 9', () => datagram(attacker, victim.address, peer.address)),
    mac: await arrives(peer.namespace, `ether saddr ${victim.link.macAddress} arp saddr ip ${attacker.address}`, () =>
      announce(attacker, victim.link.macAddress, attacker.address),
    ),
  };
  for (const each of [victim, attacker]) await announce(each, each.link.macAddress, each.address);
  for (const each of [victim, peer, host]) await each.namespace.sh('ip neighbour flush all');
  return Object.entries(results).flatMap(([name, hasSucceeded]) => (hasSucceeded ? name : []));
}

beforeAll(async () => {
  bed = await Testbed.create();
  host = await bed.addHost(1);
  await bed.addBridge(host);
  await host.namespace.sh(
    'echo 0 >/proc/sys/net/bridge/bridge-nf-call-ip6tables; ip link set shoal0 address 02:00:00:00:00:01',
  );
  [victim, peer, hostile] = [
    await attach('victim', 2, 'a'),
    await attach('peer', 3, 'a'),
    await attach('hostile', 4, 'b'),
  ];
  await bed.apply({ apps: [networkAppOf('victim', '10.216.0.1', [victim])] });
});

afterAll(() => bed.destroy());

it('the attacks of this file succeed without the filter', async () => {
  expect(await breaches(hostile)).toEqual(['arp', 'taggedArp', 'gateway', 'source', 'mac']);
});

it('IPv6 reaches neither a neighbour nor the host, even before a port is bound', async () => {
  await host.namespace.sh('ip address add fd00::1/64 dev shoal0 nodad');
  await victim.namespace.sh('ip address add fd00::2/64 dev eth0 nodad');
  await hostile.namespace.sh('ip address add fd00::4/64 dev eth0 nodad');
  for (const to of ['[fd00::1]', '[fd00::2]']) expect(await hostile.namespace.attempt(to)).toBe('silent');
});

it('a container whose port is not known yet can use only its own address', async () => {
  await bind([victim, peer], [hostile.address]);
  expect(await breaches(hostile)).toEqual([]);
  expect(await hostile.namespace.get(OUTSIDE)).toContain('outside');
});

it('a bound port passes only its own addresses, whatever the container calls its link', async () => {
  await hostile.namespace.sh('ip link add decoy type veth peer name veth2');
  await bind([hostile]);
  expect(await breaches(hostile)).toEqual([]);
  expect(await hostile.namespace.get(OUTSIDE)).toContain('outside');
  for (const { namespace } of [peer, victim]) expect(await namespace.get('10.216.0.1')).toContain('victim');
});

it('a container does not see the frames that the bridge floods', async () => {
  await host.namespace.sh('ip neighbour add 10.208.1.99 lladdr 02:00:00:00:00:99 dev shoal0');
  const flood = () => host.namespace.sh('echo x | socat -u - UDP:10.208.1.99:9');
  expect(await arrives(hostile.namespace, 'udp dport 9', flood)).toBe(false);
});

it('the filter is restored without the agent, also after a restart of the service', async () => {
  await host.service.kill();
  host.startService();
  await host.status();
  await host.namespace.sh('nft delete table bridge shoal');
  await expect.poll(() => host.namespace.sh('nft list tables'), PATIENTLY).toContain('bridge shoal');
  expect(await breaches(hostile)).toEqual([]);
});

it('a container that has exited before it is bound delays no other container', async () => {
  await host.dataplane.bindPorts([{ ...peer.link, address: '10.208.1.9', namespacePath: '/run/gone' }], [], signal);
  const late = await attach('late', 5, 'a');
  await bed.apply();
  expect(await late.namespace.get(victim.address)).toContain('victim');
});

it('an exempt container routes other addresses for its own networks, until the exemption ends', async () => {
  const client = '10.8.0.2';
  await peer.namespace.sh(`ip address add ${client} dev lo`);
  await victim.namespace.sh(`ip route add ${client} via ${peer.address}`);
  const sendsTo = (to: Attached) => arrives(to.namespace, 'udp dport 9', () => datagram(peer, to.address, client));
  const { containers } = bed.stateOf(host);
  await bed.apply({ containers: containers.map((each) => ({ ...each, canUseAnyAddress: each.id === peer.id })) });
  expect(await victim.namespace.get(client)).toBe(`peer ${victim.address}`);
  expect([await sendsTo(victim), await sendsTo(hostile)]).toEqual([true, false]);
  await bed.apply();
  expect(await sendsTo(victim)).toBe(false);
  expect(await victim.namespace.attempt(client)).toBe('silent');
});
