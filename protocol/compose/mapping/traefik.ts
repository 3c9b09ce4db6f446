import { msg } from '../../messages/message.ts';
import { hasAccessRule } from '../../schemas/traffic/route-policy.ts';
import type { Context, Route } from './context.ts';
import type { Field } from './field.ts';
import { appNameOf } from './names.ts';
import { aliasesOf } from './networks.ts';
import { publicPortOf } from './ports.ts';
import { divertsClients, isBlocking, usableRouters } from './traefik-guards.ts';
import type { AppFinder } from './traefik-middleware.ts';
import { type Definitions, definitionsOf, type Router, routersOf } from './traefik-routers.ts';
import { routesOf } from './traefik-routes.ts';
import { type TraefikSetup, traefikSetupOf } from './traefik-setup.ts';

/*
 * Converts Traefik's labels to routes. A route must not make reachable what Traefik protects.
 *
 * - Shoal serves a route to everyone. So a router that may be private gets no route, and a warning.
 * - If a router has a guard that a route cannot apply, no router for that host name gets a route (`traefik-guards.ts`).
 *   That router can be in the labels of another service.
 * - A host name that the user has given to the stack's own proxy is left to that proxy.
 */

/** Returns the service to which the user has given all requests for a name. */
export type ProxyFinder = (host: string) => Field | undefined;

/** Limits the work of comparing the routers of a service with each other. */
const MATCHES_MAX = 256;

/** The matchers that choose among clients. */
const CLIENT_MATCHER = /ClientIP|Header|Method|Query|!/;

/** The routers that decide who reaches one service. */
interface ServiceRouters {
  readonly service: Field;
  /** The routers in its labels. */
  readonly own: readonly Router[];
  /** The routers of other services that may lead to this one, or keep requests from it. */
  readonly foreign: readonly Router[];
}

/** Converts the Traefik labels of every service to routes. `traefikRules` has a router of each service that not everyone may use. */
export function mapTraefikLabels(context: Context, findProxy: ProxyFinder) {
  const findApp = appFinderOf(context);
  const definitions = new Map(context.services.map((service) => [service, definitionsOf(service, findApp)]));
  const setup = traefikSetupOf(context);
  const routersByService = readRouters(definitions, findApp);

  const routes = new Map<Field, readonly Route[]>();
  const traefikRules = new Map<Field, Field>();
  for (const routers of withForeignRouters(routersByService)) {
    const { service } = routers;
    if (countMatches(routers) > MATCHES_MAX) {
      service.get('labels').error(msg('mapping.too-many', { max: MATCHES_MAX }));
      routes.set(service, []);
      continue;
    }
    const restricted = findRestrictedRouter(routers, setup);
    if (restricted) traefikRules.set(service, restricted.rule);
    routes.set(service, mapRouters(routers, setup, findProxy));
  }
  return { routes, traefikRules };
}

/** Reads the routers of each service. They can use the middleware of any service, and their own wins if the names are the same. */
function readRouters(definitions: ReadonlyMap<Field, Definitions>, findApp: AppFinder): Map<Field, Router[]> {
  const ofAllServices = [...definitions.values()].flatMap((each) => [...each]);
  return new Map(
    [...definitions].map(([service, own]) => [
      service,
      routersOf(service, new Map([...ofAllServices, ...own]), findApp),
    ]),
  );
}

/** Finds the only app that has a DNS name. A service that shares the network of another one is not an app of its own. */
function appFinderOf(context: Context): AppFinder {
  const apps = context.services.filter((service) => !service.get('network_mode').isSet);
  let aliases: readonly string[][] | undefined;
  return (name) => {
    aliases ??= apps.map((app) => aliasesOf(context, app));
    const [app, other] = apps.filter((_, index) => aliases?.[index]?.includes(name));
    return app && !other ? appNameOf(app.key) : undefined;
  };
}

function withForeignRouters(routersByService: ReadonlyMap<Field, readonly Router[]>): ServiceRouters[] {
  const all = [...routersByService.values()].flat();
  const affectingAnyService = all.filter((router) => mayLeadToOtherService(router) || isBlocking(router));
  const diverting = all.filter(divertsClients).slice(0, MATCHES_MAX);
  return [...routersByService].map(([service, own]) => {
    if (own.length === 0) return { service, own, foreign: [] };
    const related = [...affectingAnyService, ...diverting.filter((router) => namesHostOfAny(router, own))];
    return { service, own, foreign: related.filter((router) => !own.includes(router)) };
  });
}

/** A backend such as `api@internal` is a part of Traefik, and not a service. */
const mayLeadToOtherService = ({ otherBackend }: Router): boolean =>
  otherBackend !== undefined && !otherBackend.endsWith('@internal');

/** Checks whether a router's rule contains a host name of other routers. It searches the text, so the rule can have any matchers. */
const namesHostOfAny = ({ rule }: Router, others: readonly Router[]): boolean =>
  others.some(({ matches = [] }) => matches.some(({ host = '' }) => rule.text()?.toLowerCase().includes(host)));

/** A rule that could not be parsed counts as one match. */
const countMatches = ({ own, foreign }: ServiceRouters): number =>
  [...own, ...foreign].reduce((sum, { matches }) => sum + (matches?.length ?? 1), 0);

/** Returns a router that shows that Traefik does not let everyone reach all of a service. */
function findRestrictedRouter({ service, own, foreign }: ServiceRouters, setup: TraefikSetup): Router | undefined {
  const isClosedToSome = (router: Router) =>
    setup.guards.length > 0 || isRestricted(router) || isBlocking(router) || !setup.isPublic(service, router);
  return own.find(isClosedToSome) ?? foreign.find((router) => isRestricted(router) && namesHostOfAny(router, own));
}

/** Checks whether a router's rule or middleware chooses among clients. Middleware without a known effect may do so. */
const isRestricted = ({ rule, middleware }: Router): boolean =>
  CLIENT_MATCHER.test(rule.text() ?? '') ||
  middleware.some(({ effect }) => !effect || hasAccessRule(effect.policy ?? {}));

function mapRouters({ service, own, foreign }: ServiceRouters, setup: TraefikSetup, findProxy: ProxyFinder): Route[] {
  const unproxied = own.flatMap((router) => withoutProxied(service, router, findProxy));
  const { reachable = [], hidden = [] } = Object.groupBy(unproxied, (router) =>
    setup.isPublic(service, router) ? 'reachable' : 'hidden',
  );
  for (const { rule } of hidden) rule.warn(msg('mapping.traefik-private'));
  // The guards of a hidden router still count, because it may be public after all, and protect a path of an open router.
  const usable = usableRouters(service, reachable, [...foreign, ...hidden], setup.guards);
  return routesOf(service, usable).map((route) => ({ ...route, isFromLabels: true }));
}

/** Removes the names that the stack's own proxy serves from a router, and the router itself if it has no others. */
function withoutProxied(service: Field, router: Router, findProxy: ProxyFinder): Router[] {
  const matches = router.matches?.filter(({ host = '' }) => {
    const proxy = findProxy(host);
    // An app with a TLS route of its own does not read its labels.
    if (proxy === undefined || (proxy === service && !publicPortOf(service, 443))) return true;
    router.rule.note(msg('mapping.traefik-left', { host, proxy: proxy.key }));
    return false;
  });
  return matches?.length === 0 ? [] : [{ ...router, matches }];
}
