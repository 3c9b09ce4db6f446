import { gatewayOf, numberToAddress, parseCidr } from '../../../../protocol/foundation/ipv4.ts';
import { address, cidr, port } from './literals.ts';
import { type NetworkState, TUNNEL } from './network-state.ts';
import { chain, elements, replaceTable } from './nft-syntax.ts';
import { type NftObject, set } from './nft-table.ts';

/** What hosts behind NAT add to the table, by chain. */
interface NatRules {
  readonly objects: readonly NftObject[];
  readonly guardIn: readonly string[];
  readonly input: readonly string[];
  readonly output: readonly string[];
  readonly forward: readonly string[];
}

/** All subnets have the same size, so the mask of one turns any address into the first address of its subnet. */
export const maskOf = (subnet: string): string => numberToAddress(2 ** 32 - parseCidr(cidr(subnet)).size);

export const firstAddressOf = (subnet: string): string => numberToAddress(parseCidr(cidr(subnet)).first);

/** Renders the rules that let agents connect through the tunnel and, on a reachable member, those that relay between hosts behind NAT. */
export function natRules({ nat, peers, subnet }: NetworkState): NatRules {
  const none = { objects: [], guardIn: [], input: [], output: [], forward: [] };
  if (nat === undefined) return none;
  const ports = [...new Set(nat.agentPorts)].map((each) => port(each)).join(', ');
  const fromAgent = `iifname "${TUNNEL}" ip saddr @gateways ip daddr ${gatewayOf(cidr(subnet))}`;
  const input = ports === '' ? [] : [`${fromAgent} tcp dport { ${ports} } goto allow`];
  const relayed = peers.filter(({ hostId }) => nat.hostIds.includes(hostId));
  if (nat.report !== undefined || relayed.length < 2) return { ...none, input };
  const mask = maskOf(subnet);
  const isRelayed = `iifname "${TUNNEL}" ip saddr & ${mask} @relayed ip daddr & ${mask} @relayed`;
  const firstAddresses = relayed.map((peer) => firstAddressOf(peer.subnet));
  return {
    objects: set('relayed', 'ipv4_addr', firstAddresses),
    // The two ends filter. A relay may see only part of a connection, and must neither translate it nor spend its conntrack table on it.
    guardIn: [`${isRelayed} notrack accept`],
    input,
    // The kernel sends one for a packet that leaves on the interface on which it came.
    output: [`oifname "${TUNNEL}" icmp type redirect drop`],
    forward: [`oifname "${TUNNEL}" ${isRelayed} goto allow`],
  };
}

export const PUNCH_TABLE = 'shoal_punch';
/** The UDP header and a handshake initiation of WireGuard. */
const HANDSHAKE_BYTES = 8 + 148;

/**
 * Renders the table that makes the first handshake to these IPv4 endpoints expire just behind this host's router. It opens that router
 * without reaching the other one, where an early packet can leave a conntrack entry that makes the router change its host's port.
 */
export function renderPunch(ownPort: number, endpoints: readonly { host: string; port: number }[]): string {
  const targets = new Set(endpoints.map((endpoint) => `${address(endpoint.host)} . ${port(endpoint.port)}`));
  const rule = `udp sport ${port(ownPort)} udp length ${HANDSHAKE_BYTES} ip daddr . udp dport @targets ip ttl set 2`;
  const body = [
    `set targets { type ipv4_addr . inet_service; timeout 3s;${elements([...targets])} }`,
    chain('output', ['type filter hook output priority -10;', rule]),
  ];
  return replaceTable(`ip ${PUNCH_TABLE}`, body.join('\n'));
}
