/** A stack's own proxy, such as Caddy, shares ports 80 and 443 with the ingress: it gets the connections for the names of its TLS routes. */
import { msg } from '../../messages/message.ts';
import { NO_TIMEOUT_MS } from '../../schemas/traffic/route.ts';
import { formatRoute, isDnsName } from '../../traffic/route-syntax.ts';
import { compact } from './compact.ts';
import { configurationTextsOf } from './configuration-texts.ts';
import type { Context, Route } from './context.ts';
import { socketMountOf } from './docker-socket.ts';
import type { Field } from './field.ts';
import { hashedName } from './names.ts';
import { publicPortOf } from './ports.ts';
import type { ProxyFinder } from './traefik.ts';
import { labelsOf } from './traefik-routers.ts';

type Routes = ReadonlyMap<Field, readonly Route[]>;

const SUGGESTED_NAMES_MAX = 6;
const SUGGESTIONS_MAX = 4;
/** Host names in Traefik's rules, nginx's servers, and Caddy's command line. */
const NAME_LISTS = /(?:\bHost(?:SNI)?\(|^Host:|\bserver_name\s|--(?:from|domain)[=\s])([^\n;)]{1,512})/gm;
const CADDY_SITES = /^(\w[^\n{]{0,512})\{/gm;

const nameOf = ({ host }: Route) => host?.toLowerCase().replace(/\.$/, '');
const isWholeName = (route: Route) => route.host !== undefined && (route.path ?? '/') === '/';

/** Reads `NAME:443` as `tls/NAME:443` if the service publishes that port as 443, because plain HTTP would fail there. */
export function withImpliedTls(service: Field, route: Route): Route {
  const { host, targetPort, at: _, ...settings } = route;
  const isTlsPort = targetPort % 1_000 === 443 && publicPortOf(service, 443)?.target === targetPort;
  const isPlain = Object.keys(compact(settings)).every((key) => key === 'proxyProtocol');
  return host !== undefined && isTlsPort && isPlain ? { ...route, protocol: 'tls' } : route;
}

/** Returns the HTTP routes that go with a proxy's TLS routes. It needs them for its redirects and its ACME challenges. */
export function impliedHttpRoutesOf(service: Field, routes: readonly Route[]): Route[] {
  const http = publicPortOf(service, 80);
  const https = publicPortOf(service, 443);
  // A route by name would get around the policies of the default route.
  const isGuarded = routes.some((route) => !route.host && route.targetPort === http?.target && route.options?.policies);
  return routes.flatMap((route) => {
    const { protocol, host, targetPort } = route;
    if (protocol !== 'tls' || host === undefined || targetPort !== https?.target) return [];
    https.field.note(msg('mapping.proxy-tls', { host }));
    const isGiven = routes.some(
      (each) => each.protocol !== 'tls' && isWholeName(each) && nameOf(each) === nameOf(route),
    );
    if (http === undefined || isGiven || isGuarded) return [];
    http.field.note(msg('mapping.proxy-http', { host }));
    return { host, targetPort: http.target, options: { timeoutMs: NO_TIMEOUT_MS }, at: http.field.at };
  });
}

/** Returns a function that finds the proxy to which the user has given a name. Traefik labels for that name are left to it. */
export function proxyFinderOf(given: Routes): ProxyFinder {
  const proxies = new Map(
    [...given].flatMap(([service, routes]) => {
      const httpPort = socketMountOf(service) && publicPortOf(service, 443) && publicPortOf(service, 80)?.target;
      return routes
        .filter((route) => route.protocol === 'tls' || (isWholeName(route) && route.targetPort === httpPort))
        .map((route) => [nameOf(route), service] as const);
    }),
  );
  return (host) => proxies.get(host) ?? proxies.get(host.replace(/^[^.]+/, '*'));
}

/**
 * Returns a label that changes with the names of a proxy that orders its own certificates, or nothing for another service. The proxy
 * is then replaced when it gets a name, because it may have given up on that certificate while it had no route.
 */
export function certificateLabelOf(service: Field, routes: readonly Route[]): [string, string][] {
  const names = routes.flatMap((route) => (route.protocol === 'tls' && !route.isFromLabels && nameOf(route)) || []);
  if (names.length === 0 || !/caddy|traefik/i.test(`${service.key} ${service.get('image').text()}`)) return [];
  service.note(msg('mapping.proxy-replaced'));
  return [['stack.shoal.tls-names', hashedName(names.sort().join())]];
}

/** Guesses the names that a proxy serves. They are only suggested, so a wrong guess changes nothing. */
function guessNames(context: Context, proxy: Field): string[] {
  const discovered = socketMountOf(proxy) || proxy.get('image').text()?.includes('traefik') ? context.services : [];
  const labels = discovered.flatMap(labelsOf).map((label) => ({ source: '', text: label.text() ?? '' }));
  const lists = [...configurationTextsOf(context, [proxy]), ...labels].flatMap(({ source, text }) =>
    [...text.matchAll(NAME_LISTS), ...(/caddy/i.test(source) ? text.matchAll(CADDY_SITES) : [])].map(
      ([, list = '']) => list,
    ),
  );
  const names = [...lists, ...discovered.flatMap((service) => service.get('environment', 'VIRTUAL_HOST').texts())]
    .flatMap((list) => list.toLowerCase().split(/[\s,`'"]+/))
    .map((word) => word.replace(/^https:\/\/|:443$/g, ''));
  return [...new Set(names)].filter((name) => name.includes('.') && isDnsName(name));
}

/** Says what to type, for each service that publishes port 443 and has names that are not passed through to it. */
export function suggestPassThrough(context: Context, all: Routes, findProxy: ProxyFinder): void {
  const served = new Set([...all.values()].flat().map(nameOf));
  const proxies = context.services.flatMap((service) => {
    const port = publicPortOf(service, 443);
    return port ? { service, ...port } : [];
  });
  for (const { service, field, target: targetPort } of proxies.slice(0, SUGGESTIONS_MAX)) {
    const own = all.get(service) ?? [];
    const names = guessNames(context, service).filter((name) => findProxy(name) === undefined);
    if (names.length === 0 && own.some(({ host }) => host)) continue;
    const routes = (names.length > 0 ? names.slice(0, SUGGESTED_NAMES_MAX) : ['NAME']).map((host) =>
      formatRoute({ protocol: 'tls', host, targetPort }),
    );
    const message = msg('mapping.proxy-suggestion', {
      flags: routes.map((route) => `${service.key}=${route}`),
      routes,
    });
    if (own.some(({ host }) => host) || (names.length > 0 && names.every((name) => served.has(name))))
      field.note(message);
    else field.warn(message);
  }
}
