import { type Message, msg } from '../../../../protocol/messages/message.ts';
import type { RouteRecord } from '../../../../protocol/schemas/traffic/route.ts';
import {
  type BasicAuthUser,
  policyLimits,
  type RoutePolicy,
} from '../../../../protocol/schemas/traffic/route-policy.ts';
import { isAddressRange } from '../../../../protocol/traffic/address-range.ts';
import {
  BCRYPT_COST_MAX,
  FRAMING_HEADER,
  isUsableHash,
  isWithin,
  policyPathOf,
} from '../../../../protocol/traffic/route-policies.ts';
import { isDnsName, isPathPrefix } from '../../../../protocol/traffic/route-syntax.ts';
import { ownerOf } from '../../../foundation/access/core/access.ts';
import { HIDDEN } from '../../../foundation/access/core/hide-config.ts';
import { type CatalogView, type Refused, refuseField } from '../../../foundation/catalog/core/verdict.ts';
import { readApp } from '../../../workloads/apps/core/apps.ts';

/** A field of a policy, and what is wrong with it. */
type Fault = readonly [field: string, message: Message];

/** Checks whether apps of these stacks may authenticate each other's requests. */
const isSameTeam = (view: Pick<CatalogView, 'get'>, a: string, b: string): boolean =>
  a === b || ownerOf(view, 'stack', a) === ownerOf(view, 'stack', b);

function* userFaults(users: readonly BasicAuthUser[]): Generator<Fault> {
  for (const [index, { name, password, passwordHash }] of users.entries()) {
    const field = `basicAuth/${index}`;
    if (users.findIndex((other) => other.name === name) < index) yield [field, msg('policies.user-repeated', { name })];
    // The member that takes a request replaces a password with its hash.
    if (password !== undefined || passwordHash === undefined)
      yield [field, msg('policies.password-required', { name })];
    else if (!isUsableHash(passwordHash)) yield [field, msg('policies.hash-invalid', { name, cost: BCRYPT_COST_MAX })];
  }
}

function* redirectFaults({ host }: RouteRecord, scope: string, to: string): Generator<Fault> {
  const [, scheme, name, port, path = ''] =
    /^(?:(https?:\/\/)?([^/:?#]+)(:\d{1,5})?)?(\/(?!\/)[^#\\]*)?$/i.exec(to) ?? [];
  const isHost = name !== undefined && (isDnsName(name.toLowerCase()) || isAddressRange(name));
  if (name === undefined ? path === '' : !isHost) yield ['redirect/to', msg('policies.redirect-invalid', { to })];
  const isSameSite = name === undefined || (name.toLowerCase() === host && port === undefined);
  if (isSameSite && isWithin(policyPathOf({ path: path.replace(/\?.*/, '') }), scope))
    yield [
      'redirect/to',
      scheme === 'https://' ? msg('policies.redirect-https', { to }) : msg('policies.redirect-loop', { to }),
    ];
}

function* faultsOf(policy: RoutePolicy, route: RouteRecord, view: CatalogView): Generator<Fault> {
  const { allow, deny, maintenance, forwardAuth, requestHeaders = {}, responseHeaders = {} } = policy;
  const path = policyPathOf(policy);
  const routePath = policyPathOf(route);
  if (!isPathPrefix(path)) yield ['path', msg('ingress.path-invalid', { path })];
  if (path !== '' && !isWithin(path, routePath))
    yield ['path', msg('policies.path-outside', { path, prefix: routePath })];
  for (const [field, list = []] of Object.entries({ allow, deny, 'maintenance/allow': maintenance?.allow }))
    for (const text of list) if (!isAddressRange(text)) yield [field, msg('policies.range-invalid', { text })];
  yield* userFaults(policy.basicAuth ?? []);
  const copied = Object.fromEntries(forwardAuth?.copyHeaders?.map((name) => [name, '']) ?? []);
  for (const [field, headers] of Object.entries({ requestHeaders, responseHeaders, 'forwardAuth/copyHeaders': copied }))
    for (const [name, value] of Object.entries(headers)) {
      if (FRAMING_HEADER.test(name)) yield [field, msg('policies.header-reserved', { name })];
      if (value === HIDDEN) yield [field, msg('policies.header-hidden', { name })];
    }
  if (policy.redirect !== undefined) yield* redirectFaults(route, path || routePath, policy.redirect.to);
  if (policy.teamOnly === true && route.host === undefined) yield ['teamOnly', msg('policies.team-needs-name')];
  if (forwardAuth === undefined) return;
  const { stack = route.stack, app } = forwardAuth;
  // One message for both, so that it does not reveal another team's apps.
  const isOwn = stack === route.stack && app === route.app;
  if (!isOwn && (!isSameTeam(view, stack, route.stack) || readApp(view, stack, app) === undefined))
    yield ['forwardAuth', msg('policies.auth-app-not-found', { stack, app })];
}

/** Checks the policies that a request has given a route. `requested` is in the order of the request, which the errors refer to. */
export function validatePolicies(
  route: RouteRecord,
  requested: readonly RoutePolicy[],
  view: CatalogView,
): Refused | undefined {
  const policies = route.options?.policies ?? [];
  const refuse = (pointer: string, message: Message) =>
    refuseField('invalid-request', `/options/policies${pointer}`, message);
  if (JSON.stringify(policies).length > policyLimits.sizeBytes)
    return refuse('', msg('policies.too-large', { limitKib: policyLimits.sizeBytes / 1_024 }));
  for (const [index, path] of requested.map(policyPathOf).entries()) {
    const [policy = {}, repeated] = policies.filter((each) => policyPathOf(each) === path);
    if (repeated !== undefined) return refuse(`/${index}/path`, msg('policies.path-repeated', { path: path || '/' }));
    for (const [field, message] of faultsOf(policy, route, view)) return refuse(`/${index}/${field}`, message);
  }
  return undefined;
}
