import type { HostId } from '../../../protocol/ids.ts';
import type { NameServerRecord } from '../../../protocol/schemas/traffic/dns.ts';
import type { DnsProblem, DnsServeRequest, DnsZone } from '../../../protocol/schemas/traffic/dns-zone.ts';
import type { CatalogApi } from '../../foundation/catalog/api.ts';
import type { CheckRouteDomain } from './domain-checker.ts';
import type { ProviderZones } from './providers/provider-zones.ts';

/** Why a zone does not work. `hostIds` has its name servers if the cause is their state. */
export interface DnsFailure {
  readonly zone: string;
  readonly kind: 'dns.delegation' | 'dns.name-servers';
  readonly problem: DnsProblem;
  readonly hostIds: readonly HostId[];
}

/** Reads the zones, and checks their delegation. */
export interface DnsZoneReader {
  /** Returns the zones with the result of their last check. */
  list(): DnsZone[];
  /** @throws ShoalError not-found */
  get(zone: string): DnsZone;
  /** Checks the delegation now, if the mesh answers for the zone. @throws ShoalError not-found */
  check(zone: string): Promise<DnsZone>;
  /** @throws ShoalError if a named host is unsuitable, or fewer than two are suitable */
  chooseNameServers(zone: string, request: DnsServeRequest): NameServerRecord[];
  failures(): DnsFailure[];
}

/** What the HTTP API uses of the DNS module. */
export interface DnsApi {
  readonly dnsZones: DnsZoneReader;
  readonly checkRouteDomain: CheckRouteDomain;
  readonly dnsProviders: Omit<ProviderZones, 'lastCheckOf'>;
}

export type DnsPlatform = DnsApi & CatalogApi;
