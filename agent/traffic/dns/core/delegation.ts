import { type Message, msg, toDetail } from '../../../../protocol/messages/message.ts';
import { dnsLimits } from '../../../../protocol/schemas/traffic/dns.ts';
import type {
  DnsCheckRecord,
  DnsProblem,
  DnsRecord,
  DnsZoneRecord,
  NameServer,
} from '../../../../protocol/schemas/traffic/dns-zone.ts';
import type { DnsHost } from './wanted-addresses.ts';
import { isWithin } from './zones.ts';

const DETAIL_LENGTH = 512;

const failure = (message: Message): DnsProblem => toDetail(message, DETAIL_LENGTH);
export const warning = (message: Message): DnsProblem => ({ ...failure(message), isWarning: true });

/** Returns an A or AAAA record. An IPv6 address has many spellings, so it gets that of RFC 5952. */
export const addressRecord = (name: string, address: string): DnsRecord =>
  address.includes(':')
    ? { name, type: 'AAAA', value: URL.parse(`http://[${address}]`)?.hostname.slice(1, -1) ?? address }
    : { name, type: 'A', value: address };

export const describeNameServers = (zone: DnsZoneRecord, hosts: readonly DnsHost[]): NameServer[] =>
  zone.chosenNameServers.map((server) => {
    const host = hosts.find(({ hostId }) => hostId === server.hostId);
    if (host === undefined) return { ...server, addresses: [], state: 'removed' };
    return { ...server, hostName: host.name, addresses: [...host.addresses], state: host.isAlive ? 'healthy' : 'down' };
  });

/** Returns the records that delegate a zone: NS records, and the addresses of the name servers. */
export function delegationRecords(zone: string, servers: readonly NameServer[]): DnsRecord[] {
  const members = servers.filter(({ state }) => state !== 'removed');
  return [
    ...members.map(({ name }): DnsRecord => ({ name: zone, type: 'NS', value: name })),
    ...members.flatMap(({ name, addresses }) => addresses.map((address) => addressRecord(name, address))),
  ];
}

/** Returns the problems that follow from the state of the hosts, without any query. */
export function nameServerProblems(zone: DnsZoneRecord, hosts: readonly DnsHost[]): DnsProblem[] {
  const servers = describeNameServers(zone, hosts);
  const down = servers.filter(({ state }) => state === 'down');
  const count = servers.filter(({ state }) => state === 'healthy').length;
  const problems = servers.flatMap(({ name, hostId, hostName: host, state }) => {
    const params = { name, host, zone: zone.name };
    if (state === 'removed') return failure(msg('dns.server-removed', params));
    if (state === 'down') return count < 2 ? [] : warning(msg('dns.server-down', { name, host }));
    const isBehindNat = hosts.some((each) => each.hostId === hostId && each.isBehindNat);
    return isBehindNat ? failure(msg('dns.server-behind-nat', params)) : [];
  });
  if (count >= 2 || down.length === 0) return problems;
  const params = { zone: zone.name, count, total: servers.length, hosts: down.map(({ hostName }) => hostName) };
  return [failure(msg('dns.too-few-alive', params)), ...problems];
}

/** What one host has found in DNS. */
export interface Observation {
  /** The name of that host. */
  readonly from: string;
  /** The servers of the parent zone that responded, each with its NS records for the zone and their glue. */
  readonly parents: readonly { readonly name: string; readonly records: readonly DnsRecord[] }[];
  /** The addresses of the name servers whose names are outside the zone, and so need no glue. */
  readonly resolved: readonly DnsRecord[];
  /** The addresses of name servers that did not respond, or not as an authority for the zone. */
  readonly faults: ReadonlyMap<string, 'silent' | 'not-authoritative'>;
}

const textOf = ({ name, type, value }: DnsRecord): string => `${name}. ${type} ${value}${type === 'NS' ? '.' : ''}`;

/** Compares each parent server's records with the wanted ones. Servers with the same fault share one problem. */
function recordProblems(zone: string, servers: readonly NameServer[], { parents, resolved }: Observation) {
  // The addresses of a host that is down may be unknown to this member.
  const isCompared = ({ type, name }: DnsRecord) =>
    type === 'NS' || servers.some((server) => server.name === name && server.state === 'healthy');
  const wanted = delegationRecords(zone, servers).filter(isCompared);
  const faults = parents.flatMap(({ name: parent, records }) => {
    const names = records.flatMap(({ type, value }) => (type === 'NS' ? value : []));
    if (names.length === 0) return { parent, kind: 'none', text: '' };
    if (!servers.some(({ name }) => names.includes(name)))
      return { parent, kind: 'foreign', text: names.sort().join(', ') };
    const found = [...records.filter(({ name }) => isWithin(name, zone)), ...resolved].filter(isCompared).map(textOf);
    // A parent sends glue only with its NS record, so the glue is unknown while that is missing.
    const expected = wanted.filter(({ type, name }) => type === 'NS' || names.includes(name) || !isWithin(name, zone));
    const missing = expected.map(textOf).filter((text) => !found.includes(text));
    const stale = found.filter((text) => !wanted.map(textOf).includes(text)).sort();
    return [
      ...missing.map((text) => ({ parent, kind: 'missing', text })),
      ...stale.map((text) => ({ parent, kind: 'stale', text })),
    ];
  });
  return [...Map.groupBy(faults, ({ kind, text }) => `${kind} ${text}`).values()].map((group) => {
    const { kind, text: record = '' } = group[0] ?? {};
    const at = [...new Set(group.map(({ parent }) => parent))];
    if (kind === 'none') return failure(msg('dns.not-delegated', { zone, servers: at }));
    if (kind === 'foreign') return failure(msg('dns.foreign-servers', { zone, names: record }));
    if (kind === 'stale') return failure(msg('dns.record-stale', { record, servers: at }));
    // Resolvers use the A record, so a host that gains an IPv6 address has broken nothing.
    const isOptional = wanted.some(({ name, type }) => type === 'A' && record.startsWith(`${name}. AAAA `));
    return (isOptional ? warning : failure)(msg('dns.record-missing', { record, servers: at }));
  });
}

/** Says exactly what is missing or out of date in the delegation of a zone. */
export function judgeDelegation(
  { name: zone, updatedAt }: DnsZoneRecord,
  servers: readonly NameServer[],
  observation: Observation,
): DnsCheckRecord {
  const { from, parents, faults } = observation;
  const unanswered = servers.flatMap(({ name, hostName: host, addresses, state }) =>
    addresses.flatMap((address) => {
      if (state !== 'healthy' || !faults.has(address)) return [];
      if (faults.get(address) !== 'silent') return msg('dns.not-authoritative', { name, host, zone, address });
      // Behind one-to-one NAT, a host often cannot reach its own public address.
      return host === from ? [] : msg('dns.no-response', { name, host, from, address });
    }),
  );
  const problems = [...unanswered.map(failure), ...recordProblems(zone, servers, observation)];
  const isOwn = ({ type, value }: DnsRecord) => type === 'NS' && servers.some(({ name }) => name === value);
  if (parents.length === 0) problems.push(warning(msg('dns.parent-unknown', { zone, host: from })));
  return {
    settingsAt: updatedAt,
    ...(parents.length > 0 && { isDelegated: parents.some(({ records }) => records.some(isOwn)) }),
    problems: problems.slice(0, dnsLimits.problems),
  };
}
