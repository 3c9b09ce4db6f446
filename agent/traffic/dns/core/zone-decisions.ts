import { msg } from '../../../../protocol/messages/message.ts';
import { isDnsName } from '../../../../protocol/route-syntax.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import { type DnsZoneRecord, dnsLimits } from '../../../../protocol/schemas/traffic/dns.ts';
import {
  accept,
  type CatalogView,
  type Refused,
  refuse,
  refuseField,
  timestamp,
  type Verdict,
} from '../../../foundation/catalog/core/verdict.ts';
import { canonicalJson } from '../../../foundation/lib/core/canonical-json.ts';
import type { Context } from '../../../foundation/lib/core/context.ts';
import { setIngress } from '../../ingress/core/route-decisions.ts';
import { nameOf, type RouteTable, readRouteTable } from '../../ingress/core/route-table.ts';
import { dnsZoneRecords } from '../records.ts';
import { isWithin, nameServersOf, readDnsZones } from './zones.ts';

type Serve = CommandOf<'dns-zone.serve'>;

const isDomain = (name: string): boolean => isDnsName(name) && name.includes('.');

export const routeNamesOf = ({ all, settings }: RouteTable): Set<string> =>
  new Set(all.flatMap((route) => nameOf(route, settings.domain) ?? []));

export function refuseZone(
  zone: string,
  zones: readonly DnsZoneRecord[],
  overlaps: (other: DnsZoneRecord) => boolean,
): Refused | undefined {
  if (!isDomain(zone)) return refuseField('invalid-request', '/zone', msg('dns.name-invalid', { name: zone }));
  const other = zones.find(overlaps);
  if (other) return refuseField('conflict', '/zone', msg('dns.zone-overlaps', { zone, other: other.name }));
  const isFull = zones.filter(({ name }) => name !== zone).length >= dnsLimits.zones;
  return isFull ? refuse('quota-exceeded', msg('dns.too-many-zones', { max: dnsLimits.zones })) : undefined;
}

function refuseServers({ zone, nameServers }: Serve, table: RouteTable): Refused | undefined {
  const routeNames = routeNamesOf(table);
  for (const [index, { name, hostId, hostName }] of nameServers.entries()) {
    const earlier = nameServers.slice(0, index);
    const reason =
      (!isDomain(name) && msg('dns.name-invalid', { name })) ||
      (earlier.some((each) => each.hostId === hostId) && msg('dns.server-repeated', { name: hostName })) ||
      (earlier.some((each) => each.name === name) && msg('dns.server-repeated', { name })) ||
      ((name === zone || routeNames.has(name)) && msg('dns.server-name-used', { name }));
    if (reason) return refuseField('invalid-request', '/nameServers', reason);
  }
  return undefined;
}

/** Makes the mesh answer for a zone. A new zone also becomes the ingress domain, if there is none. */
export function serveZone(command: Serve, view: CatalogView, context: Context): Verdict {
  const { zone: name, nameServers, keepDomain } = command;
  const table = readRouteTable(view);
  // The mesh's name servers cannot delegate a part of a zone. A provider can.
  const overlaps = ({ name: other, provider }: DnsZoneRecord) =>
    provider.type === 'mesh'
      ? other !== name && (isWithin(other, name) || isWithin(name, other))
      : isWithin(other, name);
  const refused = refuseZone(name, readDnsZones(view), overlaps) ?? refuseServers(command, table);
  if (refused !== undefined) return refused;
  const key = dnsZoneRecords.key(name);
  const before = view.get(key);
  // The last check stays valid while `updatedAt` does.
  const isSame = before !== undefined && canonicalJson(nameServersOf(before)) === canonicalJson(nameServers);
  const updatedAt = isSame ? before.updatedAt : timestamp(context);
  const value: DnsZoneRecord = { name, provider: { type: 'mesh', nameServers }, updatedAt };
  if (before !== undefined || keepDomain || table.settings.domain !== undefined) return accept(value, { key, value });
  const domain = setIngress({ kind: 'ingress.set', domain: name }, view);
  return domain.ok ? accept(value, { key, value }, ...domain.writes) : domain;
}

/** Removes a zone of any provider. The ingress domain stays, because other DNS records may take over. */
export function deleteZone({ zone }: CommandOf<'dns-zone.delete'>, view: CatalogView): Verdict {
  const key = dnsZoneRecords.key(zone);
  if (view.get(key) === undefined) return refuse('not-found', msg('dns.zone-not-found', { zone }));
  return accept({}, { key, value: undefined });
}
