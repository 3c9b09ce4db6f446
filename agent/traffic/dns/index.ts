import type { HostId } from '../../../protocol/ids.ts';
import { fromDetail, msg } from '../../../protocol/messages/message.ts';
import { catalogViewOf } from '../../foundation/catalog/catalog.ts';
import type { CatalogServices } from '../../foundation/catalog/index.ts';
import { watchRecords } from '../../foundation/catalog/watch-records.ts';
import { problemCheck } from '../../foundation/hosts/extension-points.ts';
import type { HostsServices } from '../../foundation/hosts/index.ts';
import { causeAmong } from '../../foundation/hosts/problems.ts';
import type { Implementations } from '../../foundation/lib/extensions.ts';
import { challengeDnsZones } from '../certificates/extension-points.ts';
import type { CertificatesServices } from '../certificates/index.ts';
import type { FloatingServices } from '../ingress/floating/index.ts';
import type { IngressServices } from '../ingress/index.ts';
import { publicDnsSource } from '../network/extension-points.ts';
import type { NetworkServices } from '../network/index.ts';
import type { DnsApi } from './api.ts';
import { ChallengePublisher } from './challenge-publisher.ts';
import { leaveDelayMs } from './core/leave-delay.ts';
import { readDnsZones } from './core/zones.ts';
import { checkDelegations } from './delegation-checker.ts';
import type { DnsClient } from './dns-client.ts';
import { dnsHosts } from './dns-hosts.ts';
import { createDomainChecker } from './domain-checker.ts';
import type { DnsProvider } from './providers/dns-provider.ts';
import { createProviderZones } from './providers/provider-zones.ts';
import { ZoneSyncer, type ZoneSyncerDeps } from './providers/zone-syncer.ts';
import { dnsChallengeRecords, dnsCheckRecords, dnsSyncRecords, dnsZoneRecords } from './records.ts';
import { dnsZoneResource } from './resource.ts';
import { dnsRoutes } from './routes.ts';
import { serveZones } from './serve-zones.ts';
import { createZoneReader } from './zone-reader.ts';

/** How often a host looks for a new, lost or deprecated IPv6 address, while a zone publishes it. */
const ADDRESSES_EVERY_MS = 10_000;

export const dnsModule = {
  resources: [dnsZoneResource],
  records: [dnsChallengeRecords, dnsCheckRecords, dnsSyncRecords],
  routes: [dnsRoutes],
  adds: { problemCheck, publicDnsSource, challengeDnsZones },
};

/** What the DNS module needs from outside. */
export interface DnsAdapters {
  readonly dnsProvider: DnsProvider;
  readonly dnsClient: DnsClient;
}

export type DnsModuleDeps = DnsAdapters &
  CatalogServices &
  HostsServices &
  NetworkServices &
  CertificatesServices &
  IngressServices &
  Pick<FloatingServices, 'ingressAddress'> &
  Omit<ZoneSyncerDeps, 'hosts'> & { readonly hostId: HostId };

/** Creates the services that make the names of the mesh's zones lead to the ingress hosts. */
export function createDnsModule(deps: DnsModuleDeps) {
  const catalog = catalogViewOf(deps.catalog);
  const hosts = () => dnsHosts(deps.view, deps.routeTable().settings);
  new ZoneSyncer({ ...deps, hosts });
  const servedZones = serveZones({ ...deps, hosts });
  deps.controllers.define({
    name: 'dns-own-addresses',
    watches: [watchRecords(deps.catalog, [dnsZoneRecords], () => [''])],
    reconcile() {
      if (readDnsZones(catalog).length === 0) return;
      deps.checkOwnAddresses();
      return { requeueAfterMs: ADDRESSES_EVERY_MS };
    },
  });
  const check = checkDelegations({ ...deps, hosts });
  const challenges = new ChallengePublisher({ ...deps, hosts });
  deps.catalog.onChange((keys) => {
    if (keys.some((key) => dnsZoneRecords.owns(key) || dnsCheckRecords.owns(key))) deps.challengeDnsZonesChanged();
  });
  const dnsProviders = createProviderZones(deps);
  const api: DnsApi = {
    dnsZones: createZoneReader({ ...deps, catalog, hosts, check, dnsProviders }),
    dnsProviders,
    checkRouteDomain: createDomainChecker({ ...deps, catalog, hosts }),
  };
  const adds: Implementations<typeof dnsModule.adds> = {
    problemCheck: ({ view }) =>
      api.dnsZones.failures().map(({ zone, kind, problem, hostIds }) => ({
        kind,
        subject: zone,
        message: msg('dns.zone-problem', { zone, problem: fromDetail(problem) }),
        ...causeAmong(view, hostIds),
      })),
    publicDnsSource: servedZones,
    challengeDnsZones: challenges,
  };
  return {
    services: {
      leaveDelayMsOf: (hostId: HostId) => leaveDelayMs(hostId, readDnsZones(catalog), hosts()),
      dnsZones: () => readDnsZones(catalog),
      dnsHosts: hosts,
    },
    api,
    adds,
  };
}
