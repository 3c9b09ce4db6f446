import type { HostId } from '../../../protocol/ids.ts';
import type { DnsProblem, DnsZone, DnsZoneRecord, DnsZoneValues } from '../../../protocol/schemas/traffic/dns-zone.ts';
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
  /** Returns what the last check of a zone has found, and the records that it needs. */
  statusOf(zone: DnsZoneRecord): Omit<DnsZone, keyof DnsZoneRecord | 'secrets'>;
  /** Checks the delegation now, if the mesh answers for the zone. @throws ShoalError not-found */
  check(zone: string): Promise<DnsZone>;
  /**
   * Chooses the name servers of a zone. A stored list that no longer fits is repaired, and a list that was just given is refused.
   *
   * @throws ShoalError if a named host is unsuitable, or fewer than two are suitable
   */
  chooseNameServers(
    zone: string,
    list: DnsZoneValues['nameServerHosts'],
    isListGiven: boolean,
  ): Pick<DnsZoneRecord, 'chosenNameServers' | 'nameServerHosts'>;
  failures(): DnsFailure[];
}

/** What the HTTP API uses of the DNS module. */
export interface DnsApi {
  readonly dnsZones: DnsZoneReader;
  readonly checkRouteDomain: CheckRouteDomain;
  readonly dnsProviders: Omit<ProviderZones, 'lastCheckOf'>;
}
