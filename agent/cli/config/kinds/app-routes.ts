import Type from 'typebox';
import type { ApiItem } from '../../../../protocol/api-client.ts';
import { withoutUndefined } from '../../../../protocol/foundation/setting-reader.ts';
import type { Stack } from '../../../../protocol/schemas/stacks/stack.ts';
import type { ClosedRoute } from '../../../../protocol/schemas/stacks/stack-options.ts';
import { RouteRequest, routeOptionResets } from '../../../../protocol/schemas/traffic/route.ts';
import { distinctUrls } from '../../../../protocol/stacks/main-url.ts';
import { routeAddressKeyOf } from '../../../../protocol/traffic/route-syntax.ts';
import { usageError } from '../../cli-error.ts';
import { defineKind, type Live, type Review, STORED, type Update, type Values } from '../kind.ts';
import { isOverridden, type Mesh } from '../mesh.ts';
import type { Step } from '../step.ts';
import { withoutStored } from '../values.ts';
import { isAppOfSource, isExportedApp } from './read-app.ts';

/*
 * The routes of an app, as entries of the files.
 *
 * - The name of an entry is the address of its route, such as `shop.example.com/api` or `tcp/5432`.
 * - The options of a route are written beside `targetPort`, and not under a key `options` as in the API.
 * - A route that the stack's source defines is exported only if it was changed outside the source, and is never pruned.
 * - No route is served before its policy. The deploy of a source creates such a route closed to everyone, and its entry then
 *   opens it. Routes with a policy are added before the others, and deleted after them.
 */

const RouteValues = Type.Object({
  targetPort: RouteRequest.properties.targetPort,
  default: RouteRequest.properties.default,
  proxyProtocol: RouteRequest.properties.proxyProtocol,
  role: RouteRequest.properties.role,
  ...RouteRequest.properties.options.properties,
});
type RouteValues = Type.Static<typeof RouteValues>;

export const routeKind = defineKind({
  noun: 'route',
  path: 'stacks/*/apps/*/routes/*',
  name: Type.String({
    pattern: '^((http|internal|tcp|udp)/[1-9][0-9]*|(tls/)?[a-z0-9*][a-z0-9.-]*(/[^/]+)*)$',
    description: 'NAME, NAME/PATH, tls/NAME, tcp/PORT, udp/PORT, internal/PORT or http/PORT, in lowercase.',
  }),
  schema: RouteValues,
  resets: { ...routeOptionResets, autoRedirectHttps: true, default: false, proxyProtocol: false, role: null },
  texts: {
    'basicAuth.password': { level: 'secret', form: 'line' },
    'basicAuth.passwordHash': { level: 'secret', form: 'line' },
    'requestHeaders.*': { level: 'variable', form: 'line' },
  },
  isPrunedFirst: true,
  needs: 'route.put',
  routes: ['addRoute', 'deleteRoute'],
  read: (mesh) => mesh.fromItems(mesh.list('listRoutes'), (route, stack) => readRoute(route, stack, mesh)),
  review: reviewRoute,
  put(update, { api }) {
    const [stack = '', app = ''] = update.names;
    return api.call('addRoute', { params: { stack, app }, body: routeRequestOf(update) });
  },
  async remove({ names }, mesh) {
    const route = await findRoute(names, mesh);
    return route && mesh.api.call('deleteRoute', { params: { stack: route.stack, app: route.app, route: route.id } });
  },
});

async function readRoute(route: ApiItem<'listRoutes'>, stack: Stack, mesh: Mesh): Promise<Live<RouteValues>> {
  const { app, options } = route;
  const key = routeAddressKeyOf(route);
  const policies = options?.policies?.map(({ basicAuth, ...policy }) => ({
    ...policy,
    ...(basicAuth && { basicAuth: basicAuth.map(({ name }) => ({ name, password: STORED })) }),
  }));
  // `redirectHttps` turns the automatic redirect off. Reporting that would make a file with only `redirectHttps` differ.
  const redirect = options && { autoRedirectHttps: options.redirectHttps || (options.autoRedirectHttps ?? false) };
  const values = { ...route, ...options, ...redirect, ...(policies && { policies }) };
  const only = await exportedFieldsOf(stack, app, key, mesh);
  const live = { names: [stack.name, app, key], only, overridden: only?.filter(isOverriddenIn(stack, app, key)) };
  // A route outlives the app that it falls back to, but no mesh accepts a new one like that.
  const { fallback, ...others } = values;
  if (fallback === undefined || !('app' in fallback) || stack.apps.some(({ name }) => name === fallback.app))
    return { ...live, values };
  return { ...live, values: others, omissions: [`its fallback, because the app ${fallback.app} does not exist`] };
}

/** Returns a check of whether a field of a route differs from the source. */
function isOverriddenIn({ overrides = [] }: Stack, app: string, key: string): (field: string) => boolean {
  const prefix = `routes.${key}.`;
  const parts = overrides.flatMap((each) =>
    each.app === app && each.field.startsWith(prefix) ? each.field.slice(prefix.length).split(/\W/, 1) : [],
  );
  return (field) => parts.includes(partOfOverride(field));
}

/** Returns the name that an override has for a field of a route. */
export function partOfOverride(field: string): string {
  if (field === 'policies') return 'policy';
  return field === 'autoRedirectHttps' ? 'redirectHttps' : field.replace(/(Bytes|Milli|Ms)$/, '');
}

export const hasPolicy = ({ policies }: Values = {}): boolean => Array.isArray(policies) && policies.length > 0;

/** Returns the part of a deploy's request that keeps new routes closed until their entries give them a policy. */
export async function closedRoutesOf(stack: string, mesh: Mesh): Promise<{ closedRoutes?: ClosedRoute[] }> {
  const closedRoutes: ClosedRoute[] = [];
  for (const { names, targetPort } of mesh.options.routesWithPolicy ?? []) {
    const [owner, app = '', key = ''] = names;
    if (owner !== stack || (await findRoute(names, mesh))) continue;
    const { protocol, ...address } = addressOf(key, targetPort);
    if (protocol === undefined) closedRoutes.push({ app, ...address, targetPort });
  }
  return closedRoutes.length > 0 ? { closedRoutes } : {};
}

export const closedRouteNotes = ({ closedRoutes = [] }: { readonly closedRoutes?: ClosedRoute[] }): string[] =>
  closedRoutes.map((route) => `the route ${routeAddressKeyOf(route)} serves no one until a later step sets its policy`);

/**
 * Orders the steps of routes so that an open route never serves the paths of one with a policy. A deletion stays in front if it
 * frees an address or the default role.
 */
export function protectedFirst(steps: readonly Step[]): Step[] {
  const ofRoutes = steps.filter(({ kind }) => kind === routeKind);
  const rankOf = ({ action, names, before, after }: Step): number => {
    if (action !== 'delete') return hasPolicy(after) ? 1 : 2;
    const isReused = ofRoutes.some((other) => other.action !== 'delete' && other.names[2] === names[2]);
    return hasPolicy(before) && !before?.default && !isReused ? 3 : 0;
  };
  const sorted = ofRoutes.toSorted((a, b) => rankOf(a) - rankOf(b));
  return steps.map((step) => (step.kind === routeKind ? (sorted.shift() ?? step) : step));
}

/** Returns the `only` of a route, which is undefined if the route belongs to the files. */
async function exportedFieldsOf(stack: Stack, app: string, key: string, mesh: Mesh): Promise<string[] | undefined> {
  if (!(await isExportedApp(stack, app, mesh))) return [];
  const field = `routes.${key}`;
  const isAddedOutsideSource = stack.overrides?.some((each) => each.app === app && each.field === field);
  if (!isAppOfSource(stack, app) || isAddedOutsideSource) return undefined;
  return isOverridden(stack, app, field) ? Object.keys(RouteValues.properties) : [];
}

async function reviewRoute(update: Update<RouteValues>, { api }: Mesh): Promise<Review> {
  const [stack = '', app = ''] = update.names;
  const plan = await api.call('planRoutes', { params: { stack, app }, body: { routes: [routeRequestOf(update)] } });
  if (plan.isUnchanged) return { changed: [] };
  const changed = Object.keys(update.change);
  // If only the API sees a change, it is in a password of a policy, which the CLI cannot compare.
  const urls = update.before ? [] : distinctUrls(plan.routes.flatMap((route) => route.urls));
  return { changed: changed.length > 0 ? changed : ['policies'], notes: urls.map((url) => `it serves ${url}`) };
}

/** Returns the request that adds a route or changes it. Settings that stay the same are left out. */
function routeRequestOf({
  names: [, , key = ''],
  values,
  written,
  before,
  ...update
}: Update<RouteValues>): RouteRequest {
  // The source may have created the route meanwhile, so a default that the files name is sent too.
  const change = before ? update.change : { ...withoutStored(written), ...update.change };
  const { targetPort: _targetPort, default: isDefault, proxyProtocol, role, ...changedOptions } = change;
  const address = addressOf(key, values.targetPort);
  // The API turns the automatic redirect off if a request has only `redirectHttps`, so it is sent again with that.
  const autoRedirect = 'redirectHttps' in changedOptions && { autoRedirectHttps: values.autoRedirectHttps };
  // If a request turns both on, the API prefers the automatic redirect. In the files, `redirectHttps` wins.
  const fixedRedirect = values.redirectHttps && { redirectHttps: true, autoRedirectHttps: false };
  // Policies are also sent if they look the same, because a password may differ.
  const policies = before?.policies && values.policies && { policies: values.policies };
  return withoutUndefined({
    ...address,
    targetPort: values.targetPort,
    default: isDefault,
    proxyProtocol,
    role,
    options: { ...changedOptions, ...autoRedirect, ...fixedRedirect, ...policies },
  }) as RouteRequest;
}

/** Converts the name of an entry to the address fields of a request. @throws CliError */
function addressOf(key: string, targetPort: RouteValues['targetPort']): Omit<RouteRequest, 'targetPort'> {
  const [first = '', ...others] = key.split('/');
  const port = Number(others[0]);
  if (others.length === 0) return { host: first };
  // A host can have the name of a protocol, as in `http/docs`.
  const hasProtocol = first === 'tls' || /^\d+$/.test(others.join('/'));
  switch (hasProtocol && first) {
    case 'http':
      if (port !== targetPort) throw usageError(`targetPort must be ${port}, as in its name`);
      return {};
    case 'internal':
      return { internal: true, port };
    case 'tcp':
    case 'udp':
      return { protocol: first === 'tcp' ? 'tcp' : 'udp', port };
    case 'tls':
      return { protocol: 'tls', host: others.join('/') };
    default:
      return { host: first, path: `/${others.join('/')}` };
  }
}

const findRoute = async ([stack, app, key]: readonly string[], mesh: Mesh) =>
  (await mesh.list('listRoutes')).find(
    (each) => each.stack === stack && each.app === app && routeAddressKeyOf(each) === key,
  );
