import { describe, expect, it } from 'vitest';
import { NameResolver } from '../../../../agent/traffic/network/core/name-resolver.ts';
import type { NetworkContainer } from '../../../../agent/traffic/network/core/network-state.ts';
import type { HostId } from '../../../../protocol/ids.ts';
import { containerAt, networkAppOf, stateOf } from './dns-fixture.ts';

const clients = {
  host: '10.0.1.1',
  shop: '10.0.1.2',
  'blog, on the shared network': '10.0.1.3',
  'an internal network': '10.0.1.4',
  'shop, in another cluster': '10.0.1.5',
  'an unknown address': '10.0.1.99',
  'another host': '10.0.2.2',
};
const lostHost = 'h3' as HostId;
const green = networkAppOf('shop/green', ['10.0.2.9']);

const resolver = new NameResolver(
  stateOf('10.0.1.0/24', {
    peers: [{ hostId: lostHost, publicKey: '', subnet: '10.0.3.0/24', isLost: true }],
    containers: [
      containerAt('10.0.1.1', 'shop/monitor', { isHostMode: true, networks: [] }),
      containerAt('10.0.1.2', 'shop/web'),
      containerAt('10.0.1.3', 'blog/web', { networks: ['blog/default', 'shared'] }),
      containerAt('10.0.1.4', 'jobs/worker', { networks: ['shared'], isInternal: true }),
      containerAt('10.0.1.5', 'shop/web', { cluster: 'edge' }),
      containerAt('10.0.2.4', 'shop/db', { version: 2, isReady: false }),
      containerAt('10.0.2.2', 'shop/db', { networks: ['shared', 'shop/default'] }),
      containerAt('10.0.2.8', 'shop/new'),
      containerAt('10.0.2.3', 'shop/db', { cluster: 'edge' }),
      containerAt('10.0.3.2', 'shop/db', { replica: 1, hostId: lostHost }),
      containerAt('10.0.2.5', 'shop/db', { replica: 1, isReady: false }),
    ],
    apps: [
      networkAppOf('shop/db', ['10.0.2.2', '10.0.2.3'], {
        address: '10.1.0.1',
        networks: [{ name: 'shared', aliases: ['Orders', 'pool', 'cache'] }, { name: 'shop/default' }],
      }),
      networkAppOf('blog/db', [], { address: '10.1.0.2' }),
      networkAppOf('shop/cache', [], { address: '10.1.0.3', networks: [{ name: 'shared', aliases: ['pool'] }] }),
      networkAppOf('com/example', [], { address: '10.1.0.4' }),
      networkAppOf('shop/monitor', ['10.0.1.1'], { address: '10.1.0.5', networks: [] }),
      networkAppOf('shop/my_API', [], { address: '10.1.0.6' }),
      networkAppOf('shop/my-api', [], { address: '10.1.0.7' }),
      networkAppOf('shop/my_api', [], { address: '10.1.0.8' }),
      networkAppOf('shop/my-api.shop', [], { address: '10.1.0.9' }),
      networkAppOf('shop/undeployed', [], { address: '10.1.0.10', networks: [] }),
      networkAppOf('shop/private', ['10.0.2.20'], { address: '10.1.0.11', networks: [{ name: 'shop/back' }] }),
      networkAppOf('shop/new', ['10.0.2.8']),
      { ...green, endpoints: green.endpoints.map((endpoint) => ({ ...endpoint, weight: 0 })) },
    ],
  }),
);

describe('NameResolver', () => {
  it.each<[keyof typeof clients, string, string | string[]]>([
    ['shop', 'db', ['10.1.0.1']],
    ['shop', 'MY_api', ['10.1.0.6']],
    ['shop', 'my-api', ['10.1.0.7']],
    ['shop', 'my-api.shop', ['10.1.0.9']],
    ['shop', 'my-api.shop.internal', ['10.1.0.7']],
    ['shop', 'db.shop', ['10.1.0.1']],
    ['shop', 'DB.Shop.Internal', ['10.1.0.1']],
    ['shop', 'tasks.db', ['10.0.2.2', '10.0.2.3']],
    ['shop', 'tasks.db.shop.internal', ['10.0.2.2', '10.0.2.3']],
    ['shop', 'tasks.green', []],
    ['shop', 'monitor', ['10.1.0.5']],
    ['blog, on the shared network', 'monitor.shop', 'forward'],
    ['shop', 'new', ['10.0.2.8']],
    ['shop', '0.db', ['10.0.2.2']],
    ['shop, in another cluster', '0.db', ['10.0.2.3']],
    ['shop', '1.db.shop', ['10.0.2.5']],
    ['shop', '2.db', 'not-found'],
    ['shop', 'undeployed.shop.internal', ['10.1.0.10']],
    ['shop', 'undeployed', 'forward'],
    ['blog, on the shared network', 'undeployed.shop.internal', 'forward'],
    ['shop', 'private.shop.internal', 'forward'],
    ['shop', 'orders', 'forward'],
    ['shop', 'db.blog', 'forward'],
    ['shop', 'tasks.db.blog.internal', 'forward'],
    ['shop', 'example.com', 'forward'],
    ['shop', 'probe.invalid', 'not-found'],
    ['blog, on the shared network', 'db', ['10.1.0.2']],
    ['blog, on the shared network', 'db.shop', ['10.1.0.1']],
    ['blog, on the shared network', 'orders', ['10.1.0.1']],
    ['blog, on the shared network', '0.orders', ['10.0.2.2']],
    ['blog, on the shared network', 'pool', ['10.1.0.1', '10.1.0.3']],
    ['blog, on the shared network', 'cache', ['10.1.0.3']],
    ['an internal network', 'db', ['10.1.0.1']],
    ['an internal network', 'example.org', 'not-found'],
    ['host', 'db.blog.internal', ['10.1.0.2']],
    ['host', 'db', 'forward'],
    ['host', 'example.com', 'forward'],
    ['an unknown address', 'example.org', 'refuse'],
    ['another host', 'db', 'refuse'],
  ])('from %s, %s gives %j', (client, name, expected) => {
    const resolution = resolver.resolve(clients[client], name);
    expect(resolution.kind === 'found' ? resolution.addresses : resolution.kind).toEqual(expected);
  });

  it('lets clients cache an app address longer than the address of a replica', () => {
    expect(resolver.resolve(clients.shop, 'db')).toMatchObject({ ttlS: 10 });
    expect(resolver.resolve(clients.shop, 'tasks.db')).toMatchObject({ ttlS: 1 });
  });
});

describe('the names of replicas', () => {
  const networks = ['shop--back', 'shop/default'];
  const member = (address: string, replica: number, fields: Partial<NetworkContainer> = {}) =>
    containerAt(address, 'shop/etcd', {
      networks,
      replica,
      hostname: `etcd-${replica + 1}`,
      isReady: false,
      ...fields,
    });
  const replicas = new NameResolver(
    stateOf('10.0.1.0/24', {
      peers: [{ hostId: lostHost, publicKey: '', subnet: '10.0.3.0/24', isLost: true }],
      containers: [
        member('10.0.2.2', 0),
        member('10.0.1.2', 1),
        member('10.0.2.3', 2, { phase: 'stopping' }),
        member('10.0.2.4', 3, { phase: 'stopped' }),
        member('10.0.3.2', 4, { hostId: lostHost }),
        member('10.0.2.5', 5, { networks: ['other'] }),
        containerAt('10.0.1.3', 'shop/web', { networks, hostname: 'www' }),
        containerAt('10.0.2.6', 'shop/web', { version: 2, isReady: false, hostname: 'www' }),
        containerAt('10.0.2.7', 'shop/db', { isReady: false }),
        containerAt('10.0.1.4', 'blog/web'),
        containerAt('10.0.2.8', 'blog/web', { replica: 1, networks: ['shop--back'], hostname: 'etcd-1' }),
      ],
      apps: [
        networkAppOf('shop/etcd', [], { address: '10.1.0.1', isCompose: true }),
        networkAppOf('shop/web', ['10.0.1.3'], { address: '10.1.0.2', networks: networks.map((name) => ({ name })) }),
        networkAppOf('shop/db', [], {
          address: '10.1.0.3',
          isDnsrr: true,
          unreadyEndpoints: networkAppOf('shop/db', ['10.0.2.7']).endpoints,
        }),
        networkAppOf('blog/web', []),
      ],
    }),
  );
  const askers = { host: '10.0.1.1', etcd: '10.0.1.2', web: '10.0.1.3', blog: '10.0.1.4' };

  it.each<[keyof typeof askers, string, string | string[]]>([
    ['etcd', 'etcd', ['10.0.1.2', '10.0.2.2']],
    ['etcd', 'tasks.etcd', []],
    ['web', 'etcd', ['10.1.0.1']],
    ['web', 'web', ['10.1.0.2']],
    ['web', 'db', ['10.0.2.7']],
    ['web', 'tasks.db', []],
    ['web', 'etcd-1', ['10.0.2.2']],
    ['web', 'shop-etcd-1', ['10.0.2.2']],
    ['web', 'etcd-3', ['10.0.2.3']],
    ['web', 'etcd-4', 'not-found'],
    ['web', 'etcd-5', 'not-found'],
    ['web', '4.etcd', 'not-found'],
    ['web', '5.etcd', 'not-found'],
    ['web', 'etcd-6', 'forward'],
    ['blog', 'etcd-2', 'forward'],
    ['web', 'www', ['10.0.1.3']],
    ['etcd', 'www', ['10.0.2.6']],
    ['etcd', 'web.shop_back', ['10.1.0.2']],
    ['etcd', 'db.shop_back', 'forward'],
    ['web', 'web.shop_back', 'forward'],
    ['web', '2.2.0.10.in-addr.arpa', 'etcd-1'],
    ['web', '8.2.0.10.in-addr.arpa', 'blog-web-2'],
    ['etcd', '3.1.0.10.in-addr.arpa', '0.web.shop.internal'],
    ['host', '2.2.0.10.in-addr.arpa', '0.etcd.shop.internal'],
    ['web', '1.0.1.10.in-addr.arpa', 'etcd'],
    ['blog', '1.0.1.10.in-addr.arpa', 'not-found'],
    ['blog', '2.2.0.10.in-addr.arpa', 'not-found'],
    ['web', '1.2.0.192.in-addr.arpa', 'forward'],
  ])('from %s, %s gives %j', (client, name, expected) => {
    const answer = replicas.resolve(askers[client], name);
    expect('addresses' in answer ? answer.addresses : 'name' in answer ? answer.name : answer.kind).toEqual(expected);
  });
});
