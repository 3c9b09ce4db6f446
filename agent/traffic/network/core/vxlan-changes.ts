import { type Link, ROUTE_PROTOCOL, type Route } from './link-changes.ts';
import { integer } from './literals.ts';
import { type NetworkState, VXLAN } from './network-state.ts';
import { placeholderOf, VXLAN_MARK, VXLAN_PORT } from './vxlan-rules.ts';

/** The routing table of marked packets. */
export const VXLAN_TABLE = `${VXLAN_PORT}`;
const MAC_ADDRESS = '02:73:68:6f:61:6c';

/**
 * The routing rules, by priority. They come before those of VPN clients. What arrives from the device keeps its mark for the reverse
 * path filter, and is routed like any other packet.
 */
const RULES = new Map([
  [91, `iif ${VXLAN} goto 93`],
  [92, `fwmark ${VXLAN_MARK}/${VXLAN_MARK} table ${VXLAN_TABLE}`],
  [93, 'nop'],
]);

export interface VxlanConfig {
  readonly links: readonly Link[];
  /** Those of `VXLAN_TABLE`. */
  readonly routes: readonly Route[];
  /** The output of `ip -json -Numeric -details rule`. */
  readonly rules: readonly { readonly priority: number; readonly protocol?: string }[];
}

/** Returns the commands for `ip -batch` that bring the VXLAN device, its routes and its routing rules in line with the state. */
export function vxlanChanges(state: NetworkState, { links, routes, rules }: VxlanConfig): string[] {
  const placeholder = placeholderOf(state);
  const mtu = integer(state.mtu, 576, 65_535);
  const link = links.find(({ ifname }) => ifname === VXLAN);
  const isCurrent = link?.linkinfo?.info_data?.remote === placeholder;
  const settings = `id 1 remote ${placeholder} dstport ${VXLAN_PORT} nolearning noudpcsum`;
  const device = [
    ...(link === undefined ? [] : [`link delete ${VXLAN}`]),
    `link add ${VXLAN} address ${MAC_ADDRESS} type vxlan ${settings}`,
    `link set ${VXLAN} arp off addrgenmode none`,
  ];
  // The device takes packets as large as the tunnel does, and the outer packet is fragmented if it must be.
  const inTable = `table ${VXLAN_TABLE} proto ${ROUTE_PROTOCOL}`;
  const routing = [
    `link set ${VXLAN} mtu ${mtu} up`,
    `route replace throw ${placeholder} ${inTable}`,
    `route replace default via ${placeholder} dev ${VXLAN} onlink mtu lock ${mtu} ${inTable}`,
  ];
  const isRouted =
    isCurrent && link.mtu === mtu && ['default', placeholder].every((to) => routes.some(({ dst }) => dst === to));
  const missing = [...RULES].filter(
    ([wanted]) => !rules.some(({ priority, protocol }) => priority === wanted && protocol === ROUTE_PROTOCOL),
  );
  return [
    ...(isCurrent ? [] : device),
    ...(isRouted ? [] : routing),
    ...missing.map(([priority, rule]) => `rule add priority ${priority} protocol ${ROUTE_PROTOCOL} ${rule}`),
  ];
}
