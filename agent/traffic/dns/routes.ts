import Type from 'typebox';
import { AppName, Name } from '../../../protocol/schemas/foundation/common.ts';
import { DnsZoneName } from '../../../protocol/schemas/traffic/dns.ts';
import { dnsZones } from '../../../protocol/schemas/traffic/dns-zone.ts';
import { DomainCheck } from '../../../protocol/schemas/traffic/domain-check.ts';
import { RouteId } from '../../../protocol/schemas/traffic/route.ts';
import { defineRoutes } from '../../foundation/http/define-routes.ts';
import type { DnsApi } from './api.ts';

/** Registers the routes that look into DNS now. */
export const dnsRoutes = defineRoutes<DnsApi>('dns-zones', (api, { platform }) => {
  api.get('/v1/dns-zones/:name/check', {
    id: 'checkDnsZone',
    needs: ['read', 'mesh'],
    summary: 'Check a DNS zone',
    description: 'Asks the servers of the parent zone and each name server. This takes seconds if one is silent.',
    params: Type.Object({ name: DnsZoneName }),
    returns: dnsZones.item,
    handle: ({ params }) => platform.dnsZones.check(params.name),
  });

  api.get('/v1/stacks/:stack/apps/:app/routes/:route/dns', {
    id: 'checkRouteDns',
    needs: ['read', 'app'],
    summary: "Check a route's DNS name",
    description: 'Looks the name up, and returns the records that it should have. A lookup is reused for 3 s.',
    params: Type.Object({ stack: Name, app: AppName, route: RouteId }),
    returns: DomainCheck,
    handle: (request) => platform.checkRouteDomain(request.params),
  });
});
