import { isUnderLocalhost } from '../../../protocol/foundation/localhost.ts';
import { ownerOf } from '../../foundation/access/core/access.ts';
import { Limiter } from '../../foundation/lib/limiter.ts';
import { dnsZoneOf, readDnsZones } from '../../traffic/dns/core/zones.ts';
import { appKeyOf, hostPortOf, nameOf, readRouteTable } from '../../traffic/ingress/core/route-table.ts';
import { coveringDnsZone, suggestDnsZone } from './core/dns-zones.ts';
import type { PublicName } from './core/state.ts';
import type { WhatIfDeps } from './deps.ts';
import { addressesOf } from './read-hosts.ts';

const PARALLEL_LOOKUPS = 32;
/** No lookup starts after this time, so that slow name servers cannot hold up the result. */
const LOOKUPS_MS = 1_000;

/** Lists the public routes, with the hosts to which their names resolve. `unchecked` has the names that lead to no host. */
export async function readNames({ records, view, clock, resolveName, dnsClient, floatingAddresses }: WhatIfDeps) {
  const { served, settings } = readRouteTable(records);
  const routes = served.filter(({ internal }) => internal !== true);
  const hostAt = new Map(
    view
      .members()
      .flatMap((host) =>
        [...addressesOf(host), ...Object.values(view.publicAddressesOf(host.hostId))].map(
          (at) => [at, host.hostId] as const,
        ),
      ),
  );
  const candidatesAt = new Map(
    (await floatingAddresses()).items.flatMap(({ address, holders, standbys }) => {
      const hostIds = view
        .hosts()
        .flatMap(({ name, hostId }) => ([...holders, ...standbys].includes(name) ? hostId : []));
      return hostIds.length === 0 ? [] : [[address, hostIds] as const];
    }),
  );
  const dnsZones = readDnsZones(records);
  const limiter = new Limiter(PARALLEL_LOOKUPS);
  const endMs = clock.monotonicMs() + LOOKUPS_MS;
  const resolve = async (name: string) => {
    // Any label stands for a wildcard.
    const asked = name.replace('*', 'shoal-whatif');
    const isInTime = clock.monotonicMs() < endMs;
    const mayBeAlias = isInTime && dnsZones.length > 0 && dnsZoneOf(dnsZones, name) === undefined;
    const [addresses, aliases] = await Promise.all([
      isInTime ? resolveName(asked) : [],
      mayBeAlias ? dnsClient.resolve(asked, 'CNAME') : [],
    ]);
    return { addresses, dnsZone: coveringDnsZone(records, dnsZones, aliases?.[0] ?? name) };
  };
  const lookups = new Map<string, ReturnType<typeof resolve>>();
  const lookUp = (name: string) => {
    const lookup = lookups.get(name) ?? limiter.run(() => resolve(name));
    lookups.set(name, lookup);
    return lookup;
  };
  const unchecked: Pick<PublicName, 'name' | 'stack'>[] = [];
  const names = routes.map(async (route): Promise<PublicName> => {
    const { stack, protocol, path = '', options: { fallback, policies = [] } = {} } = route;
    const name = nameOf(route, settings.domain);
    const dnsName = name === undefined || isUnderLocalhost(name) ? undefined : name;
    const { addresses = [], dnsZone } = dnsName === undefined ? {} : await lookUp(dnsName);
    const targets = addresses.map((address) => candidatesAt.get(address) ?? [hostAt.get(address) ?? []].flat());
    if (dnsName !== undefined && dnsZone === undefined && targets.flat().length === 0)
      unchecked.push({ name: dnsName, stack });
    // A team learns nothing about the app of another team, even if an admin has put it in front of a route.
    const isOwn = (other = stack) => ownerOf(records, 'stack', other) === ownerOf(records, 'stack', stack);
    const guards = policies.flatMap(({ forwardAuth: auth }) =>
      auth && isOwn(auth.stack) ? `${auth.stack ?? stack}/${auth.app}` : [],
    );
    return {
      name: name === undefined ? (hostPortOf(route) ?? route.id) : name + path,
      stack,
      apps: [appKeyOf(route), ...guards],
      fallbackApp: fallback && 'app' in fallback ? `${stack}/${fallback.app}` : undefined,
      needsIngress: protocol === 'http' || protocol === 'tls',
      targets,
      dnsZone,
      suggestedDnsZone: dnsName === undefined ? undefined : suggestDnsZone(dnsName, dnsZones, settings.domain),
    };
  });
  return { names: await Promise.all(names), unchecked };
}
