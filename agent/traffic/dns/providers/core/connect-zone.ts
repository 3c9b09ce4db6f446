import { msg } from '../../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../../protocol/schemas/commands.ts';
import type { DnsZoneRecord } from '../../../../../protocol/schemas/traffic/dns.ts';
import type { DnsConnectRequest } from '../../../../../protocol/schemas/traffic/dns-sync.ts';
import {
  accept,
  type CatalogView,
  type Refused,
  refuseField,
  timestamp,
  type Verdict,
} from '../../../../foundation/catalog/core/verdict.ts';
import type { Context } from '../../../../foundation/lib/core/context.ts';
import { refuseZone } from '../../core/zone-decisions.ts';
import { isWithin, readDnsZones } from '../../core/zones.ts';
import { dnsZoneRecords } from '../../records.ts';
import { splitServer } from './zone-text.ts';

const HOST = /^([a-z0-9][a-z0-9.-]*|[0-9a-f]*:[0-9a-f]*:[0-9a-f:.]+)$/i;
const BASE64 = /^([A-Za-z0-9+/]{4})*([A-Za-z0-9+/]{2}==|[A-Za-z0-9+/]{3}=)?$/;

/** Checks that a request has the fields of its provider, and no others. */
export function refuseRequest(request: DnsConnectRequest): Refused | undefined {
  const { type, server = '', keyName, secret } = request;
  if (type === 'cloudflare') {
    const field = (['server', 'keyName', 'algorithm'] as const).find((each) => request[each] !== undefined);
    return field && refuseField('invalid-request', `/${field}`, msg('dns-sync.only-rfc2136'));
  }
  const { host, port } = splitServer(server);
  if (!HOST.test(host) || Number(port) < 1 || Number(port) > 65_535)
    return refuseField('invalid-request', '/server', msg('dns-sync.server-invalid'));
  if (keyName === undefined) return refuseField('invalid-request', '/keyName', msg('dns-sync.key-name-missing'));
  return BASE64.test(secret) ? undefined : refuseField('invalid-request', '/secret', msg('dns-sync.secret-invalid'));
}

/** A provider's zone may contain other zones, but cannot be a part of one that the mesh answers for. */
export const refuseConnection = (zone: string, zones: readonly DnsZoneRecord[]): Refused | undefined =>
  refuseZone(zone, zones, ({ name, provider }) => provider.type === 'mesh' && isWithin(zone, name));

/** Adds a zone at a provider, or replaces its settings. It does not become the ingress domain, whose wildcard would cover every name. */
export function connectZone(command: CommandOf<'dns-zone.connect'>, view: CatalogView, context: Context): Verdict {
  const { zone: name, provider } = command;
  const value: DnsZoneRecord = { name, provider, updatedAt: timestamp(context) };
  return refuseConnection(name, readDnsZones(view)) ?? accept({}, { key: dnsZoneRecords.key(name), value });
}
