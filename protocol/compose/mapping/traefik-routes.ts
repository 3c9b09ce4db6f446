import { msg } from '../../messages/message.ts';
import { hasAccessRule, type RoutePolicy } from '../../schemas/traffic/route-policy.ts';
import { formatRoute } from '../../traffic/route-syntax.ts';
import { compact, isEmpty } from './compact.ts';
import type { Route } from './context.ts';
import type { Field } from './field.ts';
import { portOf, type Router, strippedPrefixesOf } from './traefik-routers.ts';
import { isRestrictive, type Target, targetsOf, widerThan } from './traefik-targets.ts';

/*
 * Builds the routes for the Traefik routers that can have one.
 *
 * - The routers for one host name and path become one HTTP route.
 * - The path of a route is case-sensitive, and that of a policy is not. An open route for `example.com` would serve
 *   `/ADMIN` although `example.com/admin` is protected. So the open route also gets a policy for `/admin`.
 * - If that policy does all that the protected route would do, the protected route is left out.
 */

/** A target, with how its requests reach the app. */
interface HttpTarget extends Target {
  /** The label at which notices are reported. */
  readonly rule: Field;
  readonly targetPort: number;
  readonly isStripped: boolean;
}

/** Returns the HTTP routes and then the TLS routes of a service, and adds a note for each. */
export function routesOf(service: Field, routers: readonly Router[]): Route[] {
  const { http = [], tls = [] } = Object.groupBy(routers, ({ protocol }) => protocol);
  return [...httpRoutesOf(service, http), ...tls.flatMap((router) => tlsRoutesOf(service, router))];
}

function httpRoutesOf(service: Field, routers: readonly Router[]): Route[] {
  const all = targetsOf(routers).flatMap((target) => httpTargetOf(service, target) ?? []);
  return all.flatMap((target) => {
    const { host, path, rule } = target;
    if (openTargetsAround(target, all).length > 0) rule.warn(msg('mapping.traefik-path-policy', { host, path }));
    if (isReplacedByPolicy(target, all)) return [];
    const route = httpRouteOf(target, all);
    rule.note(msg('mapping.traefik-route', { route: formatRoute(route) }));
    return route;
  });
}

function httpTargetOf(service: Field, target: Target): HttpTarget | undefined {
  // A router that names a port is preferred, because the one that only redirects to HTTPS often names none.
  const router = target.routers.findLast(({ port }) => port !== undefined) ?? target.routers.at(-1);
  const isStripped = target.path !== '' && target.routers.some((each) => strippedPrefixesOf(each).length > 0);
  return router && { ...target, rule: router.rule, targetPort: portOf(service, router), isStripped };
}

/** For a protected target, returns the open ones with a shorter path and the same port, the nearest first. They need its policy. */
function openTargetsAround(target: HttpTarget, all: readonly HttpTarget[]): HttpTarget[] {
  if (!hasAccessRule(target.policy)) return [];
  return widerThan(target, all).filter(
    ({ targetPort, policy }) => targetPort === target.targetPort && !hasAccessRule(policy),
  );
}

/** Checks whether a protected target needs no route, because the nearest wider route gets its policy and does nothing else differently. */
function isReplacedByPolicy(target: HttpTarget, all: readonly HttpTarget[]): boolean {
  const [nearest] = widerThan(target, all);
  if (nearest === undefined || !openTargetsAround(target, all).includes(nearest)) return false;
  const isAnyStripped = target.isStripped || nearest.isStripped;
  return !isRestrictive(nearest.policy) && !isAnyStripped && target.maxBodyBytes === nearest.maxBodyBytes;
}

function httpRouteOf(target: HttpTarget, all: readonly HttpTarget[]): Route {
  const { host, path, rule, targetPort, policy } = target;
  const protectedInside = all.filter((each) => openTargetsAround(each, all).includes(target));
  const replaced = protectedInside.filter((each) => isReplacedByPolicy(each, all));
  const policies: RoutePolicy[] = [policy, ...protectedInside.map((each) => ({ path: each.path, ...each.policy }))];
  const options = compact({
    sticky: target.routers.some(({ isSticky }) => isSticky) || undefined,
    // A password must not be sent in the clear where Traefik asked for it only over HTTPS.
    redirectHttps: [target, ...replaced].some(({ isRedirected }) => isRedirected) || undefined,
    stripPrefix: target.isStripped || undefined,
    maxBodyBytes: target.maxBodyBytes,
    policies: policies.filter((each) => !isEmpty(each)),
  });
  return { ...compact({ host, path: path || undefined, options }), targetPort, at: rule.at };
}

const tlsRoutesOf = (service: Field, router: Router): Route[] =>
  (router.matches ?? []).map(({ host = '' }) => {
    const { rule, sendsProxyProtocol } = router;
    const route = { protocol: 'tls' as const, host, targetPort: portOf(service, router), at: rule.at };
    rule.note(msg('mapping.traefik-tls-route', { route: formatRoute(route) }));
    return { ...route, ...(sendsProxyProtocol && { proxyProtocol: true }) };
  });
