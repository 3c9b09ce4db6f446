import { describe, expect, it } from 'vitest';
import { listNetworks } from '../../../../agent/traffic/network/core/networks.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import type { Macvlan } from '../../../../protocol/schemas/traffic/network.ts';
import { openApi } from '../../../framework/api-fixture.ts';
import { newWorld } from '../../../framework/model-world.ts';

const lan: Macvlan = { parent: 'eth0', subnet: '192.168.1.0/24', gateway: '192.168.1.1', range: '192.168.1.192/27' };
const deployOn = (...names: string[]): CommandOf<'app.deploy'> => ({
  kind: 'app.deploy',
  stack: 'web',
  app: 'shop',
  cluster: 'default',
  spec: { image: 'nginx:1', networks: names.map((name) => ({ name })) },
});

describe('creating a network', () => {
  it.each<[string, Partial<CommandOf<'network.create'>>, string]>([
    ...['default', 'host', 'none', 'bridge'].map((network): [string, object, string] => [
      network,
      { network },
      '/name',
    ]),
    ['an internal macvlan', { internal: true, macvlan: lan }, '/internal'],
    ['a subnet with host bits', { macvlan: { ...lan, subnet: '192.168.1.7/24' } }, '/macvlan/subnet'],
    ['a range with host bits', { macvlan: { ...lan, range: '192.168.1.200/27' } }, '/macvlan/range'],
    ['a range outside the subnet', { macvlan: { ...lan, range: '192.168.0.0/23' } }, '/macvlan/range'],
    ['a gateway outside the subnet', { macvlan: { ...lan, gateway: '192.168.2.1' } }, '/macvlan/gateway'],
    [
      "a subnet in the mesh's range",
      { macvlan: { parent: 'eth0', subnet: '10.0.0.0/8', range: '10.0.0.0/24' } },
      '/macvlan/subnet',
    ],
    ["another network's subnet", { macvlan: { ...lan, subnet: '192.168.0.0/16' } }, '/macvlan/subnet'],
    ["another network's interface", { macvlan: { ...lan, parent: 'eth1' } }, '/macvlan/parent'],
  ])('refuses %s', (_what, fields, pointer) => {
    const world = newWorld();
    const macvlan = { parent: 'eth1', subnet: '192.168.9.0/24', range: '192.168.9.0/25' };
    world.do({ kind: 'network.create', network: 'office', macvlan });
    expect(world.ask({ kind: 'network.create', network: 'lan', macvlan: lan }).ok).toBe(true);
    expect(world.ask({ kind: 'network.create', network: 'lan', ...fields })).toMatchObject({
      code: 'invalid-request',
      fieldErrors: [{ pointer }],
    });
  });
});

describe('deleting a network', () => {
  it('is refused while a deployed app is on it', () => {
    const world = newWorld();
    world.do({ kind: 'network.create', network: 'backend' });
    world.do(deployOn('default', 'backend'));
    const refusal = { code: 'conflict', detail: expect.stringContaining('web/shop') };
    expect(world.ask({ kind: 'network.delete', network: 'backend' })).toMatchObject(refusal);
    expect(listNetworks(world)).toMatchObject([
      { name: 'backend', apps: ['web/shop'] },
      { name: 'default', stack: 'web', apps: ['web/shop'] },
    ]);
  });
});

describe('the API', () => {
  it('creates, reads and deletes networks', async () => {
    const { ask } = await openApi();
    const statusOf = async (method: 'DELETE', path: string) =>
      (await ask({ method, url: `/v1/networks/${path}` })).statusCode;
    const create = () => ask({ method: 'POST', url: '/v1/networks', payload: { name: 'lan', macvlan: lan } });
    const created = await create();
    expect([created.statusCode, created.json()]).toMatchObject([201, { name: 'lan', macvlan: lan, apps: [] }]);
    expect((await create()).json()).toMatchObject({ code: 'already-exists' });
    expect((await ask({ url: '/v1/networks' })).json().items).toMatchObject([
      { name: 'lan' },
      { name: 'default', stack: 'web' },
    ]);
    expect(await statusOf('DELETE', 'default')).toBe(409);
    expect(await statusOf('DELETE', 'lan')).toBe(204);
    expect(await statusOf('DELETE', 'lan')).toBe(404);
  });

  it('shows the networks of an app before it has an address', async () => {
    const { ask, platform } = await openApi();
    platform.world.do(deployOn('default'));
    const app = {
      stack: 'web',
      app: 'shop',
      networks: [{ name: 'default' }],
      endpoints: [],
      canReachMetadata: false,
      canUseAnyAddress: false,
    };
    expect((await ask({ url: '/v1/app-addresses?stack=web&app=shop' })).json().items).toEqual([app]);
    expect((await ask({ url: '/v1/app-addresses?stack=web' })).json().items).toEqual([app]);
    expect((await ask({ url: '/v1/app-addresses?stack=other' })).json().items).toEqual([]);
    expect((await ask({ url: '/v1/app-addresses?stack=web&app=other' })).json().items).toEqual([]);
  });
});
