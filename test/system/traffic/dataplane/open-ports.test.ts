import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { KernelRules } from '../../../../agent/traffic/network/core/kernel-rules.ts';
import { NetworkModel } from '../../../../agent/traffic/network/core/network-model.ts';
import { LOCAL_IPV6 } from '../../../../agent/traffic/network/core/open-ports.ts';
import { type Host, OUTSIDE, PATIENTLY, Testbed } from './testbed.ts';

const OPEN = [`host1 ${OUTSIDE}`, expect.stringMatching(/fd00:[0:]+fe/)];
const CLOSED = ['refused', 'refused'];

let bed: Testbed;
let host: Host;

/** Connects to port 80 over IPv4 and IPv6. The server responds with the client's address. */
const connect = () => Promise.all([host.address, '[fd00::1]'].map((address) => bed.outside.get(address)));

beforeAll(async () => {
  bed = await Testbed.create();
  host = await bed.addHost(1);
  await bed.outside.sh('ip address add fd00::fe/64 dev lan nodad');
  await host.namespace.sh('ip address add fd00::1/64 dev eth0 nodad');
  host.namespace.start(['socat', 'TCP6-LISTEN:80,fork,ipv6only', 'SYSTEM:printenv SOCAT_PEERADDR']);
  await bed.apply();
  await vi.waitFor(async () => expect(await connect()).toEqual(OPEN), PATIENTLY);
});

afterAll(() => bed.destroy());

it('opens only the listed ports in iptables, repairs that, and closes them again', async () => {
  await host.namespace.sh(
    'for each in iptables ip6tables; do $each -A INPUT -p tcp -j REJECT --reject-with tcp-reset; done',
  );
  await bed.apply({ openPorts: [80] });
  expect(await connect()).toEqual(OPEN);
  expect(await bed.outside.get(host.address, 7)).toBe('refused');
  for (const damage of ['nft delete table inet shoal', 'ip6tables -D INPUT 1']) {
    await host.namespace.sh(damage);
    await expect.poll(connect, PATIENTLY).toEqual(OPEN);
  }
  await bed.apply();
  expect(await connect()).toEqual(CLOSED);
});

it("passes rules like firewalld's, and nothing if the operator has opted out", async () => {
  await host.service.kill();
  const connectWith = async (firewall: ConstructorParameters<typeof KernelRules>[1]) => {
    const { script } = new KernelRules(new NetworkModel(bed.stateOf(host, { openPorts: [80] })), firewall);
    await host.namespace.sh(`nft -f - <<'RULES'\n${script}RULES`);
    return connect();
  };
  expect(await connectWith('off')).toEqual(CLOSED);
  await host.namespace.sh(`
    ip -6 route replace local ${LOCAL_IPV6} dev lo
    nft 'table inet firewalld { chain input { type filter hook input priority 10; ct status dnat accept; reject with tcp reset; }; }'`);
  expect(await connectWith('iptables')).toEqual(CLOSED);
  expect(await connectWith('firewalld')).toEqual(OPEN);
});
