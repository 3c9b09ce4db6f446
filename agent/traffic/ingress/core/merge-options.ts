import {
  defaultRouteOptions,
  type RouteOptions,
  type RouteRequest,
} from '../../../../protocol/schemas/traffic/route.ts';
import type { RoutePolicy } from '../../../../protocol/schemas/traffic/route-policy.ts';
import { policyPathOf } from '../../../../protocol/traffic/route-policies.ts';
import { compareText } from '../../../foundation/lib/core/order.ts';

/** Gives each user without a password the hash that they already have, preferably in the policy with the same path. */
function withKeptPasswords(policy: RoutePolicy, before: readonly RoutePolicy[]): RoutePolicy {
  const known = [...before.filter((old) => policyPathOf(old) === policyPathOf(policy)), ...before].flatMap(
    ({ basicAuth = [] }) => basicAuth,
  );
  const basicAuth = policy.basicAuth?.map((user) =>
    (user.passwordHash ?? user.password) === undefined ? (known.find(({ name }) => name === user.name) ?? user) : user,
  );
  return basicAuth === undefined ? policy : { ...policy, basicAuth };
}

/** Returns the policies in the order in which they apply, the widest first. */
function normalizePolicies(policies: readonly RoutePolicy[], before: readonly RoutePolicy[]): RoutePolicy[] {
  return policies
    .map((policy): RoutePolicy => {
      const { path: _, ...rules } = withKeptPasswords(policy, before);
      return policyPathOf(policy) === '' ? rules : { path: policyPathOf(policy), ...rules };
    })
    .sort((a, b) => compareText(policyPathOf(a), policyPathOf(b)));
}

/** Applies a request's options to those of the stored route. Optional fields that are turned off are left out. */
export function mergeOptions(
  before: RouteOptions | undefined,
  change: NonNullable<RouteRequest['options']>,
): RouteOptions {
  const merged = { ...defaultRouteOptions, ...before, ...change };
  const { fallback, policies = [], autoRedirectHttps: _, accessLog = 'on', ...rest } = merged;
  const { breakerSlowMs, breakerErrorPercent, ...plain } = rest;
  const isAuto =
    change.autoRedirectHttps ??
    (change.redirectHttps === undefined && (before === undefined || before.autoRedirectHttps));
  return {
    ...plain,
    ...(fallback ? { fallback } : {}),
    ...(isAuto ? { autoRedirectHttps: true, redirectHttps: false } : {}),
    ...(breakerSlowMs ? { breakerSlowMs } : {}),
    ...(breakerErrorPercent ? { breakerErrorPercent } : {}),
    ...(accessLog === 'on' ? {} : { accessLog }),
    ...(policies.length > 0 ? { policies: normalizePolicies(policies, before?.policies ?? []) } : {}),
  };
}
