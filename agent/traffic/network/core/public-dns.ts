import type { HostId } from '../../../../protocol/ids.ts';
import type { Message } from '../../../../protocol/messages/message.ts';

/** What a name server of the mesh answers to the internet. Names are absolute, in lower case and without a final dot. */
export interface PublicDns {
  readonly zones: readonly PublicDnsZone[];
  /** All ingress hosts, also those whose agent is down. The name server probes their proxies, and answers with those that serve. */
  readonly ingressHosts: readonly PublicIngressHost[];
}

export interface PublicDnsZone {
  readonly name: string;
  /** The NS records. The first is also in the SOA record. The addresses are served if the name is inside a zone. */
  readonly nameServers: readonly { readonly name: string; readonly addresses: readonly string[] }[];
  /** The names that resolve to the ingress hosts. `*.NAME` matches all names below `NAME`, at any depth. */
  readonly names: readonly string[];
  /** The TXT records of DNS-01 challenges. A name may repeat. */
  readonly texts: readonly { readonly name: string; readonly value: string }[];
}

export interface PublicIngressHost {
  readonly hostId: HostId;
  /** Its public IPv4 and IPv6 addresses. */
  readonly addresses: readonly string[];
  /** It is the name server itself. */
  readonly isLocal: boolean;
  /** It is in the answers only if no other host serves. */
  readonly isDraining: boolean;
}

/** What a name server is doing. */
export interface PublicDnsStatus {
  /** The ingress hosts that are in its answers. */
  readonly answers: readonly HostId[];
  /** The addresses of this host on which it listens. */
  readonly addresses: readonly string[];
  /** Why it cannot listen on port 53 of one of its addresses. */
  readonly problem?: Message;
}
