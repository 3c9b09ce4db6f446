import { msg } from '../../../../protocol/messages/message.ts';
import type { StackApp, StackNotice } from '../../../../protocol/schemas/stacks/stack-document.ts';
import type { RouteRecord } from '../../../../protocol/schemas/traffic/route.ts';
import type { RoutePolicy } from '../../../../protocol/schemas/traffic/route-policy.ts';
import { OWN_RULES_LABEL, ruleNamesOf } from '../../../../protocol/traffic/route-policies.ts';
import { formatRoute } from '../../../../protocol/traffic/route-syntax.ts';
import { nameRulesOf, withNameRules } from '../../../traffic/ingress/core/automatic-names.ts';
import { isRedirectOnly } from '../../../traffic/ingress/core/inherited-policies.ts';
import { normalizeAddress } from '../../../traffic/ingress/core/route-validation.ts';
import { notice } from './draft.ts';
import { isForkHost, isPreviewHost, siteLabelOf } from './preview-names.ts';

type Route = NonNullable<StackApp['routes']>[number];
interface Entry {
  readonly app: string;
  readonly route: Route;
}

/** The preview or fork that gets the routes. */
interface Target {
  readonly stack: string;
  readonly domain: string;
  readonly isFork?: boolean;
}

/** SSH, SMTP, DNS, TLS, and the usual databases and brokers. */
const NON_HTTP_PORTS = [22, 25, 53, 443, 1025, 1433, 1883, 3306, 4222, 5432, 5672, 6379, 9092, 11211, 27017];
const MAIN_APPS = ['web', 'www', 'frontend', 'app'];

const isHttp = ({ protocol = 'http' }: Pick<Route, 'protocol'>): boolean => protocol === 'http';
const isSite = (route: Route): boolean => isHttp(route) && !route.internal && !isRedirectOnly(route.options?.policies);
/** Routes that share a name in production share one in the preview. */
const siteOf = ({ app, route }: Entry): string => normalizeAddress(route).host ?? `${app}:${route.targetPort}`;

/** Copies a parent's route without its policies, which the ingress applies as they are at each moment. */
function copyOf(record: RouteRecord): Route {
  if (record.options === undefined) return normalizeAddress(record);
  const { stripPrefix, sticky, timeoutMs, maxBodyBytes } = record.options;
  return {
    ...normalizeAddress(record),
    ...(record.role && { role: record.role }),
    options: { stripPrefix, sticky, timeoutMs, maxBodyBytes },
  };
}

/** Returns the route that stands in for a published port. Any port but 80 becomes public only if the preview would have no URL. */
function portEntryOf({ name: app, spec, ports = [] }: StackApp, routed: readonly Entry[]): Entry[] {
  // Unlike the port, a route would hide the addresses that the app checks.
  if (spec.labels?.[OWN_RULES_LABEL]?.includes('address')) return [];
  const usable = ports.filter(({ protocol, target }) => protocol === 'tcp' && !NON_HTTP_PORTS.includes(target));
  const port = usable.find(({ published }) => published === 80) ?? (routed.length === 0 ? usable[0] : undefined);
  if (port === undefined || routed.some((entry) => entry.app === app)) return [];
  return [{ app, route: { targetPort: port.target, ...(port.at && { at: port.at }) } }];
}

/** Every route of a preview has a name, so one that has an automatic name in production takes the rules of the others now. */
const withRulesOfNames = (entries: readonly Entry[]): Entry[] =>
  entries.map(({ app, route }) => {
    const ofApp = entries.flatMap((each) => (each.app === app ? each.route : []));
    return { app, route: withNameRules(route, nameRulesOf(route, ofApp)) };
  });

/** Gives each site its host name. The most likely front page gets the preview's own name, unless the file has chosen. */
function hostsOf(entries: readonly Entry[], { stack, domain, isFork }: Target): ReadonlyMap<string, string> {
  const chosen = entries.map(siteOf).filter((site) => (isFork ? isForkHost : isPreviewHost)(stack, domain, site));
  const hosts = new Map(chosen.map((site) => [site, site]));
  const taken = new Set(chosen);
  if (isFork) taken.add(`${stack}.${domain}`);
  const rankOf = ({ app, route }: Entry) =>
    (normalizeAddress(route).path ? 1_000 : 0) +
    (MAIN_APPS.includes(app) ? 0 : 200) +
    (route.host?.split('.').length ?? 128);
  for (const entry of entries.toSorted((a, b) => rankOf(a) - rankOf(b))) {
    if (hosts.has(siteOf(entry))) continue;
    let host = `${stack}.${domain}`;
    for (let count = 1; taken.has(host); count++) host = `${siteLabelOf(stack, entry.app, count)}.${domain}`;
    hosts.set(siteOf(entry), host);
    taken.add(host);
  }
  return hosts;
}

/** Leaves out what only the parent's route can supply: an authentication app of another stack, and stored passwords. */
function ownRulesOf({ forwardAuth, basicAuth = [], ...rules }: RoutePolicy, stack: string): RoutePolicy[] {
  const users = basicAuth.filter(({ password, passwordHash }) => password ?? passwordHash);
  const policy = {
    ...rules,
    ...(forwardAuth && (forwardAuth.stack ?? stack) === stack && { forwardAuth }),
    ...(users.length > 0 && { basicAuth: users }),
  };
  return ruleNamesOf(policy).length > 0 ? [policy] : [];
}

function confined({ default: _, ...route }: Route, stack: string): Route {
  const policies = route.options?.policies?.flatMap((policy) => ownRulesOf(policy, stack));
  return policies === undefined ? route : { ...route, options: { ...route.options, policies } };
}

/**
 * Returns the routes of each app of a preview or a fork: only HTTP, and only under its own names.
 *
 * @param added the parent's routes that its files do not declare
 */
export function previewRoutes(
  apps: readonly StackApp[],
  added: readonly RouteRecord[],
  target: Target,
): { routesOf(app: string): Route[]; notices: StackNotice[] } {
  const { stack, isFork } = target;
  const inFile = apps.flatMap(({ name: app, routes = [] }) => routes.map((route) => ({ app, route })));
  const copied = added
    .filter((route) => isSite(route) && apps.some(({ name }) => name === route.app))
    .map((route) => ({ app: route.app, route: copyOf(route) }));
  const addressOf = (entry: Entry) => `${siteOf(entry)}${normalizeAddress(entry.route).path ?? ''}`;
  const declared = inFile.filter(({ route }) => isSite(route));
  const addresses = new Set(declared.map(addressOf));
  const routed = [...declared, ...copied.filter((entry) => !addresses.has(addressOf(entry)))];
  const sites = withRulesOfNames([...routed, ...apps.flatMap((app) => portEntryOf(app, routed))]);
  const hosts = hostsOf(sites, target);
  const entries = [
    ...sites.map((entry) => ({ ...entry, route: { ...entry.route, host: hosts.get(siteOf(entry)) ?? '' } })),
    ...inFile.filter(({ route }) => route.internal),
  ];
  return {
    routesOf: (appName) => entries.flatMap(({ app, route }) => (app === appName ? confined(route, stack) : [])),
    notices: [
      ...inFile
        .filter(({ route }) => !route.internal && !isSite(route))
        .map(({ route }) =>
          notice(
            'warning',
            msg(isFork ? 'forks.route-left-out' : 'previews.route-left-out', { route: formatRoute(route) }),
            route.at,
          ),
        ),
      ...(sites.length === 0 && !isFork ? [notice('warning', msg('previews.no-route'))] : []),
    ],
  };
}
