import { msg } from '../../../../protocol/messages/message.ts';
import type { DnsZoneRecord, DnsZoneValues } from '../../../../protocol/schemas/traffic/dns-zone.ts';
import { ingress } from '../../../../protocol/schemas/traffic/ingress.ts';
import { isDnsName } from '../../../../protocol/traffic/route-syntax.ts';
import { readSetting } from '../../../foundation/catalog/core/resource-records.ts';
import type { Write } from '../../../foundation/catalog/core/verdict.ts';
import { type CatalogView, type Refused, refuseField } from '../../../foundation/catalog/core/verdict.ts';
import { refuseIngress } from '../../ingress/core/refuse-ingress.ts';
import { nameOf, type RouteTable, readRouteTable } from '../../ingress/core/route-table.ts';
import { ingressSettingsRecord } from '../../ingress/records.ts';
import { isWithin, readDnsZones } from './zones.ts';

const HOST = /^([a-z0-9][a-z0-9.-]*|[0-9a-f]*:[0-9a-f]*:[0-9a-f:.]+)$/i;
const BASE64 = /^([A-Za-z0-9+/]{4})*([A-Za-z0-9+/]{2}==|[A-Za-z0-9+/]{3}=)?$/;

const isDomain = (name: string): boolean => isDnsName(name) && name.includes('.');

export const routeNamesOf = ({ all, settings }: RouteTable): Set<string> =>
  new Set(all.flatMap((route) => nameOf(route, settings.domain) ?? []));

/** Refuses a name that is no domain, or that overlaps another zone. A provider can delegate a part of a zone, and the mesh cannot. */
export function refuseZone(
  { name: zone, provider }: Pick<DnsZoneRecord, 'name' | 'provider'>,
  view: CatalogView,
): Refused | undefined {
  if (!isDomain(zone)) return refuseField('invalid-request', '/name', msg('dns.name-invalid', { name: zone }));
  const other = readDnsZones(view).find((each) =>
    each.name === zone
      ? (each.provider === 'mesh') !== (provider === 'mesh')
      : (provider === 'mesh' && isWithin(each.name, zone)) || (each.provider === 'mesh' && isWithin(zone, each.name)),
  );
  return other && refuseField('conflict', '/name', msg('dns.zone-overlaps', { zone, other: other.name }));
}

/** Checks the form of the server and the secret of RFC 2136. */
export function refuseCredentials({ server, tsigSecret = '' }: DnsZoneValues): Refused | undefined {
  if (server === undefined) return undefined;
  const { host, port } = splitServer(server);
  if (!HOST.test(host) || Number(port) < 1 || Number(port) > 65_535)
    return refuseField('invalid-request', '/server', msg('dns-sync.server-invalid'));
  return BASE64.test(tsigSecret)
    ? undefined
    : refuseField('invalid-request', '/tsigSecret', msg('dns-sync.secret-invalid'));
}

function refuseServers(
  { name: zone, chosenNameServers: nameServers }: DnsZoneRecord,
  table: RouteTable,
): Refused | undefined {
  const routeNames = routeNamesOf(table);
  for (const [index, { name, hostId, hostName }] of nameServers.entries()) {
    const earlier = nameServers.slice(0, index);
    const reason =
      (!isDomain(name) && msg('dns.name-invalid', { name })) ||
      (earlier.some((each) => each.hostId === hostId) && msg('dns.server-repeated', { name: hostName })) ||
      (earlier.some((each) => each.name === name) && msg('dns.server-repeated', { name })) ||
      ((name === zone || routeNames.has(name)) && msg('dns.server-name-used', { name }));
    if (reason) return refuseField('invalid-request', '/nameServerHosts', reason);
  }
  return undefined;
}

/**
 * Checks a zone, and returns further writes. A new zone that the mesh serves becomes the ingress domain, if there is none. One at a
 * provider does not, because the domain's wildcard would cover every name.
 */
export function decideZone(zone: DnsZoneRecord, isNew: boolean, view: CatalogView): Refused | readonly Write[] {
  const table = readRouteTable(view);
  const refused = refuseZone(zone, view) ?? refuseServers(zone, table);
  if (refused !== undefined) return refused;
  if (!isNew || zone.provider !== 'mesh' || zone.keepDomain || table.settings.domain !== undefined) return [];
  const before = readSetting(view, ingress);
  const { updatedAt, updatedBy } = zone;
  const value = { ...before, domain: zone.name, createdAt: before.createdAt || updatedAt, updatedAt, updatedBy };
  return refuseIngress(value, view) ?? [{ key: ingressSettingsRecord.key(), value }];
}

/** Splits `HOST`, `HOST:PORT`, `IPV6` or `[IPV6]:PORT`. */
export function splitServer(server: string): { host: string; port: string } {
  const [, host = server, port = '53'] = /^\[(.+)\](?::(\d+))?$/.exec(server) ?? /^([^:]+):(\d+)$/.exec(server) ?? [];
  return { host, port };
}
