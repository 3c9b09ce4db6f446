// Compares the access rules of routes that lead to the same app, and copies them from one route to another. Routes can strip a prefix,
// so both work on the paths that the app sees.

import type { RouteRequest } from '../../../../protocol/schemas/traffic/route.ts';
import { accessRules, hasAccessRule, type RoutePolicy } from '../../../../protocol/schemas/traffic/route-policy.ts';
import { isWithin, policyPathOf } from '../../../../protocol/traffic/route-policies.ts';
import { canonicalJson } from '../../../foundation/lib/core/canonical-json.ts';

/** What a stored route and one in a file have in common. */
export type RuledRoute = Pick<RouteRequest, 'protocol' | 'host' | 'path' | 'internal' | 'targetPort'> & {
  readonly options?: { readonly stripPrefix?: boolean; readonly policies?: readonly RoutePolicy[] };
};

const EVERYONE = ['0.0.0.0/0', '::/0'];

/** The policies of a route that refuses all requests. */
export const CLOSED: readonly RoutePolicy[] = [{ deny: EVERYONE }];

export const policiesOf = (route: RuledRoute): readonly RoutePolicy[] => route.options?.policies ?? [];

export const withPolicies = <Route extends RuledRoute>(route: Route, policies: readonly RoutePolicy[]): Route => ({
  ...route,
  options: { ...route.options, policies },
});

/** Returns the part of the app that a policy covers, as a path that the app sees. */
export function appPathOf(route: RuledRoute, policy: RoutePolicy = {}): string {
  const path = policyPathOf(policy) || policyPathOf(route);
  return route.options?.stripPrefix === true ? path.slice(policyPathOf(route).length) : path;
}

/** Returns the part of the app that both a policy of `route` and the route `other` cover, if there is one. */
function sharedPathOf(other: RuledRoute, route: RuledRoute, policy: RoutePolicy): string | undefined {
  const guarded = appPathOf(route, policy);
  const reachable = appPathOf(other);
  if (isWithin(guarded, reachable)) return guarded;
  return isWithin(reachable, guarded) ? reachable : undefined;
}

/** Checks whether `other` reaches a part of the app that a policy of `route` protects, without the same access rules. */
export function avoids(other: RuledRoute, route: RuledRoute, policy: RoutePolicy): boolean {
  const shared = sharedPathOf(other, route, policy);
  if (shared === undefined) return false;
  const covering = policiesOf(other).filter((each) => isWithin(shared, appPathOf(other, each)));
  const denies = (ranges: readonly string[] = []) =>
    ranges.every((range) => covering.some(({ deny }) => deny?.includes(range)));
  if (denies(EVERYONE) || covering.some(({ redirect }) => redirect !== undefined)) return false;
  const isKept = (rule: (typeof accessRules)[number]) =>
    rule === 'deny'
      ? denies(policy.deny)
      : covering.some((each) => canonicalJson(each[rule]) === canonicalJson(policy[rule]));
  return accessRules.some((rule) => policy[rule] && !isKept(rule));
}

/** Returns the access rules of `from`, at the paths where `to` reaches the same parts of the app. */
export function movedRules(from: RuledRoute, to: RuledRoute): RoutePolicy[] {
  return policiesOf(from).flatMap((policy) => {
    const shared = sharedPathOf(to, from, policy);
    if (shared === undefined || !hasAccessRule(policy)) return [];
    const rules = Object.fromEntries(accessRules.flatMap((rule) => (policy[rule] ? [[rule, policy[rule]]] : [])));
    // An authentication app may need the headers to know what to require.
    const { forwardAuth, requestHeaders } = policy;
    const path = `${to.options?.stripPrefix ? policyPathOf(to) : ''}${shared}`;
    return {
      ...(shared !== appPathOf(to) && { path }),
      ...rules,
      ...(forwardAuth && requestHeaders && { requestHeaders }),
    };
  });
}

/** Adds rules to policies, which stay in the order of their paths. At the same path, a rule replaces one of its kind, and deny lists add up. */
export function addRules(policies: readonly RoutePolicy[], added: readonly RoutePolicy[]): RoutePolicy[] {
  const result = [...policies];
  for (const rules of added) {
    const same = result.findIndex((each) => policyPathOf(each) === policyPathOf(rules));
    const old = result[same];
    if (old === undefined) {
      const next = result.findIndex((each) => policyPathOf(each) > policyPathOf(rules));
      result.splice(next < 0 ? result.length : next, 0, rules);
    } else {
      const deny = old.deny && rules.deny && [...new Set([...old.deny, ...rules.deny])];
      result[same] = { ...old, ...rules, ...(deny && { deny }) };
    }
  }
  return result;
}
