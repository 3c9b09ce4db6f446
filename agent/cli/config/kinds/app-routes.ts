import Type from 'typebox';
import type { ApiItem } from '../../../../protocol/api-client.ts';
import { withoutUndefined } from '../../../../protocol/foundation/setting-reader.ts';
import type { Stack } from '../../../../protocol/schemas/stacks/stack.ts';
import { RouteRequest, routeOptionResets } from '../../../../protocol/schemas/traffic/route.ts';
import { routeAddressKeyOf } from '../../../../protocol/traffic/route-syntax.ts';
import { usageError } from '../../cli-error.ts';
import { defineKind, type Live, type Review, STORED, type Update } from '../kind.ts';
import { isOverridden, type Mesh } from '../mesh.ts';
import { isAppOfSource, isExportedApp } from './read-app.ts';

/*
 * The routes of an app, as entries of the files.
 *
 * - The name of an entry is the address of its route, such as `shop.example.com/api` or `tcp/5432`.
 * - The options of a route are written beside `targetPort`, and not under a key `options` as in the API.
 * - A route that the stack's source defines is exported only if it was changed outside the source, and is never pruned.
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
  return { names: [stack.name, app, key], values, only: await exportedFieldsOf(stack, app, key, mesh) };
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
  return { changed: changed.length > 0 ? changed : ['policies'] };
}

/** Returns the request that adds a route or changes it. Settings that stay the same are left out. */
function routeRequestOf({ names: [, , key = ''], values, change, before }: Update<RouteValues>): RouteRequest {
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
  if (first === 'http' && port !== targetPort) throw usageError(`targetPort must be ${port}, as in its name`);
  if (others.length === 0) return { host: first };
  switch (first) {
    case 'http':
      return {};
    case 'internal':
      return { internal: true, port };
    case 'tcp':
    case 'udp':
      return { protocol: first, port };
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
