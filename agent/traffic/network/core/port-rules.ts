import { address, cidr, integer, macAddress } from './literals.ts';
import { BRIDGE, type NetworkContainer, type NetworkState } from './network-state.ts';
import { replaceTable } from './nft-syntax.ts';
import { chain, type NftObject, NftTable, restamp, set, stampedTable, stampOf } from './nft-table.ts';
import { ALLOWED_MARK, TABLE } from './ruleset.ts';

/** The addresses that Docker has given to a running container. */
export interface ContainerLink {
  readonly address: string;
  readonly macAddress: string;
  /** Docker creates a new namespace at every start. */
  readonly namespacePath: string;
}

/** A port of the bridge that passes only its container's addresses. */
interface BoundPort extends ContainerLink {
  /** Its interface index, which the kernel does not reuse. */
  readonly index: number;
}

export interface PortBindings {
  readonly ports: readonly BoundPort[];
  /** The addresses of containers that could forge packets, and whose ports are not known yet. */
  readonly starting: readonly string[];
}

const ALLOW = `meta mark set meta mark | ${ALLOWED_MARK}`;
const indexOf = ({ index }: BoundPort): string => `${integer(index, 1, 2 ** 31)}`;

const BRIDGE_TABLE = `bridge ${TABLE}`;
export const NO_IPV6_RULE = `iifname "${BRIDGE}" drop`;

/** The tables that bind each port of the bridge to its container's addresses, and that drop IPv6. */
export class PortRules {
  readonly table = new NftTable(BRIDGE_TABLE);

  /** A hash of the rules. */
  get stamp(): string {
    return stampOf(this.table.hash);
  }

  /** Replaces the tables in one transaction. */
  get script(): string {
    const noIpv6 = `chain prerouting { type filter hook prerouting priority -310; ${NO_IPV6_RULE}; }`;
    return [stampedTable(BRIDGE_TABLE, this.stamp), ...this.table.render(), replaceTable(`ip6 ${TABLE}`, noIpv6)].join(
      '\n',
    );
  }

  /**
   * Follows a state and its bindings. Returns the script that does the same in the kernel, which is empty if no rule changes.
   *
   * @throws ShoalError invalid-request if a value is malformed. The rules are then unchanged
   */
  update(state: NetworkState, bindings: PortBindings): string {
    const stamp = this.stamp;
    const commands = this.table.replace(new Map([['', objectsOf(state, bindings)]]));
    return commands.length === 0 ? '' : [...commands, restamp(BRIDGE_TABLE, stamp, this.stamp)].join('\n');
  }
}

/** The chains see all bridges of the host, which not every kernel can tell apart, so they match only our ports and addresses. */
function objectsOf(state: NetworkState, bindings: PortBindings): NftObject[] {
  const exempt = new Map(state.containers.filter((each) => each.canUseAnyAddress).map((each) => [each.address, each]));
  const bound = bindings.ports.filter((port) => !exempt.has(port.address));
  const routers = bindings.ports.flatMap((port) => {
    const container = exempt.get(port.address);
    return container ? { index: indexOf(port), own: address(port.address), peers: peersOf(container, state) } : [];
  });
  const senders = bound.map((port) => `${indexOf(port)} . ${macAddress(port.macAddress)}`);
  const addresses = bound.map((port) => `${indexOf(port)} . ${address(port.address)}`);
  const routed = routers.map(({ index, own, peers }) => `oif ${index} ip daddr != ${own} ip saddr ${peers} ${ALLOW}`);
  return [
    ...set('bound', 'iface_index', bound.map(indexOf)),
    ...set('macs', 'iface_index . ether_addr', senders),
    ...set('addresses', 'iface_index . ipv4_addr', addresses),
    // `ether type` also refuses VLAN tags, which would take a packet past the rules for IPv4.
    chain('prerouting', [
      'type filter hook prerouting priority -200;',
      'ether type ip iif . ip saddr @addresses iif . ether saddr @macs accept',
      'ether type arp iif . arp saddr ip @addresses iif . arp saddr ether @macs iif . ether saddr @macs accept',
      'iif @bound drop',
      ...routers.flatMap(({ index, own, peers }) => [
        `iif ${index} ip saddr != ${own} ip daddr ${peers} ${ALLOW}`,
        `iif ${index} accept`,
      ]),
      ...unknownPortRules(cidr(state.subnet), bindings),
    ]),
    ...(routed.length === 0 ? [] : [chain('forward', ['type filter hook forward priority -200;', ...routed])]),
    // A bridge floods a frame to all ports if it has forgotten its destination.
    chain('postrouting', [
      'type filter hook postrouting priority -200;',
      'ether type ip oif . ip daddr @addresses accept',
      'oif @bound ether type != arp drop',
    ]),
  ];
}

/** Renders the set of a container and those that have a network in common with it. */
function peersOf(container: NetworkContainer, { containers }: NetworkState): string {
  const peers = containers.filter(({ networks }) => networks.some((name) => container.networks.includes(name)));
  return `{ ${[...new Set([container, ...peers].map((each) => address(each.address)))].join(', ')} }`;
}

/** Docker creates a port and starts its container in one step, so any unknown port may belong to a container that is starting. */
function unknownPortRules(subnet: string, { ports, starting }: PortBindings): string[] {
  if (starting.length === 0) return [];
  const own = `{ ${[...new Set(starting.map(address))].join(', ')} }`;
  // Older engines derive the MAC address from the IP address, so a container that restarts has its former one.
  const taken = new Set(ports.flatMap((port) => (starting.includes(port.address) ? [] : macAddress(port.macAddress))));
  return [
    ...(taken.size === 0 ? [] : [`ether saddr { ${[...taken].join(', ')} } drop`]),
    // A receiver strips any number of tags with the VLAN ID 0.
    'iifname "veth*" @ll,96,16 { 0x8100, 0x88a8 } @ll,112,16 & 0xfff == 0 drop',
    `ip saddr ${subnet} ip saddr != ${own} drop`,
    `arp saddr ip ${subnet} arp saddr ip != ${own} drop`,
  ];
}
