import type { DnsRecord } from '../../../protocol/schemas/traffic/dns-zone.ts';
import type { DnsClient } from './dns-client.ts';

/** Returns the zones that the server at an address answers for, or undefined if none listens there. */
type ZonesAt = (address: string) => readonly string[] | undefined;

/** Public DNS in which `example.com` has the one server `a.registrar.test`. */
export class FakeDnsClient implements DnsClient {
  /** The records that users have created in the parent zone. */
  records: readonly (Omit<DnsRecord, 'type'> & { readonly type: DnsRecord['type'] | 'CNAME' })[] = [];
  txtAt: (address: string, name: string) => readonly string[] | undefined = () => undefined;
  readonly #zonesAt: ZonesAt;

  constructor(zonesAt: ZonesAt) {
    this.#zonesAt = zonesAt;
  }

  async resolve(name: string, type: string) {
    if (name === 'example.com' && type === 'NS') return ['a.registrar.test'];
    if (name === 'a.registrar.test' && type === 'A') return ['192.0.2.53'];
    return this.records.flatMap((record) => (record.name === name && record.type === type ? record.value : []));
  }

  async askTxt(address: string, name: string) {
    return this.txtAt(address, name);
  }

  async askNs(address: string, name: string) {
    const records = this.records.filter((record): record is DnsRecord => record.type !== 'CNAME');
    if (address === '192.0.2.53') return { isAuthoritative: false, isError: false, records };
    const isAuthoritative = this.#zonesAt(address)?.includes(name);
    return isAuthoritative === undefined ? 'silent' : { isAuthoritative, isError: !isAuthoritative, records: [] };
  }
}
