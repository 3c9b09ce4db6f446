import { nameOf, type RouteTable } from '../../../ingress/core/route-table.ts';
import { dnsZoneOf, wantedNames } from '../../core/zones.ts';
import { withParents } from './plan-changes.ts';

/**
 * Returns the names of a zone that need address records at a provider. A wildcard does not cover a name that has records below it
 * (RFC 4592, section 2.2.2), so such a generated subdomain gets its own.
 */
export function publishedNames(
  zone: string,
  zones: readonly { readonly name: string }[],
  table: Pick<RouteTable, 'served' | 'settings'>,
  challenges: readonly { readonly name: string }[],
): string[] {
  const names = wantedNames(zone, zones, table);
  const parents = new Set([...names, ...challenges.map(({ name }) => name)].flatMap(withParents));
  const uncovered = table.served
    .flatMap((route) => nameOf(route, table.settings.domain) ?? [])
    .filter((name) => parents.has(name) && dnsZoneOf(zones, name)?.name === zone);
  return [...new Set([...names, ...uncovered])];
}
