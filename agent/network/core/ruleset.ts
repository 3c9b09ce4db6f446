import { contains, gatewayOf } from '../../../protocol/ipv4.ts';
import { hashHex } from '../../lib/core/hash.ts';
import { egressChains } from './egress-rules.ts';
import { address, cidr, integer, port, protocol } from './literals.ts';
import {
  BRIDGE,
  type NetworkContainer,
  type NetworkService,
  type NetworkState,
  reachableFrom,
  TUNNEL,
} from './network-state.ts';
import { chain, elements, REFUSE_CHAIN, replaceTable, set } from './nft-syntax.ts';
import { type HostFirewall, openPortChains } from './open-ports.ts';

export const TABLE = 'shoal';
/** The packet mark of what the table has allowed. iptables drops container traffic without it, so a missing table blocks everything. */
export const ALLOWED_MARK = '0x100000';
/** The conntrack mark of connections that were sent to an endpoint of a service. */
export const BALANCED_MARK = '0x100000';

const OURS = `{ "${BRIDGE}", "${TUNNEL}" }`;
const OURS_OR_LOOPBACK = `{ "${BRIDGE}", "${TUNNEL}", "lo" }`;
const IS_BALANCED = `ct mark & ${BALANCED_MARK} != 0`;
/** The port filter marks what a container that may use any address routes for its networks. */
const IS_ROUTED = `iifname "${BRIDGE}" meta mark & ${ALLOWED_MARK} != 0`;
const WEIGHT_MAX = 2 ** 31 - 1;
const STAMP = 'STAMP';

export interface Ruleset {
  /** Replaces the tables in one transaction. */
  readonly script: string;
  /** A hash of the rules. It is the comment of the last rule in the chain `forward`, which shows what the kernel has loaded. */
  readonly stamp: string;
  /** Whether the second table, for IPv4 and IPv6, has rules. */
  readonly hasOpenPorts: boolean;
}

/** The nftables set of each network that has a container on this host, by the network's name. */
type NetworkSets = ReadonlyMap<string, string>;

/**
 * Renders the nftables table of a host. Sets and chains are named by position, so no name from the state appears in the script.
 *
 * @throws ShoalError invalid-request if an address, port or weight is malformed
 */
export function renderRuleset(state: NetworkState, firewall: HostFirewall = 'iptables'): Ruleset {
  const subnet = cidr(state.subnet);
  const containers = state.containers.filter(({ isHostMode }) => !isHostMode);
  const local = containers.filter((container) => contains(subnet, address(container.address)));
  const names = new Set(local.flatMap(({ networks }) => networks));
  const sets: NetworkSets = new Map([...names].map((name, index) => [name, `network_${index}`]));
  const body = [
    isolation(state, containers, local, sets),
    egressChains(local, [gatewayOf(subnet), ...(state.resolvers ?? [])]),
    balancing(state, sets),
    addressTranslation(state),
    filters(state),
  ].join('\n');
  const openPorts = openPortChains(state, firewall, ALLOWED_MARK);
  const stamp = hashHex(body + openPorts);
  return {
    script: replaceTable(`ip ${TABLE}`, body.replace(STAMP, stamp)) + replaceTable(`inet ${TABLE}`, openPorts),
    stamp,
    hasOpenPorts: openPorts !== '',
  };
}

/** Returns the ready endpoints that get new connections. */
export const activeEndpoints = (service: NetworkService | undefined): NetworkService['endpoints'] =>
  service?.endpoints.filter(({ weight }) => weight > 0) ?? [];

/** Returns the endpoints that get new connections through the service's name or address. */
export const namedEndpoints = (service: NetworkService): NetworkService['endpoints'] =>
  service.unreadyEndpoints ?? activeEndpoints(service);

/** Indexes the services by `group/app`. */
export const servicesByName = (state: NetworkState): ReadonlyMap<string, NetworkService> =>
  new Map(state.services.map((service) => [`${service.group}/${service.app}`, service]));

/** Renders a verdict map and the chain of each key. A repeated key would fail the whole script, so only its last entry is kept. */
function dispatch(name: string, keyType: string, entries: readonly (readonly [string, readonly string[]])[]): string {
  const unique = [...new Map(entries)].filter(([, rules]) => rules.length > 0);
  const jumps = unique.map(([key], index) => `${key} : jump ${name}_${index}`);
  return [
    ...unique.map(([, rules], index) => chain(`${name}_${index}`, rules)),
    `map ${name} { type ${keyType} : verdict;${elements(jumps)} }`,
  ].join('\n');
}

const addressesOf = (list: readonly NetworkContainer[]): string[] => list.map((each) => address(each.address));

function isolation(
  state: NetworkState,
  containers: readonly NetworkContainer[],
  local: readonly NetworkContainer[],
  sets: NetworkSets,
): string {
  // Traffic to this host's own gateway is decided in the chain `input`.
  const reachable = state.containers.filter((container) => container.address !== gatewayOf(state.subnet));
  const memberships = reachable.flatMap((container) => reachableFrom(container).map((name) => ({ name, container })));
  const members = Map.groupBy(memberships, ({ name }) => name);
  const sharesNetwork = (name: string): string => `ip saddr @${sets.get(name)} ip daddr @${sets.get(name)} goto allow`;
  const gateways = state.peers.map(({ subnet }) => gatewayOf(cidr(subnet)));
  const toItself = addressesOf(local).map((own) => `${own} . ${own}`);
  return [
    chain('allow', [`meta mark set meta mark | ${ALLOWED_MARK} accept`]),
    REFUSE_CHAIN,
    set('known', 'ipv4_addr', addressesOf(containers)),
    set('gateways', 'ipv4_addr', gateways),
    set('has_route_out', 'ipv4_addr', addressesOf(local.filter(({ isInternal }) => !isInternal))),
    set('to_itself', 'ipv4_addr . ipv4_addr', toItself),
    ...[...sets].map(([name, id]) =>
      set(id, 'ipv4_addr', addressesOf(members.get(name)?.map(({ container }) => container) ?? [])),
    ),
    dispatch(
      'containers',
      'ipv4_addr',
      local.map((container) => [address(container.address), container.networks.map(sharesNetwork)]),
    ),
  ].join('\n');
}

/** Renders a weighted random choice: each rule takes its share of what the rules before it have left. */
function chooseEndpoint(endpoints: NetworkService['endpoints'], translate: (endpoint: string) => string): string[] {
  let remaining = endpoints.reduce((sum, { weight }) => sum + integer(weight, 1, WEIGHT_MAX), 0);
  const rules = endpoints.map((endpoint) => {
    const { weight } = endpoint;
    const condition = weight === remaining ? '' : `numgen random mod ${integer(remaining, 1, WEIGHT_MAX)} < ${weight} `;
    remaining -= weight;
    return condition + translate(address(endpoint.address));
  });
  return rules.length === 0 ? [] : [`ct mark set ct mark | ${BALANCED_MARK}`, ...rules];
}

function balancing(state: NetworkState, sets: NetworkSets): string {
  const gateway = gatewayOf(state.subnet);
  const services = servicesByName(state);
  const redirects = Map.groupBy(state.proxyRedirects, ({ service }) => service);
  const redirectRules = (name: string, { networks }: NetworkService): string[] =>
    (redirects.get(name) ?? []).flatMap((redirect) =>
      networks
        .flatMap((network) => sets.get(network.name) ?? [])
        .map((id) => `ip saddr @${id} tcp dport ${port(redirect.port)} dnat to ${gateway}:${port(redirect.proxyPort)}`),
    );
  const proxyPorts = state.proxyRedirects.map(({ proxyPort }) => `${port(proxyPort)}`);
  const dnsrr = state.containers.filter(
    ({ group, app, isHostMode }) => !isHostMode && services.get(`${group}/${app}`)?.isDnsrr,
  );
  return [
    set('proxy_ports', 'inet_service', proxyPorts),
    set('dnsrr', 'ipv4_addr', addressesOf(dnsrr)),
    dispatch(
      'services',
      'ipv4_addr',
      [...services].flatMap(([name, service]) => {
        const rules = [
          ...redirectRules(name, service),
          ...chooseEndpoint(namedEndpoints(service), (to) => `dnat to ${to}`),
        ];
        return service.address === undefined ? [] : [[address(service.address), rules] as const];
      }),
    ),
    dispatch(
      'ports',
      'inet_proto . inet_service',
      state.portForwards.map((forward) => [
        `${protocol(forward.protocol)} . ${port(forward.port)}`,
        chooseEndpoint(
          activeEndpoints(services.get(forward.service)),
          (to) => `meta l4proto ${forward.protocol} dnat to ${to}:${port(forward.targetPort)}`,
        ),
      ]),
    ),
  ].join('\n');
}

/** The priorities put these chains before Docker's. */
function addressTranslation(state: NetworkState): string {
  const [range, subnet] = [cidr(state.range), cidr(state.subnet)];
  const toGateway = `snat to ${gatewayOf(subnet)}`;
  const destination = [
    'ip daddr vmap @services',
    // The gateway is left out so that a forward of port 53 does not capture DNS. The kernel does not route loopback addresses out.
    `ip daddr != ${range} ip daddr != 127.0.0.0/8 fib daddr type local meta l4proto . th dport vmap @ports`,
  ];
  return [
    chain('nat_prerouting', ['type nat hook prerouting priority -110;', ...destination]),
    chain('nat_output', ['type nat hook output priority -110;', ...destination]),
    chain('nat_postrouting', [
      'type nat hook postrouting priority 90;',
      `ct status dnat ip saddr . ip daddr @to_itself ${toGateway}`,
      // A container that uses a public port of its host needs no network in common with the endpoint, so it speaks as the host.
      `oifname ${OURS} ip saddr ${subnet} ct status dnat ct original ip daddr != ${range} ${toGateway}`,
      // WireGuard accepts only this host's subnet as a source.
      `oifname "${TUNNEL}" ip saddr != ${subnet} ${toGateway}`,
      `oifname != ${OURS_OR_LOOPBACK} ip saddr ${subnet} masquerade`,
    ]),
  ].join('\n');
}

const checkEgress = (exceptRange: string): string =>
  `ct original ip daddr != ${exceptRange} ct direction original iifname "${BRIDGE}" jump egress`;

function filters(state: NetworkState): string {
  const [range, subnet, serviceRange] = [cidr(state.range), cidr(state.subnet), cidr(state.serviceRange)];
  const gateway = gatewayOf(subnet);
  const hasHostMode = state.containers.some((container) => container.isHostMode && container.address === gateway);
  return [
    chain('guard_in', [
      'type filter hook prerouting priority -310;',
      `iifname "${BRIDGE}" ip saddr != ${subnet} meta mark & ${ALLOWED_MARK} == 0 drop`,
      `iifname != ${OURS_OR_LOOPBACK} ip daddr ${range} drop`,
      `iifname != ${OURS_OR_LOOPBACK} ip saddr ${range} drop`,
    ]),
    // Policy routing, as a VPN client sets it up, can bypass the routes that keep this traffic in the tunnel.
    chain('guard_out', [
      'type filter hook postrouting priority 110;',
      `ip daddr ${range} oifname != ${OURS_OR_LOOPBACK} drop`,
    ]),
    chain('output', ['type filter hook output priority -10;', `ip daddr ${serviceRange} goto refuse`]),
    // `allow` also opens the host's own firewall. `accept` leaves the decision to it.
    chain('input', [
      'type filter hook input priority -10;',
      checkEgress(serviceRange),
      'ct state established,related accept',
      `ct status dnat ct original ip daddr ${serviceRange} ct mark & ${BALANCED_MARK} == 0 goto allow`,
      `ip daddr ${gateway} tcp dport @proxy_ports goto refuse`,
      `iifname != ${OURS} accept`,
      `iifname "${TUNNEL}" ip saddr != @gateways ${hasHostMode ? 'accept' : 'drop'}`,
      `ip daddr ${gateway} meta l4proto { tcp, udp } th dport 53 goto allow`,
      `iifname "${TUNNEL}" icmp type echo-request goto allow`,
      `iifname "${BRIDGE}" ip saddr != @has_route_out drop`,
    ]),
    chain('from_container', [
      `ip daddr ${serviceRange} goto refuse`,
      `ip saddr @has_route_out oifname != ${OURS} goto allow`,
      `oifname != ${OURS} reject with icmp type net-unreachable`,
      // A forwarded or published port of this host, and then an endpoint in host mode.
      `ip saddr @has_route_out ct status dnat ct original ip daddr != ${range} goto allow`,
      `ip saddr @has_route_out ip daddr @gateways ${IS_BALANCED} goto allow`,
      // The mark makes a planned stop wait for these connections too.
      `ip daddr @dnsrr ct mark set ct mark | ${BALANCED_MARK}`,
      'ip saddr vmap @containers',
    ]),
    // The sender's host has decided. This host vetoes only senders that it knows, so a new container works before its record arrives.
    chain('from_tunnel', ['ip saddr != @known goto allow', 'ip daddr vmap @containers']),
    chain('forward', [
      'type filter hook forward priority -10;',
      `iifname != ${OURS} oifname != ${OURS} accept`,
      checkEgress(range),
      'tcp flags syn tcp option maxseg size set rt mtu',
      'ct state vmap { established : goto allow, related : goto allow, invalid : drop }',
      `${IS_ROUTED} accept`,
      `iifname "${BRIDGE}" jump from_container`,
      `iifname "${TUNNEL}" oifname "${BRIDGE}" jump from_tunnel`,
      `iifname != ${OURS} ${IS_BALANCED} goto allow`,
      // A port that Docker has published. Docker's rules and the operator's decide.
      `iifname != ${OURS} ct status dnat accept`,
      `drop comment "${STAMP}"`,
    ]),
  ].join('\n');
}
