import type { DnsZoneRecord } from '../../../../protocol/schemas/traffic/dns-zone.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import { dnsZoneOf, isWithin, lastCheckOf } from '../../../traffic/dns/core/zones.ts';
import type { PublicName } from './state.ts';

/** Matches names such as example.com and example.co.uk. A wrong guess only changes the advice. */
const BARE_DOMAIN = /^([^.]+\.)?((ac|co|com|edu|gov|net|org)\.[a-z]{2}|[^.]+)$/;

/** Returns the DNS zone that answers for a name, unless its last check found that it is not delegated. */
export function coveringDnsZone(
  view: CatalogView,
  dnsZones: readonly DnsZoneRecord[],
  name: string,
): PublicName['dnsZone'] {
  const dnsZone = dnsZoneOf(dnsZones, name);
  if (dnsZone === undefined || lastCheckOf(view, dnsZone)?.isDelegated === false) return undefined;
  return { name: dnsZone.name, nameServers: dnsZone.chosenNameServers.map(({ hostId }) => hostId) };
}

/** Suggests a DNS zone for a name: one that the mesh serves, else the ingress domain, else a new one beside the name. */
export function suggestDnsZone(
  name: string,
  dnsZones: readonly DnsZoneRecord[],
  domain: string | undefined,
): PublicName['suggestedDnsZone'] {
  const served = dnsZones.filter(({ provider }) => provider === 'mesh');
  const own = dnsZoneOf(served, name);
  if (own !== undefined) return { name: own.name, isServed: true };
  if (BARE_DOMAIN.test(name)) return undefined;
  // Serving a bare domain would end its mail records.
  const usable = domain === undefined || BARE_DOMAIN.test(domain) ? undefined : domain;
  if (usable !== undefined && isWithin(name, usable)) return { name: usable, isServed: false };
  if (served[0] !== undefined) return { name: served[0].name, isServed: true };
  return { name: usable ?? name.replace(/^[^.]+/, 'apps'), isServed: false };
}
