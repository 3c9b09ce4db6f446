import { msg } from '../../messages/message.ts';
import { formatRoute, isDnsName, isPathPrefix } from '../../route-syntax.ts';
import type { StackService } from '../../schemas/stack-document.ts';
import { compact } from './compact.ts';
import type { Context } from './context.ts';
import type { Field } from './field.ts';
import { type Match, parseFrontendRule, parseRouterRule } from './traefik-rule.ts';

export type Route = NonNullable<StackService['routes']>[number];

/** Labels by their lowercase key, without `traefik.`. */
type Labels = ReadonlyMap<string, Field>;

interface Router {
  readonly rule: Field;
  readonly matches: readonly Match[] | undefined;
  readonly port: string | undefined;
  readonly isHttp: boolean;
  readonly isSticky: boolean;
  readonly isRedirected: boolean;
  readonly strippedPrefixes: readonly string[];
  /** What may restrict access or rewrite requests. A route without it would be wrong. */
  readonly guards: readonly string[];
  /** What a route can do without. */
  readonly extras: readonly string[];
}

const OPTIONAL_MIDDLEWARE = ['compress', 'headers', 'retry', 'buffering', 'circuitbreaker', 'errors', 'contenttype'];
const MAPPED_MIDDLEWARE = ['stripprefix', 'redirectscheme'];

/** Returns the labels of a service, including those under `deploy`. */
export const labelsOf = (service: Field): Field[] => [
  ...service.get('deploy', 'labels').entries(),
  ...service.get('labels').entries(),
];

const below = (labels: Iterable<readonly [string, Field]>, prefix: string): Labels =>
  new Map([...labels].flatMap(([key, field]) => (key.startsWith(prefix) ? [[key.slice(prefix.length), field]] : [])));
const traefikLabelsOf = (service: Field) =>
  below(
    labelsOf(service).map((field) => [field.key.toLowerCase(), field]),
    'traefik.',
  );
const namesIn = (labels: Labels): string[] => [...new Set([...labels.keys()].map((key) => key.split('.')[0] ?? ''))];
const listIn = (field: Field | undefined): string[] => field?.text()?.match(/[^\s,]+/g) ?? [];
const localName = (name: string): string => name.toLowerCase().replace(/@(docker|swarm)$/, '');
const isSticky = (labels: Labels) =>
  [...labels].some(([key, field]) => key.includes('loadbalancer.stick') && field.text() !== 'false');

/** A middleware of Traefik 2. */
interface Middleware {
  readonly types: readonly string[];
  readonly prefixes: readonly string[];
}

function readRouter(rule: Field, router: Labels, labels: Labels, defined: ReadonlyMap<string, Middleware>): Router {
  const backends = namesIn(below(labels, 'http.services.'));
  const named = router.get('service')?.text();
  const backend = below(labels, `http.services.${localName(named ?? backends[0] ?? '')}.`);
  const used = [...below(router, 'middlewares').values()].flatMap(listIn).map((name) => ({
    name,
    types: ['unknown'],
    prefixes: [],
    ...defined.get(localName(name)),
  }));
  const namesWith = (test: (type: string) => boolean) =>
    used.filter(({ types }) => types.some(test)).map(({ name }) => name);
  return {
    rule,
    matches: parseRouterRule(rule.text() ?? ''),
    port: backend.get('loadbalancer.server.port')?.text(),
    isHttp:
      (named === undefined ? backends.length <= 1 : backend.size > 0) &&
      (backend.get('loadbalancer.server.scheme')?.text() ?? 'http') === 'http',
    isSticky: isSticky(backend),
    isRedirected:
      namesWith((type) => type === 'redirectscheme').length > 0 ||
      (namesIn(router).includes('tls') && router.get('tls')?.text() !== 'false'),
    strippedPrefixes: used.flatMap(({ prefixes }) => prefixes),
    guards: [
      ...namesWith((type) => !OPTIONAL_MIDDLEWARE.includes(type) && !MAPPED_MIDDLEWARE.includes(type)),
      // TLS options can require client certificates.
      ...(router.has('tls.options') ? ['tls.options'] : []),
    ],
    extras: namesWith((type) => OPTIONAL_MIDDLEWARE.includes(type)),
  };
}

/** Reads a frontend of Traefik 1. A segment inherits the labels that have no segment. */
function readFrontend(rule: Field, segment: string, all: Labels): Router {
  const labels = new Map([...all, ...below(all, segment)]);
  const matches = parseFrontendRule(rule.text() ?? '');
  const settings = namesIn(below(labels, 'frontend.')).filter(
    (name) => !['rule', 'entrypoints', 'priority', 'passhostheader'].includes(name),
  );
  const isRedirected = labels.has('frontend.redirect.entrypoint');
  return {
    rule,
    matches,
    port: labels.get('port')?.text(),
    isHttp: (labels.get('protocol')?.text() ?? 'http') === 'http',
    isSticky: isSticky(labels),
    isRedirected,
    strippedPrefixes: rule.text()?.includes('PathPrefixStrip') ? (matches ?? []).flatMap(({ path }) => path ?? []) : [],
    guards: settings.filter((name) => !OPTIONAL_MIDDLEWARE.includes(name) && !(name === 'redirect' && isRedirected)),
    extras: settings.filter((name) => OPTIONAL_MIDDLEWARE.includes(name)),
  };
}

function routersOf(labels: Labels, middleware: ReadonlyMap<string, Middleware>): Router[] {
  if (/^(false|f|0)$/i.test(labels.get('enable')?.text() ?? '')) return [];
  return [...labels].flatMap(([key, field]) => {
    const router = /^(http\.routers\.[^.]+\.)rule$/.exec(key)?.[1];
    if (router !== undefined) return readRouter(field, below(labels, router), labels, middleware);
    const segment = /^([^.]+\.|)frontend\.rule$/.exec(key)?.[1];
    if (segment !== undefined) return readFrontend(field, segment, labels);
    if (/^(tcp\.routers\..+\.rule|udp\.routers\..+\.entrypoints)$/.test(key)) field.warn(msg('mapping.traefik-rule'));
    return [];
  });
}

function middlewareOf(service: Field): [string, Middleware][] {
  const labels = below(traefikLabelsOf(service), 'http.middlewares.');
  return namesIn(labels).map((name) => {
    const prefixes = listIn(labels.get(`${name}.stripprefix.prefixes`)).map((prefix) => prefix.replace(/\/$/, ''));
    return [name, { types: namesIn(below(labels, `${name}.`)), prefixes }];
  });
}

/** Finds the settings of a Traefik in the stack that apply to every router of an entry point. */
const entryPointGuardsOf = (service: Field): string[] =>
  [...service.get('command').texts(), ...Object.keys(service.get('environment').record())].flatMap(
    (text) =>
      /entrypoints[._][\w-]{1,64}[._]http[._]middlewares/i.exec(text)?.[0] ??
      (/^--entrypoints=.*(auth\.|whitelist)/i.test(text) ? '--entrypoints' : []),
  );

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

function routesOf(service: Field, router: Router, guards: readonly string[]): Route[] | undefined {
  const { rule, matches, extras, strippedPrefixes } = router;
  if (guards.length > 0) return rule.warn(msg('mapping.traefik-guarded', { names: [...new Set(guards)].slice(0, 8) }));
  const isRoutable = ({ host = '', path = '' }: Match) =>
    isDnsName(host) && isPathPrefix(path) && (strippedPrefixes.length === 0 || strippedPrefixes.includes(path));
  if (!matches?.every(isRoutable)) return rule.warn(msg('mapping.traefik-rule'));
  const targetPort = Number(router.port ?? onlyPortOf(service));
  if (!router.isHttp || !(targetPort > 0)) return rule.warn(msg('mapping.traefik-port'));
  if (extras.length > 0) rule.warn(msg('mapping.traefik-extras', { names: extras }));
  return matches.map(({ host, path }) => {
    const options = compact({
      sticky: router.isSticky || undefined,
      redirectHttps: router.isRedirected || undefined,
      stripPrefix: (Boolean(path) && strippedPrefixes.length > 0) || undefined,
    });
    const route = { ...compact({ host, path: path || undefined, options }), targetPort, at: rule.at };
    rule.note(msg('mapping.traefik-route', { route: formatRoute(route) }));
    return route;
  });
}

/** Converts the Traefik labels of every service to routes. */
export function mapTraefikLabels({ services }: Context): ReadonlyMap<Field, readonly Route[]> {
  const middleware = new Map(services.flatMap(middlewareOf));
  const entryPointGuards = services.flatMap(entryPointGuardsOf);
  return new Map(
    services.map((service) => {
      const routers = routersOf(traefikLabelsOf(service), new Map([...middleware, ...middlewareOf(service)]));
      const routes = routers.flatMap((router) => {
        // The route of an open router would also serve the requests of a protected one, such as those for `/admin`.
        const guards = routers.flatMap((other) =>
          other.guards.length > 0 && mayShareHost(router, other) ? other.guards : [],
        );
        return routesOf(service, router, [...entryPointGuards, ...guards]) ?? [];
      });
      return [service, routes];
    }),
  );
}
