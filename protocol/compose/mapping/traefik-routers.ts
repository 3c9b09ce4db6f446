import { msg } from '../../messages/message.ts';
import type { Field } from './field.ts';
import {
  type AppFinder,
  type Effect,
  effectOf,
  frontendMiddlewareOf,
  isTrue,
  listIn,
  type Options,
} from './traefik-middleware.ts';
import { type Match, parseFrontendRule, parseRouterRule } from './traefik-rule.ts';

/** Labels by their lowercase key, without `traefik.`. */
type Labels = ReadonlyMap<string, Field>;

/** A middleware. It has no effect if it may restrict access or rewrite requests in a way that a route cannot. */
interface Middleware {
  readonly name: string;
  readonly effect: Effect | undefined;
}

export interface Router {
  readonly rule: Field;
  readonly matches: readonly Match[] | undefined;
  readonly port: string | undefined;
  /** `tls` passes connections through. */
  readonly protocol: 'http' | 'tls';
  /** False if the backend uses HTTPS, or is not in this service. */
  readonly hasBackend: boolean;
  /** The name of its backend, if that is not in this service. */
  readonly otherBackend?: string | undefined;
  readonly isSticky?: boolean;
  readonly hasTls?: boolean;
  readonly sendsProxyProtocol?: boolean;
  /** Of two routers that match a request, the one with the higher priority gets it. */
  readonly priority: number;
  /** Empty for all entry points. */
  readonly entryPoints: readonly string[];
  readonly middleware: readonly Middleware[];
}

/** The middleware that labels define, by name. A chain is a list of names. */
export type Definitions = ReadonlyMap<string, readonly Middleware[] | { readonly chain: readonly string[] }>;

/** Limits the middleware of one router, because chains can be nested and cyclic. */
const MIDDLEWARE_MAX = 64;

/** Returns the labels of a service, including those under `deploy`. */
export const labelsOf = (service: Field): Field[] => [
  ...service.get('deploy', 'labels').entries(),
  ...service.get('labels').entries(),
];

const below = <T>(labels: Iterable<readonly [string, T]>, prefix: string): ReadonlyMap<string, T> =>
  new Map([...labels].flatMap(([key, field]) => (key.startsWith(prefix) ? [[key.slice(prefix.length), field]] : [])));
const traefikLabelsOf = (service: Field) =>
  below(
    labelsOf(service).map((field) => [field.key.toLowerCase(), field]),
    'traefik.',
  );
const namesIn = (labels: ReadonlyMap<string, unknown>): string[] => [
  ...new Set([...labels.keys()].map((key) => key.split('.')[0] ?? '')),
];
const localName = (name: string): string => name.toLowerCase().replace(/@(docker|swarm)$/, '');
const isSticky = (labels: Labels) =>
  [...labels].some(([key, field]) => key.includes('loadbalancer.stick') && field.text() !== 'false');

/** Returns the texts of labels. The items of a list, such as `users[0]`, are joined with commas. */
const optionsOf = (labels: Labels): Options =>
  new Map(
    [...Map.groupBy(labels, ([key]) => key.replace(/\[\d+\]$/, ''))].map(([key, items]) => [
      key,
      items.map(([, field]) => field.text() ?? '').join(),
    ]),
  );

/** Maps options of the form `TYPE.OPTION`. */
const middlewareIn = (options: Options, findApp: AppFinder, name?: string): Middleware[] =>
  namesIn(options).map((type) => {
    const own = options.get(type);
    const settings = new Map([...below(options, `${type}.`), ...(own === undefined ? [] : [['', own] as const])]);
    return { name: name ?? type, effect: effectOf(type, settings, findApp) };
  });

export function definitionsOf(service: Field, findApp: AppFinder): Definitions {
  const all = optionsOf(below(traefikLabelsOf(service), 'http.middlewares.'));
  return new Map(
    namesIn(all).flatMap((name) => {
      const options = below(all, `${name}.`);
      const chain = options.size === 1 ? options.get('chain.middlewares') : undefined;
      // Traefik accepts only one type for each name.
      return namesIn(options).length !== 1
        ? []
        : [[name, chain ? { chain: listIn(chain) } : middlewareIn(options, findApp, name)]];
    }),
  );
}

/** Dokploy's labels name this middleware, which its own Traefik defines. */
const FILE_MIDDLEWARE = new Map([['redirect-to-https@file', { isRedirected: true }]]);

function resolve(names: readonly string[], defined: Definitions): Middleware[] {
  const pending = names.slice(0, MIDDLEWARE_MAX + 1);
  const found: Middleware[] = [];
  for (let step = 0, name = pending.shift(); name !== undefined; step++, name = pending.shift()) {
    if (step === MIDDLEWARE_MAX) return [...found, { name, effect: undefined }];
    const definition = defined.get(localName(name)) ?? [{ name, effect: FILE_MIDDLEWARE.get(name) }];
    if ('chain' in definition) pending.unshift(...definition.chain.slice(0, MIDDLEWARE_MAX));
    else found.push(...definition);
  }
  return found;
}

/** Traefik's default priority is the length of the rule. */
const precedenceOf = (options: Options) => ({
  priority: Number(options.get('priority')) || (options.get('rule')?.length ?? 0),
  entryPoints: listIn(options.get('entrypoints')),
});

/** Returns the labels of the backend of a router, or undefined if this service does not define it. */
function backendOf(router: Options, services: Labels): Labels | undefined {
  const named = router.get('service');
  const all = namesIn(services);
  const backend = below(services, `${localName(named ?? all[0] ?? '')}.`);
  return (named === undefined ? all.length <= 1 : backend.size > 0) ? backend : undefined;
}

function readRouter(rule: Field, router: Options, labels: Labels, defined: Definitions): Router {
  const backend = backendOf(router, below(labels, 'http.services.'));
  return {
    rule,
    matches: parseRouterRule(rule.text() ?? ''),
    port: backend?.get('loadbalancer.server.port')?.text(),
    protocol: 'http',
    hasBackend: backend !== undefined && (backend.get('loadbalancer.server.scheme')?.text() ?? 'http') === 'http',
    otherBackend: backend === undefined ? router.get('service') : undefined,
    isSticky: isSticky(backend ?? new Map()),
    hasTls: namesIn(router).includes('tls') && router.get('tls') !== 'false',
    ...precedenceOf(router),
    middleware: [
      ...resolve([...below(router, 'middlewares').values()].flatMap(listIn), defined),
      // TLS options can require client certificates, and a parent router has middleware of its own.
      ...['tls.options', 'parentrefs'].flatMap((name) => (router.has(name) ? { name, effect: undefined } : [])),
    ],
  };
}

function readPassthrough(rule: Field, router: Options, labels: Labels): Router {
  const backend = backendOf(router, below(labels, 'tcp.services.'));
  const text = rule.text() ?? '';
  return {
    rule,
    matches: /(Host|PathPrefix)\(/.test(text) ? undefined : parseRouterRule(text.replaceAll('HostSNI(', 'Host(')),
    port: backend?.get('loadbalancer.server.port')?.text(),
    protocol: 'tls',
    hasBackend: backend !== undefined,
    sendsProxyProtocol: below(backend ?? [], 'loadbalancer.proxyprotocol').size > 0,
    ...precedenceOf(router),
    middleware: listIn(router.get('middlewares')).map((name) => ({ name, effect: undefined })),
  };
}

/** Reads a frontend of Traefik 1. A segment inherits the labels that have no segment. */
function readFrontend(rule: Field, segment: string, all: Labels, findApp: AppFinder): Router {
  const labels = new Map([...all, ...below(all, segment)]);
  const settings = optionsOf(below(labels, 'frontend.'));
  const matches = parseFrontendRule(rule.text() ?? '');
  const buffering = [...optionsOf(below(labels, 'backend.'))].filter(([key]) => key.startsWith('buffering.'));
  const strippedPrefixes = rule.text()?.includes('PathPrefixStrip')
    ? (matches ?? []).flatMap(({ path }) => path ?? [])
    : [];
  return {
    rule,
    matches,
    port: labels.get('port')?.text(),
    protocol: 'http',
    hasBackend: (labels.get('protocol')?.text() ?? 'http') === 'http',
    isSticky: isSticky(labels),
    ...precedenceOf(settings),
    middleware: [
      ...middlewareIn(new Map([...frontendMiddlewareOf(settings), ...buffering]), findApp),
      { name: 'PathPrefixStrip', effect: { strippedPrefixes } },
    ],
  };
}

/** Reads the routers in the labels of a service. */
export function routersOf(service: Field, defined: Definitions, findApp: AppFinder): Router[] {
  const labels = traefikLabelsOf(service);
  if (/^(false|f|0)$/i.test(labels.get('enable')?.text() ?? '')) return [];
  return [...labels].flatMap(([key, field]) => {
    const [, prefix, kind] = /^((http|tcp)\.routers\.[^.]+\.)rule$/.exec(key) ?? [];
    const router = prefix === undefined ? undefined : optionsOf(below(labels, prefix));
    if (router && kind === 'http') return readRouter(field, router, labels, defined);
    if (router && isTrue(router.get('tls.passthrough'))) return readPassthrough(field, router, labels);
    const segment = /^([^.]+\.|)frontend\.rule$/.exec(key)?.[1];
    if (segment !== undefined) return readFrontend(field, segment, labels, findApp);
    if (router || /^udp\.routers\..+\.entrypoints$/.test(key)) field.warn(msg('mapping.traefik-rule'));
    return [];
  });
}

/** Returns the port that a router forwards to: the one in its labels, or else the only one of its service. NaN if it is unknown. */
export const portOf = (service: Field, router: Router): number => Number(router.port ?? onlyPortOf(service));

function onlyPortOf(service: Field): string | undefined {
  const targets = service
    .get('ports')
    .items()
    .flatMap((port) => port.get('target').text() ?? []);
  const ports = new Set([...service.get('expose').texts(), ...targets].map((port) => port.replace('/tcp', '')));
  return ports.size === 1 ? [...ports][0] : undefined;
}

export const strippedPrefixesOf = ({ middleware }: Router): string[] =>
  middleware.flatMap(({ effect }) => effect?.strippedPrefixes ?? []);
