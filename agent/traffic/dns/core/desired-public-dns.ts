import type { HostId } from '../../../../protocol/ids.ts';
import type { DnsChallengeRecord } from '../../../../protocol/schemas/traffic/dns.ts';
import type { DnsZoneRecord } from '../../../../protocol/schemas/traffic/dns-zone.ts';
import type { PublicDns } from '../../network/core/public-dns.ts';
import { describeNameServers } from './delegation.ts';
import { type DnsHost, offeredHosts } from './wanted-addresses.ts';
import { dnsZoneOf } from './zones.ts';

interface Input {
  readonly self: HostId;
  /** The zones of which this host is a name server. */
  readonly zones: readonly DnsZoneRecord[];
  readonly hosts: readonly DnsHost[];
  readonly challenges: readonly DnsChallengeRecord[];
  /** What the name server has now. It stands in for the hosts in `unreported`, whose labels and addresses are unknown. */
  readonly served: PublicDns | undefined;
  readonly unreported: ReadonlySet<HostId>;
}

/** Returns what this host answers. Every name of a zone resolves, so no resolver has cached that a new route does not exist. */
export function desiredPublicDns({ self, zones, hosts, challenges, served, unreported }: Input): PublicDns {
  const knownServers = served?.zones.flatMap(({ nameServers }) => nameServers) ?? [];
  const offered = new Map(offeredHosts(hosts).map(({ hostId, addresses }) => [hostId, addresses]));
  return {
    zones: zones.map((zone) => ({
      name: zone.name,
      nameServers: describeNameServers(zone, hosts).flatMap(({ name, hostId, addresses, state }) => {
        const known = unreported.has(hostId) ? knownServers.find((each) => each.name === name) : undefined;
        return state === 'removed' ? [] : (known ?? { name, addresses });
      }),
      names: [zone.name, `*.${zone.name}`],
      texts: challenges.filter(({ name }) => dnsZoneOf(zones, name) === zone),
    })),
    ingressHosts: hosts.flatMap(({ hostId, isLeaving }) => {
      if (served !== undefined && unreported.has(hostId))
        return served.ingressHosts.filter((each) => each.hostId === hostId);
      const addresses = offered.get(hostId);
      return addresses === undefined ? [] : { hostId, addresses, isLocal: hostId === self, isDraining: isLeaving };
    }),
  };
}
