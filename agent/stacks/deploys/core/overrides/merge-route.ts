import { withoutUndefined } from '../../../../../protocol/foundation/setting-reader.ts';
import type { RouteRecord } from '../../../../../protocol/schemas/traffic/route.ts';
import type { RoutePolicy } from '../../../../../protocol/schemas/traffic/route-policy.ts';
import { policyPathOf } from '../../../../../protocol/traffic/route-policies.ts';
import type { Put } from '../change-set.ts';
import {
  type Change,
  changesBetween,
  type Fields,
  filterFields,
  isSame,
  mergeFields,
  parseValue,
  partOf,
} from './fields.ts';
import type { Drift } from './find-overrides.ts';
import {
  isPolicyKey,
  isUserWithoutPassword,
  liveRouteFields,
  policiesOf,
  ROUTE_DEFAULTS,
  routeFields,
  routeKeyOf,
} from './route-fields.ts';

/** Checks whether a route was removed by hand, and its source has not changed since. */
export const staysRemoved = (put: Put, drift: Drift | undefined): boolean =>
  drift?.wanted.some(
    ({ path, from, to }) => isSame(path, [routeKeyOf(put)]) && !to && isSame(from, routeFields(put)),
  ) === true;

export const isAddedIn = (changes: readonly Change[] | undefined, route: RouteRecord): boolean =>
  changes?.some(({ path, from }) => isSame(path, [routeKeyOf(route)]) && from === undefined) === true;

/** If the source did not have a route before, all its settings count as overrides. */
function overridesOf(route: RouteRecord, live: Fields, drift: Drift | undefined): Change[] {
  const key = routeKeyOf(route);
  if (drift?.baseline.declared[key] === undefined)
    return drift === undefined || isAddedIn(drift.wanted, route) ? changesBetween({}, live) : [];
  return drift.wanted.flatMap(({ path: [first, ...path], to }) => (first === key ? { path, to } : []));
}

/** A list without entries admits everyone. If the source and the user have each removed a part of one, the source's entries stay. */
function withoutOpenings(merged: Fields, next: Fields, live: Fields): Fields {
  const has = (fields: Fields, list: string) => Object.keys(fields).some((key) => key.startsWith(list));
  const needed = filterFields(next, (key) => {
    const [list] = /^policy(\[.*?\])?\.(allow|basicAuth)\./.exec(key) ?? [];
    return list !== undefined && has(live, list) && !has(merged, list);
  });
  return { ...merged, ...needed };
}

function policiesFor(put: Put, old: RouteRecord, merged: Fields, live: Fields): RoutePolicy[] | undefined {
  const { policies = [] } = put.options ?? {};
  // A path that the file repeats stays repeated, so that `route.put` refuses it.
  if (new Set(policies.map(policyPathOf)).size < policies.length) return policies;
  const passwords = filterFields(live, (key) => isUserWithoutPassword(key, merged[key]));
  const wanted = filterFields({ ...merged, ...passwords }, isPolicyKey);
  return isSame(wanted, filterFields(live, isPolicyKey)) ? old.options?.policies : policiesOf(wanted);
}

/**
 * Returns the command for a route of the source, with its overrides. It turns off what the route should no longer have.
 *
 * @param old the stored route, or the one whose requests it takes over
 * @param drift that of the old route's app
 */
export function mergeRoute(put: Put, old: RouteRecord, drift: Drift | undefined): Put {
  const base = partOf(drift?.baseline.declared[routeKeyOf(old)]);
  const next = routeFields(put);
  const live = liveRouteFields(old, base);
  const overrides = overridesOf(old, live, drift);
  const merged = withoutOpenings(mergeFields(base, next, overrides), next, live);
  const resets = filterFields(ROUTE_DEFAULTS, (key) => key in live);
  const settings = parseValue(filterFields({ ...resets, ...merged }, (key) => !isPolicyKey(key)));
  const {
    targetPort,
    default: isDefault,
    proxyProtocol,
    role,
    redirectHttps,
    ...others
  } = settings as Pick<Put, 'targetPort' | 'default' | 'proxyProtocol' | 'role'> & {
    readonly redirectHttps?: boolean | 'auto';
  };
  const route = { ...put, ...withoutUndefined({ default: isDefault, proxyProtocol, role }), targetPort };
  if (old.protocol !== 'http') return route;
  const redirect = redirectHttps === 'auto' ? { autoRedirectHttps: true } : withoutUndefined({ redirectHttps });
  const policies = policiesFor(put, old, merged, live);
  return { ...route, options: { ...others, ...redirect, ...(policies && { policies }) } };
}
