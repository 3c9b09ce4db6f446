import { accessRules, hasAccessRule, type RoutePolicy } from '../../schemas/traffic/route-policy.ts';
import { isWithin } from '../../traffic/route-policies.ts';
import { compact } from './compact.ts';
import { redirectTargetOf } from './traefik-redirect.ts';
import type { Router } from './traefik-routers.ts';
import type { Match } from './traefik-rule.ts';

/** What Traefik does with the requests for one host name and path prefix. */
export interface Target {
  readonly host: string;
  readonly path: string;
  readonly routers: readonly Router[];
  readonly policy: RoutePolicy;
  readonly isRedirected: boolean;
  readonly maxBodyBytes: number | undefined;
  /** The middleware that cannot be applied. The host name then gets no route. */
  readonly guards: readonly string[];
}

/** Groups the matches of routers by their address. */
export function targetsOf(routers: readonly Router[]): Target[] {
  const entries = routers.flatMap((router) => (router.matches ?? []).map((match) => ({ router, match })));
  const groups = Map.groupBy(entries, ({ match }) => `${match.host} ${match.path ?? ''}`);
  const targets = [...groups.values()].map((group) => {
    const routersOfAddress = group.map(({ router }) => router);
    return targetOf(group[0]?.match ?? {}, routersOfAddress);
  });
  return targets.map((target) => withWiderGuards(target, targets));
}

/** Checks whether a policy keeps some requests from the app. */
export const isRestrictive = (policy: RoutePolicy): boolean =>
  hasAccessRule(policy) || (policy.rateLimit ?? policy.redirect) !== undefined;

/** Combines two policies that must both apply. Returns undefined if they differ in a rule that a policy can have only once. */
function combine(left: RoutePolicy, right: RoutePolicy): RoutePolicy | undefined {
  const rules = [...accessRules, 'rateLimit', 'redirect'] as const;
  if (rules.some((rule) => left[rule] && right[rule] && JSON.stringify(left[rule]) !== JSON.stringify(right[rule])))
    return undefined;
  return compact({
    ...left,
    ...right,
    requestHeaders: { ...left.requestHeaders, ...right.requestHeaders },
    responseHeaders: { ...left.responseHeaders, ...right.responseHeaders },
  });
}

/** Traefik needs one router for HTTP and one for HTTPS, where Shoal has one route. It gets the middleware of both. */
function targetOf({ host = '', path = '' }: Match, routers: readonly Router[]): Target {
  let policy: RoutePolicy = {};
  let isRedirected = routers.some(({ hasTls }) => hasTls);
  const limits: number[] = [];
  const guards: string[] = [];
  for (const { name, effect } of routers.flatMap(({ middleware }) => middleware)) {
    const { redirect, allowedHosts = [host], maxBodyBytes } = effect ?? {};
    const to = redirect === undefined ? 'none' : redirectTargetOf(redirect.regex, redirect.replacement, host);
    const isToHttps = to === `https://${host}`;
    const isAway = to !== undefined && to !== 'none' && !isToHttps;
    const rules: RoutePolicy = isAway
      ? { redirect: { to, status: redirect?.isPermanent ? 308 : 307 } }
      : (effect?.policy ?? {});
    const combined = combine(policy, rules);
    if (!effect || !combined || to === undefined || (isAway && path !== '') || !allowedHosts.includes(host))
      guards.push(name);
    policy = combined ?? policy;
    isRedirected ||= isToHttps || effect?.isRedirected === true;
    if (maxBodyBytes !== undefined) limits.push(maxBodyBytes);
  }
  const maxBodyBytes = limits.length === 0 ? undefined : limits.reduce((a, b) => Math.min(a, b));
  return { host, path, routers, policy, isRedirected, maxBodyBytes, guards };
}

/** Returns the targets whose path is a prefix of this one's, the nearest first. */
export const widerThan = <T extends Target>(target: T, all: readonly T[]): T[] =>
  all
    .filter((other) => other.host === target.host && other.path !== target.path && isWithin(target.path, other.path))
    .sort((a, b) => b.path.length - a.path.length);

/** Checks whether a router passes the requests to the app that `other` would otherwise get. */
function overrides(router: Router, other: Router): boolean {
  const isOnlyRedirect = !router.hasTls && router.middleware.some(({ effect }) => effect?.isRedirected);
  const isOnSameEntryPoints =
    router.entryPoints.length === 0 ||
    (other.entryPoints.length > 0 && other.entryPoints.every((name) => router.entryPoints.includes(name)));
  return (
    router.priority > other.priority &&
    isOnSameEntryPoints &&
    !isOnlyRedirect &&
    (!other.hasTls || router.hasTls === true)
  );
}

/** In Shoal the longest prefix always wins. If Traefik lets a wider, protected router win instead, its middleware must apply. */
function withWiderGuards(target: Target, all: readonly Target[]): Target {
  const winners = widerThan(target, all)
    .flatMap(({ routers }) => routers)
    .filter((other) => other.middleware.some(({ effect }) => hasAccessRule(effect?.policy ?? {})))
    .filter((other) => !target.routers.some((router) => overrides(router, other)));
  if (winners.length === 0) return target;
  const { policy, guards } = targetOf(target, [...winners, ...target.routers]);
  return { ...target, policy, guards };
}
