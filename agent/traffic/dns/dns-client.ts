import type { DnsRecord } from '../../../protocol/schemas/traffic/dns-zone.ts';

export interface DnsResponse {
  readonly isAuthoritative: boolean;
  /** True if the server refused the query or failed. A name that does not exist is no error. */
  readonly isError: boolean;
  /** The NS, A and AAAA records of all sections. */
  readonly records: readonly DnsRecord[];
}

/** Reads public DNS. Names are in lower case, without a final dot. All methods end within seconds, and never reject. */
export interface DnsClient {
  /** Asks this host's resolvers. Returns no values if there are none, and undefined if the lookup fails. */
  resolve(name: string, type: 'NS' | 'A' | 'AAAA' | 'CNAME'): Promise<readonly string[] | undefined>;
  /** Asks one server for NS records, without recursion. `no-route` means that this host cannot send to the address, as without IPv6. */
  askNs(address: string, name: string): Promise<DnsResponse | 'silent' | 'no-route'>;
  /** Asks one server for TXT values. Returns undefined if it does not respond, or refuses. */
  askTxt(address: string, name: string): Promise<readonly string[] | undefined>;
}
