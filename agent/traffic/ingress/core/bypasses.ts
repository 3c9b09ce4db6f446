import { overlaps } from '../../../../protocol/foundation/ipv4.ts';
import { type Message, msg } from '../../../../protocol/messages/message.ts';
import { DEFAULT_NETWORK_RANGE } from '../../../../protocol/schemas/traffic/network.ts';
import type { RouteRecord } from '../../../../protocol/schemas/traffic/route.ts';
import { accessRules, type RoutePolicy } from '../../../../protocol/schemas/traffic/route-policy.ts';
import {
  isWithin,
  keepsOwnRule,
  OWN_RULES_LABEL,
  type OwnRuleKind,
  policyPathOf,
} from '../../../../protocol/traffic/route-policies.ts';
import { formatRoute } from '../../../../protocol/traffic/route-syntax.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import { networkSettingsRecord } from '../../../foundation/hosts/records.ts';
import { canonicalJson } from '../../../foundation/lib/core/canonical-json.ts';
import { readApp } from '../../../workloads/apps/core/apps.ts';
import { versionRecords } from '../../../workloads/apps/records.ts';
import { networkRecords } from '../../network/records.ts';
import { ingressSettingsRecord } from '../records.ts';
import { appKeyOf } from './route-table.ts';

/** A way to reach a container port that avoids the access policy of a route. */
export interface Bypass {
  /** The ids of the protected route, and of the route that gets around it. */
  readonly routeIds: readonly string[];
  readonly message: Message;
}

/** No load balancer needs a shorter prefix. That of the private IPv6 addresses has this length. */
const TRUSTED_PREFIX_MIN = 7;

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
  const guarded = appPathOf(route, policy);
  const reachable = appPathOf(other);
  if (!isWithin(guarded, reachable) && !isWithin(reachable, guarded)) return false;
  const shared = guarded.length > reachable.length ? guarded : reachable;
  const covering = policiesOf(other).filter((each) => isWithin(shared, appPathOf(other, each)));
  if (covering.some(({ redirect }) => redirect !== undefined)) return false;
  return !rulesOf(policy).every((rule) =>
    covering.some((each) => canonicalJson(each[rule]) === canonicalJson(policy[rule])),
  );
}

const specsOf = (view: CatalogView, { stack, app }: RouteRecord) =>
  (readApp(view, stack, app)?.deployments ?? []).flatMap(
    ({ version }) => view.get(versionRecords.key(stack, app, version))?.spec ?? [],
  );

function* publishedWays(view: CatalogView, route: RouteRecord): Generator<Message> {
  for (const { ports = [], networkMode, networks = [] } of specsOf(view, route)) {
    if (networkMode === 'host') yield msg('policies.way-host-network');
    for (const { name } of networks)
      if (view.get(networkRecords.key(name))?.macvlan) yield msg('policies.way-macvlan', { name });
    for (const { container, host, protocol = 'tcp', address = '' } of ports)
      if (container === route.targetPort && protocol === 'tcp' && !address.startsWith('127.'))
        yield msg('policies.way-published', { port: host === undefined ? String(container) : `${host}:${container}` });
  }
}

/** Checks whether a route's access policy guards a TCP port of an app. */
export const isProtectedPort = (routes: readonly RouteRecord[], target: Target): boolean =>
  routes.some((route) => policiesOf(route).some((policy) => rulesOf(policy).length > 0) && reaches(route, target));

/** Warns of the trusted proxies that let others claim any address. A container reaches other hosts from its host's address. */
export function trustWarnings(view: CatalogView, hostAddresses: readonly string[] = []): Message[] {
  const own = [view.get(networkSettingsRecord.key())?.range ?? DEFAULT_NETWORK_RANGE, ...hostAddresses];
  return (view.get(ingressSettingsRecord.key())?.trustedProxies ?? []).flatMap((range) => {
    if (Number(range.split('/')[1]) < TRUSTED_PREFIX_MIN) return msg('policies.trusts-everyone', { range });
    const isOwn = own.some((each) => !`${each}${range}`.includes(':') && overlaps(range, each));
    return isOwn ? msg('policies.trusts-containers', { range }) : [];
  });
}

/** Finds the app's own rules that a route gets around, and the settings that weaken its address lists. */
function* weakenedRules(view: CatalogView, route: RouteRecord): Generator<Message> {
  const kinds = specsOf(view, route).flatMap(({ labels }) => labels?.[OWN_RULES_LABEL]?.split(',') ?? []);
  const isLost = (kind: OwnRuleKind) => kinds.includes(kind) && !keepsOwnRule(kind, route);
  if (isLost('address')) yield msg('policies.own-address-rule', { route: formatRoute(route), app: appKeyOf(route) });
  if (isLost('proxy')) yield msg('policies.own-proxy-rule', { route: formatRoute(route), app: appKeyOf(route) });
  const isForwarded = route.protocol === 'tcp' || route.protocol === 'udp';
  if (isForwarded && specsOf(view, route).some(({ networkMode }) => networkMode === 'host'))
    yield msg('policies.client-hidden', { route: formatRoute(route), app: appKeyOf(route) });
  if (policiesOf(route).some(({ allow, deny }) => allow ?? deny)) yield* trustWarnings(view).slice(0, 1);
}

/** Finds the ways around the access rules of one stack's routes and apps. */
export const findBypasses = (routes: readonly RouteRecord[], view: CatalogView): Bypass[] => [
  ...findOtherWays(routes, view),
  ...routes.flatMap((route) => [...weakenedRules(view, route)].map((message) => ({ routeIds: [route.id], message }))),
];

/** Finds the routes and published ports that lead to a protected container port without its policy. */
function findOtherWays(routes: readonly RouteRecord[], view: CatalogView): Bypass[] {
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
