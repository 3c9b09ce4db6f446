import { msg } from '../../messages/message.ts';
import { isDnsName, isPathPrefix } from '../../traffic/route-syntax.ts';
import type { Field } from './field.ts';
import type { Effect } from './traefik-middleware.ts';
import { portOf, type Router, strippedPrefixesOf } from './traefik-routers.ts';
import type { Match } from './traefik-rule.ts';
import { isRestrictive, targetsOf } from './traefik-targets.ts';

/*
 * Decides which Traefik routers can become routes.
 *
 * A guard is anything that keeps requests from an app, such as a middleware that asks for a password. It is lost if a
 * route cannot apply it, or if its router gets no route. Then no router that may have the same host name gets a route.
 * For example, if `example.com/admin` has `digestAuth`, a route for `example.com` would serve `/admin` to everyone.
 */

const GUARDS_LISTED_MAX = 8;
const EXTRAS_LISTED_MAX = 16;

/** The names of the guards of one router that no route applies. */
interface LostGuards {
  readonly router: Router;
  readonly names: readonly string[];
}

/**
 * Returns the routers of a service that become routes, and warns of the rest.
 *
 * @param others routers that get no route of this service, and may guard some of its requests
 * @param entryPointGuards the settings of Traefik that guard every router
 */
export function usableRouters(
  service: Field,
  routers: readonly Router[],
  others: readonly Router[],
  entryPointGuards: readonly string[],
): Router[] {
  const lostGuards = findLostGuards(service, routers, others);
  const usable: Router[] = [];
  for (const router of routers) {
    const lost = lostGuards.filter((each) => mayShareHost(router, each.router)).flatMap(({ names }) => names);
    const names = [...new Set([...entryPointGuards, ...lost])].slice(0, GUARDS_LISTED_MAX);
    const fault = names.length > 0 ? msg('mapping.traefik-guarded', { names }) : faultOf(service, router);
    if (fault === undefined) {
      warnOfExtras(router);
      usable.push(router);
    } else {
      router.rule.warn(fault);
    }
  }
  return usable;
}

function findLostGuards(service: Field, routers: readonly Router[], others: readonly Router[]): LostGuards[] {
  const routable = routers.filter((router) => router.protocol === 'http' && faultOf(service, router) === undefined);
  const targets = targetsOf(routable);
  const lostBy = (router: Router) => {
    if (!routable.includes(router)) return allGuardsOf(router);
    return targets.filter((target) => target.routers.includes(router)).flatMap(({ guards }) => guards);
  };
  return [...routers, ...others]
    .map((router) => ({ router, names: lostBy(router) }))
    .filter(({ names }) => names.length > 0);
}

/** Names everything by which a router keeps requests from the app. Middleware without a known effect may do so. */
function allGuardsOf(router: Router): string[] {
  if (isBlocking(router)) return ['noop@internal'];
  if (divertsClients(router)) return ['ClientIP'];
  const isGuard = (effect: Effect | undefined) =>
    effect === undefined ||
    isRestrictive(effect.policy ?? {}) ||
    (effect.redirect !== undefined && mayRedirectAway(router));
  return router.middleware.filter(({ effect }) => isGuard(effect)).map(({ name }) => name);
}

/** Checks whether the redirects of a router may do more than switch to HTTPS. */
const mayRedirectAway = (router: Router): boolean =>
  router.matches === undefined ||
  targetsOf([router]).some(({ policy, guards }) => policy.redirect || guards.length > 0);

/** Checks for a router that blocks a path, by leading it to Traefik's empty backend. */
export const isBlocking = ({ otherBackend, matches = [] }: Router): boolean =>
  otherBackend === 'noop@internal' && matches.some(({ path }) => path);

/** Checks for a router that takes some clients away from an open one: by `!ClientIP`, or by any `ClientIP` if its backend is elsewhere. */
export function divertsClients({ rule, otherBackend }: Router): boolean {
  const matcher = otherBackend === undefined ? /![\s(]{0,8}ClientIP/ : /ClientIP/;
  return matcher.test(rule.text() ?? '');
}

/** Checks whether two routers may get requests for the same host name. A rule that names none, or was not parsed, may get any. */
function mayShareHost(router: Router, other: Router): boolean {
  if (router.protocol !== other.protocol) return false;
  const { matches: left = [{}] } = router;
  const { matches: right = [{}] } = other;
  return left.some((a) => right.some((b) => !a.host || !b.host || a.host === b.host));
}

/** Returns why a router cannot become a route, apart from its middleware. */
function faultOf(service: Field, router: Router) {
  const stripped = strippedPrefixesOf(router);
  // A route can strip only its own path.
  const isRoutable = ({ host = '', path = '' }: Match) =>
    isDnsName(host) && isPathPrefix(path) && (stripped.length === 0 || stripped.includes(path));
  if (!router.matches?.every(isRoutable)) return msg('mapping.traefik-rule');
  return router.hasBackend && portOf(service, router) > 0 ? undefined : msg('mapping.traefik-port');
}

/** Warns of the middleware and options that the route of a router does without. */
function warnOfExtras({ rule, middleware }: Router): void {
  const extras = middleware.flatMap(({ name, effect }) =>
    (effect?.extras ?? []).map((option) => (option === '' ? name : `${name} (${option})`)),
  );
  if (extras.length > 0) rule.warn(msg('mapping.traefik-extras', { names: extras.slice(0, EXTRAS_LISTED_MAX) }));
}
