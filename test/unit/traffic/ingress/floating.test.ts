import { describe, expect, it } from 'vitest';
import { reachableAddresses } from '../../../../agent/foundation/mesh/libp2p/addresses.ts';
import { readAllocation } from '../../../../agent/traffic/ingress/floating/core/allocation.ts';
import { describeAddresses } from '../../../../agent/traffic/ingress/floating/core/holders.ts';
import { parseRange, whyUnfit } from '../../../../agent/traffic/ingress/floating/core/range.ts';
import {
  FLOATING_LABEL,
  keepalivedConfig,
  vrrpGroupOf,
  vrrpInstancesOf,
} from '../../../../agent/traffic/network/core/floating.ts';
import type { Command } from '../../../../protocol/schemas/commands.ts';
import type { World } from '../../../framework/model-world.ts';
import { put, worldWithApps } from './fixtures.ts';

const address = '192.168.1.240';
const port = { protocol: 'tcp', port: 80, targetPort: 8080 } as const;
const take = (app: string, more = {}): Command => ({
  kind: 'floating-app.put',
  stack: 'web',
  app,
  ports: [port],
  ...more,
});
const putRange = (range: string): Command => ({ kind: 'floating-range.put', range });
function outcome(world: World, command: Command) {
  const verdict = world.try(command);
  return verdict.ok ? 'ok' : verdict.codedDetail?.code.replace('floating.', '');
}

describe('a range', () => {
  it.each([
    '',
    '10.0.0.9-10.0.0.1',
    '10.0.0.1-10.0.1.1',
    '10.0.0.0-10.0.0.5',
    '10.0.0.255',
    '10.0.0.0/28',
    '10.0.0.1\n}',
  ])('cannot be %j', (text) => expect(parseRange(text)).toBeUndefined());

  it.each([
    ['192.168.1.20-192.168.1.30', undefined],
    ['192.168.1.5-192.168.1.30', 'floating.range-has-host'],
    ['192.168.1.1', 'floating.range-has-host'],
    ['192.168.1.120-192.168.1.127', 'floating.range-has-reserved'],
    ['192.168.1.120-192.168.1.130', 'floating.range-off-lan'],
    ['10.0.0.20', 'floating.range-off-lan'],
  ])('of %s gets %s from the hosts', (text, code) => {
    const hosts = [
      { name: 'h1', addresses: ['192.168.1.10/25'], routers: ['192.168.1.1'], isSelected: true },
      { name: 'h2', addresses: ['10.0.0.2/24'], routers: [], isSelected: false },
    ];
    expect(whyUnfit(parseRange(text) ?? expect.unreachable(), hosts)?.code).toBe(code);
  });

  it('overlaps no container addresses, and keeps the addresses in use', () => {
    const world = worldWithApps();
    const macvlan = { parent: 'eth0', subnet: '192.168.1.0/24', range: '192.168.1.128/26' };
    world.do({ kind: 'network.create', network: 'lan', macvlan });
    const steps: [Command, string][] = [
      [take('shop'), 'no-range'],
      [putRange('10.208.0.5'), 'range-overlaps'],
      [putRange('192.168.1.190-192.168.1.200'), 'range-overlaps'],
      [putRange(address), 'ok'],
      [take('shop', { address: '192.168.1.9' }), 'not-free'],
      [take('shop', { ports: [port, port] }), 'port-repeated'],
      [take('shop'), 'ok'],
      [take('shop'), 'ok'],
      [take('blog', { address }), 'not-free'],
      [{ kind: 'floating-ingress.put' }, 'range-full'],
      [putRange('192.168.1.241'), 'range-in-use'],
      [{ kind: 'floating-range.delete' }, 'range-in-use'],
      [{ kind: 'floating-app.delete', stack: 'web', app: 'shop' }, 'ok'],
      [put('blog', 'blog.test:8080', { options: { policies: [{ allow: ['10.0.0.0/8'] }] } }), 'ok'],
      [take('blog'), 'port-protected'],
      [{ kind: 'floating-range.delete' }, 'ok'],
    ];
    expect(steps.map(([command]) => outcome(world, command))).toEqual(steps.map(([, expected]) => expected));
  });
});

it.each([
  ['held', [true, false], [], 0],
  ['duplicate', [true, true], [], 1],
  ['unheld', [false, false], [], 1],
  ['unknown', [false], [{ isDown: true }], 0],
  ['unknown', [], [{ isDown: false }], 0],
  ['unheld', [], [{ isDown: true }], 1],
])('an address is %s if the hosts report %j', (state, holds, missing, problemCount) => {
  const world = worldWithApps();
  for (const command of [putRange(address), take('shop')]) world.do(command);
  const reports = holds.map((isHeld, at) => ({ name: `h${at}`, held: isHeld ? [address] : [], wanted: [{ address }] }));
  const [item] = describeAddresses(readAllocation(world), [], { reports, missing });
  expect([item?.state, item?.problems.length]).toEqual([state, problemCount]);
});

describe("keepalived's configuration", () => {
  const link = (ifname: string, local: string, label = ifname) => ({
    ifname,
    flags: ['BROADCAST'],
    mtu: 1_500,
    addr_info: [{ family: 'inet', local, prefixlen: 24, label }],
  });
  const configOf = (links: ReturnType<typeof link>[], more = {}) =>
    keepalivedConfig(vrrpInstancesOf([{ address, priority: 7, ...more }], links));

  it('uses the interface on the LAN, and tracks the proxy only for the ingress', () => {
    const links = [link('eth0', '10.0.0.2'), link('eth1', '192.168.1.2')];
    expect(configOf(links)).toMatch(/interface eth1\s+mcast_src_ip 192.168.1.2\s+virtual_router_id 240\s+priority 7/);
    expect(configOf(links)).not.toContain('script ');
    expect(configOf(links, { proxyPorts: [80] })).toContain('track_script');
  });

  it('is absent on a host that must not hold the address', () => {
    expect(configOf([link('eth0', '192.168.1.2')], { priority: undefined })).toBeUndefined();
    for (const other of [link('eth0', '10.0.0.2'), link('docker0', '192.168.1.2'), link('eth0', address)])
      expect(configOf([other])).toBeUndefined();
  });

  it('refuses values that could add a directive', () => {
    expect(() => configOf([link('x\nnotify y', '192.168.1.2')])).toThrow();
    expect(() => configOf([link('eth0', '192.168.1.2')], { priority: '1\nnotify y' })).toThrow();
  });

  it('separates ranges whose router ids are equal', () => {
    expect(new Set(Array.from({ length: 64 }, (_, at) => vrrpGroupOf(`10.0.${at}.9`))).size).toBe(64);
  });
});

it('a host does not advertise a floating address as its own', () => {
  const entry = (ip: string) => [
    { address: ip, family: 'IPv4', internal: false, netmask: '', mac: '', cidr: null } as const,
  ];
  const interfaces = { eth0: entry('192.168.1.2'), [FLOATING_LABEL]: entry(address) };
  expect(reachableAddresses(['/ip4/0.0.0.0/tcp/1'], interfaces)).toEqual(['/ip4/192.168.1.2/tcp/1']);
});
