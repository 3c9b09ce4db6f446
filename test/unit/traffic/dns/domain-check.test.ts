import { describe, expect, it } from 'vitest';
import { checkDomain, type DomainFacts } from '../../../../agent/traffic/dns/core/domain-check.ts';
import type { DnsHost } from '../../../../agent/traffic/dns/core/wanted-addresses.ts';
import type { HostId } from '../../../../protocol/ids.ts';
import { msg } from '../../../../protocol/messages/message.ts';

const host = (addresses: string[], more: Partial<DnsHost> = {}): DnsHost => ({
  hostId: 'h' as HostId,
  name: 'h',
  zone: '',
  addresses,
  isBehindNat: false,
  isIngress: true,
  isAlive: true,
  isLeaving: false,
  hasProxyProblem: false,
  ...more,
});
const name = 'shop.example.com';
const lan = [host(['192.168.1.2'])];
const check = (facts: Partial<DomainFacts>) =>
  checkDomain({
    name,
    recordName: name,
    addresses: [],
    isApex: false,
    hosts: [
      host(['203.0.113.1', '2001:DB8:0::1']),
      host(['203.0.113.2'], { isAlive: false }),
      host(['203.0.113.3'], { isIngress: false }),
    ],
    floatingAddress: undefined,
    trustedProxies: ['192.0.2.0/24', 'fd00::/8'],
    zone: undefined,
    alias: undefined,
    ...facts,
  });
const zone = { name: 'example.com', conflict: undefined };
const conflict = msg('dns-sync.conflict', { name, type: 'A', value: '198.51.100.9' });

describe('the check of a domain', () => {
  it.each<[Partial<DomainFacts>, string, string]>([
    [{}, 'missing', 'dns.domain-missing'],
    [{ addresses: undefined }, 'unknown', 'dns.domain-lookup-failed'],
    [{ addresses: ['203.0.113.1', '203.0.113.2', '2001:db8::1'] }, 'ready', 'dns.domain-ready'],
    [{ addresses: ['203.0.113.3'] }, 'wrong', 'dns.domain-elsewhere'],
    [{ addresses: ['203.0.113.1', '198.51.100.9'] }, 'wrong', 'dns.domain-stale'],
    [{ addresses: ['203.0.113.1', '2001:db8::9'] }, 'wrong', 'dns.domain-stale-ipv6'],
    [{ addresses: ['104.21.3.4', '2606:4700:3030::1'] }, 'proxied', 'dns.domain-cloudflare'],
    [{ addresses: ['192.0.2.7'] }, 'proxied', 'dns.domain-proxy'],
    [{ addresses: ['192.168.1.9'], hosts: lan, floatingAddress: '192.168.1.9' }, 'ready', 'dns.domain-private'],
    [{ addresses: ['198.51.100.9'], hosts: lan }, 'unknown', 'dns.domain-maybe-router'],
    [{ zone }, 'missing', 'dns.domain-managed'],
    [{ zone, addresses: ['198.51.100.9'] }, 'wrong', 'dns.domain-other-record'],
    [{ addresses: ['203.0.113.1'], zone: { ...zone, conflict } }, 'wrong', 'dns-sync.conflict'],
  ])('judges %j as %s', (facts, state, code) => {
    expect(check(facts)).toMatchObject({ state, codedDetail: { code } });
  });

  it.each<[Partial<DomainFacts>, string[]]>([
    [{}, ['A 203.0.113.1', 'AAAA 2001:DB8:0::1']],
    [{ zone }, []],
    [{ alias: 'apps.example.net' }, ['CNAME apps.example.net']],
    [{ alias: 'apps.example.net', isApex: true, hosts: lan }, ['A 192.168.1.2']],
    [{ floatingAddress: '192.168.1.9', hosts: lan }, ['A 192.168.1.9']],
    [{ floatingAddress: '192.168.1.9', hosts: [host(['203.0.113.1'])] }, ['A 203.0.113.1']],
  ])('for %j, asks for the records %j', (facts, records) => {
    expect(check(facts).records.map(({ type, value }) => `${type} ${value}`)).toEqual(records);
  });
});
