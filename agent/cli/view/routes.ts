import { NO_TIMEOUT_MS } from '../../../protocol/limits.ts';
import type { Route, RouteEndpoint, RouteFallback, RouteOptions } from '../../../protocol/schemas/traffic/route.ts';
import type { RoutePolicy } from '../../../protocol/schemas/traffic/route-policy.ts';
import { localShareOf } from '../../../protocol/traffic/local-share.ts';
import { writePolicy } from '../../../protocol/traffic/policy-settings.ts';
import { ruleNamesOf } from '../../../protocol/traffic/route-policies.ts';
import { formatRoute } from '../../../protocol/traffic/route-syntax.ts';
import { writeBytes, writeDuration } from '../../../protocol/units.ts';
import { count, yesNo } from './format.ts';
import type { Paint } from './paint.ts';
import { type Column, fieldLines, tableLines } from './table.ts';

/** Formats a route's short form, with its marks. */
export const routeText = (route: Route): string =>
  `${formatRoute(route)}${route.internal === true ? ' (internal)' : ''}${route.default === true ? ' (default)' : ''}${route.role ? ` (${route.role})` : ''}`;

export const rate = (perSecond: number | undefined): string | undefined =>
  perSecond?.toFixed(perSecond < 1 && perSecond > 0 ? 2 : 1);
export const latency = (ms: number | undefined): string | undefined =>
  ms === undefined ? undefined : `${ms.toFixed(ms < 10 ? 1 : 0)}ms`;

function endpointsText({ endpoints }: Route): string {
  const open = endpoints.filter(({ breaker = 'closed' }) => breaker !== 'closed').length;
  return open === 0 ? `${endpoints.length}` : `${endpoints.length} (${open} open)`;
}

export const routeColumns: readonly Column<Route>[] = [
  { title: 'ID', cell: ({ id }) => id },
  { title: 'APP', cell: ({ stack, app }) => `${stack}/${app}` },
  { title: 'ROUTE', cell: routeText },
  { title: 'URL', cell: ({ urls }) => urls[0] },
  { title: 'STATE', cell: ({ state, problem }) => (problem ? 'degraded' : state), isState: true },
  {
    title: 'POLICIES',
    cell: ({ options, inheritedRules = [] }) =>
      [...new Set(inheritedRules.concat(options?.policies?.flatMap(ruleNamesOf) ?? []))].join(','),
  },
  { title: 'ENDPOINTS', cell: endpointsText },
  { title: 'REQ/S', cell: ({ stats }) => rate(stats?.requestsPerSecond), isNumber: true },
  { title: 'ERR/S', cell: ({ stats }) => rate(stats?.errorsPerSecond), isNumber: true },
  { title: 'P99', cell: ({ stats }) => latency(stats?.latencyMs?.p99), isNumber: true },
];

const endpointColumns: readonly Column<RouteEndpoint>[] = [
  { title: 'REPLICA', cell: ({ replica }) => replica, isNumber: true },
  { title: 'HOST', cell: ({ hostName }) => hostName },
  { title: 'ADDRESS', cell: ({ address }) => address },
  { title: 'VERSION', cell: ({ version, isCanary }) => `v${version}${isCanary ? ' (canary)' : ''}` },
  { title: 'WEIGHT', cell: ({ weight }) => weight, isNumber: true },
  { title: 'BREAKER', cell: ({ breaker }) => breaker, isState: true },
];

const zoneColumns = (endpoints: readonly RouteEndpoint[]): readonly Column<RouteEndpoint>[] =>
  endpoints.some(({ localWeight }) => localWeight !== undefined)
    ? [
        { title: 'ZONE', cell: ({ zone }) => zone },
        { title: 'FROM THIS HOST', cell: (endpoint) => localShareOf(endpoint, endpoints), isNumber: true },
      ]
    : [];

const fallbackText = (fallback: RouteFallback): string =>
  'app' in fallback ? `${fallback.app}:${fallback.port}` : `fixed response, status ${fallback.status}`;

function failuresText({ breakerStatuses = [], breakerTimeouts, breakerSlowMs }: RouteOptions): string {
  const slow = breakerSlowMs ? [`responses slower than ${writeDuration(breakerSlowMs)}`] : [];
  return ['failures to connect', ...(breakerTimeouts ? ['timeouts'] : []), ...breakerStatuses, ...slow].join(', ');
}

/** Formats each rule of a policy on its own line. */
function policyFields(policy: RoutePolicy) {
  const { path = '/', ...settings } = writePolicy(policy);
  const withDetail = (text: string | undefined, label: string, detail: unknown) =>
    text && (detail === undefined ? text : `${text}, ${label} ${[detail].flat().join(', ')}`);
  const headers = (kind: string, values: Readonly<Record<string, string>> = {}) =>
    Object.entries(values).map(([name, value]) => [`${kind} header`, value ? `${name}: ${value}` : `${name} removed`]);
  const page = policy.maintenance && (policy.maintenance.body === undefined ? 'default page' : 'own page');
  return [
    ['allow', settings.allow?.join(', ')],
    ['deny', settings.deny?.join(', ')],
    ['basic auth', settings.basicAuth?.map(({ name }) => name).join(', ')],
    ['forward auth', withDetail(settings.forwardAuth, 'copies', settings.forwardAuthHeaders)],
    ['team only', settings.teamOnly ? 'yes' : undefined],
    ['rate limit', withDetail(settings.rateLimit, 'burst', settings.rateBurst)],
    ...headers('request', settings.requestHeaders),
    ...headers('response', settings.responseHeaders),
    ['redirect to', withDetail(settings.redirectTo, 'status', settings.redirectStatus)],
    ['compress', settings.compress ? 'yes' : undefined],
    ['maintenance', withDetail(page, 'except for', settings.maintenanceAllow)],
  ].map(([rule, text]) => [`policy ${path}`, text && `${rule}: ${text}`] as const);
}

function optionFields(options: RouteOptions) {
  const { maxBodyBytes, breakerFailures, breakerErrorPercent, timeoutMs, fallback } = options;
  const idle = timeoutMs === NO_TIMEOUT_MS ? 'none' : writeDuration(timeoutMs);
  const breaker = `opens for ${writeDuration(options.breakerOpenMs)} after ${count(breakerFailures, 'consecutive failure')}`;
  return [
    ['max body', maxBodyBytes === 0 ? 'no limit' : writeBytes(maxBodyBytes)],
    ['timeouts', `connect ${writeDuration(options.connectTimeoutMs)}, idle ${idle}`],
    ['sticky', yesNo(options.sticky)],
    ['strip prefix', yesNo(options.stripPrefix)],
    [
      'redirect to HTTPS',
      options.autoRedirectHttps ? 'once the name has a trusted certificate' : yesNo(options.redirectHttps),
    ],
    ['access log', options.accessLog ?? 'on'],
    ['breaker', breakerFailures === 0 ? 'off' : breaker],
    ['breaker counts', breakerFailures === 0 ? undefined : failuresText(options)],
    ['breaker error rate', breakerErrorPercent ? `opens at ${breakerErrorPercent}%` : undefined],
    ['fallback', fallback && fallbackText(fallback)],
    ...(options.policies ?? []).flatMap(policyFields),
  ] as const;
}

function inheritedLabelOf({ previewOf, isOfFork }: Route): string {
  if (previewOf) return `policies of ${previewOf}`;
  return isOfFork ? 'limits of the fork' : 'rules of the named routes';
}

/** Formats a route with its options, its traffic and its endpoints. */
export function routeLines(route: Route, paint: Paint): string[] {
  const { stats, options, endpoints } = route;
  const times = stats?.latencyMs;
  const fields = [
    ['id', route.id],
    ['app', `${route.stack}/${route.app}`],
    ['route', routeText(route)],
    ['state', route.state],
    ['conflict', route.detail],
    ['degraded', route.problem?.detail],
    ['skipped', route.endpointWarning?.detail],
    ['certificate', route.certificateWarning?.detail],
    ...route.urls.map((url) => ['url', url] as const),
    ...(options === undefined ? [] : optionFields(options)),
    [inheritedLabelOf(route), route.inheritedRules?.join(', ')],
    ['PROXY protocol', route.protocol === 'tls' ? yesNo(route.proxyProtocol === true) : undefined],
    ['warning', route.publicPortWarning?.detail],
    ...(route.warnings ?? []).map(({ detail }) => ['warning', detail] as const),
    ['traffic', stats && `${rate(stats.requestsPerSecond)} requests/s, ${rate(stats.errorsPerSecond)} errors/s`],
    ['latency', times && `mean ${latency(times.mean)}, p50 ${latency(times.p50)}, p99 ${latency(times.p99)}`],
    ['no response from', stats?.missing.join(', ')],
  ] as const;
  const table =
    endpoints.length === 0
      ? [route.role ? `no replica has the role ${route.role}` : 'no ready replicas']
      : tableLines([...endpointColumns, ...zoneColumns(endpoints)], endpoints, paint);
  return [...fieldLines(fields, paint), '', ...table];
}
