import { contains } from '../../../../protocol/foundation/ipv4.ts';
import { type Message, msg, toDetail } from '../../../../protocol/messages/message.ts';
import { DOMAIN_DETAIL_LENGTH, type DomainCheck } from '../../../../protocol/schemas/traffic/domain-check.ts';
import { isPrivateIp } from '../../../foundation/lib/core/is-private-ip.ts';
import { type DnsHost, wantedAddresses } from './wanted-addresses.ts';

/** The number of hosts that a user is asked to list in DNS, for each IP version. */
const ADDRESSES_LISTED = 4;
/** The ranges in which Cloudflare answers for proxied names (cloudflare.com/ips). */
const CLOUDFLARE = ['104.16.0.0/13', '104.24.0.0/14', '162.158.0.0/15', '172.64.0.0/13', '188.114.96.0/20'];
const CLOUDFLARE_IPV6 = /^(2606:4700|2a06:98c[0-7]):/;

/** What DNS has answered for a name. */
export interface Lookup {
  /** Undefined if the lookup has failed. */
  readonly addresses: readonly string[] | undefined;
  /** Whether the name is the top of a zone, which cannot have a CNAME. */
  readonly isApex: boolean;
}

export interface DomainFacts extends Lookup {
  readonly name: string;
  /** The name to create records for. One wildcard covers all generated names. */
  readonly recordName: string;
  readonly hosts: readonly DnsHost[];
  readonly floatingAddress: string | undefined;
  readonly trustedProxies: readonly string[];
  /** The zone that contains the name, if Shoal manages one, and why it has left the name alone at its provider. */
  readonly zone: { readonly name: string; readonly conflict: Message | undefined } | undefined;
  /** A name that Shoal keeps pointed at the live ingress hosts. */
  readonly alias: string | undefined;
}

const isIpv6 = (address: string): boolean => address.includes(':');
/** An IPv6 address has several spellings. */
const canonical = (address: string): string =>
  isIpv6(address) ? (URL.parse(`http://[${address}]`)?.hostname.slice(1, -1) ?? address) : address;
const isInRanges = (ranges: readonly string[], address: string): boolean =>
  ranges.some(
    (range) =>
      canonical(range) === address ||
      (range.includes('/') && !isIpv6(range) && !isIpv6(address) && contains(range, address)),
  );

function recordsOf({
  recordName: name,
  hosts,
  floatingAddress,
  zone,
  alias,
  isApex,
}: DomainFacts): DomainCheck['records'] {
  if (zone !== undefined) return [];
  if (alias !== undefined && !isApex) return [{ type: 'CNAME', name, value: alias }];
  const wanted = wantedAddresses(hosts);
  const ipv4 = wanted.filter((each) => !isIpv6(each));
  const ipv6 = wanted.filter(isIpv6);
  if (floatingAddress !== undefined && (!isPrivateIp(floatingAddress) || ipv4.every(isPrivateIp)))
    return [{ type: 'A', name, value: floatingAddress }];
  return [
    ...ipv4.slice(0, ADDRESSES_LISTED).map((value) => ({ type: 'A', name, value }) as const),
    ...ipv6.slice(0, ADDRESSES_LISTED).map((value) => ({ type: 'AAAA', name, value }) as const),
  ];
}

function judge(facts: DomainFacts): readonly [DomainCheck['state'], Message] {
  const { name, zone, hosts, floatingAddress, trustedProxies } = facts;
  if (zone?.conflict !== undefined) return ['wrong', zone.conflict];
  const addresses = facts.addresses?.map(canonical);
  if (addresses === undefined) return ['unknown', msg('dns.domain-lookup-failed', { name })];
  const own = [
    ...hosts.flatMap((host) => (host.isIngress ? host.addresses : [])),
    ...(floatingAddress ? [floatingAddress] : []),
  ].map(canonical);
  const others = addresses.filter((address) => !own.includes(address));
  const values = { name, addresses: others.slice(0, ADDRESSES_LISTED) };
  if (addresses.length > 0 && others.length === 0)
    return ['ready', msg(addresses.every(isPrivateIp) ? 'dns.domain-private' : 'dns.domain-ready', { name })];
  if (others.length === addresses.length && others.length > 0) {
    if (others.every((each) => isInRanges(CLOUDFLARE, each) || CLOUDFLARE_IPV6.test(each)))
      return ['proxied', msg('dns.domain-cloudflare', { name })];
    if (others.some((each) => isInRanges(trustedProxies, each))) return ['proxied', msg('dns.domain-proxy', values)];
  }
  if (zone !== undefined && others.length > 0)
    return ['wrong', msg('dns.domain-other-record', { ...values, zone: zone.name })];
  if (zone !== undefined) return ['missing', msg('dns.domain-managed', { name, zone: zone.name })];
  if (addresses.length === 0) return ['missing', msg('dns.domain-missing', { name })];
  if (others.length < addresses.length)
    return ['wrong', msg(others.every(isIpv6) ? 'dns.domain-stale-ipv6' : 'dns.domain-stale', values)];
  // A host behind a router or a cloud's NAT does not know its public address.
  if (own.filter((each) => !isIpv6(each)).every(isPrivateIp) && !others.some(isPrivateIp))
    return ['unknown', msg('dns.domain-maybe-router', values)];
  return ['wrong', msg('dns.domain-elsewhere', values)];
}

/** Decides whether a name leads to the mesh, and which records it should have. */
export function checkDomain(facts: DomainFacts): DomainCheck {
  const [state, message] = judge(facts);
  return { name: facts.name, state, ...toDetail(message, DOMAIN_DETAIL_LENGTH), records: recordsOf(facts) };
}
