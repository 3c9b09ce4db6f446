import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import type { BridgePort, BuildGuard } from '../../../../agent/traffic/network/core/build-rules.ts';
import type { EgressPolicy } from '../../../../agent/traffic/network/core/network-state.ts';
import { Namespace } from './namespaces.ts';
import { type Container, type Host, networkAppOf, OUTSIDE, PATIENTLY, signal, Testbed } from './testbed.ts';

const METADATA = '169.254.169.254';
const AZURE = '168.63.129.16';
const OPEN = 'outside 192.0.2.1';

let bed: Testbed;
let host: Host;

/** Returns the address of a name, or the code of the error. */
const lookUp = (client: Namespace, server: string, name: string) =>
  client.sh(
    `${process.execPath} -e "dns.setServers(['${server}']); dns.resolve4('${name}', (e, a) => console.log(e?.code ?? a[0]))"`,
  );

/** Starts a DNS server that responds with NXDOMAIN. */
async function serveDns(namespace: Namespace, address: string): Promise<void> {
  const script = `const socket = dgram.createSocket('udp4', (query, { port, address }) => {
    query.writeUInt16BE(0x8183, 2);
    socket.send(query, port, address);
  }).bind(53, '${address}', () => console.log('ready'))`;
  await expect.poll(namespace.start([process.execPath, '-e', script]).output, PATIENTLY).toBe('ready\n');
}

beforeAll(async () => {
  bed = await Testbed.create();
  host = await bed.addHost(1);
  await bed.addBridge(host);
  bed.outside.start(['socat', 'TCP-LISTEN:53,fork', 'SYSTEM:echo dns']);
  await bed.outside.sh(`ip address add ${METADATA} dev lo; ip address add ${AZURE} dev lo`);
  await vi.waitUntil(async () => (await host.namespace.get(METADATA, 53)) === 'dns', PATIENTLY);
});

afterAll(() => bed.destroy());

describe('a container', () => {
  let web: Namespace;
  let db: Container;
  const apply = (policy: Partial<EgressPolicy>) =>
    bed.apply({
      resolvers: [METADATA],
      apps: [networkAppOf('db', '10.216.0.1', [db])],
      portForwards: [{ protocol: 'tcp', port: 8_080, appKey: 'shop/db', targetPort: 80 }],
      containers: bed
        .stateOf(host)
        .containers.map((each) => ({ ...each, egress: { canReachMetadata: false, allowLists: [], ...policy } })),
    });

  beforeAll(async () => {
    web = (await bed.addContainer(host, 'web', 2, { networks: ['a'] })).namespace;
    db = await bed.addContainer(host, 'db', 3, { networks: ['a'] });
  });

  it("reaches only the host's resolver at a metadata address, even if the host redirects that address", async () => {
    await apply({});
    await host.namespace.sh('iptables -t nat -A PREROUTING -d 169.254.170.2 -j REDIRECT');
    for (const address of [METADATA, AZURE, '169.254.170.2']) expect(await web.get(address)).toBe('refused');
    expect(await web.get(AZURE, 53)).toBe('refused');
    expect(await web.get(METADATA, 53)).toBe('dns');
    expect(await web.get(OUTSIDE)).toBe(OPEN);
  });

  it("asks the gateway instead of Docker's resolver, at any port", async () => {
    await serveDns(web, '127.0.0.11');
    expect(await lookUp(web, '127.0.0.11', 'db.shop.internal')).toBe('ENOTFOUND');
    const redirect = { namespacePath: `/proc/${web.pid}/ns/net`, gateway: host.gateway };
    await expect(host.dataplane.redirectResolver({ ...redirect, address: db.address }, signal)).rejects.toThrow();
    await host.dataplane.redirectResolver({ ...redirect, address: host.gateway.replace(/1$/, '2') }, signal);
    expect(await lookUp(web, '127.0.0.11', 'db.shop.internal')).toBe('10.216.0.1');
    expect(await web.attempt('127.0.0.11')).toBe('silent');
  });

  it('loses an open connection together with its exception', async () => {
    await apply({ canReachMetadata: true, allowLists: [[]] });
    const client = web.start(['socat', '-', `TCP:${METADATA}:7`]);
    client.write('before\n');
    await expect.poll(client.output, PATIENTLY).toContain('before');
    await apply({});
    client.write('after\n');
    await expect.poll(client.isRunning, PATIENTLY).toBe(false);
    expect(client.output()).not.toContain('after');
  });

  it('reaches what is on all its lists, and still its network and its clients', async () => {
    await apply({ allowLists: [['0.0.0.0/0:70-300'], [`${OUTSIDE}/tcp`, '169.0.0.0/8']] });
    expect(await web.get(OUTSIDE)).toBe(OPEN);
    expect(await web.get(OUTSIDE, 53)).toBe('refused');
    expect(await web.send(OUTSIDE)).toBe('');
    for (const address of [METADATA, host.address, host.gateway]) expect(await web.get(address)).toBe('refused');
    expect(await web.get(host.address, 8_080)).toBe('refused');
    expect(await web.get('10.216.0.1')).toContain('db');
    expect(await bed.outside.get(host.address, 8_080)).toContain('db');
  });
});

describe("Docker's default bridge during a build", () => {
  const at = (last: number) => `172.17.0.${last}`;
  let free: Namespace;
  let limited: Namespace;
  let operator: Namespace;
  let unknown: Namespace;
  let guard: BuildGuard;
  const all: Namespace[] = [];

  async function connect(last: number): Promise<Namespace> {
    const namespace = await Namespace.create();
    all.push(namespace);
    await host.namespace.sh(`
      ip link add veth000000${last} up master docker0 type veth peer name eth0 netns ${namespace.pid}
      ip netns attach step${last} ${namespace.pid}`);
    await namespace.sh(
      `ip address add ${at(last)}/16 dev eth0; ip link set eth0 up; ip route add default via ${at(1)}`,
    );
    await namespace.serve(`port${last}`);
    return namespace;
  }

  beforeAll(async () => {
    await host.namespace.sh(`
      ip link add docker0 up type bridge; ip address add ${at(1)}/16 dev docker0
      iptables -A FORWARD -i docker0 -j ACCEPT; iptables -A FORWARD -o docker0 -j ACCEPT
      iptables -t nat -A POSTROUTING -s ${at(0)}/16 ! -o docker0 -j MASQUERADE`);
    [free, limited, operator, unknown] = [await connect(2), await connect(3), await connect(4), await connect(5)];
    await connect(6);
    const ports = await host.dataplane.bridgePorts('docker0', signal);
    const portOf = (last: number) => ports.find(({ peer }) => peer?.address === at(last)) as Required<BridgePort>;
    guard = {
      bridge: 'docker0',
      subnet: `${at(0)}/16`,
      resolvers: [METADATA],
      hasLimitedBuild: true,
      operatorPorts: [portOf(4), portOf(6)],
      stepPorts: [
        { ...portOf(2), allowLists: [] },
        { ...portOf(3), allowLists: [[`${OUTSIDE}:53`]] },
      ],
    };
    await host.dataplane.guardBuilds(guard, signal);
  });

  afterAll(() => {
    for (const namespace of all) namespace.destroy();
  });

  it("applies each step's own list, and leaves the operator's containers alone", async () => {
    expect([await free.get(OUTSIDE), await free.get(METADATA)]).toEqual([OPEN, 'refused']);
    expect([await limited.get(OUTSIDE), await limited.get(at(1))]).toEqual(['refused', 'refused']);
    expect([await limited.get(OUTSIDE, 53), await limited.get(METADATA, 53)]).toEqual(['dns', 'dns']);
    expect([await operator.get(METADATA), await operator.get(at(6))]).toEqual([OPEN, `port6 ${at(4)}`]);
  });

  it("lets an app's dns setting name the host on that bridge, but not a container", async () => {
    const { address, namespace } = await bed.addContainer(host, 'client', 4, {});
    await Promise.all([serveDns(host.namespace, at(1)), serveDns(operator, at(4))]);
    const ask = async (server: string) => {
      await bed.apply({ dnsClients: [{ address, dns: [server] }] });
      return lookUp(namespace, host.gateway, 'example.com');
    };
    expect(await lookUp(host.namespace, at(4), 'example.com')).toBe('ENOTFOUND');
    expect([await ask(at(1)), await ask(at(4))]).toEqual(['ENOTFOUND', 'ESERVFAIL']);
  });

  it('keeps steps from their neighbours, also through the gateway', async () => {
    await free.sh(`ip route add ${at(6)} via ${at(1)}`);
    const attempts = [
      free.attempt(at(3)),
      free.attempt(at(4)),
      free.attempt(at(6)),
      unknown.attempt(at(2)),
      unknown.attempt(at(4)),
    ];
    expect(new Set(await Promise.all(attempts))).toEqual(new Set(['silent']));
  });

  it('gives a new port only what every build may do', async () => {
    expect([await unknown.attempt(OUTSIDE), await unknown.get(METADATA, 53)]).toEqual(['silent', 'dns']);
    await host.dataplane.guardBuilds({ ...guard, hasLimitedBuild: false }, signal);
    expect([await unknown.get(OUTSIDE), await unknown.attempt(METADATA)]).toEqual([OPEN, 'silent']);
  });

  it("does not let a port take a step's address", async () => {
    for (const thief of [limited, unknown]) {
      await thief.sh(
        `ip address flush dev eth0; ip address add ${at(2)}/16 dev eth0; ip route add default via ${at(1)}`,
      );
      expect(await thief.attempt(OUTSIDE)).toBe('silent');
      await thief.sh('ip link set eth0 down');
    }
  });

  it('has no rules after the build', async () => {
    await host.dataplane.guardBuilds(undefined, signal);
    expect(await free.get(METADATA)).toBe(OPEN);
  });
});
