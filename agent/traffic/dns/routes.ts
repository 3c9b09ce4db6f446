import type { FastifyRequest } from 'fastify';
import Type from 'typebox';
import { AppName, Name } from '../../../protocol/schemas/foundation/common.ts';
import { DnsZoneName } from '../../../protocol/schemas/traffic/dns.ts';
import { DnsConnectRequest } from '../../../protocol/schemas/traffic/dns-sync.ts';
import { DnsServeRequest, DnsZone } from '../../../protocol/schemas/traffic/dns-zone.ts';
import { DomainCheck } from '../../../protocol/schemas/traffic/domain-check.ts';
import { RouteId } from '../../../protocol/schemas/traffic/route.ts';
import { run } from '../../foundation/http/command.ts';
import { defineRoutes } from '../../foundation/http/define-routes.ts';
import { flag } from '../../foundation/http/schemas.ts';
import { deadlineAfter } from '../../foundation/lib/deadline-after.ts';
import type { DnsPlatform } from './api.ts';

const path = '/v1/ingress/dns';
const params = Type.Object({ zone: DnsZoneName });
const PROVIDER_MS = 120_000;
const limited = (request: FastifyRequest) => AbortSignal.any([request.signal, deadlineAfter(PROVIDER_MS)]);

/** Registers the API of the DNS zones. */
export const dnsRoutes = defineRoutes<DnsPlatform>('ingress', (api, { platform }) => {
  api.list(path, {
    id: 'listDnsZones',
    needs: ['read', 'mesh'],
    summary: 'List the DNS zones',
    description: 'Each DNS zone has the result of its last check.',
    item: DnsZone,
    handle: () => platform.dnsZones.list(),
    keyOf: ({ name }) => name,
  });

  api.get(`${path}/:zone/check`, {
    id: 'checkDnsZone',
    needs: ['read', 'mesh'],
    summary: 'Check a DNS zone',
    description: 'Asks the servers of the parent zone and each name server. This takes seconds if one is silent.',
    params,
    returns: DnsZone,
    handle: (request) => platform.dnsZones.check(request.params.zone),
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

  api.put(`${path}/:zone`, {
    id: 'serveDnsZone',
    needs: ['ingress.set', 'mesh'],
    summary: 'Serve a DNS zone',
    description: 'Makes hosts answer for a DNS zone, and returns the records to create in its parent zone.',
    params,
    body: DnsServeRequest,
    example: { nameServers: [{ host: 'h1' }, { host: 'h2' }] },
    returns: DnsZone,
    async handle(request, reply) {
      const { zone } = request.params;
      const nameServers = platform.dnsZones.chooseNameServers(zone, request.body);
      await run(platform, request, reply, { kind: 'dns-zone.serve', ...request.body, zone, nameServers });
      return platform.dnsZones.get(zone);
    },
  });

  api.put(`${path}/:zone/provider`, {
    id: 'connectDnsZone',
    needs: ['ingress.set', 'mesh'],
    summary: 'Keep a DNS zone up to date at its provider',
    description: 'Checks the credentials by creating and deleting a TXT record, and stores them encrypted.',
    params,
    body: DnsConnectRequest,
    example: { type: 'cloudflare', secret: 'an-api-token' },
    returns: DnsZone,
    async handle(request, reply) {
      const [{ zone }, signal] = [request.params, limited(request)];
      await run(platform, request, reply, await platform.dnsProviders.prepare(zone, request.body, signal));
      await platform.dnsProviders.whenSynced(zone, signal);
      return platform.dnsZones.get(zone);
    },
  });

  api.delete(`${path}/:zone`, {
    id: 'deleteDnsZone',
    needs: ['ingress.set', 'mesh'],
    summary: 'Remove a DNS zone',
    params,
    query: {
      deleteRecords: flag('First delete the records that the mesh has created at the provider.'),
    },
    async handle(request, reply) {
      if (request.query.deleteRecords === 'true')
        await platform.dnsProviders.deleteRecords(request.params.zone, limited(request));
      await run(platform, request, reply, { kind: 'dns-zone.delete', ...request.params });
    },
  });
});
