import type { Route } from '../schemas/traffic/route.ts';
import { hasAccessRule } from '../schemas/traffic/route-policy.ts';
import { routeNameOf } from './route-name.ts';
import { formatRoute } from './route-syntax.ts';

const isPublicHttp = ({ protocol, internal }: Route): boolean => protocol === 'http' && !internal;

const isGuard = (route: Route): boolean =>
  isPublicHttp(route) && route.host !== undefined && (route.options?.policies ?? []).some(hasAccessRule);

/**
 * Lists the automatic names and assigned ports that lose access rules if a route is removed. Whatever removes a route must name them first.
 * They keep the rules while a route with another name also protects the port.
 *
 * @param ofApp all routes of the route's app
 */
export function addressesGuardedBy(route: Route, ofApp: readonly Route[]): string[] {
  const ofPort = ofApp.filter((each) => isPublicHttp(each) && each.targetPort === route.targetPort);
  if (!isGuard(route) || ofPort.some((each) => isGuard(each) && each.host !== route.host)) return [];
  return ofPort
    .filter(({ host, inheritedRules }) => host === undefined && inheritedRules !== undefined)
    .map((each) => routeNameOf(each) ?? each.urls[0] ?? each.subdomain ?? formatRoute(each));
}
