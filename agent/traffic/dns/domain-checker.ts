import { ShoalError } from '../../../protocol/errors.ts';
import { isUnderLocalhost } from '../../../protocol/foundation/localhost.ts';
import { fromDetail, msg, toDetail } from '../../../protocol/messages/message.ts';
import { DOMAIN_DETAIL_LENGTH, type DomainCheck } from '../../../protocol/schemas/traffic/domain-check.ts';
import type { CatalogView } from '../../foundation/catalog/core/verdict.ts';
import type { Clock } from '../../foundation/lib/clock.ts';
import { Limiter } from '../../foundation/lib/limiter.ts';
import { nameOf, type RouteTable } from '../ingress/core/route-table.ts';
import { checkDomain, type Lookup } from './core/domain-check.ts';
import type { DnsHost } from './core/wanted-addresses.ts';
import { dnsZoneOf, lastCheckOf, readDnsZones } from './core/zones.ts';
import type { DnsClient } from './dns-client.ts';
import { dnsSyncRecords } from './records.ts';

const LOOKUPS_MAX = 8;
const WAITING_LOOKUPS_MAX = 64;
/** A name is looked up at most this often, however many clients ask. */
const REUSE_MS = 3_000;
/** Stands for the `*` of a wildcard in a lookup. */
const PROBE_LABEL = 'shoal-check';

interface DomainCheckerDeps {
  readonly catalog: CatalogView;
  readonly clock: Clock;
  readonly dnsClient: Pick<DnsClient, 'resolve'>;
  readonly routeTable: () => Pick<RouteTable, 'served' | 'settings'>;
  readonly hosts: () => readonly DnsHost[];
  readonly ingressAddress: () => string | undefined;
}

/** Checks the name of a route. @throws ShoalError not-found, rate-limited */
export type CheckRouteDomain = (route: Readonly<Record<'stack' | 'app' | 'route', string>>) => Promise<DomainCheck>;

/** Creates the check. It looks up only the names of routes, with this host's resolvers. */
export function createDomainChecker(deps: DomainCheckerDeps): CheckRouteDomain {
  const { catalog, clock, dnsClient } = deps;
  const limiter = new Limiter(LOOKUPS_MAX, WAITING_LOOKUPS_MAX);
  const recent = new Map<string, Promise<Lookup>>();

  async function resolve(name: string): Promise<Lookup> {
    const [ipv4, ipv6, servers] = await Promise.all(
      (['A', 'AAAA', 'NS'] as const).map((type) => dnsClient.resolve(name, type)),
    );
    // The NS query follows a CNAME, so it may have found the servers of the target.
    const hasServers = Boolean(servers?.length) && !(await dnsClient.resolve(name, 'CNAME'))?.length;
    return { addresses: ipv4 && ipv6 && [...ipv4, ...ipv6], isApex: hasServers || name.split('.').length <= 2 };
  }

  function lookUp(name: string, stack: string): Promise<Lookup> {
    const lookup =
      recent.get(name) ??
      limiter.run(() => resolve(name), stack).finally(() => clock.after(REUSE_MS, () => recent.delete(name)));
    recent.set(name, lookup);
    return lookup;
  }

  return async ({ stack, app, route: id }) => {
    const { served, settings } = deps.routeTable();
    const route = served.find((each) => each.id === id && each.stack === stack && each.app === app);
    const name = route && nameOf(route, settings.domain);
    if (route === undefined || name === undefined)
      throw new ShoalError('not-found', msg('dns.route-without-name', { route: id }));
    if (isUnderLocalhost(name))
      return {
        name,
        state: 'ready',
        ...toDetail(msg('dns.domain-localhost', { name }), DOMAIN_DETAIL_LENGTH),
        records: [],
      };
    const recordName = route.host ?? `*.${settings.domain}`;
    const zones = readDnsZones(catalog);
    const zone = dnsZoneOf(zones, name);
    const synced = zone && catalog.get(dnsSyncRecords.key(zone.name));
    const conflict = synced?.problems.find((problem) => problem.name === recordName);
    const delegated = zones.find((each) => lastCheckOf(catalog, each)?.problems.every(({ isWarning }) => isWarning));
    return checkDomain({
      ...(await lookUp(name.replace(/^\*/, PROBE_LABEL), stack)),
      name,
      recordName,
      hosts: deps.hosts(),
      floatingAddress: deps.ingressAddress(),
      trustedProxies: settings.trustedProxies ?? [],
      zone: zone && { name: zone.name, conflict: conflict && fromDetail(conflict) },
      alias: delegated?.name,
    });
  };
}
