import { type Message, msg } from '../../../../protocol/messages/message.ts';
import { isWithin, policyPathOf } from '../../../../protocol/route-policies.ts';
import { formatRoute } from '../../../../protocol/route-syntax.ts';
import type { RouteRecord } from '../../../../protocol/schemas/traffic/route.ts';
import { accessRules, type RoutePolicy } from '../../../../protocol/schemas/traffic/route-policy.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import { canonicalJson } from '../../../foundation/lib/core/canonical-json.ts';
import { readApp } from '../../../workloads/apps/core/apps.ts';
import { versionRecords } from '../../../workloads/apps/records.ts';
import { appKeyOf } from './route-table.ts';

/** A way to reach a container port that avoids the access policy of a route. */
export interface Bypass {
  /** The ids of the protected route, and of the route that gets around it. */
  readonly routeIds: readonly string[];
  readonly message: Message;
}

type Target = Pick<RouteRecord, 'stack' | 'app' | 'targetPort'>;

const policiesOf = (route: RouteRecord): readonly RoutePolicy[] => route.options?.policies ?? [];
const rulesOf = (policy: RoutePolicy) => accessRules.filter((rule) => Boolean(policy[rule]));

/** Returns the part of the app that a policy covers, as a path that the app sees. */
export function appPathOf(route: RouteRecord, policy: RoutePolicy = {}): string {
  const path = policyPathOf(policy) || policyPathOf(route);
  return route.options?.stripPrefix === true ? path.slice(policyPathOf(route).length) : path;
}

/** Internal routes are left out, because their clients can connect to the container anyway. */
function reaches(other: RouteRecord, { stack, app, targetPort }: Target): boolean {
  const { fallback } = other.options ?? {};
  const targets = [{ app: other.app, port: other.targetPort }, ...(fallback && 'app' in fallback ? [fallback] : [])];
  return (
    other.stack === stack &&
    other.protocol !== 'udp' &&
    other.internal !== true &&
    targets.some((target) => target.app === app && target.port === targetPort)
  );
}

function avoids(other: RouteRecord, route: RouteRecord, policy: RoutePolicy): boolean {
  const [guarded, reachable] = [appPathOf(route, policy), appPathOf(other)];
  if (!isWithin(guarded, reachable) && !isWithin(reachable, guarded)) return false;
  const shared = guarded.length > reachable.length ? guarded : reachable;
  const covering = policiesOf(other).filter((each) => isWithin(shared, appPathOf(other, each)));
  if (covering.some(({ redirect }) => redirect !== undefined)) return false;
  return !rulesOf(policy).every((rule) =>
    covering.some((each) => canonicalJson(each[rule]) === canonicalJson(policy[rule])),
  );
}

function* publishedWays(view: CatalogView, { stack, app, targetPort }: RouteRecord): Generator<Message> {
  for (const { version } of readApp(view, stack, app)?.deployments ?? []) {
    const { ports = [], networkMode } = view.get(versionRecords.key(stack, app, version))?.spec ?? {};
    if (networkMode === 'host') yield msg('policies.way-host-network');
    for (const { container, host, protocol = 'tcp', address = '' } of ports)
      if (container === targetPort && protocol === 'tcp' && !address.startsWith('127.'))
        yield msg('policies.way-published', { port: host === undefined ? String(container) : `${host}:${container}` });
  }
}

/** Checks whether a route's access policy guards a TCP port of an app. */
export const isProtectedPort = (routes: readonly RouteRecord[], target: Target): boolean =>
  routes.some((route) => policiesOf(route).some((policy) => rulesOf(policy).length > 0) && reaches(route, target));

/** Finds the routes and published ports that lead to a protected container port without its policy. `routes` are those of one stack. */
export function findBypasses(routes: readonly RouteRecord[], view: CatalogView): Bypass[] {
  return routes.flatMap((route) => {
    const restricting = route.internal === true ? [] : policiesOf(route).filter((policy) => rulesOf(policy).length > 0);
    if (restricting.length === 0) return [];
    const params = { route: formatRoute(route), app: appKeyOf(route), port: route.targetPort };
    const others = routes.filter(
      (other) =>
        other.id !== route.id && reaches(other, route) && restricting.some((policy) => avoids(other, route, policy)),
    );
    const [published] = publishedWays(view, route);
    return [
      ...others.map((other) => ({
        routeIds: [route.id, other.id],
        message: msg('policies.bypassed', { ...params, way: msg('policies.way-route', { route: formatRoute(other) }) }),
      })),
      ...(published
        ? [{ routeIds: [route.id], message: msg('policies.bypassed', { ...params, way: published }) }]
        : []),
    ];
  });
}
