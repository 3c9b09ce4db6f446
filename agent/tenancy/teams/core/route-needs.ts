import { msg } from '../../../../protocol/messages/message.ts';
import type { RouteRecord } from '../../../../protocol/schemas/traffic/route.ts';
import type { RoutePolicy } from '../../../../protocol/schemas/traffic/route-policy.ts';
import { ownerOf, teamOfRecord } from '../../../foundation/access/core/access.ts';
import { ownerRecords } from '../../../foundation/access/records.ts';
import { ifReadable } from '../../../foundation/catalog/core/reading.ts';
import { type Refused, refuseField } from '../../../foundation/catalog/core/verdict.ts';
import { isForkHost, isPreviewHost } from '../../../stacks/deploys/core/preview-names.ts';
import { wildcardOf } from '../../../traffic/certificates/core/names.ts';
import { refuseNameInDnsZone } from '../../../traffic/dns/core/name-claims.ts';
import { hostPortOf, nameOf, type RouteTable } from '../../../traffic/ingress/core/route-table.ts';
import { isPortForward } from '../../../traffic/ingress/core/route-validation.ts';
import { forkOf, previewParentOf } from '../../../workloads/apps/core/stacks.ts';
import { domainOf } from './names.ts';
import { type Need, needsOfHostPort, type Scope } from './needs.ts';

/** A stored route, or one that a file asks for. */
export type WantedRoute = Omit<RouteRecord, 'options'> & {
  readonly options?: { readonly policies?: readonly Pick<RoutePolicy, 'forwardAuth'>[] } | undefined;
};

/**
 * Decides who may have a name or a port. Deploys, routes, renames, restores, undeletes and transfers all ask this function.
 * A route has a need if it could get requests that are meant for another stack. The need has a denial if they are meant for another team.
 *
 * @param table includes the routes of stacks in the bin, which keep their addresses from other teams
 */
export function needsOfRoute(scope: Scope, { options, ...route }: WantedRoute, table: RouteTable): Need[] {
  const authenticators = (options?.policies ?? [])
    .flatMap(({ forwardAuth }) => forwardAuth?.stack ?? [])
    .flatMap((other) => (other === scope.stack ? [] : { name: `stack=${other}`, pointer: '/options/policies' }));
  if (route.internal) return authenticators;
  const others = table.all.filter(({ stack }) => stack !== scope.stack);
  const address = isPortForward(route)
    ? needsOfPort(scope, route, others)
    : needsOfName(scope, route, others, table.settings.domain);
  return [...needsOfDefault(scope, route), ...address, ...authenticators];
}

const taken = (pointer: string, address: string): Refused =>
  refuseField('conflict', pointer, msg('teams.address-taken', { address }));

const isOfOtherTeam = ({ view, team }: Scope, { stack }: RouteRecord): boolean =>
  ifReadable(() => ownerOf(view, 'stack', stack) !== team, true);

/** The default route gets only the names that nobody serves, so any stack of the mesh admins may take it while it is free. */
function needsOfDefault({ team }: Scope, route: RouteRecord): Need[] {
  if (route.default !== true || team === undefined) return [];
  const pointer = '/default';
  return [{ name: 'domain=*', pointer, denial: refuseField('conflict', pointer, msg('teams.default-route')) }];
}

function needsOfPort(scope: Scope, route: RouteRecord, others: readonly RouteRecord[]): Need[] {
  const { port = route.targetPort } = route;
  const key = hostPortOf(route) ?? '';
  const isTaken =
    scope.team !== undefined && others.some((other) => hostPortOf(other) === key && isOfOtherTeam(scope, other));
  if (isTaken) return [{ name: `port=${port}`, pointer: '/port', denial: taken('/port', key) }];
  return needsOfHostPort(port, '/port');
}

function needsOfName(
  scope: Scope,
  route: RouteRecord,
  others: readonly RouteRecord[],
  ingressDomain: string | undefined,
): Need[] {
  const { view, team } = scope;
  const name = nameOf(route, ingressDomain);
  if (name === undefined) return [];
  const namesOf = (routes: readonly RouteRecord[]) => routes.flatMap((each) => nameOf(each, ingressDomain) ?? []);
  const need = { name: `domain=${name}`, pointer: '/host' };
  const used = namesOf(others);
  if (isNameOfCopy(scope, route, ingressDomain)) {
    const isTaken = ownerOf(view, 'domain', name) !== undefined || used.includes(name);
    return isTaken ? [{ ...need, denial: taken('/host', name) }] : [];
  }
  const foreignNames = namesOf(others.filter((other) => isOfOtherTeam(scope, other)));
  const coversForeignDomain = view
    .list(ownerRecords.prefix('domain'))
    .some(({ value }) => teamOfRecord(view, value) !== team && [value.name, wildcardOf(value.name)].includes(name));
  const ofOthers = coversForeignDomain || foreignNames.includes(name) ? taken('/host', name) : undefined;
  // Shoal has chosen the subdomain, which every team may have.
  if (route.host === undefined) return ofOthers ? [{ ...need, denial: ofOthers }] : [];
  const denial = refuseDomain(scope, name) ?? ofOthers ?? refuseInDnsZone(scope, name, ingressDomain, foreignNames);
  if (denial) return [{ ...need, denial }];
  const isShared = name.startsWith('*') || used.includes(name) || used.includes(wildcardOf(name) ?? '');
  return isShared ? [need] : [];
}

function refuseDomain({ view, team }: Scope, name: string): Refused | undefined {
  if (domainOf(view, name)?.team === team) return undefined;
  if (team === undefined) return taken('/host', name);
  return refuseField('forbidden', '/host', msg('teams.domain-required', { team, name: name.replace('*.', '') }));
}

function refuseInDnsZone(
  { view, team }: Scope,
  name: string,
  ingressDomain: string | undefined,
  foreignNames: readonly string[],
): Refused | undefined {
  const ownedDomain = domainOf(view, name)?.name;
  if (team === undefined || ownedDomain === undefined) return undefined;
  return refuseNameInDnsZone(view, { name, team, ownedDomain, ingressDomain, foreignNames });
}

/** Checks whether a route has one of the names that a preview or a fork gets without owning a domain. */
export function isNameOfCopy(
  { view, stack }: Scope,
  { host }: RouteRecord,
  ingressDomain: string | undefined,
): boolean {
  if (previewParentOf(view, stack) !== undefined) return isPreviewHost(stack, ingressDomain, host);
  return forkOf(view, stack) !== undefined && isForkHost(stack, ingressDomain, host);
}
