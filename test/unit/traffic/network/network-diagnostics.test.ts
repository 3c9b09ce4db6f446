import { describe, expect, it } from 'vitest';
import { MEMBER_ABILITIES } from '../../../../agent/foundation/hosts/core/host-abilities.ts';
import type { Peer } from '../../../../agent/traffic/network/core/network-state.ts';
import type { ProbeResult } from '../../../../agent/traffic/network/dataplane.ts';
import { FakeDataplane } from '../../../../agent/traffic/network/dataplane-fake.ts';
import { NetworkDiagnostics } from '../../../../agent/traffic/network/network-diagnostics.ts';
import type { HostId } from '../../../../protocol/ids.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { stateOf } from './dns-fixture.ts';

const healthy = { isReachable: true, passesFullPackets: true, servesDns: true };
const peerAt = (number: number): Peer => ({
  hostId: `h${number}` as HostId,
  publicKey: '',
  isLost: false,
  subnet: `10.0.${number}.0/24`,
  endpoint: `192.0.2.${number}:7423`,
});

/** Creates the diagnostics of h1, in a mesh whose other members are h2 and the peers. */
async function diagnose(peers: readonly Peer[], probePeer: () => Promise<ProbeResult>, isOn = true) {
  const dataplane = new FakeDataplane('h1');
  const state = stateOf('10.0.1.0/24', { peers });
  const members = [...new Set(['h1', 'h2', ...peers.map(({ hostId }) => hostId)])] as HostId[];
  const diagnostics = new NetworkDiagnostics({
    hostId: 'h1' as HostId,
    isOn,
    extraChecks: () => [],
    dataplane: {
      status: () => dataplane.status(),
      probe: async (subnet) => (subnet === state.subnet ? healthy : probePeer()),
    },
    controller: {
      applied: { state, apps: new Map(), status: await dataplane.status() },
      problem: msg('network.starting'),
      isFailing: false,
    },
    view: {
      hostIds: () => members,
      nameOf: (hostId) => hostId,
      recordOf: () => undefined,
      pathsOf: () => [],
      abilitiesOf: () => MEMBER_ABILITIES,
    },
  });
  return { diagnostics, dataplane };
}

describe('network diagnostics', () => {
  it('check the local service, then the tunnel, MTU and DNS of each peer', async () => {
    const { diagnostics } = await diagnose([peerAt(3)], async () => healthy);
    expect((await diagnostics.run()).map(({ hostName, kind, ok }) => `${hostName} ${kind} ${ok}`)).toEqual([
      'h1 service true',
      'h1 dns true',
      'h2 service true',
      'h3 tunnel true',
      'h3 mtu true',
      'h3 dns true',
    ]);
  });

  it.each<[string, ProbeResult, Partial<Peer>, string, RegExp]>([
    ['a blocked port', { isReachable: false }, {}, 'tunnel', /192\.0\.2\.2:7423.*Allow UDP port 7423 to h2/],
    ['an expired session', { isReachable: false, handshakeAgeS: 500 }, {}, 'tunnel', /no WireGuard handshake/],
    ['a firewall in the tunnel', { isReachable: false, handshakeAgeS: 9 }, {}, 'tunnel', /9 s ago.*shoalwg/],
    ['a host that is down', { isReachable: false }, { isLost: true }, 'tunnel', /host is running/],
    ['a small MTU', { ...healthy, passesFullPackets: false }, {}, 'mtu', /1420 bytes are lost/],
    ['a missing ping', { isReachable: true, servesDns: true }, {}, 'mtu', /iputils-ping/],
    ['a silent DNS server', { ...healthy, servesDns: false }, {}, 'dns', /10\.0\.2\.1, UDP port 53/],
  ])('report %s once', async (_what, probe, peer, kind, detail) => {
    const { diagnostics } = await diagnose([{ ...peerAt(2), ...peer }], async () => probe);
    const failed = (await diagnostics.run()).filter(({ ok }) => !ok);
    expect(failed).toMatchObject([{ hostName: 'h2', kind, detail: expect.stringMatching(detail) }]);
  });

  it('report only the local service if it is down or turned off', async () => {
    const down = await diagnose([peerAt(2)], async () => healthy);
    down.dataplane.isDown = true;
    expect(await down.diagnostics.run()).toMatchObject([{ kind: 'service', ok: false }]);
    const off = await diagnose([], async () => healthy, false);
    expect(await off.diagnostics.run()).toMatchObject([
      { ok: true, detail: expect.stringContaining('SHOAL_NETWORK=off') },
    ]);
  });

  it('limit the probes in progress, however many callers there are', async () => {
    const peers = Array.from({ length: 50 }, (_, index) => peerAt(index + 2));
    const released = Promise.withResolvers<ProbeResult>();
    let started = 0;
    const { diagnostics } = await diagnose(peers, () => {
      started += 1;
      return released.promise;
    });
    const runs = Promise.all([diagnostics.run(), diagnostics.run()]);
    await expect.poll(() => started).toBe(16);
    released.resolve(healthy);
    await runs;
    expect(started).toBe(50);
  });
});
