import { withoutUndefined } from '../../../../protocol/foundation/setting-reader.ts';
import type { RouteRecord } from '../../../../protocol/schemas/traffic/route.ts';
import { hasAccessRule, policyLimits, type RoutePolicy } from '../../../../protocol/schemas/traffic/route-policy.ts';
import { isWithin, policyPathOf, ruleNamesOf } from '../../../../protocol/traffic/route-policies.ts';
import { compareText } from '../../../foundation/lib/core/order.ts';
import { CLOSED, policiesOf } from './access-rules.ts';

const strippedPathOf = (route: RouteRecord): string => (route.options?.stripPrefix ? policyPathOf(route) : '');

/** Checks whether a route sends all its requests elsewhere, as `www` often does. */
export const isRedirectOnly = (policies: readonly RoutePolicy[] = []): boolean =>
  policies.some((policy) => policy.redirect !== undefined && policyPathOf(policy) === '');

/**
 * Returns the policies that a route passes on. Redirects and maintenance pages concern only the parent. Request headers may hold its
 * secrets, but an authentication app may need them to know what to require.
 */
function passedOn(route: RouteRecord): RoutePolicy[] {
  const hasAuthApp = policiesOf(route).some(({ forwardAuth }) => forwardAuth);
  return policiesOf(route).map(({ redirect: _, maintenance: __, requestHeaders, forwardAuth, ...rules }) => ({
    ...rules,
    ...(hasAuthApp && requestHeaders && { requestHeaders }),
    ...(forwardAuth && { forwardAuth: { stack: route.stack, ...forwardAuth } }),
  }));
}

/** Moves a policy to the path at which another route reaches the same part of the app. */
function moved(policy: RoutePolicy, from: RouteRecord, to: RouteRecord): RoutePolicy {
  const { path: _, ...rules } = policy;
  const inApp = policyPathOf(policy).slice(strippedPathOf(from).length);
  return inApp === '' ? rules : { ...rules, path: `${strippedPathOf(to)}${inApp}` };
}

function* policiesFor(route: RouteRecord, candidates: readonly RouteRecord[]): Generator<RoutePolicy> {
  const guarded = candidates.filter((each) => policiesOf(each).some(hasAccessRule));
  const same = candidates.filter(
    (each) => each.app === route.app && each.targetPort === route.targetPort && each.path === route.path,
  );
  // The proxy asks for the password of the last policy that covers a request.
  const ownAppLast = guarded.toSorted((a, b) => Number(a.app === route.app) - Number(b.app === route.app));
  for (const source of same.length > 0 ? same : ownAppLast)
    for (const policy of passedOn(source)) yield moved(policy, source, route);
  // If a pull request drops the route for `/admin`, the one for `/` gets its requests.
  for (const below of guarded) {
    const isBelow = below.path !== route.path && isWithin(policyPathOf(below), policyPathOf(route));
    if (isBelow && same.some(({ host, app }) => host === below.host || app === below.app))
      for (const policy of passedOn(below)) yield { path: policyPathOf(below), ...policy };
  }
}

/**
 * Returns the policies that a preview's route takes from its parent: those of the routes with the same app, port and path. A route
 * without such a counterpart gets those of every protected route. It refuses all requests if the parent's routes are missing, as during its
 * removal, or if their policies are too many to combine.
 */
export function inheritedPolicies(route: RouteRecord, ofParent: readonly RouteRecord[]): readonly RoutePolicy[] {
  if (ofParent.length === 0) return CLOSED;
  const candidates = ofParent.filter(
    (each) => each.protocol === 'http' && each.internal === route.internal && !isRedirectOnly(policiesOf(each)),
  );
  const distinct = new Map<string, RoutePolicy>();
  let sizeBytes = 0;
  for (const policy of policiesFor(route, candidates)) {
    const text = JSON.stringify(policy);
    sizeBytes += text.length;
    if (sizeBytes > 2 * policyLimits.sizeBytes) return CLOSED;
    if (ruleNamesOf(policy).length > 0) distinct.set(text, policy);
  }
  return [...distinct.values()].sort((a, b) => compareText(policyPathOf(a), policyPathOf(b)));
}

/** Adds the sign-in of a fork to what a route inherits. A route without a name cannot have a sign-in, so it refuses all requests. */
export const withForkSignIn = (route: RouteRecord, inherited: readonly RoutePolicy[]): readonly RoutePolicy[] =>
  route.host === undefined ? CLOSED : [{ teamOnly: true }, ...inherited.map(({ teamOnly: _, ...rules }) => rules)];

/** Adds inherited policies to a route, so that its own cannot weaken them. */
export function withInherited(route: RouteRecord, inherited: readonly RoutePolicy[]): RouteRecord {
  if (route.options === undefined || inherited.length === 0) return route;
  const hasAuthApp = inherited.some(({ forwardAuth }) => forwardAuth);
  const isInherited = (rule: keyof RoutePolicy, own: RoutePolicy) =>
    inherited.some((each) => each[rule] && isWithin(policyPathOf(own), policyPathOf(each)));
  const unlessInherited = <Rule extends keyof RoutePolicy>(rule: Rule, own: RoutePolicy) =>
    isInherited(rule, own) ? undefined : own[rule];
  const policies: RoutePolicy[] = [
    // The last password wins, so the preview's own go first.
    ...policiesOf(route).map((own) =>
      withoutUndefined({ path: own.path, basicAuth: unlessInherited('basicAuth', own) }),
    ),
    ...inherited,
    // Its own authentication app goes last, where it does not see the parent's password. Its headers could mislead the parent's.
    ...policiesOf(route).map((own) =>
      withoutUndefined({
        ...own,
        basicAuth: undefined,
        forwardAuth: unlessInherited('forwardAuth', own),
        rateLimit: unlessInherited('rateLimit', own),
        teamOnly: unlessInherited('teamOnly', own),
        requestHeaders: hasAuthApp ? undefined : own.requestHeaders,
      }),
    ),
  ];
  return { ...route, options: { ...route.options, policies: policies.filter((each) => ruleNamesOf(each).length > 0) } };
}
