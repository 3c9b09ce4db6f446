import { ShoalError } from '../../../protocol/errors.ts';
import { msg, toDetail } from '../../../protocol/messages/message.ts';
import type { DnsCheckRecord, DnsProblem, DnsZone, DnsZoneRecord } from '../../../protocol/schemas/traffic/dns-zone.ts';
import { dnsZones } from '../../../protocol/schemas/traffic/dns-zone.ts';
import type { CatalogView } from '../../foundation/catalog/core/verdict.ts';
import type { MeshView } from '../../foundation/hosts/mesh-view.ts';
import { isPrivateIp } from '../../foundation/lib/core/is-private-ip.ts';
import { notFound } from '../../foundation/resources/core/items.ts';
import type { RouteTable } from '../ingress/core/route-table.ts';
import type { DnsFailure, DnsZoneReader } from './api.ts';
import { chooseNameServers } from './core/choose-name-servers.ts';
import { delegationRecords, describeNameServers, nameServerProblems, warning } from './core/delegation.ts';
import { type DnsHost, wantedAddresses } from './core/wanted-addresses.ts';
import { routeNamesOf } from './core/zone-decisions.ts';
import { isWithin, lastCheckOf, readDnsZones } from './core/zones.ts';
import type { ProviderZones } from './providers/provider-zones.ts';
import { dnsZoneRecords } from './records.ts';

export interface ZoneReaderDeps {
  readonly catalog: CatalogView;
  readonly view: Pick<MeshView, 'recordOf'>;
  readonly routeTable: () => RouteTable;
  readonly hosts: () => readonly DnsHost[];
  readonly dnsProviders: Pick<ProviderZones, 'lastCheckOf'>;
  readonly check: (zone: DnsZoneRecord) => Promise<DnsCheckRecord>;
}

const isFailure = ({ isWarning }: DnsProblem): boolean => !isWarning;
/** Many visitors and resolvers have only IPv4, so a public IPv6 address does not make up for a private IPv4 one. */
const hasPublicAddress = ({ addresses }: DnsHost): boolean => addresses.length > 0 && !addresses.some(isPrivateIp);

function stateOf(problems: readonly DnsProblem[], isChecked: boolean): DnsZone['state'] {
  if (problems.some(isFailure)) return 'failing';
  if (!isChecked) return 'unchecked';
  return problems.length > 0 ? 'warning' : 'ok';
}

function notesOf(zone: string, domain: string | undefined) {
  const notes = [msg('dns.note-cname', { zone }), msg('dns.note-bare-domain')];
  if (domain !== undefined && isWithin(domain, zone)) notes.push(msg('dns.note-domain-inside', { domain }));
  else if (domain !== undefined) notes.push(msg('dns.note-domain-outside', { domain, zone }));
  return notes.map((note) => toDetail(note, 1_024));
}

export function createZoneReader({
  catalog,
  view,
  routeTable,
  hosts,
  check,
  dnsProviders,
}: ZoneReaderDeps): DnsZoneReader {
  function statusOf(zone: DnsZoneRecord, fresh?: DnsCheckRecord) {
    const { provider } = zone;
    const checked = provider === 'mesh' ? (fresh ?? lastCheckOf(catalog, zone)) : dnsProviders.lastCheckOf(zone);
    const all = hosts();
    const nameServers = describeNameServers(zone, all);
    const hidden = all.filter(
      (host) =>
        host.isAlive &&
        (host.isIngress || nameServers.some(({ hostId }) => hostId === host.hostId)) &&
        !hasPublicAddress(host),
    );
    const problems = [...nameServerProblems(zone, all), ...(checked?.problems ?? [])];
    if (provider !== 'mesh' && wantedAddresses(all).length === 0) problems.push(warning(msg('dns-sync.no-addresses')));
    const state = stateOf(problems, checked !== undefined);
    // This is intended on a LAN, so it leaves the state as it is.
    if (hidden.length > 0)
      problems.push(warning(msg('dns.private-addresses', { hosts: hidden.map(({ name }) => name) })));
    return {
      state,
      problems,
      addresses: wantedAddresses(all),
      nameServers,
      records: delegationRecords(zone.name, nameServers),
      notes: provider === 'mesh' ? notesOf(zone.name, routeTable().settings.domain) : [],
    };
  }

  function describe(zone: DnsZoneRecord, fresh?: DnsCheckRecord): DnsZone {
    const { encrypted = {}, ...shown } = zone;
    return { ...shown, secrets: Object.keys(encrypted), ...statusOf(zone, fresh) };
  }

  return {
    list: () => readDnsZones(catalog).map((zone) => describe(zone)),
    statusOf,
    async check(name) {
      const zone = catalog.get(dnsZoneRecords.key({ name }));
      if (zone === undefined) throw new ShoalError('not-found', notFound(dnsZones, { name }));
      return describe(zone, zone.provider === 'mesh' ? await check(zone) : undefined);
    },
    chooseNameServers(zone, list, isListGiven) {
      const candidates = hosts().map((host) => ({
        ...host,
        hasPublicAddress: hasPublicAddress(host),
        hasNetworkService: view.recordOf(host.hostId)?.network?.hasOwnFault !== true,
        isPortTaken: (view.recordOf(host.hostId)?.containers ?? []).some(({ ports }) =>
          ports?.some(({ host }) => host === 53),
        ),
      }));
      const current = catalog.get(dnsZoneRecords.key({ name: zone }))?.chosenNameServers ?? [];
      const input = { zone, hosts: candidates, current, routeNames: routeNamesOf(routeTable()) };
      const chosen = chooseNameServers({ ...input, list });
      if (Array.isArray(chosen)) return { chosenNameServers: chosen };
      const repaired = isListGiven ? chosen : chooseNameServers(input);
      if (Array.isArray(repaired))
        return {
          chosenNameServers: repaired,
          nameServerHosts: repaired.map((each) => `${each.hostName}=${each.name}`),
        };
      throw new ShoalError(chosen.code, chosen.codedDetail, { fieldErrors: chosen.fieldErrors });
    },
    failures: () =>
      readDnsZones(catalog).flatMap((record): DnsFailure[] => {
        const zone = record.name;
        const hostIds = record.chosenNameServers.map(({ hostId }) => hostId);
        const ofHosts = nameServerProblems(record, hosts()).find(isFailure);
        const ofRecords = lastCheckOf(catalog, record)?.problems.find(isFailure);
        return [
          ...(ofHosts ? [{ zone, kind: 'dns.name-servers', problem: ofHosts, hostIds } as const] : []),
          ...(ofRecords ? [{ zone, kind: 'dns.delegation', problem: ofRecords, hostIds: [] } as const] : []),
        ];
      }),
  };
}
