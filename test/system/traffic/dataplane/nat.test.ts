import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { NatPath } from '../../../../agent/traffic/network/core/network-state.ts';
import { type Container, type Host, PATIENTLY, signal, Testbed } from './testbed.ts';

let bed: Testbed;
let relay: Host;
let h2: Host;
let h3: Host;
// Containers are named after their network and host.
let a2: Container;
let a3: Container;
let b3: Container;

const eventually = <T>(read: () => T | Promise<T>) => expect.poll(read, PATIENTLY);
const peerOn = async (host: Host, other: Host) =>
  (await host.dataplane.tunnelPeers(signal)).find(({ publicKey }) => publicKey === other.publicKey);

/** Gives a host behind NAT its path to the other one. */
async function setPath(host: Host, path: NatPath): Promise<void> {
  const other = host === h2 ? h3 : h2;
  const report = { relays: [], direct: [] };
  const nat = { hostIds: [other.id], agentPorts: [7], report, paths: { [other.id]: path } };
  await host.dataplane.apply(bed.stateOf(host, { nat }), signal);
}

/** The state has an unreachable address for each host, which must not replace the endpoint that the relay has learned. */
const configureRelay = (mtu = 1_420) =>
  relay.dataplane.apply(bed.stateOf(relay, { mtu, nat: { hostIds: [h2.id, h3.id], agentPorts: [7] } }), signal);

beforeAll(async () => {
  bed = await Testbed.create();
  const addBehindNat = async (number: number) => bed.addHost(number, await bed.addRouter(number));
  [relay, h2, h3] = await Promise.all([bed.addHost(1), addBehindNat(2), addBehindNat(3)]);
  await Promise.all([relay, h2, h3].map((host) => bed.addBridge(host)));
  await relay.namespace.sh('sysctl -q net.ipv4.conf.all.rp_filter=1');
  [a2, a3, b3] = await Promise.all([
    bed.addContainer(h2, 'a2', 2, { networks: ['a'] }),
    bed.addContainer(h3, 'a3', 2, { networks: ['a'] }),
    bed.addContainer(h3, 'b3', 3, { networks: ['b'] }),
  ]);
  await configureRelay();
  await Promise.all([h2, h3].map((host) => setPath(host, { relay: relay.id })));
}, 60_000);

afterAll(() => bed.destroy());

describe('hosts behind NAT', () => {
  it('reach each other through a relay, which neither translates, tracks nor redirects', async () => {
    await h2.namespace.sh(
      `nft add table ip seen '{ chain in { type filter hook prerouting priority -500; icmp type redirect counter; }; }'`,
    );
    await eventually(() => a2.namespace.attempt(a3.address)).toBe(`a3 ${a2.address}`);
    expect(await a2.namespace.attempt(b3.address)).toBe('silent');
    expect(await h2.dataplane.probe(h3.subnet, 'full', signal)).toMatchObject({ passesFullPackets: true });
    expect(await relay.namespace.sh('conntrack -L')).not.toContain(a3.address);
    expect(await h2.namespace.sh('nft list table ip seen')).toContain('packets 0 ');
    await configureRelay(1_400);
    await configureRelay();
    expect(await peerOn(relay, h2)).toMatchObject({ endpoint: '198.51.2.2:7423' });
  });

  it("let agents, but no container, through the host's firewall", async () => {
    await h3.namespace.sh('iptables -A INPUT -m conntrack --ctstate ESTABLISHED -j ACCEPT; iptables -P INPUT DROP');
    const echo = ({ namespace }: Host | Container) =>
      namespace.sh(`echo hello | socat - TCP:${h3.gateway}:7,connect-timeout=0.5 2>/dev/null || true`);
    await eventually(() => echo(h2)).toBe('hello');
    expect(await Promise.all([echo(a2), echo(a3), h2.namespace.attempt(h3.gateway)])).toEqual(['', '', 'silent']);
  });

  it('punch through routers that track early packets, and keep a connection over each change of path', async () => {
    const client = a2.namespace.start(['socat', '-', `TCP:${a3.address}:7`]);
    const expectEcho = (text: string) => client.write(`${text}\n`) && eventually(client.output).toContain(text);
    await expectEcho('relayed');
    const toH2 = { endpoint: '198.51.2.2:7423', sinceMs: 1 };
    const toH3 = { endpoint: '198.51.3.2:7423', sinceMs: 1 };
    await setPath(h2, { relay: relay.id, direct: toH3 });
    await setPath(h3, { relay: relay.id, direct: toH2 });
    await expectEcho('while trying');
    await eventually(async () => (await peerOn(h2, h3))?.handshakeAtS).toBeGreaterThan(0);

    await setPath(h2, { direct: toH3 });
    await setPath(h3, { direct: toH2 });
    await relay.namespace.sh('echo 0 >/proc/sys/net/ipv4/ip_forward');
    await expectEcho('direct');

    await relay.namespace.sh('echo 1 >/proc/sys/net/ipv4/ip_forward');
    await Promise.all([h2, h3].map((host) => setPath(host, { relay: relay.id })));
    await expectEcho('relayed again');
    expect(await peerOn(h2, h3)).toBeUndefined();
    for (const host of [relay, h2, h3]) expect(await host.status()).not.toHaveProperty('problem');
  });
});
