import { describe, expect, it } from 'vitest';
import type { NetworkContainer, NetworkState } from '../../../../agent/traffic/network/core/network-state.ts';
import { renderResolvConf, serversOf } from '../../../../agent/traffic/network/core/resolv-conf.ts';
import type { ContainerId, HostId } from '../../../../protocol/ids.ts';

const address = '10.210.0.2';
const emptyState: NetworkState = {
  range: '10.210.0.0/16',
  appAddressRange: '10.210.128.0/17',
  subnet: '10.210.0.0/24',
  port: 7423,
  mtu: 1420,
  peers: [],
  containers: [],
  apps: [],
  portForwards: [],
  proxyRedirects: [],
};
const container: NetworkContainer = {
  id: 'ct_1' as ContainerId,
  hostId: 'h1' as HostId,
  address,
  networks: [],
  isInternal: false,
  isHostMode: false,
  stack: 'shop',
  app: 'web',
  cluster: 'default',
  replica: 0,
  version: 1,
  isReady: true,
};

describe("a container's own DNS settings", () => {
  it("replace the host's search domains and the default of ndots, but not the name server", () => {
    const client = { address, dns: ['192.0.2.53'], dnsSearch: ['.'], dnsOptions: ['ndots:2'] };
    expect(renderResolvConf('10.210.0.1', 'search home\n', client)).toBe('nameserver 10.210.0.1\noptions ndots:2\n');
  });

  it('cannot make the host query itself or a container', () => {
    const state: NetworkState = {
      ...emptyState,
      dnsClients: [{ address, dns: ['127.0.0.53', '0.0.0.0', '::1', '::ffff:127.0.0.1', '10.210.1.7', '192.0.2.53'] }],
    };
    expect(serversOf(state, address, 'udp')).toEqual(['192.0.2.53']);
    expect(serversOf(state, '10.210.0.3', 'udp')).toBeUndefined();
  });

  it.each([
    ['a metadata address', {}, ['168.63.129.16', '192.0.2.53'], ['192.0.2.53']],
    ['only metadata addresses', {}, ['169.254.169.253'], undefined],
    ['an exempt app', { canReachMetadata: true }, ['168.63.129.16'], ['168.63.129.16']],
    ["the host's resolver", { allowLists: [[]] }, ['169.254.169.254', '192.0.2.53'], ['169.254.169.254']],
    [
      'a list',
      { allowLists: [['192.0.2.1:53', '192.0.2.2:80', '192.0.2.3/tcp']] },
      ['192.0.2.1', '192.0.2.2', '192.0.2.3'],
      ['192.0.2.1'],
    ],
  ])('follow its egress policy with %s', (_what, policy, dns, expected) => {
    const state = {
      ...emptyState,
      resolvers: ['169.254.169.254'],
      containers: [{ ...container, egress: { canReachMetadata: false, allowLists: [], ...policy } }],
      dnsClients: [{ address, dns }],
    };
    expect(serversOf(state, address, 'udp')).toEqual(expected);
  });
});
