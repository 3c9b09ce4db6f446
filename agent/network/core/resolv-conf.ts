import { contains } from '../../../protocol/ipv4.ts';
import type { DnsClient, NetworkState } from './network-state.ts';

/** Renders the `/etc/resolv.conf` of containers from the host's own. A second name server would deny the names of services. */
export function renderResolvConf(gateway: string, hostResolvConf: string, client?: DnsClient): string {
  const [, domains = ''] = [...hostResolvConf.matchAll(/^(?:search|domain)[ \t]+([^#;\n]*)/gm)].at(-1) ?? [];
  const search = (client?.dnsSearch ?? domains.split(/\s+/)).filter((domain) => /^\w[\w.-]*$/.test(domain));
  const options = client?.dnsOptions ?? [];
  // With ndots:0, `db` is looked up as it is first, so a host named `db` in a search domain cannot shadow the service.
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
 * so its loopback addresses and the mesh's addresses are left out: the container might not be allowed to reach them.
 */
export function serversOf({ dnsClients, range }: NetworkState, address: string): readonly string[] | undefined {
  const { dns = [] } = dnsClients?.find((client) => client.address === address) ?? {};
  if (dns.length === 0) return undefined;
  return dns.filter((server) => ![range, '0.0.0.0/8', '127.0.0.0/8'].some((own) => contains(own, server)));
}
