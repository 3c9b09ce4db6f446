import type { DnsCheckRecord, DnsZoneRecord } from '../../../../protocol/schemas/traffic/dns-zone.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import { nameOf, type RouteTable } from '../../ingress/core/route-table.ts';
import { dnsCheckRecords, dnsZoneRecords } from '../records.ts';

/** Returns all zones, sorted by name. */
export const readDnsZones = (view: CatalogView): DnsZoneRecord[] =>
  view.listReadable(dnsZoneRecords.prefix()).map(({ value }) => value);

/** Returns the last check of a zone's delegation, unless the zone has changed since. */
export function lastCheckOf(view: CatalogView, { name, updatedAt }: DnsZoneRecord): DnsCheckRecord | undefined {
  const check = view.get(dnsCheckRecords.key(name));
  return check?.settingsAt === updatedAt ? check : undefined;
}

/** Checks whether a name is a domain itself, or below it. */
export const isWithin = (name: string, domain: string): boolean => name === domain || name.endsWith(`.${domain}`);

/** Returns the most specific zone that contains a name. The name may be a wildcard. */
export const dnsZoneOf = <Zone extends { readonly name: string }>(
  zones: readonly Zone[],
  name: string,
): Zone | undefined =>
  zones.filter((zone) => isWithin(name, zone.name)).sort((a, b) => b.name.length - a.name.length)[0];

/** Returns the names in a zone that must lead to the ingress hosts, sorted. One wildcard covers all generated subdomains. */
export function wantedNames(
  zone: string,
  zones: readonly { readonly name: string }[],
  { served, settings: { domain } }: Pick<RouteTable, 'served' | 'settings'>,
): string[] {
  const names = served.flatMap((route) => (route.host === undefined ? [] : (nameOf(route, domain) ?? [])));
  return [...new Set([...(domain === undefined ? [] : [`*.${domain}`]), ...names])]
    .filter((name) => dnsZoneOf(zones, name)?.name === zone)
    .sort();
}
