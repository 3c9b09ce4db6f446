import { parseRules } from '../../../../protocol/foundation/constraints.ts';
import { fitsConstraint } from '../../../../protocol/foundation/fits-constraint.ts';
import { toDnsLabel } from '../../../../protocol/foundation/names.ts';
import { WORKER_LABEL } from '../../../../protocol/foundation/worker-labels.ts';
import { type Message, msg } from '../../../../protocol/messages/message.ts';
import { BEHIND_NAT_LABEL, WAS_REACHABLE_LABEL } from '../../../../protocol/schemas/foundation/reachability.ts';
import type { IngressSettings, IngressValues } from '../../../../protocol/schemas/traffic/ingress.ts';
import { defaultRouteOptions, type RouteRecord, routeLimits } from '../../../../protocol/schemas/traffic/route.ts';
import type { RoutePolicy } from '../../../../protocol/schemas/traffic/route-policy.ts';
import { formatRoute } from '../../../../protocol/traffic/route-syntax.ts';
import { ownerOf } from '../../../foundation/access/core/access.ts';
import { ifReadable, mapReadable, unreadableUnder } from '../../../foundation/catalog/core/reading.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import { hash64 } from '../../../foundation/lib/core/hash.ts';
import { compareText } from '../../../foundation/lib/core/order.ts';
import { forkOf } from '../../../workloads/apps/core/stacks.ts';
import { isInBin } from '../../../workloads/apps/core/stopped-stacks.ts';
import type { PortKey } from '../../../workloads/placement/core/ports.ts';
import { ingressSettingsRecord, routeRecords } from '../records.ts';
import { CLOSED } from './access-rules.ts';
import { hasAutomaticName, type NameRules, nameRulesOf, withNameRules } from './automatic-names.ts';
import { inheritedPolicies, withForkSignIn, withInherited } from './inherited-policies.ts';
import { allLiveRoutes } from './live-routes.ts';

/** Something that only one route can have: a name with a path, a host port, a subdomain, or the role of the default route. */
interface Binding {
  /** For example `shop.example.com/api` or `tcp/5432`. */
  readonly what: string;
  /** The field of the request that asks for it. */
  readonly field: 'host' | 'port' | 'default';
}

/** A binding of `route` that the older route `holder` also has. */
export interface Conflict extends Binding {
  readonly route: RouteRecord;
  readonly holder: RouteRecord;
}

/** The routes of all existing apps, with conflicting bindings settled. Members with the same catalog have the same table. */
export interface RouteTable {
  readonly settings: IngressSettings;
  /** Sorted by key. */
  readonly all: readonly RouteRecord[];
  /** The stacks in the bin. Their routes are in `all`, which keeps other teams from their addresses, but hold none. */
  readonly binned: ReadonlySet<string>;
  /** The routes that hold their address, oldest first. At most one has `default` set. */
  readonly served: readonly RouteRecord[];
  /** The route that holds each binding, by `what`. */
  readonly holders: ReadonlyMap<string, RouteRecord>;
  /** By the id of the route that lost. */
  readonly conflicts: ReadonlyMap<string, Conflict>;
  /** The team of each stack that has a route or an authentication app. Stacks of the mesh admins are absent. */
  readonly teams: ReadonlyMap<string, string>;
  /** What automatic names take from named routes, by route id. Only `readServedTable` fills it. */
  readonly nameRules?: ReadonlyMap<string, NameRules>;
}

const DEFAULT_BINDING: Binding = { what: '(default)', field: 'default' };
const LABEL_LENGTH_MAX = 63;

/** Returns `stack/app`. */
export const appKeyOf = ({ stack, app }: Pick<RouteRecord, 'stack' | 'app'>): string => `${stack}/${app}`;

/** Returns the name that a route serves on ports 80 and 443. */
export const nameOf = ({ host, subdomain }: RouteRecord, domain: string | undefined): string | undefined =>
  host ?? (subdomain === undefined || domain === undefined ? undefined : `${subdomain}.${domain}`);

/** Returns the port that a route occupies on the hosts, besides 80 and 443. */
export function hostPortOf({ protocol, port, targetPort, assignedPort }: RouteRecord): PortKey | undefined {
  if (protocol === 'tcp' || protocol === 'udp') return `${protocol}/${port ?? targetPort}`;
  return assignedPort === undefined ? undefined : `tcp/${assignedPort}`;
}

/** Parses the stored values of the ingress. */
export function ingressSettingsOf(values: IngressValues = {}): IngressSettings {
  const { domain, selector, trustedProxies = [], proxyProtocolHttpPort: http, proxyProtocolHttpsPort: https } = values;
  return {
    ...(domain !== undefined && { domain }),
    selector: parseRules(selector),
    ...(trustedProxies.length > 0 && { trustedProxies }),
    ...((http ?? https) !== undefined && { proxyProtocolPorts: { ...(http && { http }), ...(https && { https }) } }),
    ...(values.publicHttpPort !== undefined && { publicHttpPort: values.publicHttpPort }),
  };
}

export const readIngressSettings = (view: CatalogView): IngressSettings =>
  ingressSettingsOf(view.get(ingressSettingsRecord.key()));

/** Returns the ports on which ingress hosts accept the PROXY protocol. */
export const proxyProtocolPortsOf = ({ proxyProtocolPorts = {} }: IngressSettings): PortKey[] =>
  Object.values(proxyProtocolPorts).map((port): PortKey => `tcp/${port}`);

/** Checks whether a host with these labels serves the HTTP routes. One that joined behind NAT does only if a selector matches it. */
export const isIngressHost = ({ selector }: IngressSettings, labels: Readonly<Record<string, string>>): boolean =>
  labels[WORKER_LABEL] === undefined &&
  (selector.length === 0
    ? labels[BEHIND_NAT_LABEL] !== 'true' || labels[WAS_REACHABLE_LABEL] === 'true'
    : selector.every((constraint) => fitsConstraint(labels, constraint)));

const subdomainBinding = (subdomain: string, domain = 'DOMAIN'): string => `${subdomain}.${domain}`;

function bindingsOf(route: RouteRecord, domain: string | undefined): Binding[] {
  const { host, path = '', subdomain } = route;
  const port = hostPortOf(route);
  const bindings: Binding[] = [];
  if (host !== undefined)
    bindings.push({ what: route.protocol === 'tls' ? `tls/${host}` : `${host}${path}`, field: 'host' });
  if (subdomain !== undefined) bindings.push({ what: subdomainBinding(subdomain, domain), field: 'host' });
  if (port !== undefined) bindings.push({ what: port, field: 'port' });
  if (route.default === true) bindings.push(DEFAULT_BINDING);
  return bindings;
}

/** Returns the first binding of a route that another route holds. */
export function conflictOf(
  route: RouteRecord,
  { holders, settings }: Pick<RouteTable, 'holders' | 'settings'>,
): Conflict | undefined {
  for (const binding of bindingsOf(route, settings.domain)) {
    const holder = holders.get(binding.what);
    if (holder !== undefined && holder.id !== route.id) return { ...binding, route, holder };
  }
  return undefined;
}

/** Checks whether the team of a route must not learn which app holds its address. */
export function isHolderHidden(view: CatalogView, { route, holder }: Pick<Conflict, 'route' | 'holder'>): boolean {
  const team = ownerOf(view, 'stack', route.stack);
  return team !== undefined && team !== ownerOf(view, 'stack', holder.stack);
}

/** Says which route holds the binding, and how to free it. */
export function describeConflict(view: CatalogView, conflict: Conflict): Message {
  const { what, field, holder } = conflict;
  if (isHolderHidden(view, conflict))
    return field === 'default' ? msg('teams.default-route') : msg('teams.address-taken', { address: what });
  const params = { route: formatRoute(holder), app: appKeyOf(holder), id: holder.id };
  return field === 'default' ? msg('ingress.default-taken', params) : msg('ingress.address-taken', { ...params, what });
}

/** Settles conflicting bindings, which arise in a partition: the oldest route wins, then the lowest id. */
export function settle(
  all: readonly RouteRecord[],
  settings: IngressSettings,
  binned: RouteTable['binned'] = new Set(),
): RouteTable {
  const holders = new Map<string, RouteRecord>();
  const conflicts = new Map<string, Conflict>();
  const served: RouteRecord[] = [];
  for (const route of all.toSorted((a, b) => compareText(a.createdAt, b.createdAt) || compareText(a.id, b.id))) {
    if (binned.has(route.stack)) continue;
    const conflict = conflictOf(route, { holders, settings });
    if (conflict !== undefined) conflicts.set(route.id, conflict);
    // A route that lost only the default role still serves its own address.
    if (conflict !== undefined && conflict.field !== 'default') continue;
    const winner = conflict === undefined ? route : { ...route, default: false };
    served.push(winner);
    for (const { what } of bindingsOf(winner, settings.domain)) holders.set(what, winner);
  }
  return { settings, all, binned, served, holders, conflicts, teams: new Map() };
}

/** Reads the table from the catalog. */
export function readRouteTable(view: CatalogView): RouteTable {
  const routes = allLiveRoutes(view);
  const binned = new Set(mapReadable(routes, ({ stack }) => (isInBin(view, stack) ? stack : [])));
  return { ...settle(routes, readIngressSettings(view), binned), teams: teamsOf(view, routes) };
}

function teamsOf(view: CatalogView, routes: readonly RouteRecord[]): RouteTable['teams'] {
  const stacks = routes.flatMap(({ stack, options }) => [
    stack,
    ...(options?.policies ?? []).flatMap(({ forwardAuth }) => forwardAuth?.stack ?? []),
  ]);
  return new Map(
    [...new Set(stacks)].flatMap((stack) => {
      // No team has a colon in its name, so a stack whose owner is unreadable admits no team, and shares no authentication app.
      const team = ifReadable(() => ownerOf(view, 'stack', stack), `unknown:${stack}`);
      return team === undefined ? [] : [[stack, team] as const];
    }),
  );
}

/** Finds the rules that the automatic names among some routes take from the others, by route id. */
export function nameRulesAmong(routes: readonly RouteRecord[]): Map<string, NameRules> {
  const byApp = Map.groupBy(routes, appKeyOf);
  return new Map(
    routes.filter(hasAutomaticName).flatMap((route) => {
      const rules = nameRulesOf(route, byApp.get(appKeyOf(route)) ?? []);
      return rules === undefined ? [] : [[route.id, rules] as const];
    }),
  );
}

/** Lists the routes of a preview's parent. An automatic name that is not served must not close the preview's other names. */
function parentRoutesOf(view: CatalogView, parent: string): RouteRecord[] {
  const routes = view.list(routeRecords.prefix(parent)).map(({ value }) => value);
  const rules = nameRulesAmong(routes);
  return routes.map((route) => (rules.get(route.id)?.differing ? route : withNameRules(route, rules.get(route.id))));
}

/** Returns what a route inherits. The records of a deleted app's routes still count, so its preview is not opened first. */
export const inheritedBy = (view: CatalogView, route: RouteRecord): readonly RoutePolicy[] =>
  ifReadable(() => readInherited(view, route), CLOSED);

function readInherited(view: CatalogView, route: RouteRecord): readonly RoutePolicy[] {
  const { previewOf, isOfFork, internal, stack } = route;
  const ofParent = previewOf === undefined ? [] : inheritedPolicies(route, parentRoutesOf(view, previewOf));
  const needsSignIn = isOfFork && !internal && forkOf(view, stack)?.limits.includes('url') !== false;
  return needsSignIn ? withForkSignIn(route, ofParent) : ofParent;
}

/**
 * The key of an unreadable route says neither its name nor which paths it protects. So the other HTTP routes of its app refuse all
 * requests, and the default route gets none for other names.
 */
function closeBesideUnreadable(view: CatalogView, table: RouteTable): RouteTable {
  const apps = new Set(unreadableUnder(view, routeRecords.prefix()).map((key) => key.split('/').slice(1, 3).join('/')));
  const close = (route: RouteRecord): RouteRecord =>
    route.protocol === 'http' && apps.has(appKeyOf(route))
      ? { ...route, options: { ...defaultRouteOptions, ...route.options, policies: [...CLOSED] } }
      : route;
  return apps.size === 0
    ? table
    : { ...table, served: table.served.map((route) => ({ ...close(route), default: false })) };
}

/** Reads the table for the proxy. In `served`, the routes of previews have their parents' current policies, and those of forks their sign-in. */
export function readServedTable(view: CatalogView): RouteTable {
  const stored = closeBesideUnreadable(view, readRouteTable(view));
  const table = { ...stored, nameRules: nameRulesAmong(stored.all) };
  if (table.served.every(({ previewOf, isOfFork }) => previewOf === undefined && !isOfFork)) return table;
  const served = table.served.map((route) => withInherited(route, inheritedBy(view, route)));
  return { ...table, served, teams: teamsOf(view, [...table.all, ...served]) };
}

/** Returns a served route with the policies that apply at its own name and port. */
export const atOwnAddress = ({ nameRules }: RouteTable, route: RouteRecord): RouteRecord =>
  withNameRules(route, nameRules?.get(route.id));

/**
 * Gives an HTTP route without a name the subdomain and port that it needs. It keeps those it has, unless another route holds them.
 *
 * @returns undefined if no port is free
 */
export function assignAddress(
  route: RouteRecord,
  { holders, settings }: RouteTable,
  isUsedOnHost: (port: PortKey) => boolean = () => false,
): RouteRecord | undefined {
  const { id, stack, app, targetPort } = route;
  if (route.protocol !== 'http' || route.host !== undefined) return route;
  const { domain } = settings;
  const reserved: readonly string[] = proxyProtocolPortsOf(settings);
  const isFree = (what: string): boolean =>
    (holders.get(what)?.id ?? id) === id && !holders.has(`tls/${what}`) && !reserved.includes(what);
  const assigned = { ...route };
  if (route.internal !== true) {
    const base = `${toDnsLabel(app)}-${stack}`;
    const unique = `${base.slice(0, LABEL_LENGTH_MAX - id.length - 1)}-${id}`;
    assigned.subdomain =
      [route.subdomain ?? [], base, `${base}-${targetPort}`]
        .flat()
        .find((label) => label.length <= LABEL_LENGTH_MAX && isFree(subdomainBinding(label, domain))) ?? unique;
  }
  const { assignedPort } = route;
  if (assignedPort === undefined ? domain !== undefined && route.internal !== true : isFree(`tcp/${assignedPort}`))
    return assigned;
  // The lowest free port would collide whenever both sides of a partition assign one.
  const count = routeLimits.lastPort - routeLimits.firstPort + 1;
  const start = hash64(id).low;
  for (let step = 0; step < count; step++) {
    const port = routeLimits.firstPort + ((start + step) % count);
    if (isFree(`tcp/${port}`) && !isUsedOnHost(`tcp/${port}`)) return { ...assigned, assignedPort: port };
  }
  return undefined;
}

/** Returns the routes of a stack that have a subdomain, each with the one that it gets when the stack is renamed. */
export function renameSubdomains(table: RouteTable, stack: string, name: string): [RouteRecord, RouteRecord][] {
  const holders = new Map(table.holders);
  // The route that has APP-STACK comes before those that have APP-STACK-PORT.
  return table.all
    .filter((route) => route.stack === stack && route.subdomain !== undefined)
    .sort((a, b) => compareText(a.subdomain ?? '', b.subdomain ?? ''))
    .map((route) => {
      const { subdomain: old = '', ...unnamed } = route;
      const { subdomain = old } = assignAddress({ ...unnamed, stack: name }, { ...table, holders }) ?? {};
      holders.set(subdomainBinding(subdomain, table.settings.domain), route);
      return [route, { ...route, subdomain }];
    });
}

/** Returns the host ports that routes and the PROXY protocol occupy, apart from 80 and 443. A stack in the bin keeps its ports. */
export const occupiedPortsOf = ({ all, binned, served, settings }: RouteTable) => [
  ...[...served, ...all.filter(({ stack }) => binned.has(stack))].flatMap((route) => hostPortOf(route) ?? []),
  ...proxyProtocolPortsOf(settings),
];
