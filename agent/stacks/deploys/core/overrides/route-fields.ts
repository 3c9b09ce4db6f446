import {
  type RouteRecord,
  type RouteRequest,
  routeOptionResets,
} from '../../../../../protocol/schemas/traffic/route.ts';
import type { BasicAuthUser, RoutePolicy } from '../../../../../protocol/schemas/traffic/route-policy.ts';
import { policyPathOf } from '../../../../../protocol/traffic/route-policies.ts';
import { routeAddressKeyOf } from '../../../../../protocol/traffic/route-syntax.ts';
import { normalizeAddress } from '../../../../traffic/ingress/core/route-validation.ts';
import { type Fields, fieldsOf, filterFields, parseValue } from './fields.ts';

/** Matches `policy.teamOnly` and `policy[/admin].allow.10.0.0.1`. */
const POLICY_KEY = /^policy(?:\[([^\]]*)\])?\.(\w+)(?:\.(.+))?$/;

/** The values of a route that sets nothing. */
export const ROUTE_DEFAULTS = fieldsOf({
  ...routeOptionResets,
  default: false,
  proxyProtocol: false,
  role: null,
  redirectHttps: 'auto',
});

/** Identifies a route among the fields of its app, as `routeIdOf` does in the catalog. */
export const routeKeyOf = (route: RouteRequest): string => `routes.${routeAddressKeyOf(normalizeAddress(route))}`;

export const isRouteKey = (key = ''): boolean => key.startsWith('routes.');
export const isPolicyKey = (key: string): boolean => key.startsWith('policy');

function policyFields(policy: RoutePolicy): Fields {
  const {
    path: _,
    allow = [],
    deny = [],
    basicAuth = [],
    requestHeaders = {},
    responseHeaders = {},
    ...rules
  } = policy;
  const headers = Object.entries({ requestHeaders, responseHeaders }).flatMap(([rule, all]) =>
    Object.entries(all).map((header) => [`${rule}.${header[0].toLowerCase()}`, header]),
  );
  const entries = [
    ...allow.map((range) => [`allow.${range}`, range]),
    ...deny.map((range) => [`deny.${range}`, range]),
    ...basicAuth.map((user) => [`basicAuth.${user.name}`, user]),
    ...headers,
    ...Object.entries(rules).filter(([, value]) => value),
  ];
  return fieldsOf(Object.fromEntries(entries), policyPathOf(policy) ? `policy[${policyPathOf(policy)}].` : 'policy.');
}

/** Returns all that a request says about a route, also where that is the default. */
export function routeFields({
  targetPort,
  default: isDefault,
  proxyProtocol,
  role,
  options = {},
}: RouteRequest): Fields {
  const { policies = [], autoRedirectHttps: isAuto, redirectHttps = isAuto, ...rest } = options;
  const settings = { targetPort, default: isDefault, proxyProtocol, role, ...rest };
  return Object.assign(
    fieldsOf({ ...settings, redirectHttps: isAuto ? 'auto' : redirectHttps }),
    ...policies.map(policyFields),
  );
}

/** Returns the settings of a stored route that differ from the defaults, or that its source names. */
export function liveRouteFields(route: RouteRecord, declared: Fields = {}): Fields {
  const all = { ...ROUTE_DEFAULTS, ...routeFields(route) };
  return filterFields(all, (key, value) => key in declared || value !== ROUTE_DEFAULTS[key]);
}

/** Checks for a user whom the source lists without a password, so that it can be set by hand. */
export const isUserWithoutPassword = (key: string, value: Fields[string] | undefined): boolean =>
  POLICY_KEY.exec(key)?.[2] === 'basicAuth' &&
  value !== undefined &&
  !(parseValue(value) as BasicAuthUser).passwordHash;

/** Returns the policies among the fields of a route. */
export function policiesOf(fields: Fields): RoutePolicy[] {
  const entries = Object.entries(filterFields(fields, isPolicyKey)).map(([key, value]) => {
    const [, path = '', rule = '', entry] = POLICY_KEY.exec(key) ?? [];
    return { path, rule, entry, value: parseValue(value) };
  });
  return [...Map.groupBy(entries, ({ path }) => path)].map(([path, ofPath]) => {
    const rules = [...Map.groupBy(ofPath, ({ rule }) => rule)].map(([rule, ofRule]) => {
      const values = ofRule.map(({ value }) => value);
      if (rule.endsWith('Headers')) return [rule, Object.fromEntries(values as [string, string][])];
      return [rule, ofRule[0]?.entry === undefined ? values[0] : values];
    });
    return { ...(path && { path }), ...Object.fromEntries(rules) };
  });
}
