import { describe, expect, it } from 'vitest';
import {
  detectNat,
  isLoss,
  mayBeTranslated,
  type NatReport,
} from '../../../../agent/foundation/hosts/core/detect-nat.ts';
import { directAddresses, publicAddresses } from '../../../../agent/foundation/hosts/core/host-addresses.ts';
import { globalIpv6 } from '../../../../agent/foundation/mesh/libp2p/addresses.ts';
import type { HostId } from '../../../../protocol/ids.ts';
import type { Reachability } from '../../../../protocol/schemas/foundation/reachability.ts';

const [OWN, ROUTER, OTHER] = ['192.168.1.2', '198.51.100.1', '198.51.100.2'];
const id = (index: number) => `m${index}` as HostId;
const sees = (source: string, reachesSource = false, reachesOwn = false) => ({ source, reachesSource, reachesOwn });
const onLan = sees(OWN, true, true);
const behindNat = { isBehindNat: true, observedAddress: ROUTER, lanPeers: [] };

/** `nat` stands for a member behind NAT that did not respond. */
const detect = (current: Reachability, reports: readonly (NatReport | 'nat' | undefined)[]) =>
  detectNat({
    current,
    isDeclared: false,
    interfaces: [OWN],
    members: reports.map((each, index) => ({
      hostId: id(index),
      isBehindNat: each === 'nat',
      report: each === 'nat' ? undefined : each,
    })),
  });

describe('detectNat', () => {
  const withLan = { ...behindNat, lanPeers: ['m1'] };

  it.each<[string, Reachability, Parameters<typeof detect>[1], Reachability]>([
    ['failed dials without translation', {}, [sees(OWN), sees(OWN)], {}],
    ['a router', {}, [sees(ROUTER), onLan], withLan],
    ['one-to-one NAT', {}, [sees(ROUTER, true), sees(ROUTER)], { observedAddress: ROUTER, lanPeers: [] }],
    ['one member that claims to dial it', behindNat, [sees(ROUTER, true), sees(ROUTER), sees(ROUTER)], behindNat],
    ['one member that sees another address', behindNat, [sees(OTHER, true), sees(ROUTER)], behindNat],
    ['a new address', behindNat, [sees(OTHER), sees(OTHER), sees(ROUTER)], { ...behindNat, observedAddress: OTHER }],
    ['several addresses', {}, [sees(OTHER), sees(ROUTER)], { isBehindNat: true, lanPeers: [] }],
    ['a private subnet that all members share', {}, [sees(ROUTER, false, true), onLan], {}],
    [
      'that subnet, and a member outside it',
      {},
      [sees(ROUTER, false, true), 'nat'],
      { ...behindNat, lanPeers: ['m0'] },
    ],
    ['an internet connection that is down', withLan, [undefined, onLan], withLan],
    ['no response at all', withLan, [undefined, undefined], withLan],
    ['a host that has left its router', behindNat, [onLan, onLan, undefined], {}],
    ['the removal of all members outside its LAN', { ...behindNat, lanPeers: ['m0'] }, [onLan], {}],
  ])('decides on %s', (_name, current, reports, expected) => expect(detect(current, reports)).toEqual(expected));
});

it.each([
  [[OWN], true],
  [['100.64.0.7'], true],
  [['203.0.113.1'], false],
  [[OWN, '203.0.113.1'], false],
  [['10.0.0.1'], false],
  [['h1.example.com'], false],
])('a host that advertises %j is checked for NAT: %s', (advertised, expected) =>
  expect(mayBeTranslated(advertised, [OWN, '100.64.0.7', '203.0.113.1'])).toBe(expected),
);

it('losing a LAN peer must last, unless that member is gone', () => {
  const before = { ...behindNat, lanPeers: ['m0'] };
  expect([[id(0)], []].map((members) => isLoss(before, behindNat, members))).toEqual([true, false]);
});

it('only members on its LAN dial a translated host at its private address first', () => {
  const [own, forwarded] = [OWN, ROUTER].map((ip) => `/ip4/${ip}/tcp/7000`) as [string, string];
  const dialled = (isBehindNat: boolean) =>
    [0, 1].map((from) => directAddresses({ isBehindNat, observedAddress: ROUTER, lanPeers: ['m0'] }, [own], id(from)));
  expect(dialled(true)).toEqual([[own], []]);
  expect(dialled(false)).toEqual([
    [own, forwarded],
    [forwarded, own],
  ]);
});

it('visitors get the public address of a host that also has a private network', () => {
  const own = ['ip4/10.0.0.2', 'ip4/203.0.113.2', 'ip6/fd00::2', 'ip6/2001:db8::2'].map((at) => `/${at}/tcp/7000`);
  expect(publicAddresses({}, own)).toEqual({ ipv4: '203.0.113.2', ipv6: '2001:db8::2' });
});

it('the IPv6 address for visitors is global, lasting and not that of a container bridge', () => {
  const others = [
    'fd000000000000000000000000000001 02 40 00 80     eth0',
    '20010db8000000000000000000000001 02 40 00 01     eth0',
    '20010db8000000000000000000000003 02 40 00 a0     eth0',
    '20010db8000000000000000000000002 03 40 00 80  docker0',
  ];
  expect(globalIpv6(others.join('\n'))).toBeUndefined();
  expect(globalIpv6([...others, '20010db8000000000000000000000abc 02 40 00 80     eth0'].join('\n'))).toBe(
    '2001:db8::abc',
  );
});
