// Closes the ways around a protected route, on a user's request.
//
// - Another HTTP route to the same port gets the route's access rules, and keeps its URL.
// - A route that falls back to that port loses its fallback.
// - A TCP or TLS route cannot have rules, so it is deleted. So is a published port, which takes a deploy.

import { withoutUndefined } from '../../../../protocol/foundation/setting-reader.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import type { RouteRecord } from '../../../../protocol/schemas/traffic/route.ts';
import { policyLimits } from '../../../../protocol/schemas/traffic/route-policy.ts';
import { formatRoute } from '../../../../protocol/traffic/route-syntax.ts';
import { type CatalogView, type Refused, refuse, type Write } from '../../../foundation/catalog/core/verdict.ts';
import { readApp } from '../../../workloads/apps/core/apps.ts';
import { readVersion } from '../../../workloads/apps/core/versions.ts';
import { routeRecords } from '../records.ts';
import { addRules, CLOSED, movedRules, policiesOf, withPolicies } from './access-rules.ts';
import { isOpenTo, restrictionsOf, routesAround } from './bypasses.ts';
import { liveRoutes } from './live-routes.ts';
import { validatePolicies } from './policy-validation.ts';

/** Returns what becomes of a route that gets around `route`, or undefined if it must go. */
function closed(other: RouteRecord, route: RouteRecord): RouteRecord | undefined {
  if (other.options === undefined) return undefined;
  if (other.app !== route.app || other.targetPort !== route.targetPort) {
    const { fallback: _, ...options } = other.options;
    return { ...other, options };
  }
  // Team sign-in needs a name, so a route without one refuses those paths.
  const rules = movedRules(route, other).map(({ teamOnly, ...rest }) =>
    teamOnly ? { ...rest, ...(other.host === undefined ? CLOSED[0] : { teamOnly }) } : rest,
  );
  return withPolicies(other, addRules(policiesOf(other), rules));
}

/** Returns the writes that close the other routes to the container port of a protected route. */
export function closeRoutesAround(
  route: RouteRecord,
  view: CatalogView,
): { readonly ok: true; readonly writes: readonly Write[] } | Refused {
  if (restrictionsOf(route).length === 0)
    return refuse('conflict', msg('policies.nothing-to-close', { route: formatRoute(route) }));
  const routes = [...liveRoutes(view, route.stack).filter(({ id }) => id !== route.id), route];
  const writes: Write[] = [];
  for (const other of routesAround(route, routes)) {
    const value = closed(other, route);
    if (value && policiesOf(value).length > policyLimits.policiesPerRoute)
      return refuse('conflict', msg('policies.cannot-close', { route: formatRoute(other) }));
    const invalid = value && validatePolicies(value, policiesOf(value), view);
    if (invalid) return invalid;
    writes.push({ key: routeRecords.key(other.stack, other.app, other.id), value });
  }
  return { ok: true, writes };
}

/** Returns the deploys that stop publishing the container port of a route. They keep the images that run. */
export function closePortsAround(
  { stack, app, targetPort }: RouteRecord,
  view: CatalogView,
): CommandOf<'app.deploy'>[] {
  const record = readApp(view, stack, app);
  return (record?.deployments ?? []).flatMap(({ cluster, version: number }) => {
    const version = record && readVersion(view, record, number);
    if (!version?.spec.ports?.some((port) => isOpenTo(targetPort, port))) return [];
    const { spec, resolvedImage, platforms, extraImages, extraPlatforms } = version;
    const ports = version.spec.ports.filter((port) => !isOpenTo(targetPort, port));
    const images = withoutUndefined({ resolvedImage, platforms, extraImages, extraPlatforms });
    return { kind: 'app.deploy', stack, app, cluster, spec: { ...spec, ports }, ifRunning: 'refuse', ...images };
  });
}
