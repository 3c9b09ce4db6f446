import { gatewayOf } from '../../../../protocol/foundation/ipv4.ts';
import { address, cidr, ipv6Address, port } from './literals.ts';
import type { NetworkState } from './network-state.ts';

/** The kind of firewall that the proxy's ports must pass. ufw is `iptables`. With `off`, the operator opens them. */
export type HostFirewall = 'iptables' | 'firewalld' | 'off';

/** A unique local address that stands in for the gateway, which has no IPv6 address. It never leaves the host. */
export const LOCAL_IPV6 = 'fd73:686f:616c::1';

/** A translation to the same port does not count as one, so the name server also listens on this port, which only root can bind. */
export const FIREWALLD_DNS_PORT = 54;

/**
 * Renders the chains that let clients reach the proxy's ports and the name server through the host's firewall, over IPv4 and IPv6.
 *
 * One table cannot overrule a drop in another, so they make the packets match a rule that the firewall already has. iptables accepts our
 * mark. firewalld cannot match marks, but accepts connections whose destination was translated. Neither changes the client's address.
 */
export function openPortChains(state: NetworkState, firewall: HostFirewall, mark: string): string {
  const { openPorts = [], openDnsAddresses = [] } = state;
  if (firewall === 'off' || openPorts.length + openDnsAddresses.length === 0) return '';
  const rules = openDnsAddresses.flatMap((own) => {
    const [family, literal] = own.includes(':') ? ['ip6', ipv6Address(own)] : ['ip', address(own)];
    const target = family === 'ip6' ? `[${literal}]` : literal;
    return ['udp', 'tcp'].map((protocol) => ({
      match: `${family} daddr ${literal} ${protocol} dport 53`,
      translations: [`dnat ${family} to ${target}:${FIREWALLD_DNS_PORT}`],
    }));
  });
  if (openPorts.length > 0) {
    rules.push({
      match: `tcp dport { ${[...new Set(openPorts)].map((each) => port(each)).join(', ')} }`,
      translations: [
        `ip daddr != ${cidr(state.range)} fib daddr type local dnat ip to ${gatewayOf(cidr(state.subnet))}`,
        `ip6 daddr != fe80::/10 fib daddr type local dnat ip6 to ${LOCAL_IPV6}`,
      ],
    });
  }
  const marking = `chain input {
  type filter hook input priority -9;
  ${rules.map(({ match }) => `${match} meta mark set meta mark | ${mark}`).join('\n  ')}
}`;
  // Translation is left out where it is not needed, because it defeats routing by source address.
  if (firewall !== 'firewalld') return marking;
  return `${marking}
chain nat_prerouting {
  type nat hook prerouting priority -80;
  ${rules.flatMap(({ match, translations }) => translations.map((each) => `${match} ${each}`)).join('\n  ')}
}`;
}
