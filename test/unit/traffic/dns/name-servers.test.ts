import { describe, expect, it } from 'vitest';
import { type Candidate, chooseNameServers } from '../../../../agent/traffic/dns/core/choose-name-servers.ts';
import {
  addressRecord,
  delegationRecords,
  describeNameServers,
  judgeDelegation,
  type Observation,
} from '../../../../agent/traffic/dns/core/delegation.ts';
import { desiredPublicDns } from '../../../../agent/traffic/dns/core/desired-public-dns.ts';
import { wantedAddresses } from '../../../../agent/traffic/dns/core/wanted-addresses.ts';
import type { HostId } from '../../../../protocol/ids.ts';
import type { DnsZoneRecord } from '../../../../protocol/schemas/traffic/dns-zone.ts';

const idOf = (number: number) => `H${number}` as HostId;
const hostsOf = (...changes: Partial<Candidate>[]): Candidate[] =>
  changes.map((change, index) => ({
    hostId: idOf(index + 1),
    name: `h${index + 1}`,
    zone: '',
    addresses: [`203.0.113.${index + 1}`],
    isBehindNat: false,
    isIngress: true,
    isAlive: true,
    isLeaving: false,
    hasProxyProblem: false,
    hasPublicAddress: true,
    hasNetworkService: true,
    isPortTaken: false,
    ...change,
  }));
const server = (number: number, name = `ns${number}.a.test`) => ({
  name,
  hostId: idOf(number),
  hostName: `h${number}`,
});
const zoneWith = (...nameServers: ReturnType<typeof server>[]): DnsZoneRecord => ({
  name: 'a.test',
  provider: 'mesh',
  chosenNameServers: nameServers,
  createdAt: '',
  updatedBy: '',
  updatedAt: '',
});

describe('the choice of name servers', () => {
  function choose(hosts: Candidate[], more: Partial<Parameters<typeof chooseNameServers>[0]> = {}) {
    const result = chooseNameServers({ zone: 'a.test', hosts, current: [], routeNames: new Set(), ...more });
    if (!Array.isArray(result)) return result.codedDetail.code;
    return result.map(({ name, hostName }) => `${name.split('.')[0]}:${hostName}`).join(' ');
  }

  it.each<[Partial<Candidate>, string]>([
    [{ isBehindNat: true }, 'ns1:h2 ns2:h3'],
    [{ isAlive: false }, 'ns1:h2 ns2:h3'],
    [{ isLeaving: true }, 'ns1:h2 ns2:h3'],
    [{ addresses: [] }, 'ns1:h2 ns2:h3'],
    [{ hasNetworkService: false }, 'ns1:h2 ns2:h3'],
    [{ isPortTaken: true }, 'ns1:h2 ns2:h3'],
    [{ hasPublicAddress: false }, 'ns1:h2 ns2:h3'],
    [{ isIngress: false }, 'ns1:h2 ns2:h3 ns3:h1'],
  ])('with h1 as %j is %s', (change, expected) => {
    expect(choose(hostsOf(change, {}, {}))).toBe(expected);
  });

  it('needs two hosts, which may be private but not behind NAT', () => {
    const hosts = hostsOf({}, { isBehindNat: true });
    expect(choose(hosts)).toBe('dns.too-few-hosts');
    expect(choose(hosts, { list: ['h1', 'h2'] })).toBe('dns.host-behind-nat');
    expect(choose(hostsOf({}, { hasPublicAddress: false }))).toBe('ns1:h1 ns2:h2');
  });

  it('keeps hosts that are down, their names and their number', () => {
    const [hosts, current] = [
      hostsOf({}, { isAlive: false }, {}, {}),
      [server(2, 'ns1.a.test'), server(4, 'x.b.test')],
    ];
    expect(choose(hosts, { current })).toBe('ns1:h2 x:h4');
    expect(choose(hosts, { current, list: ['h1', 'h2'] })).toBe('ns1:h2 x:h1');
  });

  it('skips the name of a route', () => {
    expect(choose(hostsOf({}, {}), { routeNames: new Set(['ns1.a.test']) })).toBe('ns2:h1 ns3:h2');
  });
});

describe('the check of a delegation', () => {
  const zone = zoneWith(server(1), server(2, 'dns.b.test'));
  const servers = describeNameServers(zone, hostsOf({ addresses: ['203.0.113.1', '2001:db8:0::1'] }, {}));
  const records = delegationRecords('a.test', servers);
  const resolved = [addressRecord('dns.b.test', '203.0.113.2')];
  const ns = (value: string) => ({ name: 'a.test', type: 'NS', value }) as const;
  const judge = (change: Partial<Observation>) =>
    judgeDelegation(zone, servers, {
      from: 'h3',
      parents: [{ name: 'p', records }],
      resolved,
      faults: new Map(),
      ...change,
    });
  const withParent = (...own: typeof records) => ({
    parents: [
      { name: 'p', records },
      { name: 'q', records: own },
    ],
  });

  it.each<[Partial<Observation>, RegExp[]]>([
    [{}, []],
    [withParent(), [/q has no NS records/]],
    [withParent(ns('old.test')), [/delegated to old\.test.*MX/]],
    [withParent(...records, ns('old.test')), [/"a\.test\. NS old\.test\." at q is out of date/]],
    [withParent(ns('dns.b.test')), [/"a\.test\. NS ns1\.a\.test\." is missing at q/]],
    [withParent(...records.filter(({ type }) => type !== 'AAAA')), [/AAAA 2001:db8::1" is missing at q/]],
    [{ resolved: [] }, [/"dns\.b\.test\. A 203\.0\.113\.2" is missing/]],
    [{ faults: new Map([['203.0.113.2', 'silent']]) }, [/\(h2\) does not respond to h3/]],
    [{ faults: new Map([['203.0.113.2', 'silent']]), from: 'h2' }, []],
    [{ faults: new Map([['203.0.113.2', 'not-authoritative']]) }, [/another program uses port 53 on h2/]],
  ])('case %# reports %s', (change, expected) => {
    expect(judge(change).problems.map(({ detail }) => detail)).toEqual(
      expected.map((each) => expect.stringMatching(each)),
    );
  });

  it('only warns about a missing AAAA record beside an A record', () => {
    const without = (missing: string) => judge(withParent(...records.filter(({ type }) => type !== missing)));
    expect(without('AAAA').problems.map(({ isWarning }) => isWarning)).toEqual([true]);
    expect(without('A').problems.map(({ isWarning }) => isWarning)).toEqual([undefined]);
  });

  it('only warns if the parent cannot be asked', () => {
    expect(judge({ parents: [] })).toEqual({
      settingsAt: '',
      problems: [expect.objectContaining({ isWarning: true })],
    });
  });
});

it('never wants an empty answer while there is an ingress host', () => {
  const wanted = (...changes: Partial<Candidate>[]) => wantedAddresses(hostsOf(...changes)).map((each) => each.at(-1));
  expect(wanted({}, { isLeaving: true }, { hasProxyProblem: true }, { isAlive: false }, { isIngress: false })).toEqual([
    '1',
  ]);
  expect(wanted({ isLeaving: true }, { hasProxyProblem: true })).toEqual(['1']);
  expect(wanted({ isAlive: false }, { isAlive: false }, { isIngress: false })).toEqual(['1', '2']);
});

it.each([
  ['203.0.113.1, 10.0.0.2 2001:db8::2, fd00::3', '2001:db8::2 203.0.113.1'],
  ['203.0.113.1, fd00::2', '203.0.113.1'],
  ['10.0.0.1 2001:db8::1, 10.0.0.2 fd00::2', '10.0.0.1 10.0.0.2 2001:db8::1'],
  ['10.0.0.1, fd00::2', '10.0.0.1 fd00::2'],
])('hosts with the addresses %s are published as %s', (own, expected) => {
  const hosts = hostsOf(...own.split(', ').map((each) => ({ addresses: each.split(' ') })));
  const input = { self: idOf(1), zones: [], challenges: [], served: undefined, unreported: new Set<HostId>() };
  const served = desiredPublicDns({ ...input, hosts }).ingressHosts.flatMap(({ addresses }) => addresses);
  expect([wantedAddresses(hosts).join(' '), served.sort().join(' ')]).toEqual([expected, expected]);
});

it('keeps serving what it knew of hosts that have not reported since the agent started', () => {
  const input = { self: idOf(1), zones: [zoneWith(server(1), server(2))], challenges: [] };
  const served = desiredPublicDns({ ...input, hosts: hostsOf({}, {}), served: undefined, unreported: new Set() });
  const hosts = hostsOf({}, { addresses: ['10.0.0.2'], isIngress: false });
  expect(desiredPublicDns({ ...input, hosts, served, unreported: new Set([idOf(2)]) })).toEqual(served);
  expect(desiredPublicDns({ ...input, hosts, served, unreported: new Set() }).ingressHosts).toHaveLength(1);
});
