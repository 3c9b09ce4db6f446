// An HTTP route without a name is served at an address that Shoal chooses: its *automatic name*, or an assigned port. That address must
// not be a way around the access rules of the app's named routes to the same container port.
//
// - It gets their rules, at the same paths of the app. They are never stored with it, so it follows every change.
// - If those routes disagree, as when one name has a password and another has none, it refuses all requests.
// - A rule that a user gives it replaces those of the same kind. One for the whole route also settles a disagreement.
//   A deny list does neither: blocking one address must not lift a password.

import { type Message, msg } from '../../../../protocol/messages/message.ts';
import type { RouteRecord } from '../../../../protocol/schemas/traffic/route.ts';
import { hasAccessRule, type RoutePolicy } from '../../../../protocol/schemas/traffic/route-policy.ts';
import { isWithin, policyPathOf } from '../../../../protocol/traffic/route-policies.ts';
import { formatRoute } from '../../../../protocol/traffic/route-syntax.ts';
import { addRules, avoids, CLOSED, movedRules, policiesOf, type RuledRoute, withPolicies } from './access-rules.ts';
import { isRedirectOnly } from './inherited-policies.ts';

/** What an automatic name takes from the named routes. */
export interface NameRules {
  readonly policies: readonly RoutePolicy[];
  /** Two routes that disagree. `policies` then refuse all requests. */
  readonly differing?: readonly [RuledRoute, RuledRoute];
}

const DECIDING_RULES = ['allow', 'basicAuth', 'forwardAuth', 'teamOnly'] as const;

const isPublicHttp = ({ protocol = 'http', internal }: RuledRoute): boolean => protocol === 'http' && !internal;

export const hasAutomaticName = (route: RuledRoute): boolean => isPublicHttp(route) && route.host === undefined;

/** Routes such as `shop.test` and `shop.test/admin` divide one site between them, so their rules add up. */
const isOneSite = (a: RuledRoute, b: RuledRoute): boolean =>
  a.host === b.host && [a, b].every((route) => !route.options?.stripPrefix || policyPathOf(route) === '');

function findDiffering(named: readonly RuledRoute[]): NameRules['differing'] {
  for (const route of named) {
    const guarding = policiesOf(route).filter(hasAccessRule);
    const other = named.find(
      (each) => each !== route && !isOneSite(each, route) && guarding.some((policy) => avoids(each, route, policy)),
    );
    if (other !== undefined) return [route, other];
  }
  return undefined;
}

function withoutOwnKinds(policy: RoutePolicy, route: RuledRoute): RoutePolicy {
  const covering = policiesOf(route).filter((own) => isWithin(policyPathOf(policy), policyPathOf(own)));
  const rest = { ...policy };
  for (const rule of DECIDING_RULES) if (covering.some((own) => own[rule])) delete rest[rule];
  return rest;
}

/** Returns the rules that a route takes from the other routes of its app, or undefined if there are none. */
export function nameRulesOf(route: RuledRoute, ofApp: readonly RuledRoute[]): NameRules | undefined {
  if (!hasAutomaticName(route)) return undefined;
  const named = ofApp
    .filter((each) => isPublicHttp(each) && each.host !== undefined && each.targetPort === route.targetPort)
    .filter((each) => !isRedirectOnly(policiesOf(each)))
    .sort((a, b) => policyPathOf(a).length - policyPathOf(b).length);
  const differing = findDiffering(named);
  if (differing !== undefined) {
    const isSettled = policiesOf(route).some(
      (own) => policyPathOf(own) === '' && DECIDING_RULES.some((rule) => own[rule]),
    );
    return isSettled ? undefined : { policies: CLOSED, differing };
  }
  const policies = named
    .flatMap((each) => movedRules(each, route))
    .map((policy) => withoutOwnKinds(policy, route))
    .filter(hasAccessRule);
  return policies.length > 0 ? { policies } : undefined;
}

/** Returns a route as its automatic name serves it. */
export const withNameRules = <Route extends RuledRoute>(route: Route, rules: NameRules | undefined): Route =>
  rules === undefined ? route : withPolicies(route, addRules(policiesOf(route), rules.policies));

/** Says why the automatic name of a route is not served, if it is not. */
export function describeUnserved(
  { stack, app }: Pick<RouteRecord, 'stack' | 'app'>,
  rules: NameRules | undefined,
): Message[] {
  if (rules?.differing === undefined) return [];
  const [first, second] = rules.differing;
  return [
    msg('policies.name-not-served', { app: `${stack}/${app}`, first: formatRoute(first), second: formatRoute(second) }),
  ];
}
