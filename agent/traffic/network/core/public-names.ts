import { DNS_TTL_SECONDS, SHORT_TTL_SECONDS } from '../../../../protocol/traffic/dns-ttl.ts';
import type { PublicDnsZone } from './public-dns.ts';

const NAME_SERVER_TTL_S = 300;

export type PublicRecord = { readonly ttl: number } & (
  | { readonly type: 'A' | 'AAAA' | 'NS' | 'TXT'; readonly data: string }
  | { readonly type: 'SOA'; readonly data: ReturnType<typeof startOfAuthority> }
);

export type PublicAnswer =
  | { readonly kind: 'refused' }
  | { readonly kind: 'records'; readonly records: readonly PublicRecord[] }
  /** `no-data` means that the name exists, or has names below it. Resolvers take `no-name` to cover those too (RFC 8020). */
  | { readonly kind: 'no-data' | 'no-name'; readonly dnsZone: string; readonly soa: PublicRecord };

/** There are no secondary servers, so only `minimum` has an effect. */
const startOfAuthority = ({ name, nameServers }: PublicDnsZone) => ({
  mname: nameServers[0]?.name ?? name,
  rname: `hostmaster.${name}`,
  serial: 1,
  refresh: 3_600,
  retry: 600,
  expire: 1_209_600,
  minimum: SHORT_TTL_SECONDS,
});

const addressRecord = (data: string, ttl: number): PublicRecord => ({
  type: data.includes(':') ? 'AAAA' : 'A',
  ttl,
  data,
});

/** Returns a name and all names above it, longest first. */
const ancestry = (name: string): string[] => name.split('.').map((_, index, labels) => labels.slice(index).join('.'));

/** The names of the public DNS zones, indexed for queries. It knows nothing about containers. */
export class PublicNames {
  readonly #soas = new Map<string, PublicRecord>();
  readonly #records = new Map<string, PublicRecord[]>();
  readonly #ingressNames = new Set<string>();
  /** The names that have a record, or a name below them. */
  readonly #existing = new Set<string>();

  constructor(dnsZones: readonly PublicDnsZone[]) {
    const add = (name: string, record: PublicRecord): void => {
      const known = this.#records.get(name) ?? [];
      if (!known.some(({ data }) => data === record.data)) this.#records.set(name, [...known, record]);
    };
    for (const dnsZone of dnsZones) {
      const soa = { type: 'SOA', ttl: SHORT_TTL_SECONDS, data: startOfAuthority(dnsZone) } as const;
      this.#soas.set(dnsZone.name, soa);
      add(dnsZone.name, soa);
      for (const { name, addresses } of dnsZone.nameServers) {
        add(dnsZone.name, { type: 'NS', ttl: NAME_SERVER_TTL_S, data: name });
        for (const address of addresses) add(name, addressRecord(address, NAME_SERVER_TTL_S));
        // Neither a route nor a wildcard may add the ingress hosts to a name server's addresses.
        this.#records.set(name, this.#records.get(name) ?? []);
      }
      for (const { name, value } of dnsZone.texts) add(name, { type: 'TXT', ttl: SHORT_TTL_SECONDS, data: value });
      for (const name of dnsZone.names) this.#ingressNames.add(name);
    }
    for (const name of [...this.#records.keys(), ...this.#ingressNames].flatMap(ancestry)) this.#existing.add(name);
  }

  /**
   * Answers a query. Unlike in RFC 4592, other names never hide a wildcard: a challenge for a name must not take its addresses away.
   *
   * @param name in lower case, without a final dot
   * @param ingressAddresses the addresses that visitors should get now
   */
  answer(name: string, type: string, ingressAddresses: readonly string[]): PublicAnswer {
    const names = ancestry(name);
    const depth = names.findIndex((each) => this.#soas.has(each));
    const dnsZone = names[depth] ?? '';
    const soa = this.#soas.get(dnsZone);
    if (soa === undefined || type === 'AXFR' || type === 'IXFR') return { kind: 'refused' };
    const own = this.#records.get(name);
    const isReserved = depth > 0 && own !== undefined;
    const isIngress =
      !isReserved &&
      (this.#ingressNames.has(name) || names.slice(1, depth + 1).some((each) => this.#ingressNames.has(`*.${each}`)));
    const all = [
      ...(isIngress ? ingressAddresses.map((each) => addressRecord(each, DNS_TTL_SECONDS)) : []),
      ...(own ?? []),
    ];
    // ANY gets a single type, because a large response is useful only for amplification (RFC 8482).
    const wanted = type === 'ANY' ? all[0]?.type : type;
    const records = all.filter((record) => record.type === wanted);
    if (records.length > 0) return { kind: 'records', records };
    return { kind: isIngress || this.#existing.has(name) ? 'no-data' : 'no-name', dnsZone, soa };
  }
}
