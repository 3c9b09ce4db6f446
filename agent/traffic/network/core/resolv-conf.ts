import { allowsDestination, isMetadata } from '../../../../protocol/foundation/egress.ts';
import { contains } from '../../../../protocol/foundation/ipv4.ts';
import { isAddress } from './literals.ts';
import type { DnsClient, NetworkState } from './network-state.ts';

/** Unspecified, loopback and multicast addresses. */
const HOST_ONLY = ['0.0.0.0/8', '127.0.0.0/8', '224.0.0.0/4'];

/** Renders the `/etc/resolv.conf` of containers from the host's own. A second name server would deny the names of apps. */
export function renderResolvConf(gateway: string, hostResolvConf: string, client?: DnsClient): string {
  const [, domains = ''] = [...hostResolvConf.matchAll(/^(?:search|domain)[ \t]+([^#;\n]*)/gm)].at(-1) ?? [];
  const search = (client?.dnsSearch ?? domains.split(/\s+/)).filter((domain) => /^\w[\w.-]*$/.test(domain));
  const options = client?.dnsOptions ?? [];
  // With ndots:0, `db` is looked up as it is first, so a host named `db` in a search domain cannot shadow the app.
  const lines = [
    `nameserver ${gateway}`,
    ...(search.length > 0 ? [`search ${search.join(' ')}`] : []),
    // Of two values for the same option, glibc uses the last and musl the first.
    `options ${[...(options.some((option) => option.startsWith('ndots:')) ? [] : ['ndots:0']), ...options].join(' ')}`,
  ];
  return `${lines.join('\n')}\n`;
}

/** Returns the path of the resolv.conf for a container with its own settings, which is next to the shared one. */
export const ownResolvConfPath = (sharedPath: string, address: string): string => `${sharedPath}.${address}`;

/**
 * Returns the servers that a container has chosen for external names, or undefined to use the host's. The host sends the queries,
 * so servers that the container might not be allowed to reach are left out: loopback, the mesh, and what its egress policy blocks.
 */
export function serversOf(
  state: NetworkState,
  address: string,
  transport: 'udp' | 'tcp',
): readonly string[] | undefined {
  const { dns = [] } = state.dnsClients?.find((client) => client.address === address) ?? {};
  if (dns.length === 0) return undefined;
  const { egress } = state.containers.find((container) => container.address === address) ?? {};
  const isAllowed = (server: string): boolean => {
    if (!isAddress(server) || [state.range, ...HOST_ONLY].some((own) => contains(own, server))) return false;
    if (egress === undefined || state.resolvers?.includes(server)) return true;
    if (isMetadata(server)) return egress.canReachMetadata;
    return egress.allowLists.every((list) => allowsDestination(list, server, 53, transport));
  };
  const servers = dns.filter(isAllowed);
  // A cloud's link-local resolver, such as 169.254.169.253 on AWS, is usually another address of the host's.
  return servers.length === 0 && dns.every(isMetadata) ? undefined : servers;
}
