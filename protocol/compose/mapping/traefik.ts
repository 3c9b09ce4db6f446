import { msg } from '../../messages/message.ts';
import type { StackApp } from '../../schemas/stacks/stack-document.ts';
import { hasAccessRule, type RoutePolicy } from '../../schemas/traffic/route-policy.ts';
import { formatRoute, isDnsName, isPathPrefix } from '../../traffic/route-syntax.ts';
import { compact, isEmpty } from './compact.ts';
import type { Context } from './context.ts';
import type { Field } from './field.ts';
import { appNameOf } from './names.ts';
import { aliasesOf } from './networks.ts';
import { publicPortOf } from './ports.ts';
import type { AppFinder } from './traefik-middleware.ts';
import { definitionsOf, type Router, routersOf } from './traefik-routers.ts';
import type { Match } from './traefik-rule.ts';
import { traefikSetupOf } from './traefik-setup.ts';
import { isRestrictive, type Target, targetOf, widerThan, withWiderGuards } from './traefik-targets.ts';

export type Route = NonNullable<StackApp['routes']>[number];
/** Returns the service to which the user has given all requests for a name. */
export type ProxyFinder = (host: string) => Field | undefined;

/** Limits the work of comparing the routers of a service with each other. */
const MATCHES_MAX = 256;

/** The matchers that choose among clients. */
const CLIENT_MATCHER = /ClientIP|Header|Method|Query|!/;

const isRestricted = ({ rule, middleware }: Router): boolean =>
  CLIENT_MATCHER.test(rule.text() ?? '') ||
  middleware.some(({ effect }) => !effect || hasAccessRule(effect.policy ?? {}));

/** A path that leads to Traefik's empty backend is blocked. */
const isBlocking = ({ otherBackend, matches = [] }: Router): boolean =>
  otherBackend === 'noop@internal' && matches.some(({ path }) => path);

/** Checks for a router that takes some clients away from an open one. */
const divertsClients = ({ rule, otherBackend }: Router): boolean =>
  (otherBackend === undefined ? /![\s(]{0,8}ClientIP/ : /ClientIP/).test(rule.text() ?? '');

const namesHostOf = ({ rule }: Router, { matches = [] }: Router): boolean =>
  matches.some(({ host = '' }) => rule.text()?.toLowerCase().includes(host));

function onlyPortOf(service: Field): string | undefined {
  const targets = service
    .get('ports')
    .items()
    .flatMap((port) => port.get('target').text() ?? []);
  const ports = new Set([...service.get('expose').texts(), ...targets].map((port) => port.replace('/tcp', '')));
  return ports.size === 1 ? [...ports][0] : undefined;
}

const mayShareHost = ({ matches: left = [{}] }: Router, { matches: right = [{}] }: Router): boolean =>
  left.some((a) => right.some((b) => !a.host || !b.host || a.host === b.host));

const strippedBy = ({ middleware }: Router) => middleware.flatMap(({ effect }) => effect?.strippedPrefixes ?? []);
const portOf = (service: Field, router: Router): number => Number(router.port ?? onlyPortOf(service));

/** Returns why a router cannot become a route, apart from its middleware. */
function faultOf(service: Field, router: Router) {
  const stripped = strippedBy(router);
  const isRoutable = ({ host = '', path = '' }: Match) =>
    isDnsName(host) && isPathPrefix(path) && (stripped.length === 0 || stripped.includes(path));
  if (!router.matches?.every(isRoutable)) return msg('mapping.traefik-rule');
  return router.hasBackend && portOf(service, router) > 0 ? undefined : msg('mapping.traefik-port');
}

/** Groups the matches of routers by their address. */
function targetsOf(routers: readonly Router[]): Target[] {
  const entries = routers.flatMap((router) => (router.matches ?? []).map((match) => ({ router, match })));
  const groups = Map.groupBy(entries, ({ match }) => `${match.host} ${match.path ?? ''}`);
  const targets = [...groups.values()].map((same) =>
    targetOf(
      same[0]?.match ?? {},
      same.map(({ router }) => router),
    ),
  );
  return targets.map((target) => withWiderGuards(target, targets));
}

/** Returns the middleware of a router that gets no route, if that keeps requests from the app. */
function lostGuardsOf(router: Router): string[] {
  const redirectsAway = () => targetsOf([router]).some(({ policy, guards }) => policy.redirect || guards.length > 0);
  if (isBlocking(router)) return ['noop@internal'];
  if (divertsClients(router)) return ['ClientIP'];
  return router.middleware
    .filter(
      ({ effect }) =>
        !effect || isRestrictive(effect.policy ?? {}) || (effect.redirect && (!router.matches || redirectsAway())),
    )
    .map(({ name }) => name);
}

/** Returns the routers that become routes, and warns of the others. `foreign` are routers of other services that may lead to this one. */
function usableRouters(
  service: Field,
  routers: readonly Router[],
  foreign: readonly Router[],
  entryPointGuards: readonly string[],
): Router[] {
  const routable = routers.filter((router) => faultOf(service, router) === undefined);
  const targets = targetsOf(routable.filter(({ protocol }) => protocol === 'http'));
  const unapplied = [...routers, ...foreign].map((router) => ({
    router,
    guards:
      router.protocol === 'http' && routable.includes(router)
        ? targets.flatMap((target) => (target.routers.includes(router) ? target.guards : []))
        : lostGuardsOf(router),
  }));
  return routers.filter((router) => {
    // The route of an open router would also serve the requests of a protected one, such as those for `/admin`.
    const guards = unapplied.flatMap((other) =>
      other.guards.length > 0 && other.router.protocol === router.protocol && mayShareHost(router, other.router)
        ? other.guards
        : [],
    );
    const names = [...new Set([...entryPointGuards, ...guards])].slice(0, 8);
    const fault = names.length > 0 ? msg('mapping.traefik-guarded', { names }) : faultOf(service, router);
    if (fault !== undefined) return router.rule.warn(fault);
    const extras = router.middleware.flatMap(({ name, effect }) =>
      (effect?.extras ?? []).map((option) => (option === '' ? name : `${name} (${option})`)),
    );
    if (extras.length > 0) router.rule.warn(msg('mapping.traefik-extras', { names: extras.slice(0, 16) }));
    return true;
  });
}

function httpRoutesOf(service: Field, routers: readonly Router[]): Route[] {
  const all = targetsOf(routers).flatMap((target) => {
    // The router that only redirects to HTTPS often names no port.
    const router = target.routers.findLast(({ port }) => port !== undefined) ?? target.routers.at(-1);
    const isStripped = target.path !== '' && target.routers.some((each) => strippedBy(each).length > 0);
    return router ? { ...target, rule: router.rule, targetPort: portOf(service, router), isStripped } : [];
  });
  // The path of a route is case-sensitive, so a wider, open route would serve `/ADMIN`. The path of a policy is not.
  const openWiderThan = (target: (typeof all)[number]) =>
    widerThan(target, all).filter(
      ({ targetPort, policy }) => targetPort === target.targetPort && !hasAccessRule(policy),
    );
  const isMerged = (target: (typeof all)[number]): boolean => {
    const [nearest] = widerThan(target, all);
    return (
      hasAccessRule(target.policy) &&
      nearest !== undefined &&
      nearest === openWiderThan(target)[0] &&
      !isRestrictive(nearest.policy) &&
      !(target.isStripped || nearest.isStripped) &&
      target.maxBodyBytes === nearest.maxBodyBytes
    );
  };
  return all.flatMap((target) => {
    const { host, path, rule, targetPort, policy } = target;
    const isGuarded = hasAccessRule(policy) && openWiderThan(target).length > 0;
    if (isGuarded) rule.warn(msg('mapping.traefik-path-policy', { host, path }));
    if (isMerged(target)) return [];
    const inside = all.filter((each) => hasAccessRule(each.policy) && openWiderThan(each).includes(target));
    const policies: RoutePolicy[] = [policy, ...inside.map((each) => ({ path: each.path, ...each.policy }))];
    const options = compact({
      sticky: target.routers.some(({ isSticky }) => isSticky) || undefined,
      // A password must not be sent in the clear where Traefik asked for it only over HTTPS.
      redirectHttps: [target, ...inside.filter(isMerged)].some(({ isRedirected }) => isRedirected) || undefined,
      stripPrefix: target.isStripped || undefined,
      maxBodyBytes: target.maxBodyBytes,
      policies: policies.filter((each) => !isEmpty(each)),
    });
    const route = { ...compact({ host, path: path || undefined, options }), targetPort, at: rule.at };
    rule.note(msg('mapping.traefik-route', { route: formatRoute(route) }));
    return route;
  });
}

const tlsRoutesOf = (service: Field, router: Router): Route[] =>
  (router.matches ?? []).map(({ host = '' }) => {
    const { rule, sendsProxyProtocol } = router;
    const route = { protocol: 'tls' as const, host, targetPort: portOf(service, router), at: rule.at };
    rule.note(msg('mapping.traefik-tls-route', { route: formatRoute(route) }));
    return { ...route, ...(sendsProxyProtocol && { proxyProtocol: true }) };
  });

/** A service that shares the network of another one is not an app of its own. */
function appFinderOf(context: Context): AppFinder {
  const apps = context.services.filter((service) => !service.get('network_mode').isSet);
  let aliases: readonly string[][] | undefined;
  return (name) => {
    aliases ??= apps.map((app) => aliasesOf(context, app));
    const [app, other] = apps.filter((_, index) => aliases?.[index]?.includes(name));
    return app && !other ? appNameOf(app.key) : undefined;
  };
}

/** Removes the names that the stack's own proxy serves from a router, and the router itself if it has no others. */
function withoutProxied(service: Field, router: Router, findProxy: ProxyFinder): Router[] {
  const matches = router.matches?.filter(({ host = '' }) => {
    const proxy = findProxy(host);
    // An app with a TLS route of its own does not read its labels.
    if (proxy === undefined || (proxy === service && !publicPortOf(service, 443))) return true;
    return router.rule.note(msg('mapping.traefik-left', { host, proxy: proxy.key }));
  });
  return matches?.length === 0 ? [] : [{ ...router, matches }];
}

/** Converts the Traefik labels of every service to routes. `traefikRules` has a router of each service that not everyone may use. */
export function mapTraefikLabels(context: Context, findProxy: ProxyFinder) {
  const { services } = context;
  const findApp = appFinderOf(context);
  const definitions = services.map((service) => [...definitionsOf(service, findApp)]);
  const setup = traefikSetupOf(context);
  const routersByService = services.map((service, index) =>
    routersOf(service, new Map([...definitions.flat(), ...(definitions[index] ?? [])]), findApp),
  );
  const crossing = routersByService
    .flat()
    .filter((router) => router.otherBackend?.endsWith('@internal') === false || isBlocking(router));
  const diverting = routersByService.flat().filter(divertsClients).slice(0, MATCHES_MAX);
  const traefikRules = new Map<Field, Field>();
  const routesByService = new Map<Field, readonly Route[]>(
    services.map((service, index) => {
      const all = routersByService[index] ?? [];
      const related = [...crossing, ...diverting.filter((router) => all.some((own) => namesHostOf(router, own)))];
      const foreign = all.length === 0 ? [] : related.filter((router) => !all.includes(router));
      if ([...all, ...foreign].flatMap(({ matches = [{}] }) => matches).length > MATCHES_MAX)
        return [service, service.get('labels').error(msg('mapping.too-many', { max: MATCHES_MAX })) ?? []];
      const restricted =
        all.find(
          (router) =>
            setup.guards.length > 0 || isRestricted(router) || isBlocking(router) || !setup.isPublic(service, router),
        ) ?? foreign.find((router) => isRestricted(router) && all.some((own) => namesHostOf(router, own)));
      if (restricted) traefikRules.set(service, restricted.rule);
      const { reachable = [], hidden = [] } = Object.groupBy(
        all.flatMap((router) => withoutProxied(service, router, findProxy)),
        (router) => (setup.isPublic(service, router) ? 'reachable' : 'hidden'),
      );
      for (const { rule } of hidden) rule.warn(msg('mapping.traefik-private'));
      // A hidden router may be public after all, and then its middleware guards a part of an open one.
      const routers = usableRouters(service, reachable, [...foreign, ...hidden], setup.guards);
      const routes = [
        ...httpRoutesOf(
          service,
          routers.filter(({ protocol }) => protocol === 'http'),
        ),
        ...routers.flatMap((router) => (router.protocol === 'tls' ? tlsRoutesOf(service, router) : [])),
      ];
      return [service, routes.map((route) => ({ ...route, isFromLabels: true }))];
    }),
  );
  return { routes: routesByService, traefikRules };
}
