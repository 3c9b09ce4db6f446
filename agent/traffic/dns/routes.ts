import type { FastifyRequest } from 'fastify';
import Type from 'typebox';
import { AppName, Name } from '../../../protocol/schemas/foundation/common.ts';
import { DnsZoneName } from '../../../protocol/schemas/traffic/dns.ts';
import { DnsConnectRequest } from '../../../protocol/schemas/traffic/dns-sync.ts';
import { DnsServeRequest, DnsZone } from '../../../protocol/schemas/traffic/dns-zone.ts';
import { DomainCheck } from '../../../protocol/schemas/traffic/domain-check.ts';
import { RouteId } from '../../../protocol/schemas/traffic/route.ts';
import { run } from '../../foundation/http/command.ts';
import { pageOfItems } from '../../foundation/http/pages.ts';
import { requires } from '../../foundation/http/permission.ts';
import type { Routes } from '../../foundation/http/route-context.ts';
import { flag, pageOf, pageQuery, query, ref, responses } from '../../foundation/http/schemas.ts';
import { deadlineAfter } from '../../foundation/lib/deadline-after.ts';
import type { DnsPlatform } from './api.ts';

const path = '/v1/ingress/dns';
const params = Type.Object({ zone: DnsZoneName });
const tags = ['ingress'];
const PROVIDER_MS = 120_000;
const limited = (request: FastifyRequest) => AbortSignal.any([request.signal, deadlineAfter(PROVIDER_MS)]);

/** Registers the API of the DNS zones. */
export const dnsRoutes: Routes<DnsPlatform> = (app, { platform }) => {
  app.get(
    path,
    {
      config: requires('read', 'mesh'),
      schema: {
        operationId: 'listDnsZones',
        summary: 'List the DNS zones',
        description: 'Each DNS zone has the result of its last check.',
        tags,
        querystring: query(pageQuery),
        response: responses({ 200: pageOf(DnsZone) }),
      },
    },
    (request) => pageOfItems(platform.dnsZones.list(), ({ name }) => name, request.query),
  );

  app.get(
    `${path}/:zone/check`,
    {
      config: requires('read', 'mesh'),
      schema: {
        operationId: 'checkDnsZone',
        summary: 'Check a DNS zone',
        description: 'Asks the servers of the parent zone and each name server. This takes seconds if one is silent.',
        tags,
        params,
        response: responses({ 200: ref(DnsZone) }),
      },
    },
    (request) => platform.dnsZones.check(request.params.zone),
  );

  app.get(
    '/v1/stacks/:stack/apps/:app/routes/:route/dns',
    {
      config: requires('read', 'app'),
      schema: {
        operationId: 'checkRouteDns',
        summary: "Check a route's DNS name",
        description: 'Looks the name up, and returns the records that it should have. A lookup is reused for 3 s.',
        tags,
        params: Type.Object({ stack: Name, app: AppName, route: RouteId }),
        response: responses({ 200: ref(DomainCheck) }),
      },
    },
    (request) => platform.checkRouteDomain(request.params),
  );

  app.put(
    `${path}/:zone`,
    {
      config: requires('ingress.set', 'mesh'),
      schema: {
        operationId: 'serveDnsZone',
        summary: 'Serve a DNS zone',
        description: 'Makes hosts answer for a DNS zone, and returns the records to create in its parent zone.',
        tags,
        params,
        body: ref(DnsServeRequest),
        response: responses({ 200: ref(DnsZone) }),
      },
    },
    async (request, reply) => {
      const { zone } = request.params;
      const nameServers = platform.dnsZones.chooseNameServers(zone, request.body);
      await run(platform, request, reply, { kind: 'dns-zone.serve', ...request.body, zone, nameServers });
      return platform.dnsZones.get(zone);
    },
  );

  app.put(
    `${path}/:zone/provider`,
    {
      config: requires('ingress.set', 'mesh'),
      schema: {
        operationId: 'connectDnsZone',
        summary: 'Keep a DNS zone up to date at its provider',
        description: 'Checks the credentials by creating and deleting a TXT record, and stores them encrypted.',
        tags,
        params,
        body: ref(DnsConnectRequest),
        response: responses({ 200: ref(DnsZone) }),
      },
    },
    async (request, reply) => {
      const [{ zone }, signal] = [request.params, limited(request)];
      await run(platform, request, reply, await platform.dnsProviders.prepare(zone, request.body, signal));
      await platform.dnsProviders.whenSynced(zone, signal);
      return platform.dnsZones.get(zone);
    },
  );

  app.delete(
    `${path}/:zone`,
    {
      config: requires('ingress.set', 'mesh'),
      schema: {
        operationId: 'deleteDnsZone',
        summary: 'Remove a DNS zone',
        tags,
        params,
        querystring: query({
          deleteRecords: flag('First delete the records that the mesh has created at the provider.'),
        }),
        response: responses({ 204: Type.Null() }),
      },
    },
    async (request, reply) => {
      if (request.query.deleteRecords === 'true')
        await platform.dnsProviders.deleteRecords(request.params.zone, limited(request));
      await run(platform, request, reply, { kind: 'dns-zone.delete', ...request.params });
      return reply.code(204).removeHeader('etag').send();
    },
  );
};
