import { type Destination, METADATA_IPV4, parseDestination } from '../../../../protocol/foundation/egress.ts';
import { address, cidr } from './literals.ts';
import type { EgressPolicy } from './network-state.ts';
import { chain, type NftObject } from './nft-table.ts';

// The rules match the destination that the sender chose, because a host may redirect a metadata address or a published port.

export const TO_METADATA = `ct original ip daddr { ${METADATA_IPV4.join(', ')} }`;

const REFUSE = chain('refuse', ['meta l4proto tcp reject with tcp reset', 'reject']);
/** On a bridge, the kernel sends a TCP reset without undoing NAT, and the sender ignores it. An ICMP error is translated. */
const REFUSE_EGRESS = chain('refuse_egress', ['ct status dnat reject', 'goto refuse']);

/** Renders a rule for each protocol of a destination. nft can compare an original port only after a single protocol. */
function destinationRules({ range, ports, protocol }: Destination, verdict: string): string[] {
  const toRange = `ct original ip daddr ${cidr(range)}`;
  if (ports === undefined && protocol === undefined) return [`${toRange} ${verdict}`];
  const toPorts = ports === undefined ? '' : ` ct original proto-dst { ${[...new Set(ports)].join('-')} }`;
  return (protocol === undefined ? ['tcp', 'udp'] : [protocol]).map(
    (each) => `${toRange} meta l4proto ${each}${toPorts} ${verdict}`,
  );
}

/** Renders the rules that give a verdict to DNS queries for these servers. */
export const resolverRules = (servers: readonly string[], verdict: string): string[] =>
  servers.flatMap((server) => destinationRules({ range: `${server}/32`, ports: [53, 53] }, verdict));

/**
 * Renders the chain `egress`, which returns for a packet that its sender's policy allows, and otherwise refuses it with the chain `refuse`.
 * Senders with equal policies share their chains. Check every packet with it, so that a change also ends open connections.
 */
export function egressChains(
  senders: readonly { readonly address: string; readonly egress?: EgressPolicy }[],
  resolvers: readonly string[],
): NftObject[] {
  const names = new Map<string, string>();
  const chains: NftObject[] = [];
  const shared = (key: object, rulesOf: () => readonly string[]): string => {
    const text = JSON.stringify(key);
    const known = names.get(text);
    if (known !== undefined) return known;
    const name = `egress_${names.size}`;
    names.set(text, name);
    chains.push(chain(name, rulesOf()));
    return name;
  };
  const listChain = (list: readonly string[]) =>
    shared(list, () => [
      ...list.flatMap((text) => parseDestination(text) ?? []).flatMap((each) => destinationRules(each, 'return')),
      'goto refuse_egress',
    ]);
  const policyChain = (policy: EgressPolicy) =>
    shared(policy, () => [
      `${TO_METADATA} ${policy.canReachMetadata ? 'return' : 'goto refuse_egress'}`,
      ...policy.allowLists.map((list) => `jump ${listChain(list)}`),
    ]);
  const policies = new Map(senders.map((sender) => [address(sender.address), sender.egress]));
  const jumps = [...policies].flatMap(([source, policy]) => (policy ? `${source} : jump ${policyChain(policy)}` : []));
  const bySender = jumps.length === 0 ? [] : [`ip saddr vmap { ${jumps.join(', ')} }`];
  return [REFUSE, REFUSE_EGRESS, ...chains, chain('egress', [...resolverRules(resolvers, 'return'), ...bySender])];
}
