import { msg } from '../../../../protocol/messages/message.ts';
import { type CatalogView, type Refused, refuseField } from '../../../foundation/catalog/core/verdict.ts';
import { wildcardOf } from '../../certificates/core/names.ts';
import { normalizeName } from '../../ingress/core/route-validation.ts';
import { dnsZoneOf, isWithin, readDnsZones } from './zones.ts';

/** Refuses a route for the name of a name server, which leads to one host only. This also binds mesh admins. */
export function refuseReservedName(view: CatalogView, host: string | undefined): Refused | undefined {
  if (host === undefined) return undefined;
  const name = normalizeName(host);
  const isReserved = readDnsZones(view).some((zone) => zone.chosenNameServers.some((server) => server.name === name));
  return isReserved ? refuseField('conflict', '/host', msg('dns.name-reserved', { name })) : undefined;
}

/** A team's request for a name that is covered by its domain `ownedDomain`. */
interface NameClaim {
  readonly name: string;
  readonly team: string;
  readonly ownedDomain: string;
  readonly ingressDomain: string | undefined;
  /** The names of the routes that are not the team's. */
  readonly foreignNames: readonly string[];
}

/**
 * Refuses a team's name in a zone. Every name there resolves and can get a trusted certificate, so a domain above the zone does not
 * reach into it, and a wildcard must not cover the present or generated names of others.
 */
export function refuseNameInDnsZone(view: CatalogView, claim: NameClaim): Refused | undefined {
  const { name, team, ownedDomain, ingressDomain, foreignNames } = claim;
  const zone = dnsZoneOf(readDnsZones(view), name)?.name;
  if (zone === undefined) return undefined;
  if (name === `*.${ingressDomain}` || foreignNames.some((other) => wildcardOf(other) === name))
    return refuseField('forbidden', '/host', msg('dns.wildcard-shared', { name }));
  if (isWithin(ownedDomain, zone)) return undefined;
  return refuseField('forbidden', '/host', msg('dns.zone-not-owned', { name: name.replace('*.', ''), zone, team }));
}
