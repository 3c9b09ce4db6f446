import { parseConstraint } from '../../../../protocol/foundation/constraints.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import type { IngressSettings, IngressValues } from '../../../../protocol/schemas/traffic/ingress.ts';
import {
  type RoutePlanRequest,
  type RouteRecord,
  type RouteRequest,
  routeLimits,
} from '../../../../protocol/schemas/traffic/route.ts';
import type { App } from '../../../../protocol/schemas/workloads/app.ts';
import { isAddressRange } from '../../../../protocol/traffic/address-range.ts';
import { formatRoute, isDnsName } from '../../../../protocol/traffic/route-syntax.ts';
import { stackIdOf } from '../../../foundation/catalog/core/stack-id.ts';
import {
  type CatalogView,
  type Refused,
  refuse,
  refuseField,
  timestamp,
  type Verdict,
} from '../../../foundation/catalog/core/verdict.ts';
import type { Context } from '../../../foundation/lib/core/context.ts';
import { hashHex } from '../../../foundation/lib/core/hash.ts';
import { activeApp, readApp } from '../../../workloads/apps/core/apps.ts';
import { forkOf, previewParentOf } from '../../../workloads/apps/core/stacks.ts';
import { versionRecords } from '../../../workloads/apps/records.ts';
import { routeRecords } from '../records.ts';
import { liveRoutes } from './live-routes.ts';
import { mergeOptions } from './merge-options.ts';
import { validatePolicies } from './policy-validation.ts';
import {
  appKeyOf,
  assignAddress,
  conflictOf,
  describeConflict,
  hostPortOf,
  ingressSettingsOf,
  isHolderHidden,
  nameOf,
  proxyProtocolPortsOf,
  type RouteTable,
  readRouteTable,
  settle,
} from './route-table.ts';
import { normalizeAddress, validateRoute, whyReserved } from './route-validation.ts';

/** Maps a port such as `tcp/5432` to the name of a host on which it is in use. */
export type UsedPorts = Readonly<Record<string, string>>;

/** The app that gets a route, and what else the decision needs to know. */
interface Target extends Pick<RouteRecord, 'stack' | 'app' | 'appUid'> {
  readonly hasNetwork: boolean;
  readonly hasRole: (role: string) => boolean;
  readonly usedPorts: UsedPorts;
}

function identityOf(target: Pick<RouteRecord, 'stack' | 'app'>, request: RouteRequest): string {
  const { protocol, host, path, port, targetPort } = normalizeAddress(request);
  const address = host === undefined ? (port === undefined ? { targetPort } : { port }) : { host, path };
  return JSON.stringify([appKeyOf(target), protocol, address]);
}

/** Derives the id from the app and the address, so that adding a route again finds the existing one. */
export const routeIdOf = (
  view: CatalogView,
  { stack, app }: Pick<RouteRecord, 'stack' | 'app'>,
  request: RouteRequest,
): string => hashHex(identityOf({ stack: stackIdOf(view, stack), app }, request)).slice(0, 12);

/** A TLS route would take the HTTPS requests of other apps' routes for its name, and avoid their policies. */
function refuseSharedTlsName(
  view: CatalogView,
  route: RouteRecord,
  { served, settings }: RouteTable,
): Refused | undefined {
  const name = nameOf(route, settings.domain);
  const other = served.find(
    (each) =>
      [route, each].some(({ protocol }) => protocol === 'tls') &&
      each.protocol !== route.protocol &&
      appKeyOf(each) !== appKeyOf(route) &&
      nameOf(each, settings.domain) === name,
  );
  if (other === undefined || name === undefined) return undefined;
  if (isHolderHidden(view, { route, holder: other }))
    return refuseField('conflict', '/host', msg('teams.address-taken', { address: name }));
  const params = { name, route: formatRoute(other), app: appKeyOf(other), id: other.id };
  return refuseField('conflict', '/host', msg('ingress.tls-name-shared', params));
}

/**
 * Lists the routes of a stack in the bin whose address another stack has taken since. One that has lost only the role of the default
 * route is `left` without it. Assigned ports and subdomains do not count, because those are assigned again.
 */
export function takenRoutesOf(view: CatalogView, stack: string) {
  if (liveRoutes(view, stack).length === 0) return [];
  const table = readRouteTable(view);
  return table.all.flatMap((route) => {
    if (route.stack !== stack) return [];
    const conflict = conflictOf(assignAddress(route, table) ?? route, table);
    const isLost = (conflict && conflict.field !== 'default') || refuseSharedTlsName(view, route, table);
    if (isLost) return { route, text: formatRoute(route), left: undefined };
    return conflict ? { route, text: conflict.what, left: { ...route, default: false } } : [];
  });
}

function decideRoute(
  request: RouteRequest,
  { stack, app, appUid, hasNetwork, hasRole, usedPorts }: Target,
  { view, table }: { readonly view: CatalogView; readonly table: RouteTable },
  context: Context,
): { readonly ok: true; readonly route: RouteRecord } | Refused {
  const invalid = validateRoute(request);
  if (invalid !== undefined) return invalid;
  const appKey = appKeyOf({ stack, app });
  if (!hasNetwork) return refuseField('conflict', '/app', msg('ingress.app-without-network', { app: appKey }));
  const fallback = request.options?.fallback;
  if (fallback && 'app' in fallback && fallback.app !== app && readApp(view, stack, fallback.app) === undefined)
    return refuseField(
      'not-found',
      '/options/fallback',
      msg('ingress.fallback-not-found', { stack, app: fallback.app }),
    );

  const id = routeIdOf(view, { stack, app }, request);
  // Ids are short enough to collide on purpose, and a route with a known id skips the checks of domains and conflicts.
  if (table.all.some((other) => other.id === id && identityOf(other, other) !== identityOf({ stack, app }, request)))
    return refuse('conflict', msg('teams.address-taken', { address: id }));
  const siblings = table.all.filter((route) => appKeyOf(route) === appKey);
  const before = siblings.find((route) => route.id === id);
  if (before === undefined && (table.all.length >= routeLimits.routes || siblings.length >= routeLimits.routesPerApp))
    return refuse(
      'quota-exceeded',
      msg('ingress.too-many-routes', { max: routeLimits.routes, perApp: routeLimits.routesPerApp }),
    );
  if (request.role && request.role !== before?.role && !hasRole(request.role))
    return refuseField('not-found', '/role', msg('roles.undeclared', { app: appKey, role: request.role }));
  const { role: oldRole, ...kept } = before ?? {};
  const role = request.role === undefined ? oldRole : request.role;
  const address = normalizeAddress(request);
  const previewOf = previewParentOf(view, stack);
  const wanted: RouteRecord = {
    id,
    stack,
    app,
    appUid,
    createdAt: timestamp(context),
    ...kept,
    ...address,
    ...(role && { role }),
    ...(previewOf && { previewOf }),
    ...(forkOf(view, stack) && { isOfFork: true }),
    ...(request.default === undefined ? {} : { default: request.default }),
    ...(request.proxyProtocol === undefined ? {} : { proxyProtocol: request.proxyProtocol }),
    ...(address.protocol === 'http' ? { options: mergeOptions(before?.options, request.options ?? {}) } : {}),
  };
  const refused =
    validatePolicies(wanted, request.options?.policies ?? [], view) ?? refuseSharedTlsName(view, wanted, table);
  if (refused !== undefined) return refused;
  const route = assignAddress(wanted, table, (port) => port in usedPorts);
  if (route === undefined)
    return refuse(
      'quota-exceeded',
      msg('ingress.no-free-port', { first: routeLimits.firstPort, last: routeLimits.lastPort }),
    );
  const conflict = conflictOf(route, table);
  if (conflict !== undefined) return refuseField('conflict', `/${conflict.field}`, describeConflict(view, conflict));
  const port = before === undefined ? hostPortOf(route) : undefined;
  if (port !== undefined && proxyProtocolPortsOf(table.settings).includes(port))
    return refuseField('conflict', '/port', msg('ingress.proxy-port-taken', { port }));
  const host = port && usedPorts[port];
  if (port !== undefined && host !== undefined)
    return refuseField('conflict', '/port', msg('ingress.port-used', { port, host }));
  return { ok: true, route };
}

/** Checks the deployed versions, or else the latest one. A version that has not reached this member counts as having a network. */
export function hasNetwork(view: CatalogView, { stack, name, deployments, latestVersion }: App): boolean {
  const numbers = deployments.length === 0 ? [latestVersion] : deployments.map(({ version }) => version);
  return numbers.some((number) => view.get(versionRecords.key(stack, name, number))?.spec.networkMode !== 'none');
}

/** Checks the deployed versions and the latest one. A version that has not reached this member counts as having the role. */
const declaresRole = (view: CatalogView, { stack, name, deployments, latestVersion }: App, role: string): boolean =>
  [latestVersion, ...deployments.map(({ version }) => version)].some((number) => {
    const version = view.get(versionRecords.key(stack, name, number));
    return version === undefined || version.spec.roles?.some((each) => each.name === role);
  });

/** Adds a route, or updates the app's route with the same address. Omitted options keep their value. */
export function putRoute(command: CommandOf<'route.put'>, view: CatalogView, context: Context): Verdict {
  const { stack, app, usedPorts = {} } = command;
  const found = activeApp(view, stack, app);
  if (!found.ok) return found;
  const hasRole = (role: string) => declaresRole(view, found.app, role);
  const target = { stack, app, appUid: found.app.uid, hasNetwork: hasNetwork(view, found.app), hasRole, usedPorts };
  const decided = decideRoute(command, target, { view, table: readRouteTable(view) }, context);
  if (!decided.ok) return decided;
  const key = routeRecords.key(stack, app, decided.route.id);
  return { ok: true, writes: [{ key, value: decided.route }], body: decided.route, primaryKey: key };
}

/** Decides several routes as `putRoute` would after a deploy, without writing them. The app need not exist yet. */
export function planRoutes(
  { stack, app, routes, spec, usedPorts }: RoutePlanRequest & Pick<Target, 'stack' | 'app' | 'usedPorts'>,
  view: CatalogView,
  context: Context,
): { readonly ok: true; readonly routes: readonly RouteRecord[] } | Refused {
  const existing = readApp(view, stack, app);
  const target = {
    stack,
    app,
    appUid: existing?.uid ?? '',
    usedPorts,
    hasNetwork: spec === undefined ? existing === undefined || hasNetwork(view, existing) : spec.networkMode !== 'none',
    hasRole: (role: string) =>
      spec === undefined
        ? existing === undefined || declaresRole(view, existing, role)
        : spec.roles?.some(({ name }) => name === role) === true,
  };
  const published = new Set(spec?.ports?.map(({ protocol = 'tcp', host }) => `${protocol}/${host}`));
  const planned: RouteRecord[] = [];
  let table = readRouteTable(view);
  for (const [index, request] of routes.entries()) {
    const at = `/routes/${index}`;
    const decided = decideRoute(request, target, { view, table }, context);
    if (!decided.ok) {
      const fieldErrors = decided.fieldErrors.map((error) => ({ ...error, pointer: `${at}${error.pointer}` }));
      return { ...decided, fieldErrors };
    }
    const { route } = decided;
    const port = hostPortOf(route);
    if (port !== undefined && published.has(port))
      return refuseField('invalid-request', `${at}/port`, msg('ingress.port-published', { port }));
    if (planned.some(({ id }) => id === route.id))
      return refuseField('invalid-request', at, msg('ingress.route-repeated', { route: formatRoute(route) }));
    planned.push(route);
    table = settle([...table.all.filter(({ id }) => id !== route.id), route], table.settings, table.binned);
  }
  return { ok: true, routes: planned };
}

export function deleteRoute({ stack, app, route }: CommandOf<'route.delete'>, view: CatalogView): Verdict {
  const key = routeRecords.key(stack, app, route);
  if (view.get(key) === undefined)
    return refuse('not-found', msg('ingress.route-not-found', { route, app: appKeyOf({ stack, app }) }));
  return { ok: true, writes: [{ key, value: undefined }], body: {}, primaryKey: key };
}

function validateProxies({ trustedProxies = [], proxyProtocolPorts = {} }: IngressSettings, table: RouteTable) {
  const text = trustedProxies.find((range) => !isAddressRange(range));
  if (text !== undefined)
    return refuseField('invalid-request', '/trustedProxies', msg('policies.range-invalid', { text }));
  for (const [scheme, port] of Object.entries(proxyProtocolPorts)) {
    const isTaken = table.holders.has(`tcp/${port}`) || proxyProtocolPorts.http === proxyProtocolPorts.https;
    const reason =
      whyReserved(port) ??
      (isTaken ? msg('ingress.proxy-port-taken', { port }) : undefined) ??
      (trustedProxies.length === 0 ? msg('ingress.proxy-ports-need-trust') : undefined);
    const pointer = scheme === 'http' ? '/proxyProtocolHttpPort' : '/proxyProtocolHttpsPort';
    if (reason !== undefined) return refuseField('invalid-request', pointer, reason);
  }
  return undefined;
}

/** Refuses a selector with a rule that cannot be parsed. */
export function refuseSelector(rules: readonly string[] = []): Refused | undefined {
  const rule = rules.find((each) => parseConstraint(each) === undefined);
  return rule === undefined
    ? undefined
    : refuseField('invalid-request', '/selector', msg('ingress.selector-invalid', { rule }));
}

/** Checks new values of the ingress. A domain is refused if it would give two routes the same name. */
export function refuseIngress(values: IngressValues | undefined, view: CatalogView): Refused | undefined {
  const table = readRouteTable(view);
  const settings = ingressSettingsOf(values);
  const { domain } = settings;
  if (domain !== undefined && !isDnsName(domain))
    return refuseField('invalid-request', '/domain', msg('ingress.domain-invalid', { domain }));
  const invalid = refuseSelector(values?.selector) ?? validateProxies(settings, table);
  if (invalid !== undefined) return invalid;
  const conflict = [...settle(table.all, settings, table.binned).conflicts.values()].find(
    ({ route }) => !table.conflicts.has(route.id),
  );
  if (conflict === undefined) return undefined;
  const params = { name: conflict.what, ids: [conflict.holder.id, conflict.route.id] };
  return refuseField('conflict', '/domain', msg('ingress.domain-conflict', params));
}
