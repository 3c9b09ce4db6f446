import type { AllowList } from '../../../../protocol/foundation/egress.ts';
import { egressChains, resolverRules, TO_METADATA } from './egress-rules.ts';
import { address, cidr, integer, interfaceName, macAddress } from './literals.ts';
import { chain, replaceTable, set } from './nft-syntax.ts';

export const BUILDS_TABLE = 'shoal_builds';
/** Tells the `inet` table, which cannot see bridge ports, that a packet comes from one of the operator's containers. */
const OPERATOR_MARK = '0x4000000';

/** A port of Docker's default bridge. */
export interface BridgePort {
  /** Its interface index, which the kernel does not reuse. */
  readonly index: number;
  /** The addresses of the container or step behind it. Absent if Docker did not create the port. */
  readonly peer?: { readonly address: string; readonly mac: string };
}

/** Who is on Docker's default bridge while builds run. A port that is not listed may belong to any of those builds. */
export interface BuildGuard {
  readonly bridge: string;
  readonly subnet: string;
  readonly resolvers: readonly string[];
  readonly hasLimitedBuild: boolean;
  readonly operatorPorts: readonly BridgePort[];
  readonly stepPorts: readonly (Required<BridgePort> & { readonly allowLists: readonly AllowList[] })[];
}

/**
 * Renders the script that replaces the tables for build steps, or that deletes them if there is no guard.
 *
 * @throws ShoalError invalid-request if a value is malformed
 */
export function renderBuildRules(guard: BuildGuard | undefined): string {
  const bridge = `bridge ${BUILDS_TABLE}`;
  const inet = `inet ${BUILDS_TABLE}`;
  if (guard === undefined) return [bridge, inet].map((table) => `table ${table}\ndelete table ${table}\n`).join('');
  return replaceTable(bridge, portRules(guard)) + replaceTable(inet, destinationRules(guard));
}

const indexOf = ({ index }: BridgePort): string => `${integer(index, 1, 2 ** 31)}`;

/** Steps have CAP_NET_RAW, so each is bound to its addresses. These chains see all bridges, which not every kernel can tell apart. */
function portRules({ subnet, operatorPorts, stepPorts }: BuildGuard): string {
  const peers = [...operatorPorts, ...stepPorts].flatMap(({ peer }) => peer ?? []);
  const ownAddresses = stepPorts.flatMap((port) => {
    const ip = address(port.peer.address);
    const mac = macAddress(port.peer.mac);
    const fromPort = `iif ${indexOf(port)} ether saddr ${mac}`;
    return [`${fromPort} ip saddr ${ip} accept`, `${fromPort} arp saddr ip ${ip} arp saddr ether ${mac} accept`];
  });
  return [
    set('operator', 'iface_index', operatorPorts.map(indexOf)),
    set('steps', 'iface_index', stepPorts.map(indexOf)),
    set(
      'taken',
      'ipv4_addr',
      peers.map((peer) => address(peer.address)),
    ),
    set(
      'taken_macs',
      'ether_addr',
      peers.map(({ mac }) => macAddress(mac)),
    ),
    chain('prerouting', [
      'type filter hook prerouting priority -200;',
      `iif @operator meta mark set meta mark | ${OPERATOR_MARK} accept`,
      ...ownAddresses,
      'iif @steps drop',
      'ether saddr @taken_macs drop',
      'ip saddr @taken drop',
      'arp saddr ip @taken drop',
    ]),
    chain('forward', [
      'type filter hook forward priority -200;',
      'iif @steps drop',
      'oif @steps drop',
      'iif @operator accept',
      'oif @operator drop',
      `ip daddr ${cidr(subnet)} drop`,
      `arp daddr ip ${cidr(subnet)} drop`,
    ]),
  ].join('\n');
}

function destinationRules({ bridge, resolvers, hasLimitedBuild, stepPorts }: BuildGuard): string {
  const device = `"${interfaceName(bridge)}"`;
  const steps = stepPorts.map(({ peer, allowLists }) => ({
    address: address(peer.address),
    egress: { canReachMetadata: false, allowLists },
  }));
  return [
    ...egressChains(steps, []).map(({ name, content }) => chain(name, [content])),
    set(
      'steps',
      'ipv4_addr',
      steps.map((step) => step.address),
    ),
    chain('from_bridge', [
      'meta nfproto != ipv4 drop',
      'ct state invalid,untracked drop',
      `oifname ${device} drop`,
      'ct direction reply accept',
      ...resolverRules(resolvers, 'accept'),
      'ip saddr @steps goto egress',
      // A port that is not listed yet gets no refusal, so its sender tries again.
      hasLimitedBuild ? 'drop' : `${TO_METADATA} drop`,
    ]),
    ...['input', 'forward'].map((hook) =>
      chain(hook, [
        `type filter hook ${hook} priority -10;`,
        `iifname ${device} meta mark & ${OPERATOR_MARK} == 0 jump from_bridge`,
      ]),
    ),
  ].join('\n');
}
