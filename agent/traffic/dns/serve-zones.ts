import type { HostId } from '../../../protocol/ids.ts';
import { catalogViewOf } from '../../foundation/catalog/catalog.ts';
import type { CatalogServices } from '../../foundation/catalog/index.ts';
import type { HostsServices } from '../../foundation/hosts/index.ts';
import { ingressSettingsRecord } from '../ingress/records.ts';
import type { PublicDns } from '../network/core/public-dns.ts';
import type { NetworkServices } from '../network/index.ts';
import { desiredPublicDns } from './core/desired-public-dns.ts';
import type { DnsHost } from './core/wanted-addresses.ts';
import { readDnsZones } from './core/zones.ts';
import { dnsChallengeRecords, dnsZoneRecords } from './records.ts';

export interface ServeZonesDeps
  extends Pick<CatalogServices, 'catalog'>,
    Pick<HostsServices, 'view' | 'hostChanges'>,
    Pick<NetworkServices, 'network'> {
  readonly hostId: HostId;
  readonly hosts: () => readonly DnsHost[];
}

/** Returns the function that gives the network service the zones of which this host is a name server. The network controller sends and retries them. */
export function serveZones({ catalog, view, hostChanges, network, hostId: self, hosts }: ServeZonesDeps) {
  let isServing = false;
  const isInput = (key: string) => dnsChallengeRecords.owns(key) || ingressSettingsRecord.owns(key);
  catalog.onChange((keys) => {
    if (keys.some((key) => dnsZoneRecords.owns(key) || (isServing && isInput(key)))) network.wake();
  });
  hostChanges.status.on(() => isServing && network.wake());
  return (served: PublicDns | undefined): PublicDns | undefined => {
    const zones = readDnsZones(catalogViewOf(catalog)).filter((zone) =>
      zone.chosenNameServers.some(({ hostId }) => hostId === self),
    );
    isServing = zones.length > 0 && view.isMember(self);
    if (!isServing) return undefined;
    const challenges = catalog.listReadable(dnsChallengeRecords.prefix()).map(({ value }) => value);
    const unreported = new Set(view.memberIds().filter((hostId) => view.recordOf(hostId) === undefined));
    return desiredPublicDns({ self, zones, hosts: hosts(), challenges, served, unreported });
  };
}
